import { type ConnectionVars, carriers } from '../inventory.ts';
import type { Value } from '../value.ts';
import { shellWords } from './shell-words.ts';

/**
 * Maps each connection variable to the property that it sets. All but one come from Ansible. As in Ansible, the later
 * one wins.
 */
export const connectionVarNames: Readonly<Record<string, Exclude<keyof ConnectionVars, 'unsupportedConnection'>>> = {
  ansible_host: 'address',
  ansible_ssh_host: 'address',
  ansible_port: 'port',
  ansible_ssh_port: 'port',
  ansible_user: 'user',
  ansible_ssh_user: 'user',
  ansible_connection: 'connection',
  ansible_private_key_file: 'identityFile',
  ansible_ssh_private_key_file: 'identityFile',
  ansible_ssh_args: 'sshArgs',
  ansible_ssh_common_args: 'sshCommonArgs',
  ansible_ssh_extra_args: 'sshExtraArgs',
  ansible_host_key_checking: 'checksHostKey',
  ansible_ssh_host_key_checking: 'checksHostKey',
  ansible_ssh_timeout: 'connectTimeoutS',
  ansible_become_password: 'becomePassword',
  ansible_become_pass: 'becomePassword',
  ansible_sudo_pass: 'becomePassword',
  quorate_via: 'via',
};

/** True for a variable that decides where, how or as whom tasks run. */
export function isLoginVariable(name: string): boolean {
  return Object.hasOwn(connectionVarNames, name) || /^ansible_(?:become|sudo)(?:_|$)/.test(name);
}

/** Describes an invalid value: what was expected, and a hint. */
export interface InvalidConnectionVar {
  readonly wanted: string;
  readonly hint: string;
}

/** Parses a boolean in any of Ansible's spellings, such as `yes` or `off`. Returns undefined for other values. */
export function parseAnsibleBoolean(value: Value): boolean | undefined {
  if (/^(?:y|yes|t|true|on|1)$/i.test(String(value))) return true;
  return /^(?:n|no|f|false|off|0)$/i.test(String(value)) ? false : undefined;
}

/** Parses the value of a connection variable. A null value sets nothing. */
export function readConnectionVar(name: string, value: Value): ConnectionVars | InvalidConnectionVar {
  const property = connectionVarNames[name];
  if (property === undefined || value === null) return {};
  const text = typeof value === 'string' || typeof value === 'number' ? String(value) : undefined;
  const count = /^[1-9]\d{0,4}$/.test(text ?? '') ? Number(text) : undefined;
  switch (property) {
    case 'port':
      if (count !== undefined && count < 65_536) return { port: count };
      return { wanted: 'a port, a number from 1 to 65535', hint: 'ssh uses 22 where none is given' };
    case 'connectTimeoutS':
      return count === undefined ? { wanted: 'a number of seconds', hint: 'such as 30' } : { connectTimeoutS: count };
    case 'connection':
      return parseConnectionType(String(value));
    case 'via': {
      const via = carriers.find(carrier => carrier === value);
      return via ? { via } : { wanted: carriers.join(' or '), hint: 'leave it out for plain ssh' };
    }
    case 'checksHostKey': {
      const checksHostKey = parseAnsibleBoolean(value);
      return checksHostKey === undefined ? { wanted: 'true or false', hint: 'the default is true' } : { checksHostKey };
    }
    case 'sshArgs':
    case 'sshCommonArgs':
    case 'sshExtraArgs': {
      const words = text === undefined ? undefined : shellWords(text);
      if (words) return { [property]: words.map(word => word.text) };
      return { wanted: 'ssh options in one string', hint: 'close every quote in it' };
    }
    case 'becomePassword':
      if (text === '') return {};
      return text?.includes('\n') === false
        ? { becomePassword: text }
        : { wanted: 'one line of text', hint: 'quote it' };
    default:
      return typeof value === 'string' && value !== ''
        ? { [property]: value }
        : { wanted: 'a string', hint: 'quote it' };
  }
}

function parseConnectionType(written: string): ConnectionVars {
  const name = written.replace(/^ansible\.(?:builtin|legacy)\./, '');
  if (name === 'local') return { connection: 'local' };
  return /^(?:ssh|smart|paramiko(?:_ssh)?)$/.test(name) ? { connection: 'ssh' } : { unsupportedConnection: written };
}
