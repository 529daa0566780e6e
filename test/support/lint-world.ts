import type { Diagnostic } from '../../src/core/diagnostic.ts';
import type { Source } from '../../src/core/source.ts';
import type { ReadOptions } from '../../src/language/analysis/analyze-playbook.ts';
import { applyIgnores } from '../../src/lint/ignores.ts';
import { lint } from '../../src/lint/lint.ts';
import type { JudgedFinding } from '../../src/lint/report.ts';
import { filesOf, foldersOf, modules, validators } from './playbook-world.ts';

/** Lints texts that are keyed by file name. By default it uses the stand-in modules. */
export function lintTexts(
  texts: Readonly<Record<string, string>>,
  world: Pick<ReadOptions, 'modules' | 'validators'> = { modules, validators },
): Promise<readonly Diagnostic[]> {
  const options = { readFile: filesOf(texts), varsFolders: foldersOf(texts), ...world };
  return lint(Object.keys(texts), options);
}

/** Like `lintTexts`, but applies the comments that suppress findings. */
export async function lintWithIgnores(texts: Readonly<Record<string, string>>): Promise<readonly JudgedFinding[]> {
  const sources = Object.entries(texts).map(([name, text]): Source => ({ name, text }));
  return applyIgnores(await lintTexts(texts), sources);
}
