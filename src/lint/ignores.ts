import { currentCode } from '../compatibility/former-names.ts';
import type { Diagnostic } from '../core/diagnostic.ts';
import { positionOf, type Source, type Span } from '../core/source.ts';
import { didYouMean } from '../language/hints/did-you-mean.ts';
import { Findings } from '../language/syntax/findings.ts';
import { adjustableCodes, isCode } from './adjustable.ts';
import { commentsOf } from './comments.ts';
import { isRefused, type JudgedFinding } from './report.ts';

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
 * Applies `# quorate-ignore CODE: reason`: suppresses findings of that code on the comment's line, or on the next line if the comment has a line of its
 * own. `sources` are all YAML files that were read. Reports comments without a reason, with an unknown code, or with one that `run` refuses
 * (`invalid-ignore`). Reports comments with nothing to ignore (`unused-ignore`), unless errors may hide other findings.
 */
export function applyIgnores(found: readonly Diagnostic[], sources: Iterable<Source>): readonly JudgedFinding[] {
  const own = new Findings();
  const ignores = [...sources].flatMap(source => (source.text.includes(WORD) ? ignoresIn(source, own) : []));
  if (ignores.length === 0) return [...found, ...own.diagnostics].map(finding => ({ finding }));
  const byCode = Map.groupBy(ignores, ({ file, code }) => JSON.stringify([file, code]));
  const used = new Set<Ignore>();
  const judged = found.map((finding): JudgedFinding => {
    const { code, span } = finding;
    const alike = span && byCode.get(JSON.stringify([span.source.name, code]));
    const line = alike ? positionOf(span.source, span.start).line : 0;
    const ignore = alike?.find(({ lines: [first, last] }) => line >= first && line <= last);
    if (!ignore) return { finding };
    used.add(ignore);
    if (!isRefused(finding)) return { finding, suppressed: { kind: 'ignored', reason: ignore.reason } };
    own.error('invalid-ignore', ignore.span, `\`${ignore.code}\` cannot be ignored: \`run\` refuses it too`, {
      hint: 'fix the finding, and remove the comment',
    });
    return { finding };
  });
  if (!found.some(finding => isRefused(finding))) {
    for (const { code, span } of ignores.filter(ignore => !used.has(ignore)))
      own.warning('unused-ignore', span, `there is no \`${code}\` to ignore here`, { hint: 'remove the comment' });
  }
  return [...judged, ...own.diagnostics.map(finding => ({ finding }))];
}

/** The findings that no comment suppresses, without any about the comments themselves. `files` has the texts by their names. */
export function withoutIgnored(
  found: readonly Diagnostic[],
  files: ReadonlyMap<string, string>,
): readonly Diagnostic[] {
  const sources = [...files].map(([name, text]) => ({ name, text }));
  const suppressed = new Set(applyIgnores(found, sources).flatMap(one => (one.suppressed ? [one.finding] : [])));
  return found.filter(finding => !suppressed.has(finding));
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
    return [...codes.matchAll(/[\w-]+/g)].flatMap(({ 0: written, index }) => {
      const code = currentCode(written);
      const from = start + text.indexOf(codes, text.indexOf(WORD) + WORD.length) + index;
      const place = { source, start: from, end: from + written.length };
      if (isCode(code)) return [{ code, reason: reason.trim(), span: place, file: source.name, lines }];
      const hint =
        didYouMean(
          code,
          adjustableCodes.map(([known]) => known),
        ) ?? 'docs/reference/errors.md lists the codes';
      own.error('invalid-ignore', place, `there is no code \`${code}\``, { hint });
      return [];
    });
  });
}
