import type { ClusterAccess } from '../../core/cluster.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import type { MembershipRisk, Refusal, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { reachableHosts } from '../client/ask-hosts.ts';
import { ASSUMED_ID } from '../client/assumed.ts';
import { type Client, etcdctlHosts } from '../client/client.ts';
import { readCluster, seesTooFew } from '../client/read-cluster.ts';
import { attempt } from '../client/reads.ts';
import { type Cluster, displayName, votersOf } from '../model/cluster.ts';
import { downVoters, type Problem, problemsOf } from '../model/problems.ts';
import type { MemberChange, RefusalReason } from '../model/quorum-impact.ts';
import { quorumOf } from '../model/quorum-status.ts';
import { valueIfRead } from '../model/value-or-reason.ts';
import {
  type AssessedChange,
  adviseInstead,
  describeMissing,
  explainReason,
  missingVoters,
} from './explain-verdict.ts';
import { unreachableAmong } from './hosts.ts';
import { outOfSync } from './wait-for-members.ts';

/** Returns all reasons to refuse a change, the most serious first. */
export async function findRefusals(
  risk: MembershipRisk | ServiceRisk,
  change: AssessedChange,
  { probe, client }: { readonly probe: Probe; readonly client: Client },
): Promise<readonly Refusal[]> {
  const { cluster, step, assessment } = change;
  if (seesTooFew(cluster) && assessment.reason !== 'no-vote') {
    // If too few voters are visible, the quorum figures are wrong, so no refusal is derived from them.
    return [
      step.kind === 'restore' ? quorumRefusal('has-quorum', change) : tooFewSeen(cluster),
      ...problemRefusals(change),
    ];
  }
  const mayHaveQuorum = risk.kind === 'service' && risk.effect === 'restore' && !cluster.linearizable;
  return [
    ...(mayHaveQuorum ? await quorumElsewhere(probe, risk) : []),
    ...assessment.refusals.map(reason => quorumRefusal(reason, change)),
    ...problemRefusals(change),
    ...(probe.check ? [] : await lagRefusals(change, client)),
    ...leaderRefusals(change),
  ];
}

export function quorumRefusal(name: RefusalReason, change: AssessedChange): Refusal {
  return { name, reason: explainReason(name, change), ...adviseInstead(name, change) };
}

/**
 * A restore needs `--allow` to stop the old cluster. This extra refusal keeps that permission from also covering harm
 * to the new cluster.
 */
export function restoredClusterRefusal({ id }: Cluster): Refusal {
  return {
    name: 'restored-cluster',
    reason: `${id} is the restored cluster, and an --allow given for the old cluster does not apply to it`,
    note: 'only if you accept this risk for the new cluster too: --allow restored-cluster',
  };
}

/**
 * Refuses a change if a quorum read succeeded although too few voters answer. Some voters that seem down must then be
 * up, so it is unknown which are safe to touch.
 */
function tooFewSeen(cluster: Cluster): Refusal {
  return {
    name: 'unseen',
    reason: `there is a quorum, but too few voters can be reached from here; no answer from ${downVoters(cluster).join(', ')}`,
    note: 'make the etcd nodes reachable from this machine, or run quorate on one that can reach them',
    choices: [seeStatus('To check')],
  };
}

/**
 * Refuses a restore if unreachable hosts may still form a quorum among themselves, or if hosts declared lost are
 * serving again.
 */
export async function quorumElsewhere(probe: Probe, { access, lost = [] }: ServiceRisk): Promise<readonly Refusal[]> {
  const { via = [], ...anyHost } = access;
  const returned = reachableHosts(probe, lost);
  // Skip this in a dry run with assumed changes, because earlier steps would have stopped these members.
  if (probe.assumed.length === 0 && (await haveQuorum(probe, { ...anyHost, via: returned }))) {
    const reason = `nodes that were declared lost have a quorum again and are serving clients: ${returned.join(', ')}`;
    return [{ name: 'has-quorum', reason, choices: [seeStatus('To see the state of the cluster')] }];
  }
  const hosts = [...new Set([...etcdctlHosts(probe, anyHost), ...via])];
  const silent = await unreachableAmong(
    probe,
    hosts.filter(host => !lost.includes(host)),
  );
  if (silent.length < quorumOf(hosts.length)) return [];
  const names = silent.join(', ');
  const reason = `${names} cannot be reached: if they are only cut off, they may still have a quorum and serve clients`;
  const note = `restore the connection first; if they are powered off or their data are lost, confirm that with lost: [${names}]`;
  return [{ name: 'unseen', reason, note }];
}

async function haveQuorum(probe: Probe, access: ClusterAccess): Promise<boolean> {
  if (access.via?.length === 0) return false;
  const read = await attempt(async () => ({ value: await readCluster(probe, access) }));
  return valueIfRead(read)?.cluster.linearizable === true;
}

/** The problems that follow from voters being down. The refusal for those voters already covers them. */
const WITH_VOTERS_DOWN: ReadonlySet<Problem['kind']> = new Set(['voter-down', 'no-quorum', 'no-leader']);

/**
 * Additions, promotions and stops of a healthy voter are refused unless the members agree on one leader and one
 * cluster, and there is no alarm.
 */
function problemRefusals(change: AssessedChange): readonly Refusal[] {
  const { cluster, step, assessment } = change;
  if (!needsHealth(step, cluster)) return [];
  // Ignore NOSPACE for a restart: etcd already refuses writes, so a restart makes nothing worse. A defragmentation,
  // which resolves the alarm, also counts as a restart.
  const alarms = cluster.alarms.filter(({ kind }) => step.kind !== 'restart' || kind !== 'NOSPACE');
  const lacksVoters = assessment.refusals.some(reason => reason === 'voters-down' || reason === 'quorum-lost');
  const problems = problemsOf({ ...cluster, alarms }).filter(({ kind }) => !lacksVoters || !WITH_VOTERS_DOWN.has(kind));
  const isPredicted = missingVoters(change).later.length > 0;
  return [...Map.groupBy(problems, ({ kind }) => kind)].map(([name, ofKind]) => ({
    name,
    reason:
      isPredicted && WITH_VOTERS_DOWN.has(name) ? describeMissing(change) : ofKind.map(({ text }) => text).join(', '),
    choices: [seeStatus('To see the cause and what to do')],
  }));
}

function needsHealth(step: MemberChange, { members }: Cluster): boolean {
  if (step.kind === 'add-learner' || step.kind === 'add-voter' || step.kind === 'promote') return true;
  const ids = step.kind === 'remove' ? [step.id] : step.ids;
  return votersOf(members).some(m => ids.includes(m.id) && m.health === 'healthy');
}

async function lagRefusals({ cluster, step, assessment }: AssessedChange, client: Client): Promise<readonly Refusal[]> {
  if (step.kind !== 'promote' || assessment.refusals.includes('learner-down')) return [];
  // The same change adds, starts and waits for this learner, so it cannot be queried yet.
  if (step.id.startsWith(ASSUMED_ID)) return [];
  const why = await outOfSync(step.id, { cluster, client });
  if (why === undefined) return [];
  const reason = `a learner is promoted only while it is alive and in sync: ${why}`;
  return [
    {
      name: 'not-in-sync',
      reason,
      note: 'wait for the learner with wait_for_learner',
      choices: [seeStatus('To see its state')],
    },
  ];
}

/**
 * Refuses to stop the leader before leadership has moved. The stop forces an election, which matters only if the
 * remaining voters have a quorum.
 */
function leaderRefusals({ cluster, asRead, step, assessment }: AssessedChange): readonly Refusal[] {
  const leader = cluster.members.find(m => m.id === cluster.leaderId);
  // A leader that does not answer cannot be asked to hand over leadership.
  if (leader?.health !== 'healthy' || !('ids' in step) || !step.ids.includes(leader.id)) return [];
  const hasSuccessor = votersOf(cluster.members).some(m => m.health === 'healthy' && !step.ids.includes(m.id));
  const isMoot = assessment.kind === 'refused' && assessment.after.spareVoters < 0;
  if (!hasSuccessor || isMoot) return [];
  const name = displayName(leader);
  const reason = `${name} ${leader.id === asRead.leaderId ? 'is' : 'would be'} the leader: stopping it pauses writes for 2 s or more, but for only 0.1 s if leadership is moved first`;
  const note = `move leadership first: etcd_move_leader with away_from: ${name}, or the playbook move-leader`;
  return [{ name: 'leader', reason, note }];
}
