import { exactParameter, readableJson } from '../../core/ansible/forms.ts';
import { control } from '../../core/module.ts';
import { closedObject, Type } from '../../core/schema.ts';
import type { Value } from '../../core/value.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { nextCommandOf, nextParam } from './next-param.ts';

export const debug = control({
  name: 'debug',
  summary: 'Shows a message or a value.',
  description: [
    'If `msg` is a list, each item is shown on its own line. `var` is an expression without `{{ }}`. A string is shown as it is, any other',
    'value as JSON. Secrets are masked.',
  ].join('\n'),
  params: closedObject({
    msg: Type.Optional(Type.Unknown({ description: 'The message to show. Default: `Hello world!`.' })),
    var: Type.Optional(
      Type.Unknown({
        description: 'An expression whose value to show.',
        'x-quorate-expression': true,
        'x-quorate-undefined': 'VARIABLE IS NOT DEFINED!',
        'x-quorate-written-to': 'expression',
      }),
    ),
    expression: Type.Optional(
      Type.String({ 'x-quorate-made': true, description: 'The text of `var`; set by quorate.' }),
    ),
    next: Type.Optional(nextParam),
    in_plan: Type.Optional(
      Type.Boolean({
        description:
          'Show it as a warning above the planned changes, before they are confirmed, and not during the run.',
      }),
    ),
    at_step: Type.Optional(
      Type.Boolean({
        description: 'With `in_plan`: show it as a note at the next planned change, and not as a warning.',
      }),
    ),
    as_condition: Type.Optional(
      Type.Boolean({
        description:
          'With `in_plan`: the message is a clause, and the plan and its question say that all later changes are made "only if" it holds. Their `when` must have `check_mode or`. If they begin by stopping the member that was just started, they are an alternative to that start, and the stop is not listed.',
      }),
    ),
    verbosity: Type.Integer({
      default: 0,
      minimum: 0,
      description: 'Show it only if `-v` was given this often.',
    }),
  }),
  returns: Type.Object(
    { msg: Type.Optional(Type.Unknown({ description: 'The same as the parameter.' })) },
    { additionalProperties: true, description: 'With `var`, its value under the text of the expression.' },
  ),
  freeForm: 'msg',
  examples: [
    { title: 'A line of text', yaml: "- debug:\n    msg: 'the leader is {{ health.leader }}'" },
    { title: 'The value of an expression', yaml: '- debug:\n    var: health.members' },
  ],
  lint: params =>
    'msg' in params && 'var' in params
      ? [{ at: ['var'], severity: 'error', message: 'debug shows either msg or var', hint: 'remove one of them' }]
      : [],
  isInstant: true, // Never waits, so the runner may read ahead.
  control(params, form) {
    if ('msg' in params && 'var' in params) {
      return [{ kind: 'check', that: false, message: 'debug shows either msg or var; remove one of them' }];
    }
    const { msg = 'Hello world!', verbosity, expression = 'var' } = params;
    const value = 'var' in params ? exactParameter('var', params.var, form) : exactParameter('msg', msg, form);
    const show = {
      kind: 'show' as const,
      text: formatValue(value),
      next: nextCommandOf(params.next),
      ...withoutUndefined({
        verbosity: verbosity || undefined,
        inPlan: params.in_plan ? formInPlan(params) : undefined,
      }),
    };
    return [show, { kind: 'result', fields: { ['var' in params ? expression : 'msg']: value } }];
  },
});

function formInPlan(params: { at_step?: boolean; as_condition?: boolean }): 'condition' | 'note' | 'warning' {
  if (params.as_condition) return 'condition';
  return params.at_step ? 'note' : 'warning';
}

function formatValue(value: Value): string {
  if (typeof value === 'string') return value;
  if (Array.isArray(value) && value.every(item => typeof item === 'string')) return value.join('\n');
  return readableJson(value, 2);
}
