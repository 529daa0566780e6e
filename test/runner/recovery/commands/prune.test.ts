// `runs prune` deletes the record of changes, so it says how much, and asks if somebody is there.
import { globSync } from 'node:fs';
import { expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { announce, GATE, playOn, projectWith, RUN } from './project.ts';

const PRUNE = 'runs prune --keep 0 --unfinished';

async function twoRuns() {
  const { type, folder } = await projectWith(playOn('web', [GATE]), { 'other.yml': playOn('web', [announce('a')]) });
  await type(RUN);
  await type('run other.yml -i hosts.ini');
  return { type, countRuns: () => globSync(`${folder}/state/runs/*`).length };
}

test.each([
  ['the answer yes', PRUNE, ['yes'], true],
  ['--yes', `${PRUNE} --yes`, [], false],
  ['no terminal', PRUNE, undefined, false],
])('with %s, it says how many runs it deletes, and deletes them', async (_, line, answers, asks) => {
  const { type, countRuns } = await twoRuns();
  const { exitCode, said } = await type(line, { answers });
  expect(said).toMatch(/^This deletes 2 runs \(1 unfinished\)/);
  expect([exitCode, said.includes('yes or no'), countRuns()]).toEqual([exit.done, asks, 0]);
});

test('after the answer no, it deletes nothing, and does not end with 0', async () => {
  const { type, countRuns } = await twoRuns();
  expect((await type(PRUNE, { answers: ['no'] })).exitCode).toBe(exit.refused);
  expect(countRuns()).toBe(2);
});

test('it does not ask if there is nothing to delete', async () => {
  const { type } = await twoRuns();
  expect(await type('runs prune', { answers: [] })).toMatchObject({ exitCode: exit.done, said: 'deleted 0 runs\n' });
});
