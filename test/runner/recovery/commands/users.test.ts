// Work that another user has done is other work, also if only the value of a variable has changed.
import { expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, printedOptions, printedResumes, projectWith, RUN } from './project.ts';

async function failedRun(keywords: string, variables: string) {
  const tasks = [announce('first', keywords), announce('second'), GATE, announce('last')];
  const project = await projectWith(playOn('web', tasks), { 'group_vars/all.yml': variables });
  const { exitCode, said } = await project.type(RUN);
  expect(exitCode, said).toBe(exit.failed);
  project.repair();
  return project;
}

const AS_ACCOUNT = 'become: true, become_user: "{{ account }}"';

test.each([
  ['become_user', AS_ACCOUNT, 'account: nobody', 'account: root'],
  ['become', 'become: "{{ is_admin }}"', 'is_admin: false', 'is_admin: true'],
  ['remote_user', 'remote_user: "{{ account }}"', 'account: nobody', 'account: root'],
  ['ansible_become_user', 'become: true', 'ansible_become_user: nobody', 'ansible_become_user: root'],
])('a resume asks if `%s` has another value for a completed task', async (_, keywords, before, after) => {
  const { type, write } = await failedRun(keywords, before);
  await write('group_vars/all.yml', after);
  const asked = await type('resume RUN');
  expect(printedOptions(asked)).toEqual(['--accept-changes --from p0.t0', '--accept-changes']);
  expect(announced(await type(printedResumes(asked)[0]))).toEqual(['first', 'second', 'last']);
});

test('it does not ask after an edit of another variable, nor once a task was kept', async () => {
  const { type, write } = await failedRun(AS_ACCOUNT, 'account: nobody');
  await write('group_vars/all.yml', 'account: nobody\nother: 1');
  await type('resume RUN --from p0.t0 --assume-done p0.t0', { stopAfter: /wall second/ });
  expect(announced(await type('resume RUN'))).toEqual(['last']);
});
