import prettyMilliseconds from 'pretty-ms';
import type { EndedEvent, ErrorReport, FalseCondition, Status, Where } from '../../../core/event.ts';
import { isAllowed, type Verdict, type VerdictKind } from '../../../core/guard.ts';
import type { Change } from '../../../core/module.ts';
import { visibleLine, visibleText } from '../../../core/visible.ts';
import type { Style } from './paint.ts';

/**
 * Makes text from a host or a playbook safe to display: it can't control the terminal, and nothing in it is invisible.
 */
export function visible(text: string): string {
  return visibleText(text).replaceAll('\t', '  ');
}

/** Makes a string safe to display, like `visible`, and joins it into one line. */
export const oneLine = visibleLine;

/** Formats a warning. Its later lines are indented and never joined, because one of them may be a command. */
export const warningText = (message: string): string =>
  `warning: ${visible(message).trim().replaceAll('\n', '\n    ')}`;

/** Formats a duration, such as `12ms`, `1.2s` or `1m 42s`. */
export function formatDuration(ms: number): string {
  if (ms < 1000) return `${Math.round(ms)}ms`;
  return prettyMilliseconds(ms, { secondsDecimalDigits: ms < 60_000 ? 1 : 0 });
}

/** Formats a duration for a column, so that `0.3s` and `7.0s` align. */
export function durationColumn(ms: number): string {
  if (ms < 100) return `${Math.round(ms)}ms`;
  return ms < 60_000 ? `${(Math.floor(ms / 100) / 10).toFixed(1)}s` : formatDuration(ms);
}

/** Formats the time since the start of something in whole seconds; empty during the first second. */
export function elapsed(ms: number): string {
  return ms < 1000 ? '' : prettyMilliseconds(Math.floor(ms / 1000) * 1000, { secondsDecimalDigits: 0 });
}

/** Formats the limit of a wait, to be appended to its description. */
export function limitSuffix(limitMs: number | undefined): string {
  return limitMs === undefined ? '' : `, at most ${formatDuration(limitMs)}`;
}

/**
 * Appends the loop items of a task and its enclosing includes to its name, as in `Add a member (node002)`. Items that
 * the name already contains are left out.
 */
export function titleWithItem(name: string, within: readonly string[], item?: string): string {
  const text = oneLine(name);
  const around = within.map(oneLine).filter(round => !saysRound(text, round));
  const rounds = [...around, ...(item === undefined ? [] : [oneLine(item)])].filter(round => round !== '');
  return rounds.length === 0 ? text : `${text} (${rounds.join(', ')})`;
}

/**
 * True if a title already names the loop item. Only items like `node002` count, because `a`, `2` or `peer` could match
 * by chance.
 */
function saysRound(text: string, round: string): boolean {
  return (
    /^(?=[^a-z]*[a-z].*\d)[\w.-]{4,}$/i.test(round) &&
    text.split(/[^\w.-]+/).some(word => word.replace(/\.$/, '') === round)
  );
}

/** Formats a task's host: `headnode`, or `headnode on node002` if the task is delegated. */
export function hostOf(where: Where): string {
  return where.on === where.host ? where.host : `${where.host} on ${where.on}`;
}

/** Describes an execution of a task in one line: `Restart it, node002`. A procedure's own host is left out. */
export function titleOf(where: Where): string {
  const title = titleWithItem(where.name, where.within, where.item);
  if (where.phase !== undefined)
    return where.on === where.host || title.includes(where.on) ? title : `${title} (on ${where.on})`;
  return `${title}${title.endsWith('?') ? '' : ','} ${hostOf(where)}`;
}

/** Puts a title before a message: `Promote node002: it is behind`, or `Is node002 in sync? it is behind`. */
export function withTitle(title: string, text: string): string {
  return `${title}${isQuestion(title) ? '' : ':'} ${text}`;
}

/** Formats a change on one line: `nodes: node001 → node001,node002`. Line breaks in a script are shown as ⏎. */
export function changeLine({ what, before, after }: Change): string {
  const subject = what.trim().split('\n').map(oneLine).join(' ⏎ ');
  if (before === undefined && after === undefined) return subject;
  if (before === undefined) return `${subject}: ${oneLine(after ?? '')}`;
  return `${subject}: ${oneLine(before) || 'nothing'} → ${oneLine(after ?? '') || 'nothing'}`;
}

/** Explains why a task was skipped: `` `when: x == 1` is false: x is 2 (site.yml:3:7) ``. */
export function conditionLine({ text, place, values }: FalseCondition): string {
  const known = Object.entries(values).map(([name, value]) => `${name} is ${JSON.stringify(value)}`);
  return oneLine(`\`when: ${text}\` is false${known.length === 0 ? '' : `: ${known.join(', ')}`} (${place})`);
}

/** Returns the lines of an error with its code and place, and the hint separately. */
export function errorLines(error: ErrorReport): {
  readonly message: readonly string[];
  readonly hint?: string | undefined;
} {
  const message = `${visible(error.message)} [${error.code}]${error.place === undefined ? '' : ` at ${error.place}`}`;
  return { message: message.split('\n'), hint: error.hint === undefined ? undefined : oneLine(error.hint) };
}

/** The status to display. A check whose name is a question shows `yes` or `no`. */
export type ShownStatus = Status | 'yes' | 'no';

/** True if a task's name is a question. Checks are named that way so that the name claims nothing that may be false. */
export function isQuestion(name: string): boolean {
  return name.trimEnd().endsWith('?');
}

/** Returns the status to display. A check with the answer `no` never looks like a success. */
export function shownStatus(
  name: string,
  { status, answer }: { readonly status: EndedEvent['status']; readonly answer?: EndedEvent['answer'] },
): ShownStatus {
  if (status !== 'ok' || answer === undefined) return status;
  if (answer === 'no') return 'no';
  return isQuestion(name) ? 'yes' : 'ok';
}

/**
 * Returns the word to display for a status. A task ended by Ctrl-C is always shown as "interrupted", although events
 * call it `stopped`.
 */
export function statusWord(status: ShownStatus): string {
  return status === 'stopped' ? 'interrupted' : status;
}

export const statusStyle: Readonly<Record<ShownStatus, Style>> = {
  ok: 'green',
  yes: 'green',
  no: 'yellow',
  changed: 'yellow',
  skipped: 'dim',
  failed: 'red',
  ignored: 'yellow',
  rescued: 'yellow',
  unreachable: 'red',
  stopped: 'yellow',
  unknown: 'cyan',
};

/** A verdict as people read it. A step that the guard refuses, but that `--allow` accepts, is `allowed`. */
export interface ShownVerdict {
  readonly kind: VerdictKind | 'allowed';
  readonly reason: string;
}

export function shownVerdict(verdict: Verdict, allowed: readonly string[] | undefined): ShownVerdict {
  return isAllowed(verdict, allowed) ? { kind: 'allowed', reason: verdict.reason } : verdict;
}

export const verdictStyle: Readonly<Record<ShownVerdict['kind'], Style>> = {
  allowed: 'yellow',
  safe: 'green',
  fragile: 'yellow',
  interrupts: 'yellow',
  refused: 'red',
};
