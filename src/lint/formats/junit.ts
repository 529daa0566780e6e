import type { Diagnostic } from '../../core/diagnostic.ts';
import { positionOf } from '../../core/source.ts';
import type { JudgedFinding, LintReport } from '../report.ts';
import { uniqueNames } from './identity.ts';

/** The suite for what belongs to no file. */
const GENERAL = 'quorate';

interface TestCase {
  readonly suite: string;
  readonly name: string;
  readonly outcome: 'failure' | 'skipped' | 'passed';
  /** XML. */
  readonly content: string;
}

/**
 * JUnit XML for Jenkins and GitLab, with one suite per file and one test case per finding. An error is a failure, a warning passes with its text as
 * output, and a suppressed finding is skipped. A file without findings has one passing case; too many warnings are one failing case.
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
      content: failure('max-warnings', excess, excess),
    });
  const bySuite = Map.groupBy(found, ({ suite }) => suite);
  const suites = [...new Set([...files.map(repositoryPath), ...bySuite.keys()])].map(suite => {
    const passed: TestCase = { suite, name: 'lint', outcome: 'passed', content: '' };
    return { suite, cases: bySuite.get(suite) ?? [passed] };
  });
  const body = suites.map(({ suite, cases }) => suiteText(suite, cases)).join('');
  const counted = countsText(suites.flatMap(({ cases }) => cases));
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name="quorate lint" ${counted}>\n${body}</testsuites>\n`;
}

const countOf = (cases: readonly TestCase[], outcome: TestCase['outcome']): number =>
  cases.filter(one => one.outcome === outcome).length;

const countsText = (cases: readonly TestCase[]): string =>
  `tests="${cases.length}" failures="${countOf(cases, 'failure')}" errors="0"`;

function suiteText(suite: string, cases: readonly TestCase[]): string {
  const unique = uniqueNames();
  const texts = cases.map(({ name, content }) => {
    const open = `    <testcase name=${quoted(unique(name))} classname=${quoted(suite)}`;
    return content === '' ? `${open}/>\n` : `${open}>\n      ${content}\n    </testcase>\n`;
  });
  const counted = `${countsText(cases)} skipped="${countOf(cases, 'skipped')}"`;
  return `  <testsuite name=${quoted(suite)} ${counted}>\n${texts.join('')}  </testsuite>\n`;
}

function caseOf({ finding, suppressed }: JudgedFinding, suite: string): TestCase {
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
      content: `<skipped message=${quoted(reason)}>${escaped(reason)}</skipped>`,
    };
  }
  const description = inFull(finding, at && `${suite}:${at}`);
  if (severity === 'error') return { suite, name, outcome: 'failure', content: failure(code, message, description) };
  return { suite, name, outcome: 'passed', content: `<system-out>${escaped(description)}</system-out>` };
}

const failure = (type: string, message: string, description: string): string =>
  `<failure type=${quoted(type)} message=${quoted(message)}>${escaped(description)}</failure>`;

function inFull({ severity, code, message, hint }: Diagnostic, place: string | undefined): string {
  return [`${severity}: ${message} [${code}]`, place, hint && `hint: ${hint}`].filter(Boolean).join('\n');
}

/** Characters that XML 1.0 does not allow, not even escaped: most control characters, and halves of surrogate pairs. */
const NOT_IN_XML = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|\p{Surrogate}/gu;

function escaped(text: string): string {
  const plain = text
    .replaceAll(NOT_IN_XML, '\ufffd')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
  // A parser gets the original character, but a person reading the file sees that it is there.
  return plain.replaceAll(
    /[\r\u007f-\u009f]|\p{Default_Ignorable_Code_Point}|\p{Cf}|[\u2028\u2029]/gu,
    found => `&#${found.codePointAt(0)};`,
  );
}

/** In attributes, XML parsers turn unescaped newlines and tabs into spaces. */
function quoted(text: string): string {
  const whole = escaped(text).replaceAll('"', '&quot;');
  return `"${whole.replaceAll('\t', '&#9;').replaceAll('\n', '&#10;').replaceAll('\r', '&#13;')}"`;
}
