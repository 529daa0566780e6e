import { describe, expect, test, vi } from 'vitest';
import type { RunEvent, StampedEvent, View } from '../../../src/core/event.ts';
import { Failure } from '../../../src/core/failure.ts';
import { exitCode } from '../../../src/runner/exit-code.ts';
import { createEventSink } from '../../../src/runner/journal/event-sink.ts';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  args,
  convergeModule,
  debugModule,
  fakeClock,
  plan,
  play,
  ref,
  task,
  world,
} from '../../support/world.ts';

const warning = (message: string): RunEvent => ({ type: 'warning', message });
const changing: RunEvent = {
  type: 'changing',
  where: { task: 'p0.t0', name: 't', module: 'm', host: 'a', on: 'a', within: [] },
  changes: [],
};
function collector(fail?: (event: StampedEvent) => void): View & { events: StampedEvent[] } {
  const events: StampedEvent[] = [];
  return {
    events,
    event: event => {
      fail?.(event);
      events.push(event);
    },
  };
}

describe('the event sink', () => {
  test('adds a sequence number and a time to each event, and writes to the journal before the views', () => {
    const order: string[] = [];
    const exit = createEventSink(
      fakeClock(7),
      { event: event => order.push(`journal ${event.sequence} ${event.atMs}`) },
      [{ event: event => order.push(`view ${event.sequence}`) }],
    );
    exit.emit(warning('a'));
    exit.emit(warning('b'));
    expect(order).toEqual(['journal 1 7', 'view 1', 'journal 2 7', 'view 2']);
  });

  test.each([
    ['is left out of the journal', undefined, undefined],
    ['is kept if a task registers it', 'out', `${'a'.repeat(100_000)}end`],
  ])('long output %s, and views get all of it', async (_, register, kept) => {
    const [journal, view] = [collector(), collector()];
    const stdout = `${'a'.repeat(100_000)}end`;
    const { deps } = world();
    const { emit } = createEventSink(deps.clock, journal, [view]);
    await run(
      plan(
        play([
          task(
            actModule(async () => ({ stdout, stdout_lines: [stdout] })),
            { register },
          ),
        ]),
      ),
      { ...deps, emit },
    );
    const [recorded, shown] = [journal, view].map(({ events }) => events.find(({ type }) => type === 'ended').result);
    expect(recorded.stdout).toBe(kept);
    expect(recorded.stdout_lines?.join('\n')).toBe(recorded.stdout);
    expect(shown.stdout).toBe(stdout);
  });

  test('sends the masked texts of a diff to the views, but not to the journal', () => {
    const [journal, view] = [collector(), collector()];
    const exit = createEventSink(fakeClock(), journal, [view]);
    exit.hide('one\ntwo');
    const texts = { before: 'password: one\ntwo', after: '' };
    exit.emit({ ...changing, changes: [{ what: '/a', texts }] });
    expect(journal.events).toMatchObject([{ changes: [{ what: '/a' }] }]);
    expect(JSON.stringify(journal.events)).not.toContain('texts');
    expect(JSON.stringify(view.events)).toContain('password: ');
    expect(JSON.stringify(view.events)).not.toContain('two');
  });

  test('a view that throws is left out from then on, with a warning; the others go on', () => {
    const bad = collector(() => {
      throw new Error('no room on the screen');
    });
    const good = collector();
    const exit = createEventSink(fakeClock(), undefined, [bad, good]);
    exit.emit(warning('a'));
    exit.emit(warning('b'));
    expect(good.events.map(event => (event.type === 'warning' ? event.message : ''))).toEqual([
      'a',
      'an output of the run failed and is ignored from now on: no room on the screen',
      'b',
    ]);
  });

  test('blocks all further changes after a journal write has failed, but still delivers other events', () => {
    const view = collector();
    let full = false;
    const journal = collector(() => {
      if (full) throw new Error('ENOSPC: no space left on device');
    });
    const exit = createEventSink(fakeClock(), journal, [view]);
    exit.emit(warning('a'));
    full = true;
    expect(() => exit.emit(warning('b'))).toThrow(Failure);
    exit.emit(warning('c'));
    expect(() => exit.emit(changing)).toThrow('the journal could not be written: ENOSPC');
    expect(view.events.map(event => event.type)).toEqual(['warning', 'warning', 'warning']);
    expect(journal.events).toHaveLength(1);
  });
});

test("a run stops before its next change if the journal's disk is full", async () => {
  const states = [{ value: 'a' }, { value: 'a' }, { value: 'a' }];
  let room = 5;
  const exit = createEventSink(
    fakeClock(),
    {
      event: () => {
        room -= 1;
        if (room < 0) throw new Error('ENOSPC');
      },
    },
    [],
  );
  const outside = world({ emit: event => exit.emit(event) });
  const { outcome } = await run(plan(play(states.map(state => task(convergeModule(state, 'b'))))), outside.deps);
  // The disk fills after run-started, play-started, task-started, changing and settling, just before the first result.
  expect(states.map(state => state.value)).toEqual(['b', 'a', 'a']);
  expect(outcome).toBe('failed');
});

test('a change is not made if its intent cannot be written to the journal', async () => {
  const state = { value: 'a' };
  let room = 3;
  const journal = {
    event: () => {
      room -= 1;
      if (room < 0) throw new Error('ENOSPC');
    },
  };
  const exit = createEventSink(fakeClock(), journal, []);
  const outside = world({ emit: event => exit.emit(event) });
  await run(plan(play([task(convergeModule(state, 'b'))])), outside.deps);
  expect(state.value).toBe('a');
});

test.each([
  ['keeps its job records if the journal has failed', 'ended', true],
  ['removes its job records otherwise', 'none', false],
])('a host %s', async (_, tooLarge, keepsRecords) => {
  const event = ({ type }: RunEvent) => {
    if (type === tooLarge) throw new Error('ENOSPC');
  };
  const { emit, hasJournalFailed } = createEventSink(fakeClock(), { event }, []);
  const { deps } = world({ emit });
  const close = vi.fn();
  const connect: typeof deps.connect = async (host, signal) => ({ ...(await deps.connect(host, signal)), close });
  await run(plan(play([task(actModule(host => host.run(['true'])))])), { ...deps, connect, hasJournalFailed });
  expect(close).toHaveBeenCalledWith({ keepsRecords });
});

test('a change is not made if its intent cannot be synced to disk', async () => {
  const state = { value: 'a' };
  const persisted = () => Promise.reject(new Error('EIO'));
  const exit = createEventSink(fakeClock(), { ...collector(), persisted }, []);
  const outside = world({ emit: event => exit.emit(event) });
  const { outcome } = await run(plan(play([task(convergeModule(state, 'b'))])), {
    ...outside.deps,
    persisted: exit.persisted,
  });
  expect([state.value, outcome]).toEqual(['a', 'failed']);
  expect(outside.events).toContainEqual(
    expect.objectContaining({ type: 'ended', error: expect.objectContaining({ code: 'journal-failed' }) }),
  );
});

test('an event that could not be written never counts as persisted', async () => {
  const event = () => {
    throw new Error('ENOSPC');
  };
  const sink = createEventSink(fakeClock(), { event, persisted: async () => {} }, []);
  expect(() => sink.emit({ type: 'watching', voters: [] })).toThrow('ENOSPC');
  await expect(sink.persisted()).rejects.toThrow('ENOSPC');
});

test.each([
  ['no', 0],
  ['yes', 1],
  ['unknown', 1],
] as const)('a command whose `changes` is "%s" waits for %d syncs of the journal', async (changes, times) => {
  const persisted = vi.fn(async () => {});
  await run(plan(play([task(actModule(async () => ({}), { changes: () => changes }))])), world({ persisted }).deps);
  expect(persisted).toHaveBeenCalledTimes(times);
});

test('the intent of a change is journaled before the change is made', async () => {
  const seen: string[] = [];
  const journal = collector();
  const exit = createEventSink(fakeClock(), journal, []);
  const outside = world({ emit: event => exit.emit(event) });
  const changes = () => journal.events.filter(event => event.type === 'changing').length;
  const acting = actModule(async () => {
    seen.push(`act after ${changes()}`);
    return {};
  });
  const bringing = convergeModule({ value: 'a' }, 'b', {
    settleMs: () => 0,
    apply: async () => {
      seen.push(`apply after ${changes()}`);
      return undefined;
    },
  });
  await run(plan(play([task(acting), task(bringing)])), outside.deps);
  expect(seen).toEqual(['act after 1', 'apply after 2']);
});

describe('secrets', () => {
  test('secret params and secret results of modules leave no trace in a run’s events', async () => {
    const journal = collector();
    const exit = createEventSink(fakeClock(), journal, []);
    const outside = world({ emit: event => exit.emit(event) });
    const { Type } = await import('typebox');
    const token = actModule(async () => ({ token: 'tok-4711' }), {
      returns: Type.Object({ token: Type.String({ secret: true }) }),
    });
    await run(
      plan(
        play(
          [
            task(debugModule, { args: args({ msg: ref('password') }) }),
            task(token, { register: 't' }),
            task(debugModule, { args: args({ msg: ref('t.token') }) }),
          ],
          { params: { password: 'hunter2' }, secretParams: ['password'] },
        ),
      ),
      { ...outside.deps, hide: exit.hide },
    );
    const text = JSON.stringify(journal.events);
    expect(text).not.toContain('hunter2');
    expect(text).not.toContain('tok-4711');
    expect(text).toContain('••••••');
  });
});

test('each outcome of a run maps to its exit code', () => {
  expect(
    ['done', 'defect', 'failed', 'unreachable', 'refused', 'interrupted'].map(result => exitCode(result as 'done')),
  ).toEqual([0, 1, 4, 5, 6, 130]);
});
