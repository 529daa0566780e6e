// Results and new folders are as under ansible-playbook. A sample of the combinations runs unless QUORATE_SWEEPS=all.
import { chmod, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, test } from 'vitest';
import { ansiblePlaybook, siteWithFakeSsh } from '../support/ansible-site.ts';
import { exhaustive } from '../support/sweeps.ts';
import { tasksThatCreateFolders, tasksWithResults } from './combinations.ts';

/** Runs every `step`th task with both programs. They write into the folders `theirs` and `ours`. */
async function runWithBoth(all: readonly object[], step: number) {
  const tasks = all.filter((_, index) => index % step === 1 % step);
  const here = await siteWithFakeSsh({
    'site.yml': JSON.stringify([{ hosts: 'all', gather_facts: false, tasks }]),
    'hosts.ini': 'here ansible_connection=local ansible_python_interpreter=/usr/bin/python3\n',
    'empty.yml': '[]\n',
    'keys/inner/key': 'text\n',
  });
  await chmod(join(here.folder, 'keys/inner'), 0o711);
  for (const out of ['theirs', 'ours']) await mkdir(join(here.folder, out));
  const argsFor = (out: string) => ['site.yml', '-i', 'hosts.ini', '-e', `out=${join(here.folder, out)}`];
  const theirs = await ansiblePlaybook(here, ...argsFor('theirs'));
  const ours = await here.quorate('run', ...argsFor('ours'));
  expect([theirs.exitCode, ours.exitCode], theirs.said + ours.said).toEqual([0, 0]);
  return { folder: here.folder, theirs: theirs.said, ours: ours.stdout };
}

test("skipped, failed, looped and rescued results have Ansible's keys and flags", async () => {
  const { theirs, ours } = await runWithBoth(tasksWithResults, exhaustive ? 1 : 3);
  const keysIn = (said: string) =>
    [...said.matchAll(/<<([^:<>]*): ([^<>]*)>>/g)].flatMap(([, name, keys]) =>
      keys.split(' ').map(key => `${name}: ${key}`),
    );
  const expected = keysIn(theirs).filter(key => !/invocation$|_ansible_/.test(key));
  const actual = new Set(keysIn(ours));
  expect(expected).toContain('is skipped alone: skip_reason');
  // The manual lists these two keys among the differences.
  const added = ['exception', 'false_condition'];
  const missing = expected.filter(key => !actual.has(key));
  expect(new Set(missing.map(key => key.replace(/.*[ .]/, ''))), missing.join('\n')).toEqual(new Set(added));
});

test('the file modules create folders with the same modes and owners as Ansible', async () => {
  const { folder } = await runWithBoth(tasksThatCreateFolders, exhaustive ? 1 : 4);
  const foldersIn = async (out: string) => {
    const { stdout } = await execa('find', [join(folder, out), '-type', 'd', '-printf', '%P %m %u:%g\n']);
    return stdout.split('\n').toSorted();
  };
  // Ansible ignores `directory_mode` for the folders that it copies on the host, as the manual says.
  const expected = (await foldersIn('theirs')).map(line =>
    line.replace(/^(copy-remote-\w+\.directory-mode\/\S*) \d+/, '$1 700'),
  );
  expect(expected.join()).toContain('copy-file.directory-mode/below 700');
  expect(await foldersIn('ours')).toEqual(expected);
});
