// Lint reports an error only if it is proven. The analysis already allows for branches that may not be taken. This file
// also allows for the playbook running in a different environment than the one that lint sees.
import { posix } from 'node:path';
import { type Diagnostic, type Doubt, withDoubt } from '../../core/diagnostic.ts';
import { otherEncryptionOf } from '../../language/syntax/vault.ts';
import type { Project } from './project.ts';
import { isNearMiss } from './slips.ts';

/**
 * How much lint knows about the way a file is used.
 * - `playbook`: all of its includes are resolved, as in a run.
 * - `role`: the main tasks of a role that no playbook uses. Its own files are known, but other roles are not.
 * - `part`: any other file of a role or project that nothing includes.
 * - `guess`: a file that the user did not name, and that only looks like tasks, variables or an inventory.
 */
export type FileUsage = 'playbook' | 'role' | 'part' | 'guess';

export interface FileContext {
  readonly standing: FileUsage;
  readonly project: Project | undefined;
  readonly isLintedRole: ((name: string) => boolean) | undefined;
  /** True if tasks were not read because their names are computed. */
  readonly hasUnfollowed: boolean;
  /** True if the file was found by scanning a folder, rather than named by the user. */
  readonly isFound: boolean;
  /** True if a missing file stays an error, so that its hint should say where it was looked for. */
  readonly isStrict: boolean;
}

/** Marks errors as unproven if the missing item may exist where the playbook runs. */
export function withDoubts(findings: readonly Diagnostic[], surroundings: FileContext): readonly Diagnostic[] {
  const doubted = findings.map(finding => withOwnDoubt(finding, surroundings));
  const lacksParts = doubted.some(({ code, absent, doubt }) => {
    const isPart = absent?.kind === 'role' || (absent?.kind === 'file' && /\.ya?ml$/.test(absent.name));
    return code === 'outside-file' || (isPart && (doubt !== undefined || surroundings.project?.isForAnsible()));
  });
  const all = lacksParts || surroundings.hasUnfollowed ? doubted.map(inViewOfMissingParts) : doubted;
  const isPlaceholder = (finding: Diagnostic): boolean =>
    finding.code === 'invalid-inventory'
      ? surroundings.standing === 'guess'
      : finding.absent !== undefined &&
        (isSample(finding) || (surroundings.standing === 'guess' && finding.absent.kind === 'file'));
  return all.map(finding =>
    finding.doubt && isPlaceholder(finding) && surroundings.isFound ? { ...finding, isMinor: true } : finding,
  );
}

const EXPECTED_FILE = 'it is probably elsewhere, or made later; it must be found where the playbook runs';

/** Matches a path on the machine that runs the playbook, as opposed to one in the project. */
const OF_MACHINE = /^[/~$]/;

/** Matches the file names of private keys, which are usually kept out of repositories. */
const PRIVATE_KEY = /(?:^|\/)id_(?:rsa|ecdsa|ed25519)$|\.key$/;

function withOwnDoubt(finding: Diagnostic, surroundings: FileContext): Diagnostic {
  const { absent, span, severity } = finding;
  const { project, isStrict, isLintedRole } = surroundings;
  if (absent?.kind === 'file' && !isStrict && isExpected(absent.name, span?.source.name ?? '', project)) {
    // The finding is minor for a file that is only copied from outside the project: it has no content to check, and
    // lint cannot expect it to exist.
    const isMinor = OF_MACHINE.test(absent.name) && finding.variant === 'sent-file';
    return { ...withDoubt(finding, 'not-checked'), variant: 'expected-file', hint: EXPECTED_FILE, isMinor };
  }
  if (absent?.kind === 'role' && (isLintedRole?.(absent.name) || isOwnRole(finding, project)))
    return { ...withDoubt(finding, 'not-checked'), isMinor: true };
  if (!isStrict && otherEncryptionOf(span?.source.text ?? '') === 'git-crypt')
    return { ...finding, doubt: 'not-checked', isMinor: true };
  if (severity === 'warning' || finding.doubt) return finding;
  const doubt = doubtOf(finding, surroundings);
  if (doubt) return withDoubt(finding, doubt);
  return surroundings.standing === 'guess' && !isParseError(finding) ? withDoubt(finding, 'unproven') : finding;
}

/**
 * Downgrades a finding that an unread role or file could explain. Such a file may define variables, handlers, modules
 * and plugins, and may use any name.
 */
function inViewOfMissingParts(finding: Diagnostic): Diagnostic {
  const { code, absent, plugin } = finding;
  if (isNearMiss(finding)) return finding;
  if (code === 'unused-name') return { ...finding, isMinor: true };
  if (absent?.kind === 'variable') return { ...withDoubt(finding, 'unproven'), isMinor: true };
  if (code === 'unknown-handler') return { ...withDoubt(finding, 'not-checked'), isMinor: true };
  const mayBeThere = absent?.kind === 'module' || plugin !== undefined;
  return mayBeThere ? withDoubt(finding, 'not-checked') : finding;
}

/** True if the finding means that the file cannot be read as YAML. Such a finding cannot be suppressed. */
export function isParseError({ code, severity, doubt }: Diagnostic): boolean {
  return severity === 'error' && !doubt && ['yaml-syntax', 'unquoted-expression', 'unreadable-file'].includes(code);
}

function doubtOf(finding: Diagnostic, { project, standing }: FileContext): Doubt | undefined {
  const { code, absent, plugin, span } = finding;
  // Ansible would run the project's module of that name, but quorate runs its own.
  if (finding.module !== undefined && project?.hasPath(`library/${finding.module}.py`)) return 'unsupported';
  if (absent?.kind === 'variable') {
    const isSet = project?.defines(absent.name) || (code !== 'unset-register' && project?.registers(absent.name));
    // Lint does not see the values that `-e` gives to ansible-playbook.
    const mayBeGiven =
      code === 'undefined-name' && absent.name !== 'item' && !isNearMiss(finding) && project?.isForAnsible();
    return isSet || mayBeGiven ? 'unproven' : undefined;
  }
  const name = absent?.kind === 'module' ? absent.name : plugin?.name;
  if (name !== undefined) {
    // Collections bring their own modules and plugins, and a script may build one.
    const mayBeInstalled = !isNearMiss(finding) && (project?.hasDependencies() || project?.mentions(name));
    return mayBeInstalled || project?.implements(name) ? 'not-checked' : undefined;
  }
  if (!absent) return undefined;
  const isLayoutKnown = standing === 'playbook' || (standing === 'role' && absent.kind === 'file');
  const mayBeInstalled = absent.kind === 'role' && mayBeInstalledRole(absent.name, span?.source.name ?? '', project);
  return !isLayoutKnown || mayBeInstalled ? 'not-checked' : undefined;
}

/**
 * True if a missing file is probably not a mistake: it belongs to the machine that runs the playbook, is added by
 * users, scripts or dependencies, or exists in another folder of the project.
 */
function isExpected(name: string, from: string, project: Project | undefined): boolean {
  if (OF_MACHINE.test(name) || PRIVATE_KEY.test(name)) return true;
  if (!project) return false;
  const isOfDependency =
    /(?:^|\/)(?:roles|collections|submodules|vendor|galaxy)\//.test(name) && project.hasDependencies();
  return isOfDependency || hasSignOf(name, from, project);
}

function mayBeInstalledRole(name: string, from: string, project: Project | undefined): boolean {
  // The name of a role from Galaxy is NAMESPACE.ROLE.
  if (/^\/|^[\w-]+\.[\w.-]+$/.test(name)) return true;
  if (!project) return false;
  return hasSignOf(name, from, project) || project.hasDependencies();
}

function hasSignOf(name: string, from: string, project: Project): boolean {
  const path = posix.normalize(name).replace(/^(?:\.\.\/)+|\/$/g, '');
  // The first folder can be the name under which the repository is cloned.
  const inClone = path.replace(/^[^/]+\/(?=.+\/)/, '');
  return project.hasPath(inClone) || project.mentions(posix.basename(path)) || project.expectsFile(name, from);
}

/**
 * True if a missing role is probably the project itself, whose files are checked separately. A role's tests and
 * examples refer to it by the name of the folder that it was cloned into. This does not apply to a role listed in a
 * requirements file.
 */
function isOwnRole({ variant, span, absent }: Diagnostic, project: Project | undefined): boolean {
  const isOfTests = /(?:^|\/)(?:tests?|examples?)\//.test(span?.source.name ?? '');
  const isLikeClone = absent?.name.startsWith('ansible-') === true;
  return (isOfTests || isLikeClone) && variant !== 'required-role' && project?.isRole() === true;
}

/** True if the finding is in a documentation or example file, which may leave things for the reader to fill in. */
export const isSample = ({ span }: Diagnostic): boolean =>
  /(?:^|\/)(?:docs?|examples?|samples?)\/|[._-](?:example|sample)\.ya?ml$/.test(span?.source.name ?? '');
