// The global set-up of the steps whose tests start programs. It makes a folder with links to the programs that
// scripts/programs.ts declares for the step, and to Debian's essential ones. use-declared-path.ts makes that the PATH, so a
// test that starts any other program fails on every machine, and not only on a new one.
import { existsSync } from 'node:fs';
import { chmod, mkdtemp, rm, symlink } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import type { TestProject } from 'vitest/node';
import { findProgram } from '../../scripts/find-program.ts';
import { isStepWithPrograms, NEEDS, type Step } from '../../scripts/programs.ts';

declare module 'vitest' {
  interface ProvidedContext {
    /** The folder with the links. It is absent on a system other than Debian, whose essential programs are not known. */
    declaredPrograms?: string;
  }
}

/** Every Debian has these, but they are links that no package lists. */
const ALTERNATIVES = { awk: '/usr/bin/mawk', which: '/usr/bin/which' };

export default async function makeDeclaredPath(project: TestProject): Promise<() => Promise<void>> {
  // Some tests run programs as another user, who may not be able to enter the checkout.
  const folder = await mkdtemp('/tmp/quorate-path-');
  await chmod(folder, 0o755);
  if (existsSync('/etc/debian_version')) {
    const programs = new Map([...(await essentialPrograms()), ...declaredPrograms(stepOf(project))]);
    await Promise.all([...programs].map(([name, path]) => symlink(path, join(folder, name))));
    project.provide('declaredPrograms', folder);
  }
  return () => rm(folder, { recursive: true });
}

function stepOf({ name }: TestProject): Step {
  if (name === 'record') return 'full';
  if (name === 'long') return 'integration';
  if (isStepWithPrograms(name)) return name;
  throw new Error(`scripts/programs.ts has no step ${name}`);
}

type Program = readonly [name: string, path: string];

async function essentialPrograms(): Promise<readonly Program[]> {
  const query = (...words: string[]) => execa('/usr/bin/dpkg-query', words, { lines: true });
  const { stdout: rows } = await query('--show', `--showformat=\${Essential} \${binary:Package}\n`);
  const packages = rows.flatMap(row => /^yes (.+)$/.exec(row)?.[1] ?? []);
  const { stdout: files } = await query('--listfiles', ...packages);
  const programs = files.filter(file => /^(\/usr)?\/s?bin\/[^/]+$/.test(file));
  return [...programs.map((path): Program => [basename(path), path]), ...Object.entries(ALTERNATIVES)];
}

function declaredPrograms(step: Step): readonly Program[] {
  return NEEDS[step].flatMap(need =>
    need.programs.flatMap((name): Program[] => {
      const path = findProgram(name, need);
      return path === undefined ? [] : [[name, path]];
    }),
  );
}
