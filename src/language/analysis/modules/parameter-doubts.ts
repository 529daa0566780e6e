import type { Doubt } from '../../../core/diagnostic.ts';
import type { Module } from '../../../core/module.ts';
import type { ModuleFinding } from '../../../core/modules/abilities.ts';
import { sourceText } from '../../../core/source.ts';
import type { SchemaViolation } from '../../schemas/schema-errors.ts';
import { withoutPrefix } from '../../syntax/prefix.ts';
import type { Analysis } from '../analysis.ts';
import { isAnsibleModule } from './ansible-modules.ts';

/**
 * The parameters and `parameter=value` pairs that an Ansible module accepts but quorate's module of the same name does
 * not.
 */
const ONLY_IN_ANSIBLE: Readonly<Record<string, readonly string[]>> = {
  command: ['expand_argument_vars'],
  reboot: ['boot_time_command', 'search_paths'],
  stat: ['get_md5', 'get_selinux_context'],
  // Ansible passes the parameters of `template` on to `copy`.
  template: ['checksum', 'decrypt', 'directory_mode', 'local_follow', 'remote_src'],
};

/** Ansible's versions of these modules ignore parameters that they do not know. */
const IGNORE_UNKNOWN: readonly string[] = ['fetch', 'script'];

/** The ansible-core modules whose `state` choices have been stable for years. */
const HAVE_SETTLED_STATES = /(?:^|\.)(?:apt\w*|yum\w*|dnf|pip|user|group|cron|lineinfile|blockinfile)$/;

/** Parameters that only Ansible needs. */
const FINE_IN_ANSIBLE: ReadonlyMap<string, readonly string[]> = new Map([
  ['service', ['sleep']],
  ['set_fact', ['cacheable']],
]);

export const parametersFineInAnsible = (module: string): readonly string[] =>
  FINE_IN_ANSIBLE.get(withoutPrefix(module)) ?? [];

/**
 * True if a rejected parameter may exist in a newer version of its collection. Collections gain parameters with every
 * release, and lint knows only the installed version.
 */
export function mayBeNewerParameter(module: Module, { undocumentedIn }: ModuleFinding): boolean {
  return isOfAnsible(module) && undocumentedIn?.startsWith('ansible.builtin.') === false;
}

/** True if Ansible's own code runs the module. */
export const isOfAnsible = (module: Module): boolean => module.kind === 'act' && module.isOfAnsible === true;

/**
 * An invalid call of an Ansible module is unproven if the task may be skipped. Calls of quorate's own modules must
 * always be valid.
 */
export function doubtOfCall(analysis: Analysis, module: Module): Doubt | undefined {
  return isOfAnsible(module) || isAnsibleModule(module.name) ? analysis.doubtOfTask : undefined;
}

/** Returns the reason why a parameter that violates its module's schema may still be correct, if there is one. */
export function doubtOfParameter(analysis: Analysis, module: Module, finding: SchemaViolation): Doubt | undefined {
  const { kind, key, span } = finding;
  const value = sourceText(span).replaceAll(/['"]/g, '');
  const written = kind === 'invalid' ? `${key}=${value}` : key;
  if (Object.hasOwn(ONLY_IN_ANSIBLE, module.name) && ONLY_IN_ANSIBLE[module.name]?.includes(written ?? ''))
    return 'unsupported';
  if (kind === 'unknown' && !isNearMiss(finding) && IGNORE_UNKNOWN.includes(module.name)) return 'unsupported';
  if (isAnsibleModule(module.name) && finding.flaw === 'line-break') return 'unsupported';
  // Ansible turns a list or a map into a string. That is hardly ever meant, but need not fail.
  if (isAnsibleModule(module.name) && finding.flaw === 'collection') return 'unproven';
  return mayBeNewerChoice(module, finding) ? 'unproven' : doubtOfCall(analysis, module);
}

/** True if a rejected value may be right, because lint knows one version of Ansible's modules and later ones add choices. */
export function mayBeNewerChoice(module: Module, finding: SchemaViolation): boolean {
  const isSettled = finding.key === 'state' && HAVE_SETTLED_STATES.test(module.name);
  return isOfAnsible(module) && finding.keyword === 'enum' && !isSettled && !isNearMiss(finding);
}

const isNearMiss = ({ hint }: SchemaViolation): boolean => typeof hint === 'object';
