import { OperandError } from '../operand-error.ts';

const days = ['Sunday', 'Monday', 'Tuesday', 'Wednesday', 'Thursday', 'Friday', 'Saturday'];
const months = [
  'January',
  'February',
  'March',
  'April',
  'May',
  'June',
  'July',
  'August',
  'September',
  'October',
  'November',
  'December',
];

/** A date and time, split into its components. */
export interface DateParts {
  readonly year: number;
  /** The month, counted from 1. */
  readonly month: number;
  readonly day: number;
  readonly hour: number;
  readonly minute: number;
  readonly second: number;
  readonly microsecond: number;
  /** The time zone's offset east of UTC. Absent if the zone is unknown. */
  readonly offsetMinutes?: number;
}

export function partsOf(ms: number, utc: boolean): DateParts {
  const date = new Date(ms);
  const offsetMinutes = utc ? 0 : -date.getTimezoneOffset();
  const shifted = new Date(ms + offsetMinutes * 60_000);
  return {
    year: shifted.getUTCFullYear(),
    month: shifted.getUTCMonth() + 1,
    day: shifted.getUTCDate(),
    hour: shifted.getUTCHours(),
    minute: shifted.getUTCMinutes(),
    second: shifted.getUTCSeconds(),
    microsecond: shifted.getUTCMilliseconds() * 1000,
    offsetMinutes,
  };
}

/** Converts a date to milliseconds since the epoch. A date without a time zone is treated as UTC. */
export function msOf(parts: DateParts): number {
  const { year, month, day, hour, minute, second, microsecond, offsetMinutes = 0 } = parts;
  return Date.UTC(year, month - 1, day, hour, minute, second) + microsecond / 1000 - offsetMinutes * 60_000;
}

const two = (value: number, filler = '0'): string => String(value).padStart(2, filler);

function zone(offset: number | undefined, colon = ''): string {
  if (offset === undefined) return '';
  const size = Math.abs(offset);
  return `${offset < 0 ? '-' : '+'}${two(Math.floor(size / 60))}${colon}${two(size % 60)}`;
}

/** Formats a date as Python prints a datetime, such as `2026-12-22 10:30:00`. */
export function dateText(parts: DateParts): string {
  const fraction = parts.microsecond === 0 ? '' : `.${String(parts.microsecond).padStart(6, '0')}`;
  return strftime('%Y-%m-%d %H:%M:%S', parts) + fraction + zone(parts.offsetMinutes, ':');
}

function weekday({ year, month, day }: DateParts): number {
  return new Date(Date.UTC(year, month - 1, day)).getUTCDay();
}

function dayOfYear({ year, month, day }: DateParts): number {
  return (Date.UTC(year, month - 1, day) - Date.UTC(year, 0, 1)) / 86_400_000 + 1;
}

/** The week of ISO 8601, and the year that it belongs to. */
function isoWeek(parts: DateParts): { readonly week: number; readonly year: number } {
  const thursday = new Date(Date.UTC(parts.year, parts.month - 1, parts.day + 4 - (weekday(parts) || 7)));
  const year = thursday.getUTCFullYear();
  return { week: Math.ceil(((thursday.getTime() - Date.UTC(year, 0, 1)) / 86_400_000 + 1) / 7), year };
}

const hour12 = ({ hour }: DateParts): number => hour % 12 || 12;

/** The formatter for each `%` directive of `strftime`, in the C locale. */
const directives: Readonly<Record<string, (parts: DateParts) => string>> = {
  a: parts => (days[weekday(parts)] ?? '').slice(0, 3),
  A: parts => days[weekday(parts)] ?? '',
  b: ({ month }) => (months[month - 1] ?? '').slice(0, 3),
  B: ({ month }) => months[month - 1] ?? '',
  c: parts => strftime('%a %b %e %H:%M:%S %Y', parts),
  C: ({ year }) => two(Math.floor(year / 100)),
  d: ({ day }) => two(day),
  D: parts => strftime('%m/%d/%y', parts),
  e: ({ day }) => two(day, ' '),
  f: ({ microsecond }) => String(microsecond).padStart(6, '0'),
  F: parts => strftime('%Y-%m-%d', parts),
  g: parts => two(isoWeek(parts).year % 100),
  G: parts => String(isoWeek(parts).year),
  h: ({ month }) => (months[month - 1] ?? '').slice(0, 3),
  H: ({ hour }) => two(hour),
  I: parts => two(hour12(parts)),
  j: parts => String(dayOfYear(parts)).padStart(3, '0'),
  k: ({ hour }) => two(hour, ' '),
  l: parts => two(hour12(parts), ' '),
  m: ({ month }) => two(month),
  M: ({ minute }) => two(minute),
  n: () => '\n',
  p: ({ hour }) => (hour < 12 ? 'AM' : 'PM'),
  r: parts => strftime('%I:%M:%S %p', parts),
  R: parts => strftime('%H:%M', parts),
  s: parts => String(Math.floor(msOf(parts) / 1000)),
  S: ({ second }) => two(second),
  t: () => '\t',
  T: parts => strftime('%H:%M:%S', parts),
  u: parts => String(weekday(parts) || 7),
  U: parts => two(Math.floor((dayOfYear(parts) + 6 - weekday(parts)) / 7)),
  V: parts => two(isoWeek(parts).week),
  w: parts => String(weekday(parts)),
  W: parts => two(Math.floor((dayOfYear(parts) + 6 - ((weekday(parts) + 6) % 7)) / 7)),
  x: parts => strftime('%m/%d/%y', parts),
  X: parts => strftime('%H:%M:%S', parts),
  y: ({ year }) => two(year % 100),
  Y: ({ year }) => String(year),
  z: ({ offsetMinutes }) => zone(offsetMinutes),
  Z: ({ offsetMinutes }) => (offsetMinutes === 0 ? 'UTC' : zone(offsetMinutes)),
  '%': () => '%',
};

/** Formats a date as `strftime` does in C and Python. Unknown directives are left unchanged. */
export function strftime(format: string, parts: DateParts): string {
  return format.replace(/%([-_0^#]?)([a-zA-Z%])/g, (all: string, flag: string, letter: string) => {
    const write = Object.hasOwn(directives, letter) ? directives[letter] : undefined;
    if (!write) return all;
    const text = write(parts);
    return flag === '-' ? text.replace(/^[0 ]+(?=.)/, '') : text;
  });
}

interface Field {
  readonly pattern: string;
  readonly read: (text: string) => Partial<Record<keyof DateParts | 'pm', number>>;
}

const number = (pattern: string, key: keyof DateParts): Field => ({ pattern, read: text => ({ [key]: Number(text) }) });
const monthNamed = (text: string) => ({
  month: months.findIndex(name => name.slice(0, 3).toLowerCase() === text.slice(0, 3).toLowerCase()) + 1,
});

/** The parser for each `%` directive of Python's `strptime`. */
const fields: Readonly<Record<string, Field>> = {
  Y: number('\\d{4}', 'year'),
  y: { pattern: '\\d\\d', read: text => ({ year: Number(text) + (Number(text) < 69 ? 2000 : 1900) }) },
  m: number('\\d\\d?', 'month'),
  d: number('\\d\\d?', 'day'),
  H: number('\\d\\d?', 'hour'),
  I: number('\\d\\d?', 'hour'),
  M: number('\\d\\d?', 'minute'),
  S: number('\\d\\d?', 'second'),
  f: { pattern: '\\d{1,6}', read: text => ({ microsecond: Number(text.padEnd(6, '0')) }) },
  p: { pattern: '[AaPp][Mm]', read: text => ({ pm: /^p/i.test(text) ? 1 : 0 }) },
  b: { pattern: months.map(name => name.slice(0, 3)).join('|'), read: monthNamed },
  B: { pattern: months.join('|'), read: monthNamed },
  a: { pattern: days.map(name => name.slice(0, 3)).join('|'), read: () => ({}) },
  A: { pattern: days.join('|'), read: () => ({}) },
  z: {
    pattern: 'Z|[-+]\\d\\d:?\\d\\d',
    read: text => {
      const [, sign, hours, minutes] = /([-+])(\d\d):?(\d\d)/.exec(text) ?? [];
      const size = Number(hours ?? 0) * 60 + Number(minutes ?? 0);
      return { offsetMinutes: sign === '-' ? -size : size };
    },
  },
  Z: { pattern: 'UTC|GMT|[A-Z]{3,4}', read: () => ({}) },
};
const shorthands: Readonly<Record<string, string>> = { T: '%H:%M:%S', D: '%m/%d/%y', F: '%Y-%m-%d', R: '%H:%M' };

/** Parses a date as Python's `strptime` does. Throws `OperandError`. */
export function strptime(text: string, format: string): DateParts {
  const written = format.replace(/%([TDFR])/g, (all: string, letter: string) => shorthands[letter] ?? all);
  const readers: Field[] = [];
  const pattern = written.replace(/%([a-zA-Z%])|\s+|[\\^$.*+?()[\]{}|]/g, (all: string, letter?: string) => {
    if (letter === '%') return '%';
    if (letter === undefined) return all.trim() === '' ? '\\s+' : `\\${all}`;
    const field = Object.hasOwn(fields, letter) ? fields[letter] : undefined;
    if (!field) throw new OperandError(`a time cannot be read by \`${all}\``);
    readers.push(field);
    return `(${field.pattern})`;
  });
  const found = new RegExp(`^${pattern}$`, 'i').exec(text);
  if (!found)
    throw new OperandError(`the string is not a time in the form ${format}`, "say its form: | to_datetime('%Y-%m-%d')");
  const read = Object.assign({}, ...readers.map((field, i) => field.read(found[i + 1] ?? '')));
  const { pm, ...parts } = { year: 1900, month: 1, day: 1, hour: 0, minute: 0, second: 0, microsecond: 0, ...read };
  const hour = pm === undefined ? parts.hour : (parts.hour % 12) + 12 * pm;
  const date = new Date(Date.UTC(parts.year, parts.month - 1, parts.day));
  if (date.getUTCMonth() !== parts.month - 1 || hour > 23 || parts.minute > 59 || parts.second > 61)
    throw new OperandError('there is no such time');
  return { ...parts, hour };
}

const datetime = /^(\d{4})-(\d\d)-(\d\d) (\d\d):(\d\d):(\d\d)(?:\.(\d{6}))?([-+]\d\d:\d\d)?$/;

/** Parses the output of `dateText`. Returns undefined for any other string. */
export function readDateText(text: string): DateParts | undefined {
  if (!datetime.test(text)) return undefined;
  const form = `%Y-%m-%d %H:%M:%S${text[19] === '.' ? '.%f' : ''}${/[-+]\d\d:\d\d$/.test(text) ? '%z' : ''}`;
  return strptime(text, form);
}
