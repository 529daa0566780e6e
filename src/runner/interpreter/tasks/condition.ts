import type { FalseCondition } from '../../../core/event.ts';
import { orUndefined } from '../../../core/limits/or-undefined.ts';
import { sourceText } from '../../../core/source.ts';
import type { Template } from '../../../core/template.ts';
import { isMap, type Json, Unknown, type Value } from '../../../core/value.ts';
import { formatSpan } from '../fault.ts';
import type { VariableScope } from '../variables/scope.ts';

/** The maximum length of a value shown with a false condition, so that it stays readable. */
const MAX_VALUE_LENGTH = 40;
const PATH = /(?<![\w.'"])[A-Za-z_]\w*(?:\.[A-Za-z_]\w*)*(?!\()/g;

/** Describes a false condition: its text, its location, and the short values in it. */
export function describeCondition(condition: Template, names: VariableScope): FalseCondition {
  const { span } = condition;
  const written = sourceText(span).trim();
  const text = written.replace(/^(["'])(.*)\1$/s, '$2').replaceAll(/\s+/g, ' ');
  const used = new Set(condition.uses().map(({ name }) => name));
  const paths = [...new Set(text.match(PATH))].filter(path => used.has(path.split('.')[0] ?? ''));
  const values = paths.flatMap(path => {
    const value = orUndefined(() => valueAt(path, names));
    return value === undefined ? [] : [[path, value] as const];
  });
  return { text, place: formatSpan(span), values: Object.fromEntries(values) };
}

function valueAt(path: string, names: VariableScope): Json | undefined {
  const [name = '', ...fields] = path.split('.');
  let value: Value | undefined = names.get(name);
  for (const field of fields) value = value !== undefined && isMap(value) ? value[field] : undefined;
  if (value === undefined || value instanceof Unknown || (typeof value === 'object' && value !== null))
    return undefined;
  return String(value).length > MAX_VALUE_LENGTH ? undefined : value;
}
