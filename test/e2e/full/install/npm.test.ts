// The global installations with npm, which use the machine's own Node and npm.
import { mkdtemp, readFile, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest';
import { parse } from 'yaml';
import { registerLab } from '../../../../scripts/jobs/labs.ts';
import { commitCheckout, inFolder } from '../../../support/checkout.ts';
import { filesOfPage } from '../../../support/files-of-page.ts';
import { describeOnLab, projectRoot } from '../../../support/lab.ts';

const folder = await mkdtemp(join(tmpdir(), 'quorate-install-'));
const clone = join(folder, 'clone');
beforeAll(() => commitCheckout(clone));
afterAll(() => rm(folder, { recursive: true, force: true }));

test('a global installation from git, which npm cannot do, fails with a command that works', async () => {
  const place = await mkdtemp(join(folder, 'refused-'));
  const inPlace = inFolder(place)({ env: { npm_config_prefix: place } });
  const { failed, all } = await inPlace({ reject: false })`npm install --global --allow-git=all git+file://${clone}`;
  expect(failed).toBe(true);
  const [, advised = 'false'] = /→ pack it first: (.*)/.exec(all) ?? [];
  await inPlace`sh -c ${advised}`;
  expect((await inPlace`${join(place, 'bin/quorate')} --version`).stdout).toMatch(/^quorate \d/);
});

test("the manual's CI jobs and its hook work as they are written", async () => {
  const page = await readFile(join(projectRoot, 'docs/lint.md'), 'utf8');
  const yamlOf = (path: string) => parse(filesOfPage(page)[path] ?? '');
  const home = await mkdtemp(join(folder, 'home-'));
  const [, packing = 'false'] = /```sh\n(.*?)```/s.exec(page) ?? [];
  // Packing builds a clone, and the README's installation must begin with one that is not built.
  const ownClone = join(home, 'quorate');
  await commitCheckout(ownClone);
  await inFolder(ownClone)`sh -ec ${packing.replaceAll('~', home)}`;

  const { steps } = yamlOf('.github/workflows/playbooks.yml').jobs.playbooks;
  const [install, ...onGitHub] = steps.flatMap((step: { run?: string }) => step.run ?? []);
  const onGitLab = yamlOf('.gitlab-ci.yml').playbooks;
  expect(onGitLab.before_script).toEqual([install]);
  const inProject = inFolder(join(home, 'playbooks'))({
    env: { npm_config_prefix: home, CI_PROJECT_DIR: join(home, 'playbooks'), TMPDIR: home },
  });
  const type = (...lines: string[]) => inProject`sh -ec ${[`PATH=${home}/bin:$PATH`, ...lines].join('\n')}`;
  await type(install, 'quorate new playbook restart');
  for (const lines of [onGitHub, onGitLab.script])
    expect((await type(...lines)).all).toMatch(/3 files checked: 0 errors[\s\S]*3 tests: 3 passed/);
  const [hook] = yamlOf('.pre-commit-config.yaml').repos[0].hooks;
  expect((await type(hook.entry)).all).toContain('3 files checked: 0 errors');
});

describeOnLab("the README's installation", () => {
  test('has everything that a practice cluster and the shipped playbooks need', async () => {
    const [command = 'false'] = /^npm install .*/m.exec(await readFile(join(projectRoot, 'README.md'), 'utf8')) ?? [];
    const place = await mkdtemp(join(folder, 'a place '));
    await inFolder(clone)({ env: { npm_config_prefix: place } })`sh -ec ${command}`;
    await rm(clone, { recursive: true });

    const lab = (verb: string, ...words: string[]) =>
      inFolder(place)`${join(place, 'bin/quorate')} lab ${verb} --name e2e-install ${words}`;
    registerLab('e2e-install');
    onTestFinished(async () => void (await lab('down')));
    await lab('down');
    await lab('up', '--nodes', '1', '--members', '1');
    await lab('exec', 'headnode', '--', 'quorate', 'run', 'snapshot');
    expect((await lab('exec', 'headnode', '--', 'quorate', 'status')).stdout).toContain('1 voter, 0 learners');
  });
});
