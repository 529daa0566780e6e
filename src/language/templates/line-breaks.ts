import { ExactNumber } from '../../core/value.ts';
import { textOf } from '../runtime/text.ts';
import { withBreaksOf } from './template-text.ts';
import type { TypedTemplate } from './typed-template.ts';

/** Jinja writes every line break of a template as `\n`. */
export const plainText = (text: string): string => text.replace(/\r\n?/g, '\n');

/**
 * Wraps a value whose `source` ends with a line break. Ansible renders it without that one, and then adds only as many
 * as the output has fewer than the source.
 */
export function withAnsiblesBreaks(
  template: TypedTemplate,
  source: string,
  parts: readonly (string | TypedTemplate)[],
): TypedTemplate {
  const last = parts.at(-1);
  // `-}}` has removed the line break already.
  const isWritten = typeof last === 'string' && last.endsWith('\n');
  // Ansible passes on the number in a variable as it is, and writes any other as text.
  const isVariable = /^\{\{\s*\w+\s*\}\}\n$/.test(source);
  return {
    ...template,
    render: scope => {
      const value = template.render(scope);
      if (typeof value === 'string') return withBreaksOf(source, isWritten ? value.slice(0, -1) : value);
      const isNumber = typeof value === 'number' || value instanceof ExactNumber;
      return isNumber && !isVariable ? withBreaksOf(source, textOf(value)) : value;
    },
  };
}
