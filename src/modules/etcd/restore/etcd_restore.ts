import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { type Change, converge } from '../../../core/module.ts';
import { type Static, Type } from '../../../core/schema.ts';
import { accessOf, givenAccess } from '../../../etcd/client/access.ts';
import { isAssumedStopped } from '../../../etcd/client/assumed.ts';
import { withModule } from '../../../etcd/client/manual-steps.ts';
import { readWalDir } from '../../../etcd/client/read-settings.ts';
import { accessParams } from '../../../etcd/client/schemas.ts';
import { checkSameSnapshot } from '../../../etcd/client/snapshot/check.ts';
import { fetchSnapshot } from '../../../etcd/client/snapshot/copy.ts';
import { recordRestore } from '../../../etcd/client/survey/evidence.ts';
import { initialIds, initialMember } from '../../../etcd/model/initial-ids.ts';
import { type DataOwner, lastSegment, ownerOfWal, readWal } from '../../../etcd/model/wal.ts';
import { readBytes } from '../../../host/read-bytes.ts';
import { bytesIn, watchTransfer } from '../../../host/transfer.ts';
import { type Listing, list, segmentOf, whyInUse } from '../../files/rsync_dir-compare.ts';
import { PATH, pathRefusal, plainPath, timeName } from '../../paths.ts';
import { runChecked } from '../../run-checked.ts';
import { walDirParam } from '../wal-dir-param.ts';
import { BUMP_VERSIONS, findRestoreTool, restoreWords } from './restore-command.ts';
import { PUT_IN_PLACE, readTarget, TEMPORARY } from './restore-target.ts';

const params = Type.Object(
  {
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
    wal_dir: walDirParam,
    bump_revision: Type.Integer({
      default: 0,
      minimum: 0,
      description: `Raise the revision by this much and mark it compacted, which cancels watches from before; the same for all members. etcd recommends 1000000000 for Kubernetes. Needs ${BUMP_VERSIONS}.`,
    }),
    without_checksum: Type.Boolean({ default: false, description: 'Also accept a bare copy of `member/snap/db`.' }),
    lost: Type.Array(Type.String({ pattern: '^[A-Za-z0-9_.-]+$' }), {
      default: [],
      description: 'Hosts of old members that do not answer, and that you know to be off or to have lost their data.',
    }),
    unless_active: Type.String({
      default: 'etcd',
      pattern: '^[A-Za-z0-9@:._\\\\-]+$',
      description: 'The systemd unit that must not run during the restore.',
    }),
    ...accessParams,
  },
  { additionalProperties: false },
);

const returns = Type.Object({
  dest: Type.String(),
  cluster_id: Type.String({ description: 'The ID of the new cluster, in hex.' }),
  member_id: Type.String({ description: 'The ID of this member, in hex.' }),
  moved_to: Type.String({ description: "Where the old contents of `dest` are now; '' if there were none." }),
});

type Params = Static<typeof params>;

interface State {
  readonly host: string;
  /** Empty if the log lies in `member/wal`. */
  readonly walDir: string;
  /** The directories whose contents are moved aside. */
  readonly occupied: readonly string[];
  readonly tool: string;
  readonly hasChecksum: boolean;
  /** Of the snapshot, in bytes. */
  readonly size: number;
}

export const etcdRestore = converge<typeof params, typeof returns, State>({
  name: 'etcd_restore',
  summary: 'Creates the data directory of a stopped member from a snapshot, for a new cluster.',
  description: [
    'Use this if a cluster has lost the majority of its members. Restore every future member from the same snapshot, with the same list of members and the',
    'same **new** token, and only then start them. etcd derives the IDs of members and cluster from URLs and token, so members with data of the old',
    'cluster cannot join the new one. Once etcd has a data directory, it ignores a different token in its options.',
    '',
    'The snapshot is verified, restored next to the old data, read back, and then put in place. The old contents of `dest` are moved to',
    '`<dest>.aside`, into a directory named by the time, and never deleted; those of `wal_dir` likewise. Leftovers of an interrupted run do no harm. Nothing is done if `dest` already',
    'contains this member of this cluster, without any entries since the restore.',
    '',
    'The task fails if the file is not a complete snapshot or has another `sha256`, if the data directory is in use or contains something other than the data of a',
    'member, and for system directories. The guards allow a restore only if the cluster has no quorum. They refuse it if so many etcd hosts do not answer',
    'that these could form a quorum among themselves: if you know that they cannot, name them in `lost`.',
  ].join('\n'),
  params,
  returns,
  leaves: ({ moved_to }, host) => (moved_to === '' ? [] : [{ host, path: moved_to }]),
  examples: [
    {
      title: 'One of three members',
      yaml: [
        '- etcd_restore:',
        '    snapshot: /cm/shared/backup/etcd/etcd-node001-20260401083000',
        '    name: node001',
        '    members:',
        '      - node001=https://10.141.0.1:2380',
        '      - node002=https://10.141.0.2:2380',
        '      - node003=https://10.141.0.3:2380',
        '    token: kube-default-20260401T090000Z',
        '  delegate_to: node001',
      ].join('\n'),
    },
  ],
  guarded: true,
  lint: ({ dest, name, members }) => {
    const wrong = typeof dest === 'string' ? pathRefusal(dest, true) : undefined;
    if (wrong !== undefined) return [{ at: ['dest'], severity: 'error', message: wrong }];
    if (typeof name !== 'string' || !Array.isArray(members)) return [];
    const message = membersProblem(members.map(String), name);
    return message === undefined ? [] : [{ at: ['members'], severity: 'error', message }];
  },
  async observe(probe, given) {
    const { dest, ids } = newIdentity(given);
    const walDir = await readWalDir(probe, dest, plainPath(given.wal_dir), given.unless_active);
    const { data, wal, occupied } = await readTarget(probe, dest, walDir);
    const used = isAssumedStopped(probe, probe.name)
      ? undefined
      : await whyInUse(probe, dest, data, given.unless_active);
    if (used !== undefined) {
      throw new Failure('task-failed', `${used}, so ${dest} was not changed`, {
        hint: 'take the node out of its configuration overlay first, which stops etcd',
      });
    }
    const result = { dest: given.dest, cluster_id: ids.cluster, member_id: ids.member, moved_to: '' };
    const found = await identityIn(probe, dest, data, walDir === '' ? undefined : { path: walDir, ...wal });
    const target = { host: probe.name, walDir, occupied };
    // A restore writes one log entry per member. With more entries, the member has run since.
    if (found?.clusterId === ids.cluster && found.memberId === ids.member && found.lastIndex === ids.count)
      return { kind: 'same', state: { ...target, tool: '', hasChecksum: true, size: 0 }, result };

    const { snapshot, sha256, without_checksum: withoutChecksum } = given;
    const { hasChecksum, size } = await checkSameSnapshot(probe, snapshot, { sha256, withoutChecksum });
    const tool = await findRestoreTool(probe, accessOf(probe, given));
    if (given.bump_revision > 0 && !tool.canBump)
      throw new Failure('task-failed', `etcd ${tool.version} on ${probe.name} cannot bump the revision`, {
        hint: `only ${BUMP_VERSIONS} can; leave out bump_revision for all members, and restart the watchers afterwards`,
      });
    const holds = occupied.includes(dest);
    const contents = found ? `of the cluster ${found.clusterId}` : 'data of a member';
    const changes: readonly Change[] = [
      {
        what: dest,
        before: holds ? contents : 'empty',
        after: `member ${ids.member} of the new cluster ${ids.cluster}, from ${snapshot}`,
      },
      ...occupied.map(path => ({ what: `${path}: old contents`, after: `moved below ${asideOf(path)}` })),
    ];
    const foreseen = { ...result, moved_to: holds ? asideOf(dest) : '' };
    return { kind: 'differs', state: { ...target, tool: tool.path, hasChecksum, size }, changes, foreseen };
  },
  risks: (given, { host }) => [
    {
      kind: 'service',
      effect: 'restore',
      hosts: [host],
      together: false,
      access: givenAccess(given),
      ...(given.lost.length > 0 ? { lost: given.lost } : {}),
    },
  ],
  async apply(host, given, { walDir, occupied, tool, hasChecksum, size }) {
    await fetchSnapshot(host, given.snapshot, size);
    const { dest, ids, peerUrls } = newIdentity(given);
    await recordRestore(host, accessOf(host, given), ids.cluster);
    const fresh = `${dest}/${TEMPORARY}`;
    await runChecked(host, ['mkdir', '-p', '-m', '0700', '--', dest]);
    // An interrupted restore leaves this directory behind, and etcdctl refuses an existing one.
    await runChecked(host, ['rm', '-rf', '--', fresh]);
    const words = restoreWords(given, { peerUrls, dataDir: fresh, hasChecksum });
    const transfer = {
      what: `restoring the snapshot on ${host.name}`,
      // etcd cuts off the checksum.
      total: size - (size % 512),
      measure: () => bytesIn(host, `${fresh}/member/snap`, 'db'),
    };
    const restored = await watchTransfer(host, transfer, stop => host.run([tool, ...words], { stop }));
    if (restored.code !== 0) {
      const why = restored.stderr.trim().split('\n').at(-1) || `status ${restored.code}`;
      throw new Failure('command-failed', `the snapshot could not be restored on ${host.name}: ${why}`, {
        hint: `check the disk space: ssh ${host.name} df -h ${dest}; the old data was not changed`,
      });
    }
    const made = await identityIn(host, fresh, await list(host, fresh), undefined);
    if (made?.clusterId !== ids.cluster || made.memberId !== ids.member) {
      const what = made ? `it is ${made.memberId} of ${made.clusterId}` : 'its log cannot be read';
      throw new Failure('task-failed', `the restored data on ${host.name} has an unexpected identity: ${what}`, {
        hint: 'the old data was not changed; check the version of etcdctl: quorate status',
      });
    }
    const time = timeName(host.clock.now());
    await runChecked(host, ['sh', '-c', PUT_IN_PLACE, 'sh', dest, TEMPORARY, time, walDir]);
    return { moved_to: occupied.includes(dest) ? `${asideOf(dest)}/${time}` : '' };
  },
  byHand(given, { host, cluster }, { walDir, occupied, tool, hasChecksum }) {
    const { dest, peerUrls } = newIdentity(given);
    const moves = occupied.map(path => {
      const aside = shellCommand([asideOf(path)]);
      return `mkdir -p -m 0700 ${aside} && mv -T ${shellCommand([path])} ${aside}/$(date -u +%Y%m%dT%H%M%SZ)`;
    });
    const words = [posix.basename(tool), ...restoreWords(given, { peerUrls, dataDir: dest, hasChecksum })];
    if (walDir !== '') words.push(`--wal-dir=${walDir}`);
    const restore = withModule(accessOf({ cluster }, given), shellCommand(words));
    return [...moves, restore].map(command => ({ host, command }));
  },
  settleMs: () => 0,
});

const asideOf = (dest: string): string => `${dest}.aside`;

function membersProblem(members: readonly string[], name: string): string | undefined {
  const all = members.map(initialMember);
  if (!all.some(member => member.name === name)) return `${name} is not among the members`;
  const twice = all.find(({ peerUrl }, at) => all.findIndex(other => other.peerUrl === peerUrl) !== at);
  return twice && `${twice.peerUrl} is named twice`;
}

/** The identity of the new member. Throws Failure `invalid-value` if the parameters contradict each other. */
function newIdentity({ dest, members, name, token }: Params) {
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

/** A segment has 64 MB. What a restore writes to it takes less than a kilobyte. */
const LOG_START_BYTES = 65_536;

interface Identity extends DataOwner {
  /** Unknown for a long log. */
  readonly lastIndex?: number;
}

/** Whose data a directory holds, by its log; undefined without a database or a readable log. `separate`: the log's own directory. */
async function identityIn(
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
