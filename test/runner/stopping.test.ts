import { describe, expect, test } from 'vitest';
import { AnswerLost, Cancelled, Failure } from '../../src/core/failure.ts';
import { run } from '../../src/runner/run.ts';
import {
  actModule,
  block,
  convergeModule,
  debugModule,
  ends,
  eventsOf,
  lit,
  loggingModule,
  loopOver,
  observeModule,
  plan,
  play,
  runSteps,
  task,
  world,
} from '../support/world.ts';

const untilAborted = (signal: AbortSignal) =>
  new Promise<never>((_, reject) => {
    const cancel = () => reject(new Cancelled('the job was ended'));
    if (signal.aborted) cancel();
    signal.addEventListener('abort', cancel, { once: true });
  });

describe('a graceful stop', () => {
  test('finishes the current task and runs `always` sections, but starts nothing else', async () => {
    const log: string[] = [];
    const outside = world({ hosts: ['a', 'b'], options: { forks: 1 } });
    const module = actModule(async host => {
      outside.stop.abort();
      expect(host.signal.aborted).toBe(false);
      return {};
    });
    const { outcome } = await run(
      plan(
        play(
          [
            block([task(module, { name: 'act' }), task(loggingModule(log, 'body'))], {
              rescue: [task(loggingModule(log, 'rescue'))],
              always: [task(convergeModule({ value: 'a' }, 'b'), { name: 'always' })],
            }),
            task(loggingModule(log, 'later')),
          ],
          { hosts: ['a', 'b'] },
        ),
        play([task(loggingModule(log, 'next play'))], { id: 'p1' }),
      ),
      outside.deps,
    );
    expect([outcome, log]).toEqual(['interrupted', []]);
    expect(ends(outside.events)).toEqual(['act@a changed', 'always@a changed', 'always@b ok']);
    expect(eventsOf(outside.events, 'run-ended')[0]).toMatchObject({
      error: {
        code: 'interrupted',
        message: 'interrupted by the user; 2 changed, last: always on a; no change was interrupted',
      },
      next: ['quorate run site.yml'],
    });
  });

  test('cancels reads, and waits between retries or loop items, at once', async () => {
    const outside = world();
    const waits = observeModule(async probe => {
      outside.stop.abort();
      return await untilAborted(probe.signal);
    });
    const { outcome } = await run(plan(play([task(waits)])), outside.deps);
    expect(outcome).toBe('interrupted');

    const other = world();
    const stopping = observeModule(async () => {
      other.stop.abort();
      throw new Failure('command-failed', 'rc 1');
    });
    const tries = task(stopping, { retries: lit(9) });
    expect((await run(plan(play([tries])), other.deps)).outcome).toBe('interrupted');
    expect(other.clock.slept).toEqual([]);

    const third = world();
    const stops = observeModule(async () => {
      third.stop.abort();
      return {};
    });
    await run(plan(play([task(stops, { name: 't', loop: loopOver([1, 2, 3], { pause: lit(9) }) })])), third.deps);
    expect(ends(third.events)).toEqual(['t[1]@node001 ok', 't@node001 stopped']);
    expect(eventsOf(third.events, 'run-ended')[0]?.outcome).toBe('interrupted');
  });

  test('still lets an `always` section read, wait and retry', async () => {
    const outside = world();
    const stops = actModule(async () => {
      outside.stop.abort();
      return {};
    });
    let looked = 0;
    const looksTwice = observeModule(async probe => {
      looked += 1;
      await probe.clock.sleep(1, probe.signal);
      if (looked === 1) throw new Failure('command-failed', 'rc 1');
      return {};
    });
    const cleaning = task(looksTwice, { name: 'clean', retries: lit(1), loop: loopOver([1, 2], { pause: lit(1) }) });
    await run(plan(play([block([task(stops, { name: 'act' })], { always: [cleaning] })])), outside.deps);
    expect(ends(outside.events)).toEqual([
      'act@node001 changed',
      'clean[1]@node001 ok',
      'clean[2]@node001 ok',
      'clean@node001 ok',
    ]);
  });

  test('during the dry run ends the run without a change or a prompt', async () => {
    const outside = world({ answer: () => true });
    const stops = observeModule(async () => {
      outside.stop.abort();
      return {};
    });
    const guarded = convergeModule({ value: 'a' }, 'b', { guarded: true });
    const { outcome } = await run(plan(play([task(stops), task(guarded)])), outside.deps);
    expect([outcome, outside.asked, ends(outside.events)]).toEqual(['interrupted', [], []]);
  });
});

describe('abort', () => {
  test('kills running jobs, skips `always` sections, and names the interrupted task', async () => {
    const log: string[] = [];
    const outside = world({
      execute: async (_host, job) => {
        outside.stop.abort();
        outside.abort.abort();
        return await untilAborted(job.signal);
      },
    });
    const module = actModule(async host => ({ rc: (await host.run(['sleep', '100'])).code }));
    const { outcome } = await run(
      plan(play([block([task(module, { name: 'sleep' })], { always: [task(loggingModule(log, 'always'))] })])),
      outside.deps,
    );
    expect([outcome, log]).toEqual(['interrupted', []]);
    expect(eventsOf(outside.events, 'run-ended')[0]?.error?.message).toBe(
      'the job was ended; nothing was changed; interrupted, outcome unknown: sleep on node001',
    );
    expect(outside.closed).toEqual(['node001']);
  });
});

test('an interrupted run lists a task whose response was lost as having an unknown outcome', async () => {
  const outside = world({ hosts: ['a', 'b'], options: { forks: 1 } });
  const module = actModule(async host => {
    if (host.name === 'a') throw new AnswerLost('a', 'sleep', 'the channel closed');
    outside.stop.abort();
    return {};
  });
  await run(plan(play([task(module, { name: 't' }), task(debugModule)], { hosts: ['a', 'b'] })), outside.deps);
  expect(eventsOf(outside.events, 'run-ended')[0]?.error?.message).toBe(
    'interrupted by the user; 1 changed, last: t on b; interrupted, outcome unknown: t on a',
  );
});

describe('waiting for a change to take effect', () => {
  test('observes at growing intervals until the state is reached, and tolerates errors meanwhile', async () => {
    let looked = 0;
    const module = convergeModule({ value: 'x' }, 'y', {
      settleMs: () => 30_000,
      observe: async () => {
        looked += 1;
        if (looked === 3) throw new Failure('no-quorum', 'voters are restarting');
        if (looked === 4) return { kind: 'unknown', why: 'no answer' };
        if (looked === 6) return { kind: 'same', state: null, result: { value: 'y' } };
        return { kind: 'differs', state: null, changes: [{ what: 'nodes' }] };
      },
      apply: async () => ({ waited: 1 }),
    });
    const { outcome, clock, events } = await runSteps([task(module)]);
    expect([outcome, clock.slept]).toEqual(['done', [100, 200, 400, 800]]);
    expect(events.map(event => event.type)).toContain('settling');
    expect(eventsOf(events, 'ended')[0]?.result).toMatchObject({ value: 'y', waited: 1, changed: true });
  });

  test('fails with not-settled and the remaining differences when the time is up', async () => {
    const module = convergeModule({ value: 'x' }, 'y', { settleMs: () => 3000, apply: async () => undefined });
    const { events, clock } = await runSteps([task(module)]);
    expect(clock.slept).toEqual([100, 200, 400, 800, 1000, 500]);
    expect(eventsOf(events, 'ended')[0]?.error).toMatchObject({
      code: 'not-settled',
      message: 'the change was made, but its effect was not seen within 3 s: still to do: value',
    });
  });

  test('decides from the observed state whether a change with a lost response was made', async () => {
    const lost = () => new AnswerLost('node001', 'cmsh', 'the channel closed');
    const state = { value: 'x' };
    const arrived = convergeModule(state, 'y', {
      apply: async () => {
        state.value = 'y';
        throw lost();
      },
    });
    expect((await runSteps([task(arrived, { name: 't' })])).ends).toEqual(['t@node001 changed']);

    const gone = convergeModule({ value: 'x' }, 'y', {
      apply: async () => {
        throw lost();
      },
    });
    const log: string[] = [];
    const { outcome, events } = await runSteps([
      block([task(gone, { name: 't', ignoreErrors: lit(true) })], { rescue: [task(loggingModule(log, 'rescue'))] }),
      task(debugModule),
    ]);
    expect([outcome, log]).toEqual(['failed', []]);
    expect(eventsOf(events, 'run-ended')[0]?.error).toMatchObject({ code: 'answer-lost' });
  });

  test('fails with unknown-state, and changes nothing, if the state cannot be read', async () => {
    const state = { value: 'x' };
    const module = convergeModule(state, 'y', {
      observe: async () => ({ kind: 'unknown', why: 'etcd does not answer' }),
    });
    const { events } = await runSteps([task(module)]);
    expect(eventsOf(events, 'ended')[0]?.error?.code).toBe('unknown-state');
    expect(state.value).toBe('x');
  });
});

describe('a problem of the control machine, such as a full disk,', () => {
  const trouble = { why: 'the disk of headnode is full (/var)', note: 'make room on headnode first' };
  const end = async (failure: Failure | undefined) => {
    const outside = world();
    let asked = 0;
    const findLocalProblem = async () => {
      asked += 1;
      return trouble;
    };
    const module = observeModule(async () => {
      if (failure) throw failure;
      return {};
    });
    await run(plan(play([task(module)])), { ...outside.deps, findLocalProblem });
    return { asked, error: eventsOf(outside.events, 'run-ended')[0]?.error };
  };

  test('is added to the error of a failed run, and its remedy comes first in the hint', async () => {
    const { error } = await end(new Failure('timed-out', 'etcd on node003 is not active', { note: 'look there' }));
    expect(error).toMatchObject({
      message: 'etcd on node003 is not active; the disk of headnode is full (/var), which may be the cause',
      hint: 'make room on headnode first. Look there',
    });
  });

  test('is not added if the error already says it, and is not checked if nothing failed', async () => {
    const message = 'node001: cannot write /x: No space left on device';
    expect((await end(new Failure('command-failed', message))).error).toEqual({ code: 'command-failed', message });
    expect(await end(undefined)).toEqual({ asked: 0, error: undefined });
  });
});
