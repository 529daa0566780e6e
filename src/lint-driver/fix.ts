import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import { createTwoFilesPatch, FILE_HEADERS_ONLY } from 'diff';
import { positionOf, sourceText } from '../core/source.ts';
import type { Io } from '../io/io.ts';
import { replaceFile } from '../io/replace-file.ts';
import { type AppliedFix, applyFixes } from '../lint/fixes.ts';
import type { JudgedFinding } from '../lint/report.ts';
import type { CheckResult, Settings } from './check.ts';
import { check } from './limits.ts';

/**
 * The maximum number of fix rounds, since a fix can reveal further findings. Only a fix that causes its own finding
 * would need more.
 */
const MAX_ROUNDS = 10;

export interface FixResult {
  readonly checked: CheckResult;
  /** The applied fixes, one per line, or a patch. */
  readonly output: string;
  /** The reason why a file could not be written. The files before it were written. */
  readonly why?: string;
}

/**
 * Applies all fixes in the checked files, but not in files that they include, and repeats this until nothing is left to
 * fix. `dry` writes nothing.
 */
export async function fixAll(io: Io, paths: readonly string[], given: Settings, dry: boolean): Promise<FixResult> {
  const settings: Settings = { ...given, withPlans: true };
  const before = new Map<string, string>();
  const lines: string[] = [];
  let checked = await check(io, paths, settings);
  const known = checked.judged.filter(isKnown);
  for (let round = 0; round < MAX_ROUNDS; round += 1) {
    const changed = fixOnce(checked);
    if (changed.length === 0) break;
    for (const { file, after } of changed) settings.texts.set(resolve(io.cwd, file), after);
    const now = await check(io, paths, settings);
    const other = playbookWithChangedPlan(checked, now);
    if (other !== undefined) {
      for (const { file, text } of changed) settings.texts.set(resolve(io.cwd, file), text);
      lines.push(
        `not changed: with ${changed.flatMap(({ fixes }) => fixes).join(', ')}, ${other} would do something else`,
      );
      break;
    }
    for (const { file, text, fixes } of changed) {
      if (!before.has(file)) before.set(file, text);
      lines.push(...fixes);
    }
    checked = now;
  }
  const patches: string[] = [];
  for (const [file, text] of before) {
    const after = settings.texts.get(resolve(io.cwd, file)) ?? text;
    if (dry) patches.push(patch(file, text, after));
    else {
      const why = await replaceFile(io, file, (await byteOrderMarkOf(io, file)) + after);
      if (why !== undefined) return { checked, output: '', why: `${file} cannot be written: ${why}` };
    }
  }
  if (!dry && before.size > 0 && settings.baseline !== undefined && [...known, ...checked.judged].some(isKnown)) {
    const why = await rewriteBaseline(io, settings.baseline, known, checked);
    if (why !== undefined) return { checked, output: '', why: `${settings.baseline} cannot be written: ${why}` };
    checked = await check(io, paths, settings);
  }
  return { checked, output: dry ? patches.join('') : lines.map(line => `${line}\n`).join('') };
}

/** Returns the file's byte order mark, if any, which is stripped when the file is read for linting. */
async function byteOrderMarkOf(io: Io, file: string): Promise<string> {
  const text = await readFile(resolve(io.cwd, file), 'utf8').catch(() => '');
  return text.startsWith('\ufeff') ? '\ufeff' : '';
}

/**
 * Returns the playbook whose plan changed through a fix. A playbook that could not run before has no plan to compare.
 */
export function playbookWithChangedPlan(
  before: Pick<CheckResult, 'plans'>,
  now: Pick<CheckResult, 'plans'>,
): string | undefined {
  const plans = [...(before.plans ?? [])];
  return plans.find(([path, plan]) => now.plans?.get(path) !== plan)?.[0];
}

/** Returns true if the finding is in the baseline. */
const isKnown = ({ suppressed }: JudgedFinding): boolean => suppressed?.kind === 'baseline';

/**
 * Removes fixed findings from the baseline. Findings that were `known` stay known if only the text of their line has
 * changed.
 */
async function rewriteBaseline(
  io: Io,
  path: string,
  known: readonly JudgedFinding[],
  now: CheckResult,
): Promise<string | undefined> {
  const keyOf = ({ finding: { code, message, span } }: JudgedFinding): string =>
    JSON.stringify([code, message, span?.source.name]);
  const left = Map.groupBy(known, keyOf);
  for (const one of now.judged) if (isKnown(one)) left.get(keyOf(one))?.pop();
  const judged = now.judged.filter(one => isKnown(one) || (!one.suppressed && left.get(keyOf(one))?.pop()));
  const { saveBaseline } = await import('./baseline.ts');
  return (
    await saveBaseline(io, path, { ...now, judged: judged.map(({ finding }) => ({ finding })) }, { keepsRules: true })
  ).why;
}

function fixOnce({ judged, files }: CheckResult) {
  const open = judged.flatMap(({ finding, suppressed }) => (finding.fix && !suppressed ? [finding] : []));
  return [...Map.groupBy(open, ({ fix }) => fix?.span.source.name ?? '')].flatMap(([file, findings]) => {
    const text = findings[0]?.fix?.span.source.text ?? '';
    // Text that is not UTF-8 would be changed when it is written back.
    if (!files.includes(file) || text.includes('\ufffd')) return [];
    const { text: after, applied } = applyFixes(file, text, findings);
    return applied.length === 0 ? [] : [{ file, text, after, fixes: applied.map(describeFix) }];
  });
}

function patch(file: string, text: string, after: string): string {
  const options = { headerOptions: FILE_HEADERS_ONLY };
  return createTwoFilesPatch(`a/${file}`, `b/${file}`, text, after, undefined, undefined, options);
}

function describeFix({ finding, fix: { span, replacement } }: AppliedFix): string {
  const { line, column } = positionOf(span.source, span.start);
  const written = sourceText(span);
  return `fixed ${span.source.name}:${line}:${column}: ${written} → ${replacement} [${finding.code}]`;
}
