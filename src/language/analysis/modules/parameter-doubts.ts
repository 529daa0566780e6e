import type { Doubt } from '../../../core/diagnostic.ts';
import type { Module } from '../../../core/module.ts';
import type { Finding } from '../../schemas/schema-errors.ts';
import type { Analysis } from '../analysis.ts';
import { isAnsibleModule } from './ansible-modules.ts';

/** What Ansible's module accepts and quorate's module of that name does not: parameters, and `parameter=value`. */
const ONLY_IN_ANSIBLE: Readonly<Record<string, readonly string[]>> = {
  command: ['expand_argument_vars'],
  copy: ['mode=preserve'],
  fetch: ['validate_md5'],
  reboot: ['boot_time_command', 'search_paths'],
  stat: ['get_md5', 'get_selinux_context'],
  template: ['mode=preserve'],
};

/** True if Ansible's own code runs the module. */
export const isOfAnsible = (module: Module): boolean => module.kind === 'act' && module.isOfAnsible === true;

/** A wrong call of a module that Ansible has does no harm if it is skipped. quorate's other modules must be right anywhere. */
export function doubtOfCall(analysis: Analysis, module: Module): Doubt | undefined {
  return isOfAnsible(module) || isAnsibleModule(module.name) ? analysis.doubtOfTask : undefined;
}

/** Why a parameter that does not fit the schema of its module may be right all the same. */
export function doubtOfParameter(analysis: Analysis, module: Module, finding: Finding): Doubt | undefined {
  const { kind, key, span, hint } = finding;
  const value = span.source.text.slice(span.start, span.end).replaceAll(/['"]/g, '');
  const written = kind === 'invalid' ? `${key}=${value}` : key;
  if (Object.hasOwn(ONLY_IN_ANSIBLE, module.name) && ONLY_IN_ANSIBLE[module.name]?.includes(written ?? ''))
    return 'unsupported';
  // Lint knows one version of Ansible's modules, and later ones add choices. They hardly ever add a state.
  const mayBeNewer =
    isOfAnsible(module) && finding.keyword === 'enum' && key !== 'state' && !hint?.startsWith('did you mean');
  return mayBeNewer ? 'unproven' : doubtOfCall(analysis, module);
}
