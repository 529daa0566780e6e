import type { Value } from '../../../core/value.ts';
import type { Call } from '../call.ts';
import { crypt, passwordHashNamed, saltOf } from '../crypt.ts';
import { OperandError } from '../operand-error.ts';
import { readPairs } from '../python/pairs.ts';
import { PythonRandom } from '../python/random.ts';
import { pythonText } from '../text.ts';
import { besidePlaybook } from './lookup-paths.ts';

const letters = 'abcdefghijklmnopqrstuvwxyz';
const digits = '0123456789';
const punctuation = '!"#$%&\'()*+,-./:;<=>?@[\\]^_`{|}~';

/** Python's names for sets of characters. */
const characterSets: Readonly<Record<string, string>> = {
  ascii_letters: letters + letters.toUpperCase(),
  ascii_lowercase: letters,
  ascii_uppercase: letters.toUpperCase(),
  digits,
  hexdigits: `${digits}abcdefABCDEF`,
  octdigits: '01234567',
  punctuation,
};

function charactersFrom(given: Value): readonly string[] {
  // Two consecutive commas mean a literal comma.
  const text = Array.isArray(given) ? '' : pythonText(given);
  const names = Array.isArray(given)
    ? given.map(pythonText)
    : [...text.split(','), ...(text.includes(',,') ? [','] : [])];
  const all = names.map(name => (Object.hasOwn(characterSets, name) ? characterSets[name] : name)).join('');
  return [...all.replace(/["']/g, '')];
}

function newPassword(call: Call, length: number, characters: readonly string[], seed: Value): string {
  if (characters.length === 0) throw new OperandError('`chars` has no characters');
  const random = seed === null ? undefined : new PythonRandom(seed);
  const next = () => {
    if (random) return Number(random.below(BigInt(characters.length)));
    // Reject random values that would make some characters more likely than others.
    for (;;) {
      const { buffer, byteOffset } = call.machine().secretBytes(4);
      // The offset is needed because a Node buffer is a view into a larger one.
      const value = new DataView(buffer, byteOffset).getUint32(0);
      if (value < 2 ** 32 - (2 ** 32 % characters.length)) return value % characters.length;
    }
  };
  return Array.from({ length }, () => characters[next()]).join('');
}

/**
 * Reads a password from a file, generating it if missing. The term looks like `path length=20
 * chars=ascii_letters,digits`.
 */
export function password(call: Call, term: string): string {
  const { rest, pairs } = readPairs(term);
  const setting = (name: string): Value => pairs.get(name) ?? call.argument(name);
  const path = rest === '/dev/null' ? undefined : besidePlaybook(rest, call.context);
  const stored = path === undefined ? undefined : call.machine().text([path]);
  // The file's format is `PASSWORD salt=SALT ident=IDENT`, in which the salt and ident are optional.
  const [kept = '', keptSalt] = (stored ?? '')
    .trimEnd()
    .replace(/ ident=\S*$/, '')
    .split(' salt=');
  const length = Number(setting('length'));
  const plain =
    stored === undefined ? newPassword(call, length, charactersFrom(setting('chars')), setting('seed')) : kept;
  const encrypt = pythonText(setting('encrypt') ?? '');
  const hash = encrypt === '' ? undefined : passwordHashNamed(encrypt);
  const salt = keptSalt ?? (hash && saltOf(hash, count => call.machine().secretBytes(count)));
  if (path !== undefined && (stored === undefined || salt !== keptSalt)) {
    call.machine().save(path, `${plain}${salt === undefined ? '' : ` salt=${salt}`}\n`);
  }
  return hash && salt !== undefined ? crypt(plain, hash, salt) : plain;
}
