import { seeStatus } from '../../core/commands/choice.ts';
import { type NextRun, nameToRepeat } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { observe } from '../../core/module.ts';
import { lastServed } from '../../core/platform/starting.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { storeIn } from '../../core/survey/cluster-cache.ts';
import { requestedStarts } from '../../core/survey/possible-restart.ts';
import { watchForObstacles } from '../../diagnosis/hopeless-wait.ts';
import { accessOf, clusterAt } from '../../etcd/client/access.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { findMemberOrNode, nodeOf } from '../../etcd/client/find-member.ts';
import { etcdctlLine } from '../../etcd/client/manual-steps.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { accessParams } from '../../etcd/client/schemas.ts';
import { DatabaseTransfer, leaderBytes } from '../../etcd/client/snapshot/database-transfer.ts';
import { readStoredCluster } from '../../etcd/client/survey/survey.ts';
import { type ObservedMember, votersOf } from '../../etcd/model/cluster.ts';
import { quorumOf } from '../../etcd/model/quorum-status.ts';
import { examineNode } from '../../facts/host/examine.ts';
import type { Limit } from '../../host/start-watch.ts';
import { wait } from '../../host/wait.ts';
import { platformOf } from '../../platforms/registry.ts';

const params = closedObject({
  name: Type.String({
    pattern: '^[A-Za-z0-9._-]+$',
    description: 'The node of the member.',
  }),
  stable_for: Type.Number({ default: 6, minimum: 0, description: 'Seconds that the member must stay healthy.' }),
  timeout: Type.Number({
    default: 60,
    minimum: 0,
    description:
      'Timeout in seconds for the member to be healthy. The default does not run out while a member is starting.',
  }),
  tolerate_for: Type.Number({
    default: 10,
    minimum: 0,
    description:
      'Seconds to keep waiting while etcd does not run, because BCM starts it again. After `cmsh_overlay` has given the node the role, the default does not run out while BCM has yet to start etcd.',
  }),
  data_dir: Type.Optional(
    Type.String({
      pattern: '^/',
      description:
        "etcd's data directory. While the leader's database arrives there, that is shown, and `timeout` begins anew.",
    }),
  ),
  ...accessParams,
});

const returns = Type.Object({
  healthy: Type.Boolean({
    description: 'False only if the member runs, but the cluster has no quorum because other members are stopped.',
  }),
  role: Type.Enum(['voter', 'learner', 'unknown'], { description: '`unknown` without quorum.' }),
  stopped: Type.Array(Type.String(), {
    description: "Without quorum: the other voters' nodes on which etcd is stopped.",
  }),
});

type Params = Static<typeof params>;

const POLL_MS = 1000;
/** BCM's first attempts to start a member fail, because it has not written all of its files yet. */
const FIRST_ATTEMPTS_MS = 90_000;

export const waitForMember = observe<typeof params, typeof returns>({
  name: 'wait_for_member',
  foresees: false, // Check mode skips it once a change has been skipped.
  members: 'judged', // Reads the members anew, and fails unless they are as expected.
  waitsLessInCheckMode: ({ stable_for }) => stable_for !== 0,
  summary: 'Waits until one member of an etcd cluster is healthy, and otherwise explains the cause from its log.',
  description: [
    'A voter is healthy if it answers linearizable reads, a learner if it answers at all. Other members and alarms are ignored: to check the whole',
    'cluster, use `etcd_health`.',
    '',
    'A started member waits until there is a quorum. If etcd is stopped on the nodes of so many voters that no quorum is possible, the wait',
    'ends at once, and `stopped` names these nodes.',
  ].join('\n'),
  params,
  returns,
  examples: [{ title: 'After a restart', yaml: '- wait_for_member:\n    name: node002\n    stable_for: 6' }],
  byHand(p, { cluster, etcdHosts }) {
    const host = etcdHosts.find(name => name === p.name) ?? etcdHosts[0] ?? '';
    return [{ host, command: etcdctlLine(accessOf({ cluster }, p), 'endpoint health'), until: `${p.name} is healthy` }];
  },
  async observe(probe, p) {
    const limit = { ms: p.timeout * 1000, parameter: 'timeout' };
    const arrival = new DatabaseTransfer();
    let runsAtMs = probe.clock.now();
    let timeoutFromMs = runsAtMs;
    const { reading, expired, explain, repair } = await wait(probe, {
      everyMs: POLL_MS,
      limit,
      findCause: watchForObstacles(probe, 'task-failed'),
      async read() {
        const seen = await readMember(probe, p);
        const runs = seen.member?.health === 'healthy' || (await etcdRuns(probe, p.name));
        return { ...seen, runs, stopped: runs && !seen.member ? await nodesMissingForQuorum(probe, p) : [] };
      },
      async whyWait({ member, members = [], dbSize = 0, runs, stopped }, { starts, heldMs, waitedMs }) {
        if (runs) runsAtMs = probe.clock.now();
        if (stopped.length > 0) return undefined;
        if (member?.health === 'healthy') {
          const stableMs = await heldMs(member.id);
          const holdForMs = p.stable_for * 1000 - stableMs;
          const text = `${p.name} has been healthy for ${Math.round(stableMs / 1000)} of ${p.stable_for} s`;
          // In check mode no change follows, so there is no need to wait for stability.
          return holdForMs <= 0 || probe.check ? undefined : { progress: { text }, holdForMs, limits: [] };
        }
        const host = otherHost(probe, p.name);
        const arriving = p.data_dir && runs && (await arrival.follow(host, p.data_dir, dbSize));
        const awaitsPlatform =
          !runs && probe.isChosenByUser?.('tolerate_for') === false && (await isStartPending(host));
        if (awaitsPlatform) {
          runsAtMs = probe.clock.now();
          if (!probe.isChosenByUser?.('timeout') && waitedMs < LIMITS.effect.ms) timeoutFromMs = runsAtMs;
        }
        const limits: Limit[] = [{ ...limit, sinceMs: Math.max(arrival.movedMs ?? 0, timeoutFromMs) }];
        if (awaitsPlatform)
          return {
            progress: { text: `BCM has yet to start etcd on ${p.name}` },
            suspect: { host, awaitsPlatform },
            limits,
          };
        if (!runs) limits.push({ ms: p.tolerate_for * 1000, sinceMs: runsAtMs, isFixed: true });
        if (arriving) return { progress: arriving, limits };
        const text = runs ? `${p.name} runs, but is not healthy yet` : `etcd does not run on ${p.name}`;
        return { progress: starts.progress ?? { text }, suspect: { host, members }, limits };
      },
    });
    const { member, runs, stopped } = reading;
    if (!expired) return { healthy: member !== undefined, role: member?.role ?? 'unknown', stopped: [...stopped] };
    throw new Failure('task-failed', explain(await describeUnhealthy(probe, p, runs)), {
      choices: [repair ?? seeStatus('To see the cause and what to do')],
    });
  },
});

/**
 * Returns the member and the size of the leader's database, or neither if there is no quorum. Throws Failure
 * `task-failed` if the host has no member.
 */
async function readMember(
  probe: Probe,
  p: Params,
): Promise<{
  readonly member?: ObservedMember;
  readonly members?: readonly ObservedMember[];
  readonly dbSize?: number;
}> {
  try {
    const { cluster } = await readCluster(probe, accessOf(probe, p));
    // The host comes first, because a member on another host may have its name.
    const onHost = cluster.members.filter(m => nodeOf(probe, m) === p.name);
    const member = onHost.length === 1 ? onHost[0] : findMemberOrNode(probe, cluster.members, p.name, 'peer_url');
    if (member === undefined && cluster.linearizable)
      throw new Failure('task-failed', `${p.name} is not a member`, {
        choices: [{ purpose: 'To add it', command: addCommand(probe, p) }],
      });
    return cluster.linearizable && member ? { member, members: cluster.members, dbSize: leaderBytes(cluster) } : {};
  } catch (error) {
    if (error instanceof Failure && ['no-quorum', 'unreachable'].includes(error.code)) return {};
    throw error;
  }
}

/** True if the run has given the host the role, and BCM has not yet made a start that could succeed. */
async function isStartPending(host: Probe): Promise<boolean> {
  const { clusterCache, clock, name, platform } = host;
  const requestedMs = storeIn(clusterCache, requestedStarts).get(name);
  if (requestedMs === undefined || (storeIn(clusterCache, lastServed).get(name) ?? 0) > requestedMs) return false;
  if (clock.now() - requestedMs < FIRST_ATTEMPTS_MS) return true;
  return (await orNothing(() => platform.etcd.readState(host))) === 'inactive';
}

/** True if etcd is running on the host, including while it starts and waits for a quorum, or stops for a restart. */
async function etcdRuns(probe: Probe, host: string): Promise<boolean> {
  const state = await orNothing(() => platformOf(probe.cluster).etcd.readState(otherHost(probe, host)));
  return ['active', 'activating', 'reloading', 'deactivating'].includes(state ?? '');
}

/**
 * Returns the voters' nodes on which etcd is stopped if there are so many that no quorum is possible, and an empty list
 * otherwise.
 */
async function nodesMissingForQuorum(probe: Probe, p: Params): Promise<readonly string[]> {
  // Add the hosts in `via`, because the inventory group lacks the nodes that this run has put back into the overlay.
  const hosts = [...new Set([...probe.group('etcd'), ...(p.via ?? [])])];
  const run = await Promise.all(hosts.map(host => (host === p.name ? true : etcdRuns(probe, host))));
  const stopped = hosts.filter((_, i) => run[i] !== true);
  if (stopped.length < hosts.length / 2) return [];
  // The group may also have spare hosts. If no database can be read, every host has to count as a voter.
  const stored = await orNothing(() => readStoredCluster(probe, accessOf(probe, p)));
  const voters = stored ? votersOf(stored.members).map(voter => nodeOf(probe, voter)) : hosts;
  const running = hosts.filter(host => voters.includes(host) && !stopped.includes(host));
  return running.length >= quorumOf(voters.length) ? [] : stopped.filter(host => voters.includes(host));
}

function addCommand(probe: Probe, p: Params): NextRun {
  const site = { etcd_cluster: nameToRepeat(clusterAt(probe, accessOf(probe, p)) ?? probe.cluster) };
  return { playbook: 'add-member', inputs: { node: p.name }, site };
}

async function describeUnhealthy(probe: Probe, { name, timeout }: Params, runs: boolean): Promise<string> {
  const what = runs ? `${name} runs, but is not healthy after ${timeout} s` : `etcd does not run on ${name}`;
  const report = (await examineNode(otherHost(probe, name)))?.report;
  // If the start is still queued, the log is about an earlier process.
  const lastWords = report?.unit.awaited?.length
    ? `its start waits for ${report.unit.awaited.join(' or ')}`
    : report?.lastWords;
  return lastWords === undefined ? what : `${what}: ${lastWords}`;
}
