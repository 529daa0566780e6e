// Writes JUnit XML for Jenkins and GitLab. Both lint and the playbook tests use it.
import { uniqueNames } from './identity.ts';

export interface JunitCase {
  readonly suite: string;
  readonly name: string;
  readonly outcome: 'failure' | 'skipped' | 'passed';
  /** The body of the test case, as XML. */
  readonly content: string;
  readonly seconds?: number;
}

export function junitDocument(name: string, suites: ReadonlyMap<string, readonly JunitCase[]>): string {
  const body = [...suites].map(([suite, cases]) => suiteText(suite, cases)).join('');
  const counted = countsText([...suites.values()].flat());
  return `<?xml version="1.0" encoding="UTF-8"?>\n<testsuites name=${quoted(name)} ${counted}>\n${body}</testsuites>\n`;
}

export const failureElement = (type: string, message: string, description: string): string =>
  `<failure type=${quoted(type)} message=${quoted(message)}>${escapeXml(description)}</failure>`;

export const skippedElement = (reason: string): string =>
  `<skipped message=${quoted(reason)}>${escapeXml(reason)}</skipped>`;

export const outputElement = (lines: readonly string[]): string =>
  lines.length === 0 ? '' : `<system-out>${escapeXml(lines.join('\n'))}</system-out>`;

const countOf = (cases: readonly JunitCase[], outcome: JunitCase['outcome']): number =>
  cases.filter(one => one.outcome === outcome).length;

const countsText = (cases: readonly JunitCase[]): string =>
  `tests="${cases.length}" failures="${countOf(cases, 'failure')}" errors="0"`;

function suiteText(suite: string, cases: readonly JunitCase[]): string {
  const unique = uniqueNames();
  const texts = cases.map(({ name, content, seconds }) => {
    const time = seconds === undefined ? '' : ` time="${seconds.toFixed(3)}"`;
    const open = `    <testcase name=${quoted(unique(name))} classname=${quoted(suite)}${time}`;
    return content === '' ? `${open}/>\n` : `${open}>\n      ${content}\n    </testcase>\n`;
  });
  const counted = `${countsText(cases)} skipped="${countOf(cases, 'skipped')}"`;
  return `  <testsuite name=${quoted(suite)} ${counted}>\n${texts.join('')}  </testsuite>\n`;
}

/** Characters that XML 1.0 does not allow, not even escaped: most control characters, and halves of surrogate pairs. */
const NOT_IN_XML = /[\u0000-\u0008\u000b\u000c\u000e-\u001f\ufffe\uffff]|\p{Surrogate}/gu;

function escapeXml(text: string): string {
  const plain = text
    .replaceAll(NOT_IN_XML, '\ufffd')
    .replaceAll('&', '&amp;')
    .replaceAll('<', '&lt;')
    .replaceAll('>', '&gt;');
  // Escape invisible characters, so that a person reading the file sees them while a parser still gets the original.
  return plain.replaceAll(
    /[\r\u007f-\u009f]|\p{Default_Ignorable_Code_Point}|\p{Cf}|[\u2028\u2029]/gu,
    found => `&#${found.codePointAt(0)};`,
  );
}

/** Quotes an XML attribute value. Newlines and tabs are escaped, because XML parsers would turn them into spaces. */
function quoted(text: string): string {
  const whole = escapeXml(text).replaceAll('"', '&quot;');
  return `"${whole.replaceAll('\t', '&#9;').replaceAll('\n', '&#10;').replaceAll('\r', '&#13;')}"`;
}
