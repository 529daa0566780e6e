// quorate as npm installs it from a clean clone, with the machine's own Node and npm. One route runs in CI, all in `npm run e2e:full`.
import { cp, mkdtemp, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { describeOnLab, full, projectRoot, testInFull } from '../support/lab.ts';

interface Route {
  readonly title: string;
  readonly from: 'git' | 'pack';
  readonly flags: readonly string[];
  /** From the folder of the installation. */
  readonly program: string;
}

const LOCAL = { flags: [], program: 'node_modules/.bin/quorate' };
const GLOBAL = { flags: ['--global'], program: 'bin/quorate' };
const routes: readonly Route[] = [
  { title: 'from git, into a project', from: 'git', ...LOCAL },
  { title: 'packed, into a project', from: 'pack', ...LOCAL },
  { title: 'packed, globally', from: 'pack', ...GLOBAL },
];

/** What the shell had before `npm test`: neither the checkout's Node, nor the settings that npm passes to scripts. */
const env = {
  ...Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^(npm_(?!config_)|npm_config_local_prefix|NODE$)/.test(name)),
  ),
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

/** Packs a clone of its own, which is gone by the time that the package is installed. */
async function packed(): Promise<string> {
  const own = await mkdtemp(join(folder, 'pack-'));
  await inFolder(own)`git clone --quiet ${clone} .`;
  const { stdout: name } = await inFolder(own)`npm pack --silent --pack-destination ${folder}`;
  await rm(own, { recursive: true });
  return join(folder, name);
}

describe.each(full ? routes : routes.slice(0, 1))('installed $title', ({ from, flags, program }) => {
  let place = '';
  const quorate = (...words: string[]) =>
    inFolder(place)({ env: { QUORATE_STATE_DIR: join(place, 'state') } })`${join(place, program)} ${words}`;
  beforeAll(async () => {
    place = await realpath(await mkdtemp(join(folder, 'a place ')));
    const source = from === 'git' ? `git+file://${clone}` : await packed();
    await inFolder(place)`npm install --prefer-offline --no-audit --prefix ${place} ${flags} ${source}`;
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

  describeOnLab('on a practice cluster', () => {
    const lab = (verb: string, ...words: string[]) => quorate('lab', verb, '--name', 'e2e-install', ...words);
    afterAll(() => lab('down'));

    test('it turns one member into three', async () => {
      await lab('down');
      await lab('up', '--nodes', '3', '--members', '1');
      const onHeadNode = (...words: string[]) => lab('exec', 'headnode', '--', 'quorate', ...words);
      await onHeadNode('run', 'extend-to-three', '-e', 'nodes=node001,node002,node003', '-e', 'stable_for=1', '--yes');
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
