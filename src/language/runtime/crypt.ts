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

/** Lists `count` groups of three positions that are `count` apart. Each group is rotated `turn` further than the last. */
function rotatedGroups(count: number, turn: number): readonly (readonly number[])[] {
  return Array.from({ length: count }, (_, i) => [0, 1, 2].map(place => i + count * ((i * turn + place) % 3)));
}

/** The groups in which the bytes of each digest are encoded. */
const BYTE_ORDERS = {
  md5: [[0, 6, 12], [1, 7, 13], [2, 8, 14], [3, 9, 15], [4, 10, 5], [11]],
  sha256: [...rotatedGroups(10, 2), [31, 30]],
  sha512: [...rotatedGroups(21, 1), [63]],
};

/** Encodes each group of bytes as one character more than it has bytes, least significant bits first. */
function encode(bytes: Buffer, groups: readonly (readonly number[])[]): string {
  let text = '';
  for (const group of groups) {
    let value = group.reduce((all, at) => (all << 8) | (bytes[at] ?? 0), 0);
    for (let i = 0; i <= group.length; i += 1, value >>>= 6) text += letters[value & 63];
  }
  return text;
}

/** Hashes a digest again and again with the key and the salt, which is what makes both algorithms slow. */
function stretched(hash: PasswordHash, first: Buffer, key: Buffer, salt: Buffer, rounds: number): Buffer {
  const empty = Buffer.alloc(0);
  let result = first;
  for (let i = 0; i < rounds; i += 1) {
    const [start, end] = i % 2 === 1 ? [key, result] : [result, key];
    result = digest(hash, Buffer.concat([start, i % 3 === 0 ? empty : salt, i % 7 === 0 ? empty : key, end]));
  }
  return result;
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
  const first = join(key, salt, repeated(second, key.length), ...bits);
  const p = key.length === 0 ? key : repeated(join(...Array.from({ length: key.length }, () => key)), key.length);
  const times = 16 + (first[0] ?? 0);
  const s = repeated(join(...Array.from({ length: times }, () => salt)), salt.length);
  return encode(stretched(hash, first, p, s, rounds), BYTE_ORDERS[hash]);
}

/** Poul-Henning Kamp's MD5-crypt, as implemented in FreeBSD. */
function md5Crypt(key: Buffer, salt: Buffer): string {
  const md5 = (...parts: readonly Buffer[]) => digest('md5', Buffer.concat(parts));
  const bits: Buffer[] = [];
  for (let n = key.length; n > 0; n >>= 1) bits.push(n & 1 ? Buffer.alloc(1) : key.subarray(0, 1));
  const first = md5(key, Buffer.from('$1$'), salt, repeated(md5(key, salt, key), key.length), ...bits);
  return encode(stretched('md5', first, key, salt, kinds.md5.rounds), BYTE_ORDERS.md5);
}
