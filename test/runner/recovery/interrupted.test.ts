// How a resume treats the tasks that an earlier process did not complete.
import { expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import { newClusterCache } from '../../../src/core/survey/cluster-cache.ts';
import { recoverJob } from '../../../src/runner/recovery/resume/recorded-job.ts';
import { resumedEvent, settleInterruptedChanges } from '../../../src/runner/recovery/resume/resume.ts';

const taskOn = (on: string, task = 'p0.t1') => ({ task, name: task, host: 'headnode', on, within: [] });

test('a task that has failed does not count as done', () => {
  const ended = ['changed', 'skipped', 'failed'].map(status => ({ where: taskOn('node001', status), status }));
  expect(resumedEvent({}, { begunAtMs: 0, ended, interrupted: [] }, {})).toMatchObject({
    done: 2,
    failed: [{ task: 'failed' }],
  });
});

test('only an unreachable host is blamed for an interrupted change that cannot be settled', async () => {
  const settle = (failure: Failure) =>
    settleInterruptedChanges({
      deps: { recordedRun: { interrupted: [{ where: taskOn('node001') }] } },
      connections: { to: () => Promise.reject(failure) },
    });
  await expect(settle(new Failure('unreachable', 'no route'))).rejects.toThrow('was interrupted there');
  const other = new Failure('command-failed', 'sudo needs a password');
  await expect(settle(other)).rejects.toBe(other);
});

test('the record of a job is not looked for on another host than the one that ran it', async () => {
  const connection = { recover: async () => 'never' };
  const connections = { to: async () => connection, clusterCache: newClusterCache() };
  const clock = { now: () => 0 };
  const connectionOptions = { connections, clock, ofTask: true, signal: new AbortController().signal };
  const interrupted = { where: taskOn('node001'), job: { id: 'job', directory: '/run/quorate' } };
  const outcomeOn = (on: string) => recoverJob(interrupted, { where: taskOn(on), connectionOptions });
  expect([await outcomeOn('node001'), await outcomeOn('node002')]).toEqual(['never', undefined]);
});
