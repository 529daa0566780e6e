// `quorate test` with custom modules. It runs the built program, to which their imports of `quorate` resolve.
import { readFileSync } from 'node:fs';
import { execa } from 'execa';
import { describe, expect, test } from 'vitest';
import { PLATFORM_NAMES } from '../../src/core/cluster.ts';
import { project } from '../playbook-tests/project.ts';
import { builtProgram } from '../support/built-program.ts';
import { filesOfPage } from '../support/files-of-page.ts';

const page = filesOfPage(readFileSync('docs/writing-a-module.md', 'utf8'));
const { 'modules/etcd_key.ts': MODULE = '', 'modules/etcd_key.cases.ts': CASES = '' } = page;
const WRONG_CASES = CASES.replace("result: { value: 'on' }", "result: { value: 'south' }");

async function quorateTest(files: Readonly<Record<string, string>>, ...words: readonly string[]) {
  const { folder } = await project(files);
  const options = { cwd: folder, reject: false, all: true } as const;
  const { exitCode, all } = await execa(process.execPath, [builtProgram, 'test', ...words], options);
  return { exitCode, output: all };
}

const inFolder = (folder: string, cases = CASES) => ({
  [`${folder}/etcd_key.ts`]: MODULE,
  [`${folder}/etcd_key.cases.ts`]: cases,
});

test("the manual's module passes its cases, and its playbook passes on every platform", async () => {
  const count = PLATFORM_NAMES.length + 3;
  expect(await quorateTest(page, '--strict')).toEqual({
    exitCode: 0,
    output: expect.stringContaining(`${count} tests: ${count} passed`),
  });
});

describe('`quorate test` fails for a module case with a wrong expectation', () => {
  const pings = {
    'ping.yml': '- hosts: headnode\n  tasks: [ping: ]\n',
    'ping.test.yml': '- { name: pings, given: { members: 1 }, run: { playbook: ping.yml } }\n',
  };

  test.each([
    ['modules', []],
    ['modules', ['.']],
    ['modules', ['modules/etcd_key.ts']],
    ['modules', ['modules/etcd_key.cases.ts']],
    ['plays/modules', []],
  ])('in %s, with the paths %j', async (folder, paths) => {
    const { exitCode, output } = await quorateTest({ ...pings, ...inFolder(folder, WRONG_CASES) }, ...paths);
    expect(output).toMatch(/modules\/etcd_key\.cases\.ts\n {2}✘ leaves the right value alone.*south.*1 failed/s);
    expect(exitCode).toBe(4);
  });

  test('even if the Node test file beside it runs no cases, and JUnit names the case', async () => {
    const files = { ...inFolder('modules', WRONG_CASES), 'modules/etcd_key.test.ts': '' };
    expect(await quorateTest(files, '--format', 'junit')).toEqual({
      exitCode: 4,
      output: expect.stringMatching(/<testcase [^>]*name="leaves the right value alone"[^>]*>\s*<failure/),
    });
  });
});

test.each([
  ['no list of cases', inFolder('modules', CASES.replace('const cases', 'const all')), 'does not export a list'],
  ['a case without expectations', inFolder('modules', CASES.replace('expect:', 'expekt:')), 'case 1 of modules/'],
  ['no module of that name', { 'modules/etcd_kye.cases.ts': CASES }, 'there is no module etcd_kye beside'],
  [
    'a missing answer',
    inFolder('modules', CASES.replace("[put]: 'OK\\n'", '')),
    'no answer is written for node001: etcdctl put /site/mode <<< on',
  ],
])('`quorate test` reports %s as a failure, without a stack trace', async (_, files, message) => {
  const { exitCode, output } = await quorateTest(files);
  expect([exitCode, output]).toEqual([4, expect.stringContaining(message)]);
  expect(output).not.toMatch(/^\s+at /m);
});

test("`quorate test` ignores another program's cases, and shared cases that a test imports", async () => {
  const others = {
    'web/form.cases.ts': 'process.exit(9);\n',
    'modules/shared.cases.ts':
      "import type { ModuleCase } from 'quorate/testing';\nexport const some: ModuleCase[] = [];\n",
    'modules/all.test.ts': "import './shared.cases.ts';\n",
  };
  expect(await quorateTest({ ...inFolder('modules'), ...others })).toMatchObject({ exitCode: 0 });
});

test.each(['{ "type": "commonjs" }', '{}'])('a module and its helpers load without a warning beside %s', async text => {
  const files = {
    ...inFolder('modules'),
    'package.json': text,
    'modules/etcd_key.ts': `import '../lib/modern.js';\nimport '../lib/classic.js';\n${MODULE}`,
    'modules/etcd_key.test.ts': "import { test } from 'node:test';\ntest('passes', () => {});\n",
    'lib/modern.js': 'export const one = 1;\n',
    'lib/classic.js': 'module.exports = { two: 2 };\n',
  };
  const { exitCode, output } = await quorateTest(files);
  expect([exitCode, output]).toEqual([0, expect.not.stringContaining('Warning')]);
});
