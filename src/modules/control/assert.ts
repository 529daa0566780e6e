import { type Choice, runAgain, seeStatus } from '../../core/commands/choice.ts';
import { control } from '../../core/module.ts';
import type { RunEffect } from '../../core/modules/run-effect.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { nextCommandOf, nextParam } from './next-param.ts';

export const assert = control({
  name: 'assert',
  summary: 'Fails unless all conditions are true.',
  description: [
    '`that` takes expressions like `when`, without `{{ }}`. Each must be true or false. Lists and numbers are not converted:',
    'write `members | length > 0`.',
    '',
    'If a condition is false, the task fails with `fail_msg`, or else with the text of that condition. Among several, it is always named.',
  ].join('\n'),
  params: closedObject({
    that: Type.Union([Type.Boolean(), Type.Array(Type.Boolean(), { minItems: 1 })], {
      description: 'An expression, or a list of expressions that must all be true.',
      'x-quorate-expression': true,
      'x-quorate-written-to': 'written',
    }),
    written: Type.Optional(
      Type.Union([Type.String(), Type.Array(Type.String())], {
        'x-quorate-made': true,
        description: 'The text of `that`; set by quorate.',
      }),
    ),
    fail_msg: Type.Optional(
      Type.Union([Type.String(), Type.Array(Type.String())], {
        description: 'The message if a condition is false; a list has a line each.',
        'x-quorate-aliases': ['msg'],
      }),
    ),
    success_msg: Type.Optional(
      Type.Union([Type.String(), Type.Array(Type.String())], {
        description: 'The message if all conditions are true.',
      }),
    ),
    again_with: Type.Optional(
      Type.String({
        description:
          'Options that get past this check, such as `-e force=true`. The run then suggests its own command with these instead of a resume, and with the command alone if they are empty. If they are empty and `next` is given, it suggests only that.',
      }),
    ),
    next: Type.Optional(nextParam),
    purpose: Type.Optional(Type.String({ description: 'The reason to type `next`, such as "To start it".' })),
    quiet: Type.Boolean({ default: false, description: 'Do not show `success_msg`.' }),
  }),
  returns: Type.Object({
    msg: Type.Union([Type.String(), Type.Array(Type.String())], {
      description: '`fail_msg`, `success_msg`, or what stands for them.',
    }),
    assertion: Type.Optional(Type.String({ description: 'The first condition that is false.' })),
    evaluated_to: Type.Optional(Type.Boolean({ description: 'False, if a condition is false.' })),
  }),
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  examples: [
    {
      title: 'An odd number of voters',
      yaml: [
        '- assert:',
        '    that:',
        '      - health.voters is odd',
        '      - health.learners == 0',
        '    fail_msg: the cluster is in the middle of a change',
      ].join('\n'),
    },
  ],
  isInstant: true, // Never waits, so the runner may read ahead.
  control({ that, written = [], fail_msg, success_msg, quiet, ...advice }): readonly RunEffect[] {
    const conditions = typeof that === 'boolean' ? [that] : that;
    const failed = conditions.indexOf(false);
    if (failed < 0) {
      const shown = success_msg === undefined || quiet ? [] : [{ kind: 'show' as const, text: textOf(success_msg) }];
      const msg = success_msg ?? 'All assertions passed';
      return [...shown, { kind: 'result', fields: { msg } }];
    }
    const assertion = [written].flat()[failed];
    const which =
      assertion === undefined ? 'the condition is false' : `\`${assertion.trim().replaceAll(/\s+/g, ' ')}\` is false`;
    const text = fail_msg === undefined ? undefined : textOf(fail_msg);
    const message = text !== undefined && conditions.length > 1 ? `${text} (${which})` : (text ?? which);
    const choices = choicesOf(advice);
    const fields = withoutUndefined({ msg: fail_msg ?? 'Assertion failed', evaluated_to: false, assertion });
    return [{ kind: 'check', that: false, message, fields, ...(choices.length > 0 && { choices }) }];
  },
});

interface GivenAdvice {
  readonly again_with?: string;
  readonly next?: Static<typeof nextParam>;
  readonly purpose?: string;
}

function choicesOf({ again_with: options, next, purpose }: GivenAdvice): readonly Choice[] {
  const command = nextCommandOf(next);
  const allow = [...(options ?? '').matchAll(/--allow[ =](\S+)/g)].flatMap(([, risks = '']) => risks.split(','));
  const again = options === undefined ? [] : [runAgain(options, allow)];
  if (!command) return again;
  const choice = { purpose: purpose ?? (next === 'status' ? seeStatus().purpose : 'Next'), command };
  if (options === '') return [{ ...choice, replacesRun: 'always' }];
  return options === undefined ? [{ ...choice, replacesRun: true }] : [choice, ...again];
}

const textOf = (lines: string | readonly string[]): string => (typeof lines === 'string' ? lines : lines.join('\n'));
