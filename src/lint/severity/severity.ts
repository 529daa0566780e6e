import type { Code } from '../../core/codes.ts';
import type { Diagnostic } from '../../core/diagnostic.ts';

/**
 * Gives a finding that is in doubt its severity in lint. `strict` is the user's setting. Without one, a playbook that
 * declares params keeps the severities of a run, and in any other playbook a doubt makes a warning.
 */
export function withSeverity(finding: Diagnostic, strict: boolean | undefined, declaresParams: boolean): Diagnostic {
  const isMinor = finding.isMinor && !(strict ?? declaresParams);
  if (finding.doubt === undefined || (strict === undefined && declaresParams)) return { ...finding, isMinor };
  return { ...finding, isMinor, severity: strict ? 'error' : 'warning' };
}

/** Codes that say by themselves that something was not checked. */
const OF_NOT_CHECKED: readonly Code[] = ['outside-file', 'unread-module', 'encrypted-value', 'lint-limit'];

/** The code for the kind of doubt about a finding, if there is one. Comments and `rules` can name it, too. */
export function codeOfDoubt({ doubt }: Diagnostic): 'unsupported' | 'not-checked' | undefined {
  return doubt === 'unproven' ? undefined : doubt;
}

/** The code under which a finding is reported. An error keeps the specific code, as a run shows it. */
export function reportedCode(finding: Diagnostic): Code {
  const { code, severity } = finding;
  return severity === 'error' || OF_NOT_CHECKED.includes(code) ? code : (codeOfDoubt(finding) ?? code);
}

/** The finding as reports show it. */
export function asReported(finding: Diagnostic): Diagnostic {
  const code = reportedCode(finding);
  return code === finding.code ? finding : { ...finding, code, cause: finding.code };
}
