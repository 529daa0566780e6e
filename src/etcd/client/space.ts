import { mapIn } from '../../core/value.ts';
import type { ObservedMember } from '../model/cluster.ts';
import { metricIn } from '../model/metric.ts';
import type { ValueOrReason } from '../model/value-or-reason.ts';
import { type Client, describeFailure, lastLine, otherHost, readEtcdctl } from './client.ts';
import { nodeOf } from './find-member.ts';
import { listIn, numberIn, parseEtcdJson } from './json.ts';
import { LOCK_KEY } from './lock/key.ts';
import { readSettings } from './read-settings.ts';
import { readPage } from './status-pages.ts';

/** The space that a member's database uses, in bytes. */
export interface Space {
  /** The size of the database file, which never shrinks by itself. */
  readonly size: number;
  /** The part that holds data. The rest is reused, and a defragmentation returns it to the file system. */
  readonly inUse: number;
  /**
   * The size at which the member raises the NOSPACE alarm and the cluster refuses writes. A negative value means no
   * limit.
   */
  readonly quota: number;
}

/** Reads the sizes from the member's metrics, because `endpoint status` reports the quota only from 3.6 on. */
export async function readSpace(client: Client, member: ObservedMember): Promise<ValueOrReason<Space>> {
  try {
    const out = await readPage(client, member.clientUrls[0], 'metrics');
    if (out.code !== 0) return (await spaceBySettings(client, member)) ?? { why: lastLine(out.stderr) };
    return spaceIn(out.stdout);
  } catch (error) {
    return { why: describeFailure(error) };
  }
}

export function spaceIn(metrics: string): ValueOrReason<Space> {
  const metric = (name: string) => metricIn(metrics, name) ?? Number.NaN;
  const size = metric('etcd_mvcc_db_total_size_in_bytes');
  const inUse = metric('etcd_mvcc_db_total_size_in_use_in_bytes');
  const quota = metric('etcd_server_quota_backend_bytes');
  if ([size, inUse, quota].some(Number.isNaN)) return { why: 'its metrics do not report the size of its database' };
  return { value: { size, inUse, quota } };
}

export const hasNoRoom = ({ size, quota }: Space): boolean => quota > 0 && size >= quota;

/**
 * Reads the sizes from the member's status and settings, because with `--listen-client-http-urls` the client URL serves
 * no metrics. Returns undefined if they are unavailable.
 */
async function spaceBySettings({ probe }: Client, member: ObservedMember): Promise<ValueOrReason<Space> | undefined> {
  const { dbSizeBytes: size = 0, dbInUseBytes: inUse } = member.status ?? {};
  const { running } = await readSettings(otherHost(probe, nodeOf(probe, member) ?? probe.name));
  if (inUse === undefined || running?.name !== member.name) return undefined;
  return { value: { size, inUse, quota: Number(running.values.get('quota-backend-bytes')?.value) || DEFAULT_QUOTA } };
}

export const DEFAULT_QUOTA = 2 * 1024 ** 3;
const MIB = 1024 * 1024;

/** False if a defragmentation would free less than a tenth of the file, or next to nothing. */
export const isFragmented = ({ size, inUse }: Space): boolean => size - inUse > Math.max(size / 10, MIB);

/** True if so little is in use that not even deleting all of it would be worth a defragmentation. */
export const isTiny = ({ inUse }: Space): boolean => inUse <= MIB;

/** Formats a size, for example as `1843 MiB`. */
export const inMib = (bytes: number): string => `${Math.round(bytes / MIB)} MiB`;

/**
 * The number of old revisions that may remain before another compaction is worthwhile. Under the NOSPACE alarm the
 * revision barely advances; otherwise Kubernetes compacts every five minutes.
 */
const HISTORY = { nospace: 100, else: 20_000 } as const;

/** True if almost no key history remains before `revision`, so that the space in use is live data. */
export async function isCompacted(client: Client, revision: number, nospace: boolean): Promise<boolean> {
  const at = Math.max(2, revision - (nospace ? HISTORY.nospace : HISTORY.else));
  const out = await readEtcdctl(client, ['get', 'health', `--rev=${at}`]);
  return out.stderr.includes('has been compacted');
}

/** The maximum number of quorate's locks since the last compaction that are distinguished from client writes. */
const MAX_LOCKS = 5;

/**
 * True unless it is proven that no client has changed a key since the last compaction. etcd does not report how much
 * space old values take, and a single deletion can leave any amount of them.
 */
export async function hasHistory(client: Client, revision: number): Promise<boolean> {
  const lockAt = async (at: number): Promise<number | 'compacted' | 'unknown'> => {
    const out = await readEtcdctl(client, ['get', LOCK_KEY, `--rev=${at}`]);
    if (out.code !== 0) return out.stderr.includes('has been compacted') ? 'compacted' : 'unknown';
    const [entry] = listIn(mapIn(parseEtcdJson(out.stdout)).kvs);
    return numberIn(mapIn(entry).mod_revision);
  };
  let later = await lockAt(revision);
  for (let at = revision - 1; at >= 1; at -= 1) {
    const lock = await lockAt(at);
    if (lock === 'compacted') return false;
    if (lock === 'unknown' || lock === later || revision - at > 2 * MAX_LOCKS) return true;
    later = lock;
  }
  return false;
}
