import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { isSeq, parseDocument, type Scalar, type Tags, visit } from 'yaml';
import { memoize } from '../../core/cache/memoize.ts';
import { digest } from '../../core/digest.ts';
import { Failure } from '../../core/failure.ts';
import type { PlaybookOptions } from '../../core/run-options.ts';
import { ask, canAsk } from '../../io/ask.ts';
import type { Io } from '../../io/io.ts';
import type { Vault } from '../../io/io-parts.ts';
import { readText } from '../../io/text-file.ts';
import { isExecutable } from '../../io/trust.ts';
import { OperandError } from '../../language/runtime/operand-error.ts';
import { decryptVaultBytes, encryptVault, isVaulted } from '../../language/runtime/vault.ts';
import { ansibleConfig } from '../ansible/config.ts';

/**
 * Reads the vault passwords from their files or the terminal, and returns an `Io` that can decrypt with them. Throws
 * Failure `encrypted-value`.
 */
export async function withVault(
  io: Io,
  options: Pick<PlaybookOptions, 'vaultPasswordFile' | 'vaultId' | 'askVaultPass'>,
): Promise<Io> {
  const { vaultPasswordFile, vaultId = [] } = options;
  // Drop the label of `prod@FILE`, which merely identifies the password.
  const ids = vaultId.map(withoutLabel);
  const named = [...(vaultPasswordFile ?? []), ...ids.filter(id => id !== 'prompt')];
  const passwords = [...new Set([...named, ...usualPasswordFiles(io)])].map(file => passwordIn(io, file));
  if ((options.askVaultPass || ids.includes('prompt')) && canAsk(io)) {
    const typed = await ask(io, 'Vault password: ', { secret: true });
    if (typed) passwords.push(typed);
  }
  return passwords.length === 0 ? io : { ...io, vault: vaultOf(passwords) };
}

const withoutLabel = (id: string): string => id.replace(/^[^@]*@/, '');

/**
 * Returns the vault password files from Ansible's configuration. They can be programs, so a configuration that other
 * users can change is ignored.
 */
function usualPasswordFiles(io: Io): readonly string[] {
  const config = ansibleConfig(io);
  const identities = config.reading('vault_identity_list')?.split(',') ?? [];
  return [...identities.map(withoutLabel), config.reading('vault_password_file') ?? '']
    .map(path => path.trim())
    .filter(path => path !== '' && !path.startsWith('prompt'));
}

/** Reads a password from a file. As in Ansible, an executable file is run and its output is the password. */
export function passwordIn(io: Io, file: string, option = '--vault-password-file'): string {
  const path = resolve(io.cwd, file.replace(/^~(?=\/)/, io.env.HOME ?? '~'));
  try {
    const text = isExecutable(path)
      ? process.getBuiltinModule('node:child_process').execFileSync(path, {
          cwd: io.cwd,
          env: { ...io.env },
          encoding: 'utf8',
          stdio: ['inherit', 'pipe', 'inherit'],
        })
      : readFileSync(path, 'utf8');
    return text.trim();
  } catch (error) {
    throw new Failure('encrypted-value', `the password file ${file} can't be used`, {
      note: `name a file with the password, or an executable one that prints it: ${option} FILE`,
      cause: error,
    });
  }
}

interface Unlocked {
  readonly plain: Buffer;
  readonly password: string;
}

function decrypt(text: string, passwords: readonly string[]): Unlocked | undefined {
  for (const password of passwords) {
    try {
      return { plain: decryptVaultBytes(text, password), password };
    } catch (error) {
      if (!(error instanceof OperandError)) throw error;
    }
  }
  return undefined;
}

const withoutSpace = (text: string): string => text.replaceAll(/\s/g, '');

function vaultOf(passwords: readonly string[]): Vault {
  const secrets = new Set<string>();
  const listeners: ((secret: string) => void)[] = [];
  // Deriving a key takes milliseconds, so nothing is decrypted twice.
  const unlocked = new Map<string, Unlocked | undefined>();
  const unlock = (text: string) => unlocked.getOrInsertComputed(withoutSpace(text), () => decrypt(text, passwords));
  const openFile = memoize((text: string): string | undefined => {
    const file = unlock(text);
    if (!file) return undefined;
    const ofFile = digest('sha256', text).toString('hex');
    let count = 0;
    return withHiddenValues(file.plain.toString(), (value, isStored) => {
      count += 1;
      // It depends only on the encrypted file, so that a resume does not consider the file changed.
      const id = digest('sha256', `${ofFile}${count}`);
      const hidden = isStored
        ? encryptVault(value, file.password, id)
        : `$ANSIBLE_VAULT;1.1;AES256\n${id.toString('hex')}\n`;
      unlocked.set(withoutSpace(hidden), { plain: Buffer.from(value), password: file.password });
      return hidden;
    });
  });
  const openBytes = (text: string): Buffer | undefined => {
    const plain = unlock(text)?.plain;
    if (plain === undefined || secrets.has(plain.toString())) return plain;
    secrets.add(plain.toString());
    for (const hide of listeners) hide(plain.toString());
    return plain;
  };
  return {
    open: text => openBytes(text)?.toString(),
    openBytes,
    openFile,
    hasOpened: text => secrets.has(text),
    listen(hide) {
      for (const secret of secrets) hide(secret);
      listeners.push(hide);
    },
  };
}

/**
 * The largest number that is left unencrypted. Larger ones are not ports, cluster sizes or the like, and may be
 * secrets.
 */
const LARGEST_PLAIN = 65_535;

/** True for an unquoted `yes`, `no`, `on` or `off`, which Ansible reads as a boolean. */
const isBooleanWord = ({ type, value }: Scalar): boolean =>
  type === 'PLAIN' && /^(?:yes|no|on|off)$/i.test(String(value));

/** Makes a tag write numbers back as they were written, because `0644` and `644` are not the same to Ansible. */
function withWrittenNumbers(tag: Tags[number]): Tags[number] {
  if (typeof tag === 'string' || tag.collection || !/:(?:int|float)$/.test(tag.tag)) return tag;
  return { ...tag, stringify: ({ source, value }) => source ?? String(value) };
}

/**
 * Replaces each string of a YAML file by a `!vault` value, so that messages can quote the file. Strings with expressions
 * stay readable, because they must be evaluated. Large numbers become expressions. The journal stores files of plays and
 * tasks, so their values must really be encrypted. For a file of variables, a name that this process knows is enough.
 */
function withHiddenValues(plain: string, hide: (value: string, isStored: boolean) => string): string {
  const document = parseDocument(plain, {
    version: '1.2',
    intAsBigInt: true,
    customTags: tags => tags.map(withWrittenNumbers),
  });
  const encrypted = (text: string): string => hide(text, isSeq(document.contents));
  visit(document, {
    Scalar: (key, node) => {
      const { value } = node;
      if (key === 'key') return;
      const isNumber = typeof value === 'number' || typeof value === 'bigint';
      if (isNumber && Math.abs(Number(value)) > LARGEST_PLAIN) {
        const text = encrypted(node.source ?? String(value))
          .trim()
          .replaceAll(/\s+/g, '\n');
        node.value = `{{ lookup('vaulted', '${text}') | from_yaml }}`;
        node.type = 'QUOTE_DOUBLE';
      }
      if (typeof value !== 'string' || /^$|\{[{%]/.test(value) || isBooleanWord(node)) return;
      node.value = encrypted(value);
      node.tag = '!vault';
      node.type = 'BLOCK_LITERAL';
    },
  });
  return document.toString();
}

/**
 * Returns a function that reads text files and decrypts encrypted ones. A file that can't be decrypted is returned
 * unchanged.
 */
export function decryptingReader(io: Pick<Io, 'cwd' | 'vault'>): (path: string) => string | undefined {
  const read = readText(io);
  return path => {
    const text = read(path);
    if (text === undefined || !isVaulted(text) || !io.vault) return text;
    const isYaml = /(^|\/)[^./]+$|\.(ya?ml|json)$/.test(path);
    return (isYaml ? io.vault.openFile(text) : io.vault.open(text)) ?? text;
  };
}
