import { Failure } from '../../core/failure.ts';
import { control } from '../../core/module.ts';
import { Type } from '../../core/schema.ts';
import { mapIn } from '../../core/value.ts';
import { ignoredOption } from '../common/common-params.ts';

const NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;
const HINT = 'use letters, digits and underscores, and do not begin with a digit';

export const setFact = control({
  name: 'set_fact',
  summary: 'Sets variables for the following tasks on the same host.',
  namesFacts: true, // Each parameter is the name of a fact.
  description: [
    'Each parameter is the name of a variable. Values keep their type: `{{ members | length }}` is a number, and a quoted `"no"` is a string.',
    'Later plays of the same run can use these variables too.',
    'A loop can build a long list. Avoid `register` there, because it keeps a copy of the list for each item.',
  ].join('\n'),
  params: Type.Object(
    {
      cacheable: Type.Optional(Type.Boolean(ignoredOption('quorate keeps no facts after a run', [false]))),
    },
    { additionalProperties: true, minProperties: 1 },
  ),
  returns: Type.Object({}, { additionalProperties: true }),
  examples: [
    {
      title: 'The remaining members',
      yaml: '- set_fact:\n    rest: \'{{ health.members | rejectattr("name", "eq", node) }}\'',
    },
  ],
  lint: params =>
    Object.keys(params)
      .filter(name => !NAME.test(name))
      .map(name => ({
        at: [name],
        severity: 'error',
        message: `\`${name}\` is not a valid name for a variable`,
        hint: HINT,
      })),
  control: ({ cacheable: _cacheable, ...facts }) => {
    // The names are checked at run time because they can come from expressions.
    const wrong = Object.keys(facts).find(name => !NAME.test(name));
    if (wrong !== undefined)
      throw new Failure('invalid-value', `\`${wrong}\` is not a valid name for a variable`, { note: HINT });
    return [{ kind: 'set-facts', facts: mapIn(facts) }];
  },
});
