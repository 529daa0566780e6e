import { basename, dirname } from 'node:path/posix';
import { formatBytes } from '../../core/units/bytes.ts';
import { ageOf, timeOf } from '../../diagnosis/words.ts';
import type { OffsiteCopy } from '../../etcd/client/offsite/copies.ts';
import { type Io, wantsColour } from '../../io/io.ts';
import type { ListedSnapshot } from '../../snapshots/listing.ts';
import type { ListedSchedule } from '../../snapshots/schedule.ts';
import { fitLines, fittedTable, labelledRows, table, width } from '../output/text/columns.ts';
import { type Paint, painter } from '../output/text/paint.ts';

const SIZE_COLUMN = 3;

interface Style {
  readonly paint: Paint;
  readonly columns: number;
  readonly nowMs: number;
}

export const styleFor = ({ out, env, clock }: Io): Style => ({
  paint: painter(wantsColour(out, env)),
  columns: out.isTTY ? out.columns || 80 : Number.POSITIVE_INFINITY,
  nowMs: clock.now(),
});

/** Renders the interval, the retention, the remote and the next time of a schedule. Ends with a newline. */
export function renderSchedule(schedule: ListedSchedule, { paint, columns, nowMs }: Style): string {
  const { everyHours, keep, directory, isActive, nextMs, failure, options } = schedule;
  const { keep_days = '0', remote = '', remote_keep = '0' } = options;
  const daily = keep_days === '0' ? '' : `, and the last of each of ${keep_days} days`;
  const copies = remote_keep === '0' ? 'all copies' : `the newest ${remote_keep}${daily}`;
  const due = nextMs === undefined ? 'not known' : `${timeOf(nextMs)}, in ${ageOf(Math.max(0, nextMs - nowMs))}`;
  const rows: (readonly [string, string])[] = [
    ['schedule', `every ${everyHours} h, into ${directory}`],
    ['keeps', `the newest ${keep}${daily}`],
    ['remote', remote === '' ? 'none' : `${remote}, which keeps ${copies}`],
    ['next', isActive ? due : paint('red', 'never, because the timer is stopped')],
  ];
  if (failure) rows.push(['last', paint('red', `failed at ${timeOf(failure.atMs)}: ${failure.why}`)]);
  return `${labelledRows(rows, columns).join('\n')}\n`;
}

/** Renders a table of off-site copies. Ends with a newline. */
export function renderCopies(copies: readonly OffsiteCopy[], { paint, columns, nowMs }: Style): string {
  const head = ['OFF THE SITE', 'REVISION', 'AGE', 'SIZE', 'CONTENTS'].map(title => paint('dim', title));
  const rows = copies.map(({ path, revision, takenMs, sizeBytes, hasKubernetesFiles }) => {
    const contents = hasKubernetesFiles ? 'snapshot, files' : 'snapshot';
    const figures = [String(revision ?? '-'), ageOf(nowMs - takenMs), formatBytes(sizeBytes)];
    return [path, ...figures, revision === null ? paint('yellow', 'no side file') : contents];
  });
  return `${fileTable([head, ...rows], columns).join('\n')}\n`;
}

/** Renders a table of snapshots for each cluster and directory. Ends with a newline. */
export function renderSnapshots(snapshots: readonly ListedSnapshot[], style: Style): string {
  const { paint, columns, nowMs } = style;
  const head = ['NAME', 'REVISION', 'AGE', 'SIZE', 'ON', 'LAST CHECK'].map(title => paint('dim', title));
  const sections = [...Map.groupBy(snapshots, headingOf)].map(([heading, group]) => {
    const rows = group.map(snapshot => [
      basename(snapshot.path),
      snapshot.revision === 0 && snapshot.damage !== null ? '-' : String(snapshot.revision),
      ageOf(nowMs - snapshot.takenMs),
      formatBytes(snapshot.sizeBytes),
      snapshot.hosts.length > 1 ? `${snapshot.hosts.length} hosts` : snapshot.hosts.join(),
      checkText(snapshot, style),
    ]);
    const damages = group.flatMap(({ path, damage }) => (damage === null ? [] : [`${basename(path)}: ${damage}`]));
    const lines = fileTable([head, ...rows], columns);
    return [paint('bold', heading), ...lines, ...damages.map(line => paint('red', line))].join('\n');
  });
  return `${fitLines(sections.join('\n\n'), columns)}\n`;
}

/** Only the size may be left out. A name that leaves no room for the other columns gets a line of its own. */
function fileTable(rows: readonly (readonly string[])[], columns: number): string[] {
  const essentials = table(rows.map(row => row.with(0, '').toSpliced(SIZE_COLUMN, 1)));
  const room = columns - Math.max(...essentials.map(width));
  const longNames = rows.map(([name = '']) => (width(name) > room ? name : undefined));
  const shortRows = rows.map((row, i) => (longNames[i] ? row.with(0, '') : row));
  const lines = fittedTable(shortRows, { columns, right: [1, 2, SIZE_COLUMN], optional: [SIZE_COLUMN] });
  return lines.flatMap((line, i) => (longNames[i] ? [longNames[i], line] : [line]));
}

function headingOf({ cluster, isOfFormerMembers, path }: ListedSnapshot): string {
  return `${cluster ?? 'unknown cluster'}${isOfFormerMembers ? ', with former members' : ''}: ${dirname(path)}`;
}

function checkText({ lastCheck, damage }: ListedSnapshot, { paint, nowMs }: Style): string {
  if (damage !== null) return paint('red', 'damaged');
  if (!lastCheck) return paint('yellow', 'none');
  const { kind, atMs, passed } = lastCheck;
  const age = ageOf(nowMs - atMs);
  return passed ? `${kind}, ${age}` : paint('red', `${kind} failed, ${age}`);
}
