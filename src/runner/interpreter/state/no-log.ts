import { isShippedStep, type RunEvent, type Where } from '../../../core/event.ts';
import { mayOverlap, type Touched } from '../../../core/events/touched.ts';
import { Failure } from '../../../core/failure.ts';
import type { Risk } from '../../../core/guard.ts';
import { type Include, tasksOf } from '../../../core/plan.ts';
import type { NameUse } from '../../../core/template.ts';
import { isMap, type Json } from '../../../core/value.ts';
import type { TaskFault } from '../fault.ts';
import type { Attempt } from '../parts.ts';
import { knownPaths } from './touched.ts';

const HIDDEN = '(hidden by no_log)';

/** No host has this name. */
const MEMBERS = '';

/** The tasks whose events must not show everything, by their IDs. */
export class HiddenTasks {
  readonly noLog = new Set<string>();
  /** The tasks with `diff: false`. */
  readonly noDiff = new Set<string>();
  /** The hidden reads whose results a resume could still obtain again, by the host that was read, or `MEMBERS`. */
  readonly #reads = new Map<string, Set<{ readonly where: Where; readonly paths: Touched }>>();

  noteRead(attempt: Attempt): void {
    const { task, where } = attempt;
    if ((task.register === undefined && !task.module.setsFacts) || isShippedStep(where)) return;
    const subject = task.module.kind === 'observe' && task.module.members ? MEMBERS : where.on;
    this.#reads.getOrInsert(subject, new Set()).add({ where, paths: knownPaths(attempt) });
  }

  /** Removes and returns the hidden reads whose results a change may affect. */
  takeReadsOutdatedBy(attempt: Attempt, risks: readonly Risk[]): readonly Where[] {
    const reads = this.#reads.get(attempt.where.on) ?? new Set();
    const written = reads.size > 0 ? knownPaths(attempt) : undefined;
    const outdated = [...reads].filter(({ paths }) => mayOverlap(paths, written));
    for (const read of outdated) reads.delete(read);
    if (risks.some(({ kind }) => kind === 'membership' || kind === 'service')) {
      outdated.push(...(this.#reads.get(MEMBERS) ?? []));
      this.#reads.delete(MEMBERS);
    }
    return outdated.map(read => read.where);
  }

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
      const { state: _state, commands: _commands, touches: _touches, ...rest } = event;
      return { ...rest, changes: [{ what: HIDDEN }] };
    }
    case 'ended': {
      const { text: _text, facts: _facts, factsForm: _form, answer: _answer, kept: _kept, condition, ...rest } = event;
      const { command: _command, resultForm: _resultForm, ...ended } = rest;
      const why = condition ? { condition: { ...condition, values: {} } } : {};
      return { ...ended, ...why, changes: [], result: flagsOf(event), withheld: true };
    }
    default:
      return event;
  }
}

/** Returns the flags of a result that a resume cannot derive from the status. */
function flagsOf({ status, result, error }: Extract<RunEvent, { type: 'ended' }>): Json {
  const implied = {
    changed: status === 'changed',
    failed: error !== undefined,
    unreachable: false,
  };
  const flags = Object.entries(implied).flatMap(([name, value]) =>
    isMap(result) && name in result && result[name] !== value ? [[name, result[name] === true]] : [],
  );
  return Object.fromEntries(flags);
}

/** Keeps the descriptions of changes, without the values before and after. */
function withoutDiff(event: RunEvent): RunEvent {
  if (event.type !== 'changing' && event.type !== 'ended' && event.type !== 'recalled') return event;
  return { ...event, changes: event.changes.map(({ what }) => ({ what })) };
}

/** True if the include has `no_log`, or if its label would be a whole item that a task with `no_log` uses. */
export function hidesItems({ noLog, loop, body }: Include): boolean {
  if (!loop) return false;
  const isItem = ({ name }: NameUse): boolean => name === loop.variable;
  return noLog ?? (!loop.label && tasksOf(body).some(task => task.noLog && task.args.uses().some(isItem)));
}

/**
 * Hides a fault's message for `no_log`, but keeps its code. Messages from guards and connections are kept, because they
 * contain no task parameters.
 */
export function hiddenFault(fault: TaskFault): TaskFault {
  const { kind, failure } = fault;
  if (kind !== 'failed' && kind !== 'defect') return fault;
  const { code, span } = failure;
  return { kind, failure: new Failure(code, `failed: ${code} ${HIDDEN}`, { span }), hidden: failure };
}
