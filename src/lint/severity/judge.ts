import type { Diagnostic } from '../../core/diagnostic.ts';
import type { AnalysisResult } from '../../language/analysis/analyze-playbook.ts';
import { EXPRESSION_ERROR_CODES } from '../../language/analysis/handled-failures.ts';
import { checkRules } from '../check-rules.ts';
import type { LintOptions } from '../options.ts';
import { type FileUsage, withDoubts } from './doubts.ts';
import { isIntended } from './noise.ts';
import { requireProof } from './proofs.ts';
import { withSeverity } from './severity.ts';
import { isNearMiss } from './slips.ts';

const INSTALL_MODULE = 'install the role or collection that has it, or check its spelling';

/** Decides the severity of what the analysis found, and adds the findings of the rules. */
export function judge(
  analyzed: AnalysisResult<unknown>,
  path: string,
  standing: FileUsage,
  options: LintOptions,
): readonly Diagnostic[] {
  const { diagnostics, isStrict = false, sequences, unfollowed = [] } = analyzed;
  const { project, strict, inventory, limited = work => work() } = options;
  const isFound = options.isFound?.(path) === true;
  return limited(() => {
    const doubted = withDoubts(diagnostics, {
      standing,
      isFound,
      project,
      isLintedRole: options.isLintedRole,
      hasUnfollowed: unfollowed.length > 0,
      isStrict: strict ?? isStrict,
    });
    // A playbook with params is written for quorate, wherever it lies.
    const isForAnsible = (): boolean => !isStrict && project?.isForAnsible() === true;
    const ofRules = sequences ? checkRules(sequences(), inventory, !doubted.some(distortsTasks), isForAnsible) : [];
    const advised = (finding: Diagnostic): Diagnostic =>
      finding.absent?.kind === 'module' && !isNearMiss(finding) && isForAnsible()
        ? { ...finding, hint: INSTALL_MODULE }
        : finding;
    const rated = (finding: Diagnostic): Diagnostic => withSeverity(advised(finding), strict, isStrict);
    if ((strict ?? isStrict) || !project) return [...doubted.map(rated), ...ofRules];
    const marked = (finding: Diagnostic): Diagnostic =>
      isIntended(finding, project, standing) ? { ...finding, isMinor: true } : finding;
    const proven = (finding: Diagnostic): Diagnostic =>
      finding.severity === 'error' && project.isForAnsible() ? requireProof(finding, isFound) : finding;
    return [...doubted.map(marked).map(proven).map(rated), ...ofRules.map(marked)];
  });
}

/** True for an error after which tasks or their parameters may be missing from the analysis. */
function distortsTasks({ severity, doubt, code }: Diagnostic): boolean {
  const isOfExpression = EXPRESSION_ERROR_CODES.some(one => one === code);
  return severity === 'error' && doubt === undefined && !isOfExpression;
}
