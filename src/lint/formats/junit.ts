import type { Diagnostic } from '../../core/diagnostic.ts';
import { positionOf } from '../../core/source.ts';
import type { JudgedFinding, LintReport } from '../report.ts';
import { failureElement, type JunitCase, junitDocument, outputElement, skippedElement } from './junit-xml.ts';

/** The name of the test suite for findings without a file. */
const GENERAL = 'quorate';

/**
 * JUnit XML for Jenkins and GitLab, with one suite per file and one test case per finding. An error is a failure, a
 * warning passes with its text as output, and a suppressed finding is skipped. A file without findings has one passing
 * case; too many warnings are one failing case.
 */
export function asJunit({ files, judged, excess, repositoryPath }: LintReport): string {
  const found = judged.map(one =>
    caseOf(one, one.finding.span ? repositoryPath(one.finding.span.source.name) : GENERAL),
  );
  if (excess !== undefined)
    found.push({
      suite: GENERAL,
      name: 'max-warnings',
      outcome: 'failure',
      content: failureElement('max-warnings', excess, excess),
    });
  const bySuite = Map.groupBy(found, ({ suite }) => suite);
  const suites = [...new Set([...files.map(repositoryPath), ...bySuite.keys()])].map(suite => {
    const passed: JunitCase = { suite, name: 'lint', outcome: 'passed', content: '' };
    return [suite, bySuite.get(suite) ?? [passed]] as const;
  });
  return junitDocument('quorate lint', new Map(suites));
}

function caseOf({ finding, suppressed }: JudgedFinding, suite: string): JunitCase {
  const { code, severity, message, span } = finding;
  const position = span && positionOf(span.source, span.start);
  const at = position && `${position.line}:${position.column}`;
  const name = at ? `${code} at ${at}` : code;
  if (suppressed) {
    const reason = suppressed.kind === 'ignored' ? `ignored: ${suppressed.reason}` : 'in the baseline';
    return {
      suite,
      name,
      outcome: 'skipped',
      content: skippedElement(reason),
    };
  }
  const description = inFull(finding, at && `${suite}:${at}`);
  if (severity === 'error')
    return { suite, name, outcome: 'failure', content: failureElement(code, message, description) };
  return { suite, name, outcome: 'passed', content: outputElement([description]) };
}

function inFull({ severity, code, message, hint }: Diagnostic, place: string | undefined): string {
  return [`${severity}: ${message} [${code}]`, place, hint && `hint: ${hint}`].filter(Boolean).join('\n');
}
