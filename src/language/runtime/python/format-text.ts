import { ExactNumber, type Value } from '../../../core/value.ts';
import { followPath } from '../access.ts';
import { requireDefined } from '../missing.ts';
import { OperandError } from '../operand-error.ts';
import { charactersOf, pythonText } from '../text.ts';
import { sprintf } from './printf.ts';

const field = /\{\{|\}\}|\{([^{}!:]*)(?:!([rs]))?(?::([^{}]*))?\}/g;
const layout = /^(?:(.)?([<>^=]))?([-+ ]?)(#?)(0?)(\d*)(,?)(?:\.(\d+))?([a-zA-Z%]?)$/su;

/** The maximum width of a format field, in characters. */
const WIDEST = 1000;

/** Formats a string like Python's `str.format`, filling the fields in order, by number or by name. Throws `OperandError`. */
export function formatText(text: string, values: readonly Value[], named: ReadonlyMap<string, Value>): string {
  let next = 0;
  return text.replace(field, (all: string, path?: string, conversion?: string, how = '') => {
    if (path === undefined) return all === '{{' ? '{' : '}';
    const [key = ''] = /^[^.[]*/.exec(path) ?? [];
    const rest = path
      .slice(key.length)
      .split(/[.[\]]/)
      .filter(Boolean)
      .join('.');
    const byKey = /^\d+$/.test(key) ? values[Number(key)] : named.get(key);
    const value = key === '' ? values[next] : byKey;
    if (key === '') next += 1;
    if (value === undefined) throw new OperandError(`there is no value for \`${all}\``);
    const held = rest === '' ? value : requireDefined(followPath(value, rest));
    return laidOut(conversion === 'r' ? pythonText([held]).slice(1, -1) : held, how, all);
  });
}

/** Adds thousands separators, as in `1,234,567.5`. */
function inThousands(text: string): string {
  const [, sign = '', digits = '', rest = ''] = /^([-+]?)(\d+)(.*)$/s.exec(text) ?? [];
  const first = digits.length % 3;
  const groups = [digits.slice(0, first), ...(digits.slice(first).match(/\d{3}/g) ?? [])];
  return sign + groups.filter(group => group !== '').join(',') + rest;
}

function laidOut(value: Value, how: string, all: string): string {
  const found = layout.exec(how);
  if (!found || Number(found[6]) > WIDEST) throw new OperandError(`\`${all}\` cannot be filled in`);
  const [, fill = ' ', align = '', sign = '', alternate = '', zero = '', width = '', comma = '', precision, kind = ''] =
    found;
  const isNumber = typeof value === 'number' || value instanceof ExactNumber;
  const digits = precision === undefined ? '' : `.${precision}`;
  const usual = isNumber && precision !== undefined ? 'g' : 's';
  const [letters, shown] = kind === '%' && isNumber ? ['f%%', Number(value) * 100] : [kind || usual, value];
  const text = sprintf(`%${sign.trim()}${alternate}${digits}${letters}`, [shown], new Map());
  const grouped = comma === '' ? text : inThousands(text);
  const room = Math.max(0, Number(width) - charactersOf(grouped).length);
  if (zero !== '' && align === '') return grouped.replace(/^[-+]?/, found => found + '0'.repeat(room));
  let before = 0;
  if (align === '^') before = Math.floor(room / 2);
  else if (align === '>' || (align === '' && isNumber)) before = room;
  return fill.repeat(before) + grouped + fill.repeat(room - before);
}
