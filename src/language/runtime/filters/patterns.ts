import type { Value } from '../../../core/value.ts';
import { anyList, booleanType, integerType, listOf, nullType, oneOf, stringType, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { longestFrom, textTooLong } from '../limits.ts';
import { OperandError } from '../operand-error.ts';
import { expandReplacement, groupOf, matchWithTimeout, type Pattern, readPattern } from '../pattern.ts';
import type { FilterSpec, ParameterSpec } from '../signature.ts';

const flags: readonly ParameterSpec[] = [
  { name: 'ignorecase', type: booleanType, default: false, byNameOnly: true },
  { name: 'multiline', type: booleanType, default: false, byNameOnly: true },
];

export function patternOf(call: Call): Pattern {
  return readPattern(call.textArgument('pattern'), {
    ignorecase: call.flag('ignorecase'),
    multiline: call.flag('multiline'),
  });
}

const allMatches = ({ source, flags }: RegExp, text: string) => text.matchAll(new RegExp(source, `${flags}g`));

function search(call: Call): Value {
  const found = matchWithTimeout(patternOf(call), call.text(), (regExp, text) => regExp.exec(text));
  const wanted = call.rest().map(group => {
    const reference = typeof group === 'string' ? /^\\(?:(\d+)|g<(\w+)>)$/.exec(group) : undefined;
    const name = reference?.[1] ?? reference?.[2];
    if (name === undefined) throw new OperandError("a group is given as '\\1' or '\\g<name>'");
    return name;
  });
  if (!found) return null;
  if (wanted.length === 0) return found[0];
  return wanted.map(name => groupOf(name, found, found.groups ?? {}));
}

function substitute(call: Call): Value {
  const replacement = call.textArgument('replacement');
  const most = call.wholeArgument('count');
  return matchWithTimeout(patternOf(call), call.text(), (regExp, text) => {
    let result = '';
    let at = 0;
    let times = 0;
    for (const found of allMatches(regExp, text)) {
      if (most > 0 && times >= most) break;
      times += 1;
      result += text.slice(at, found.index) + expandReplacement(replacement, found, found.groups ?? {});
      if (result.length > longestFrom(text)) throw textTooLong();
      at = found.index + found[0].length;
    }
    return result + text.slice(at);
  });
}

function findAll(call: Call): Value {
  const matches = matchWithTimeout(patternOf(call), call.text(), (regExp, text) => [...allMatches(regExp, text)]);
  return matches.map(([whole, ...groups]) => {
    const [only, second] = groups.map(group => group ?? '');
    if (only === undefined) return whole;
    return second === undefined ? only : groups.map(group => group ?? '');
  });
}

export const patternFilters: readonly FilterSpec[] = [
  {
    name: 'regex_search',
    summary:
      'The first match of a pattern in the string, or a list of the requested groups. Without a match, the result is none.',
    examples: [
      { expression: "'etcd 3.4.13 on node001' | regex_search('[0-9.]+')", value: '3.4.13' },
      { expression: "'node001' | regex_search('([a-z]+)([0-9]+)', '\\1', '\\2')", value: ['node', '001'] },
      { expression: "'abc' | regex_search('x')", value: null },
    ],
    input: stringType,
    parameters: [{ name: 'pattern', type: stringType }, ...flags, { name: 'groups', type: stringType, takes: 'rest' }],
    returns: (_, argument) => union(argument('groups').kind === 'string' ? listOf(stringType) : stringType, nullType),
    apply: search,
  },
  {
    name: 'regex_replace',
    summary: 'The string with every match of a pattern replaced; `\\1` in the replacement is the first group.',
    examples: [
      { expression: "'node001' | regex_replace('^node0*', 'n')", value: 'n1' },
      { expression: "'a=1, b=2' | regex_replace('(\\w)=(\\d)', '\\2=\\1')", value: '1=a, 2=b' },
    ],
    input: stringType,
    parameters: [
      { name: 'pattern', type: stringType, default: '' },
      { name: 'replacement', type: stringType, default: '' },
      ...flags,
      { name: 'count', type: integerType, default: 0, byNameOnly: true },
    ],
    returns: () => stringType,
    apply: substitute,
  },
  {
    name: 'regex_findall',
    summary:
      'All matches of a pattern in the string. If the pattern has groups, each match gives its group or the list of its groups.',
    examples: [
      { expression: "'node001, node002' | regex_findall('node0*([0-9]+)')", value: ['1', '2'] },
      { expression: "'a=1 b=2' | regex_findall('[a-z]')", value: ['a', 'b'] },
    ],
    input: stringType,
    parameters: [
      { name: 'pattern', type: stringType },
      { name: 'multiline', type: booleanType, default: false },
      { name: 'ignorecase', type: booleanType, default: false },
    ],
    returns: () => anyList,
    apply: findAll,
  },
  {
    name: 'regex_escape',
    summary: 'The string escaped for use in a regular expression.',
    examples: [{ expression: "'3.5*' | regex_escape", value: '3\\.5\\*' }],
    input: stringType,
    parameters: [{ name: 're_type', type: oneOf('python', 'posix_basic'), default: 'python' }],
    returns: () => stringType,
    apply: call => {
      const special = call.textArgument('re_type') === 'python' ? /[-\\^$.*+?()[\]{}|#&~ \t\n\r\v\f]/g : /[\][.^$*\\]/g;
      return call.text().replace(special, '\\$&');
    },
  },
];
