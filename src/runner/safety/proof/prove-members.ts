// Measures a cluster before a run changes it, and proves each member that was touched before the run goes on.
import type { ClusterHosts } from '../../../core/cluster.ts';
import { Failure, Refused, Unreachable } from '../../../core/failure.ts';
import type { ExaminationScope, Measurement } from '../../../core/survey/checks.ts';
import { readCommand } from '../../../host/read-command.ts';
import { AGAIN, poll } from '../../../host/retry.ts';
import { waiterOf } from '../../interpreter/run-context.ts';
import { clusterAt, hostForRun, watchMembership } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';
import type { ClusterProof } from './proof-log.ts';

/** The `--allow` name for going on although a change has harmed a member. */
export const MEMBER_HARMED = 'member-harmed';

/** The risks whose `--allow` accepts that a voter is down. */
const VOTER_DOWN_RISKS = ['voters-down', 'voter-down', 'quorum-lost'];

export const allowsVotersDown = ({ consent }: SafetyState): boolean =>
  VOTER_DOWN_RISKS.some(risk => consent.allows(risk));

/** How long a check may keep failing after a change, because the member is still starting or its host is busy. */
const GRACE_MS = 10_000;
const POLL_MS = 1_000;

/**
 * Records the state of a cluster before the run's first change on one of its hosts. Later calls wait for that first
 * one. `connections` is true if a member is about to be touched.
 */
export async function examineBeforeChange(
  cluster: ClusterHosts,
  safety: SafetyState,
  connections = false,
): Promise<void> {
  const { proofs, history } = safety;
  const proof = proofs.of(cluster.access);
  const examineFirst = async (): Promise<void> => {
    if (!history.at(cluster.access)) await watchMembership(safety, cluster);
    const view = history.at(cluster.access)?.first;
    if (view && view.quorumStatus.spareVoters >= 0) proof.accept((await examine(proof, { connections }, safety)) ?? []);
    recordProof(proof, safety);
  };
  const first = proofs.firstExaminations.get(proof) ?? examineFirst();
  proofs.firstExaminations.set(proof, first);
  await first;
}

/** Measures the members on `hosts` before their first touch, unless that has been done. */
export async function examineNewMembers(
  proof: ClusterProof,
  hosts: readonly string[],
  safety: SafetyState,
): Promise<void> {
  const touched = safety.members.touchedIn(proof.access);
  if (hosts.every(host => touched.has(host) || proof.connectedHosts.has(host))) return;
  const checks = (await examine(proof, { connections: true, writesThrough: hosts }, safety)) ?? [];
  proof.accept(checks.filter(check => check.kind !== 'alarm' && !isAbout(check, touched)));
}

/** Writes a proof's state to the journal if it has changed, so that a resume continues with it. */
export function recordProof(proof: ClusterProof, safety: SafetyState): void {
  const event = proof.takeEvent(safety.members.touchedIn(proof.access));
  if (event) safety.emit(event);
}

const isAbout = ({ subjects }: Measurement, hosts: ReadonlyMap<string, string>): boolean =>
  subjects.some(one => hosts.has(one));

/** Proves all members that the run has touched since their last proof. Throws `Refused` if one is harmed. */
export async function proveTouchedMembers(safety: SafetyState): Promise<void> {
  await safety.commandWatch.compare();
  for (const proof of safety.proofs.clusters)
    await proveMembers(proof, [...safety.members.touchedIn(proof.access).keys()], safety);
}

/**
 * Proves the members whose change has been taken back. No undo can bring back a host that does not answer, so such a
 * member is left to the guards, which count it as down.
 */
export async function proveAfterUndo(safety: SafetyState): Promise<void> {
  for (const { access } of safety.proofs.clusters) {
    for (const host of [...safety.members.touchedIn(access).keys()]) {
      if (await answers(host, safety)) continue;
      safety.emit({ type: 'warning', message: `${host} does not answer, so its member is not checked after the undo` });
      safety.members.untouch(access, host);
    }
  }
  await proveTouchedMembers(safety);
}

/** A host that is busy, or that keeps ssh out, still counts as answering. */
async function answers(host: string, safety: SafetyState): Promise<boolean> {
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
    if (error.code !== 'interrupted') safety.emit({ type: 'warning', message: `${error.message}; ${error.hint}` });
  }
}

/**
 * The step that follows a proof.
 * - `guard`: a change that a guard judges. A member that is down stays unproven, and the guard names the risk.
 * - `touch`: a command or a file for another member, whose own proof comes next. Connections between two untouched
 *   peers are left to the last proof of such a series.
 */
type Sequel = 'guard' | 'touch' | 'nothing';

/**
 * Proves that the members on `hosts` serve, take writes and accept new connections as well as before. Throws `Refused`
 * if they don't.
 */
export async function proveMembers(
  proof: ClusterProof,
  hosts: readonly string[],
  safety: SafetyState,
  sequel: Sequel = 'nothing',
): Promise<void> {
  if (hosts.length === 0) return;
  const { clock } = safety.deps;
  const touched = safety.members.touchedIn(proof.access);
  const leavesDownToGuard = sequel === 'guard';
  const scope = { connections: true, linksOf: sequel === 'touch' ? hosts : undefined, writesThrough: hosts };
  const isJudgedByGuard = leavesDownToGuard || allowsVotersDown(safety);
  const deadlineMs = clock.now() + GRACE_MS;
  const { checks, worse } = await poll(waiterOf(safety), POLL_MS, async () => {
    const found = await examine(proof, scope, safety);
    const checks = (found ?? hosts.map(withoutQuorum)).filter(check => concerns(check, hosts, touched));
    const worse = proof.worseAmong(checks).filter(({ kind }) => !(isJudgedByGuard && kind === 'serves'));
    return worse.length > 0 && clock.now() < deadlineMs ? AGAIN : { checks, worse };
  });
  if (worse.length > 0) refuseUnlessAllowed(worse, hosts, proof, safety);
  const stayDown = leavesDownToGuard ? proof.worseAmong(checks).filter(({ kind }) => kind === 'serves') : [];
  proof.accept(checks.filter(check => !stayDown.includes(check)));
  for (const host of hosts)
    if (!stayDown.some(({ subjects }) => subjects.includes(host))) safety.members.untouch(proof.access, host);
  recordProof(proof, safety);
}

/** A command can reach other hosts, so every connection counts, except those of members that are still being changed. */
function concerns(check: Measurement, hosts: readonly string[], touched: ReadonlyMap<string, string>): boolean {
  if (check.subjects.some(host => hosts.includes(host))) return true;
  return (check.kind === 'peer' || check.kind === 'client') && !isAbout(check, touched);
}

const withoutQuorum = (host: string): Measurement => ({
  kind: 'serves',
  subjects: [host],
  result: 'failed',
  why: 'the cluster has no quorum, or cannot be read',
});

function refuseUnlessAllowed(
  worse: readonly Measurement[],
  hosts: readonly string[],
  proof: ClusterProof,
  safety: SafetyState,
): void {
  const harmed = hosts.find(host => worse.some(({ subjects }) => subjects.includes(host))) ?? hosts[0] ?? '';
  const reasons = [...new Set(worse.map(({ why }) => why))];
  const more =
    reasons.length > 1 ? `; ${reasons.length - 1} more ${reasons.length > 2 ? 'checks fail' : 'check fails'} too` : '';
  const message = `since “${safety.members.touchedIn(proof.access).get(harmed)}” on ${harmed}, ${reasons[0]}${more}`;
  if (safety.consent.allows(MEMBER_HARMED)) {
    safety.emit({ type: 'warning', message: `${message}. The run goes on because of --allow ${MEMBER_HARMED}` });
    return;
  }
  const hint = `repair ${harmed} before any other member is changed. For more: quorate doc ${MEMBER_HARMED}`;
  throw new Refused(`${message} (${MEMBER_HARMED})`, hint, [], [safety.deps.suggestions.status]);
}

/** Examines the cluster, and says once for each kind of check if it cannot be made. */
export async function examine(
  proof: ClusterProof,
  scope: ExaminationScope,
  safety: SafetyState,
): Promise<readonly Measurement[] | undefined> {
  const { deps, proofs } = safety;
  const { access, hosts } = clusterAt(proof.access, safety);
  const [host] = hosts;
  const checks = host === undefined ? undefined : await deps.guard.examine(hostForRun(host, safety), access, scope);
  if (checks && scope.connections && !scope.linksOf) {
    proof.latest = { checks, atMs: deps.clock.now() };
    for (const { kind, result, subjects } of checks)
      if (kind === 'serves' && result === 'passed') for (const one of subjects) proof.connectedHosts.add(one);
  }
  for (const { kind, result, why } of checks ?? []) {
    const group = kind === 'client' ? 'peer' : kind;
    if (result !== 'untested' || proofs.untestedKinds.has(group)) continue;
    proofs.untestedKinds.add(group);
    safety.emit({ type: 'warning', message: `${why}, so the run relies on its other checks` });
  }
  return checks;
}
