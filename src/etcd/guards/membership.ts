import { joinAdvice } from '../../core/commands/advice.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import { callerOn } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import {
  type ClusterAccess,
  describeDrift,
  type Guard,
  type GuardContext,
  type Judgement,
  type MembershipRisk,
  type MembershipView,
  type Refusal,
  type Risk,
  refusalsOf,
  refusedVerdict,
  type ServiceRisk,
  type Verdict,
} from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { applyAssumedChanges, startedLearner } from '../client/assumed.ts';
import { nodeOf } from '../client/find-member.ts';
import { type ClusterView, readCluster } from '../client/read-cluster.ts';
import { readStoredCluster } from '../client/survey/survey.ts';
import { watchMembers } from '../client/watch/watch.ts';
import { type Cluster, fingerprint, type Member } from '../model/cluster.ts';
import { assessChange } from '../model/quorum-impact.ts';
import { quorumStatusOf } from '../model/quorum-status.ts';
import { comeBackRefusals, possibleRestartRefusals } from './comes-back.ts';
import { drift } from './drift.ts';
import { filesOfEtcd } from './etcd-files.ts';
import { examine } from './examine.ts';
import { examineStart } from './examine-start.ts';
import { explainReason } from './explain-verdict.ts';
import { exposureRefusals } from './exposure.ts';
import { locate } from './locate.ts';
import { refusalsOfMadeChange } from './made-change.ts';
import { memberChangeOf } from './member-change.ts';
import { optionRefusals } from './new-options.ts';
import { dataRefusals } from './only-copy.ts';
import {
  clustersBootstrappedSince,
  conflictingClusters,
  foreignClusterRefusals,
  touchesOnlyStrays,
} from './other-clusters.ts';
import { quickRound } from './quick-round.ts';
import { findRefusals, quorumElsewhere, restoredClusterRefusal } from './refusals.ts';
import { startRefusals } from './start.ts';
import { awaitStartingVoters, readLongestStartMs } from './starting-voters.ts';
import { mixedVersionRefusals } from './unplanned-update.ts';
import { hasVerifiedSnapshot } from './verified-snapshot.ts';
import { viewOf } from './view.ts';
import { connectedLongEnough } from './wait-for-members.ts';

/**
 * Checks membership changes and stops of members against the live cluster, so that none costs the quorum. It refuses
 * what it cannot check.
 */
export function membershipGuard(): Guard {
  return {
    judge,
    refusalsOfMadeChange,
    membership,
    watch: watchMembers,
    drift,
    locate,
    examine,
    examineStart,
    quickRound,
    filesOfEtcd,
    conflictingClusters,
    clustersBootstrappedSince,
  };
}

async function judge(risk: Risk, context: GuardContext): Promise<Judgement> {
  const safe = (reason: string): Judgement => ({ verdict: { kind: 'safe', risk, reason } });
  switch (risk.kind) {
    case 'configuration':
      return await withStartRefusals(safe('this change alone affects no member'), context);
    case 'leadership':
      return safe('the voters stay the same');
    case 'start':
      return await withStartRefusals(safe('starting a member puts nothing at risk'), context);
    case 'exposure': {
      const { verdict } = safe('no data that exist only there are at stake');
      return { verdict: withRefusals(verdict, await exposureRefusals(risk, context.probe), context.probe) };
    }
    case 'compaction':
      return safe(`the old values of keys before revision ${risk.revision} are deleted`);
    case 'file':
      return safe(`it changes ${risk.paths.join(', ')} on ${risk.host}`);
    case 'unit':
    case 'opaque':
      return safe('the effect of the task is unknown, so the members are compared before and afterwards');
    case 'membership':
    case 'service':
      if (risk.kind === 'service' && isLeftOutOfRestore(risk, context.probe))
        return safe('the new cluster has no member there');
      return withUntoldHosts(await withStartRefusals(await judgeAfterStarts(risk, context), context), context.probe);
  }
}

/** A dry run still sees the old cluster after a restore. The real run judges the same change by the new one. */
function isLeftOutOfRestore({ movesAside, hosts }: ServiceRisk, { assumed }: Probe): boolean {
  const restored = assumed.flatMap(risk => (risk.kind === 'service' && risk.effect === 'restore' ? risk.hosts : []));
  return movesAside === true && restored.length > 0 && !hosts.some(host => restored.includes(host));
}

async function withStartRefusals({ verdict, ...rest }: Judgement, context: GuardContext): Promise<Judgement> {
  const refusals = (
    await Promise.all([
      context.isShipped ? [] : optionRefusals(verdict.risk, context.probe),
      startRefusals(verdict, context),
    ])
  ).flat();
  return {
    ...rest,
    verdict:
      refusals.length > 0 ? withRefusals(verdict, [...refusals, ...refusalsOf(verdict)], context.probe) : verdict,
  };
}

/** Rewords a refusal that rests on the assumption that a command reaches all members. */
function withUntoldHosts({ verdict, ...rest }: Judgement, probe: Probe): Judgement {
  const [first, ...others] = refusalsOf(verdict);
  if (!first || !('anyHost' in verdict.risk)) return { ...rest, verdict };
  const refusal = {
    name: first.name,
    reason: `cannot tell which nodes the command acts on. If it reaches all members, ${first.reason}`,
    note: 'name the nodes in the command: in cmsh with -n, as in `-n node004,node005`',
  };
  return { ...rest, verdict: refusedVerdict(verdict, [refusal, ...others], callerOn(probe)) };
}

async function judgeAfterStarts(risk: ClusterRisk, context: GuardContext): Promise<Judgement> {
  const first = await judgeEvenIfUnreadable(risk, context);
  if (!(await awaitStartingVoters(risk, first.verdict, context))) return first;
  return await judgeEvenIfUnreadable(risk, { ...context, nowMs: context.probe.clock.now() });
}

async function judgeEvenIfUnreadable(risk: ClusterRisk, context: GuardContext): Promise<Judgement> {
  try {
    return await judgeOnCluster(risk, context);
  } catch (error) {
    if (!isUnreadable(error)) throw error;
    return { verdict: await verdictWithoutCluster(risk, context.probe, error) };
  }
}

async function membership(probe: Probe, access: ClusterAccess): Promise<MembershipView | undefined> {
  try {
    return viewOf((await readCluster(probe, access)).cluster);
  } catch (error) {
    if (isUnreadable(error)) return undefined;
    throw error;
  }
}

const ONLY_STRAYS = 'the change only affects an etcd outside the cluster, whose data are empty or were given up';

type ClusterRisk = MembershipRisk | ServiceRisk;

/** True if the error is a failure to read the cluster, as opposed to a cancellation or a bug. */
const isUnreadable = (error: unknown): error is Failure => error instanceof Failure && error.code !== 'interrupted';

async function judgeOnCluster(risk: ClusterRisk, context: GuardContext): Promise<Judgement> {
  const { probe } = context;
  const current = await connectedLongEnough(risk, context, await readCluster(probe, risk.access));
  const own = await verdictOn(risk, context, current);
  const ofOthers = risk.kind === 'service' ? await possibleRestartRefusals(risk, current, context) : [];
  const verdict = ofOthers.length > 0 ? withRefusals(own, [...refusalsOf(own), ...ofOthers], probe) : own;
  // Skip the check for changes by others if changes are only assumed, because this view is then not the live cluster.
  if (probe.check || probe.assumed.length > 0) return { verdict };
  const seen = viewOf(current.cluster);
  const known = context.known?.(seen);
  const foreign = known ? drift(known, seen) : [];
  if (foreign.length === 0) return { verdict, seen };
  const reason = describeDrift(foreign);
  const advice = {
    note: 'find out who made the change, and then run the playbook again',
    choices: [seeStatus('To check the cluster')],
  };
  return {
    verdict: withRefusals(verdict, [{ name: 'cluster-changed', reason, ...advice }, ...refusalsOf(verdict)], probe),
    seen,
  };
}

function whyUntouched(risk: ClusterRisk): string {
  if (risk.kind !== 'service' || !risk.wipesDisks) return 'the change affects no member';
  return `the wipe does not affect the quorum, because ${risk.hosts.join(', ')} is not a member by then`;
}

async function verdictOn(risk: ClusterRisk, context: GuardContext, view: ClusterView): Promise<Verdict> {
  const { cluster, client, asRead = cluster } = view;
  const { probe } = context;
  if (risk.kind === 'membership' && risk.answers)
    return unaffectedVerdict(risk, cluster, 'the member answers at its new URL');
  if (risk.kind === 'service' && !cluster.linearizable && (await touchesOnlyStrays(risk, probe)))
    return unaffectedVerdict(risk, cluster, ONLY_STRAYS);
  const { step, otherHosts } = await memberChangeOf(risk, probe, cluster);
  const hostRefusals = await Promise.all([
    dataRefusals(risk, probe, { cluster, step }),
    foreignClusterRefusals(otherHosts, probe, { cluster, access: risk.access }),
  ]);
  if (step === undefined)
    return withRefusals(unaffectedVerdict(risk, cluster, whyUntouched(risk)), hostRefusals.flat(), probe);
  // Check mode assumes that a learner has started and caught up. The real run checks it again.
  const members = probe.check ? cluster.members.map(startedLearner) : cluster.members;
  const snapshotFresh = hasVerifiedSnapshot(context, fingerprint(cluster.members));
  const assessment = assessChange(members, step, { snapshotFresh });
  const keepsProcess = risk.kind === 'service' && risk.keepsProcess === true;
  const stoppedBy = (member: Member) => context.stepThatStops?.(nodeOf(probe, member) ?? '');
  const change = { cluster, asRead, stoppedBy, step, assessment, keepsProcess };
  const { kind, reason, before, after } = assessment;
  const pausesForStart = reason === 'heals-by-itself' && risk.kind === 'service' && !keepsProcess;
  const lastStartMs = pausesForStart ? await readLongestStartMs(probe, risk.hosts) : undefined;
  const verdict = { kind, risk, reason: explainReason(reason, { ...change, lastStartMs }), before, after };
  const found = await Promise.all([
    findRefusals(risk, change, { probe, client }),
    risk.kind === 'service' ? comeBackRefusals(risk, change, context) : [],
    mixedVersionRefusals(risk, change, context),
  ]);
  const memberRefusals = found.flat();
  const isNew = memberRefusals.length > 0 && context.restoredClusters?.has(cluster.id) === true;
  return withRefusals(
    verdict,
    [...hostRefusals.flat(), ...memberRefusals, ...(isNew ? [restoredClusterRefusal(cluster)] : [])],
    probe,
  );
}

async function verdictWithoutCluster(risk: ClusterRisk, probe: Probe, error: Failure): Promise<Verdict> {
  const hasNoQuorum = error.code === 'no-quorum';
  const numbers = hasNoQuorum && probe.check ? await storedNumbers(risk, probe) : {};
  // If no host reports a quorum, a restore cannot destroy one.
  if (hasNoQuorum && risk.kind === 'service' && risk.effect === 'restore') {
    const safe = { kind: 'safe', risk, reason: `there is no quorum: ${error.message}`, ...numbers } as const;
    return withRefusals(safe, await quorumElsewhere(probe, risk), probe);
  }
  if (hasNoQuorum && risk.kind === 'service' && (await touchesOnlyStrays(risk, probe)))
    return { kind: 'safe', risk, reason: ONLY_STRAYS };
  const advice = joinAdvice(error, { choices: [seeStatus('To see the state of the cluster')] });
  const reason = `the state of the cluster cannot be read: ${error.message}`;
  return refusedVerdict({ risk, ...numbers }, [{ name: 'unseen', reason, ...advice }], callerOn(probe));
}

/**
 * Computes the quorum figures shown in the plan from the member lists stored on the hosts. These may be out of date, so
 * they do not affect the verdict.
 */
async function storedNumbers(risk: ClusterRisk, probe: Probe): Promise<Pick<Verdict, 'before' | 'after'>> {
  const stored = await readStoredCluster(probe, risk.access);
  if (!stored) return {};
  const statusAfter = (assumed: readonly Risk[]) =>
    quorumStatusOf(applyAssumedChanges(stored, { ...probe, assumed }).members);
  return { before: statusAfter(probe.assumed), after: statusAfter([...probe.assumed, risk]) };
}

function withRefusals(verdict: Verdict, [first, ...others]: readonly Refusal[], probe: Probe): Verdict {
  return first ? refusedVerdict(verdict, [first, ...others], callerOn(probe)) : verdict;
}

function unaffectedVerdict(risk: ClusterRisk, cluster: Cluster, reason: string): Verdict {
  const status = quorumStatusOf(cluster.members);
  return { kind: 'safe', risk, before: status, after: status, reason };
}
