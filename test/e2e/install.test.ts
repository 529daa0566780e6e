// quorate as npm installs it from git into a project, with the machine's own Node and npm. full/install has the other routes.
import { chmod, mkdir, mkdtemp, readdir, readFile, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { parse } from 'yaml';
import { commitCheckout, inFolder } from '../support/checkout.ts';
import { projectRoot } from '../support/lab.ts';
import { SYSTEM_PATH } from '../support/system-path.ts';

const NOBODY = 65_534;
const folder = await realpath(await mkdtemp(join(tmpdir(), 'quorate-install-')));
const place = join(folder, 'a place');
const program = join(place, 'node_modules/.bin/quorate');
const quorate = (...words: string[]) =>
  inFolder(place)({ env: { QUORATE_STATE_DIR: join(place, 'state') } })`${program} ${words}`;

beforeAll(async () => {
  const clone = join(folder, 'clone');
  await commitCheckout(clone);
  await mkdir(place);
  await writeFile(join(place, 'package.json'), '{ "type": "module" }');
  await inFolder(place)`npm install --allow-git=all git+file://${clone}`;
  await rm(clone, { recursive: true });
}, 600_000);
afterAll(() => rm(folder, { recursive: true, force: true }));

test('the installed program runs on the Node in the PATH, and brings none', async () => {
  const { stdout } = await quorate('self-check');
  expect(stdout).toContain(`✔ Node.js ${process.version}\n`);
  expect(await readdir(join(place, 'node_modules/.bin'))).not.toContain('node');
});

test('the installed program tests a custom module, and lints and runs a playbook', async () => {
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

test('the CI job of the manual runs without root, in a checkout that everybody may write to', async () => {
  const page = await readFile(join(projectRoot, 'docs/lint.md'), 'utf8');
  const { script, artifacts } = parse(/<!-- job -->\n```yaml\n(.*?)```/s.exec(page)?.[1] ?? '').playbooks;
  const home = await mkdtemp(join(folder, 'home-'));
  const checkout = await mkdtemp(join(home, 'checkout-'));
  const isRoot = process.getuid?.() === 0;
  for (const path of [folder, place]) await chmod(path, 0o755);
  if (isRoot) await execa('chown', [`${NOBODY}`, home, checkout]);
  const asUser = execa(isRoot ? { uid: NOBODY, gid: NOBODY } : {});
  const { stdout } = await asUser(
    '/bin/sh',
    ['-ec', ['quorate new playbook restart', 'umask 0000', 'chmod -R a+w .', ...script].join('\n')],
    {
      cwd: checkout,
      extendEnv: false,
      env: { PATH: `${dirname(program)}:${SYSTEM_PATH}`, HOME: home, TMPDIR: home, CI_PROJECT_DIR: checkout },
    },
  );
  expect(stdout).toMatch(/3 files checked: 0 errors, 0 warnings[\s\S]*3 tests: 3 passed/);
  expect(await readFile(join(checkout, artifacts.reports.junit), 'utf8')).toContain('tests="3" failures="0"');
});
