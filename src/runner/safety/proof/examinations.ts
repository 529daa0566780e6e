// Measures a cluster, and writes the results to the journal, from which the members' life cycle takes them.

import { isDeepStrictEqual } from 'node:util';
import { type ClusterHosts, clusterKey } from '../../../core/cluster.ts';
import type { ClusterAccess } from '../../../core/guard.ts';
import { checkKey, type ExaminationScope, type Measurement } from '../../../core/survey/checks.ts';
import type { ClusterContext } from '../cluster-context.ts';
import { hasQuorum, passedChecks, touchedHosts } from '../life-cycle/cluster-record.ts';
import { isOutOfService } from '../life-cycle/member.ts';
import { clusterAt, hostForRun, readAndRecordMembership } from '../membership.ts';

/** The examinations that this process need not repeat. The maps are keyed by cluster. */
export class Examinations {
  /** The first examination, which concurrent changes wait for. */
  readonly first = new Map<string, Promise<void>>();
  /** The last examination of all connections, until the next change. */
  readonly latest = new Map<string, { readonly checks: readonly Measurement[]; readonly atMs: number }>();
  /** The hosts that served when all connections were last recorded. Other members would have other connections. */
  readonly connectedHosts = new Map<string, ReadonlySet<string>>();
  /** The kinds of checks that the run has already reported as impossible. */
  readonly untestedKinds = new Set<string>();
  /** The hosts whose members were touched only by commands since their last proof. */
  readonly touchedOnlyByCommands = new Set<string>();
  /** The number of quick rounds in a row that have proven nothing. */
  failedRounds = 0;
}

export interface ExaminationContext extends ClusterContext {
  readonly examinations: Examinations;
}

/**
 * Records the state of a cluster before the run's first change on one of its hosts. Later calls wait for that first
 * one. `connections` is true if a member is about to be touched or stopped.
 */
export async function examineBeforeChange(
  cluster: ClusterHosts,
  safety: ExaminationContext,
  connections = false,
): Promise<void> {
  const { examinations, history } = safety;
  const { access } = cluster;
  const examineFirst = async (): Promise<void> => {
    if (!history.at(access)) await readAndRecordMembership(safety, cluster);
    const record = history.at(access);
    if (record?.examinedThrough) return;
    const checks = hasQuorum(record?.first) ? await examine(access, { connections }, safety) : undefined;
    if (checks && connections) noteConnected(access, checks, safety);
    recordExamination(access, { checks }, safety);
  };
  await examinations.first.getOrInsertComputed(clusterKey(access), examineFirst);
}

/** Measures the members before a change of those on `hosts`, unless that was done while the same members served. */
export async function examineUntouched(
  access: ClusterAccess,
  hosts: readonly string[],
  safety: ExaminationContext,
): Promise<void> {
  const cluster = safety.history.at(access);
  const touched = touchedHosts(cluster);
  if (!cluster || hosts.every(host => touched.has(host))) return;
  const serving = cluster.members.filter(({ serves }) => serves).map(({ host }) => host);
  if (isDeepStrictEqual(new Set(serving), safety.examinations.connectedHosts.get(clusterKey(access)))) return;

  const passed = passedChecks(cluster);
  const writesThrough = serving.filter(host => !passed.has(checkKey({ kind: 'write', subjects: [host] })));
  const found = await examine(access, { connections: true, writesThrough }, safety);
  if (!found) return;
  noteConnected(access, found, safety);
  // A failure that the run may have caused must not become the normal state.
  const isSuspect = ({ kind, subjects }: Measurement): boolean =>
    kind === 'alarm' || cluster.members.some(({ host, state }) => state !== 'proven' && subjects.includes(host));
  recordExamination(access, { checks: found.filter(check => check.result === 'passed' || !isSuspect(check)) }, safety);
}

function noteConnected(
  access: ClusterAccess,
  checks: readonly Measurement[],
  { examinations }: ExaminationContext,
): void {
  const serving = checks.filter(({ kind, result }) => kind === 'serves' && result === 'passed');
  examinations.connectedHosts.set(clusterKey(access), new Set(serving.flatMap(({ subjects }) => subjects)));
}

interface Findings {
  /** The results with which later ones are compared. */
  readonly checks?: readonly Measurement[] | undefined;
  /** The hosts whose members need no further proof. */
  readonly proven?: readonly string[];
  readonly touched?: { readonly hosts: readonly string[]; readonly task: string };
}

/** Writes to the journal which checks a cluster must pass and which members await their proof, if that has changed. */
export function recordExamination(
  access: ClusterAccess,
  { checks = [], proven = [], touched }: Findings,
  { history, emit }: ClusterContext,
): void {
  const cluster = history.at(access);
  const before = { passed: passedChecks(cluster), touches: touchedHosts(cluster) };
  const [passed, touches] = [new Set(before.passed), new Map(before.touches)];
  for (const check of checks) {
    if (check.result === 'passed') passed.add(checkKey(check));
    if (check.result === 'failed') passed.delete(checkKey(check));
  }
  for (const host of proven) touches.delete(host);
  if (touched) for (const host of touched.hosts) touches.set(host, touched.task);
  if (cluster?.examinedThrough && isDeepStrictEqual({ passed, touches }, before)) return;
  emit({ type: 'examined', access, passed: [...passed], unproven: [...touches].map(([on, cause]) => ({ on, cause })) });
}

/** Returns the checks that fail or time out although they passed before, except those of members that the run has stopped. */
export function findRegressions(
  checks: readonly Measurement[],
  access: ClusterAccess,
  { history }: ClusterContext,
): readonly Measurement[] {
  const cluster = history.at(access);
  const passed = passedChecks(cluster);
  const isExcused = (host: string, { kind }: Measurement): boolean => {
    if (kind !== 'serves' && history.stillServing(access).includes(host)) return false;
    const rows = cluster?.members.filter(row => row.host === host) ?? [];
    return rows.length > 0 && rows.every(isOutOfService);
  };
  return checks.filter(
    check =>
      (check.result === 'failed' || check.isLate) &&
      passed.has(checkKey(check)) &&
      !check.subjects.some(host => isExcused(host, check)),
  );
}

/** Examines the cluster, and warns once for each kind of check if it cannot be made. */
export async function examine(
  access: ClusterAccess,
  scope: ExaminationScope,
  safety: ExaminationContext,
): Promise<readonly Measurement[] | undefined> {
  const { deps, examinations } = safety;
  const [host] = clusterAt(access, safety).hosts;
  if (host === undefined) return undefined;
  const measure = () => deps.guard.examine(hostForRun(host, safety), access, scope);
  const first = await measure();
  const checks = first?.some(({ isLate }) => isLate) ? await measure() : first;
  if (checks && scope.connections && !scope.linksOf)
    examinations.latest.set(clusterKey(access), { checks, atMs: deps.clock.now() });
  const regressions = findRegressions(checks ?? [], access, safety);
  for (const { kind, result, why } of checks?.filter(check => !regressions.includes(check)) ?? []) {
    const group = kind === 'client' ? 'peer' : kind;
    if (result !== 'untested' || examinations.untestedKinds.has(group)) continue;
    examinations.untestedKinds.add(group);
    safety.emit({ type: 'warning', message: `${why}, so the run relies on its other checks` });
  }
  return checks;
}
