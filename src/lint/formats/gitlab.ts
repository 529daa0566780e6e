import { fingerprintAt } from '../fingerprint.ts';
import type { LintReport } from '../report.ts';
import { uniqueNames } from './identity.ts';
import { regionOf } from './region.ts';

/**
 * Formats findings as a GitLab Code Quality report, which merge requests show inline
 * (docs.gitlab.com/ci/testing/code_quality). The format cannot represent ignored or baselined findings, so they are
 * omitted.
 */
export function asGitlab({ judged, repositoryPath }: LintReport): string {
  const unique = uniqueNames();
  const issues = judged.flatMap(({ finding, suppressed }) => {
    if (suppressed) return [];
    const { code, message, severity, span } = finding;
    const path = span ? repositoryPath(span.source.name) : 'quorate';
    return {
      description: message,
      check_name: code,
      fingerprint: unique(fingerprintAt(path, finding)),
      severity: severity === 'error' ? 'major' : 'minor',
      location: { path, lines: { begin: span ? regionOf(span).line : 1 } },
    };
  });
  return `${JSON.stringify(issues, undefined, 2)}\n`;
}
