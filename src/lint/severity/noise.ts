import type { Diagnostic } from '../../core/diagnostic.ts';
import { NAME_INVENTORY } from '../../language/hints/foreign-names.ts';
import type { Standing } from './doubts.ts';
import type { Project } from './project.ts';

/** True for a warning about something that this project probably does on purpose. */
export function isIntended(finding: Diagnostic, project: Project, standing: Standing): boolean {
  if (isAdviceOnStyle(finding)) return project.isForAnsible();
  if (['parallel-change', 'unchecked-delete', 'unguarded-stop'].includes(finding.code))
    return isUnrelatedToEtcd(finding, project);
  // Where modules are looked for depends on the playbook that uses the file.
  if (finding.absent?.kind === 'module') return standing !== 'playbook' && project.hasPath(`${finding.absent.name}.py`);
  return isLikelyInput(finding, project) || isSetElsewhere(finding, project, standing);
}

/** Powering off a host or mirroring a folder endangers no cluster in a project that has nothing to do with etcd. */
function isUnrelatedToEtcd({ span }: Diagnostic, project: Project): boolean {
  if (/etcd|cmsh|kube|rsync_dir/.test(span?.source.text ?? '')) return false;
  return project.isForAnsible() && !['etcd', 'etcdctl', 'cmsh', 'kubeadm'].some(word => project.repeats(word));
}

/** True for advice on style or on adopting quorate's features. Ansible projects have ansible-lint for that. */
function isAdviceOnStyle({ code, doubt, hint = '' }: Diagnostic): boolean {
  if (code === 'empty-playbook') return doubt === undefined;
  if (code === 'command-for-module') return !/^use (?:etcd|cmsh)/.test(hint);
  return code === 'boolean-string' || code === 'unmasked-secret';
}

/**
 * True if the rest of the project disproves the warning. Without an inventory, a variable counts as defined if any
 * project file sets it.
 */
export function isAnswered({ code, absent }: Diagnostic, project: Project): boolean {
  if (absent?.kind !== 'variable' || absent.name === 'item') return false;
  return project.defines(absent.name) || (code === 'undefined-name' && project.registers(absent.name));
}

const SECRET = /(?:^|_)(?:vault|pass|passwd|password|secret|token|key)(?:_|$)/i;

/**
 * True for an undefined variable that whoever runs the playbook probably supplies. A slip of the pen occurs once or
 * resembles a defined name, whereas an input is spelt alike in several places, or is a secret that is kept elsewhere.
 */
function isLikelyInput({ absent, hint }: Diagnostic, project: Project): boolean {
  if (hint !== NAME_INVENTORY || !absent || absent.name === 'item') return false;
  const { name } = absent;
  return project.isForAnsible() && (SECRET.test(name) || project.repeats(name)) && !project.definesSimilar(name);
}

/** True for a setting such as `become` that ansible.cfg, an inventory, or a play that lint does not see may provide. */
function isSetElsewhere({ absent }: Diagnostic, project: Project, standing: Standing): boolean {
  if (absent?.kind !== 'setting') return false;
  return standing !== 'playbook' || project.defines(absent.name) || project.defines(`ansible_${absent.name}`);
}
