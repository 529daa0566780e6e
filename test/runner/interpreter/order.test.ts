import { describe, expect, test } from 'vitest';
import { Unreachable } from '../../../src/core/failure.ts';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  args,
  block,
  convergeModule,
  debugModule,
  ends,
  eventsOf,
  expr,
  failModule,
  guardOf,
  include,
  lit,
  loggingModule,
  loopOver,
  observeModule,
  plan,
  play,
  ref,
  runSteps,
  task,
  world,
} from '../../support/world.ts';

const two = ['node001', 'node002'];
const onlyOn = (host: string) => expr(scope => scope.get('inventory_hostname') === host);

describe('plays and hosts', () => {
  test('all hosts go through a task before any begins the next', async () => {
    const log: string[] = [];
    await runSteps([task(loggingModule(log, 'a')), task(loggingModule(log, 'b'))], { hosts: two });
    expect(log).toEqual(['a@node001', 'a@node002', 'b@node001', 'b@node002']);
  });

  test("`forks` limits the number of concurrent hosts, and the play's value overrides the run's", async () => {
    for (const [forks, most] of [
      [1, 1],
      [2, 2],
    ] as const) {
      let now = 0;
      let peak = 0;
      const module = observeModule(async probe => {
        now += 1;
        peak = Math.max(peak, now);
        await probe.clock.sleep(1, probe.signal);
        now -= 1;
        return {};
      });
      await runSteps([task(module)], { hosts: ['a', 'b', 'c'], options: { forks: 3 }, play: { forks } });
      expect(peak).toBe(most);
    }
  });

  test('a failed host drops out, the other hosts continue, and the next play runs without it', async () => {
    const log: string[] = [];
    const outside = world({ hosts: two });
    const { outcome } = await run(
      plan(
        play([task(failModule, { when: [onlyOn('node001')] }), task(loggingModule(log, 'a'))], { hosts: two }),
        play([task(loggingModule(log, 'b'))], { hosts: two, id: 'p1' }),
      ),
      outside.deps,
    );
    expect(log).toEqual(['a@node002', 'b@node002']);
    expect(outcome).toBe('failed');
    expect(eventsOf(outside.events, 'play-started').map(event => event.hosts)).toEqual([two, ['node002']]);
  });

  test('a run with one failed and one unreachable host ends as failed', async () => {
    const down = observeModule(async () => {
      throw new Unreachable('node001', 'gone');
    });
    const steps = [task(down, { when: [onlyOn('node001')] }), task(failModule)];
    expect((await runSteps(steps, { hosts: two })).outcome).toBe('failed');
  });

  test('an unexpected exception while reading the membership for display ends the run as a defect', async () => {
    const guard = {
      ...guardOf('safe'),
      membership: async () => {
        throw new TypeError('x is undefined');
      },
    };
    const guarded = task(convergeModule({ value: 'a' }, 'b', { guarded: true }));
    const { outcome } = await runSteps([guarded], { guard, groups: { etcd: ['node001'] } });
    expect(outcome).toBe('defect');
  });

  test('a play with no remaining hosts is reported, not silently skipped', async () => {
    const outside = world();
    await run(plan(play([task(failModule)]), play([task(debugModule)], { id: 'p1', name: 'the rest' })), outside.deps);
    expect(eventsOf(outside.events, 'warning').map(event => event.message)).toEqual([
      'the play the rest is skipped: none of its hosts is left',
    ]);
  });

  test('an unreachable host counts as unreachable, is not rescued, and its always section still runs', async () => {
    const log: string[] = [];
    const down = observeModule(async () => {
      throw new Unreachable('node001', 'connection timed out');
    });
    const { ends, outcome, events } = await runSteps([
      block([task(down, { name: 'look', ignoreErrors: lit(true) })], {
        rescue: [task(loggingModule(log, 'rescue'))],
        always: [task(loggingModule(log, 'always'), { name: 'always' })],
      }),
      task(loggingModule(log, 'later')),
    ]);
    expect(ends).toEqual(['look@node001 unreachable', 'always@node001 ok']);
    expect(log).toEqual(['always@node001']);
    expect(outcome).toBe('unreachable');
    expect(eventsOf(events, 'run-ended')[0]).toMatchObject({
      error: { code: 'unreachable', message: 'node001 is unreachable: connection timed out' },
      next: ['quorate status', 'quorate run site.yml'],
    });
  });

  test('a host that could not be connected to is tried anew by a later task', async () => {
    let tries = 0;
    const outside = world({
      connect: async host => {
        tries += 1;
        throw new Unreachable(host.name, 'refused');
      },
    });
    const asks = actModule(async host => ({ rc: (await host.run(['true'])).code }));
    const steps = [block([task(asks)], { always: [task(asks)] })];
    const { outcome } = await run(plan(play(steps)), outside.deps);
    expect([outcome, tries]).toEqual(['unreachable', 2]);
  });

  test('an exception other than a Failure ends the run as a defect, despite `rescue` and `ignore_errors`', async () => {
    const log: string[] = [];
    const broken = observeModule(async () => {
      throw new TypeError('x is not a function');
    });
    const { outcome, events } = await runSteps(
      [
        block([task(broken, { when: [onlyOn('node001')], ignoreErrors: lit(true) })], {
          rescue: [task(loggingModule(log, 'rescue'))],
        }),
        task(loggingModule(log, 'later')),
      ],
      { hosts: two },
    );
    expect([outcome, log]).toEqual(['defect', []]);
    expect(eventsOf(events, 'run-ended')[0]?.error).toMatchObject({ code: 'defect', message: 'x is not a function' });
  });
});

describe('conditions', () => {
  test("a task runs only if all its conditions hold, and a block's condition is evaluated for each task", async () => {
    const asked: string[] = [];
    const count = (name: string, value: boolean) =>
      expr(() => {
        asked.push(name);
        return value;
      });
    const { ends } = await runSteps([
      block([task(debugModule, { name: 'a' }), task(debugModule, { name: 'b', when: [count('own', false)] })], {
        when: [count('block', true)],
      }),
      task(debugModule, { name: 'c', when: [lit(true), lit(0)] }),
      task(debugModule, { name: 'd', when: [lit([1])] }),
    ]);
    expect(ends).toEqual(['a@node001 ok', 'b@node001 skipped', 'c@node001 skipped', 'd@node001 ok']);
    expect(asked).toEqual(['block', 'block', 'own']);
  });

  test('a condition that evaluates to a string fails with type-mismatch', async () => {
    const { events, outcome } = await runSteps([task(debugModule, { when: [lit('false')] })]);
    expect(outcome).toBe('failed');
    expect(eventsOf(events, 'ended')[0]?.error).toMatchObject({ code: 'type-mismatch', place: 'site.yml:1:3' });
  });
});

describe('blocks', () => {
  test('a failure is rescued for the host that failed; always runs for all', async () => {
    const { ends, outcome, events } = await runSteps(
      [
        block([task(failModule, { name: 'body', when: [onlyOn('node001')] }), task(debugModule, { name: 'body 2' })], {
          rescue: [task(debugModule, { name: 'rescue', args: args({ msg: ref('ansible_failed_result.msg') }) })],
          always: [task(debugModule, { name: 'always' })],
        }),
        task(debugModule, { name: 'later' }),
      ],
      { hosts: two, options: { forks: 1 } },
    );
    expect(ends).toEqual([
      'body@node001 rescued',
      'body@node002 skipped',
      'body 2@node002 ok',
      'rescue@node001 ok',
      'always@node001 ok',
      'always@node002 ok',
      'later@node001 ok',
      'later@node002 ok',
    ]);
    expect(outcome).toBe('done');
    expect(eventsOf(events, 'ended').find(event => event.where.name === 'rescue')?.text).toBe('told to fail');
    expect(eventsOf(events, 'run-ended')[0]?.totals.node001).toMatchObject({ failed: 0, ignored: 1, ok: 3 });
  });

  test('a failure in rescue counts, unless an outer block catches it', async () => {
    const inner = block([task(failModule, { name: 'a' })], { rescue: [task(failModule, { name: 'b' })] });
    expect(await runSteps([inner])).toMatchObject({
      outcome: 'failed',
      ends: ['a@node001 rescued', 'b@node001 failed'],
    });
    const outer = block([inner], { rescue: [task(debugModule, { name: 'c' })] });
    expect(await runSteps([outer])).toMatchObject({
      outcome: 'done',
      ends: ['a@node001 rescued', 'b@node001 rescued', 'c@node001 ok'],
    });
  });

  test('ignore_errors lets a failure pass, and the result still says that it failed', async () => {
    const { ends, outcome, events } = await runSteps([
      task(failModule, { name: 'a', ignoreErrors: lit(true), register: 'a' }),
      task(debugModule, { name: 'b', args: args({ msg: ref('a.failed') }) }),
    ]);
    expect([outcome, ends]).toEqual(['done', ['a@node001 ignored', 'b@node001 ok']]);
    expect(eventsOf(events, 'ended')[1]?.text).toBe('true');
  });
});

describe('includes', () => {
  test('a looped include runs once per item, and evaluates its conditions and vars once on entry', async () => {
    let worked = 0;
    const body = [
      task(debugModule, { name: 'one', args: args({ msg: ref('peer') }) }),
      task(debugModule, { name: 'two', args: args({ msg: ref('peer') }) }),
    ];
    const peer = expr(scope => {
      worked += 1;
      return `https://${String(scope.get('item'))}`;
    });
    const { ends, events } = await runSteps([
      include(body, {
        name: lit('Add'),
        loop: loopOver(['n1', 'n2', 'n3']),
        when: [expr(scope => scope.get('item') !== 'n2')],
        vars: new Map([['peer', peer]]),
      }),
    ]);
    expect(ends).toEqual([
      'one[n1]@node001 ok',
      'two[n1]@node001 ok',
      'Add[n2]@node001 skipped',
      'one[n3]@node001 ok',
      'two[n3]@node001 ok',
    ]);
    expect(worked).toBe(2);
    expect(eventsOf(events, 'ended').flatMap(event => event.text ?? [])).toEqual([
      'https://n1',
      'https://n1',
      'https://n3',
      'https://n3',
    ]);
    expect(eventsOf(events, 'include-entered').map(event => [event.name, event.within, event.hosts])).toEqual([
      ['Add', ['n1'], ['node001']],
      ['Add', ['n3'], ['node001']],
    ]);
  });

  test('hosts with the same loop item run an include together, and a failed host skips the remaining items', async () => {
    const log: string[] = [];
    const perHost = expr(scope => (scope.get('inventory_hostname') === 'c' ? ['x', 'z'] : ['x', 'y']));
    const { events } = await runSteps(
      [
        include([task(failModule, { when: [onlyOn('b')] }), task(loggingModule(log, 't'))], {
          loop: loopOver(perHost),
        }),
      ],
      { hosts: ['a', 'b', 'c'] },
    );
    expect(eventsOf(events, 'include-entered').map(event => [event.within[0], event.hosts])).toEqual([
      ['x', ['a', 'b', 'c']],
      ['y', ['a']],
      ['z', ['c']],
    ]);
    expect(log).toEqual(['t@a', 't@c', 't@a', 't@c']);
  });

  test('a task in nested looped includes is labelled with the item of each loop', async () => {
    const inner = include([task(debugModule, { name: 't', loop: loopOver(['i']) })], { loop: loopOver(['b']) });
    const { ends } = await runSteps([include([inner], { loop: loopOver(['a']) })]);
    expect(ends).toEqual(['t[a][b][i]@node001 ok', 't[a][b]@node001 ok']);
  });

  test('an import evaluates its condition for each task, and its vars lazily', async () => {
    let asked = 0;
    const when = expr(() => {
      asked += 1;
      return true;
    });
    const { ends, events } = await runSteps([
      include([task(debugModule, { name: 'a', args: args({ msg: ref('v') }) }), task(debugModule, { name: 'b' })], {
        mode: 'import',
        when: [when],
        vars: new Map([['v', lit('lazy')]]),
      }),
    ]);
    expect([ends, asked]).toEqual([['a@node001 ok', 'b@node001 ok'], 2]);
    expect(eventsOf(events, 'ended')[0]?.text).toBe('lazy');
    expect(eventsOf(events, 'include-entered')).toEqual([]);
  });

  test('a skipped include registers the results of its tasks as skipped', async () => {
    const { ends } = await runSteps([
      include([task(debugModule, { register: 'r' })], { name: lit('inc'), when: [lit(false)] }),
      task(debugModule, { name: 'uses it', when: [ref('r.skipped')] }),
    ]);
    expect(ends).toEqual(['inc@node001 skipped', 'uses it@node001 ok']);
  });

  test('an include whose loop cannot be evaluated fails, and `rescue` catches the failure', async () => {
    const bad = include([task(debugModule)], { name: lit('inc'), loop: loopOver('n1,n2') });
    const { ends, outcome } = await runSteps([block([bad], { rescue: [task(debugModule, { name: 'rescue' })] })]);
    expect([outcome, ends]).toEqual(['done', ['inc@node001 rescued', 'rescue@node001 ok']]);
  });
});

test('a run emits run-started, play-started, task-started, ended and run-ended in that order', async () => {
  const outside = world();
  await run(plan(play([task(debugModule, { name: 'a' })])), outside.deps);
  expect(outside.events.map(event => event.type)).toEqual([
    'run-started',
    'play-started',
    'task-started',
    'ended',
    'run-ended',
  ]);
  expect(ends(outside.events)).toEqual(['a@node001 ok']);
});
