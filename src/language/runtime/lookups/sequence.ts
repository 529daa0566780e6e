import type { Value } from '../../../core/value.ts';
import type { Call } from '../call.ts';
import { plainFloat } from '../numbers.ts';
import { OperandError } from '../operand-error.ts';
import { readPairs } from '../python/pairs.ts';
import { sprintf } from '../python/printf.ts';
import { pythonText } from '../text.ts';

const longestSequence = 100_000;

const names = ['start', 'end', 'count', 'stride', 'format'];

/** Matches the short form of a sequence: `[start-]end[/stride][:format]`. */
const SHORT = /^(?:([\da-fx]+)-)?([\da-fx]+)(?:\/([\da-fx]+))?(?::(.+))?$/i;

/** Matches the integers that Python's `int(text, 0)` accepts. */
const WHOLE = /^\s*([-+]?)(0x[\da-f]+|0o[0-7]+|0b[01]+|[1-9]\d*|0+)\s*$/i;

/** Builds an error whose message, in Ansible's wording, is also the result's `msg`. */
const fault = (message: string, hint?: string): OperandError => new OperandError(message, hint, message);

/**
 * Generates a sequence from terms such as `start=1 end=5 format=node%03d` or the short form `1-5/2:node%03d`. Named
 * options apply to every term.
 */
export function sequence(call: Call): readonly Value[] {
  const given = names.flatMap((name): readonly (readonly [string, string])[] => {
    const value = call.argument(name);
    return value === null ? [] : [[name, pythonText(plainFloat(value))]];
  });
  const terms = call.rest().map(pythonText);
  return (terms.length > 0 ? terms : ['']).flatMap(term => numbersOf(new Map([...optionsIn(term.trim()), ...given])));
}

function optionsIn(term: string): ReadonlyMap<string, string> {
  const [, start, end, stride, format] = SHORT.exec(term) ?? [];
  if (end !== undefined) {
    const parts = Object.entries({ start, end, stride, format });
    return new Map(parts.flatMap(([name, value]) => (value === undefined ? [] : [[name, value]])));
  }
  const { pairs } = readPairs(term);
  const unknown = [...pairs.keys()].filter(name => !names.includes(name)).map(name => `'${name}'`);
  if (unknown.length > 0) throw fault(`unrecognized arguments to with_sequence: [${unknown.join(', ')}]`);
  return pairs;
}

function numbersOf(options: ReadonlyMap<string, string>): readonly string[] {
  const numberOf = (name: string): number | undefined => {
    const text = options.get(name);
    if (text === undefined) return undefined;
    const [, sign, digits] = WHOLE.exec(text) ?? [];
    if (digits === undefined) throw fault(`can't parse ${name}=${text} as integer`);
    if (!Number.isSafeInteger(Number(digits))) throw fault(`${name}=${text} is too large for a sequence`);
    return sign === '-' ? -Number(digits) : Number(digits);
  };
  const start = numberOf('start') ?? 1;
  const stride = numberOf('stride') ?? 1;
  const count = numberOf('count');
  const last = numberOf('end');
  const format = options.get('format') ?? '%d';
  if (count === undefined && last === undefined)
    throw fault('must specify count or end in with_sequence', "query('sequence', 'start=1 end=5')");
  if (count !== undefined && last !== undefined) throw fault("can't specify both count and end in with_sequence");
  if (count === 0 || stride === 0) return [];
  const end = last ?? start + ((count ?? 0) - 1) * stride;
  if (stride > 0 && end < start) throw fault('to count backwards make stride negative');
  if (stride < 0 && end > start) throw fault("to count forward don't make stride negative");
  if (format.split('%').length !== 2) throw fault(`bad formatting string: ${format}`);
  const length = Math.floor((end - start) / stride) + 1;
  if (length > longestSequence) throw fault(`a sequence has at most ${longestSequence} numbers`);
  return Array.from({ length }, (_, i) => sprintf(format, [start + i * stride], new Map()));
}
