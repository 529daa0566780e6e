// The types of the parts that are added to `Io` while a command loads its files.
import type { Semantics } from '../core/ansible/semantics.ts';
import type { ReadOptions } from '../language/analysis/analyze-playbook.ts';
import type { RunSettings } from '../modules/ansible/settings.ts';

/** What options, the environment, quorate.yml and ansible.cfg say of how a playbook runs. */
export interface Conventions {
  /** Absent if nobody has chosen: then quorate's holds, with notices. */
  readonly semantics?: Semantics | undefined;
  readonly settings: RunSettings;
  /** Typed, or read from a file. */
  readonly becomePassword?: string | undefined;
  /** Folders with modules of Ansible, from `-M`. */
  readonly modulePath?: readonly string[] | undefined;
}

export type Reading = ReadOptions & Required<Pick<ReadOptions, 'kindOf' | 'varsFolders'>>;

/** What Ansible Vault encrypted, as far as the given passwords open it. */
export interface Vault {
  /** The plain text; undefined if no password opens it. Listeners get the secret before it is returned. */
  open(text: string): string | undefined;
  /** The same for a file that is sent to hosts. */
  openBytes(text: string): Uint8Array | undefined;
  /** The same file with only its texts encrypted, so that nothing else than a text is a secret. Undefined if no password opens it. */
  openFile(text: string): string | undefined;
  /** True for a text that was opened. */
  hasOpened(text: string): boolean;
  /** Is called with every secret, also with those that were opened before. */
  listen(hide: (secret: string) => void): void;
}
