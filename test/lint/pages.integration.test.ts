// The pages about lint must match the real output. The CI files are run as their CI systems would run them.
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { delimiter, dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { condaPrefix } from '../../scripts/conda.ts';
import { configSchema } from '../../src/lint/config-schema.ts';
import { readConfig } from '../../src/lint/read-config.ts';
import { checker, plainSchema, schemaCompiler } from '../../src/sdk/custom/params.ts';
import { packageRoot, quorate } from '../support/lint-command.ts';

const folders: string[] = [];
afterAll(async () => {
  for (const folder of folders) await rm(folder, { recursive: true, force: true });
});

interface Block {
  readonly kind: string;
  readonly said: string;
  readonly text: string;
}

/** The blocks of a page that begin with `<!-- KIND: … -->`. */
async function blocksOf(page: string): Promise<readonly Block[]> {
  const text = await readFile(page, 'utf8');
  return [...text.matchAll(/^<!-- (\w+)(?:: (.*))? -->\n```\w*\n([\s\S]*?)^```$/gm)].map(([, kind, said, block]) => ({
    kind: kind ?? '',
    said: said ?? '',
    text: block ?? '',
  }));
}

interface Printed {
  readonly printed: string;
  readonly exitCode: number | undefined;
}

/** Runs a step in a shell as a CI system does, and returns its interleaved output. */
async function step(
  shell: readonly string[],
  script: string,
  cwd: string,
  env: Record<string, string>,
): Promise<Printed> {
  const path = [join(packageRoot, 'bin'), process.env.PATH].join(delimiter);
  // A single stream keeps the output in order.
  const [file = 'sh', ...argv] = [...shell, `exec 2>&1\n${script}`];
  const { stdout, exitCode } = await execa(file, argv, { cwd, env: { ...env, PATH: path }, reject: false });
  return { printed: stdout, exitCode };
}

const yamlOf = async (path: string) => parse(await readFile(join(packageRoot, path), 'utf8'));
const words = (said: string): readonly string[] => said.split(' ');

async function action(said: string, cwd: string): Promise<Printed> {
  const { inputs, runs } = await yamlOf('.github/actions/lint/action.yml');
  const given = new Map(words(said).map(word => [word.slice(0, word.indexOf('=')), word.slice(word.indexOf('=') + 1)]));
  expect(runs.steps[0]).toMatchObject({ uses: expect.stringContaining('setup-node'), with: { 'node-version': 26 } });
  const printed: string[] = [];
  let exitCode: number | undefined = 0;
  for (const { shell, env = {}, run } of runs.steps.filter(({ uses }) => !uses)) {
    expect(shell).toBe('bash');
    const fillHoles = Object.entries<string>(env).map(([name, value]) => {
      const input = /^\$\{\{ inputs\.([\w-]+) \}\}$/.exec(value)?.[1] ?? '';
      expect(inputs).toHaveProperty([input]);
      return [name, given.get(input) ?? inputs[input].default];
    });
    const path = join(packageRoot, '.github/actions/lint');
    const all = { ...Object.fromEntries(fillHoles), GITHUB_ACTION_PATH: path };
    const done = await step(['bash', '--noprofile', '--norc', '-eo', 'pipefail', '-c'], run, cwd, all);
    printed.push(done.printed);
    exitCode = done.exitCode;
    if (exitCode !== 0) break;
  }
  return { printed: printed.filter(Boolean).join('\n'), exitCode };
}

async function hook(said: string, cwd: string): Promise<Printed> {
  const [only, ...others] = await yamlOf('.pre-commit-hooks.yaml');
  expect(others).toEqual([]);
  expect(only).toMatchObject({ id: 'quorate-lint', language: 'system', args: ['.'], pass_filenames: false });
  // Otherwise it is skipped if a commit only changes a template or deletes a file.
  expect(only.always_run).toBe(true);
  return step(['sh', '-c'], `${only.entry} ${said}`, cwd, {});
}

async function gitlab(said: string, cwd: string): Promise<Printed> {
  const { 'quorate-lint': job } = await yamlOf('.gitlab/lint.yml');
  expect(job.artifacts.reports.codequality).toBe('quorate-code-quality.json');
  // A variable of a job overrides one at the top of the project's file.
  const variables = { QUORATE_PATHS: said, ...job.variables };
  return step(['bash', '-eo', 'pipefail', '-c'], job.script.join('\n'), cwd, variables);
}

async function run(said: string, cwd: string): Promise<Printed> {
  const { stdout, stderr, exitCode } = await quorate(words(said).slice(1), cwd);
  // Both streams appear on one screen, where the fixes or the patch come before the findings.
  const [, changes = '', count = ''] = /^([\s\S]*?)(\d+ files? checked: [\s\S]*)$/.exec(stdout) ?? [];
  return { printed: `${changes}${stderr}${count}`.trimEnd(), exitCode };
}

/** Wrong tasks, each with the place below the task and the words of the validator's first message. */
const WRONG_TASKS = [
  ['ping:\n      registr: answer', '', "'registr' was unexpected"],
  ['name: Nothing', '', 'A task has exactly one module.'],
  ['ping:\n      debug:', '', 'A task has exactly one module.'],
  ['include_procedure: add-membr', '.include_procedure', "'add-membr' is not one of ['add-member'"],
  ['include_procedure: add-member\n      inputs: { node: a, evn: true }', '.inputs', "'evn' was unexpected"],
  ['lineinfile:\n        path: /a\n        when: b', '.lineinfile.when', 'This is a keyword of the task'],
  ['systemd_check: { state: active }', '.systemd_check', "'unit' is a required property"],
  ['block:\n        - file: { path: /a, state: directry }', '.block[0].file.state', "'directry' is not one of"],
] as const;

/** Runs the manual's command on the wrong tasks, and on a sound playbook with a module in `library/`. */
async function expectUsefulMessages(command: string, folder: string): Promise<void> {
  const writePlay = (name: string, task: string) =>
    writeFile(join(folder, `plays/${name}.yml`), `- hosts: all\n  tasks:\n    - ${task}\n`);
  for (const name of ['library', 'plays']) await mkdir(join(folder, name));
  await writeFile(join(folder, 'library/rack_power.py'), '');
  await writeFile(join(folder, 'playbook.schema.json'), (await quorate(['schema'], folder)).stdout);
  await writePlay('site', 'debgu: { msg: hi }');
  await writePlay('sound', 'rack_power: { rack: 1 }');
  for (const [index, [task]] of WRONG_TASKS.entries()) await writePlay(`wrong-${index}`, task);

  const PATH = [join(condaPrefix('check-jsonschema'), 'bin'), process.env.PATH].join(delimiter);
  const { exitCode, stdout } = await execa('sh', ['-c', command], { cwd: folder, env: { PATH }, reject: false });
  const firstMessageOf = (name: string) => stdout.split('\n').find(line => line.includes(`plays/${name}.yml::`));
  expect(exitCode).toBe(1);
  expect(firstMessageOf('sound')).toBeUndefined();
  expect(firstMessageOf('site')).toMatch(/\$\[0\]\.tasks\[0\]: .*'debgu' was unexpected/);
  for (const [index, [, place, message]] of WRONG_TASKS.entries()) {
    expect(firstMessageOf(`wrong-${index}`)).toContain(`$[0].tasks[0]${place}: `);
    expect(firstMessageOf(`wrong-${index}`)).toContain(message);
  }
  expect(stdout).not.toContain('Best Match');
}

const runners = { action, run };
const isRunner = (kind: string): kind is keyof typeof runners => Object.hasOwn(runners, kind);

describe.each(['docs/lint.md', 'docs/reference/lint-settings.md'])('%s', async page => {
  const blocks = await blocksOf(page);
  const folder = await mkdtemp(join(tmpdir(), 'quorate-page-'));
  folders.push(folder);
  for (const { kind, said, text } of blocks) {
    if (kind !== 'file') continue;
    await mkdir(dirname(join(folder, said)), { recursive: true });
    await writeFile(join(folder, said), text);
  }

  // test/e2e/install.test.ts runs the job.
  test.for(blocks.filter(({ kind }) => !['file', 'job'].includes(kind)).map(block => [block.kind, block] as const))(
    'the block %s agrees with the real program',
    async ([kind, { said, text }], { skip }) => {
      if (isRunner(kind)) {
        const { printed, exitCode } = await runners[kind](said, folder);
        expect(`${printed}\n`).toBe(text);
        expect(exitCode).toBe(/[1-9]\d* errors?/.test(printed) ? 3 : 0);
      } else if (kind === 'validate') {
        skip(!existsSync(condaPrefix('check-jsonschema')) && process.env.CI !== 'true', 'check-jsonschema is missing');
        await expectUsefulMessages(text, folder);
      } else {
        expect(kind).toBe('config');
        const validate = checker(schemaCompiler().compile(plainSchema(configSchema)));
        expect(readConfig({ name: 'quorate.yml', text }, validate).diagnostics).toEqual([]);
        expect(Object.keys(parse(text))).toEqual(Object.keys(configSchema.properties));
      }
    },
  );
});

test('the GitHub action writes SARIF to the given path, without ignored findings', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-page-'));
  folders.push(folder);
  await writeFile(
    join(folder, 'a b.yml'),
    '- hosts: all\n  tasks:\n    - ping:\n      become: yes # quorate-ignore boolean-string: old\n',
  );
  const { printed, exitCode } = await action('sarif=out.sarif', folder);
  expect(printed).toBe('1 file checked: 0 errors, 0 warnings, 1 ignored');
  expect(exitCode).toBe(0);
  expect(JSON.parse(await readFile(join(folder, 'out.sarif'), 'utf8')).runs[0].results).toEqual([]);
  const unwritable = await action('sarif=out.sarif/below', folder);
  expect(unwritable).toEqual({ exitCode: 2, printed: expect.stringContaining('cannot be written') });
});

test('the GitHub action runs the tests only on request', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-page-'));
  folders.push(folder);
  await writeFile(join(folder, 'site.yml'), '- hosts: node001\n  tasks:\n    - ping:\n');
  await writeFile(
    join(folder, 'site.test.yml'),
    '- { name: a, run: { playbook: site.yml }, answers: [command: date] }\n',
  );
  expect(await action('paths=.', folder)).toEqual({ exitCode: 0, printed: '2 files checked: 0 errors, 0 warnings' });
  expect(await action('test=true', folder)).toEqual({
    exitCode: 4,
    printed: expect.stringContaining('never asked for'),
  });
  expect(await action('test=yes', folder)).toEqual({ exitCode: 2, printed: expect.stringContaining('true or false') });
});

test('the included GitLab job installs quorate as the page on installing says, and no example follows a branch', async () => {
  const page = await readFile('docs/reference/lint-settings.md', 'utf8');
  const examples = [...page.matchAll(/^```yaml\n(.*?)^```/gms)].map(([, yaml = '']) => parse(yaml));
  const jobs = examples.flatMap(example => example['quorate-lint'] ?? []);
  const installing = await readFile('docs/installing.md', 'utf8');
  expect(jobs).toHaveLength(1);
  for (const {
    before_script: [line],
  } of jobs)
    expect(installing).toContain(line.replace(/^\(cd \/tmp && (.*)git\+https[^)]+(.*)\)$/, '$1git+URL$2'));
  expect(page).not.toMatch(/(?:rev: |ref: |@)main/);
});

test('the GitLab job lints the paths that the project names, and by default everything', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-page-'));
  folders.push(folder);
  await writeFile(join(folder, 'sound.yml'), '- hosts: all\n  tasks:\n    - ping:\n');
  await writeFile(join(folder, 'broken.yml'), '- hosts: all\n  tasks:\n    - pnig:\n');
  expect((await gitlab('sound.yml', folder)).exitCode).toBe(0);
  expect((await gitlab('', folder)).printed).toContain('2 files checked: 1 error');
  const report = JSON.parse(await readFile(join(folder, 'quorate-code-quality.json'), 'utf8'));
  expect(report).toMatchObject([{ check_name: 'unknown-module', location: { path: 'broken.yml' } }]);
});

test('the GitLab job reads quorate.yml in a checkout that everybody may write to', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-page-'));
  folders.push(folder);
  await writeFile(join(folder, 'sound.yml'), '- hosts: all\n  tasks:\n    - ping:\n');
  await writeFile(join(folder, 'quorate.yml'), 'no_such_setting: true\n');
  await execa('chmod', ['-R', 'a+w', folder]);
  const { printed } = await gitlab('', folder);
  expect(printed).toContain('no_such_setting');
  expect(printed).not.toContain('untrusted-file');
});

test('the pre-commit hook lints the paths in its args', async () => {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-page-'));
  folders.push(folder);
  await writeFile(join(folder, 'broken.yml'), '- hosts: all\n  tasks:\n    - pnig:\n');
  expect(await hook('broken.yml', folder)).toEqual({ exitCode: 3, printed: expect.stringContaining('unknown-module') });
});
