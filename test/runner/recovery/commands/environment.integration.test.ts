// A resume runs no command to compare a completed task, but notices a change of the environment in such a task too.
import { expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, printedOptions, printedResumes, projectWith, RUN } from './project.ts';

const LAST = announce('last');

async function failedRun(tasks, env = {}) {
  const project = await projectWith(playOn('web', tasks));
  const { exitCode, said } = await project.type(RUN, { env });
  expect(exitCode, said).toBe(exit.failed);
  return project;
}

const OF_COMMAND = "(lookup('pipe', 'echo {}') | from_json)";
const RELEASE = `{{ (${OF_COMMAND} | combine({'v': lookup('env', 'VERSION')})).v }}`;
const env = { VERSION: '2' };

test.each([
  ['parameters', announce(`version-${RELEASE}`)],
  ['hidden parameters', announce(`version-${RELEASE}`, 'no_log: true')],
  ['a condition', announce('version-2', `when: "not ${OF_COMMAND} and lookup('env', 'VERSION') == '2'"`)],
  ['a branch', announce("version-{{ lookup('env', 'VERSION') if lookup('pipe', 'echo on') == 'on' else 'none' }}")],
])('a changed variable stops the resume, if a completed task has read it in %s', async (_, task) => {
  const { type, repair } = await failedRun([task, GATE, LAST]);
  repair();
  const asked = await type('resume RUN', { env });
  expect(printedOptions(asked)).toEqual(['--accept-changes', '--accept-changes --from p0.t0']);
  expect(asked.said).toContain('the environment variable VERSION has changed');
  expect(announced(await type(printedResumes(asked)[1], { env }))).toEqual(['version-2', 'last']);
});

test('the first choice keeps the work of a task that has read another variable, also beside an edit', async () => {
  const tasks = [announce("by-{{ lookup('env', 'SUDO_USER') }}"), GATE, LAST];
  const { type, repair, write } = await failedRun(tasks, { SUDO_USER: 'one' });
  repair();
  await write('site.yml', playOn('web', [...tasks, announce('more')]));
  const colleague = { env: { SUDO_USER: 'two' } };
  const asked = await type('resume RUN', colleague);
  expect(asked.said).toContain('the environment variable SUDO_USER has changed');
  expect(announced(await type(printedResumes(asked)[0], colleague))).toEqual(['last', 'more']);
});

test('a lookup with another result is named', async () => {
  const { type, write } = await failedRun([
    announce("of-{{ query('fileglob', playbook_dir ~ '/*.rpm') | length }}"),
    GATE,
  ]);
  await write('new.rpm', '');
  const asked = await type('resume RUN');
  expect(asked.said).toContain("the value of query('fileglob', playbook_dir ~ '/*.rpm') has changed");
  expect(printedOptions(asked)[0]).toBe('--accept-changes');
});

test('a variable that only a later task reads asks nothing', async () => {
  const needsToken = `{ assert: { that: "lookup('env', 'TOKEN') != ''" } }`;
  const { type } = await failedRun([announce(`version-${RELEASE}`), needsToken, LAST], env);
  const resumed = await type('resume RUN', { env: { ...env, TOKEN: 'set' } });
  expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, ['last']]);
});

test('each value of a variable is asked about once', async () => {
  const { type } = await failedRun([announce(`version-${RELEASE}`), GATE]);
  expect((await type('resume RUN --accept-changes', { env })).exitCode).toBe(exit.failed);
  expect((await type('resume RUN', { env })).exitCode).toBe(exit.failed);
  expect((await type('resume RUN', { env: { VERSION: '3' } })).exitCode).toBe(exit.refused);
});

test('a changed variable asks nothing if the values are the same, although they have the time', async () => {
  const task = announce('year-{{ now().year }}', `when: "lookup('env', 'VERSION') != ''"`);
  const { type, repair } = await failedRun([task, GATE, LAST], { VERSION: '1' });
  repair();
  expect(announced(await type('resume RUN', { env }))).toEqual(['last']);
});

test('a part of a hidden value is not recorded as the name of a variable', async () => {
  const task = announce("key-{{ lookup('env', 'PASSWORD') | expandvars }}", 'no_log: true');
  const { type } = await projectWith(playOn('web', [task]));
  const { exitCode, said } = await type(`${RUN} --json`, { env: { PASSWORD: 'a$correct_horse' } });
  expect(exitCode).toBe(exit.done);
  expect(said).not.toContain('correct_horse');
});
