import { VARIABLE_NAME } from '../../core/host.ts';
import type { Span } from '../../core/source.ts';
import type { Findings } from './findings.ts';

/** Reserved variables that are visible to every task. */
export const magicNames = [
  'inventory_hostname',
  'groups',
  'group_names',
  'play_hosts',
  'hostvars',
  'check_mode',
  'repeated_run',
  'allowed_risks',
  'omit',
] as const;

export function isMagicName(name: string): boolean {
  return magicNames.some(one => one === name);
}

const reserved = new Set('and or not in is if else true false none True False None'.split(' '));

/** Reports a variable name that is reserved or cannot be used in expressions. */
export function checkIdentifier(findings: Findings, name: string, span: Span, isValidInAnsible = false): boolean {
  if (isMagicName(name)) {
    // Ansible accepts a variable with a reserved name, at most with a warning.
    const message = `\`${name}\` always has a meaning of its own; nothing else can be called so`;
    findings.error('invalid-value', span, message, { variant: 'invalid-name', doubt: 'unsupported' });
    return false;
  }
  if (VARIABLE_NAME.test(name) && !reserved.has(name)) return true;
  findings.error('invalid-value', span, `\`${name}\` cannot be a name in expressions`, {
    hint: reserved.has(name) ? 'it is a word of the expression language' : 'use letters, digits and _, no digit first',
    variant: 'invalid-name',
    doubt: isValidInAnsible ? 'unsupported' : undefined,
  });
  return false;
}
