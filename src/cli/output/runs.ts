import { countOf } from '../../core/units/count-of.ts';
import { hostRanges } from '../../core/units/node-ranges.ts';
import { plainTime } from '../../core/units/times.ts';
import type { Json } from '../../core/value.ts';
import { inputAsShown, type Layout } from './detail.ts';
import type { Ending } from './ending/ending.ts';
import { renderEnding } from './ending/render.ts';
import type { History, HistoryStep } from './history.ts';
import { leftFileLines } from './left-files.ts';
import { manualStepLines } from './manual-steps.ts';
import { memberNames, quorumLine } from './membership.ts';
import { cut, fittedTable, paragraphs, table, width } from './text/columns.ts';
import {
  changeLine,
  conditionLine,
  durationColumn,
  errorLines,
  oneLine,
  shownStatus,
  statusStyle,
  titleOf,
} from './text/format.ts';
import { type Paint, type Style, unpainted } from './text/paint.ts';

/** A run in the list of runs. */
interface Row {
  readonly run: string;
  readonly outcome: string;
  readonly user: string;
  readonly host: string;
  readonly begunAtMs: number;
  readonly lastAtMs: number;
  readonly nodes?: readonly string[];
  readonly note?: string | undefined;
}

const styles: Readonly<Record<string, Style>> = { done: 'green', running: 'cyan', failed: 'red', defect: 'red' };

/** The lines of a screen that are not for runs: the command, the heading, the hint and the next prompt. */
const OTHER_LINES = 4;
const WIDEST_NODES = 24;

/**
 * Renders the runs, with times in UTC. In a narrow terminal the start time is dropped first, because the run's name
 * contains it, and a note gets a line of its own. With `screenRows`, the list ends where the screen does.
 */
export function renderRuns(
  runs: readonly Row[],
  paint: Paint = unpainted,
  columns = Number.POSITIVE_INFINITY,
  screenRows = Number.POSITIVE_INFINITY,
): string {
  const isNarrow = Number.isFinite(columns);
  const ifAny = (title: string, has: (run: Row) => unknown): string => (runs.some(has) ? title : '');
  const head = ['RUN', 'BEGUN (UTC)', 'TOOK', 'WHO', 'OUTCOME', ifAny('NODES', ({ nodes }) => nodes?.length)];
  const cells = runs.map(({ run, begunAtMs, lastAtMs, user, host, outcome, nodes = [] }) => [
    run,
    plainTime(begunAtMs),
    durationColumn(Math.max(0, lastAtMs - begunAtMs)),
    user === '' ? '' : `${user} on ${host}`,
    paint(styles[outcome] ?? 'yellow', outcome),
    isNarrow ? cut(hostRanges(nodes), WIDEST_NODES) : hostRanges(nodes),
  ]);
  const titles = head.map(title => title && paint('dim', title));
  const [heading = '', ...lines] = fittedTable([titles, ...cells], { columns, right: [2], optional: [1, 3, 2] });
  const tableWidth = lines.reduce((widest, line) => Math.max(widest, width(line)), width(heading));
  const entries = lines.map((line, i) => {
    const note = oneLine(runs[i]?.note ?? '');
    if (note === '') return [line];
    if (tableWidth + 2 + width(note) > columns) return [line, paint('dim', cut(`  ${note}`, columns))];
    return [`${line}${' '.repeat(tableWidth + 2 - width(line))}${paint('dim', note)}`];
  });
  let room = Math.max(2, screenRows - OTHER_LINES);
  const shown = entries.filter(entry => {
    room -= entry.length;
    return room >= 0;
  });
  const hint = shown.length < entries.length ? [paint('dim', 'There are older runs; --all lists them too.')] : [];
  return `${[heading, ...shown.flat(), ...hint].join('\n')}\n`;
}

/** A run with its history. */
interface RunHistory extends History {
  readonly run: string;
  readonly playbook: string;
  readonly user: string;
  readonly host: string;
  readonly version: string;
  readonly note?: string | undefined;
  readonly inputs: Readonly<Record<string, Json>>;
  /** True while a process of the run is active. */
  readonly running: boolean;
  readonly torn: boolean;
}

interface HistoryOptions extends Partial<Layout> {
  /** Lists the skipped tasks too. */
  readonly verbose?: boolean;
  readonly ending?: Ending | undefined;
}

/** Renders the whole history of a run for people. A run that did not succeed ends as it did on its own screen. */
export function renderHistory(history: RunHistory, { verbose, ending, ...given }: HistoryOptions = {}): string {
  const layout = { paint: unpainted, columns: 120, isBrief: false, ...given };
  const { paint } = layout;
  const { run, playbook, user, host, version, inputs, home, processes, steps, confirmations, before, after, warnings } =
    history;
  const { remaining, left } = history;
  const shown = verbose ? steps : steps.filter(({ status }) => status !== 'skipped');
  const skipped = steps.length - shown.length;
  const [begun, ...resumed] = processes;
  const about = [
    ['run', run],
    ['playbook', playbook],
    ...Object.entries(inputs).map(([name, value]) => [`  ${name}`, inputAsShown(value)]),
    ['by', `${user} on ${host}, quorate ${version}`],
    ...(history.note === undefined ? [] : [['note', history.note]]),
    ['begun', begun === undefined ? 'not seen' : plainTime(begun)],
    ...resumed.map(atMs => ['resumed', plainTime(atMs)]),
    ['outcome', outcomeOf(history)],
    ...(history.torn
      ? [['journal', 'the last line of the journal is incomplete: the process was killed, or the disk was full']]
      : []),
    ...confirmations.map(({ atMs, how, to }) => [
      'confirmed',
      `${plainTime(atMs)} ${how}: ${to.map(oneLine).join('; ')}`,
    ]),
  ].map(([title = '', text = '']) => [paint('dim', title), text]);
  const members = [
    ...(before ? [`members before: ${memberNames(before)}; ${quorumLine(before.quorumStatus)}`] : []),
    ...(after ? [`members after:  ${memberNames(after)}; ${quorumLine(after.quorumStatus)}`] : []),
  ];
  const lines = paragraphs(
    table(about),
    shown.flatMap(step => stepLines(step, paint)),
    skipped === 0 ? [] : [paint('dim', `-v also lists ${countOf(skipped, 'skipped task')}`)],
    members,
    warnings.map(text => paint('yellow', `warning: ${oneLine(text)}`)),
    left.length === 0 ? [] : [paint('bold', 'left on disks:'), ...leftFileLines(left).map(line => `  ${line}`)],
    remaining.length === 0
      ? []
      : [
          paint('bold', 'remaining tasks as commands (a resume checks the current state first):'),
          ...manualStepLines(remaining, home, paint).map(line => `  ${line}`),
        ],
    ending ? renderEnding({ ...ending, showAll: undefined }, layout) : [],
  );
  return `${lines.join('\n')}\n`;
}

function stepLines(
  { where, status, answer, begunAtMs, durationMs, changes, verdicts, error, condition, output = [] }: HistoryStep,
  paint: Paint,
): string[] {
  const shown = status === 'unseen' ? status : shownStatus(where.name, { status, answer });
  const style = shown === 'unseen' ? 'yellow' : statusStyle[shown];
  const word = shown === 'unseen' ? 'not seen' : shown;
  const time = status === 'unseen' ? '' : durationColumn(durationMs);
  const more = [
    ...verdicts.filter(({ kind }) => kind !== 'safe').map(({ kind, reason }) => `${kind}: ${oneLine(reason)}`),
    ...changes.map(changeLine),
    ...(condition ? [conditionLine(condition)] : []),
    ...output,
    ...(error ? errorLines(error).message : []),
  ];
  const head = `${plainTime(begunAtMs).slice(11)}  ${paint(style, word.padEnd(11))} ${time.padStart(7)}  ${titleOf(where)}`;
  return [head, ...more.map(text => `${' '.repeat(32)}${paint('dim', text)}`)];
}

function outcomeOf({ outcome, running }: RunHistory): string {
  if (running) return 'running';
  return outcome ?? 'unfinished: its process was killed';
}
