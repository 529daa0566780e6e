// Tells a dry run that shows that a shipped procedure cannot be finished from one that merely cannot predict a step.
import { executionKey, type RunEvent, type Where } from '../../core/event.ts';
import { Refused } from '../../core/failure.ts';
import type { RecordedRun } from '../../core/recorded-run.ts';
import type { TaskFault } from '../interpreter/fault.ts';
import type { DryRunState } from './dry-run-state.ts';

/** The `--allow` name for beginning a procedure although its dry run fails. */
export const UNFINISHABLE = 'unfinishable';

/** These failures say that something could not be read, which shows nothing about the real run. */
const INCONCLUSIVE: readonly string[] = ['unknown-state', 'timed-out', 'answer-lost', 'no-quorum'];

interface FailedDryRun {
  readonly dryRun: DryRunState;
  readonly recordedRun: RecordedRun | undefined;
  readonly events: readonly RunEvent[];
  readonly fault: TaskFault;
  /** The IDs of the tasks that cannot change the cluster. */
  readonly harmlessTasks: ReadonlySet<string>;
}

/** Returns the refusal for a run that would make changes and then fail as its dry run has. */
export function refusalIfUnfinishable(failed: FailedDryRun): Refused | undefined {
  const { dryRun, recordedRun, fault } = failed;
  if (dryRun.allowed.includes(UNFINISHABLE) || hasBegun(recordedRun) || !isConclusive(failed)) return undefined;
  const { message, hint } = fault.failure;
  const step = fault.task === undefined ? 'A step' : `“${fault.task}”`;
  const why = `nothing was changed, because the run could not be finished (${UNFINISHABLE}). ${step} would fail: ${message}`;
  return new Refused(why, hint, [UNFINISHABLE]);
}

/** True for a resume after changes. Its remaining steps may be those that start a stopped cluster again. */
const hasBegun = (recordedRun: RecordedRun | undefined): boolean =>
  recordedRun !== undefined &&
  (recordedRun.interrupted.length > 0 || recordedRun.ended.some(({ status }) => status === 'changed'));

function isConclusive({ dryRun: { assumedAt }, events, fault, harmlessTasks }: FailedDryRun): boolean {
  if (assumedAt.length === 0 || fault.kind !== 'failed' || INCONCLUSIVE.includes(fault.failure.code)) return false;
  // A voter that is down may be back by then, and must not prevent the repair of another.
  if (fault.module === 'etcd_health') return false;
  const ended = events.filter(event => event.type === 'ended');
  const failed = ended.find(({ status }) => status === 'failed');
  // Only shipped steps have a phase. A user's task may have any effect, such as removing the cause of the failure.
  if (!failed || [failed.where, ...assumedAt].some(({ phase }) => phase === undefined)) return false;
  const assumed = new Set(assumedAt.map(executionKey));
  const isUnplanned = (where: Where): boolean => !assumed.has(executionKey(where)) && !harmlessTasks.has(where.task);
  // The failure may also follow from a change that the dry run could not plan, or from one that it has given up.
  return !ended.some(({ status, where }) => status === 'rescued' || (status === 'unknown' && isUnplanned(where)));
}
