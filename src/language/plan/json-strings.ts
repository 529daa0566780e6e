// Ansible parses a variable whose value looks like JSON. In quorate it stays a string.
import type { Diagnostic } from '../../core/diagnostic.ts';
import type { Source } from '../../core/source.ts';
import { writtenStrings } from './written-strings.ts';

/** Matches an expression whose value is text from elsewhere: a command's output, a page, a file or a lookup. */
const READS_TEXT =
  /(?:\b(?:stdout|stderr|content)(?:['"]\])?|\bstdout_lines(?:\[-?\d+\]|\.\d+|\s*\|\s*(?:first|last))|\bb64decode|\blookup\(\s*['"](?:ansible\.builtin\.)?(?:env|file|pipe|url)['"][^|]*\))$/;

/** Matches the filters at the end of an expression that leave JSON as it is. */
const KEEPS_JSON = /\|\s*(?:trim|lower|upper|d(?:efault)?\([^()]*\))$/;

const OF_COLLECTIONS =
  'length count first last list join map select selectattr reject rejectattr sort unique reverse random min max sum ' +
  'flatten union intersect difference zip combine dict2items json_query to_json to_nice_json to_yaml to_nice_yaml';

/** Each pattern captures a name that is used in a way that gives another result for a string than for a list or a map. */
const USES_AS_COLLECTION = [
  new RegExp(`(?<![\\w.])(\\w+)\\s*\\|\\s*(?:${OF_COLLECTIONS.replaceAll(' ', '|')})\\b`, 'g'),
  /(?<![\w.])(\w+)(?:\[-?\d+\]|\.\d|\s*(?:[=!]=|\+)\s*[[{])/g,
  /\bfor \w+(?:, ?\w+)* in (\w+)\s*(?:-?%\}|if\b)/g,
];

/** Returns a notice for the first variable that gets such text, and is then used as if it had been parsed. */
export function jsonStringNotices(sources: readonly Source[]): readonly Diagnostic[] {
  const strings = writtenStrings(sources);
  const candidates = strings.filter(({ text }) => readsText(text));
  if (candidates.length === 0) return [];
  const uses = strings.flatMap(({ text }) => USES_AS_COLLECTION.flatMap(pattern => [...text.matchAll(pattern)]));
  const collections = new Set(uses.map(([, name]) => name));
  const found = candidates.find(({ key }) => collections.has(key));
  if (!found) return [];
  return [
    {
      code: 'other-meaning',
      severity: 'warning',
      message: `here \`${found.key}\` stays a string; in Ansible it becomes a list or a map if it looks like one`,
      span: found.node.span,
      hint: 'end the expression with `| from_json` to parse it, or with `| string` to keep the text',
    },
  ];
}

function readsText(text: string): boolean {
  const value = text.trim();
  if (value.lastIndexOf('{{') !== 0 || !value.endsWith('}}')) return false;
  let expression = value.slice(2, -2).trim();
  while (KEEPS_JSON.test(expression)) expression = expression.replace(KEEPS_JSON, '').trimEnd();
  return READS_TEXT.test(expression);
}
