import { OutOfTime, withinTime } from '../../core/limits/time-limit.ts';
import { OperandError } from './operand-error.ts';
import { atomOf, ESCAPE, type Mode } from './python/pattern-atoms.ts';

/** The longest pattern, in characters. Joining the names of a few thousand hosts with `|` stays below it. */
const longestPattern = 100_000;

export interface Pattern {
  readonly regExp: RegExp;
  /** Returns an upper bound for the steps that finding all matches can take in a string of this length. */
  readonly mostSteps: (length: number) => number;
}

/** A template or a loop uses the same pattern many times. */
const patterns = new Map<string, Pattern>();

interface Group {
  /** True if the group contains a variable-length repetition. */
  repeats: boolean;
  /** The first character of each of the group's alternatives, or undefined if it is not a literal character. */
  firsts: (string | undefined)[];
  atStart: boolean;
  /** True for a lookaround. It is wrapped in a plain group, because JavaScript cannot repeat it otherwise. */
  readonly looksAround?: boolean;
}

/**
 * Translates a Python regular expression to JavaScript. It handles the differences that matter in playbooks:
 * `(?P<name>…)`, `(?i)`, `\A`, `\Z`, line endings, and Unicode in `\w`, `\d`, `\s` and `\b`. Matching can take
 * exponential time, so use the result inside `matchWithTimeout`. Throws `OperandError`.
 */
export function readPattern(pattern: string, { ignorecase = false, multiline = false } = {}): Pattern {
  return patterns.getOrInsertComputed(`${ignorecase} ${multiline} ${pattern}`, () => ({
    regExp: toRegExp(pattern, ignorecase, multiline),
    mostSteps: stepLimitOf(pattern),
  }));
}

function toRegExp(pattern: string, ignorecase: boolean, multiline: boolean): RegExp {
  if (pattern.length > longestPattern)
    throw new OperandError(`the pattern is longer than ${longestPattern} characters`);
  const inline = /^\(\?([aimsu]+)\)/.exec(pattern);
  const letters = inline?.[1] ?? '';
  const mode: Mode = {
    multiline: multiline || letters.includes('m'),
    dotAll: letters.includes('s'),
    ascii: letters.includes('a'),
  };
  const body = translate(pattern.slice(inline?.[0].length ?? 0), mode, () => {});
  try {
    return new RegExp(body, ignorecase || letters.includes('i') ? 'iv' : 'v');
  } catch (error) {
    // Keep only the end of the error message, because it begins with the translated pattern, which the user did not
    // write.
    throw new OperandError(`the pattern \`${pattern}\` cannot be read: ${String(error).split(': ').at(-1)}`);
  }
}

/** Returns an error if the pattern shows signs of catastrophic backtracking. */
export function backtrackingRisk(pattern: string): OperandError | undefined {
  try {
    translate(pattern, { multiline: false, dotAll: false, ascii: false }, refuseExplosive);
  } catch (error) {
    if (error instanceof Explosion) return error;
  }
  return undefined;
}

class Explosion extends OperandError {}

/** The time limit for a match. A few stars can backtrack for hours on the wrong input. */
const MATCHING_MS = 10_000;

/** The engine takes several times this many steps in a millisecond. */
const STEPS_PER_MS = 10_000;

/**
 * Runs a regular expression match under a time limit, because the input string may come from a host. The limit starts a
 * thread, so it is left out if even the worst case would end in time.
 */
export function matchWithTimeout<T>(
  { regExp, mostSteps }: Pattern,
  text: string,
  work: (regExp: RegExp, text: string) => T,
  limitMs = MATCHING_MS,
): T {
  if (mostSteps(text.length) < limitMs * STEPS_PER_MS) return work(regExp, text);
  try {
    return withinTime(limitMs, () => work(regExp, text));
  } catch (error) {
    if (!(error instanceof OutOfTime)) throw error;
    const message = `the pattern takes too long on this text: more than ${limitMs / 1000} s`;
    throw new OperandError(message, 'write a simpler one, with fewer `*` and `+`');
  }
}

const part = new RegExp(
  String.raw`${ESCAPE}|\[\^?\]?(?:\\[\s\S]|[^\]\\])*(?:\]|$)|\(\?P<\w+>|\(\?P=\w+\)|\(\?#[^)]*(?:\)|$)|\(\?<?[=!]|\(\?:|\((?!\?)|\(\?[^)]*|[*+?]|\{\d*,?\d*\}|[\s\S]`,
  'gu',
);

/**
 * A match can begin anywhere, each repetition or back reference can end anywhere, and each alternative doubles the
 * paths. A repeated group has no such bound.
 */
function stepLimitOf(pattern: string): Pattern['mostSteps'] {
  const pieces = pattern
    .matchAll(part)
    .map(([piece]) => piece)
    .filter(piece => !piece.startsWith('(?#'))
    .toArray();
  const repeats = (piece = ''): boolean => piece !== '?' && repetition(piece) !== undefined;
  if (pieces.some((piece, at) => piece === ')' && repeats(pieces[at + 1]))) return () => Number.POSITIVE_INFINITY;
  const openEnds = pieces.filter(piece => repeats(piece) || /^(?:\\[1-9]|\(\?P=)/.test(piece)).length;
  const forks = pieces.filter(piece => piece === '?' || piece === '|').length;
  return length => pieces.length * (length + 1) ** (1 + openEnds) * 2 ** forks;
}

function translate(pattern: string, mode: Mode, repeatsGroup: (group: Group) => void): string {
  const groups: Group[] = [{ repeats: false, firsts: [], atStart: true }];
  let closed: Group | undefined;
  let result = '';
  for (const [piece] of pattern.matchAll(part)) {
    const group = groups.at(-1);
    if (!group) throw new OperandError('the pattern has a `)` too many');
    const repeat = repetition(piece);
    if (repeat !== undefined) {
      if (repeat === 'unbounded' && closed) repeatsGroup(closed);
      if (repeat !== 'fixed') group.repeats = true;
      result += piece.replace(/^\{,/, '{0,');
      continue;
    }
    closed = undefined;
    if (piece.startsWith('(') && !piece.startsWith('(?#') && !piece.startsWith('(?P=')) {
      if (group.atStart) group.firsts.push(undefined);
      group.atStart = false;
      const looksAround = /[=!]$/.test(piece);
      groups.push({ repeats: false, firsts: [], atStart: true, looksAround });
      result += `${looksAround ? '(?:' : ''}${opening(piece)}`;
    } else if (piece === ')') {
      if (group.atStart) group.firsts.push(undefined);
      groups.pop();
      closed = group;
      const around = groups.at(-1);
      if (around) around.repeats ||= group.repeats;
      result += group.looksAround ? '))' : ')';
    } else if (piece === '|') {
      if (group.atStart) group.firsts.push(undefined);
      group.atStart = true;
      result += piece;
    } else {
      if (group.atStart) group.firsts.push(/^[\w\s,;:"'#%&/=@_~-]$/.test(piece) ? piece.toLowerCase() : undefined);
      group.atStart = false;
      result += atomOf(piece, mode);
    }
  }
  return result;
}

function repetition(piece: string): 'unbounded' | 'bounded' | 'fixed' | undefined {
  if (piece === '*' || piece === '+') return 'unbounded';
  if (piece === '?') return 'bounded';
  const found = /^\{(\d*)(?:(,)(\d*))?\}$/.exec(piece);
  const [, least = '', comma, most = ''] = found ?? [];
  if (least === '' && most === '') return undefined;
  if (comma === undefined) return 'fixed';
  return most === '' || Number(most) > 20 ? 'unbounded' : 'bounded';
}

function refuseExplosive(group: Group): void {
  const firsts = group.firsts;
  const alike = firsts.length > 1 && (firsts.includes(undefined) || new Set(firsts).size < firsts.length);
  if (!group.repeats && !alike) return;
  throw new Explosion(
    group.repeats
      ? 'the pattern repeats a group in which something repeats; matching it could take for ever'
      : 'the pattern repeats a group whose alternatives may begin alike; matching it could take for ever',
    group.repeats
      ? 'write it without one repetition inside another'
      : 'for single characters write a class: [ab] for (a|b)',
  );
}

function opening(piece: string): string {
  if (piece.startsWith('(?P<')) return `(?<${piece.slice(4)}`;
  if (/^\(\?<[^=!]/.test(piece))
    throw new OperandError('the pattern has `(?<`, which is not supported', 'name a group by (?P<name>…)');
  if (/^\(\?[^:=!<]/.test(piece))
    throw new OperandError(`the pattern has \`${piece.slice(0, 4)}\`, which is not supported`);
  return piece;
}

/**
 * Expands a replacement string as Python does: the group references `\1`, `\g<1>` and `\g<name>`, and the escapes `\n`,
 * `\t` and `\\`. Throws `OperandError`.
 */
export function expandReplacement(
  replacement: string,
  match: readonly (string | undefined)[],
  groups: Readonly<Record<string, string | undefined>>,
): string {
  return replacement.replace(
    /\\(?:g<(\w+)>|(\d{1,2})|([\s\S]))/g,
    (all: string, named?: string, digits?: string, other?: string) => {
      const reference = named ?? digits;
      if (reference !== undefined) return groupOf(reference, match, groups);
      if (other === 'n') return '\n';
      if (other === 't') return '\t';
      return other === '\\' ? '\\' : all;
    },
  );
}

/**
 * Returns a captured group by number or name, or an empty string if it did not participate in the match. Throws `OperandError`
 * if there is no such group.
 */
export function groupOf(
  reference: string,
  match: readonly (string | undefined)[],
  groups: Readonly<Record<string, string | undefined>>,
): string {
  if (/^\d+$/.test(reference)) {
    const index = Number(reference);
    if (index < match.length) return match[index] ?? '';
  } else if (Object.hasOwn(groups, reference)) {
    return groups[reference] ?? '';
  }
  throw new OperandError(`the pattern has no group \`${reference}\``);
}

/** True if the pattern matches anywhere in the string. Throws `OperandError`. */
export const isFoundIn = (text: string, pattern: Pattern): boolean =>
  matchWithTimeout(pattern, text, regExp => regExp.test(text));
