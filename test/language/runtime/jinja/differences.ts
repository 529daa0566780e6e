import { readFileSync } from 'node:fs';
import type { JinjaCase, Outcome } from './python.ts';

/** A row of the table in docs/reference/ansible-differences.md. */
export interface Row {
  readonly what: string;
  readonly example: string;
  readonly here: string;
  readonly jinja: string;
}

export function documentedRows(): readonly Row[] {
  const text = readFileSync('docs/reference/ansible-differences.md', 'utf8');
  const [, table = ''] = text.split('## Expressions');
  const rows = table.split('\n').filter(line => line.startsWith('| ') && !line.startsWith('| ---'));
  let what = '';
  return rows.slice(1).map(line => {
    const cells = line.split(/(?<!\\)\|/).map(cell =>
      cell
        .trim()
        .replaceAll('\\|', '|')
        .replace(/^`([\s\S]*)`$/, '$1'),
    );
    what = cells[1] || what;
    return { what, example: cells[2] ?? '', here: cells[3] ?? '', jinja: cells[4] ?? '' };
  });
}

/** Keys of maps have no order. */
export function canonical(value: unknown): string {
  return JSON.stringify(value, (_key, inner) => {
    if (typeof inner !== 'object' || inner === null || Array.isArray(inner)) return inner;
    return Object.fromEntries(Object.entries(inner).sort(([a], [b]) => (a < b ? -1 : 1)));
  });
}

export const shown = (outcome: Outcome): string => ('error' in outcome ? 'error' : canonical(outcome.value));

/** Matches a difference to a row of the table by the error message of quorate or Jinja. */
interface Rule {
  readonly row: string;
  readonly here?: RegExp;
  readonly jinja?: RegExp;
  readonly text?: RegExp;
}

export const rules: readonly Rule[] = [
  {
    row: 'Undefined is an error at once, even if the value is never used',
    here: /is not defined|there is no item|the map has no|has no attribute|so it has no|is undefined$|there is no `else`/,
  },
  {
    row: 'Arguments that are not needed are not evaluated, in `default`, `mandatory`, `ternary`',
    jinja: /./,
    text: /\b(default|d)\(/,
  },
  {
    row: 'Undefined spreads through attributes, as in Ansible',
    jinja: /^UndefinedError/,
    text: /\b(default|d)\(|is (un)?defined/,
  },
];

/** Returns the row that explains the difference, if any. */
export function explanation({ text }: JinjaCase, ours: Outcome, theirs: Outcome): string | undefined {
  return rules.find(rule => {
    if (rule.text && !rule.text.test(text)) return false;
    if (rule.here) return 'error' in ours && 'value' in theirs && rule.here.test(ours.error);
    return 'value' in ours && 'error' in theirs && rule.jinja?.test(theirs.error) === true;
  })?.row;
}
