import { hintOf, writeAdvice } from '../../core/commands/advice.ts';
import type { Caller } from '../../core/commands/next-command.ts';
import type { ErrorReport, Where } from '../../core/event.ts';
import { Failure, messageOf, Refused } from '../../core/failure.ts';
import { positionOf, type Span } from '../../core/source.ts';
import type { Value, ValueMap } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';

/** The reason why a host stopped running tasks. */
export interface TaskFault {
  readonly kind: 'failed' | 'unreachable' | 'refused' | 'locked' | 'interrupted' | 'defect';
  readonly failure: Failure;
  /** The name of the task in which the fault occurred. */
  readonly task?: string;
  /** The module of the task in which the fault occurred. */
  readonly module?: string;
  /** The registered result of that task. */
  readonly register?: ValueMap;
  /** The execution in which the fault occurred. */
  readonly where?: Where;
  /** True if `any_errors_fatal` makes this failure stop all hosts, and send them to the `rescue` that handles it. */
  readonly stopsAll?: boolean | undefined;
  /** True on a host that has only been stopped by the failure of another. */
  readonly isOfOtherHost?: true;
  /** With `no_log`, the real message and result of the failure. Only a `rescue` section may see them. */
  readonly hidden?: { readonly message: Value; readonly result: ValueMap };
}

/** Maps each host to the fault that stopped it. */
export type Faults = Map<string, TaskFault>;

/** Classifies a thrown error. Anything but a `Failure` is a bug in quorate. */
export function faultOf(error: unknown): TaskFault {
  if (!(error instanceof Failure))
    return { kind: 'defect', failure: new Failure('defect', messageOf(error), { cause: error }) };
  switch (error.code) {
    case 'unreachable':
      return { kind: 'unreachable', failure: error };
    case 'guard-refused':
    case 'not-confirmed':
    case 'outcome-unknown':
      return { kind: 'refused', failure: error };
    case 'locked':
      return { kind: 'locked', failure: error };
    case 'interrupted':
      return { kind: 'interrupted', failure: error };
    case 'defect':
      return { kind: 'defect', failure: error };
    default:
      return { kind: 'failed', failure: error };
  }
}

const order: readonly TaskFault['kind'][] = ['defect', 'refused', 'locked', 'interrupted', 'failed', 'unreachable'];

/** Returns the most serious fault, which determines the result of the run. `unreachable` ranks lowest. */
export function worstOf(faults: readonly TaskFault[]): TaskFault | undefined {
  const kind = order.find(wanted => faults.some(fault => fault.kind === wanted));
  return faults.find(fault => fault.kind === kind);
}

/**
 * True if `rescue`, `ignore_errors` and `failed_when` may handle the fault. They never handle refusals, unreachable
 * hosts or lost answers: the state is then unknown, and a playbook cannot know it either.
 */
export function isCatchable(fault: TaskFault): boolean {
  return fault.kind === 'failed' && fault.failure.code !== 'answer-lost' && fault.failure.code !== 'journal-failed';
}

/** True if no new task may start on any host. Other faults affect only their own host. */
export function haltsRun(fault: TaskFault): boolean {
  if (['refused', 'locked', 'interrupted', 'defect'].includes(fault.kind)) return true;
  return fault.failure.code === 'journal-failed' || fault.failure.code === 'too-many-failed';
}

/**
 * Converts a failure to the error report that events contain. `span` is used if the failure has no location of its own.
 */
export function reportOf(failure: Failure, caller: Caller, span?: Span): ErrorReport {
  const at = failure.span ?? span;
  const advice = writeAdvice(failure, caller);
  return withoutUndefined({
    code: failure.code,
    message: failure.message,
    hint: withAcceptance(hintOf(advice), failure),
    advice: advice.choices.length > 0 ? advice : undefined,
    place: at && formatSpan(at),
  });
}

/** Adds the option that accepts a refusal to its hint. The end of a run offers it as a choice of its own. */
export function withAcceptance(hint: string | undefined, failure: Failure): string | undefined {
  if (!(failure instanceof Refused) || failure.acceptedBy.length === 0) return hint;
  return [hint, `--allow ${failure.acceptedBy.join(',')} accepts it`].filter(Boolean).join('; ');
}

export function formatSpan(span: Span): string {
  const { line, column } = positionOf(span.source, span.start);
  return `${span.source.name}:${line}:${column}`;
}
