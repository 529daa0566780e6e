import { anything, booleanType, numberType, stringType } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { OperandError } from '../operand-error.ts';
import { dateText, partsOf, strftime, strptime } from '../python/date-format.ts';
import { type FilterSpec, orNone } from '../signature.ts';

/** The length of each time unit in milliseconds, keyed by its abbreviation. */
const units: Readonly<Record<string, number>> = {
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
  d: 86_400_000,
  w: 604_800_000,
  mo: 2_592_000_000,
  y: 31_536_000_000,
};
const longNames: Readonly<Record<string, string>> = {
  millisecond: 'ms',
  msecond: 'ms',
  msec: 'ms',
  second: 's',
  sec: 's',
  minute: 'm',
  min: 'm',
  hour: 'h',
  day: 'd',
  week: 'w',
  month: 'mo',
  year: 'y',
};

function lengthOf(unit: string): number {
  const singular = unit.replace(/(?<=.)s$/, '');
  const name = (Object.hasOwn(longNames, singular) ? longNames[singular] : undefined) ?? unit;
  const length = Object.hasOwn(units, name) ? units[name] : undefined;
  if (length === undefined)
    throw new OperandError(`there is no unit of time \`${unit}\``, Object.keys(units).join(', '));
  return length;
}

function duration(call: Call, unit: string): number {
  const parts = call.text().trim().split(/\s+/);
  const ms = parts.reduce((sum, part) => {
    const [, count, of = 'ms'] = /^(-?\d+)([a-z]*)$/.exec(part) ?? [];
    if (count === undefined) throw new OperandError('the string is not a duration', "write it as '2d 4h 30min'");
    return sum + Number(count) * (of === '' ? 1 : lengthOf(of));
  }, 0);
  return Number((ms / lengthOf(unit)).toFixed(12));
}

function inUnit(name: string, unit: string, example: string, value: number): FilterSpec {
  return {
    name,
    summary: `A duration such as \`2d 4h\` in ${unit}.`,
    examples: [{ expression: example, value }],
    input: stringType,
    parameters: [],
    returns: () => numberType,
    apply: call => duration(call, unit),
  };
}

export const dateFilters: readonly FilterSpec[] = [
  {
    name: 'to_datetime',
    summary:
      'A time parsed from a string. It prints as `2026-12-22 10:30:00`. The difference of two times prints as `2 days, 0:30:00`, and has `days`, `seconds` and `total_seconds()`.',
    examples: [
      { expression: "'20261222103000Z' | to_datetime('%Y%m%d%H%M%SZ')", value: '2026-12-22 10:30:00' },
      {
        expression: "(('2026-12-22 10:30:00' | to_datetime) - ('2026-12-20 10:00:00' | to_datetime)).days",
        value: 2,
      },
    ],
    input: stringType,
    parameters: [{ name: 'format', type: stringType, default: '%Y-%m-%d %H:%M:%S' }],
    returns: () => anything,
    apply: call => dateText(strptime(call.text(), call.textArgument('format'))),
  },
  {
    name: 'strftime',
    summary: 'The time now, or `second` seconds after 1970, in the format that the value gives; in UTC with `utc`.',
    examples: [{ expression: "'%Y-%m-%d %H:%M' | strftime(1797935400, utc=true)", value: '2026-12-22 10:30' }],
    input: stringType,
    parameters: [orNone('second', numberType, stringType), { name: 'utc', type: booleanType, default: false }],
    usesMachine: call => call.argument('second') === null,
    returns: () => stringType,
    apply: call => {
      const given = call.argument('second');
      const ms = given === null ? call.machine().now() : Number(given) * 1000;
      if (!Number.isFinite(ms)) throw new OperandError('`second` of `strftime` is a number of seconds');
      return strftime(call.text(), partsOf(ms, call.flag('utc')));
    },
  },
  {
    name: 'to_time_unit',
    summary: 'A duration such as `2d 4h` in a unit.',
    examples: [{ expression: "'1h 30min' | to_time_unit('min')", value: 90 }],
    input: stringType,
    parameters: [{ name: 'unit', type: stringType, default: 'ms' }],
    returns: () => numberType,
    apply: call => duration(call, call.textArgument('unit')),
  },
  inUnit('to_milliseconds', 'milliseconds', "'2s' | to_milliseconds", 2000),
  inUnit('to_seconds', 'seconds', "'1h 1m' | to_seconds", 3660),
  inUnit('to_minutes', 'minutes', "'2h' | to_minutes", 120),
  inUnit('to_hours', 'hours', "'2d' | to_hours", 48),
  inUnit('to_days', 'days', "'2w' | to_days", 14),
  inUnit('to_weeks', 'weeks', "'14d' | to_weeks", 2),
  inUnit('to_months', 'months', "'60d' | to_months", 2),
  inUnit('to_years', 'years', "'730d' | to_years", 2),
];
