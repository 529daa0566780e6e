import { readdir, stat } from 'node:fs/promises';
import { join, resolve } from 'node:path';
import process from 'node:process';
import { execa } from 'execa';
import { visibleLine } from '../../core/visible.ts';
import { modulesTestedAt, whyNotLoaded } from '../check-modules.ts';
import { exit, type Io } from '../io.ts';
import { whyDistrusted } from '../trust.ts';

/**
 * Implements `quorate test`: runs the tests of custom modules with Node's test runner, with `quorate` resolved to this
 * installation. It also fails if a run would not load one of the modules.
 */
export async function testCommand(io: Io, paths: readonly string[]): Promise<number> {
  const files: string[] = [];
  const moduleFiles = new Set<string>();
  for (const path of paths) {
    const found = await testsAt(io, path);
    if (found === undefined || found.length === 0) {
      const why = found ? `there is no test in ${path}` : `there is no file or folder ${path}`;
      io.err.write(`quorate: ${why}\n  → a test is a file NAME.test.ts; quorate new module NAME writes one\n`);
      return exit.usage;
    }
    const isFolder = !found.includes(path);
    const tested = await modulesTestedAt(io, path, isFolder);
    // Whoever names a test trusts the module that it imports.
    const distrusted = [...found, ...(isFolder ? tested : [])]
      .map(file => (file === path ? undefined : whyDistrusted(resolve(io.cwd, file))))
      .find(Boolean);
    if (distrusted !== undefined) {
      io.err.write(`quorate: the tests in ${path} are not run, because ${distrusted} [untrusted-file]\n`);
      io.err.write('  → if you trust them, name the files\n');
      return exit.usage;
    }
    files.push(...found);
    for (const file of tested) moduleFiles.add(file);
  }
  const preload = join(io.packageRoot, 'dist/resolve-api.js');
  const { exitCode } = await execa(process.execPath, [`--import=${preload}`, '--test', ...files], {
    cwd: io.cwd,
    stdio: 'inherit',
    reject: false,
  });
  let isLoadable = true;
  for (const file of moduleFiles) {
    const problem = await whyNotLoaded(io, file);
    if (!problem) continue;
    io.err.write(`quorate: ${visibleLine(problem.why)} [invalid-module]\n  → ${problem.hint}\n`);
    isLoadable = false;
  }
  return exitCode === 0 && isLoadable ? exit.done : exit.failed;
}

async function testsAt(io: Io, path: string): Promise<readonly string[] | undefined> {
  const there = await stat(resolve(io.cwd, path)).catch(() => undefined);
  if (!there?.isDirectory()) return there && [path];
  const entries = await readdir(resolve(io.cwd, path));
  return entries
    .filter(entry => /\.test\.[mc]?[jt]s$/.test(entry))
    .map(entry => join(path, entry))
    .sort();
}
