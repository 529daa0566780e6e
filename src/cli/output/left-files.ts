import { dirname } from 'node:path/posix';
import type { LeftFile } from '../../core/event.ts';
import { formatBytes } from '../../core/units/bytes.ts';

/** More files than this in one folder are only counted. */
const MOST_NAMED = 5;

/** Lists the files that a run left on disks, so that they can be removed later. The same path on several hosts is one row. */
export function leftFileRows(left: readonly LeftFile[] = []): (readonly [label: string, text: string])[] {
  const texts = [...Map.groupBy(left, ({ path }) => dirname(path))].flatMap(([folder, files]) => {
    const byPath = Map.groupBy(files, ({ path }) => path);
    if (byPath.size > MOST_NAMED) return `${files.length} files in ${folder}${placed(files)}`;
    return [...byPath].map(([path, copies]) => path + placed(copies));
  });
  return texts.map((text, i) => [i === 0 ? 'left on disks' : '', text]);
}

const placed = (files: readonly LeftFile[]): string =>
  ` on ${[...new Set(files.map(({ host }) => host))].join(', ')}${sized(files)}`;

/** Lists each file on a line of its own. */
export function leftFileLines(left: readonly LeftFile[]): string[] {
  return left.map(file => `${file.path} on ${file.host}${sized([file])}`);
}

function sized(files: readonly LeftFile[]): string {
  const known = files.flatMap(({ bytes }) => (bytes === undefined ? [] : [bytes]));
  return known.length === 0 ? '' : ` (${formatBytes(known.reduce((total, bytes) => total + bytes, 0))})`;
}
