// quorate as npm installs it from a clean clone, with the machine's own Node and npm. One route runs in CI, all in `npm run e2e:full`.
import { chmod, cp, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { describeOnLab, full, projectRoot, testInFull } from '../support/lab.ts';

interface Route {
  readonly title: string;
  /** Typed in a clean clone. `$PLACE` is a project, and also npm's global folder. */
  readonly command: string;
  /** From `$PLACE`. */
  readonly program: string;
}

const [ofReadme = 'false'] = /^npm install .*/m.exec(await readFile(join(projectRoot, 'README.md'), 'utf8')) ?? [];
const NOBODY = 65_534;
const IN_PROJECT = 'node_modules/.bin/quorate';
const routes: readonly Route[] = [
  {
    title: 'from git, into a project',
    command: 'url=git+file://$PWD; cd "$PLACE"; npm install "$url"',
    program: IN_PROJECT,
  },
  {
    title: 'packed, into a project',
    command: 'file=$PWD/$(npm pack --silent); cd "$PLACE"; npm install "$file"',
    program: IN_PROJECT,
  },
  { title: 'packed, globally, as the README says', command: ofReadme, program: 'bin/quorate' },
];

/** What the shell had before `npm test`: neither the checkout's Node, nor the settings that npm passes to scripts. */
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(npm_(?!config_)|npm_config_local_prefix|NODE$)/.test(name)),
  ),
  npm_config_prefer_offline: 'true',
  npm_config_audit: 'false',
  PATH: (process.env.PATH ?? '')
    .split(':')
    .filter(entry => !entry.includes('node_modules'))
    .join(':'),
};
const inFolder = (cwd: string) => execa({ cwd, env, extendEnv: false, stdin: 'ignore', all: true });

let folder = '';
let clone = '';
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-install-'));
  // With the changes that are not committed yet.
  clone = join(folder, 'clone');
  const list = async (...words: string[]) => (await inFolder(projectRoot)`git ls-files -z ${words}`).stdout.split('\0');
  const deleted = new Set(await list('--deleted'));
  for (const file of await list('--cached', '--others', '--exclude-standard'))
    if (!deleted.has(file)) await cp(join(projectRoot, file), join(clone, file), { verbatimSymlinks: true });
  await inFolder(clone)`git init --quiet`;
  await inFolder(clone)`git add --all`;
  await inFolder(clone)`git -c user.name=test -c user.email=test@localhost commit --quiet --no-gpg-sign --message all`;
});
afterAll(() => rm(folder, { recursive: true, force: true }));

describe.each(full ? routes : routes.slice(0, 1))('installed $title', ({ command, program }) => {
  let place = '';
  const quorate = (...words: string[]) =>
    inFolder(place)({ env: { QUORATE_STATE_DIR: join(place, 'state') } })`${join(place, program)} ${words}`;
  beforeAll(async () => {
    place = await realpath(await mkdtemp(join(folder, 'a place ')));
    await writeFile(join(place, 'package.json'), '{ "type": "module" }');
    const own = await mkdtemp(join(folder, 'clone-'));
    await inFolder(own)`git clone --quiet ${clone} .`;
    await inFolder(own)({ env: { PLACE: place, npm_config_prefix: place } })`sh -ec ${command}`;
    await rm(own, { recursive: true });
  }, 600_000);

  test('it runs on the Node that it brought', async () => {
    const { optionalDependencies } = JSON.parse(await readFile(join(projectRoot, 'package.json'), 'utf8'));
    const { stdout } = await quorate('self-check');
    expect(stdout).toContain(`✔ Node.js v${optionalDependencies[`node-linux-${process.arch}`]}\n`);
  });

  test('it lints and runs a playbook with a custom module', async () => {
    await quorate('new', 'module', 'greeting');
    await quorate('test');
    await writeFile(
      join(place, 'first.yml'),
      '- hosts: localhost\n  tasks:\n    - shell: echo hello > said\n      args: { chdir: "{{ playbook_dir }}" }\n',
    );
    expect((await quorate('lint', 'first.yml')).all).toContain('1 file checked: 0 errors');
    await quorate('run', 'first.yml');
    expect(await readFile(join(place, 'said'), 'utf8')).toBe('hello\n');
  });

  test('the CI job of the manual runs without root, on what `new playbook` writes', async () => {
    const page = await readFile(join(projectRoot, 'docs/lint/ci.md'), 'utf8');
    const { script, artifacts } = parse(/<!-- job -->\n```yaml\n(.*?)```/s.exec(page)?.[1] ?? '').playbooks;
    const home = await mkdtemp(join(folder, 'home-'));
    const isRoot = process.getuid?.() === 0;
    for (const path of [folder, place]) await chmod(path, 0o755);
    if (isRoot) await execa('chown', [`${NOBODY}`, home]);
    const asUser = execa(isRoot ? { uid: NOBODY, gid: NOBODY } : {});
    const { stdout } = await asUser('/bin/sh', ['-ec', ['quorate new playbook restart', ...script].join('\n')], {
      cwd: home,
      extendEnv: false,
      env: { PATH: `${dirname(join(place, program))}:/usr/bin:/bin`, HOME: home },
    });
    expect(stdout).toMatch(/3 files checked: 0 errors, 0 warnings[\s\S]*3 tests: 3 passed/);
    expect(await readFile(join(home, artifacts.reports.junit), 'utf8')).toContain('tests="3" failures="0"');
  });

  if (!full) return;
  describeOnLab('on a practice cluster', () => {
    const lab = (verb: string, ...words: string[]) => quorate('lab', verb, '--name', 'e2e-install', ...words);
    afterAll(() => lab('down'));

    test('it turns one member into three', async () => {
      await lab('down');
      await lab('up', '--nodes', '3', '--members', '1');
      const onHeadNode = (...words: string[]) => lab('exec', 'headnode', '--', 'quorate', ...words);
      await onHeadNode('run', 'extend-to-three', '-e', 'nodes=node00[1-3]', '-e', 'stable_for=1', '--yes');
      expect((await onHeadNode('status')).stdout).toContain('3 voters, 0 learners; quorum 2; fault tolerance 1');
    });
  });
});

testInFull('a global installation from git, which npm cannot do, fails with a command that works', async () => {
  const place = await mkdtemp(join(folder, 'refused-'));
  const inPlace = inFolder(place)({ env: { npm_config_prefix: place } });
  const { failed, all } = await inPlace({ reject: false })`npm install --global git+file://${clone}`;
  expect(failed).toBe(true);
  const [, advised = 'false'] = /→ pack it first: (.*)/.exec(all) ?? [];
  await inPlace`sh -c ${advised}`;
  expect((await inPlace`${join(place, 'bin/quorate')} --version`).stdout).toMatch(/^quorate \d/);
});
