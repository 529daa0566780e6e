import type { HostTotals } from '../../core/event.ts';
import { describeChanges } from './changes.ts';
import { leftFileRows } from './left-files.ts';
import { memberNames, quorumLine } from './membership.ts';
import type { RunEnded, RunProgress } from './run-progress.ts';
import { labelledRows, table } from './text/columns.ts';
import { formatDuration } from './text/format.ts';
import { hostRanges, MOST_LINES } from './text/host-ranges.ts';
import { type Paint, type Style, unpainted } from './text/paint.ts';
import { renderUnfinished } from './unfinished-run.ts';

const columnStyle: Readonly<Record<keyof HostTotals, Style>> = {
  ok: 'green',
  changed: 'yellow',
  skipped: 'dim',
  failed: 'red',
  ignored: 'yellow',
  unreachable: 'red',
  stopped: 'yellow',
  unknown: 'cyan',
};
const columnNames = ['ok', 'changed', 'skipped', 'failed', 'ignored', 'unreachable', 'stopped', 'unknown'] as const;

export interface SummaryOptions {
  readonly paint?: Paint;
  readonly columns?: number;
}

/** Renders the last lines of a run: the result for each host and for the cluster. Ends with a newline. */
export function renderSummary(story: RunProgress, end: RunEnded, options: SummaryOptions = {}): string {
  const { paint = unpainted, columns = 120 } = options;
  const isDone = end.outcome === 'done';
  const several = Object.keys(end.totals).length > 1;
  const sections = [
    isDone || several ? hosts(end.totals, paint) : [],
    ...(isDone
      ? [labelledRows([...members(story, paint), ...leftFileRows(end.left)], columns), [lastLine(story, end, paint)]]
      : renderUnfinished(story, end, paint, columns)),
  ];
  const texts = sections.filter(lines => lines.length > 0).map(lines => lines.join('\n'));
  return `${texts.join('\n\n')}\n`;
}

const WIDEST_NAMES = 50;

/** The column `stopped` appears only if a task was stopped. */
function hosts(totals: Readonly<Record<string, HostTotals>>, paint: Paint): string[] {
  const each = Object.entries(totals);
  if (each.length === 0) return [];
  const all = each.length > MOST_LINES ? withSameCounts(each) : each;
  const names = columnNames.filter(name => name !== 'stopped' || all.some(([, counts]) => counts.stopped > 0));
  const rows = all.map(([host, counts]) => [
    host,
    ...names.map(name => paint(counts[name] === 0 ? 'dim' : columnStyle[name], String(counts[name]))),
  ]);
  const head = ['HOST', ...names.map(name => name.toUpperCase())].map(title => paint('dim', title));
  return table(
    [head, ...rows],
    names.map((_, i) => i + 1),
  );
}

function withSameCounts(all: readonly (readonly [string, HostTotals])[]): (readonly [string, HostTotals])[] {
  const groups = Map.groupBy(all, ([, counts]) => JSON.stringify(counts));
  return [...groups.values()].flatMap(group => {
    const names = hostRanges(group.map(([host]) => host));
    return group
      .slice(0, 1)
      .map(([first, counts]) => [
        names.length > WIDEST_NAMES ? `${first} and ${group.length - 1} more` : names,
        counts,
      ]);
  });
}

function members({ before, after }: RunProgress, paint: Paint): (readonly [string, string])[] {
  const rows = [
    ['members before', before],
    ['members after', after],
  ] as const;
  return rows.flatMap(([label, view]) =>
    view ? [[label, memberNames(view)] as const, ['', quorumLine(view.quorumStatus, paint)] as const] : [],
  );
}

function lastLine(story: RunProgress, { durationMs }: RunEnded, paint: Paint): string {
  return `${paint('green', 'done')} after ${formatDuration(durationMs)}: ${describeChanges(story)}`;
}
