// Lint's last resort against work that never ends or exhausts memory. A custom module causes that here, because other
// limits already cover YAML. The tests measure nothing: they wait for the finding, and their timeout only catches a
// hang.
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { noConfig } from '../../src/lint/config.ts';
import type { Settings } from '../../src/lint-driver/check.ts';
import { check, type LintLimits } from '../../src/lint-driver/limits.ts';
import { ioIn } from '../support/lint-command.ts';

const HANGS_MS = 180_000;
/** These limits move all work into the second process, where only the limit under test is reached. */
const LIMITS: LintLimits = {
  usualCharacters: 0,
  usualMs: HANGS_MS,
  fileMs: HANGS_MS,
  includedMs: 0,
  allMs: HANGS_MS,
  megabytes: 100,
};

let folder = '';
beforeEach(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-limits-'));
  await mkdir(join(folder, 'modules'));
  await writeFile(join(folder, 'sound.yml'), '- hosts: all\n  tasks:\n    - debug: { msg: hi }\n');
  await writeFile(join(folder, 'a.yml'), '- hosts: all\n  tasks:\n    - greedy: {}\n');
});
afterEach(() => rm(folder, { recursive: true, force: true }));

async function lintWith(work: string, limits: Partial<LintLimits>, paths = ['sound.yml', 'a.yml']) {
  const module = `import { defineModule, Type } from 'quorate';
export default defineModule({
  kind: 'observe',
  name: 'greedy', summary: 'Takes all.', description: '', params: Type.Object({}), returns: Type.Object({}), examples: [],
  lint: () => { ${work} return []; },
  foresees: false, observe: async () => ({}),
});
`;
  await writeFile(join(folder, 'modules/greedy.ts'), module);
  const modules = { trusted: ['modules'], named: [] };
  const settings: Settings = { config: noConfig, folder, modules, named: paths, texts: new Map() };
  const { io, said } = ioIn(folder);
  const { judged, files } = await check(io, paths, settings, { ...LIMITS, ...limits });
  return { findings: judged.map(({ finding }) => `${finding.message} [${finding.code}]`), files, said };
}

test.each<[string, string, Partial<LintLimits>, readonly unknown[]]>([
  ['nothing', '', {}, []],
  // On a busy machine, even the valid file may take this long.
  [
    'time',
    'for (;;);',
    { fileMs: 2000 },
    [expect.stringMatching(/^lint was stopped at \S+: it takes more than 2 s \[lint-limit\]$/)],
  ],
  [
    'time for all files',
    'for (;;);',
    { allMs: 6000 },
    [expect.stringMatching(/^lint was stopped at \S+: all files take more than 0.1 minutes \[lint-limit\]$/)],
  ],
  [
    'memory',
    'const all = []; for (;;) all.push(new Array(1_000_000).fill(0));',
    {},
    ['lint was stopped at a.yml: it takes more than 100 MiB of memory [lint-limit]'],
  ],
  [
    'memory in large allocations',
    'const all = []; for (;;) all.push(new Array(30_000_000));',
    {},
    ['lint was stopped at a.yml: it takes more than 100 MiB of memory [lint-limit]'],
  ],
])(
  'lint reports a finding if it exceeds its limit of %s',
  { timeout: HANGS_MS },
  async (_what, work, limits, findings) => {
    expect((await lintWith(work, limits)).findings).toEqual(findings);
  },
);

test('however many files exceed a limit, the others are checked', { timeout: HANGS_MS }, async () => {
  const greedy = ['a', 'b', 'c', 'd', 'e', 'f'].map(name => `${name}.yml`);
  for (const name of greedy) await writeFile(join(folder, name), '- hosts: all\n  tasks:\n    - greedy: {}\n');
  const work = 'const all = []; for (;;) all.push(new Array(30_000_000));';
  const { findings, files } = await lintWith(work, {}, [...greedy, 'sound.yml']);
  expect(findings).toEqual(greedy.map(name => expect.stringContaining(`stopped at ${name}`)));
  expect(files).toEqual(['sound.yml']);
});
