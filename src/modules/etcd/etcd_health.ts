import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { MEMBERS, Mismatch } from '../../core/modules/mismatch.ts';
import type { Static } from '../../core/schema.ts';
import { closedObject, Type } from '../../core/schema.ts';
import { type Suspect, watchForObstacles } from '../../diagnosis/hopeless-wait.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { toClusterResult } from '../../etcd/client/cluster-result.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readEqualHash } from '../../etcd/client/hashes.ts';
import { etcdctlLine } from '../../etcd/client/manual-steps.ts';
import type { ClusterView } from '../../etcd/client/read-cluster.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams, alarmSchema, clusterResultProperties } from '../../etcd/client/schemas.ts';
import { provenStableMs } from '../../etcd/client/watch/stability.ts';
import type { Alarm, Cluster, ObservedMember } from '../../etcd/model/cluster.ts';
import { displayName, isStarted, learnersOf, termOf, votersOf } from '../../etcd/model/cluster.ts';
import { describeAlone, problemsOf } from '../../etcd/model/problems.ts';
import { faultTolerance, quorumStatusOf } from '../../etcd/model/quorum-status.ts';
import { OLDEST_SUPPORTED, versionBelow, versionsOf } from '../../etcd/model/version.ts';
import { wait } from '../../host/wait.ts';
import { oldVersionFailure } from '../common/old-version.ts';

const params = closedObject({
  voters: Type.Optional(Type.Integer({ minimum: 1, description: 'The required number of voters.' })),
  learners: Type.Optional(Type.Integer({ minimum: 0, description: 'The required number of learners.' })),
  stable_for: Type.Number({
    default: 6,
    minimum: 0,
    description:
      'Seconds that the cluster must stay healthy without interruption. etcd itself requires 5 s before it adds a member.',
  }),
  count_proven: Type.Boolean({
    default: false,
    description:
      'Count the earlier time in which the run has watched these voters and seen them healthy, without an election, restart or change, toward `stable_for`. Not for a change that takes effect later.',
  }),
  timeout: Type.Number({
    default: 60,
    minimum: 0,
    description:
      'Seconds to wait until the cluster is healthy, not including `stable_for`; 0 does not wait. The default does not run out while a member is starting.',
  }),
  min_version: Type.String({
    default: OLDEST_SUPPORTED,
    pattern: '^\\d+\\.\\d+(\\.\\d+)?$',
    description: 'The oldest accepted etcd version of any member.',
  }),
  known_alarms: Type.Array(alarmSchema, {
    default: [],
    description: 'Alarms to ignore because they were raised before, as returned by `etcd_status`.',
  }),
  may_be_unstarted: Type.Array(Type.String(), {
    default: [],
    description: 'Nodes whose voter is ignored if it was added and has never started.',
  }),
  equal_hashes: Type.Boolean({
    default: false,
    description: 'Whether all voters must have the same data, compared by their hashes at one revision.',
  }),
  ...accessParams,
});

const returns = Type.Object({
  ...clusterResultProperties,
  quorum: Type.Integer(),
  fault_tolerance: Type.Integer({ description: 'How many voters can fail without losing the quorum.' }),
  revision: Type.Integer({
    description: 'The revision of the hashes, or without `equal_hashes` the lowest revision of the voters.',
  }),
  hash: Type.String({ description: 'The hash of the data, in hex; empty without `equal_hashes`.' }),
});

const POLL_MS = 1000;

type Params = Static<typeof params>;

export const etcdHealth = observe<typeof params, typeof returns>({
  name: 'etcd_health',
  foresees: true, // Also runs in check mode after skipped changes.
  members: 'judged', // Reads the members anew, and fails unless they are as expected.
  needsWatch: true, // The run monitors the members' health in the background.
  byHand(p, { cluster, etcdHosts: [first = ''] }) {
    // Avoid `endpoint health --cluster`, which reports learners as unhealthy.
    const host = p.via?.[0] ?? first;
    return [
      { host, command: etcdctlLine(accessOf({ cluster }, p), 'endpoint health'), until: 'it is healthy' },
      {
        host,
        command: etcdctlLine(accessOf({ cluster }, p), 'endpoint status --cluster -w table'),
        until: 'every voter is in the table, and none has ERRORS',
      },
    ];
  },
  waitsLessInCheckMode: ({ stable_for }) => stable_for !== 0,
  summary: 'Waits until every voter of an etcd cluster is healthy, and fails if that does not happen in time.',
  description: [
    'The cluster is healthy if every voter answers a linearizable read at its own URLs, all agree on one leader, all belong to the same cluster, and no',
    'alarm is raised. This must hold for `stable_for` seconds without interruption or election. Learners need not answer, and a learner that never started is',
    'ignored.',
    '',
    'The task fails at once if waiting cannot help: for an alarm that is not in `known_alarms`, if another cluster answers at the URL of a member, for an',
    'etcd older than `min_version`, and if `equal_hashes` finds that the data of the voters differ. `warnings` lists known defects of the etcd versions in',
    'use, `etcdctl_warnings` those of the etcdctl version.',
  ].join('\n'),
  params,
  returns,
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  examples: [
    {
      title: 'Before a change',
      yaml: ['- etcd_health:', '    min_version: 3.4.4', '  register: before'].join('\n'),
    },
    {
      title: 'After a change: three voters with the same data',
      yaml: ['- etcd_health:', '    voters: 3', '    learners: 0', '    equal_hashes: true'].join('\n'),
    },
  ],
  async observe(probe, p) {
    const limit = { ms: p.timeout * 1000, parameter: 'timeout' };
    let term: number | undefined;
    const { reading, expired, explain } = await wait(probe, {
      everyMs: POLL_MS,
      isEager: true,
      limit,
      findCause: watchForObstacles(probe, 'task-failed'),
      read: () => readHealth(probe, p),
      async whyWait(health, { starts, heldMs }) {
        const termBefore = term;
        term = health.error ? undefined : termOf(health.seen.cluster);
        if (health.error && (health.final || probe.assumed.length > 0)) throw health.error;
        if (health.error)
          return { progress: starts.progress ?? { text: health.error.message }, suspect: health.suspect };
        // In check mode no change follows, so there is no need to wait for stability.
        if (p.stable_for === 0 || probe.check) return undefined;
        const readProvenMs = () => (p.count_proven ? provenStableMs(probe, health.seen.cluster, 'voting') : 0);
        const stableMs = await heldMs(term, readProvenMs);
        const holdForMs = p.stable_for * 1000 - stableMs;
        if (holdForMs <= 0) return undefined;
        const text = `healthy for ${Math.floor(stableMs / 1000)} of ${p.stable_for} s`;
        const hasElected = termBefore !== undefined && term !== termBefore;
        return {
          progress: { text, fraction: stableMs / (p.stable_for * 1000) },
          holdForMs,
          limits: hasElected ? [limit] : [],
        };
      },
    });
    if (reading.error) {
      const { code, message, advice } = reading.error;
      throw new Failure(code, explain(message), advice);
    }
    if (expired) throw elections();
    return await resultOf(reading.seen, p);
  },
});

interface Unhealthy {
  readonly suspect?: Suspect | undefined;
  readonly error: Failure;
  /** True if waiting cannot help. */
  readonly final: boolean;
}

type HealthReading = { readonly error: undefined; readonly seen: ClusterView } | Unhealthy;

async function readHealth(probe: Probe, p: Params): Promise<HealthReading> {
  try {
    const seen = await readCluster(probe, accessOf(probe, p));
    const isIgnored = (member: ObservedMember): boolean =>
      !isStarted(member) && p.may_be_unstarted.includes(nodeOf(probe, member) ?? '');
    const members = seen.cluster.members.filter(member => !isIgnored(member));
    const unhealthy = findHealthProblem({ ...seen.cluster, members }, p);
    return unhealthy ? { ...unhealthy, suspect: silentVoter(probe, members) } : { error: undefined, seen };
  } catch (error) {
    if (error instanceof Failure && error.code === 'no-quorum') return { error: error, final: false };
    throw error;
  }
}

function silentVoter(probe: Probe, members: readonly ObservedMember[]): Suspect | undefined {
  const [node] = votersOf(members).flatMap(voter => (voter.status ? [] : (nodeOf(probe, voter) ?? [])));
  return node === undefined ? undefined : { host: otherHost(probe, node), members };
}

function findHealthProblem(cluster: Cluster, p: Params): Unhealthy | undefined {
  const old = versionBelow(p.min_version, versionsOf(cluster));
  if (old !== undefined)
    return {
      error: oldVersionFailure(`etcd ${old} is running, but at least ${p.min_version} is required`, p.min_version),
      final: true,
    };
  const isKnown = ({ memberId, kind }: Alarm) =>
    p.known_alarms.some(known => known.member_id === memberId && known.alarm === kind);
  const [problem] = problemsOf({ ...cluster, alarms: cluster.alarms.filter(alarm => !isKnown(alarm)) });
  if (problem) {
    const code = problem.kind === 'no-quorum' || problem.kind === 'wrong-cluster' ? problem.kind : 'task-failed';
    const error = new Failure(code, describeAlone(problem, cluster), { choices: [seeStatus('To see what to do')] });
    return { error, final: problem.kind === 'alarm' || problem.kind === 'wrong-cluster' };
  }
  const { voters, learners } = quorumStatusOf(cluster.members);
  if (p.voters !== undefined && p.voters !== voters) return retryable(`there are ${voters} voters, not ${p.voters}`);
  if (p.learners !== undefined && p.learners !== learners)
    return retryable(`there are ${learners} learners, not ${p.learners}${namesOf(learnersOf(cluster.members))}`);
  return undefined;
}

const namesOf = (members: readonly ObservedMember[]): string =>
  members.length === 0 ? '' : `: ${members.map(displayName).join(', ')}`;

const elections = (): Failure =>
  new Failure('task-failed', 'the voters keep electing a new leader', { choices: [seeStatus('To see why')] });

const retryable = (message: string): Unhealthy => ({
  error: new Mismatch(MEMBERS, 'task-failed', message, { choices: [seeStatus('To see the members')] }),
  final: false,
});

async function resultOf(seen: ClusterView, p: Params): Promise<Static<typeof returns>> {
  const { cluster, client } = seen;
  const quorumStatus = quorumStatusOf(cluster.members);
  const revisions = votersOf(cluster.members).flatMap(m => (m.status ? [m.status.revision] : []));
  const hashed = p.equal_hashes ? await readEqualHash(client, cluster) : undefined;
  return {
    ...(await toClusterResult(seen)),
    quorum: quorumStatus.quorum,
    fault_tolerance: faultTolerance(quorumStatus),
    revision: hashed?.revision ?? Math.min(...revisions),
    hash: hashed ? hashed.hash.toString(16) : '',
  };
}
