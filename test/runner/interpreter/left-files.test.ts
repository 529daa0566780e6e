import { expect, test } from 'vitest';
import { actModule, args, eventsOf, lit, loopOver, ref, runSteps, task } from '../../support/world.ts';

const saves = actModule(async host => ({ path: `/backup/${host.name}`, host: host.name }), {
  leaves: (_, on) => [
    { host: on, path: `/backup/${on}` },
    { host: on, path: '/backup/pruned' },
  ],
});
const hosts = ['a', 'b'];

test('the summary lists the files that the run left on disks, with their sizes if known', async () => {
  const { events, jobs } = await runSteps([task(saves), task(saves, { changedWhen: [lit(false)] })], {
    hosts,
    execute: async host => ({
      code: 1,
      stdout: host === 'a' ? '1200\t/backup/a\n' : '',
      stderr: 'du: cannot access',
      durationMs: 1,
    }),
  });
  expect(eventsOf(events, 'run-ended')[0]?.left).toEqual([{ host: 'a', path: '/backup/a', bytes: 1_228_800 }]);
  expect(jobs.map(({ host, job }) => `${host}: ${job.argv.join(' ')}`)).toEqual([
    'a: du -s -k -- /backup/a /backup/pruned',
    'b: du -s -k -- /backup/b /backup/pruned',
  ]);
});

test('the summary lists the files that each item of a loop left on disk', async () => {
  const module = actModule(async (_, { item }) => ({ path: `/backup/${item}` }), {
    leaves: result => [{ host: 'a', path: (result as { path: string }).path }],
  });
  const { jobs } = await runSteps([task(module, { args: args({ item: ref('item') }), loop: loopOver([1, 2]) })], {
    hosts: ['a'],
  });
  expect(jobs.map(({ job }) => job.argv.join(' '))).toEqual(['du -s -k -- /backup/1 /backup/2']);
});

test.each([
  ['in check mode', { options: { check: true } }, {}],
  ['if nothing was changed', {}, { changedWhen: [lit(false)] }],
  ['for a task with no_log', {}, { noLog: true }],
])('the summary lists no leftover files %s', async (_, more, kept) => {
  const { events, jobs } = await runSteps([task(saves, kept)], { hosts, ...more });
  expect([eventsOf(events, 'run-ended')[0]?.left, jobs]).toEqual([undefined, []]);
});
