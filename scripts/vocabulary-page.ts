import { filters } from '../src/language/runtime/filters/all.ts';
import { functions } from '../src/language/runtime/functions.ts';
import { lookups } from '../src/language/runtime/lookups/all.ts';
import { lookupFunctions } from '../src/language/runtime/lookups/lookup-functions.ts';
import { methods } from '../src/language/runtime/methods/all.ts';
import { tests } from '../src/language/runtime/tests/all.ts';
import { type Callable, callableReference, lookupReference } from '../src/reference/vocabulary-reference.ts';

function chapter(title: string, entries: readonly Callable[]): string {
  const byName = entries.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return `## ${title}\n\n${byName.map(one => callableReference(one, name => `### ${name}`)).join('\n')}`;
}

function lookupChapter(): string {
  const about =
    'For `lookup(…)` and `query(…)`; what they have in common is in [the language rules](language.md#lookups). All take `default`, `errors` and `wantlist`.';
  const byName = lookups.toSorted((a, b) => (a.name < b.name ? -1 : 1));
  return `## Lookups\n\n${about}\n\n${byName.map(one => lookupReference(one, `### \`${one.name}\``)).join('\n')}`;
}

/** The reference of all that an expression can call: made from the tables that the compiler itself uses. */
export function vocabularyPage(notice: string): string {
  const about =
    'What an expression can call; how expressions are read is in [the language rules](language.md#expressions-and-templates). `→` shows the value as JSON.';
  const chapters = [
    chapter('Filters', filters),
    chapter('Tests', tests),
    chapter('Methods', methods),
    chapter('Functions', [...functions, ...lookupFunctions]),
    lookupChapter(),
  ];
  return `# Filters, tests, methods and functions\n\n${notice}\n\n${about}\n\n${chapters.join('\n')}`;
}
