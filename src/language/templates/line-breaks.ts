import type { Value } from '../../core/value.ts';
import { alternatives, oneOf, type Type, union } from '../types/types.ts';
import { withBreaksOf } from './template-text.ts';
import type { TypedTemplate } from './typed-template.ts';

/**
 * Wraps a value whose `source` ends with a line break, as a YAML block scalar does. Ansible renders it without that one,
 * and then adds only as many as the output has fewer than the source. Only a string gets them.
 */
export function withAnsiblesBreaks(template: TypedTemplate, source: string): TypedTemplate {
  const padded = (value: Value): Value => (typeof value === 'string' ? withBreaksOf(source, value) : value);
  const paddedType = (type: Type): Type =>
    type.kind === 'string' && type.values ? oneOf(...type.values.map(text => withBreaksOf(source, text))) : type;
  return {
    ...template,
    render: scope => padded(template.render(scope)),
    outline: part => padded(template.outline ? template.outline(part) : part(template)),
    check: types => {
      const checked = template.check(types);
      return { ...checked, type: union(...alternatives(checked.type).map(paddedType)) };
    },
  };
}
