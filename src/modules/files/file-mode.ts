/** The value of each permission letter within the three bits of a user class. */
const BITS: Readonly<Record<string, number>> = { r: 4, w: 2, x: 1 };

/** The bit offset of the permissions for user, group and others. */
const SHIFTS = { u: 6, g: 3, o: 0 } as const;
type Class = keyof typeof SHIFTS;

/** Matches a symbolic mode in the syntax of chmod(1), such as `u=rwX,g-w`. */
export const SYMBOLIC_MODE = '[ugoa]*([-+=]([rwxXst]*|[ugo]))+(,[ugoa]*([-+=]([rwxXst]*|[ugo]))+)*';

/** The permissions of a file, as `stat` prints them: octal, without leading zeros. */
export interface Permissions {
  readonly mode: string;
  readonly isDirectory: boolean;
}

export const USUAL_UMASK = 0o022;

export const isOctal = (mode: string): boolean => /^[0-7]+$/.test(mode);

/**
 * The permissions after `mode` was applied to a file that has `before`, in octal without leading zeros. Letters without
 * a class apply to all classes, as far as the umask allows.
 */
export function modeAfter(mode: string, before: Permissions, umask = USUAL_UMASK): string {
  if (isOctal(mode)) return Number.parseInt(mode, 8).toString(8);
  let bits = Number.parseInt(before.mode, 8);
  for (const clause of mode.split(',')) {
    const [who = ''] = /^[ugoa]*/.exec(clause) ?? [];
    for (const [, operator = '', letters = ''] of clause.slice(who.length).matchAll(/([-+=])([rwxXstugo]*)/g)) {
      const action = { operator, letters, isDirectory: before.isDirectory, masked: who === '' ? umask : 0 };
      for (const one of classesOf(who)) bits = change(bits, { ...action, one });
    }
  }
  return bits.toString(8);
}

function classesOf(who: string): readonly Class[] {
  const all: readonly Class[] = ['u', 'g', 'o'];
  return who === '' || who.includes('a') ? all : all.filter(one => who.includes(one));
}

interface Action {
  readonly one: Class;
  readonly operator: string;
  readonly letters: string;
  readonly isDirectory: boolean;
  /** The bits that the letters do not reach. */
  readonly masked: number;
}

function change(bits: number, { one, operator, letters, isDirectory, masked }: Action): number {
  const shift = SHIFTS[one];
  const isRunnable = isDirectory || (bits & 0o111) !== 0;
  let wanted = special(one, letters);
  for (const letter of letters) {
    const copied = letter === 'u' || letter === 'g' || letter === 'o' ? (bits >> SHIFTS[letter]) & 7 : 0;
    wanted |= (copied | (BITS[letter] ?? 0) | (letter === 'X' && isRunnable ? 1 : 0)) << shift;
  }
  wanted &= ~masked;
  if (operator === '-') return bits & ~wanted;
  if (operator === '+') return bits | wanted;
  // A directory keeps its setuid and setgid, as chmod(1) does it.
  const cleared = (7 << shift) | special(one, isDirectory ? 't' : 'st');
  return (bits & ~cleared) | wanted;
}

/** The setuid, setgid and sticky bits that the letters stand for. */
function special(one: Class, letters: string): number {
  const setId = { u: 0o4000, g: 0o2000, o: 0 }[one];
  return (letters.includes('s') ? setId : 0) | (letters.includes('t') && one === 'o' ? 0o1000 : 0);
}
