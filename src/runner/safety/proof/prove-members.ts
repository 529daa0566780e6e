import { hintOf } from '../../../core/commands/advice.ts';
import { type Choice, ONLY_STATUS, offer } from '../../../core/commands/choice.ts';
import { Failure, Refused, Unreachable } from '../../../core/failure.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { Measurement } from '../../../core/survey/checks.ts';
import { readCommand } from '../../../host/read-command.ts';
import { callerOfRun, offerResume } from '../../run-deps.ts';
import { awaitCluster } from '../await-cluster.ts';
import { RESTARTS, settle } from '../effects/settle.ts';
import { areQuorum, expectedVoters, touchedHosts } from '../life-cycle/cluster-record.ts';
import { clusterAt, hostForRun } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import { examine, findRegressions, recordExamination } from './examinations.ts';

/** The `--allow` name for going on although a change has harmed a member. */
export const MEMBER_HARMED = 'member-harmed';

/** The risks whose `--allow` accepts that a voter is down. */
export const VOTER_DOWN_RISKS: readonly string[] = ['voters-down', 'voter-down', 'quorum-lost'];

export const allowsVotersDown = ({ consent }: SafetyState): boolean =>
  VOTER_DOWN_RISKS.some(risk => consent.allows(risk));

/** Proves all members that the run has touched since their last proof. Throws `Refused` if one is harmed. */
export async function proveTouchedMembers(safety: SafetyState): Promise<void> {
  await safety.commandWatch.compare();
  for (const access of safety.history.examined) {
    await settle(safety, { cluster: clusterAt(access, safety), until: [...RESTARTS, 'return'] });
    const cluster = safety.history.at(access);
    // No member can serve while the run keeps the majority stopped.
    if (cluster && areQuorum(expectedVoters(cluster), cluster))
      await proveMembers(access, [...touchedHosts(cluster).keys()], safety);
  }
}

/**
 * Proves the members whose change has been taken back. No undo can bring back a host that does not answer, so such a
 * member is left to the guards, which count it as down.
 */
export async function proveAfterUndo(safety: SafetyState): Promise<void> {
  for (const access of safety.history.examined) {
    for (const host of touchedHosts(safety.history.at(access)).keys()) {
      if (await isReachable(host, safety)) continue;
      safety.emit({ type: 'warning', message: `${host} does not answer, so its member is not checked after the undo` });
      recordExamination(access, { proven: [host] }, safety);
    }
  }
  await proveTouchedMembers(safety);
}

/** A host that is busy, or that keeps ssh out, still counts as reachable. */
async function isReachable(host: string, safety: SafetyState): Promise<boolean> {
  try {
    await hostForRun(host, safety).read(readCommand(['true']));
    return true;
  } catch (error) {
    if (error instanceof Unreachable) return error.presence !== 'unknown';
    throw error;
  }
}

/** Finishes the proof of the member in progress after the first Ctrl-C. A resume repeats it if it fails. */
export async function proveBeforeStopping(safety: SafetyState): Promise<void> {
  if (safety.halted(true)) return;
  try {
    await proveTouchedMembers(safety);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    if (error.code !== 'interrupted')
      safety.emit({ type: 'warning', message: `${error.message}; ${hintOf(error, callerOfRun(safety.deps))}` });
  }
}

/**
 * The step that follows a proof.
 * - `guard`: a change that a guard judges. A member that is down stays unproven, and the guard names the risk.
 * - `touch`: a command or a file for another member, whose own proof comes next. Connections between two untouched
 *   peers are left to the last proof of such a series.
 */
type NextStep = 'guard' | 'touch' | 'nothing';

/**
 * Proves that the members on `hosts` serve, take writes and accept new connections as well as before. Throws `Refused`
 * if they don't.
 */
export async function proveMembers(
  access: ClusterAccess,
  hosts: readonly string[],
  safety: SafetyState,
  nextStep: NextStep = 'nothing',
): Promise<void> {
  if (hosts.length === 0) return;
  const touched = touchedHosts(safety.history.at(access));
  const leavesDownToGuard = nextStep === 'guard';
  const scope = { connections: true, linksOf: nextStep === 'touch' ? hosts : undefined, writesThrough: hosts };
  const isJudgedByGuard = leavesDownToGuard || allowsVotersDown(safety);
  const read = async () => {
    const found = await examine(access, scope, safety);
    const fileChecks = await safety.writeWatch.measureForProof(access, hosts);
    const checks = [...(found ?? hosts.map(noQuorumMeasurement)), ...fileChecks].filter(check =>
      concerns(check, hosts, touched),
    );
    const worse = findRegressions(checks, access, safety).filter(({ kind }) => !(isJudgedByGuard && kind === 'serves'));
    return { checks, worse };
  };
  const { reading } = await awaitCluster(clusterAt(access, safety), safety, {
    limitMs: LIMITS.proof.ms,
    read,
    isSettled: ({ worse }) => worse.length === 0,
  });
  const { checks, worse } = reading;
  if (worse.length > 0) refuseUnlessAllowed(worse, hosts, access, safety);
  const stayDown = leavesDownToGuard
    ? findRegressions(checks, access, safety).filter(({ kind }) => kind === 'serves')
    : [];
  const proven = hosts.filter(host => !stayDown.some(({ subjects }) => subjects.includes(host)));
  recordExamination(access, { checks: checks.filter(check => !stayDown.includes(check)), proven }, safety);
}

/** A command can reach other hosts, so every connection counts, except those of members that are still being changed. */
function concerns(check: Measurement, hosts: readonly string[], touched: ReadonlyMap<string, string>): boolean {
  if (check.subjects.some(host => hosts.includes(host))) return true;
  return (check.kind === 'peer' || check.kind === 'client') && !check.subjects.some(host => touched.has(host));
}

const noQuorumMeasurement = (host: string): Measurement => ({
  kind: 'serves',
  subjects: [host],
  result: 'failed',
  why: 'the cluster has no quorum, or cannot be read',
});

function refuseUnlessAllowed(
  worse: readonly Measurement[],
  hosts: readonly string[],
  access: ClusterAccess,
  safety: SafetyState,
): void {
  const harmed = hosts.find(host => worse.some(({ subjects }) => subjects.includes(host))) ?? hosts[0] ?? '';
  const reasons = [...new Set(worse.map(({ why }) => why))];
  const more =
    reasons.length > 1 ? `; ${reasons.length - 1} more ${reasons.length > 2 ? 'checks fail' : 'check fails'} too` : '';
  const cause = safety.history.at(access)?.members.find(({ host }) => host === harmed)?.touchedBy;
  const message = `since “${cause}” on ${harmed}, ${reasons[0]}${more}`;
  if (safety.consent.allows(MEMBER_HARMED)) {
    safety.emit({ type: 'warning', message: `${message}. The run goes on because of --allow ${MEMBER_HARMED}` });
    return;
  }
  const note = `repair ${harmed} before any other member is changed`;
  const onward = offerResume(safety.deps, 'When the cause is repaired, continue the run');
  throw new Refused(`${message} (${MEMBER_HARMED})`, {
    note,
    choices: [...lastSnapshot(worse, access, safety), ONLY_STATUS, ...onward],
  });
}

/** If all members that serve have lost their files, the data exist only in their processes. */
export function lastSnapshot(worse: readonly Measurement[], access: ClusterAccess, safety: SafetyState): Choice[] {
  const serving = safety.history.at(access)?.members.filter(({ serves }) => serves) ?? [];
  const damaged = worse.flatMap(({ kind, subjects }) => (kind === 'data' ? subjects : []));
  if (serving.length === 0 || !serving.every(({ host }) => damaged.includes(host))) return [];
  return [offer('Before etcd stops anywhere, save the data that it still has open', { playbook: 'snapshot' })];
}
