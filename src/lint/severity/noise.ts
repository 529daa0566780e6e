import type { Diagnostic } from '../../core/diagnostic.ts';
import type { Project } from './project.ts';

/** True for advice on style, or on moving to quorate's own means. A project for Ansible has ansible-lint for that. */
export function isAdviceOnStyle({ code, hint = '' }: Diagnostic): boolean {
  if (code === 'command-for-module') return !/^use (?:etcd|cmsh)/.test(hint);
  return code === 'boolean-string' || code === 'unmasked-secret';
}

/**
 * True for a warning that the rest of the project answers, so that it is not shown. Without an inventory, a variable
 * counts as defined if any file of the project gives it a value.
 */
export function isAnswered({ code, absent }: Diagnostic, project: Project): boolean {
  if (absent?.kind !== 'variable' || absent.name === 'item') return false;
  return project.defines(absent.name) || (code === 'undefined-name' && project.registers(absent.name));
}
