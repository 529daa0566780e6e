// The analysis reports everything that quorate would refuse, but Ansible accepts much more. In an Ansible project, a
// finding therefore remains an error only if it is listed here as known to make Ansible fail.
import type { Code } from '../../core/codes.ts';
import { type Diagnostic, withDoubt } from '../../core/diagnostic.ts';
import { isAnsibleModule } from '../../language/analysis/modules/ansible-modules.ts';
import { isParseError, isSample } from './doubts.ts';
import { isMistypedVariable, isNearMiss } from './slips.ts';

type Proof = (finding: Diagnostic) => boolean;

const always: Proof = () => true;

const proofs: Partial<Record<Code, Proof>> = {
  // With any of these errors, Ansible cannot load the file.
  'unknown-keyword': always,
  'no-module': always,
  'several-modules': always,
  'include-loop': always,
  'empty-playbook': always,
  'invalid-inventory': always,
  'invalid-value': finding => finding.variant === 'structure' || isUnknownChoice(finding) || isOfOwnModule(finding),
  // A task that is surely reached needs something that does not exist.
  'file-not-found': ({ absent }) => absent?.kind !== 'role' && absent?.content === undefined,
  'unknown-handler': always,
  'unset-register': always,
  'unknown-parameter': always,
  'missing-parameter': always,
  'expression-syntax': finding => !isInFileOfVariables(finding),
  // These are errors only if the name is misspelled. Any other unknown name may be installed or defined where the
  // playbook runs.
  'unknown-module': isNearMiss,
  'unknown-filter': isNearMiss,
  'unknown-test': isNearMiss,
  'unknown-attribute': isNearMiss,
  'undefined-name': finding => finding.absent?.name === 'item' || isMistypedVariable(finding),
  // These errors concern features that only quorate has, so its own rules decide.
  'type-mismatch': isOfOwnModule,
  'invalid-module': always,
  'unknown-input': always,
  'missing-input': always,
  'invalid-input': always,
};

/**
 * Marks an error as uncertain unless Ansible is known to fail on it. `isFound` is true if the file was found by
 * scanning a folder, rather than named by the user.
 */
export function requireProof(finding: Diagnostic, isFound: boolean): Diagnostic {
  if (isParseError(finding)) return finding;
  const isMeantToRun = !(isFound && isSample(finding));
  if (isMeantToRun && proofs[finding.code]?.(finding)) return finding;
  const isMissing = ['file-not-found', 'unknown-module'].includes(finding.code) || finding.plugin !== undefined;
  return withDoubt(finding, isMissing ? 'not-checked' : 'unproven');
}

function isUnknownChoice(finding: Diagnostic): boolean {
  return isNearMiss(finding) || finding.variant === 'unknown-state' || finding.variant === 'unknown-meta';
}

function isOfOwnModule({ module }: Diagnostic): boolean {
  return module !== undefined && !isAnsibleModule(module);
}

/**
 * True if the finding is in a vars file. It may be harmless there, because Ansible evaluates a variable only if a task
 * uses it and nothing overrides it.
 */
function isInFileOfVariables({ span }: Diagnostic): boolean {
  return /(?:^|\/)(?:defaults|vars|group_vars|host_vars)[/.]/.test(span?.source.name ?? '');
}
