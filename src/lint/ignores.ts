import { codes as allCodes } from '../core/codes.ts';
import type { Diagnostic } from '../core/diagnostic.ts';
import { positionOf, type Source, type Span } from '../core/source.ts';
import { didYouMean } from '../language/hints/did-you-mean.ts';
import { Findings } from '../language/syntax/findings.ts';
import { isCode } from './adjustable.ts';
import { commentsOf } from './comments.ts';
import { noqaComments } from './noqa.ts';
import { isRefused, type JudgedFinding, mayHideFindings } from './report.ts';
import { isParseError } from './severity/doubts.ts';
import { codeOfDoubt } from './severity/severity.ts';

const WORD = 'quorate-ignore';
const SYNTAX = 'write `# quorate-ignore CODE: reason`; separate several codes by commas';

/** One code in a `quorate-ignore` comment. */
interface Ignore {
  readonly code: string;
  readonly reason: string;
  readonly span: Span;
  readonly file: string;
  readonly lines: readonly [first: number, last: number];
}

/**
 * Applies `# quorate-ignore CODE: reason` and ansible-lint's `# noqa` comments. The former suppresses findings of that
 * code on its own line, or on the next line if it stands alone. `sources` are all YAML files that were read.
 *
 * A comment is reported as `invalid-ignore` if it has no reason, has an unknown code or targets a parse error. It is
 * reported as `unused-ignore` if it suppresses nothing, unless errors may hide other findings.
 */
export function applyIgnores(found: readonly Diagnostic[], sources: readonly Source[]): readonly JudgedFinding[] {
  const own = new Findings();
  const ignores = sources.flatMap(source => (source.text.includes(WORD) ? ignoresIn(source, own) : []));
  const byFile = Map.groupBy(ignores, ({ file }) => file);
  const noqaRuleFor = noqaComments(sources);
  const used = new Set<Ignore>();
  const judged = found.map((finding): JudgedFinding => {
    const ignore = ignoreFor(finding, byFile);
    if (ignore) used.add(ignore);
    if (isParseError(finding)) {
      const message = 'a file that cannot be parsed cannot be accepted';
      if (ignore) own.error('invalid-ignore', ignore.span, message, { hint: 'fix the file, and remove the comment' });
      return { finding };
    }
    const reason = ignore?.reason ?? noqaRuleFor(finding);
    return reason === undefined ? { finding } : { finding, suppressed: { kind: 'ignored', reason } };
  });
  if (!mayHideFindings(judged)) {
    for (const { code, span } of ignores.filter(ignore => !used.has(ignore)))
      own.warning('unused-ignore', span, `there is no \`${code}\` to ignore here`, { hint: 'remove the comment' });
  }
  return [...judged, ...own.diagnostics.map(finding => ({ finding }))];
}

function ignoreFor(finding: Diagnostic, byFile: ReadonlyMap<string, readonly Ignore[]>): Ignore | undefined {
  const { span } = finding;
  const ignores = span && byFile.get(span.source.name);
  if (!ignores) return undefined;
  const { line } = positionOf(span.source, span.start);
  const codes = [finding.code, codeOfDoubt(finding)];
  return ignores.find(
    ({ code, lines: [first, last] }) => line >= first && line <= last && codes.some(one => one === code),
  );
}

/**
 * Drops the findings that ignore comments suppress before a run, without reporting problems in the comments themselves.
 * Errors that make a run refuse the playbook are always kept. `files` maps file names to their contents.
 */
export function withoutIgnored(
  found: readonly Diagnostic[],
  files: ReadonlyMap<string, string>,
): readonly Diagnostic[] {
  const sources = [...files].map(([name, text]) => ({ name, text }));
  const suppressed = new Set(applyIgnores(found, sources).flatMap(one => (one.suppressed ? [one.finding] : [])));
  return found.filter(finding => isRefused(finding) || !suppressed.has(finding));
}

function ignoresIn(source: Source, own: Findings): readonly Ignore[] {
  return commentsOf(source).flatMap(({ text, start, lines }) => {
    const content = new RegExp(`^#+\\s*${WORD}(?![\\w-])(.*)$`).exec(text)?.[1];
    if (content === undefined) return [];
    const span = { source, start, end: start + text.length };
    const [, codes, reason] = /^\s*([\w-]+(?:\s*,\s*[\w-]+)*)\s*:\s*(\S.*)$/.exec(content) ?? [];
    if (codes === undefined || reason === undefined) {
      const problem = /^\s*[\w-]/.test(content) ? 'it has no reason' : 'it names no code';
      own.error('invalid-ignore', span, `this ignores nothing: ${problem}`, { hint: SYNTAX });
      return [];
    }
    return [...codes.matchAll(/[\w-]+/g)].flatMap(({ 0: code, index }) => {
      const from = start + text.indexOf(codes, text.indexOf(WORD) + WORD.length) + index;
      const place = { source, start: from, end: from + code.length };
      if (isCode(code)) return [{ code, reason: reason.trim(), span: place, file: source.name, lines }];
      const hint = didYouMean(code, Object.keys(allCodes)) ?? 'docs/reference/errors.md lists the codes';
      own.error('invalid-ignore', place, `there is no code \`${code}\``, { hint });
      return [];
    });
  });
}
