import { isList, isMap, type Value } from '../../../core/value.ts';
import { anything, booleanType } from '../../types/types.ts';
import { isFloat, toBigInt } from '../numbers.ts';
import { isUndefined } from '../partly-defined.ts';
import type { TestSpec } from '../signature.ts';
import { truthy } from '../text.ts';

function kind(name: string, summary: string, yes: string, no: string, holds: (value: Value) => boolean): TestSpec {
  return {
    name,
    summary,
    examples: [
      ...(yes === '' ? [] : [{ expression: `${yes} is ${name}`, value: true }]),
      { expression: `${no} is ${name}`, value: false },
    ],
    input: anything,
    parameters: [],
    takesUnknownParts: true,
    holds: call => holds(call.exactInput),
  };
}

/** Builds a truthiness test. With `convert_bool`, words such as `no` and `off` count as false. */
function truth(name: string, summary: string, [yes, no]: readonly [string, string], wanted: boolean): TestSpec {
  const says = (value: Value): Value => {
    const word = typeof value === 'string' ? value.trim().toLowerCase() : '';
    if (['no', 'off', 'false', 'n', 'f', '0'].includes(word)) return false;
    return value;
  };
  return {
    name,
    summary: `${summary} With \`convert_bool\`, words such as \`no\` are converted first.`,
    examples: [
      { expression: `${yes} is ${name}`, value: true },
      { expression: `${no} is ${name}`, value: false },
    ],
    input: anything,
    parameters: [{ name: 'convert_bool', type: booleanType, default: false }],
    takesUnknownParts: true,
    holds: call => truthy(call.flag('convert_bool') ? says(call.input) : call.input) === wanted,
  };
}

const whole = (value: Value): boolean => typeof value !== 'boolean' && toBigInt(value) !== undefined;
const hasLength = (value: Value): boolean => typeof value === 'string' || isList(value) || isMap(value);

function cased(value: Value, as: 'lower' | 'upper'): boolean {
  if (typeof value !== 'string') return false;
  const same = as === 'lower' ? value.toLowerCase() : value.toUpperCase();
  return value === same && /[\p{Ll}\p{Lu}]/u.test(value);
}

export const kindTests: readonly TestSpec[] = [
  {
    name: 'defined',
    summary: 'True if the value is defined; the input may be any path: `a.b.c is defined`.',
    examples: [
      { expression: '1 is defined', value: true },
      { expression: 'nowhere.at.all is defined', value: false },
    ],
    input: anything,
    parameters: [],
    takesUndefined: true,
    takesUnknownParts: true,
    holds: call => !isUndefined(call.slot),
  },
  {
    name: 'undefined',
    summary: 'True if the value is not defined.',
    examples: [{ expression: 'nowhere is undefined', value: true }],
    input: anything,
    parameters: [],
    takesUndefined: true,
    takesUnknownParts: true,
    holds: call => isUndefined(call.slot),
  },
  kind('none', 'True for none.', 'none', "''", value => value === null),
  kind('true', 'True for true alone.', 'true', '1', value => value === true),
  kind('false', 'True for false alone.', 'false', '0', value => value === false),
  kind('boolean', 'True for true and false.', 'false', '0', value => typeof value === 'boolean'),
  kind('string', 'True for a string.', "'a'", '1', value => typeof value === 'string'),
  kind('lower', 'True for a string that has letters, all in lower case.', "'abc 1'", "'aB'", v => cased(v, 'lower')),
  kind('upper', 'True for a string that has letters, all in upper case.', "'ABC 1'", "'aB'", v => cased(v, 'upper')),
  kind('number', 'True for a number, but not for a boolean.', '1.5', "'1'", value => whole(value) || isFloat(value)),
  kind('integer', 'True for a whole number.', '3', '3.5', whole),
  kind('float', 'True for a number that is not whole.', '3.5', '3', isFloat),
  kind('mapping', 'True for a map.', "{'a': 1}", '[1]', isMap),
  kind('sequence', 'True for a list, a map or a string.', '[1]', '1', hasLength),
  kind(
    'iterable',
    'True for a value that a loop can iterate over: a list, a map or a string.',
    "{'a': 1}",
    '1',
    hasLength,
  ),
  truth('truthy', 'True if the value counts as true: not empty, not zero, not none.', ["'a'", "''"], true),
  truth('falsy', 'True if the value counts as false.', ['[]', '[0]'], false),
  kind('callable', 'Always false, because no value is a function.', '', '1', () => false),
  kind('escaped', 'Always false, because strings are not marked as escaped.', '', "'a'", () => false),
  {
    ...kind('nan', 'True for the floating-point value NaN.', '', '1', Number.isNaN),
    aliases: ['isnan'],
  },
];
