import { existsSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import type { Io } from '../io/io.ts';
import { replaceFile } from '../io/replace-file.ts';
import { readText } from '../io/text-file.ts';
import { applyBaseline, createBaseline, type RelativePath, readBaseline } from '../lint/baseline.ts';
import type { JudgedFinding } from '../lint/report.ts';
import { pathFrom } from './config.ts';

/** Opens a baseline, and finds which of its files were read or no longer exist. */
async function opened(io: Io, path: string, read: ReadonlySet<string>) {
  const text = readText(io)(path);
  if (text === undefined) return undefined;
  const { value } = readBaseline({ name: path, text });
  const checked = new Set<string>();
  for (const known of new Set(value?.entries.map(({ known }) => known.path))) {
    const whole = resolve(dirname(resolve(io.cwd, path)), known);
    if (read.has(whole) || !existsSync(whole)) checked.add(known);
  }
  return { value, checked };
}

const relativeTo =
  (io: Io, path: string): RelativePath =>
  name =>
    pathFrom(io, dirname(resolve(io.cwd, path)), name);

const noBaseline = (path: string) => ({
  message: `${path} is not a baseline`,
  hint: 'name another file with --baseline, or remove it and create a new one with `quorate lint --write-baseline`',
});

/**
 * Marks the findings that the baseline at `path` contains. `read` has the absolute paths of all files that were read.
 */
export async function markBaselineFindings(
  io: Io,
  path: string,
  judged: readonly JudgedFinding[],
  read: ReadonlySet<string>,
): Promise<readonly JudgedFinding[]> {
  const found = await opened(io, path, read);
  if (!found) {
    const message = `there is no baseline ${path} that can be read`;
    const hint = 'create one with `quorate lint --write-baseline`';
    return [...judged, { finding: { code: 'file-not-found', severity: 'error', message, hint } }];
  }
  const { value, checked } = found;
  // Do not quote the invalid baseline's lines, because its path could point to any file.
  if (!value) return [...judged, { finding: { code: 'invalid-config', severity: 'error', ...noBaseline(path) } }];
  return applyBaseline(judged, value, relativeTo(io, path), known => checked.has(known));
}

/**
 * Writes the open findings to the baseline, and keeps its entries for other files. `left` are findings that a baseline
 * can't contain. Never overwrites a file that is not a baseline. With `keepsRules`, newer rules stay exempt.
 */
export async function saveBaseline(
  io: Io,
  path: string,
  { judged, read }: { readonly judged: readonly JudgedFinding[]; readonly read: ReadonlySet<string> },
  { keepsRules = false } = {},
) {
  const before = await opened(io, path, read);
  const others = before?.value?.entries.flatMap(({ known }) => (before.checked.has(known.path) ? [] : [known]));
  const { text, count, left } = createBaseline(
    judged,
    relativeTo(io, path),
    others,
    keepsRules ? before?.value?.rules : undefined,
  );
  const isOther = before ? !before.value : existsSync(resolve(io.cwd, path));
  const why = isOther ? 'the file exists and is not a baseline' : await replaceFile(io, path, text);
  return { why, count, left };
}
