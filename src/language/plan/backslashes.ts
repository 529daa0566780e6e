import type { Source, Span } from '../../core/source.ts';
import type { Node, ScalarNode } from '../syntax/document.ts';
import { ExpressionSyntaxError } from '../syntax/expressions/syntax-error.ts';
import { parseYaml } from '../syntax/yaml.ts';
import { segmentsOfValue } from '../templates/template-text.ts';

/** Finds the first string in the expressions of a YAML file whose backslashes mean something else in Ansible. */
export function firstAmbiguousBackslash(source: Source): Span | undefined {
  const { name, text } = source;
  if (!/\.ya?ml$/.test(name) || !text.includes('\\') || !text.includes('{{')) return undefined;
  const { value } = parseYaml(source);
  return value && findIn(value);
}

function findIn(node: Node): Span | undefined {
  if (node.kind === 'scalar') return findInScalar(node);
  for (const child of node.kind === 'list' ? node.items : node.entries.map(({ value }) => value)) {
    const found = findIn(child);
    if (found) return found;
  }
  return undefined;
}

function findInScalar({ value, isUnsafe, locate }: ScalarNode): Span | undefined {
  if (typeof value !== 'string' || isUnsafe || !value.includes('\\')) return undefined;
  try {
    const tokens = segmentsOfValue(value).flatMap(segment => (segment.kind === 'output' ? segment.tokens : []));
    const found = tokens.find(token => token.kind === 'string' && token.verbatim !== undefined);
    return found && locate(found.start, found.end);
  } catch (error) {
    // The analysis reports syntax errors.
    if (error instanceof ExpressionSyntaxError) return undefined;
    throw error;
  }
}
