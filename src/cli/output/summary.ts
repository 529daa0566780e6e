import type { HostTotals } from '../../core/event.ts';
import type { MembershipView } from '../../core/guard.ts';
import { hostRanges } from '../../core/units/node-ranges.ts';
import { describeChanges } from './changes.ts';
import type { Layout } from './detail.ts';
import { choiceLines } from './ending/advice-lines.ts';
import { endingOf } from './ending/ending.ts';
import { renderEnding, undoLines } from './ending/render.ts';
import { leftFileRows } from './left-files.ts';
import { memberRows } from './membership.ts';
import type { RunEnded, RunProgress } from './run-progress.ts';
import { fittedTable, labelledRows, paragraphs, wrap } from './text/columns.ts';
import { formatDuration, statusStyle, statusWord } from './text/format.ts';
import { hostList, MAX_LINES } from './text/host-ranges.ts';
import { type Paint, unpainted } from './text/paint.ts';

const columnNames = ['ok', 'changed', 'skipped', 'failed', 'ignored', 'unreachable', 'stopped', 'unknown'] as const;

/** Renders the last lines of a run: the result for each host and for the cluster. Ends with a newline. */
export function renderSummary(story: RunProgress, end: RunEnded, options: Partial<Layout> = {}): string {
  const layout = { paint: unpainted, columns: 120, isBrief: false, ...options };
  const { paint, columns, isBrief } = layout;
  const ending = endingOf(story, end);
  // After a bad ending, the table is worth its lines only if several hosts have done something.
  const active = Object.entries(end.totals).filter(([, counts]) => !ending || Object.values(counts).some(Boolean));
  const sections = [
    !isBrief && (!ending || active.length > 1) ? hosts(Object.fromEntries(active), paint, columns) : [],
    ...(ending
      ? [renderEnding(ending, layout)]
      : [
          labelledRows([...members(story, paint, isBrief), ...leftFileRows(end.left), ...droppedRows(end)], columns),
          [...undoLines(end.undo, undefined, layout), ...wrap(lastLine(story, end, paint), columns)],
          owedLines(end, layout),
        ]),
  ];
  return `${paragraphs(...sections).join('\n')}\n`;
}

/** Names the handlers that were notified, and did not run because of `meta: end_host` or the like. */
function droppedRows({ dropped = [] }: RunEnded): readonly (readonly [string, string])[] {
  return dropped.map(({ handler, hosts }) => [
    'dropped',
    `the handler “${handler}” on ${hostList(hosts)}, where \`meta\` ended the play`,
  ]);
}

/** Offers to run the handlers that an earlier run of the playbook still owes. */
function owedLines({ owed, waiting }: RunEnded, { paint, columns, rows }: Layout): readonly string[] {
  if (!owed) return [];
  const handlers = owed.handlers.map(({ handler, hosts }) => `“${handler}” on ${hostList(hosts)}`).join('; ');
  const purpose = waiting
    ? `This run still owes the handler ${handlers}. To run it when the inventory has that host again`
    : `An earlier run still owes the handler ${handlers}. To run only that, and end that run`;
  // A log has no width.
  return choiceLines(
    { purpose, command: owed.command },
    paint,
    rows === undefined ? Number.POSITIVE_INFINITY : columns,
  );
}

const WIDEST_NAMES = 50;

/**
 * Renders the totals per host. The column of interrupted tasks appears only if there are any; other all-zero columns
 * are dropped if the table is too wide.
 */
function hosts(totals: Readonly<Record<string, HostTotals>>, paint: Paint, columns: number): string[] {
  const each = Object.entries(totals);
  if (each.length === 0) return [];
  const all = each.length > MAX_LINES ? withSameCounts(each) : each;
  const names = columnNames.filter(name => name !== 'stopped' || all.some(([, counts]) => counts.stopped > 0));
  const rows = all.map(([host, counts]) => [
    host,
    ...names.map(name => paint(counts[name] === 0 ? 'dim' : statusStyle[name], String(counts[name]))),
  ]);
  const head = ['HOST', ...names.map(name => statusWord(name).toUpperCase())].map(title => paint('dim', title));
  const right = names.map((_, i) => i + 1);
  const zeros = names.flatMap((name, i) => (all.every(([, counts]) => counts[name] === 0) ? [i + 1] : []));
  return fittedTable([head, ...rows], { columns, right, optional: zeros.toReversed() });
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

function members(
  { before, after, changed }: RunProgress,
  paint: Paint,
  isBrief: boolean,
): (readonly [string, string])[] {
  const rows = (label: string, view: MembershipView | undefined) => (view ? memberRows(label, view, paint) : []);
  if (isBrief) return changed.size === 0 ? [] : rows('members now', after);
  return [...rows('members before', before), ...rows('members after', after)];
}

function lastLine(story: RunProgress, { durationMs }: RunEnded, paint: Paint): string {
  return `${paint('green', 'done')} after ${formatDuration(durationMs)}: ${describeChanges(story)}`;
}
