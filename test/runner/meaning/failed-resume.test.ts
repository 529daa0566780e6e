// How a resume ends if it cannot finish the run.
import { expect, test } from 'vitest';
import { planOf, trial } from './trial.ts';

const CHANGE = { name: 'Gate', command: '/opt/change gate' };

test("a resume whose dry run fails undoes the run's earlier changes", async () => {
  const guarded = { systemd_service: { name: 'etcd', state: 'restarted' }, when: false };
  const tasks = [
    { block: [CHANGE], undo: [{ command: '/opt/change use undo' }] },
    guarded,
    { fail: { msg: 'on purpose' } },
  ];
  const plan = await planOf({ 'site.yml': [{ hosts: 'one', tasks }] });
  const { kills } = await trial(plan);
  const { changes } = await trial(plan, kills.at(-1));
  expect(changes.map(change => change.slice(2).join(' '))).toEqual(['gate', 'use undo']);
});

test('without a terminal, a resume ends although two hosts need a decision', async () => {
  const plan = await planOf({ 'site.yml': [{ hosts: 'one,two', tasks: [CHANGE] }] });
  const uninterrupted = await trial(plan);
  const journal = uninterrupted.journal.filter(({ type }) => type !== 'ended' && type !== 'run-ended');
  expect((await trial(plan, { ...uninterrupted, journal })).end.error.code).toBe('outcome-unknown');
});
