import type { Change } from '../../../core/module.ts';
import { countOf } from '../../../core/units/count-of.ts';
import { hostRanges } from '../../../core/units/node-ranges.ts';
import { cut, pad, width, wrap } from '../text/columns.ts';
import {
  changeLine,
  conditionLine,
  durationColumn,
  elapsed,
  errorLines,
  limitSuffix,
  oneLine,
  statusStyle,
  statusWord,
  verdictStyle,
  visible,
} from '../text/format.ts';
import { MAX_LINES } from '../text/host-ranges.ts';
import type { Paint, Style } from '../text/paint.ts';
import type { Ended, RowState, TaskState } from './task-state.ts';

/**
 * How to draw a task. `columns` is the width of the terminal; lines are never wider than `WIDEST`, to stay readable.
 */
export interface TaskStyle {
  readonly paint: Paint;
  readonly columns: number;
  readonly marks: Marks;
  /** Renders the differences of a change; absent without `--diff`. */
  readonly patch?: ((change: Change) => readonly string[]) | undefined;
}

const WIDEST = 110;
const BAR = 20;
/** The number of hosts shown when many are still running a task. */
const LIVE_HOSTS = 5;

export interface Marks {
  readonly status: Readonly<Record<Ended['status'], string>>;
  readonly spinner: readonly string[];
  readonly bar: readonly [done: string, left: string];
  readonly hint: string;
}

export const unicodeMarks: Marks = {
  status: {
    ok: '✔',
    yes: '✔',
    no: '–',
    changed: '●',
    skipped: '○',
    failed: '✖',
    ignored: '!',
    rescued: '!',
    unreachable: '✖',
    unknown: '?',
    stopped: '■',
  },
  spinner: ['⠋', '⠙', '⠹', '⠸', '⠼', '⠴', '⠦', '⠧', '⠇', '⠏'],
  bar: ['━', '╌'],
  hint: '→',
};

export const asciiMarks: Marks = {
  status: {
    ok: '.',
    yes: '.',
    no: 'n',
    changed: '*',
    skipped: '-',
    failed: 'x',
    ignored: '!',
    rescued: '!',
    unreachable: 'x',
    unknown: '?',
    stopped: '#',
  },
  spinner: ['|', '/', '-', '\\'],
  bar: ['#', '.'],
  hint: '->',
};

/** The statuses from least to most important. A phase, or a task on several hosts, shows its most important one. */
export const WEIGHT: readonly Ended['status'][] = [
  'skipped',
  'ok',
  'yes',
  'no',
  'unknown',
  'changed',
  'ignored',
  'rescued',
  'stopped',
  'unreachable',
  'failed',
];

/** Renders a task that has ended on all its hosts. */
export function endedLines(task: TaskState, look: TaskStyle): string[] {
  const ends = task.rows.flatMap(row => (row.ended ? [row.ended] : []));
  const worst = ends.toSorted((a, b) => WEIGHT.indexOf(b.status) - WEIGHT.indexOf(a.status))[0];
  if (!worst) return [];
  const mark = look.paint(statusStyle[worst.status], look.marks.status[worst.status]);
  const [row] = task.rows;
  if (row && task.rows.length === 1) {
    return [line(task, mark, titleOn(task, row, look), outcome(worst, look), look), ...details(task, row, look)];
  }
  const slowestMs = Math.max(...ends.map(end => end.durationMs));
  const right = `${counted(ends)}  ${look.paint('dim', pad(durationColumn(slowestMs), 6, 'right'))}`;
  const notable = task.rows.filter(r => r.ended && isNotable(r.ended));
  const remarkable = notable.length > MAX_LINES ? combined(notable, task, look) : notable;
  return [
    line(task, mark, task.title, right, look),
    ...conditions(task.rows).map(text => indent(task, 4) + look.paint('dim', text)),
    ...remarkable.flatMap(r => [hostLine(task, r, outcome(r.ended, look), look), ...details(deeper(task, 2), r, look)]),
  ];
}

/** Renders only a step's messages for the user, below its phase. */
export function textLines({ items, ended }: RowState): string[] {
  const texts = (items.length > 0 ? items : [ended]).flatMap(end => end?.text ?? []);
  return texts.flatMap(text => visible(text).trimEnd().split('\n')).map(text => `    ${text}`);
}

/** Merges hosts with the same outcome and details into one row, which shows the duration of the slowest. */
function combined(rows: readonly RowState[], task: TaskState, look: TaskStyle): readonly RowState[] {
  const alike = Map.groupBy(rows, row =>
    JSON.stringify([row.on === row.host || row.on, row.ended?.status, details(task, row, look)]),
  );
  return [...alike.values()].flatMap(group =>
    group.slice(0, 1).map(row => {
      const host = hostRanges(group.map(other => other.host).toSorted());
      const durationMs = Math.max(...group.map(other => other.ended?.durationMs ?? 0));
      return {
        ...row,
        host,
        on: row.on === row.host ? host : row.on,
        ended: row.ended && { ...row.ended, durationMs },
      };
    }),
  );
}

export function spinner(nowMs: number, { marks, paint }: TaskStyle): string {
  return paint('cyan', marks.spinner[Math.floor(nowMs / 80) % marks.spinner.length] ?? '');
}

/** Renders a running task: what it waits for on each host, and for how long. */
export function liveLines(task: TaskState, nowMs: number, look: TaskStyle): string[] {
  const open = task.rows.filter(row => row.isRunning);
  const [first] = open;
  if (!first) return [];
  const mark = spinner(nowMs, look);
  const since = (row: RowState) => look.paint('dim', elapsed(nowMs - row.startedMs));
  const waits = (row: RowState, of = task) => waitLines(of, row, nowMs, look);
  if (task.rows.length === 1)
    return [line(task, mark, titleOn(task, first, look), since(first), look), ...waits(first)];
  const done = task.rows.length - open.length;
  const shown = open.length > MAX_LINES ? open.slice(0, LIVE_HOSTS) : open;
  return [
    line(task, mark, task.title, `${done} of ${task.rows.length}`, look),
    ...shown.flatMap(row => [hostLine(task, row, since(row), look), ...waits(row, deeper(task, 2))]),
    ...(shown === open ? [] : [indent(task, 6) + look.paint('dim', `and ${open.length - shown.length} more hosts`)]),
  ];
}

/** A wait gets two lines. Only its description is cut, so that the attempt before it and the limit after it always show. */
function waitLines(task: TaskState, row: RowState, nowMs: number, look: TaskStyle): string[] {
  const { wait: { untilMs, sinceMs, limitMs, fraction } = {}, items, output, attempt, attempts } = row;
  const texts: string[] = [];
  const countdown = elapsed((untilMs ?? nowMs) - nowMs);
  if (attempt !== undefined) texts.push(`try ${attempt} of ${attempts}${countdown && ` in ${countdown}`}`);
  if (items.length > 0) texts.push(`${countOf(items.length, 'item')} done`);
  if (output) texts.push(oneLine(output));
  if (texts.length === 0) return [];
  const since = elapsed(nowMs - (sinceMs ?? nowMs));
  const bar = fraction === undefined ? '' : `  ${progressBar(fraction, look)}`;
  const limit = limitSuffix(limitMs);
  const ending = `${since === '' ? limit : ` (${since}${limit && ' so far'}${limit})`}${bar}`;
  const [text, room] = [texts.join('; '), inside(task, look)];
  if (width(text + ending) <= room) return [indent(task, 4) + text + ending];
  const [first = '', ...rest] = wrap(text, room);
  const second = rest.length === 0 ? ending.replace(/^[, ]+/, '') : cut(rest.join(' '), room - width(ending)) + ending;
  return [cut(first, room), second].map(line => indent(task, 4) + line);
}

function progressBar(fraction: number, { marks, paint }: TaskStyle): string {
  const share = Math.min(1, Math.max(0, fraction));
  const full = Math.floor(share * BAR);
  const [done, left] = marks.bar;
  return `${paint('cyan', done.repeat(full))}${paint('dim', left.repeat(BAR - full))} ${Math.floor(share * 100)}%`;
}

function details(task: TaskState, { ended, items, verdicts }: RowState, look: TaskStyle): string[] {
  const { paint, marks } = look;
  const room = inside(task, look);
  const notable = items.filter(isNotable);
  const own = ended && notable.length === 0 ? notes(ended, look) : [];
  const lines = [
    ...verdicts
      .filter(verdict => verdict.kind !== 'safe')
      .flatMap(({ kind, reason }) => wrap(`${kind}: ${oneLine(reason)}`, room).map(l => paint(verdictStyle[kind], l))),
    ...notable.flatMap(item => [
      `${paint(statusStyle[item.status], marks.status[item.status])} ${oneLine(item.item ?? '')}  ${outcome(item, look)}`,
      ...notes(item, look).map(note => `  ${note}`),
    ]),
    ...own,
    ...(task.rows.length === 1 ? conditions(task.rows).map(text => paint('dim', text)) : []),
  ];
  return lines.map(text => indent(task, 4) + text);
}

function notes({ status, changes, text, error, output }: Ended, { paint, marks, patch }: TaskStyle): string[] {
  const report = error ? errorLines(error) : { message: [] };
  const style = statusStyleOfError(status);
  // The command of a check is not a change.
  const made = ['ok', 'yes', 'no'].includes(status) ? [] : changes;
  return [
    ...made.flatMap(change => [
      paint('dim', changeLine(change)),
      ...(patch?.(change) ?? []).map(l => paint(patchStyle(l), l)),
    ]),
    ...(text === undefined ? [] : visible(text).trimEnd().split('\n')),
    ...output.map(l => paint('dim', l)),
    ...report.message.map(l => paint(style, l)),
    ...(report.hint === undefined ? [] : [`${marks.hint} ${report.hint}`]),
  ];
}

/** As in `diff --color`: added lines are green, removed lines red. */
function patchStyle(line: string): Style {
  if (line.startsWith('+')) return 'green';
  if (line.startsWith('-')) return 'red';
  return line.startsWith('@@') ? 'cyan' : 'dim';
}

function outcome(end: Ended | undefined, { paint }: TaskStyle): string {
  if (!end) return '';
  const word = end.status === 'ok' ? '' : paint(statusStyle[end.status], statusWord(end.status));
  const time = end.status === 'skipped' || end.status === 'stopped' ? '' : durationColumn(end.durationMs);
  return `${word}  ${paint('dim', pad(end.earlier ? 'earlier' : time, 6, 'right'))}`;
}

function counted(ends: readonly Ended[]): string {
  return WEIGHT.toReversed()
    .map(status => ({ status, n: ends.filter(end => end.status === status).length }))
    .filter(({ n }) => n > 0)
    .map(({ status, n }) => `${n} ${statusWord(status)}`)
    .join(', ');
}

function line(task: TaskState, mark: string, title: string, right: string, look: TaskStyle): string {
  const room = Math.min(look.columns, WIDEST) - 1 - width(indent(task, 2)) - 2;
  const text = width(title) > room - width(right) - 2 ? cut(title, room - width(right) - 2) : title;
  return `${indent(task, 2)}${mark} ${pad(text, room - width(right))}${right}`.trimEnd();
}

function hostLine(task: TaskState, row: RowState, right: string, look: TaskStyle): string {
  const on = row.on === row.host ? row.host : `${row.host} on ${row.on}`;
  return line(deeper(task), ' ', on, right, look);
}

function deeper(task: TaskState, levels = 1): TaskState {
  return { ...task, depth: task.depth + levels };
}

function titleOn(task: TaskState, row: RowState, look: TaskStyle): string {
  const host = task.alone ? '' : row.host;
  const place = row.on === row.host ? host : `${host} on ${row.on}`.trimStart();
  return place === '' || task.title.includes(row.on) ? task.title : `${task.title} ${look.paint('dim', `· ${place}`)}`;
}

function indent(task: TaskState, more: number): string {
  return ' '.repeat(task.depth * 2 + more);
}

function inside(task: TaskState, look: TaskStyle): number {
  return Math.max(20, Math.min(look.columns, WIDEST) - 1 - width(indent(task, 4)));
}

function isNotable({ status, text, output }: Ended): boolean {
  return isRemarkable(status) || text !== undefined || output.length > 0;
}

/**
 * Lists the reasons why hosts or items were skipped, each once. If there are several, the values are left out, because
 * they can differ between hosts.
 */
function conditions(rows: readonly RowState[]): readonly string[] {
  const ends = rows.flatMap(({ ended, items }) => (ended?.status === 'skipped' ? [ended, ...items] : []));
  const found = ends.flatMap(({ condition }) => condition ?? []);
  return [...new Set(found.map(one => conditionLine(found.length > 1 ? { ...one, values: {} } : one)))];
}

function isRemarkable(status: Ended['status']): boolean {
  return !['ok', 'yes', 'skipped', 'unknown'].includes(status);
}

function statusStyleOfError(status: Ended['status']): Style {
  return status === 'failed' || status === 'unreachable' ? 'red' : 'yellow';
}
