import { readFile } from 'node:fs/promises';
import { resolve } from 'node:path';
import type { Diagnostic, Outcome } from '../../core/diagnostic.ts';
import type { Io } from '../../io/io.ts';
import { splitPattern } from '../../language/runtime/hosts/host-patterns.ts';

/**
 * Returns the patterns of `--limit`. `@FILE` stands for the patterns in the file, one or more per line, with comments
 * after `#`. The text of each file is added to `files`. Diagnostic: `file-not-found`.
 */
export async function readLimit(
  io: Io,
  limit: string | undefined,
  files: Map<string, string>,
): Promise<Outcome<readonly string[]>> {
  if (!limit?.includes('@')) return { value: limit === undefined ? [] : [limit], diagnostics: [] };
  const patterns: string[] = [];
  const diagnostics: Diagnostic[] = [];
  for (const part of splitPattern(limit)) {
    if (!part.startsWith('@')) {
      patterns.push(part);
      continue;
    }
    const path = part.slice(1);
    const text = await readFile(resolve(io.cwd, path), 'utf8').catch(() => undefined);
    const lines = (text ?? '').split('\n').flatMap(line => line.replace(/(?:^|\s)#.*/s, '').trim() || []);
    patterns.push(...lines);
    if (text !== undefined) files.set(path, text);
    if (lines.length > 0) continue;
    const code = text === undefined ? 'file-not-found' : 'no-hosts';
    const message = `--limit: ${text === undefined ? `there is no file ${path} that can be read` : `${path} names no hosts`}`;
    diagnostics.push({
      code,
      severity: 'error',
      message,
      hint: 'the file lists names, groups and patterns, one per line',
    });
  }
  return { value: patterns, diagnostics };
}
