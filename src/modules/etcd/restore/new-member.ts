// The member that a restore creates: the parameters that describe it, and the identity that follows from them.
import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import type { ModuleFinding } from '../../../core/module.ts';
import { closedObject, type Static, Type } from '../../../core/schema.ts';
import type { Json } from '../../../core/value.ts';
import { accessParams } from '../../../etcd/client/schemas.ts';
import { BUMP_VERSIONS } from '../../../etcd/client/snapshot/restore-tool.ts';
import { initialIds, initialMember } from '../../../etcd/model/initial-ids.ts';
import { type DataOwner, lastSegment, ownerOfWal, readWal } from '../../../etcd/model/wal.ts';
import { readBytes } from '../../../host/read-bytes.ts';
import { type Listing, segmentOf } from '../../common/directory-listing.ts';
import { PATH, pathRefusal, plainPath } from '../../common/paths.ts';

export const newMemberParams = closedObject({
  snapshot: Type.String({ ...PATH, description: 'The snapshot, on shared storage; the same file for all members.' }),
  sha256: Type.Optional(
    Type.String({
      pattern: '^[0-9a-f]{64}$',
      description: 'The expected checksum, from `etcd_snapshot_check`.',
    }),
  ),
  name: Type.String({ pattern: '^[A-Za-z0-9_.-]+$', description: 'The name of the member on this host.' }),
  members: Type.Array(Type.String({ pattern: '^[A-Za-z0-9_.-]+=https?://[^,\\s]+$' }), {
    minItems: 1,
    description:
      'All members of the new cluster as `name=peer URL`, with one entry for each URL; the same list for all members.',
  }),
  token: Type.String({
    pattern: '^[A-Za-z0-9_.:-]+$',
    description: 'A new, unused token that gives the new cluster its own IDs; the same for all members.',
  }),
  dest: Type.String({ ...PATH, default: '/var/lib/etcd', description: "etcd's data directory." }),
  bump_revision: Type.Integer({
    default: 0,
    minimum: 0,
    description: `Raise the revision by this much and mark it compacted, which cancels watches from before; the same for all members. etcd recommends 1000000000 for Kubernetes. Needs ${BUMP_VERSIONS}.`,
  }),
  without_checksum: Type.Boolean({ default: false, description: 'Also accept a bare copy of `member/snap/db`.' }),
  ...accessParams,
});

export type NewMember = Static<typeof newMemberParams>;

export function lintNewMember({ dest, name, members }: Readonly<Record<string, Json>>): readonly ModuleFinding[] {
  const wrong = typeof dest === 'string' ? pathRefusal(dest, true) : undefined;
  if (wrong !== undefined) return [{ at: ['dest'], severity: 'error', message: wrong }];
  if (typeof name !== 'string' || !Array.isArray(members)) return [];
  const message = membersProblem(members.map(String), name);
  return message === undefined ? [] : [{ at: ['members'], severity: 'error', message }];
}

function membersProblem(members: readonly string[], name: string): string | undefined {
  const all = members.map(initialMember);
  if (!all.some(member => member.name === name)) return `${name} is not among the members`;
  const twice = all.find(({ peerUrl }, at) => all.findIndex(other => other.peerUrl === peerUrl) !== at);
  return twice && `${twice.peerUrl} is named twice`;
}

/** The identity of the new member. Throws Failure `invalid-value` if the parameters contradict each other. */
export function newIdentity({ dest, members, name, token }: NewMember) {
  const wrong = pathRefusal(dest, true) ?? membersProblem(members, name);
  if (wrong !== undefined) throw new Failure('invalid-value', wrong);
  const all = members.map(initialMember);
  const { clusterId, memberIds } = initialIds(all, token);
  return {
    dest: plainPath(dest),
    peerUrls: all.filter(member => member.name === name).map(({ peerUrl }) => peerUrl),
    ids: { cluster: clusterId, member: memberIds.get(name) ?? '', count: memberIds.size },
  };
}

/** How much of a 64 MB WAL segment is read. A restore writes less than a kilobyte to it. */
const LOG_START_BYTES = 65_536;

interface Identity extends DataOwner {
  /** The index of the last log entry. It is absent if the log is too long to be read in full. */
  readonly lastIndex?: number;
}

/**
 * Reads the member and cluster IDs from a data directory's write-ahead log. Returns undefined without a database or a
 * readable log. `separate` is the log's own directory, if it has one.
 */
export async function identityIn(
  probe: Probe,
  path: string,
  { entries }: Listing,
  separate: (Listing & { readonly path: string }) | undefined,
): Promise<Identity | undefined> {
  const segment = separate ? lastSegment(separate.entries) : segmentOf(entries);
  if (segment === undefined || !entries.includes('member/snap/db')) return undefined;
  const bytes = await readBytes(probe, `${separate?.path ?? path}/${segment}`, 0, LOG_START_BYTES);
  const log = readWal(posix.basename(segment), bytes);
  const isWhole = bytes.length < LOG_START_BYTES || bytes.subarray(-512).every(byte => byte === 0);
  return typeof log === 'string' || !isWhole ? ownerOfWal(bytes) : log;
}
