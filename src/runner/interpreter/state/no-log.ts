import type { RunEvent } from '../../../core/event.ts';
import { Failure } from '../../../core/failure.ts';
import type { TaskFault } from '../fault.ts';

const HIDDEN = '(hidden by no_log)';

/** The tasks whose events must not show everything, by their IDs. */
export class HiddenTasks {
  readonly noLog = new Set<string>();
  /** The tasks with `diff: false`. */
  readonly noDiff = new Set<string>();

  visiblePartOf(event: RunEvent): RunEvent | undefined {
    if (!('where' in event)) return event;
    const { task } = event.where;
    const visible = this.noLog.has(task) ? withoutDetails(event) : event;
    return visible && this.noDiff.has(task) ? withoutDiff(visible) : visible;
  }
}

/** Reduces an event of a task with `no_log` to whether it ran, where, and with which status. */
function withoutDetails(event: RunEvent): RunEvent | undefined {
  switch (event.type) {
    case 'progress':
      return undefined;
    case 'retry':
      return { ...event, because: HIDDEN };
    case 'changing': {
      const { state: _state, commands: _commands, ...rest } = event;
      return { ...rest, changes: [{ what: HIDDEN }] };
    }
    case 'ended': {
      const { text: _text, facts: _facts, factsForm: _form, answer: _answer, condition, ...rest } = event;
      const why = condition ? { condition: { ...condition, values: {} } } : {};
      return { ...rest, ...why, changes: [], result: {}, withheld: true };
    }
    default:
      return event;
  }
}

/** Keeps the descriptions of changes, without the values before and after. */
function withoutDiff(event: RunEvent): RunEvent {
  if (event.type !== 'changing' && event.type !== 'ended' && event.type !== 'recalled') return event;
  return { ...event, changes: event.changes.map(({ what }) => ({ what })) };
}

/** Labels a loop item by its number, because the item may be secret. */
export function hiddenLabel(index: number): string {
  return `#${index + 1}`;
}

/**
 * Hides a fault's message for `no_log`, but keeps its code. Messages from guards and connections are kept, because they
 * contain no task parameters.
 */
export function hiddenFault(fault: TaskFault): TaskFault {
  const { kind, failure } = fault;
  if (kind !== 'failed' && kind !== 'defect') return fault;
  const { code, span } = failure;
  return { kind, failure: new Failure(code, `failed: ${code} ${HIDDEN}`, { span }) };
}
