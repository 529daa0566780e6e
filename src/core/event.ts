import type { events } from './events/events.ts';
import type * as parts from './events/parts.ts';
import type { Shape } from './events/shapes.ts';
import type { Static } from './schema.ts';

export type Status = Static<typeof parts.status>;
export type Where = Static<typeof parts.where>;
export type InPhase = Pick<Where, 'phase'>;
export type ErrorReport = Static<typeof parts.errorReport>;
export type FalseCondition = Static<typeof parts.falseCondition>;
export type HostTotals = Static<typeof parts.hostTotals>;
export type ManualTask = Static<typeof parts.manualTask>;
export type LeftFile = Static<typeof parts.leftFile>;
export type WatchedVoter = Static<typeof parts.watchedVoter>;
export type UndoableBlock = Static<typeof parts.undoableBlock>;
export type UndoSummary = Static<typeof parts.undoSummary>;
export type RunResult = Static<typeof parts.runResult>;

type EventType = keyof typeof events;

/**
 * Everything that happens in a run, in order; `events/events.ts` defines each event. Views, the journal and `--json`
 * see nothing else. An event is written to the journal before the action that it announces.
 */
export type RunEvent = { [T in EventType]: { readonly type: T } & Shape<(typeof events)[T]> }[EventType];

/** An event as the event sink emits it: numbered from 1, with its time, secrets masked. */
export type StampedEvent = RunEvent & { readonly sequence: number; readonly atMs: number };

export type EndedEvent = Extract<RunEvent, { type: 'ended' }>;
export type StampedEnd = Extract<StampedEvent, { type: 'ended' }>;

/** Shows or records a run. A view that throws gets no further events; the run continues. */
export interface View {
  event(event: StampedEvent): void;
  /** Called after the last event. */
  close?(): Promise<void>;
}

export interface PausableView extends View {
  /** Pauses the view while a question waits for its answer. */
  quiet<T>(ask: () => Promise<T>): Promise<T>;
}

/**
 * True for a step of a shipped playbook, or of a copy that differs only in comments. Such steps declare their effects and
 * check their own goals. Events and journals show this only by the phase, so no other step may be given one.
 */
export const isShippedStep = ({ phase }: InPhase): boolean => phase !== undefined;

/** True for a task that runs a command line or a script. */
export const isCommand = ({ module }: Where): boolean => ['command', 'shell', 'script', 'raw'].includes(module);

/** Identifies an execution of a task: two events are about the same one if their keys are equal. */
export function executionKey({ task, host, within, item }: Where): string {
  return JSON.stringify([task, host, within, item ?? null]);
}

/** Returns the items of the loops around an execution and its own item, outermost first. */
export const itemsOf = ({ within, item }: Where): readonly string[] =>
  item === undefined ? within : [...within, item];

/** Names an execution, as in "Restart etcd (node002)". */
export const nameWithItems = (where: Where): string =>
  itemsOf(where).length === 0 ? where.name : `${where.name} (${itemsOf(where).join(', ')})`;

/** True if a position, such as `p0.t3.b1`, is that of this step or play, or lies inside it. */
export const isPartOf = (position: string, step: string): boolean => `${position}.`.startsWith(`${step}.`);

/** True if the values of an option such as `--repeat` include the position or the name of this task. */
export const isNamedIn = (
  names: readonly string[] | undefined,
  { task, name }: Pick<Where, 'task' | 'name'>,
): boolean => names !== undefined && (names.includes(task) || names.includes(name));

/** True if a task was executed as a part of this execution of a step. */
export function isInside(where: Where, { step, host, within }: Omit<UndoableBlock, 'name'>): boolean {
  return where.host === host && isPartOf(where.task, step) && within.every((item, i) => where.within[i] === item);
}

/** Identifies an execution of a block. */
export function blockKey({ step, host, within }: UndoableBlock): string {
  return JSON.stringify([step, host, within]);
}

/** The default case of a switch over a union: it does not compile if a case is missing. */
export function unreachable(x: never): never {
  throw new Error(`not handled: ${JSON.stringify(x)}`);
}

/** The warning that precedes the planned changes of a run that will write the identity key. */
export const IDENTITY_ANNOUNCEMENT = 'this run writes the key quorate/identity, unless QUORATE_IDENTITY=off';
