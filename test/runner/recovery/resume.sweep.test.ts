// A run that is killed after any line of its journal, or in the middle of one, and resumed, ends where it would have ended.
import { describe, expect, test } from 'vitest';
import type { RunEvent, StampedEvent } from '../../../src/core/event.ts';
import { Failure } from '../../../src/core/failure.ts';
import type { ActModule, ConvergeModule, Module } from '../../../src/core/module.ts';
import type { Plan, Step } from '../../../src/core/plan.ts';
import { isList, isMap, type Value } from '../../../src/core/value.ts';
import { ansibleModule } from '../../../src/modules/ansible/ansible-module.ts';
import { createEventSink } from '../../../src/runner/journal/event-sink.ts';
import { recordedRunOf } from '../../../src/runner/journal/recorded-run.ts';
import { run } from '../../../src/runner/run.ts';
import type { RunOptions } from '../../../src/runner/run-deps.ts';
import { faultsIn } from '../../support/journal-lines.ts';
import { fixedTest, shareOf } from '../../support/sweeps.ts';
import {
  actModule,
  args,
  block,
  convergeModule,
  debugModule,
  expr,
  failModule,
  fakeClock,
  flush,
  guardOf,
  include,
  lit,
  loopOver,
  observeModule,
  plan,
  play,
  promote,
  ref,
  setFactModule,
  task,
  world,
} from '../../support/world.ts';

/** Thrown at the point at which a process is killed. Nothing after it happens. */
class Killed extends Error {}

interface Site {
  readonly plan: Plan;
  readonly hosts?: readonly string[];
  /** The changes that were made, one entry for each. */
  readonly log: string[];
  /** The final state of the simulated hosts. */
  state(): unknown;
}

/**
 * Runs until `endsAt` selects an event. The kill comes 'before' the event is journaled, so that the work leading to it
 * is done, or 'after', so that the work it announces is not. The parameter `before` is the journal of earlier
 * processes.
 */
async function process(
  site: Site,
  before: readonly StampedEvent[],
  endsAt: (event: StampedEvent, told: number) => boolean = () => false,
  more: { dies?: 'before' | 'after'; options?: Partial<RunOptions>; decide?: (what: string) => 'done' | 'again' } = {},
) {
  const journal: StampedEvent[] = [...before];
  const shown: RunEvent[] = [];
  const view = {
    event: (event: StampedEvent) => {
      if (more.dies !== 'after' && endsAt(event, journal.length - before.length)) throw new Killed();
      journal.push(event);
    },
  };
  const exits = createEventSink(fakeClock(1_000_000 * (before.length + 1)), view, []);
  let dead = false;
  const never = new Promise<never>(() => {});
  const hosts = site.hosts ?? ['node001'];
  const outside = world({ hosts, guard: guardOf('safe'), options: { yes: true, ...more.options } });
  const killed = Promise.withResolvers<'killed'>();
  const emit = (event: RunEvent): void => {
    if (dead) throw new Killed();
    try {
      // The number comes from the journal, and a failure of the journal is the simulated kill.
      exits.emit(event);
      shown.push(event);
      if (more.dies === 'after' && endsAt({ ...event, sequence: 0, atMs: 0 }, journal.length - before.length))
        throw new Killed();
    } catch {
      dead = true;
      killed.resolve('killed');
      throw new Killed();
    }
  };
  const ended = run(site.plan, {
    ...outside.deps,
    emit,
    mask: exits.mask,
    hide: exits.hide,
    resume: 'quorate resume r1',
    prompts: more.decide ? { decide: async what => more.decide?.(what) ?? 'stop' } : {},
    ...(before.length > 0 ? { recordedRun: recordedRunOf(before) } : {}),
  }).then(
    ({ outcome }) => (dead ? never : outcome),
    () => never,
  );
  const outcome = await Promise.race([ended, killed.promise]);
  // A killed process makes no further change, because each change must be journaled first.
  await new Promise(resolve => setTimeout(resolve, 1));
  return { outcome, journal: journal.map((event, index) => ({ ...event, sequence: index + 1 })), shown, outside };
}

/** A play on two hosts with loops, a looped include, rescue and always, registers, facts and non-repeatable actions. */
function representative(): Site {
  const log: string[] = [];
  const values = new Map<string, string>();
  const once = (name: string) =>
    actModule(
      async (host, params) => {
        log.push(`${name} ${JSON.stringify(params)}@${host.name}`);
        return { stdout: `${name} on ${host.name}` };
      },
      { name, repeat: () => 'never', done: async probe => doneOf(log, name, probe.name) },
    );
  const converges = (name: string, more: Partial<ConvergeModule> = {}) =>
    convergeModule({ value: '' }, 'new', {
      observe: async (probe, params) => {
        const key = `${name} ${JSON.stringify(params)}@${probe.name}`;
        if (values.get(key) === 'new') return { kind: 'same', state: key, result: { value: 'new' } };
        return { kind: 'differs', state: key, changes: [{ what: key }] };
      },
      apply: async (_host, _params, key) => {
        values.set(String(key), 'new');
        log.push(String(key));
        return undefined;
      },
      ...more,
    });
  const handler = (name: string, number: number) =>
    task(once(name), { id: `p0.h${number}`, name, args: args({ handler: name }) });
  const handlers = [handler('early', 0), handler('both', 1), handler('late', 2), handler('idle', 3)];
  const sees = observeModule(async probe => ({ nodes: ['a', 'b'], at: probe.name }), { name: 'sees' });

  const steps = [
    task(sees, { id: 'p0.t0', name: 'look', register: 'seen' }),
    task(once('first'), { id: 'p0.t1', name: 'first', register: 'first', notify: ['p0.h0', 'p0.h1'] }),
    task(setFactModule, { id: 'p0.t2', name: 'note', args: args({ noted: ref('first.stdout'), message: 'kept' }) }),
    task(debugModule, { id: 'p0.t3', name: 'say', args: args({ msg: ref('noted') }), register: 'said' }),
    task(once('each'), {
      id: 'p0.t4',
      name: 'each',
      loop: loopOver(['x', 'y', 'z']),
      args: args({ item: ref('item') }),
      register: 'all',
    }),
    include(
      [
        task(converges('round'), {
          id: 'p0.i.t0',
          name: 'bring',
          args: args({ of: ref('item') }),
          register: 'brought',
        }),
        task(once('rnd'), {
          id: 'p0.i.t1',
          name: 'in a round',
          args: args({ of: ref('item') }),
          when: [ref('brought.changed')],
        }),
      ],
      { id: 'p0.i', name: lit('rounds'), loop: loopOver(ref('seen.nodes')) },
    ),
    flush({ id: 'p0.f' }),
    include([task(once('never'), { id: 'p0.n.t0', name: 'never' })], { id: 'p0.n', when: [lit(false)] }),
    block(
      [
        task(once('risky'), { id: 'p0.b.t0', name: 'risky', notify: ['p0.h1', 'p0.h2'] }),
        task(failModule, { id: 'p0.b.t1', name: 'fail' }),
        task(once('unreached'), { id: 'p0.b.t2', name: 'unreached' }),
      ],
      {
        id: 'p0.b',
        rescue: [
          task(once('mend'), {
            id: 'p0.b.r0',
            name: 'mend',
            args: args({ of: ref('ansible_failed_task.name') }),
            register: 'mended',
          }),
        ],
        always: [task(once('clean'), { id: 'p0.b.a0', name: 'clean' })],
      },
    ),
    task(failModule, { id: 'p0.t6', name: 'ignored', ignoreErrors: lit(true), register: 'failed' }),
    task(once('skipped'), { id: 'p0.t7', name: 'skipped', when: [lit(false)], register: 'left', notify: ['p0.h3'] }),
    task(converges('last', { guarded: true, risks: () => [promote] }), {
      id: 'p0.t8',
      name: 'guarded',
      register: 'last',
    }),
    task(once('end'), {
      id: 'p0.t9',
      name: 'end',
      args: args({
        said: ref('said'),
        all: expr(scope => itemsOf(scope.get('all'))),
        failed: ref('failed.message'),
        left: ref('left.skipped'),
        last: ref('last.changed'),
        noted: ref('noted'),
        fact: ref('message'),
      }),
    }),
  ];
  return {
    plan: plan(play(steps, { hosts: ['node001', 'node002'], handlers })),
    hosts: ['node001', 'node002'],
    log,
    state: () => [...log].sort(),
  };
}

/**
 * Keeps only a loop's items and whether they changed, because no more is known about a task that the user declares
 * done.
 */
function itemsOf(register: Value | undefined): Value {
  const results = register !== undefined && register !== null && isMap(register) ? (register.results ?? []) : [];
  return isList(results) ? results.map(it => (isMap(it) ? [it.item ?? null, it.changed ?? null] : null)) : null;
}

/** Each action leaves a trace on its host, from which a resume can see that it was done, as with `creates`. */
function doneOf(log: readonly string[], name: string, host: string): { stdout: string } | undefined {
  const rounds = ['each', 'rnd'].includes(name);
  if (rounds || !log.some(line => line.startsWith(`${name} `) && line.endsWith(`@${host}`))) return undefined;
  return { stdout: `${name} on ${host}` };
}

describe('a run that is killed and resumed', () => {
  test('after any journal line reaches the same final state, and does nothing twice', async () => {
    const whole = representative();
    const undisturbed = await process(whole, []);
    expect(undisturbed.outcome).toBe('done');
    const lines = undisturbed.journal.length;
    expect(lines).toBeGreaterThan(80);
    const kills = Array.from({ length: lines - 1 }, (_, index) => index + 1).flatMap(last =>
      (['before', 'after'] as const).map(dies => ({ last, dies })),
    );
    for (const { last, dies } of shareOf(kills, { every: 3, turn: 0 })) {
      const site = representative();
      const first = await process(site, [], (_, told) => told === last, { dies });
      expect(first.outcome, `killed at ${last}`).toBe('killed');
      const second = await process(site, first.journal, undefined, {
        decide: answer(site.log),
      });
      expect(faultsIn(second.journal)).toEqual([]);
      expect(second.outcome, `killed at ${last}: ${JSON.stringify(second.shown.at(-1))}`).toBe('done');
      expect(site.state(), `killed at ${last}`).toEqual(whole.state());
      expect(totalsOf(second.journal), `killed at ${last}`).toEqual(totalsOf(undisturbed.journal));
    }
  });

  fixedTest('repeatedly, every few events, reaches the same final state', async () => {
    const whole = representative();
    await process(whole, []);
    for (const step of [2, 3, 5, 7]) {
      const site = representative();
      let journal: readonly StampedEvent[] = [];
      for (let outcome = 'killed', kills = 0; outcome === 'killed'; kills += 1) {
        expect(kills).toBeLessThan(200);
        // Each process replays the journal, and gets a few events further.
        let live = 0;
        const endsAt = ({ type }: StampedEvent) => {
          if (type === 'changing' || type === 'ended') live += 1;
          return live >= step;
        };
        const next = await process(site, journal, endsAt, {
          decide: answer(site.log),
        });
        outcome = next.outcome;
        journal = next.journal;
      }
      expect(site.state(), `every ${step} events`).toEqual(whole.state());
    }
  });
});

/** A play in which one of Ansible's modules edits a file. Like `lineinfile`, it reports a change only the first time. */
function withAnsibleModule(): Site {
  const log: string[] = [];
  const logOnce = (line: string): boolean => !log.includes(line) && log.push(line) > 0;
  const traits = { name: 'lineinfile', check_mode: 'full', no_log: [], action: false, parameters: {} } as const;
  const edit = {
    ...ansibleModule({ name: 'lineinfile', traits }),
    foresee: async (probe, { line }) => ({ changed: !log.includes(`${line}@${probe.name}`) }),
    apply: async (host, { line }) => ({ changed: logOnce(`${line}@${host.name}`) }),
  };
  const noting = (name: string) =>
    actModule(async host => ({ isFirst: logOnce(`${name}@${host.name}`) }), { name, repeat: () => 'safe' });
  const steps = [
    task(edit, { id: 'p0.t0', name: 'edit', args: args({ line: 'a' }), register: 'edited', notify: ['p0.h0'] }),
    task(noting('follow up'), { id: 'p0.t1', name: 'follow up', when: [ref('edited.changed')] }),
    task(edit, {
      id: 'p0.t2',
      name: 'each',
      loop: loopOver(['b']),
      args: args({ line: ref('item') }),
      notify: ['p0.h1'],
    }),
  ];
  const handlers = ['restart', 'reload'].map((name, number) => task(noting(name), { id: `p0.h${number}`, name }));
  const hosts = ['node001', 'node002'];
  return { plan: plan(play(steps, { hosts, handlers })), hosts, log, state: () => log.toSorted() };
}

fixedTest("a run that is killed at any point keeps the handlers of Ansible's modules", async () => {
  const whole = withAnsibleModule();
  const { journal } = await process(whole, []);
  expect(whole.log).toHaveLength(10);
  for (let last = 1; last < journal.length; last += 1)
    for (const dies of ['before', 'after'] as const) {
      const site = withAnsibleModule();
      const first = await process(site, [], (_, told) => told === last, { dies });
      expect((await process(site, first.journal)).outcome, `killed ${dies} ${last}`).toBe('done');
      expect(site.state(), `killed ${dies} ${last}`).toEqual(whole.state());
    }
});

/** Loop iterations leave no trace, so after a kill during one, the user has to check the log. */
function answer(log: readonly string[]): (what: string) => 'done' | 'again' {
  return what => {
    const [, name, item, host] = /^“(each|in a round) \((\w)\)” on (\w+) must run only once/.exec(what) ?? [];
    const act = name === 'each' ? 'each' : 'rnd';
    const done = log.some(line => line.startsWith(`${act} {`) && line.endsWith(`"${item}"}@${host}`));
    return done ? 'done' : 'again';
  };
}

describe('handlers', () => {
  fixedTest(
    'that were notified before a failure are done in the resume, and those that were done are not',
    async () => {
      const log: string[] = [];
      let broken = true;
      const act = (name: string) =>
        actModule(async () => {
          log.push(name);
          return {};
        });
      const flaky = actModule(async () => {
        if (broken) throw new Failure('command-failed', 'rc 1');
        return {};
      });
      const handlers = ['a', 'b'].map((name, i) => task(act(`handler ${name}`), { id: `p0.h${i}`, name }));
      const steps = [
        task(act('one'), { id: 'p0.t0', notify: ['p0.h0'] }),
        flush({ id: 'p0.t1' }),
        task(act('two'), { id: 'p0.t2', notify: ['p0.h1'] }),
        task(flaky, { id: 'p0.t3' }),
      ];
      const site: Site = { plan: plan(play(steps, { handlers })), log, state: () => log };
      const first = await process(site, []);
      expect(first.outcome).toBe('failed');
      expect(log).toEqual(['one', 'handler a', 'two']);
      expect(first.journal.at(-1)).toMatchObject({ waiting: [{ handler: 'b', hosts: ['node001'] }] });
      expect(faultsIn(first.journal)).toEqual([]);
      broken = false;
      const second = await process(site, first.journal);
      expect(second.outcome).toBe('done');
      expect(log).toEqual(['one', 'handler a', 'two', 'handler b']);
      expect(second.journal.at(-1)).not.toHaveProperty('waiting');
    },
  );
});

describe('a resume', () => {
  const siteOf = (log: string[], ...steps: Step[]): Site => ({ plan: plan(play(steps)), log, state: () => log });
  const act = (log: string[], name: string, more: Partial<ActModule> = {}) =>
    actModule(
      async () => {
        log.push(name);
        return { stdout: name };
      },
      { name, repeat: () => 'never', ...more },
    );

  fixedTest('retries the failed task and its `always` section, but no earlier task', async () => {
    const log: string[] = [];
    let broken = true;
    const flaky = actModule(async () => {
      log.push('flaky');
      if (broken) throw new Failure('command-failed', 'rc 1');
      return {};
    });
    const site = siteOf(
      log,
      task(act(log, 'before'), { id: 't0' }),
      block([task(flaky, { id: 't1' })], { id: 'b', always: [task(act(log, 'clean'), { id: 't2' })] }),
    );
    const first = await process(site, []);
    expect(first.outcome).toBe('failed');
    broken = false;
    const second = await process(site, first.journal);
    expect(second.outcome).toBe('done');
    expect(log).toEqual(['before', 'flaky', 'clean', 'flaky', 'clean']);
    // A third process has nothing left to do.
    const third = await process(site, second.journal.slice(0, -1));
    expect([third.outcome, log.length]).toEqual(['done', 5]);
  });

  fixedTest('repeats only the failed items of a loop', async () => {
    const log: string[] = [];
    let broken = true;
    const each = actModule(
      async (_host, params) => {
        log.push(String(params.item));
        if (broken && params.item === 2) throw new Failure('command-failed', 'rc 1');
        return {};
      },
      { repeat: () => 'never' },
    );
    const site = siteOf(log, task(each, { id: 't0', loop: loopOver([1, 2, 2, 3]), args: args({ item: ref('item') }) }));
    const first = await process(site, []);
    broken = false;
    expect((await process(site, first.journal)).outcome).toBe('done');
    expect(log).toEqual(['1', '2', '2', '3', '2', '2']);
  });

  fixedTest('repeats a no_log task only if it is a read, and does not prompt', async () => {
    const log: string[] = [];
    const hidden = { noLog: true, register: 'kept' };
    const site = (name: string, module: Module) =>
      siteOf(
        log,
        task(module, { id: 't0', name, ...hidden }),
        task(act(log, 'use'), { id: 't1', args: args({ it: ref('kept.changed') }) }),
      );
    for (const [name, module, times] of [
      ['looks', observeModule(async () => ({ at: log.push('looks') })), 2],
      ['safe', act(log, 'safe', { repeat: () => 'safe' }), 1],
      ['done', act(log, 'done', { done: async () => (log.includes('done') ? {} : undefined) }), 1],
      ['once', act(log, 'once'), 1],
    ] as const) {
      const first = await process(
        site(name, module),
        [],
        event => event.type === 'task-started' && event.task === 't1',
      );
      expect(first.outcome).toBe('killed');
      const asked: string[] = [];
      const decide = (what: string) => {
        asked.push(what);
        return 'done' as const;
      };
      expect((await process(site(name, module), first.journal, undefined, { decide })).outcome).toBe('done');
      expect(
        log.filter(text => text === name),
        name,
      ).toHaveLength(times);
      expect(asked).toEqual([]);
    }
  });

  fixedTest('does not repeat a run_once task on a first host that had failed earlier', async () => {
    const log: string[] = [];
    let broken = true;
    const flaky = actModule(async host => {
      if (broken && host.name === 'node001') throw new Failure('command-failed', 'rc 1');
      return {};
    });
    const once = actModule(async host => {
      log.push(host.name);
      return {};
    });
    const steps = [task(flaky, { id: 't0' }), task(once, { id: 't1', runOnce: lit(true) }), task(flaky, { id: 't2' })];
    const hosts = ['node001', 'node002'];
    const site: Site = { plan: plan(play(steps, { hosts })), hosts, log, state: () => log };
    const first = await process(site, []);
    broken = false;
    expect((await process(site, first.journal)).outcome).toBe('refused');
    expect((await process(site, first.journal, undefined, { options: { assumeDone: ['t1'] } })).outcome).toBe('done');
    expect(log).toEqual(['node002']);
  });

  fixedTest('keeps refusing an interrupted task with an unknown outcome until --assume-done names it', async () => {
    const log: string[] = [];
    const changedWhen = [ref('it.stdout')];
    const site = siteOf(log, task(act(log, 'once'), { id: 't0', name: 'once', register: 'it', changedWhen }));
    let { journal, outcome } = await process(site, [], event => event.type === 'ended');
    for (let tries = 0; tries < 3; tries += 1) {
      ({ journal, outcome } = await process(site, journal));
      expect(outcome).toBe('refused');
      expect(journal.at(-1)).toMatchObject({
        error: { code: 'outcome-unknown' },
        next: ['quorate status'],
      });
    }
    // Its result is unknown, so no condition is evaluated on it.
    const last = await process(site, journal, undefined, { options: { assumeDone: ['once'] } });
    expect([last.outcome, log]).toEqual(['done', ['once']]);
  });
});

function totalsOf(journal: readonly StampedEvent[]) {
  const last = journal.at(-1);
  return last?.type === 'run-ended' ? last.totals : undefined;
}
