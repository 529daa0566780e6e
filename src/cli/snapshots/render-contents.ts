import { formatBytes } from '../../core/units/bytes.ts';
import { countOf } from '../../core/units/count-of.ts';
import type { Contents, NamedUsage } from '../../etcd/model/contents/contents.ts';
import type { Differences } from '../../etcd/model/contents/differences.ts';
import type { Advice } from '../../snapshots/inspect/advice.ts';
import type { Origin } from '../../snapshots/inspect/reader.ts';
import { cut, paragraphs, table } from '../output/text/columns.ts';
import type { Paint } from '../output/text/paint.ts';

/** The output of `quorate inspect --json` for one snapshot. */
export interface Inspection extends Origin, Contents {
  readonly advice: readonly Advice[];
}

/** The output of `quorate inspect --json` when it compares two snapshots. */
export interface Comparison extends Differences {
  readonly before: Origin & { readonly revision: number };
  readonly after: Origin & { readonly revision: number };
}

const LONGEST_NAME = 200;

const size = (bytes: number): string => formatBytes(bytes, ' ');
const shortened = (name: string): string => cut(name, LONGEST_NAME);

const unverified = ({ name, hasChecksum }: Origin): readonly string[] =>
  hasChecksum ? [] : [`${name} has no checksum, so damaged values would go unnoticed`];

export function renderInspection(inspection: Inspection, paint: Paint): string {
  const { name, revision, keys, sizeBytes, prefixes, largest, mostWritten, advice } = inspection;
  /** The name comes last, so that a long one does not push the figures aside. */
  const titled = (head: readonly string[], rows: readonly (readonly string[])[]): readonly string[] => {
    const figures = [...head.keys()].slice(0, -1);
    return rows.length === 0 ? [] : table([head.map(title => paint('dim', title)), ...rows], figures);
  };
  const usages = (
    title: string,
    list: Contents['shortened'][number],
    groups: readonly NamedUsage[],
  ): readonly string[] => [
    ...titled(
      ['KEYS', 'CURRENT', 'HISTORY', title],
      groups.map(one => [String(one.keys), size(one.bytes), size(one.historyBytes), shortened(one.name)]),
    ),
    ...(inspection.shortened.includes(list) ? ['… and smaller ones; --top lists more'] : []),
  ];
  const share = (bytes: number, what: string) => [size(bytes), `${Math.round((100 * bytes) / sizeBytes)}%`, what];
  const shares = [
    share(inspection.bytes, 'current keys and values'),
    share(inspection.historyBytes, 'history: old values and deleted keys'),
    share(inspection.freeBytes, 'free pages'),
    share(inspection.overheadBytes, "index, partly filled pages and etcd's own records"),
  ];
  const indented = prefixes.map(one => ({ ...one, name: '  '.repeat(one.depth) + one.prefix }));
  const steps = advice.flatMap(({ text, command }) => (command ? [`${text}:`, `  ${command}`] : [`${text}.`]));
  return joinSections([
    [
      paint('bold', `${name}: ${size(sizeBytes)}, ${countOf(keys, 'key')}, revision ${revision}`),
      ...unverified(inspection),
    ],
    table(shares, [0, 1]),
    usages('PREFIX', 'prefixes', indented),
    usages('RESOURCE', 'resources', inspection.resources),
    usages('NAMESPACE', 'namespaces', inspection.namespaces),
    titled(
      ['SIZE', 'LARGEST KEYS'],
      largest.map(({ bytes, key }) => [size(bytes), shortened(key)]),
    ),
    titled(
      ['WRITES', 'HISTORY', 'MOST WRITTEN KEYS'],
      mostWritten.map(one => [String(one.writes), size(one.historyBytes), shortened(one.key)]),
    ),
    steps.length === 0
      ? ['Nothing would make this database much smaller.']
      : [paint('bold', 'What would help'), ...steps],
  ]);
}

export function renderComparison(comparison: Comparison, top: number, paint: Paint): string {
  const { before, after, unchangedCount } = comparison;
  const lists = (['gone', 'new', 'changed'] as const).map(kind => {
    const keys = comparison[kind];
    const rest = keys.length > top ? [`  … and ${keys.length - top} more; --top or --json lists them`] : [];
    return [paint('bold', `${keys.length} ${kind}`), ...keys.slice(0, top).map(key => `  ${shortened(key)}`), ...rest];
  });
  const sides = [`from ${before.name}, revision ${before.revision}`, `to   ${after.name}, revision ${after.revision}`];
  return joinSections([
    [...sides, ...unverified(before), ...unverified(after)],
    ...lists,
    [`${unchangedCount} unchanged`],
  ]);
}

const joinSections = (sections: readonly (readonly string[])[]): string => `${paragraphs(...sections).join('\n')}\n`;
