import type { Code } from './codes.ts';
import { type Advice, hintOf } from './commands/advice.ts';
import type { Choice } from './commands/choice.ts';
import type { Span } from './source.ts';
import type { LostValue, ValueMap } from './value.ts';

interface Details extends Advice {
  /** The name under which a custom module gives the note. */
  readonly hint?: string | undefined;
  readonly span?: Span | undefined;
  readonly result?: ValueMap;
  readonly cause?: unknown;
}

/**
 * Why a task failed: thrown by modules, guards, transports and expressions. It carries what a user needs at three in
 * the morning: the cause, and the next command to type. Any other exception is a bug in quorate.
 */
export class Failure extends Error implements Advice {
  readonly code: Code;
  readonly note: string | undefined;
  readonly choices: readonly Choice[];
  readonly lastResort: string | undefined;
  readonly span: Span | undefined;
  /** The data that is available despite the failure. It becomes part of the registered result. */
  readonly result: ValueMap;

  constructor(code: Code, message: string, details: Details = {}) {
    super(message, details.cause === undefined ? undefined : { cause: details.cause });
    this.name = 'Failure';
    this.code = code;
    this.note = details.note ?? details.hint;
    this.choices = details.choices ?? [];
    this.lastResort = details.lastResort;
    this.span = details.span;
    this.result = details.result ?? {};
  }

  /** The note and the choices, for a failure or a refusal that passes them on. */
  get advice(): Advice {
    return { note: this.note, choices: this.choices };
  }

  /** The advice in one line, for a command that has no site to add to it. */
  get hint(): string | undefined {
    return hintOf(this);
  }

  /** Returns a copy with more fields in its result. It keeps the class, the cause and the advice. */
  withResult(fields: Failure['result']): this {
    const copy: this = Object.create(Object.getPrototypeOf(this), Object.getOwnPropertyDescriptors(this));
    return Object.assign(copy, { result: { ...this.result, ...fields } });
  }
}

/**
 * An expression uses an undefined value. `default(…)` and `is defined` catch this, even if it occurs inside a variable.
 */
export class Undefined extends Failure {}

/** An expression uses a value that a resume has lost. Nothing in a playbook catches this. */
export class ValueLost extends Failure {
  readonly lost: LostValue;
  constructor(lost: LostValue) {
    super('outcome-unknown', `${lost.dependsOn} is hidden, and was lost when the run was interrupted`, {
      note: `a resume with --repeat ${lost.origin.task} runs that task again. Like a new run, it gets the present value, which may not be the earlier one`,
    });
    this.lost = lost;
  }
}

/** The work that a change started has failed, so there is no point in waiting for its effect. */
export class EffectFailed extends Failure {}

/** A new reading has shown that a change was not made, for a transient reason. It can be judged and sent again. */
export class ChangeNotMade extends Failure {}

/**
 * Classifies a host after a failed connection. `busy` means that it is up but answers too slowly. `locked` means that
 * it may be up, but something such as its host key keeps ssh out.
 */
export type Presence = 'unknown' | 'busy' | 'locked';

/** The host, or each of several (`node001, node002`), could not be reached. Nothing was sent, so nothing was done. */
export class Unreachable extends Failure {
  readonly host: string;
  readonly why: string;
  readonly presence: Presence;
  constructor(host: string, why: string, advice?: Advice, presence: Presence = 'unknown') {
    super('unreachable', `${host} ${host.includes(', ') ? 'are' : 'is'} unreachable: ${why}`, advice);
    this.name = 'Unreachable';
    this.host = host;
    this.why = why;
    this.presence = presence;
  }
}

/**
 * A command was sent, its answer was lost, and its job could not be found again: the outcome is unknown, not failed.
 */
export class AnswerLost extends Failure {
  readonly host: string;
  constructor(host: string, what: string, why: string) {
    super('answer-lost', `${host}: the answer to ${what} was lost (${why}); its outcome is unknown`, {
      note: 'run the playbook again: it checks the current state before it changes anything',
    });
    this.name = 'AnswerLost';
    this.host = host;
  }
}

/** A guard refused a change, so nothing was done. */
export class Refused extends Failure {
  /** The names for `--allow` that accept the change; empty if the playbook does not permit that. */
  readonly acceptedBy: readonly string[];
  constructor(why: string, advice: Advice, acceptedBy: readonly string[] = []) {
    super('guard-refused', why, advice);
    this.name = 'Refused';
    this.acceptedBy = acceptedBy;
  }
}

/** The run or this task was cancelled. */
export class Cancelled extends Failure {
  constructor(why: string) {
    super('interrupted', why);
    this.name = 'Cancelled';
  }
}

/** Returns the message of whatever was thrown. */
export const messageOf = (error: unknown): string => (error instanceof Error ? error.message : String(error));

/** A problem and the command that helps to investigate it. */
export interface Trouble extends Advice {
  /** The problem, as a clause. */
  readonly why: string;
}

/** A file that only the run can name, such as that of a computed include, is missing or invalid. */
export class Unloadable extends Failure {}
