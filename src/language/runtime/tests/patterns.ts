import { booleanType, oneOf, stringType } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { patternOf } from '../filters/patterns.ts';
import { OperandError } from '../operand-error.ts';
import { isFoundIn, matchWithTimeout } from '../pattern.ts';
import type { ParameterSpec, TestSpec } from '../signature.ts';

const parameters: readonly ParameterSpec[] = [
  { name: 'pattern', type: stringType },
  { name: 'ignorecase', type: booleanType, default: false },
  { name: 'multiline', type: booleanType, default: false },
];

const found = (call: Call): boolean => isFoundIn(call.text(), patternOf(call));

/** True if the pattern matches at the start of the string, and `following` matches after it. */
function anchored(call: Call, following = ''): boolean {
  return matchWithTimeout(patternOf(call), call.text(), ({ source, flags }, text) =>
    new RegExp(`(?:${source})${following}`, `${flags}y`).test(text),
  );
}

/** True if the pattern matches the entire string. */
const whole = (call: Call): boolean => anchored(call, '(?![\\s\\S])');

const matchTypes = ['search', 'match', 'fullmatch'];

export const patternTests: readonly TestSpec[] = [
  {
    name: 'match',
    summary: 'True if the pattern matches at the beginning of the string.',
    examples: [
      { expression: "'node001' is match('node')", value: true },
      { expression: "'node001' is match('001')", value: false },
    ],
    input: stringType,
    parameters,
    holds: anchored,
  },
  {
    name: 'search',
    summary: 'True if the pattern matches anywhere in the string.',
    examples: [{ expression: "'node001' is search('0+1$')", value: true }],
    input: stringType,
    parameters,
    holds: found,
  },
  {
    name: 'regex',
    summary: 'The same as `search`; with `match_type` also as `match`, or as `fullmatch`: the whole string.',
    examples: [
      { expression: "'node001' is regex('[0-9]+$')", value: true },
      { expression: "'node001' is regex('node', match_type='fullmatch')", value: false },
    ],
    input: stringType,
    parameters: [...parameters, { name: 'match_type', type: oneOf(...matchTypes), default: 'search' }],
    holds: call => {
      const how = call.textArgument('match_type');
      if (how === 'search') return found(call);
      if (how === 'match') return anchored(call);
      if (how === 'fullmatch') return whole(call);
      throw new OperandError(`there is no \`match_type\` \`${how}\``, matchTypes.join(', '));
    },
  },
];
