import type { Value, ValueMap } from '../../../core/value.ts';
import { numberType, recordOf, stringType, union } from '../../types/types.ts';
import type { Call } from '../call.ts';
import { OperandError } from '../operand-error.ts';
import { type DateParts, msOf, readDateText, strftime } from '../python/date-format.ts';
import { durationOf, readDurationText } from '../python/duration.ts';
import type { MethodSpec } from '../signature.ts';

function dateOf(call: Call): DateParts {
  const date = readDateText(call.text());
  if (!date) throw new OperandError(`\`${call.name}\` wants a time`, 'convert a string with `| to_datetime`');
  return date;
}

/** A duration is a string once it has been stored in a variable. */
function readDuration(call: Call): ValueMap {
  if (typeof call.input !== 'string') return call.map();
  const duration = readDurationText(call.input);
  if (!duration) throw new OperandError(`\`${call.name}\` wants the difference of two times`);
  return duration;
}

/** Returns the difference between two dates as a Python `timedelta`, or undefined if either string is not a date. */
export function timeBetween(later: string, earlier: string): Value | undefined {
  const [to, from] = [readDateText(later), readDateText(earlier)];
  return to && from && durationOf(msOf(to) - msOf(from));
}

const example = "('2026-12-22 10:30:00' | to_datetime)";

/** The methods of the dates that `to_datetime` and `now()` return. */
export const dateMethods: readonly MethodSpec[] = [
  {
    name: 'strftime',
    summary: 'A time in a form such as `%Y-%m-%d`.',
    examples: [{ expression: `${example}.strftime('%d.%m.%Y')`, value: '22.12.2026' }],
    input: stringType,
    parameters: [{ name: 'format', type: stringType }],
    returns: () => stringType,
    apply: call => strftime(call.textArgument('format'), dateOf(call)),
  },
  {
    name: 'isoformat',
    summary: 'A time in the format of ISO 8601.',
    examples: [{ expression: `${example}.isoformat()`, value: '2026-12-22T10:30:00' }],
    input: stringType,
    parameters: [],
    returns: () => stringType,
    apply: call => (dateOf(call) ? call.text().replace(' ', 'T') : ''),
  },
  {
    name: 'timestamp',
    summary: 'The seconds from 1970 to a time, which counts as UTC.',
    examples: [{ expression: `${example}.timestamp()`, value: 1_797_935_400 }],
    input: stringType,
    parameters: [],
    returns: () => numberType,
    apply: call => msOf(dateOf(call)) / 1000,
  },
  {
    name: 'total_seconds',
    summary: 'The number of seconds in the difference of two times.',
    examples: [{ expression: `(${example} - ('2026-12-22 10:00:00' | to_datetime)).total_seconds()`, value: 1800 }],
    input: union(recordOf({ days: numberType, seconds: numberType, microseconds: numberType }), stringType),
    parameters: [],
    returns: () => numberType,
    apply: call => {
      const { days, seconds, microseconds } = readDuration(call);
      return Number(days) * 86_400 + Number(seconds) + Number(microseconds) / 1_000_000;
    },
  },
];
