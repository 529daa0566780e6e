import { unquotedPair, WORD } from '../runtime/python/pairs.ts';
import type { Entry, ScalarNode } from './document.ts';
import { decodeEscapes } from './expressions/tokens.ts';

/** Matches the parameters that Ansible extracts from anywhere in a free-form `command`, `shell` or `script`. */
const PARAMETER = /^(creates|removes|chdir|executable|warn|stdin|stdin_add_newline)=([\s\S]*)$/;

/**
 * Splits `touch /tmp/x creates=/tmp/x` into a command and parameters. Parameters are replaced by spaces to preserve
 * source positions.
 */
export function parseFreeForm(node: ScalarNode, line: Omit<Entry, 'value'>): readonly Entry[] {
  const { parameters, rest } = splitParameters(node, PARAMETER);
  if (parameters.length === 0) return [{ ...line, value: node }];
  return [{ ...line, value: { ...node, value: rest.trimEnd() } }, ...parameters];
}

const PAIR = /^([A-Za-z_][\w-]*)=([\s\S]*)$/;
/** Matches `name=value` with expressions in the name, as `set_fact` allows. */
const PAIR_WITH_EXPRESSION = /^((?:\w|\{\{(?:(?!\{\{)[^}]){0,999}\}\})+)=([\s\S]*)$/;

/**
 * Parses Ansible's short form for module parameters, such as `path=/tmp/x state=touch`. Returns undefined if any word
 * is not a `name=value` pair.
 */
export function parsePairs(node: ScalarNode, mayBeNamedByExpressions = false): readonly Entry[] | undefined {
  const { parameters, rest } = splitParameters(node, mayBeNamedByExpressions ? PAIR_WITH_EXPRESSION : PAIR);
  return parameters.length > 0 && rest.trim() === '' ? parameters : undefined;
}

/** Splits a string into its `name=value` pairs and the remaining words. */
export const splitPairs = (node: ScalarNode) => splitParameters(node, PAIR);

/** Extracts the words of a string that match `pattern`, whose two groups capture a name and a value. */
function splitParameters(
  { value, locate }: ScalarNode,
  pattern: RegExp,
): { readonly parameters: readonly Entry[]; readonly rest: string } {
  const parameters: Entry[] = [];
  if (typeof value !== 'string') return { parameters, rest: '' };
  const rest = value.replace(WORD, (word, at: number) => {
    const [, key, written = ''] = pattern.exec(word) ?? [];
    if (key === undefined) return word;
    const unquoted = unquotedPair(written);
    const from = at + key.length + 1 + (unquoted === written ? 0 : 1);
    parameters.push({
      key,
      keySpan: locate(at, at + key.length),
      value: {
        kind: 'scalar',
        span: locate(from, at + word.length),
        value: decodeEscapes(unquoted),
        locate: (start, end) => locate(from + start, from + end),
      },
    });
    return ' '.repeat(word.length);
  });
  return { parameters, rest };
}
