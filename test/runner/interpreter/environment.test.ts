import { expect, test } from 'vitest';
import { readCommand } from '../../../src/host/read-command.ts';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  ends,
  guardOf,
  lit,
  observeModule,
  plan,
  play,
  promote,
  ref,
  task,
  world,
} from '../../support/world.ts';

const environment = [lit({ A: 'play', B: 'play' }), lit({ B: 'task', ETCDCTL_ENDPOINTS: 'elsewhere' })];
const look = readCommand(['cat', '/etc/hostname']);

async function jobsOf(...steps: Parameters<typeof play>[0]) {
  const outside = world({ options: { yes: true } });
  await run(plan(play(steps)), outside.deps);
  return outside.jobs.map(({ job }) => [job.argv[0], job.environment ?? {}]);
}

test("a module's commands get the environment of the play, overridden by the task's and then by the module's", async () => {
  const reads = observeModule(async probe => {
    await probe.read(look);
    return {};
  });
  const runs = actModule(async host => {
    await host.run(['one']);
    await host.run(['two'], { environment: { B: 'module' } });
    return {};
  });
  expect(await jobsOf(task(reads, { environment }), task(runs, { environment }), task(runs))).toEqual([
    ['cat', { A: 'play', B: 'task' }],
    ['one', { A: 'play', B: 'task' }],
    ['two', { A: 'play', B: 'module' }],
    ['one', {}],
    ['two', { B: 'module' }],
  ]);
});

test("etcdctl's variables reach only the commands that a playbook writes out", async () => {
  const writes = actModule(
    async host => {
      await host.run(['one']);
      return {};
    },
    { freeForm: 'cmd' },
  );
  expect(await jobsOf(task(writes, { environment }))).toEqual([
    ['one', { LC_ALL: '', A: 'play', B: 'task', ETCDCTL_ENDPOINTS: 'elsewhere' }],
  ]);
});

test.each([
  ['/usr/sbin:/sbin', '/usr/sbin:/sbin:/usr/bin:/bin'],
  ['/opt/bin:/usr/bin', '/opt/bin:/usr/bin:/bin'],
  ['/bin:/usr/bin:/opt/bin', '/bin:/usr/bin:/opt/bin'],
])("with the PATH %s, a module still finds the system's programs", async (given, PATH) => {
  const runs = actModule(async host => {
    await host.run(['one']);
    return {};
  });
  expect(await jobsOf(task(runs, { environment: [lit({ PATH: given })] }))).toEqual([['one', { PATH }]]);
});

test("a guard's commands do not get the task's environment", async () => {
  const guard = guardOf('safe');
  const outside = world({ guard, options: { yes: true } });
  const risky = actModule(async () => ({}), { guarded: true, risks: () => [promote] });
  await run(plan(play([task(risky, { environment })])), outside.deps);
  for (const { probe } of guard.contexts) await probe.read(look);
  expect(outside.jobs.map(({ job }) => job.environment)).toEqual(guard.contexts.map(() => undefined));
  expect(guard.contexts.length).toBeGreaterThan(0);
});

test('in check mode, a task ends as unknown if its environment depends on an unknown value', async () => {
  const outside = world({ options: { check: true } });
  const first = task(
    actModule(async () => ({})),
    { register: 'made' },
  );
  const second = task(
    observeModule(async () => ({})),
    { environment: [ref('made')] },
  );
  await run(plan(play([first, second])), outside.deps);
  expect(ends(outside.events)).toEqual(['acts@node001 unknown', 'looks@node001 unknown']);
});
