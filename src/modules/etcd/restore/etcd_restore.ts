import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { type Change, converge } from '../../../core/module.ts';
import { closedObject, Type } from '../../../core/schema.ts';
import { accessOf, givenAccess } from '../../../etcd/client/access.ts';
import { isAssumedStopped } from '../../../etcd/client/assumed.ts';
import { withModule } from '../../../etcd/client/manual-steps.ts';
import { invalidateLastReadings } from '../../../etcd/client/read-cluster.ts';
import { readWalDir } from '../../../etcd/client/read-settings.ts';
import { recordRestore } from '../../../etcd/client/survey/evidence.ts';
import { PUT_IN_PLACE } from '../../../host/scripts/move-data.ts';
import { whyInUse } from '../../common/directory-listing.ts';
import { fileTimestamp, plainPath } from '../../common/paths.ts';
import { runChecked } from '../../common/run-checked.ts';
import { serviceRisk } from '../../common/service-risk.ts';
import { walDirParam } from '../wal-dir-param.ts';
import { buildData, checkSource, giveToEtcd, isPrepared, type RestoreSource } from './build-data.ts';
import { identityIn, lintNewMember, newIdentity, newMemberParams } from './new-member.ts';
import { restoreWords } from './restore-command.ts';
import { readTarget, TEMPORARY } from './restore-target.ts';

const params = closedObject({
  ...newMemberParams.properties,
  wal_dir: walDirParam,
  lost: Type.Array(Type.String({ pattern: '^[A-Za-z0-9_.-]+$' }), {
    default: [],
    description: 'Hosts of old members that do not answer, and that you know to be off or to have lost their data.',
  }),
  unless_active: Type.String({
    default: 'etcd',
    pattern: '^[A-Za-z0-9@:._\\\\-]+$',
    description: 'The systemd unit that must not run during the restore.',
  }),
});

const returns = Type.Object({
  dest: Type.String(),
  cluster_id: Type.String({ description: 'The ID of the new cluster, in hex.' }),
  member_id: Type.String({ description: 'The ID of this member, in hex.' }),
  moved_to: Type.String({ description: "Where the old contents of `dest` are now; '' if there were none." }),
});

interface State {
  readonly host: string;
  /** The directory of the write-ahead log. Empty if the log is in its default place, `member/wal`. */
  readonly walDir: string;
  /** The directories whose contents are moved aside. */
  readonly occupied: readonly string[];
  /** The snapshot to restore from. Undefined if the member already has the new data. */
  readonly source: RestoreSource | undefined;
  /** True if the new data is already built, and only needs to be moved into place. */
  readonly isBuilt: boolean;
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
    '`<dest>.aside`, into a directory named by the time, where quorate never deletes them; those of `wal_dir` likewise. Leftovers of an interrupted run do no harm. Nothing is done if `dest` already',
    'contains this member of this cluster, without any entries since the restore. Data that `etcd_prepare_restore` has built with the same',
    'parameters are only put in place.',
    '',
    'The task fails if the file is not a complete snapshot or has another `sha256`, if the data directory is in use or contains something other than the data of a',
    'member, and for system directories. The guards allow a restore only if the cluster has no quorum. They refuse it if so many etcd hosts do not answer',
    'that these could form a quorum among themselves: if you know that they cannot, name them in `lost`.',
  ].join('\n'),
  params,
  returns,
  restoredCluster: ({ cluster_id }) => cluster_id,
  // The run's summary lists these files.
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
  lint: lintNewMember,
  async observe(probe, given, applied) {
    const { dest, ids } = newIdentity(given);
    const walDir = applied?.walDir ?? (await readWalDir(probe, dest, plainPath(given.wal_dir), given.unless_active));
    const { data, wal, occupied } = await readTarget(probe, dest, walDir);
    const used = isAssumedStopped(probe, probe.name)
      ? undefined
      : await whyInUse(probe, dest, data, given.unless_active);
    if (used !== undefined) {
      throw new Failure('task-failed', `${used}, so ${dest} was not changed`, {
        note: 'take the node out of its configuration overlay first, which stops etcd',
      });
    }
    if (!probe.check) invalidateLastReadings(probe);
    const result = { dest: given.dest, cluster_id: ids.cluster, member_id: ids.member, moved_to: '' };
    const found = await identityIn(probe, dest, data, walDir === '' ? undefined : { path: walDir, ...wal });
    const target = { host: probe.name, walDir, occupied };
    // A restore writes one log entry per member. With more entries, the member has run since.
    if (found?.clusterId === ids.cluster && found.memberId === ids.member && found.lastIndex === ids.count)
      return { kind: 'same', state: { ...target, source: undefined, isBuilt: false }, result };

    const source = await checkSource(probe, given);
    const isBuilt = await isPrepared(probe, given, source, data);
    const holds = occupied.includes(dest);
    const contents = found ? `of the cluster ${found.clusterId}` : 'data of a member';
    const changes: readonly Change[] = [
      {
        what: dest,
        before: holds ? contents : 'empty',
        after: `member ${ids.member} of the new cluster ${ids.cluster}, from ${given.snapshot}`,
      },
      ...occupied.map(path => ({ what: `${path}: old contents`, after: `moved below ${asideOf(path)}` })),
    ];
    const foreseen = { ...result, moved_to: holds ? asideOf(dest) : '' };
    return { kind: 'differs', state: { ...target, source, isBuilt }, changes, foreseen };
  },
  risks: (given, { host }) => [
    { ...serviceRisk('restore', [host], givenAccess(given)), ...(given.lost.length > 0 ? { lost: given.lost } : {}) },
  ],
  // The plan warns if the platform may delete these files.
  keeps: ({ dest }, host, state) =>
    (state?.occupied ?? [dest]).map(path => ({ host, path: `${asideOf(path)}/`, what: 'the old data' })),
  async apply(host, given, { walDir, occupied, source, isBuilt }) {
    const { dest, ids } = newIdentity(given);
    if (source && !isBuilt) await buildData(host, given, source);
    await giveToEtcd(host, dest);
    await recordRestore(host, accessOf(host, given), ids.cluster);
    const time = fileTimestamp(host.clock.now());
    await runChecked(host, ['sh', '-c', PUT_IN_PLACE, 'sh', dest, TEMPORARY, time, walDir]);
    return { moved_to: occupied.includes(dest) ? `${asideOf(dest)}/${time}` : '' };
  },
  byHand(given, { host, cluster }, { walDir, occupied, source }) {
    if (!source) return [];
    const { tool, hasChecksum } = source;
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
});

const asideOf = (dest: string): string => `${dest}.aside`;
