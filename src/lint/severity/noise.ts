// Some kinds of warning are usually noise in a project for Ansible. Those are shown only with evidence of a mistake.
import type { Code } from '../../core/codes.ts';
import type { Diagnostic } from '../../core/diagnostic.ts';
import { NAME_INVENTORY } from '../../language/hints/foreign-names.ts';
import type { FileUsage } from './doubts.ts';
import type { Project } from './project.ts';
import { isMistypedVariable, isNearMiss } from './slips.ts';

type FindingTest = (finding: Diagnostic, project: Project) => boolean;

const never: FindingTest = () => false;

const evidenceFor: Partial<Record<Code, FindingTest>> = {
  // The project supplies encrypted and missing content from outside, so there is nothing to correct. The summary still
  // counts these findings.
  'encrypted-value': never,
  'outside-file': never,
  'not-checked': never,
  'file-not-found': (finding, project) => !isSupplied(finding, project),
  // Style advice is left to ansible-lint.
  'boolean-string': never,
  'unmasked-secret': never,
  'empty-playbook': ({ doubt }) => doubt !== undefined,
  // Ansible does not have quorate's modules.
  'command-for-module': never,
  // These findings depend on values that lint can only guess.
  'undefined-name': isUnlikelyInput,
  'unknown-attribute': finding => finding.doubt === undefined || isNearMiss(finding),
  'type-mismatch': ({ doubt }) => doubt !== 'unproven',
  // These findings matter only if the playbook manages an etcd cluster.
  'parallel-change': concernsEtcd,
  'unchecked-delete': concernsEtcd,
  'unguarded-stop': concernsEtcd,
};

/** True for a warning about something that this project probably does on purpose. */
export function isIntended(finding: Diagnostic, project: Project, standing: FileUsage): boolean {
  if (isProvidedByCaller(finding, project, standing)) return true;
  return !hasEvidence(finding, project, standing) && project.isForAnsible();
}

function hasEvidence(finding: Diagnostic, project: Project, standing: FileUsage): boolean {
  if (finding.doubt === 'unsupported') return true;
  // Roles and collections that are not installed bring their own filters, tests and lookups.
  if (finding.plugin && !isNearMiss(finding)) return !project.hasDependencies();
  // Lint only guessed the kind of this file, and may have guessed wrong.
  if (standing === 'guess' && finding.doubt !== undefined) return isNearMiss(finding);
  return evidenceFor[finding.code]?.(finding, project) ?? true;
}

/** Matches the names of secrets, certificates, archives and packages, which are usually kept out of repositories. */
const NOT_COMMITTED =
  /secret|vault|credential|passw|private|\.(?:env|pem|crt|pub|p12|jks|zip|tar|t?gz|xz|bz2|rpm|deb|[jw]ar|iso|bin)$/i;

function isSupplied({ absent, variant }: Diagnostic, project: Project): boolean {
  if (absent === undefined) return false;
  // The project has the role, and sets the search path in a way that lint does not see.
  if (absent.kind === 'role') return project.hasPath(`${absent.name}/tasks`);
  return variant === 'expected-file' || (absent.content !== undefined && NOT_COMMITTED.test(absent.name));
}

function concernsEtcd({ span }: Diagnostic, project: Project): boolean {
  if (/etcd|cmsh|kube|rsync_dir/.test(span?.source.text ?? '')) return true;
  return ['etcd', 'etcdctl', 'cmsh', 'kubeadm'].some(word => project.repeats(word));
}

const SECRET = /(?:^|_)(?:vault|pass|passwd|password|secret|token|key)(?:_|$)/i;

/**
 * False for an undefined variable that is probably supplied at run time. A typo occurs only once or resembles a defined
 * name, whereas an input is spelled the same in several places, or is a secret that is kept elsewhere.
 */
function isUnlikelyInput(finding: Diagnostic, project: Project): boolean {
  const { absent, hint } = finding;
  if (absent === undefined || absent.name === 'item' || absent.isEvident || isMistypedVariable(finding)) return true;
  // If the user has named an inventory, every name that it lacks is of interest.
  if (hint === undefined) return true;
  if (hint === NAME_INVENTORY && project.definesSimilar(absent.name)) return true;
  return !SECRET.test(absent.name) && !project.repeats(absent.name);
}

/**
 * True if a missing module, or a setting such as `become`, may be provided by a play or configuration that lint cannot
 * see.
 */
function isProvidedByCaller({ absent }: Diagnostic, project: Project, standing: FileUsage): boolean {
  if (absent?.kind === 'module')
    return (
      standing !== 'playbook' &&
      [`${absent.name}.py`, `library/${absent.name}`, `modules/${absent.name}`].some(path => project.hasPath(path))
    );
  if (absent?.kind !== 'setting') return false;
  return standing !== 'playbook' || project.defines(absent.name) || project.defines(`ansible_${absent.name}`);
}

/**
 * True if the rest of the project disproves the warning. Without an inventory, a variable counts as defined if any
 * project file sets it.
 */
export function isDisproved({ code, absent }: Diagnostic, project: Project): boolean {
  if (absent?.kind !== 'variable' || absent.name === 'item') return false;
  if (absent.isEvident) return project.supplies(absent.name) || project.registers(absent.name);
  return project.defines(absent.name) || (code === 'undefined-name' && project.registers(absent.name));
}
