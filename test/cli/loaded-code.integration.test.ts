// A command initializes every file that it imports, directly or not, before it can begin.
import { build, type Metafile } from 'esbuild';
import { beforeAll, expect, test } from 'vitest';

let files: Metafile['inputs'];
beforeAll(async () => {
  const { metafile } = await build({
    entryPoints: ['src/entry/cli.ts'],
    bundle: true,
    packages: 'external',
    platform: 'node',
    format: 'esm',
    write: false,
    metafile: true,
  });
  files = metafile.inputs;
});

/** Returns each file and package that `entry` loads at once, with the chain of imports that leads to it. */
function loadedBy(entry: string): ReadonlyMap<string, string> {
  const chains = new Map([[entry, entry]]);
  for (const [file, chain] of chains)
    for (const { path, kind } of files[file]?.imports ?? [])
      if (kind !== 'dynamic-import' && !chains.has(path)) chains.set(path, `${chain} > ${path}`);
  return chains;
}

const MODULES = 'src/modules/index.ts';
const ANALYSIS = 'src/language/analysis/analyze-playbook.ts';
const INTERPRETER = 'src/runner/interpreter/steps/';
const DIAGNOSIS = 'src/diagnosis/look.ts';
const TEST_CLUSTERS = ['src/lab/', 'src/memory-cluster/'];

test.each<[string, readonly string[]]>([
  ['entry/cli', ['src/cli/commands/', 'src/language/', 'src/host/']],
  ['cli/commands/status', [MODULES, ANALYSIS, ...TEST_CLUSTERS]],
  ['cli/commands/inspect', [MODULES, ANALYSIS, INTERPRETER, DIAGNOSIS, ...TEST_CLUSTERS]],
  ['cli/commands/lint', [INTERPRETER, DIAGNOSIS, 'src/host/transports/ssh.ts', ...TEST_CLUSTERS]],
  ['cli/commands/run', [DIAGNOSIS, ...TEST_CLUSTERS]],
])('%s does not load %j', (entry, unneeded) => {
  const loaded = [...loadedBy(`src/${entry}.ts`)];
  expect(loaded.length).toBeGreaterThan(1);
  for (const start of unneeded) {
    expect(
      Object.keys(files).some(path => path.startsWith(start)),
      `${start} exists`,
    ).toBe(true);
    expect.soft(loaded.find(([path]) => path.startsWith(start))?.[1]).toBeUndefined();
  }
});
