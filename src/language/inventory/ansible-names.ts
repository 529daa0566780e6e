import { connectionVarNames } from '../../core/ansible/connection-vars.ts';
import { certainCorrection } from '../hints/did-you-mean.ts';
import type { Entry } from '../syntax/document.ts';
import type { Findings } from '../syntax/findings.ts';

/** Supported Ansible variables other than the connection variables. They affect groups and Ansible modules. */
const MEANT = new Set([
  'ansible_group_priority',
  'ansible_python_interpreter',
  'ansible_become',
  'ansible_become_user',
  'ansible_become_flags',
]);

const PASSWORD = /^ansible_(?:\w+_)?pass(?:word)?$/;
const KEYS = 'log in with a key or a ticket: a password is never asked for; see docs/reference/inventory.md';
const CONFIG = "write it into ssh's configuration (~/.ssh/config): it is in force";
const ROOT = 'log in as the user that is meant (`ansible_user`), or write `become: true` at the play or the task';
const NO_PYTHON = 'remove it: nothing of Python is needed on a host';
const NO_SHELL = 'remove it: hosts need a POSIX sh, and no other shell is used';

/**
 * Unsupported Ansible connection variables, each with a hint. Ignoring one that is not `harmless` would connect to the
 * host in an unintended way.
 */
const replacements: readonly (readonly [pattern: RegExp, hint: string, harmless?: 'harmless'])[] = [
  [PASSWORD, KEYS],
  [/^ansible_become_method$/, 'users are always changed with `sudo`', 'harmless'],
  [/^ansible_(become|sudo|su)(_(user|exe|flags))?$/, ROOT],
  [/^ansible_(sftp|scp)_extra_args$/, 'remove it: files travel over the connection of ssh', 'harmless'],
  [/^ansible_ssh_(executable|retries|pipelining|transfer_method|use_tty)$/, CONFIG, 'harmless'],
  [/^ansible_(pipelining|timeout)$/, CONFIG, 'harmless'],
  [/^ansible_(?=\w*python)\w+$/, NO_PYTHON, 'harmless'],
  [/^ansible_\w+_interpreter$/, NO_PYTHON, 'harmless'],
  [/^ansible_(shell_type|shell_executable|shell_allow_world_readable_temp|remote_tmp)$/, NO_SHELL, 'harmless'],
  [
    /^ansible_(winrm|psrp|httpapi|netconf|network|docker|paramiko)_\w+$/,
    'quorate has only the connections `ssh` and `local`',
  ],
];

/** Reports an `ansible_*` inventory variable that has no effect in quorate. */
export function checkAnsibleName({ key, keySpan, value }: Entry, found: Findings): void {
  // In INI, a value's span covers the whole assignment.
  if (PASSWORD.test(key)) found.hide({ ...value.span, start: Math.max(value.span.start, keySpan.end + 1) });
  if (!key.startsWith('ansible_') || Object.hasOwn(connectionVarNames, key) || MEANT.has(key)) return;
  if (key === 'ansible_become_method' && value.kind === 'scalar' && value.value === 'sudo') return;
  const [, hint, harmless] = replacements.find(([pattern]) => pattern.test(key)) ?? [];
  const isMisspelt = certainCorrection(key, [...Object.keys(connectionVarNames), ...MEANT]) !== undefined;
  const report = hint !== undefined && !harmless ? found.error.bind(found) : found.warning.bind(found);
  report('invalid-inventory', keySpan, `\`${key}\` has no meaning of its own here`, {
    doubt: hint !== undefined && !harmless ? 'unsupported' : undefined,
    isMinor: hint === undefined ? !isMisspelt : harmless !== undefined && key !== 'ansible_become_method',
    hint: hint ?? 'it is a var like any other; give one of your own a name that does not begin with ansible_',
  });
}
