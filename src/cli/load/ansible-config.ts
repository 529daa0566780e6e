import { posix, resolve } from 'node:path';
import type { Io } from '../io.ts';
import { readText } from '../text-file.ts';
import { whyDistrusted } from '../trust.ts';

/** The configuration of Ansible that is in force. */
export interface AnsibleConfig {
  readonly text: string;
  /** What its relative paths are relative to. */
  readonly folder: string;
}

/** Reads the first file that Ansible would use, unless others can change it. */
export function ansibleConfig(io: Io): AnsibleConfig | undefined {
  const { ANSIBLE_CONFIG: named, HOME: home = '~' } = io.env;
  const usual = ['ansible.cfg', posix.join(home, '.ansible.cfg'), '/etc/ansible/ansible.cfg'];
  for (const path of named ? [named, ...usual] : usual) {
    const text = whyDistrusted(resolve(io.cwd, path)) === undefined ? readText(io)(path) : undefined;
    if (text !== undefined) return { text, folder: posix.dirname(path) };
  }
  return undefined;
}

/** Returns a setting, such as `roles_path`. As in Ansible, the case of a key does not matter. */
export function settingIn(text: string, name: string): string | undefined {
  return new RegExp(`^${name}[ \\t]*[=:][ \\t]*([^\\n]*?)[ \\t]*(?:[ \\t][;#].*)?$`, 'im').exec(text)?.[1];
}
