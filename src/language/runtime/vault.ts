import { OperandError } from './operand-error.ts';

const HEADER = '$ANSIBLE_VAULT;1.';
const SALT_BYTES = 32;
const ITERATIONS = 10_000;

const crypto = () => process.getBuiltinModule('node:crypto');

interface Keys {
  readonly cipher: Buffer;
  readonly hmac: Buffer;
  readonly iv: Buffer;
}

function keysOf(secret: string, salt: Uint8Array): Keys {
  const derived = crypto().pbkdf2Sync(secret, salt, ITERATIONS, 80, 'sha256');
  return { cipher: derived.subarray(0, 32), hmac: derived.subarray(32, 64), iv: derived.subarray(64, 80) };
}

const sign = (key: Buffer, data: Buffer): Buffer => crypto().createHmac('sha256', key).update(data).digest();

/** True for text encrypted with Ansible Vault. */
export const isVaulted = (text: string): boolean => text.trimStart().startsWith('$ANSIBLE_VAULT;');

/**
 * Encrypts a string as `ansible-vault` does (AES-256 in counter mode, with an HMAC). `id` is the vault ID that labels
 * the secret.
 */
export function encryptVault(text: string, secret: string, salt: Uint8Array, id?: string): string {
  const keys = keysOf(secret, salt);
  const plain = Buffer.from(text);
  const padding = 16 - (plain.length % 16);
  const padded = Buffer.concat([plain, Buffer.alloc(padding, padding)]);
  const cipher = crypto().createCipheriv('aes-256-ctr', keys.cipher, keys.iv);
  const encrypted = Buffer.concat([cipher.update(padded), cipher.final()]);
  const parts = [Buffer.from(salt), sign(keys.hmac, encrypted), encrypted].map(part => part.toString('hex'));
  const body = Buffer.from(parts.join('\n')).toString('hex');
  const header = id === undefined ? `${HEADER}1;AES256` : `${HEADER}2;AES256;${id}`;
  return `${[header, ...(body.match(/.{1,80}/g) ?? [])].join('\n')}\n`;
}

/** Decrypts a vault to a string. Throws `OperandError` if the format or password is wrong. */
export const decryptVault = (text: string, secret: string): string => decryptVaultBytes(text, secret).toString();

/** Decrypts a vault to bytes, so that binary files work too. */
export function decryptVaultBytes(text: string, secret: string): Buffer {
  const [header = '', ...lines] = text
    .trim()
    .split('\n')
    .map(line => line.trim());
  if (!header.startsWith(HEADER) || header.split(';')[2] !== 'AES256')
    throw new OperandError('the string is not an Ansible vault');
  const [salt, hmac, encrypted] = Buffer.from(lines.join(''), 'hex')
    .toString()
    .split('\n')
    .map(part => Buffer.from(part, 'hex'));
  if (!salt || salt.length < SALT_BYTES / 2 || !hmac || !encrypted) throw new OperandError('the vault is damaged');
  const keys = keysOf(secret, salt);
  const signature = sign(keys.hmac, encrypted);
  if (hmac.length !== signature.length || !crypto().timingSafeEqual(hmac, signature))
    throw new OperandError('the secret does not open the vault');
  const decipher = crypto().createDecipheriv('aes-256-ctr', keys.cipher, keys.iv);
  const padded = Buffer.concat([decipher.update(encrypted), decipher.final()]);
  return padded.subarray(0, padded.length - (padded.at(-1) ?? 0));
}
