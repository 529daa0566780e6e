// Decides whether a failed dry run proves that the playbook cannot finish, or merely could not predict a step.
import { type EndedEvent, executionKey, isShippedStep, type RunEvent, type Where } from '../../core/event.ts';
import { type Failure, Refused, Unloadable } from '../../core/failure.ts';
import type { RecordedRun } from '../../core/recorded-run.ts';
import { formatSpan, type TaskFault } from '../interpreter/fault.ts';
import { mayRecover } from './blind-pass.ts';
import type { DryRunState } from './dry-run-state.ts';
import { affectsCluster } from './planned-changes.ts';
import { writesAnyOf } from './skipped-effects.ts';

/** The `--allow` name for beginning a run although its dry run fails. */
export const UNFINISHABLE = 'unfinishable';

/** These failures mean that something could not be read, which shows nothing about the real run. */
const INCONCLUSIVE: readonly string[] = ['unknown-state', 'timed-out', 'answer-lost', 'no-quorum'];

const MEMBER_LIST_RISKS: readonly string[] = ['membership', 'leadership'];

interface FailedDryRun {
  readonly dryRun: DryRunState;
  readonly recordedRun: RecordedRun | undefined;
  readonly events: readonly RunEvent[];
  readonly fault: TaskFault;
  /** The IDs of the tasks that cannot change the cluster. */
  readonly harmlessTasks: ReadonlySet<string>;
  /** True for a host that is the machine on which quorate runs. */
  isLocal(host: string): boolean;
  /** Finds out whether a task fails whatever the skipped changes do. */
  failsInAnyCase(failed: EndedEvent): Promise<boolean>;
}

/** Returns the refusal for a run that would make changes and then fail as its dry run has. */
export async function refusalIfUnfinishable(failed: FailedDryRun): Promise<Refused | undefined> {
  const { dryRun, recordedRun, fault } = failed;
  if (dryRun.allowed.includes(UNFINISHABLE) || hasBegun(recordedRun) || !(await isConclusive(failed))) return undefined;
  const { message, span, advice } = fault.failure;
  const place = span ? ` (${formatSpan(span)})` : '';
  const step = fault.task === undefined ? 'A step' : `“${fault.task}”`;
  const why = `the run could not be finished (${UNFINISHABLE}). ${step}${place} would fail: ${message}`;
  return new Refused(why, advice, [UNFINISHABLE]);
}

/** True for a resume after changes. Its remaining steps may be those that start a stopped cluster again. */
const hasBegun = (recordedRun: RecordedRun | undefined): boolean =>
  recordedRun !== undefined &&
  (recordedRun.interrupted.length > 0 || recordedRun.ended.some(({ status }) => status === 'changed'));

async function isConclusive(run: FailedDryRun): Promise<boolean> {
  const { dryRun, events, fault } = run;
  const ended = events.filter(event => event.type === 'ended');
  const failed = ended.find(({ status }) => status === 'failed');
  if (!failed || fault.kind !== 'failed') return false;
  if (fault.failure instanceof Unloadable) return !mayWriteFile(fault.failure, run);
  if (dryRun.effects.length > 0 && dryRun.failures.isSure(failed.where)) return true;
  if (dryRun.assumedAt.length === 0 || INCONCLUSIVE.includes(fault.failure.code)) return false;
  // A voter that is down may be back by then, and must not prevent the repair of another.
  if (fault.module === 'etcd_health') return false;
  // The failure may follow from a change that the dry run has given up.
  if (ended.some(({ status }) => status === 'rescued')) return false;
  if (isTestedPrediction(failed, ended, run)) return true;

  const earlier = events.slice(0, events.indexOf(failed));
  const changesMember = earlier.some(event => event.type === 'judged' && affectsCluster(event.verdict.risk));
  const task = dryRun.tasks.get(failed.where.task);
  if (!changesMember || (task && mayRecover(task))) return false;
  return await run.failsInAnyCase(failed);
}

/** True if a skipped change may create or correct the file that could not be loaded. That file is on this machine. */
function mayWriteFile({ span }: Failure, { dryRun: { effects }, isLocal }: FailedDryRun): boolean {
  const writesHere = (where: Where): boolean =>
    !isShippedStep(where) && (isLocal(where.on) || where.module === 'fetch');
  return (
    effects.some(({ where }) => where && writesHere(where)) || writesAnyOf(effects, span ? [span.source.name] : [])
  );
}

/**
 * True if the failed check is a shipped step or a copy of one, and takes all changes before it into account. That holds
 * if each earlier change could be planned, and either is a shipped step or changes only the member list.
 */
function isTestedPrediction(
  failed: EndedEvent,
  ended: readonly EndedEvent[],
  { dryRun: { assumedAt, plannedChanges, tasks }, harmlessTasks }: FailedDryRun,
): boolean {
  const changesOnlyList = ({ task }: Where): boolean =>
    tasks.get(task)?.module.kind === 'converge' &&
    plannedChanges.some(change => change.task === task) &&
    plannedChanges.every(change => change.task !== task || MEMBER_LIST_RISKS.includes(change.verdict.risk.kind));
  const isFullyAssumed = (where: Where): boolean => isShippedStep(where) || changesOnlyList(where);
  if (!isShippedStep(failed.where) || !assumedAt.every(isFullyAssumed)) return false;
  const assumed = new Set(assumedAt.map(executionKey));
  const isUnplanned = (where: Where): boolean => !assumed.has(executionKey(where)) && !harmlessTasks.has(where.task);
  return !ended.some(({ status, where }) => status === 'unknown' && isUnplanned(where));
}
