import { describe, expect, test } from 'vitest';
import { Unreachable } from '../../../src/core/failure.ts';
import type { BatchSize, Play, Step } from '../../../src/core/plan.ts';
import { batchesOf } from '../../../src/runner/interpreter/state/batch.ts';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  args,
  block,
  ends,
  eventsOf,
  expr,
  failModule,
  lit,
  loggingModule,
  observeModule,
  plan,
  play,
  ref,
  task,
  world,
} from '../../support/world.ts';

const four = ['a', 'b', 'c', 'd'];
const onlyOn = (...hosts: string[]) => expr(scope => hosts.includes(String(scope.get('inventory_hostname'))));
const down = observeModule(async probe => {
  throw new Unreachable(probe.name, 'gone');
});

async function runPlays(...plays: readonly Play[]) {
  const outside = world({ hosts: four });
  const { outcome } = await run(plan(...plays), outside.deps);
  const said = eventsOf(outside.events, 'run-ended')[0]?.error;
  return { outcome, said, events: outside.events };
}
const playOf = (steps: readonly Step[], more: Partial<Play> = {}) => play(steps, { hosts: four, ...more });

describe('serial', () => {
  const sizes = (...list: (number | string)[]): BatchSize[] =>
    list.map(size => (typeof size === 'number' ? { hosts: size } : { percent: Number.parseFloat(size) }));

  test.each([
    [sizes(1), ['a', 'b', 'c', 'd']],
    [sizes(3), ['abc', 'd']],
    [sizes(1, 2), ['a', 'bc', 'd']],
    [sizes('50%'), ['ab', 'cd']],
    [sizes('10%'), ['a', 'b', 'c', 'd']],
    [sizes(1, '100%'), ['a', 'bcd']],
    [sizes(9), ['abcd']],
  ])('%j splits the hosts into the expected batches', (serial, batches) => {
    expect(batchesOf(playOf([], { serial }), four).map(batch => batch.join(''))).toEqual(batches);
  });

  test('takes a batch through all tasks and its handlers before the next one begins', async () => {
    const log: string[] = [];
    const handlers = [task(loggingModule(log, 'h'), { id: 'h0' })];
    const steps = [
      task(
        actModule(async () => ({})),
        { notify: ['h0'] },
      ),
      task(loggingModule(log, 't')),
    ];
    const { events } = await runPlays(playOf(steps, { serial: [{ hosts: 2 }], handlers }));
    expect(log).toEqual(['t@a', 't@b', 'h@a', 'h@b', 't@c', 't@d', 'h@c', 'h@d']);
    expect(eventsOf(events, 'play-started').map(({ hosts }) => hosts.join(''))).toEqual(['ab', 'cd']);
  });

  test.each([
    ['failed', failModule],
    ['unreachable', down],
  ])('starts no further batch or play if all hosts of a batch drop out (%s)', async (outcome, module) => {
    const log: string[] = [];
    const steps = [task(module, { when: [onlyOn('a', 'b')] }), task(loggingModule(log, 't'))];
    const ended = await runPlays(
      playOf(steps, { serial: [{ hosts: 2 }] }),
      play([task(loggingModule(log, 'next'))], { id: 'p1', hosts: ['d'] }),
    );
    expect([ended.outcome, ended.said?.code, log]).toEqual([outcome, 'too-many-failed', []]);
    expect(ended.said?.message).toMatch(/^a, b: 2 of 2 hosts failed, and no host of the batch is left/);
  });

  test('continues with the next batch if only some hosts of a batch fail', async () => {
    const log: string[] = [];
    const steps = [task(failModule, { when: [onlyOn('a')] }), task(loggingModule(log, 't'))];
    expect((await runPlays(playOf(steps, { serial: [{ hosts: 2 }] }))).outcome).toBe('failed');
    expect(log).toEqual(['t@b', 't@c', 't@d']);
  });
});

describe('max_fail_percentage and any_errors_fatal', () => {
  test.each([
    ['one of four fails with a limit of 0%', 0, ['a'], []],
    ['one of four fails with a limit of 25%', 25, ['a'], ['b', 'c', 'd']],
    ['two of four fail with a limit of 25%', 25, ['a', 'b'], []],
  ])('decide whether the remaining hosts continue: %s', async (_, maxFailPercentage, failing, going) => {
    for (const module of [failModule, down]) {
      const log: string[] = [];
      const steps = [task(module, { when: [onlyOn(...failing)] }), task(loggingModule(log, 't'))];
      const ended = await runPlays(playOf(steps, { maxFailPercentage }));
      expect(log).toEqual(going.map(host => `t@${host}`));
      expect(ended.outcome).toBe(module === failModule ? 'failed' : 'unreachable');
      expect(ended.said?.code === 'too-many-failed').toBe(going.length === 0);
    }
  });

  test('ignored and rescued failures do not count, and `always` still runs when the limit is exceeded', async () => {
    const log: string[] = [];
    const some = { when: [onlyOn('a')] };
    const steps = [
      task(failModule, { ...some, ignoreErrors: lit(true) }),
      block([block([task(failModule, some)])], { rescue: [task(loggingModule(log, 'rescue'))] }),
      block([task(failModule, { when: [onlyOn('b')] }), task(loggingModule(log, 'unreached'))], {
        always: [task(loggingModule(log, 'always'))],
      }),
      task(loggingModule(log, 'unreached')),
    ];
    expect((await runPlays(playOf(steps, { maxFailPercentage: 0 }))).outcome).toBe('failed');
    expect(log).toEqual(['rescue@a', ...four.map(host => `always@${host}`)]);
  });

  test('a host that cannot be reached is not rescued, so it counts', async () => {
    const log: string[] = [];
    const steps = [
      block([task(down, { when: [onlyOn('a')] }), task(loggingModule(log, 'unreached'))], {
        rescue: [task(loggingModule(log, 'r'))],
      }),
    ];
    expect((await runPlays(playOf(steps, { maxFailPercentage: 0 }))).outcome).toBe('unreachable');
    expect(log).toEqual([]);
  });
});

describe('run_once', () => {
  const counting = (log: string[]) =>
    actModule(async host => {
      log.push(host.name);
      return { stdout: `from ${host.name}` };
    });
  const tells = (log: string[]) =>
    observeModule(async (probe, params) => {
      log.push(`${probe.name} ${params.of}`);
      return {};
    });

  test.each([
    ['without serial', {}, ['a'], ['a from a', 'b from a', 'c from a', 'd from a']],
    ['with serial', { serial: [{ hosts: 2 }] }, ['a', 'c'], ['a from a', 'b from a', 'c from c', 'd from c']],
  ])(
    'runs the task on the first host of each batch, and registers the result on all (%s)',
    async (_, more, ...wanted) => {
      const log: string[] = [];
      const told: string[] = [];
      const steps = [
        task(counting(log), { runOnce: lit(true), register: 'it' }),
        task(tells(told), { args: args({ of: ref('it.stdout') }) }),
      ];
      expect((await runPlays(playOf(steps, more))).outcome).toBe('done');
      expect([log, told]).toEqual(wanted);
    },
  );

  test('skips the task if its condition is false on the first host', async () => {
    const { events } = await runPlays(playOf([task(counting([]), { runOnce: lit(true), when: [onlyOn('b', 'c')] })]));
    expect(ends(events)).toEqual(['acts@a skipped']);
  });

  test('if the task fails, it fails for all hosts', async () => {
    const log: string[] = [];
    const { outcome } = await runPlays(
      playOf([task(failModule, { runOnce: lit(true) }), task(loggingModule(log, 't'))]),
    );
    expect([outcome, log]).toEqual(['failed', []]);
  });
});

test('`throttle` limits how many hosts run a task at once, up to `forks`', async () => {
  let now = 0;
  let peak = 0;
  const module = observeModule(async probe => {
    now += 1;
    peak = Math.max(peak, now);
    await probe.clock.sleep(1, probe.signal);
    now -= 1;
    return {};
  });
  for (const [throttle, most] of [
    [2, 2],
    [9, 3],
    [0, 3],
  ] as const) {
    peak = 0;
    await runPlays(playOf([task(module, { throttle: lit(throttle) })], { forks: 3 }));
    expect(peak).toBe(most);
  }
});
