// Renders the summary of a run that did not succeed: one cause, the next commands, and then the details. The number of
// lines is limited so that the cause stays on the screen; `quorate runs show` prints everything.
import { isDeepStrictEqual } from 'node:util';
import type { ErrorReport, RunResult } from '../../core/event.ts';
import { describeChanges } from './changes.ts';
import type { Layout } from './detail.ts';
import { leftFileRows } from './left-files.ts';
import { memberRows } from './membership.ts';
import type { RunEnded, RunProgress } from './run-progress.ts';
import { labelledRows } from './text/columns.ts';
import { errorLines, formatDuration, oneLine, titleOf, withTitle } from './text/format.ts';
import { hostList } from './text/host-ranges.ts';
import type { Paint } from './text/paint.ts';

/** Maximum number of lines for each kind of detail. */
const MOST = 5;

type Row = readonly [label: string, text: string];

/** Renders the summary of a run that did not succeed, as sections of lines. */
export function renderUnfinished(
  story: RunProgress,
  end: RunEnded,
  { paint, columns, isBrief }: Layout,
): readonly (readonly string[])[] {
  if (end.outcome === 'interrupted' && changedNothing(story) && story.failures.size === 0 && !end.choices) {
    return [
      [`${paint('yellow', `${stopWord(story)}.`)} Nothing${story.resumed ? ' more' : ''} was changed.`],
      next(end, paint),
    ];
  }
  const details = [
    ...changes(story),
    ...(isBrief && changedNothing(story) && hasSameMembers(story, paint) ? [] : cluster(story, paint)),
    ...failures(story, end),
    ...waiting(end),
    ...leftFileRows(end.left),
    ...more(story, end),
  ];
  return [
    [headline(story, end, paint), ...cause(story, end, paint, isBrief), ...undoLines(end, paint)],
    next(end, paint),
    labelledRows(
      details.map(([label, text]) => [paint('dim', label), text]),
      columns,
    ),
  ];
}

function changedNothing({ changed, partialChanges, interrupted }: RunProgress): boolean {
  return changed.size === 0 && partialChanges.length === 0 && interrupted.size === 0;
}

/** True if the summary would only repeat the members that the run has shown at its beginning. */
function hasSameMembers({ before, after }: RunProgress, paint: Paint): boolean {
  if (!after) return true;
  return before !== undefined && isDeepStrictEqual(memberRows('', before, paint), memberRows('', after, paint));
}

const outcomes: Readonly<Record<Exclude<RunResult, 'done' | 'interrupted'>, string>> = {
  failed: 'FAILED',
  unreachable: 'UNREACHABLE',
  refused: 'REFUSED',
  locked: 'LOCKED by another run',
  defect: 'BUG in quorate',
};

function stopWord({ isDeclined }: RunProgress): string {
  return isDeclined ? 'Not confirmed' : 'Interrupted';
}

function headline(story: RunProgress, end: RunEnded, paint: Paint): string {
  const { outcome, durationMs } = end;
  const text =
    outcome === 'interrupted' || outcome === 'done'
      ? paint('yellow', stopWord(story))
      : paint('red', outcomes[outcome]);
  return `${text} after ${formatDuration(durationMs)}: ${describeChanges(story)}`;
}

/** Renders the error that ended the run, and its location. After an interruption, only what is half done is shown. */
function cause({ failures }: RunProgress, { error }: RunEnded, paint: Paint, isBrief: boolean): string[] {
  if (!error) return [];
  if (error.code === 'interrupted') return error.hint === undefined ? [] : [`  → ${oneLine(error.hint)}`];
  const failure = failures.all.find(one => isOf(one.error, error));
  const report = { ...failure?.error, ...error };
  const { place: _, ...withoutPlace } = report;
  const { message, hint } = errorLines(isBrief ? withoutPlace : report);
  const [first = '', ...rest] = message;
  return [
    paint('red', failure ? withTitle(titleOf(failure.where), first) : first),
    ...rest.map(line => paint('red', `  ${line}`)),
    ...(hint === undefined ? [] : [`  → ${hint}`]),
  ];
}

/** True if a task's failure caused the run's error, which may append a likely reason to the task's message. */
function isOf(failure: ErrorReport, cause: ErrorReport): boolean {
  return cause.message.startsWith(failure.message);
}

/** Says which changes were taken back, and which are still in effect. */
export function undoLines({ undo, error }: RunEnded, paint: Paint): string[] {
  if (!undo) return [];
  const lines = undo.done.length > 0 ? [`taken back: ${undo.done.map(oneLine).join('; ')}`] : [];
  if (undo.left.length > 0) lines.push(paint('yellow', `still in effect: ${undo.left.map(oneLine).join('; ')}`));
  if (undo.error && !(error && isOf(undo.error, error))) {
    const { message, hint } = errorLines(undo.error);
    lines.push(
      ...message.map((line, i) => `  ${i === 0 ? 'the undo failed: ' : ''}${line}`),
      ...(hint ? [`  → ${hint}`] : []),
    );
  }
  return lines;
}

function next(end: RunEnded, paint: Paint): string[] {
  const section = (heading: string, commands: readonly string[] = []): string[] =>
    commands.length === 0 ? [] : [heading, ...commands.map(command => `  ${paint('bold', oneLine(command))}`)];
  const choices = (end.choices ?? []).flatMap(({ condition, command }) => section(`${oneLine(condition)}:`, [command]));
  return [...section('next:', end.next), ...choices, ...section('or, to go back:', end.back)];
}

function changes({ changed, interrupted }: RunProgress): Row[] {
  return [
    ...rowsOf('changed', changed.all.slice(-MOST).map(titleOf), changed.size, 'before these'),
    ...rowsOf('outcome unknown', interrupted.all.slice(0, MOST).map(titleOf), interrupted.size, 'more'),
  ];
}

function cluster(story: RunProgress, paint: Paint): Row[] {
  const { before, after } = story;
  const seen = after ?? (changedNothing(story) ? before : undefined);
  if (seen) return memberRows('the cluster now', seen, paint);
  return before ? [['the cluster now', 'not known; type quorate status']] : [];
}

/** Lists the failures other than the one that ended the run. */
function failures(story: RunProgress, { error }: RunEnded): Row[] {
  const { all } = story.failures;
  const first = all.find(one => error && isOf(one.error, error));
  const others = all.filter(one => one !== first);
  const texts = others.slice(0, MOST).map(one => `${titleOf(one.where)}: ${oneLine(one.error.message)}`);
  return rowsOf('also failed', texts, others.length, 'more');
}

function waiting({ waiting: left = [] }: RunEnded): Row[] {
  const texts = left.map(({ handler, hosts }) => `${oneLine(handler)}, ${hostList(hosts)}`);
  return rowsOf('handlers to run', texts.slice(0, MOST), texts.length, 'more');
}

/** Returns a row that points to the run's full details. There is none in check mode, which has no journal. */
function more({ check }: RunProgress, { remaining = [], details }: RunEnded): Row[] {
  if (check || details === undefined) return [];
  const rows: Row[] = [['details', details]];
  if (remaining.length > 0) rows.push(['', 'with the remaining tasks as commands']);
  return rows;
}

function rowsOf(label: string, texts: readonly string[], all: number, others: string): Row[] {
  const rest = all - texts.length;
  return [...texts, ...(rest > 0 ? [`and ${rest} ${others}`] : [])].map((text, i) => [i === 0 ? label : '', text]);
}
