import { dirname } from 'node:path/posix';
import type { LeftFile } from '../../core/event.ts';
import { formatBytes } from '../../core/units/bytes.ts';

/**
 * Lists the files that a run left on disks, so that they can be removed later. Files in the same folder share a row.
 */
export function leftFileRows(left: readonly LeftFile[] = []): (readonly [label: string, text: string])[] {
  const folders = Map.groupBy(left, ({ path }) => dirname(path));
  return [...folders].map(([folder, files], i) => {
    const [first, ...more] = files;
    const what = first && more.length === 0 ? first.path : `${files.length} items in ${folder}`;
    return [
      i === 0 ? 'left on disks' : '',
      `${what} on ${[...new Set(files.map(f => f.host))].join(', ')}${sized(files)}`,
    ];
  });
}

/** Lists each file on a line of its own. */
export function leftFileLines(left: readonly LeftFile[]): string[] {
  return left.map(file => `${file.path} on ${file.host}${sized([file])}`);
}

function sized(files: readonly LeftFile[]): string {
  const known = files.flatMap(({ bytes }) => (bytes === undefined ? [] : [bytes]));
  return known.length === 0 ? '' : ` (${formatBytes(known.reduce((total, bytes) => total + bytes, 0))})`;
}
