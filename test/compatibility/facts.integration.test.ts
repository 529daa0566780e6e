// An edit can make a playbook gather facts, so a resume can meet that task without a record of it.
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { site } from '../support/cli.ts';

const playbook = (message: string, folder: string): string => `
- hosts: localhost
  tasks:
    - shell: echo once >> ${folder}/log
    - command: test -e ${folder}/gate
    - debug: { msg: "${message}" }
`;

test('gathering facts for the first time in a resume repeats no completed task, in this resume or the next', async () => {
  const here = await site();
  onTestFinished(() => here.remove());
  await here.write('site.yml', playbook('no facts', here.folder));
  expect(await here.quorate('run', 'site.yml')).toMatchObject({ exitCode: 4 });
  await here.write('site.yml', playbook('{{ ansible_hostname }}', here.folder));

  const resume = () => here.quorate('resume', '--yes', '--accept-changes');
  expect(await resume()).toMatchObject({ exitCode: 4, stdout: expect.stringContaining('Gathering Facts') });
  await writeFile(join(here.folder, 'gate'), '');
  expect(await resume()).toMatchObject({ exitCode: 0 });
  expect(await readFile(join(here.folder, 'log'), 'utf8')).toBe('once\n');
});
