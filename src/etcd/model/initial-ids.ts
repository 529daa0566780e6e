import { digest } from '../../core/digest.ts';

/** An entry of `--initial-cluster`. A member has one entry for each of its peer URLs. */
export interface InitialMember {
  readonly name: string;
  readonly peerUrl: string;
}

/** Parses an entry of `--initial-cluster`, such as `node001=https://10.141.0.1:2380`. */
export function initialMember(text: string): InitialMember {
  const at = text.indexOf('=');
  return { name: text.slice(0, at), peerUrl: text.slice(at + 1) };
}

export interface InitialIds {
  readonly clusterId: string;
  /** Maps member names to IDs. */
  readonly memberIds: ReadonlyMap<string, string>;
}

/**
 * Computes the hex IDs of a new cluster. A member ID derives from its sorted URLs and the token, and the cluster ID
 * from the member IDs (etcd, server/etcdserver/api/membership). So a different token gives a different cluster.
 */
export function initialIds(members: readonly InitialMember[], token: string): InitialIds {
  const ids = [...Map.groupBy(members, ({ name }) => name)].map(([name, entries]) => {
    const urls = entries.map(({ peerUrl }) => peerUrl).sort();
    return [name, idFrom(urls.join('') + token).toString(16)] as const;
  });
  const memberIds = new Map(ids);
  return { clusterId: clusterIdOf([...memberIds.values()]), memberIds };
}

/** Returns the ID of a cluster that has begun with exactly these members. */
export function clusterIdOf(memberIds: readonly string[]): string {
  const sorted = memberIds.map(id => BigInt(`0x${id}`)).sort((a, b) => (a < b ? -1 : 1));
  const bytes = Buffer.alloc(8 * sorted.length);
  for (const [i, id] of sorted.entries()) bytes.writeBigUInt64BE(id, 8 * i);
  return idFrom(bytes).toString(16);
}

/** An ID is the first eight bytes of a SHA-1 hash. */
function idFrom(data: string | Uint8Array): bigint {
  return digest('sha1', data).readBigUInt64BE(0);
}
