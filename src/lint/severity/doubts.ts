// An error needs proof. The analysis knows which branches may not be taken; this file adds what only lint must allow
// for, which is that the playbook may run in other surroundings than those that lint sees.
import { posix } from 'node:path';
import { type Absent, type Diagnostic, type Doubt, withDoubt } from '../../core/diagnostic.ts';
import { foldersAbove } from '../../language/syntax/project-plugins.ts';
import type { Project } from './project.ts';

/**
 * How much lint knows of the way in which a file is used.
 *
 * - `playbook`: everything that it includes is found from here, as in a run.
 * - `role`: the main tasks of a role that no playbook uses. Its own files are known, but other roles are not.
 * - `part`: any other part of a role or project that nothing includes.
 * - `guess`: a file that was not named, and that only looks like tasks, variables or an inventory.
 */
export type Standing = 'playbook' | 'role' | 'part' | 'guess';

export interface Surroundings {
  readonly standing: Standing;
  readonly project: Project | undefined;
  /** True if tasks were not read because their names are computed. */
  readonly hasUnfollowed: boolean;
}

/** Marks the errors of a file that are no proof, because what is missing may exist where the playbook runs. */
export function withDoubts(findings: readonly Diagnostic[], surroundings: Surroundings): readonly Diagnostic[] {
  const doubted = findings.map(finding => withOwnDoubt(finding, surroundings));
  const lacksParts = doubted.some(({ code, absent, doubt }) => {
    const isPart = absent?.kind === 'role' || (absent?.kind === 'file' && /\.ya?ml$/.test(absent.name));
    return code === 'outside-file' || (isPart && doubt !== undefined);
  });
  return lacksParts || surroundings.hasUnfollowed ? doubted.map(inViewOfMissingParts) : doubted;
}

/** Says that a missing file is probably no mistake. Warnings with this hint are shown as one. */
export const EXPECTED_FILE = 'it is not part of the repository; it must exist where the playbook runs';

function withOwnDoubt(finding: Diagnostic, surroundings: Surroundings): Diagnostic {
  const { absent, span, severity } = finding;
  if (absent?.kind === 'file' && isExpected(absent.name, span?.source.name ?? '', surroundings.project)) {
    return { ...withDoubt(finding, 'not-checked'), hint: EXPECTED_FILE };
  }
  if (severity === 'warning' || finding.doubt) return finding;
  const doubt = doubtOf(finding, surroundings);
  if (doubt) return withDoubt(finding, doubt);
  return surroundings.standing === 'guess' && !isParseError(finding) ? withDoubt(finding, 'unproven') : finding;
}

/** A role or a file that was not read may define variables, handlers, modules and plugins. */
function inViewOfMissingParts(finding: Diagnostic): Diagnostic {
  const { code, absent, plugin } = finding;
  if (isNearMiss(finding)) return finding;
  if (absent?.kind === 'variable') return { ...withDoubt(finding, 'unproven'), isMinor: true };
  const mayBeThere = code === 'unknown-handler' || absent?.kind === 'module' || plugin !== undefined;
  return mayBeThere ? withDoubt(finding, 'not-checked') : finding;
}

const isNearMiss = ({ hint = '' }: Diagnostic): boolean => /^(?:did you mean|it is a (?:test|filter))/.test(hint);

/** True if the file cannot be read as YAML. Nothing can accept such a finding. */
export function isParseError({ code, severity, doubt }: Diagnostic): boolean {
  return severity === 'error' && !doubt && ['yaml-syntax', 'unquoted-expression', 'unreadable-file'].includes(code);
}

function doubtOf(finding: Diagnostic, { project, standing }: Surroundings): Doubt | undefined {
  const { code, absent, plugin, span } = finding;
  if (absent?.kind === 'variable') {
    const isSet = project?.defines(absent.name) || (code !== 'unset-register' && project?.registers(absent.name));
    return isSet ? 'unproven' : undefined;
  }
  const name = absent?.kind === 'module' ? absent.name : plugin?.name;
  if (name !== undefined) {
    // Collections bring their own modules and plugins, and a script may build one.
    const mayBeInstalled = !isNearMiss(finding) && (project?.hasDependencies() || project?.mentions(name));
    return mayBeInstalled || project?.implements(name) ? 'not-checked' : undefined;
  }
  if (!absent) return undefined;
  const isLayoutKnown = standing === 'playbook' || (standing === 'role' && absent.kind === 'file');
  return !isLayoutKnown || mayBeElsewhere(absent, span?.source.name ?? '', project) ? 'not-checked' : undefined;
}

/** True for a file that belongs to the machine that runs the playbook, or that users, scripts or dependencies add. */
function isExpected(name: string, from: string, project: Project | undefined): boolean {
  if (/^[/~$]/.test(name)) return true;
  if (!project) return false;
  const isOfDependency = /(?:^|\/)(?:collections|submodules|vendor|galaxy)\//.test(name) && project.hasDependencies();
  return isOfDependency || project.expectsFile(name, from);
}

function mayBeElsewhere({ kind, name }: Absent, from: string, project: Project | undefined): boolean {
  // The name of a role from Galaxy is NAMESPACE.ROLE.
  if (kind === 'role' && /^\/|^[\w-]+\.[\w.-]+$/.test(name)) return true;
  if (!project) return false;
  const path = posix.normalize(name).replace(/^(?:\.\.\/)+|\/$/g, '');
  if (project.hasPath(path) || project.mentions(posix.basename(path))) return true;
  if (kind === 'file') return /(?:^|\/)roles\//.test(name) && project.hasDependencies();
  return project.hasDependencies() || project.expectsFile(name, from) || isTestOfRole(from, project);
}

/** A role's tests use it under the name of the folder into which it was cloned. */
function isTestOfRole(playbook: string, project: Project): boolean {
  return (
    foldersAbove(playbook).some(folder => /^tests?$/.test(posix.basename(folder))) && project.hasPath('tasks/main.yml')
  );
}
