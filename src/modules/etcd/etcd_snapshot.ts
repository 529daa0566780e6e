import { posix } from 'node:path';
import { seeStatus } from '../../core/commands/choice.ts';
import { AnswerLost, Failure, Unreachable } from '../../core/failure.ts';
import { noRisks, type SnapshotEvidence } from '../../core/guard.ts';
import type { Host, Probe } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { act } from '../../core/module.ts';
import type { Static } from '../../core/schema.ts';
import { storeIn } from '../../core/survey/cluster-cache.ts';
import { timestamp } from '../../core/units/times.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { type Client, describeFailure, etcdctlHosts, openClient, otherHost } from '../../etcd/client/client.ts';
import { findMemberOrNode, nodeOf } from '../../etcd/client/find-member.ts';
import { readHashes } from '../../etcd/client/hashes.ts';
import { etcdctlLine } from '../../etcd/client/manual-steps.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readStatus } from '../../etcd/client/reads.ts';
import { saveSnapshot } from '../../etcd/client/snapshot/save.ts';
import { databaseIn } from '../../etcd/client/stored-database.ts';
import { readSplitHosts } from '../../etcd/client/survey/evidence.ts';
import { savedHosts } from '../../etcd/client/survey/survey.ts';
import { type Cluster, displayName, fingerprint, type ObservedMember, votersOf } from '../../etcd/model/cluster.ts';
import { StorageHangs } from '../../host/storage.ts';
import { bytesIn } from '../../host/transfer.ts';
import { applyRetention, describeRetention, NOTHING_DELETED, type Retention } from '../common/retention.ts';
import { runChecked } from '../common/run-checked.ts';
import {
  describeOldSnapshots,
  failureIfUnmounted,
  predictUnmounted,
  snapshotNodes,
} from './snapshots/snapshot-place.ts';
import { params, returns } from './snapshots/snapshot-schema.ts';
import { locateDatabase } from './written-at.ts';

export const etcdSnapshot = act<typeof params, typeof returns>({
  name: 'etcd_snapshot',
  guarded: false,
  summary: 'Takes a snapshot of etcd and verifies it.',
  description: [
    'The snapshot is taken on the node of a healthy voter, under a temporary name. It gets its final name, `etcd-<node>-<date>` as in the article, only after it',
    'was verified and written to disk: its size must be a whole number of pages plus a checksum, and the checksum must match. A failed snapshot is deleted. If a node goes',
    'down while it takes one, the unfinished file is deleted with the next snapshot on that node, or after a day with any other. If a run is killed, the snapshot is still completed.',
    'If the node goes down and `member` is not set, the snapshot is taken from another voter. So it is if the storage of `directory` is not mounted',
    'on that node. If no voter has mounted it, the task fails, and a dry run finds that out.',
    '',
    'The guards allow a change that could interrupt the cluster for a moment only if there is a snapshot that was taken or reused after the last membership change, and',
    'not more than ten minutes ago.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'A snapshot before a change',
      yaml: ['- etcd_snapshot:', '    directory: /cm/shared/backup/etcd', '  register: snapshot'].join('\n'),
    },
  ],
  leaves: ({ host, path }) => [{ host, path }], // The run's summary lists these files.
  warning: snapshotWarning,
  repeat: () => 'safe',
  risks: noRisks,
  // The plan warns if the platform may delete these files.
  keeps: ({ directory }, _host, probe) =>
    probe.group(probe.cluster.group).map(host => ({ host, path: `${directory}/`, what: 'the snapshots' })),
  lint: ({ without_quorum, member }) =>
    without_quorum === true && member === undefined
      ? [{ at: [], severity: 'error', message: '`without_quorum` needs `member`, the member whose data to save' }]
      : [],
  done: async (probe, p) => (p.reuse && !p.without_quorum ? await reusable(probe, p) : undefined),
  async foresee(probe, p) {
    const nodes = p.without_quorum ? [p.member ?? probe.name] : await snapshotNodes(probe, accessOf(probe, p));
    let failure: Failure | undefined;
    // One voter that can store the snapshot is enough.
    for (const node of nodes) {
      failure = await predictUnmounted(probe, node, p.directory);
      if (!failure) break;
    }
    if (failure) throw failure;
    return undefined;
  },
  describeDeletions: (probe, p) => describeOldSnapshots(probe, accessOf(probe, p), p),
  apply: takeSnapshot,
  byHand(p, { cluster, etcdHosts }) {
    const [first = ''] = [...etcdHosts.filter(host => host !== p.not_from), ...etcdHosts];
    const directory = shellCommand([p.directory]);
    const save = `snapshot save ${directory}/etcd-$(hostname -s)-$(date -u +%Y%m%d%H%M%S)`;
    return [
      {
        host: p.member ?? first,
        command: `mkdir -p -m 0700 ${directory}; ${etcdctlLine(accessOf({ cluster }, p), save)}`,
      },
    ];
  },
  // Later guards count this snapshot as evidence.
  proves(result, confirmedAtMs) {
    const { taken_at_ms: takenAtMs, path, membership } = result;
    const evidence: SnapshotEvidence = { kind: 'snapshot', takenAtMs, confirmedAtMs, path, membership };
    results.set(evidence, result);
    return membership === '' ? [] : [evidence];
  },
});

/** Maps each piece of snapshot evidence that this process recorded to the result of the task that took the snapshot. */
const results = new WeakMap<SnapshotEvidence, Static<typeof returns>>();

/** Returns the run's last snapshot, with the current membership, if it can still be reused. */
async function reusable(probe: Probe, p: Static<typeof params>): Promise<Static<typeof returns> | undefined> {
  const last = probe.evidence?.at(-1);
  if (last === undefined) return undefined;
  if (last.assumedAfter !== undefined) return NOT_TAKEN_YET;
  const earlier = results.get(last);
  const { cluster } = await readCluster(probe, accessOf(probe, p));
  if (earlier?.cluster_id !== cluster.id) return undefined;
  if (probe.clock.now() - (earlier.completed_at_ms ?? earlier.taken_at_ms) > LIMITS.snapshotAge.ms) return undefined;
  const { dir, base } = posix.parse(earlier.path);
  // Check that the snapshot is still readable, because the host that took it may have been removed since.
  const bytes = await bytesIn(otherHost(probe, earlier.host), dir, base).catch(describeFailure);
  return bytes === earlier.size
    ? { ...earlier, membership: fingerprint(cluster.members), ...NOTHING_DELETED }
    : undefined;
}

/** The placeholder result in check mode for a snapshot that an earlier task would have taken. */
const NOT_TAKEN_YET: Static<typeof returns> = {
  path: '',
  sha256: '',
  member: '',
  member_id: '',
  host: '',
  cluster_id: '',
  membership: '',
  unmounted: '',
  size: 0,
  revision: 0,
  taken_at_ms: 0,
  may_lack_writes: false,
  ...NOTHING_DELETED,
};

export { params as snapshotParams, returns as snapshotResult };

export function snapshotWarning(result: Static<typeof returns>): string | undefined {
  const warnings = [lastWritesWarning(result), describeRetention(result, result.host)];
  return warnings.filter(Boolean).join('\n') || undefined;
}

function lastWritesWarning({ may_lack_writes, member }: Static<typeof returns>): string | undefined {
  if (!may_lack_writes) return undefined;
  return `etcd on ${member} is a learner, does not answer or has lost its database file, so the snapshot is a copy of its database. If etcd was killed or the host lost power, the writes of its last 100 ms or so are only in its log, and the snapshot lacks them. Keep the data directory until you know that you do not need them`;
}

export async function takeSnapshot(host: Host, p: Static<typeof params>): Promise<Static<typeof returns>> {
  const taken = p.without_quorum ? await takeAlone(host, p) : await take(host, p, []);
  const series = { keep: p.keep, prefix: `etcd-${taken.member}-`, fresh: taken.path, holds: 'snapshots' } as const;
  const retention = await applyRetention(otherHost(host, taken.host), series);
  return { ...taken, ...retention, completed_at_ms: host.clock.now() };
}

/** The job that saves a snapshot reports an empty mount point, so that the usual case needs no further command. */
const saveOnMountedStorage: typeof saveSnapshot = async (host, client, options) => {
  const saved = await saveSnapshot(host, client, options);
  const failure = saved.unmounted === '' ? undefined : await failureIfUnmounted(host, options.directory);
  if (!failure) return { ...saved, unmounted: '' };
  await runChecked(host, ['rm', '-f', '--', saved.path]);
  throw failure;
};

type Taken = Omit<Static<typeof returns>, keyof Retention>;

/**
 * Takes a snapshot, and tries another voter on failure because the first may be faulty. `failed` holds the IDs of the
 * voters already tried.
 */
async function take(host: Host, p: Static<typeof params>, failed: readonly string[]): Promise<Taken> {
  const { cluster, client } = await readCluster(host, accessOf(host, p));
  const member = selectMember(host, cluster, p, failed, await suspectsIn(cluster, client));
  const asked = await clientFor(host, p, { member, client });
  const takenAtMs = host.clock.now();
  const name = `etcd-${member.name}-${timestamp(takenAtMs)}`;
  const on = otherHost(host, asked.probe.name);
  try {
    const saved = await saveOnMountedStorage(on, asked, {
      from: { endpoint: member.clientUrls[0] ?? '' },
      bytes: member.status?.dbSizeBytes ?? 0,
      directory: p.directory,
      name,
    });
    return {
      ...saved,
      member: member.name,
      member_id: member.id,
      host: on.name,
      cluster_id: cluster.id,
      membership: fingerprint(cluster.members),
      taken_at_ms: takenAtMs,
      may_lack_writes: false,
    };
  } catch (error) {
    rethrowUnlessFailure(error);
    // The other voters would write to the same storage.
    if (p.member !== undefined || error instanceof StorageHangs) throw error;
    const isAway = error instanceof Unreachable || error instanceof AnswerLost;
    const tried = [...failed, member.id];
    if (!isAway && healthyVoters(cluster, tried).length === 0) throw error;
    host.progress({ text: isAway ? `${on.name} no longer answers` : error.message });
    return take(host, p, tried);
  }
}

/** Saves the data of one member without a quorum. The guards do not accept this as a snapshot before a change. */
async function takeAlone(host: Host, { member = host.name, ...p }: Static<typeof params>): Promise<Taken> {
  const on = otherHost(host, member);
  const client = await openClient(on, accessOf(on, p));
  const status = await readStatus(client, client.endpoints);
  const takenAtMs = host.clock.now();
  const file = 'value' in status ? await fileInsteadOfEtcd(on, p.data_dir, status.value.role) : databaseIn(p.data_dir);
  const from = file === undefined ? { endpoint: client.endpoints[0] ?? '' } : { database: file };
  const saved = await saveOnMountedStorage(on, client, {
    from,
    bytes: 'value' in status ? status.value.dbSizeBytes : 0,
    directory: p.directory,
    name: `etcd-${member}-${timestamp(takenAtMs)}`,
  });
  for (const name of await readSplitHosts(host, host.cluster.access)) storeIn(host.clusterCache, savedHosts).add(name);
  const [member_id, cluster_id] = 'value' in status ? [status.value.memberId, status.value.clusterId] : ['', ''];
  const source = { member, member_id, host: on.name, cluster_id, membership: '' };
  return { ...saved, ...source, taken_at_ms: takenAtMs, may_lack_writes: 'database' in from };
}

/** A learner refuses to send a snapshot, and etcd never finishes that of a deleted database. The open file is then copied. */
async function fileInsteadOfEtcd(
  host: Host,
  dataDir: string,
  role: ObservedMember['role'],
): Promise<string | undefined> {
  const path = await locateDatabase(host, dataDir);
  return role === 'voter' && path === databaseIn(dataDir) ? undefined : path;
}

const healthyVoters = (cluster: Cluster, except: readonly string[]): readonly ObservedMember[] =>
  votersOf(cluster.members).filter(m => m.health === 'healthy' && !except.includes(m.id));

/** Returns the IDs of the voters whose data may be corrupt. The CORRUPT alarm itself may name any member, or none. */
async function suspectsIn(cluster: Cluster, client: Client): Promise<readonly string[]> {
  const alarmed = cluster.alarms.filter(({ kind }) => kind === 'CORRUPT').map(({ memberId }) => memberId);
  if (alarmed.length === 0) return [];
  const hashes = (await readHashes(client, healthyVoters(cluster, []))) ?? [];
  const groups = [...Map.groupBy(hashes, ({ hash }) => hash).values()];
  const majority = groups.find(group => group.length * 2 > hashes.length);
  return majority ? hashes.filter(one => !majority.includes(one)).map(({ memberId }) => memberId) : alarmed;
}

/**
 * Selects the voter to take the snapshot from: the requested one, or else any healthy one. A follower is preferred,
 * because it has less load.
 */
function selectMember(
  host: Host,
  cluster: Cluster,
  p: Static<typeof params>,
  lost: readonly string[],
  suspects: readonly string[],
): ObservedMember {
  const healthy = healthyVoters(cluster, lost);
  const named = p.member === undefined ? undefined : findMemberOrNode(host, cluster.members, p.member, 'member');
  const wanted = p.member === undefined ? healthy : healthy.filter(m => m.id === named?.id);
  const sound = wanted.filter(m => !suspects.includes(m.id));
  const staying = sound.filter(m => p.not_from === undefined || nodeOf(host, m) !== p.not_from);
  const member = staying.find(m => m.id !== cluster.leaderId) ?? staying[0] ?? sound[0] ?? wanted[0];
  if (member) return member;
  const who = p.member === undefined ? 'there is no healthy voter' : `${p.member} is not a healthy voter`;
  const silent = votersOf(cluster.members)
    .filter(m => m.health !== 'healthy' || lost.includes(m.id))
    .map(displayName);
  const why = silent.length === 0 ? '' : `; these voters do not answer: ${silent.join(', ')}`;
  throw new Failure('task-failed', `${who} to take a snapshot from${why}`, {
    choices: [seeStatus('To see the state of the cluster')],
  });
}

/** Uses etcdctl on the member's own host if possible, otherwise on the host where it is known to work. */
async function clientFor(
  host: Host,
  p: Static<typeof params>,
  { member, client }: { readonly member: ObservedMember; readonly client: Client },
): Promise<Client> {
  const access = accessOf(host, p);
  const node = nodeOf(host, member) ?? member.name;
  if (client.probe.name === node || !etcdctlHosts(host, access).includes(node)) return client;
  try {
    return await openClient(otherHost(host, node), access);
  } catch (error) {
    if (error instanceof Failure && error.code !== 'interrupted') return client;
    throw error;
  }
}
