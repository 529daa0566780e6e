import { digest } from '../../core/digest.ts';
import { OperandError } from './operand-error.ts';

const letters = './0123456789ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz';

/** The supported password hashes, with their `crypt` IDs and Ansible's defaults. */
const kinds = {
  md5: { id: '1', saltSize: 8, rounds: 1000 },
  sha256: { id: '5', saltSize: 16, rounds: 535_000 },
  sha512: { id: '6', saltSize: 16, rounds: 656_000 },
} as const;

export type PasswordHash = keyof typeof kinds;

export const passwordHashes = ['sha512', 'sha256', 'md5', 'sha512_crypt', 'sha256_crypt', 'md5_crypt'];

/** Resolves a password hash name. Throws `OperandError` if it is unsupported. */
export function passwordHashNamed(name: string): PasswordHash {
  const plain = name.replace(/_crypt$/, '');
  if (plain === 'md5' || plain === 'sha256' || plain === 'sha512') return plain;
  throw new OperandError(`passwords are not hashed with \`${name}\` here`, `take one of ${passwordHashes.join(', ')}`);
}

/** Generates a salt. By default, it has the maximum length that the hash allows. */
export function saltOf(
  hash: PasswordHash,
  bytes: (count: number) => Uint8Array,
  size: number = kinds[hash].saltSize,
): string {
  return [...bytes(size)].map(byte => letters[byte % 64]).join('');
}

/** Hashes a password in the format of /etc/shadow. Throws `OperandError`. */
export function crypt(password: string, hash: PasswordHash, salt: string, rounds?: number): string {
  const { id, saltSize } = kinds[hash];
  if (!/^[./0-9A-Za-z]*$/.test(salt)) throw new OperandError('a salt has letters, digits, `.` and `/` only');
  if (salt.length > saltSize) throw new OperandError(`the salt of ${hash} has at most ${saltSize} characters`);
  const key = Buffer.from(password);
  if (hash === 'md5') return `$${id}$${salt}$${md5Crypt(key, Buffer.from(salt))}`;
  const times = rounds ?? kinds[hash].rounds;
  if (times < 1000 || times > 999_999_999) throw new OperandError('`rounds` is a number from 1000 on');
  const shown = times === 5000 ? '' : `rounds=${times}$`;
  return `$${id}$${shown}${salt}$${shaCrypt(hash, key, Buffer.from(salt), times)}`;
}

/** Encodes three bytes as four characters, least significant bits first. */
function encode(bytes: readonly number[], length: number): string {
  let value = bytes.reduce((all, byte) => (all << 8) | byte, 0);
  let text = '';
  for (let i = 0; i < length; i += 1, value >>>= 6) text += letters[value & 63];
  return text;
}

/** Repeats a block to fill exactly `length` bytes. */
function repeated(block: Buffer, length: number): Buffer {
  return Buffer.alloc(length, block.length > 0 ? block : 0);
}

/** Implements SHA-crypt as specified by Ulrich Drepper at akkadia.org/drepper/SHA-crypt.txt. */
function shaCrypt(hash: 'sha256' | 'sha512', key: Buffer, salt: Buffer, rounds: number): string {
  const join = (...parts: readonly Buffer[]) => digest(hash, Buffer.concat(parts));
  const second = join(key, salt, key);
  const bits: Buffer[] = [];
  for (let n = key.length; n > 0; n >>= 1) bits.push(n & 1 ? second : key);
  let result = join(key, salt, repeated(second, key.length), ...bits);
  const p = key.length === 0 ? key : repeated(join(...Array.from({ length: key.length }, () => key)), key.length);
  const times = 16 + (result[0] ?? 0);
  const s = repeated(join(...Array.from({ length: times }, () => salt)), salt.length);
  for (let i = 0; i < rounds; i += 1) {
    const odd = i % 2 === 1;
    result = join(odd ? p : result, i % 3 === 0 ? empty : s, i % 7 === 0 ? empty : p, odd ? result : p);
  }
  return hash === 'sha512' ? lettersOf512(result) : lettersOf256(result);
}

const empty = Buffer.alloc(0);

/** Encodes a SHA-512 digest in crypt's permuted order, three bytes at a time. */
function lettersOf512(bytes: Buffer): string {
  let text = '';
  for (let i = 0; i < 21; i += 1) {
    const group = [i, i + 21, i + 42];
    const turned = [...group.slice(i % 3), ...group.slice(0, i % 3)];
    text += encode(
      turned.map(at => bytes[at] ?? 0),
      4,
    );
  }
  return text + encode([bytes[63] ?? 0], 2);
}

function lettersOf256(bytes: Buffer): string {
  let text = '';
  for (let i = 0; i < 10; i += 1) {
    const group = [i, i + 10, i + 20];
    const turn = (3 - (i % 3)) % 3;
    const turned = [...group.slice(turn), ...group.slice(0, turn)];
    text += encode(
      turned.map(at => bytes[at] ?? 0),
      4,
    );
  }
  return text + encode([bytes[31] ?? 0, bytes[30] ?? 0], 3);
}

/** Poul-Henning Kamp's MD5-crypt, as implemented in FreeBSD. */
function md5Crypt(key: Buffer, salt: Buffer): string {
  const md5 = (...parts: readonly Buffer[]) => digest('md5', Buffer.concat(parts));
  const bits: Buffer[] = [];
  for (let n = key.length; n > 0; n >>= 1) bits.push(n & 1 ? Buffer.alloc(1) : key.subarray(0, 1));
  let result = md5(key, Buffer.from('$1$'), salt, repeated(md5(key, salt, key), key.length), ...bits);
  for (let i = 0; i < 1000; i += 1) {
    const odd = i % 2 === 1;
    result = md5(odd ? key : result, i % 3 === 0 ? empty : salt, i % 7 === 0 ? empty : key, odd ? result : key);
  }
  const group = (a: number, b: number, c: number) => encode([result[a] ?? 0, result[b] ?? 0, result[c] ?? 0], 4);
  const groups = group(0, 6, 12) + group(1, 7, 13) + group(2, 8, 14) + group(3, 9, 15) + group(4, 10, 5);
  return groups + encode([result[11] ?? 0], 2);
}
