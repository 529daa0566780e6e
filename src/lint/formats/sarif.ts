import { type Code, codes } from '../../core/codes.ts';
import type { Diagnostic, Fix } from '../../core/diagnostic.ts';
import type { Span } from '../../core/source.ts';
import { fingerprint, fingerprintAt } from '../fingerprint.ts';
import type { JudgedFinding, LintReport, Suppression } from '../report.ts';
import { regionOf } from './region.ts';

type PathOf = LintReport['repositoryPath'];

/**
 * Formats findings as SARIF 2.1.0 (OASIS). GitHub rejects a file if a result has no location, so such findings become
 * notifications.
 */
export function asSarif({ version, judged, repositoryPath }: LintReport): string {
  const used = [...new Set(judged.map(({ finding }) => finding.code))].toSorted();
  const results = judged.flatMap(one => {
    const { code, span } = one.finding;
    return span ? { ruleId: code, ruleIndex: used.indexOf(code), ...result(one, span, repositoryPath) } : [];
  });
  const unplaced = judged.map(({ finding }) => finding).filter(({ span }) => !span);
  const invocation = {
    executionSuccessful: unplaced.every(({ severity }) => severity !== 'error'),
    toolExecutionNotifications: unplaced.map(finding => ({
      associatedRule: { id: finding.code, index: used.indexOf(finding.code) },
      level: finding.severity,
      message: messageWithHint(finding),
    })),
  };
  const run = {
    tool: { driver: { name: 'quorate', semanticVersion: version, rules: used.map(rule) } },
    invocations: [invocation],
    columnKind: 'utf16CodeUnits',
    results,
  };
  const log = { $schema: 'https://json.schemastore.org/sarif-2.1.0.json', version: '2.1.0', runs: [run] };
  return `${JSON.stringify(log, undefined, 2)}\n`;
}

/** Builds a SARIF message, in which single braces would mark a placeholder, and `[text](url)` a link (3.11.5, 3.11.6). */
function message(text: string): { readonly text: string } {
  const withoutLinks = text.includes('](') ? text.replaceAll(/[\\[\]]/g, '\\$&') : text;
  return { text: withoutLinks.replaceAll(/[{}]/g, '$&$&') };
}

const messageWithHint = (finding: Diagnostic) =>
  message(finding.hint === undefined ? finding.message : `${finding.message}\n${finding.hint}`);

function rule(code: Code) {
  const meaning = codes[code];
  return {
    id: code,
    shortDescription: message(meaning.replace(/(?<=\.) .*/s, '')),
    fullDescription: message(meaning),
    help: message(`${meaning} An example: quorate doc ${code}`),
  };
}

/** Builds the SARIF result for a finding. Undefined properties are dropped later by `JSON.stringify`. */
function result({ finding, suppressed }: JudgedFinding, span: Span, pathOf: PathOf) {
  return {
    level: finding.severity,
    message: messageWithHint(finding),
    locations: [{ physicalLocation: place(span, pathOf) }],
    partialFingerprints: {
      'quorate/v1': fingerprint(finding),
      'quorate/v2': fingerprintAt(pathOf(span.source.name), finding),
    },
    relatedLocations: finding.related?.map((related, id) => ({
      id,
      physicalLocation: place(related.span, pathOf),
      message: message(related.message),
    })),
    fixes: finding.fix && [fixOf(finding.fix, pathOf)],
    // Always set `suppressions`, because SARIF treats its absence as "unknown" rather than "not suppressed".
    suppressions: suppressed ? [suppression(suppressed)] : [],
  };
}

function suppression(suppressed: Suppression) {
  if (suppressed.kind === 'ignored') return { kind: 'inSource', justification: suppressed.reason };
  return { kind: 'external', justification: 'in the baseline' };
}

function fixOf({ span, replacement }: Fix, pathOf: PathOf) {
  const { artifactLocation, region } = place(span, pathOf);
  const replacements = [{ deletedRegion: region, insertedContent: { text: replacement } }];
  return { description: message(`write ${replacement}`), artifactChanges: [{ artifactLocation, replacements }] };
}

function place(span: Span, pathOf: PathOf) {
  const { line, column, endLine, endColumn } = regionOf(span);
  return {
    artifactLocation: { uri: uriOf(pathOf(span.source.name)) },
    region: { startLine: line, startColumn: column, endLine, endColumn },
  };
}

/** A relative URI reference for a relative path, otherwise a `file:` URI. */
function uriOf(path: string): string {
  const encoded = path.toWellFormed().split('/').map(encodeURIComponent).join('/');
  return path.startsWith('/') ? `file://${encoded}` : encoded;
}
