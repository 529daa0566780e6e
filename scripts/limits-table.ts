// The table of time limits in docs/reference/limits.md.
import prettyMilliseconds from 'pretty-ms';
import { LIMITS } from '../src/core/limits/site-limits.ts';
import { markdownTable } from './markdown-table.ts';

function limitsTable(): string {
  const rows = Object.values(LIMITS).map(({ subject, ms, meaning }) => [
    subject,
    prettyMilliseconds(ms, { verbose: true }),
    meaning,
  ]);
  return markdownTable(['time for', 'limit', 'when it has passed'], rows);
}

export const withLimits = (page: string): string => page.replace(/^\| time for \|.*\n(?:\|.*\n)*/m, limitsTable);
