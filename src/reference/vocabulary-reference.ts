import { ExactNumber } from '../core/value.ts';
import type { LookupSpec } from '../language/runtime/lookups/lookup.ts';
import type { Documented, ParameterSpec } from '../language/runtime/signature.ts';
import { describe, type Type } from '../language/types/types.ts';

/** A filter, test, method or function. */
export interface Callable extends Documented {
  readonly input?: Type;
}

/**
 * Returns a sort key for Python's parameter order: positional parameters, then the rest parameter, then keyword-only
 * ones.
 */
const place = (parameter: ParameterSpec): number => {
  if (parameter.byNameOnly) return 2;
  return parameter.takes ? 1 : 0;
};

function signature(entry: Callable): string {
  const inOrder = entry.parameters.toSorted((a, b) => place(a) - place(b));
  const parameters = inOrder.map(parameter => {
    if (parameter.takes) return parameter.takes === 'rest' ? `*${parameter.name}` : `**${parameter.name}`;
    return parameter.default === undefined ? parameter.name : `${parameter.name}=${JSON.stringify(parameter.default)}`;
  });
  return parameters.length === 0 ? entry.name : `${entry.name}(${parameters.join(', ')})`;
}

/** Renders the reference as Markdown: heading, description, and examples with their values. */
export function callableReference(entry: Callable, heading: (signature: string) => string): string {
  const aliases = (entry.aliases ?? []).map(alias => `\`${alias}\``).join(', ');
  const takes = entry.input && entry.input.kind !== 'any' ? ` Takes ${describe(entry.input)}.` : '';
  const examples = entry.examples.map(({ expression, value }) => {
    const shown = expression.replaceAll('\n', '\\n');
    return `${shown}  →  ${value instanceof ExactNumber ? value : JSON.stringify(value)}`;
  });
  const also = aliases === '' ? '' : ` Also ${aliases}.`;
  return `${heading(`\`${signature(entry)}\``)}\n\n${entry.summary}${takes}${also}\n\n\`\`\`\n${examples.join('\n')}\n\`\`\`\n`;
}

/** Renders the reference of a lookup as Markdown. */
export function lookupReference({ summary, example, options = [] }: LookupSpec, heading: string): string {
  const names = options.map(({ name, default: usual = null }) => `\`${name}=${JSON.stringify(usual)}\``);
  const given = names.length === 0 ? '' : ` Options: ${names.join(', ')}.`;
  return `${heading}\n\n${summary}${given}\n\n\`\`\`\n${example}\n\`\`\`\n`;
}
