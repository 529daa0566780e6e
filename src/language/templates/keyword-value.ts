import { parseAnsibleBoolean } from '../../core/ansible/connection-vars.ts';
import { Failure } from '../../core/failure.ts';
import type { Template } from '../../core/template.ts';
import { OMIT, type Value } from '../../core/value.ts';
import type { Type } from '../types/types.ts';
import type { TypedTemplate } from './typed-template.ts';

/**
 * Makes the expression of a keyword give what Ansible would make of it. A number or a boolean can be written as text.
 * `omit` gives the inherited value, or else null, which stands for a keyword that is not set.
 */
export function asKeywordValue(template: TypedTemplate, wanted: Type, inherited?: Template): TypedTemplate {
  if (template.literal) return template;
  return {
    ...template,
    render: scope => {
      const value = template.render(scope);
      return value === OMIT ? (inherited?.render(scope) ?? null) : convert(value, wanted);
    },
  };
}

/** If these keywords are switched off by mistake, a task runs on another host, as another user, or on all hosts at once. */
const DANGEROUS_IF_EMPTY = ['delegate_to', 'become_user', 'remote_user', 'serial'];

/** For a playbook with `params`: an input that was left empty must not switch such a keyword off, as `omit` does. */
export function refusingEmpty(template: TypedTemplate, keyword: string): TypedTemplate {
  if (template.literal || !DANGEROUS_IF_EMPTY.includes(keyword)) return template;
  return {
    ...template,
    render: scope => {
      const value = template.render(scope);
      if (value !== null && value !== '') return value;
      throw new Failure('invalid-value', `the value of \`${keyword}\` is empty`, {
        span: template.span,
        note: 'if the keyword is then to have no effect, add `| default(omit, true)`',
      });
    },
  };
}

/** Leaves a value that cannot be converted as it is, so that the error can quote it. */
function convert(value: Value, { kind }: Type): Value {
  if (typeof value !== 'string' && typeof value !== 'number') return value;
  const text = String(value).trim();
  if (kind === 'string') return String(value);
  if (kind === 'boolean') return parseAnsibleBoolean(text) ?? value;
  const isNumber = text !== '' && Number.isFinite(Number(text));
  return (kind === 'integer' || kind === 'number') && isNumber ? Number(text) : value;
}
