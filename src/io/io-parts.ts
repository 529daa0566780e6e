// The types of the parts that are added to `Io` while a command loads its files.
import type { RunSettings } from '../core/ansible/settings.ts';
import type { ReadOptions } from '../language/analysis/analyze-playbook.ts';

/** The settings for running a playbook, gathered from options, the environment and ansible.cfg. */
export interface Conventions {
  readonly settings: RunSettings;
  /** The password for `become`, typed at a prompt or read from a file. */
  readonly becomePassword?: string | undefined;
  /** The folders of Ansible modules that were given with `-M`. */
  readonly modulePath?: readonly string[] | undefined;
}

export type FileReadOptions = ReadOptions & Required<Pick<ReadOptions, 'kindOf' | 'varsFolders'>>;

/** Decrypts Ansible Vault data with the given passwords. */
export interface Vault {
  /**
   * Decrypts a string, or returns undefined if no password fits. Listeners receive the secret before it is returned.
   */
  open(text: string): string | undefined;
  /** Like `open`, but returns bytes, for a file that is sent to hosts. */
  openBytes(text: string): Uint8Array | undefined;
  /**
   * Returns an encrypted file with only its strings still encrypted, so that only strings become secrets. Undefined if
   * no password decrypts it.
   */
  openFile(text: string): string | undefined;
  /** True for a string that this vault has decrypted. */
  hasOpened(text: string): boolean;
  /** Registers `hide` to be called with every secret, including those decrypted earlier. */
  listen(hide: (secret: string) => void): void;
}
