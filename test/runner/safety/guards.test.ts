import { describe, expect, test } from 'vitest';
import { Failure, Unreachable } from '../../../src/core/failure.ts';
import type { MembershipView, Risk } from '../../../src/core/guard.ts';
import type { Task } from '../../../src/core/plan.ts';
import { refusalFailure } from '../../../src/runner/dry-run/refusal.ts';
import { reportOf } from '../../../src/runner/interpreter/fault.ts';
import {
  actModule,
  args,
  block,
  convergeModule,
  debugModule,
  eventsOf,
  expr,
  failModule,
  guardOf,
  include,
  lit,
  loggingModule,
  loopOver,
  observeModule,
  promote,
  ref,
  remove,
  runSteps,
  setFactModule,
  type TaskOverrides,
  task,
} from '../../support/world.ts';

/** A task that makes one guarded change. */
function guarded(risks: readonly Risk[] = [promote], more: TaskOverrides = {}): Task & { state: { value: string } } {
  const state = { value: 'old' };
  return {
    ...task(convergeModule(state, 'new', { guarded: true, risks: () => risks }), { name: 'promote', ...more }),
    state,
  };
}

test('a refusal names the risk, and the option that accepts it', () => {
  const standing = { voters: 3, healthy: 2, learners: 0, quorum: 2, spareVoters: 0 };
  const failure = refusalFailure(
    {
      kind: 'refused',
      risk: remove,
      reason: 'every voter must be healthy before this, and node002 is not',
      before: standing,
      after: { ...standing, healthy: 1, spareVoters: -1 },
      next: 'bring node002 back first: quorate status',
      refusals: [
        {
          name: 'voters-down',
          reason: 'every voter must be healthy before this, and node002 is not',
          next: 'bring node002 back first: quorate status',
        },
      ],
    },
    ['voters-down'],
  );
  const { message, hint } = reportOf(failure, {});
  expect(message).toBe('every voter must be healthy before this, and node002 is not (voters-down)');
  expect(hint).toBe('bring node002 back first: quorate status; --allow voters-down accepts it');
});

describe('confirmation', () => {
  test('the planned changes are shown before any is made, and are confirmed with one prompt', async () => {
    const log: string[] = [];
    const one = guarded();
    const two = guarded([remove], { name: 'remove' });
    const { outcome, asked, events } = await runSteps([task(loggingModule(log, 'before')), one, two], {
      guard: guardOf('fragile'),
      answer: () => {
        log.push('asked');
        return true;
      },
    });
    expect(outcome).toBe('done');
    expect(log).toEqual(['before@node001', 'asked', 'before@node001']);
    expect(asked.map(steps => steps.map(step => [step.name, step.host, step.verdict.kind]))).toEqual([
      [
        ['promote', 'node001', 'fragile'],
        ['remove', 'node001', 'fragile'],
      ],
    ]);
    const types = events.filter(event => !('at' in event)).map(event => event.type);
    expect(types.slice(0, 5)).toEqual(['run-started', 'dry-run', 'planned-changes', 'confirmed', 'play-started']);
    expect(eventsOf(events, 'dry-run').flatMap(event => event.at ?? [])).toEqual(['looks', 'promote', 'remove']);
    expect(eventsOf(events, 'confirmed')).toEqual([
      { type: 'confirmed', how: 'typed', to: ['promote (fragile)', 'remove (fragile)'] },
    ]);
    expect([one.state.value, two.state.value]).toEqual(['new', 'new']);
  });

  test('--yes confirms without a prompt, and the plan is shown whatever the verdict', async () => {
    for (const kind of ['safe', 'fragile', 'interrupts'] as const) {
      const { outcome, asked, events } = await runSteps([guarded()], {
        guard: guardOf(kind),
        options: { yes: true },
        answer: () => false,
      });
      expect([outcome, asked]).toEqual(['done', []]);
      expect(eventsOf(events, 'confirmed')[0]?.how).toBe('--yes');
      expect(eventsOf(events, 'planned-changes')).toHaveLength(1);
    }
  });

  test.each([
    ['without a terminal and without --yes', {}, 'refused', 'not-confirmed', ['quorate run site.yml --yes']],
    ['after a no', { answer: () => false }, 'interrupted', 'interrupted', []],
  ] as const)('%s, the run shows its plan and changes nothing', async (_, more, ended, code, next) => {
    const one = guarded();
    const { outcome, events, ends } = await runSteps([task(debugModule), one], { guard: guardOf('safe'), ...more });
    expect([outcome, ends, one.state.value]).toEqual([ended, [], 'old']);
    expect(eventsOf(events, 'planned-changes')).toHaveLength(1);
    expect(eventsOf(events, 'dry-run').filter(({ at }) => at === undefined)).toHaveLength(1);
    expect(eventsOf(events, 'run-ended')[0]).toMatchObject({ error: { code }, next });
  });

  test('there is no prompt if nothing would change', async () => {
    const one = guarded();
    one.state.value = 'new';
    const { outcome, asked, events } = await runSteps([one], { answer: () => false });
    expect([outcome, asked, eventsOf(events, 'planned-changes')]).toEqual(['done', [], []]);
  });

  test('a playbook that changes no membership just runs, opaque commands included', async () => {
    const opaque = actModule(async () => ({}), { risks: () => [{ kind: 'opaque', command: 'ls' }] });
    const { outcome, events } = await runSteps([task(opaque), task(convergeModule({ value: 'a' }, 'b'))], {
      guard: guardOf('refused'),
    });
    expect(outcome).toBe('done');
    expect(eventsOf(events, 'dry-run')).toEqual([]);
    expect(eventsOf(events, 'judged')).toEqual([]);
  });

  test('a step whose verdict is worse than planned needs a new confirmation, which --yes does not give', async () => {
    let judged = 0;
    const guard = () => {
      judged = 0;
      return guardOf(() => {
        judged += 1;
        return judged === 1 ? 'safe' : 'interrupts';
      });
    };
    const asked = await runSteps([guarded()], { guard: guard(), answer: () => true });
    expect(asked.asked).toHaveLength(2);
    expect(asked.outcome).toBe('done');

    const one = guarded();
    const refused = await runSteps([one], { guard: guard(), options: { yes: true } });
    expect([refused.outcome, one.state.value]).toEqual(['refused', 'old']);
    expect(eventsOf(refused.events, 'ended')[0]?.error?.code).toBe('not-confirmed');
  });

  test('one confirmation covers all loop iterations that the plan showed', async () => {
    const rounds: string[] = [];
    const inner = task(
      actModule(async (_host, { node }) => ({ node: String(rounds.push(String(node))) }), {
        guarded: true,
        risks: () => [promote],
      }),
      { name: 'promote', args: args({ node: ref('item') }) },
    );
    const { outcome, asked } = await runSteps([include([inner], { loop: loopOver(['n1', 'n2']) })], {
      guard: guardOf('fragile'),
      answer: () => true,
    });
    expect([outcome, rounds]).toEqual(['done', ['n1', 'n2']]);
    expect(asked.map(steps => steps.map(step => step.within))).toEqual([[['n1'], ['n2']]]);
  });

  test('the confirmation of one loop iteration does not cover the same verdict in another', async () => {
    const inner = task(
      actModule(async () => ({}), { guarded: true, risks: () => [promote] }),
      { name: 'promote' },
    );
    let judged = 0;
    const guard = guardOf(() => {
      judged += 1;
      // The dry run sees n1 fragile and n2 safe; live, both are fragile.
      return judged === 2 ? 'safe' : 'fragile';
    });
    const { asked } = await runSteps([include([inner], { loop: loopOver(['n1', 'n2']) })], {
      guard,
      answer: () => true,
    });
    expect(asked.map(steps => steps.map(step => step.within))).toEqual([[['n1'], ['n2']], [['n2']]]);
  });
});

describe('refusals', () => {
  test('a host that waited for its turn does not begin after a refusal on another', async () => {
    for (const kind of ['converge', 'act'] as const) {
      const changed: string[] = [];
      let judged = 0;
      const guard = guardOf(() => {
        judged += 1;
        return judged === 3 ? 'refused' : 'safe';
      });
      const apply = async (host: { name: string }) => {
        changed.push(host.name);
        return {};
      };
      const more = { guarded: true, risks: () => [promote] };
      const module =
        kind === 'act' ? actModule(apply, more) : convergeModule({ value: 'old' }, 'new', { ...more, apply });
      const { outcome, ends } = await runSteps([task(module, { name: 't' })], {
        hosts: ['a', 'b'],
        guard,
        options: { yes: true },
      });
      expect([outcome, changed, ends]).toEqual(['refused', [], ['t@a failed', 't@b stopped']]);
    }
  });

  test('a run changes nothing if any planned step is refused', async () => {
    const log: string[] = [];
    const one = guarded();
    const acting = actModule(async () => {
      log.push('acted');
      return {};
    });
    const { outcome, events } = await runSteps([task(acting), one], {
      guard: guardOf('refused'),
      options: { yes: true },
    });
    expect([outcome, log, one.state.value]).toEqual(['refused', [], 'old']);
    expect(eventsOf(events, 'run-ended')[0]).toMatchObject({
      error: {
        code: 'guard-refused',
        message: 'step 2, “promote”: it is refused (lost-quorum)',
        hint: 'wait until it is healthy. The last resort, only if you accept the risk, is --allow lost-quorum',
      },
    });
  });

  test('a refusal during the run cannot be rescued or ignored, and stops all hosts after their `always` sections', async () => {
    const log: string[] = [];
    let judged = 0;
    const guard = guardOf(() => {
      judged += 1;
      return judged <= 2 ? 'safe' : 'refused';
    });
    const one = guarded([promote], {
      ignoreErrors: lit(true),
      failedWhen: [lit(false)],
      retries: lit(3),
      when: [expr(scope => scope.get('inventory_hostname') === 'a')],
    });
    const { outcome, ends } = await runSteps(
      [
        block([one, task(loggingModule(log, 'body'))], {
          rescue: [task(loggingModule(log, 'rescue'))],
          always: [task(loggingModule(log, 'always'), { name: 'always', when: [expr(() => judged > 2)] })],
        }),
        task(loggingModule(log, 'later')),
        guarded([remove], { when: [expr(() => judged < 2)] }),
      ],
      { hosts: ['a', 'b'], guard: { ...guard }, options: { yes: true, forks: 1 } },
    );
    expect(outcome).toBe('refused');
    expect(ends).toEqual(['promote@a failed', 'always@a ok', 'always@b ok']);
    // The other calls come from the dry run.
    expect(log.slice(-2)).toEqual(['always@a', 'always@b']);
    expect(log).not.toContain('rescue@a');
    expect(one.state.value).toBe('old');
  });

  test('--allow overrides the refusal of the named risk, and is shown in the plan and recorded', async () => {
    const one = guarded();
    const { outcome, events } = await runSteps([one], {
      guard: guardOf('refused'),
      options: { yes: true, allow: ['lost-quorum'] },
    });
    expect([outcome, one.state.value]).toEqual(['done', 'new']);
    expect(eventsOf(events, 'planned-changes')[0]?.steps[0]?.verdict.kind).toBe('refused');
    expect(eventsOf(events, 'confirmed').map(event => event.how)).toEqual(['--yes', '--allow']);
  });

  test("a task's `allow` does not override a refusal, but makes the hint suggest --allow", async () => {
    const { outcome, events } = await runSteps([guarded([promote], { allow: ['lost-quorum'] })], {
      guard: guardOf('refused'),
      options: { yes: true },
    });
    expect(outcome).toBe('refused');
    expect(eventsOf(events, 'run-ended')[0]?.error?.hint).toBe(
      'wait until it is healthy; --allow lost-quorum accepts it',
    );
  });
});

describe('guarded changes', () => {
  test('are made one at a time, and a host that had to wait reads the state again', async () => {
    let inside = 0;
    let peak = 0;
    let value = 'old';
    let applied = 0;
    const module = convergeModule({ value }, 'new', {
      guarded: true,
      risks: () => [promote],
      observe: async () =>
        value === 'new'
          ? { kind: 'same', state: null, result: { value } }
          : { kind: 'differs', state: null, changes: [{ what: 'x' }] },
      apply: async host => {
        inside += 1;
        peak = Math.max(peak, inside);
        await host.clock.sleep(1, host.signal);
        inside -= 1;
        applied += 1;
        value = 'new';
        return undefined;
      },
    });
    const { outcome, ends } = await runSteps([task(module, { name: 't' })], {
      hosts: ['a', 'b', 'c'],
      guard: guardOf('safe'),
      options: { yes: true },
    });
    expect([outcome, peak, applied]).toEqual(['done', 1, 1]);
    expect(ends).toEqual(['t@a changed', 't@b ok', 't@c ok']);
  });

  test('with several risks have each one judged as if the earlier ones had happened', async () => {
    const guard = guardOf('safe');
    await runSteps([guarded([promote, remove])], { guard, options: { yes: true } });
    const real = guard.contexts.filter(context => !context.probe.check);
    expect(real.map(context => context.probe.assumed)).toEqual([[], [promote]]);
  });

  test('are judged with the evidence of earlier actions, such as a snapshot, which the dry run assumes', async () => {
    const guard = guardOf('safe');
    const proof = { kind: 'snapshot', takenAtMs: 5, path: '/x', membership: 'a:voter' } as const;
    const snapshot = task(actModule(async () => ({}), { proves: () => [proof] }));
    await runSteps([guarded([promote]), snapshot, guarded([remove])], { guard, options: { yes: true } });
    expect(guard.contexts.map(({ probe, evidence }) => [probe.check, evidence])).toEqual([
      [true, []],
      [true, [{ kind: 'snapshot', takenAtMs: 0, path: '', membership: '', assumedAfter: 1 }]],
      [false, []],
      [false, [proof]],
    ]);
  });

  test('of unknown effect cause a warning if the membership differs afterwards', async () => {
    let names = ['node001', 'node002'];
    const view = (): MembershipView => ({
      clusterId: 'c',
      members: names.map(name => ({ id: name, name, role: 'voter', health: 'healthy', leader: false, peerUrl: '' })),
      quorumStatus: { voters: 2, healthy: 2, learners: 0, quorum: 2, spareVoters: 0 },
    });
    const opaque = actModule(
      async () => {
        names = ['node001'];
        return {};
      },
      { risks: () => [{ kind: 'opaque', command: './tidy-up' }] },
    );
    const { events } = await runSteps([task(opaque, { name: 'tidy' })], {
      guard: guardOf('safe', view),
      groups: { etcd: ['node001'] },
    });
    expect(eventsOf(events, 'warning').map(event => event.message)).toEqual([
      'tidy on node001 changed the membership: node001 (voter), node002 (voter) → node001 (voter)',
    ]);
    expect(eventsOf(events, 'changing')[0]?.changes).toEqual([{ what: './tidy-up' }]);
  });

  test('the members are shown before and after a guarded run', async () => {
    const view: MembershipView = {
      clusterId: 'c',
      members: [],
      quorumStatus: { voters: 1, healthy: 1, learners: 0, quorum: 1, spareVoters: 0 },
    };
    const { events } = await runSteps([guarded()], {
      guard: guardOf('safe', () => view),
      groups: { etcd: ['node001'] },
      options: { yes: true },
    });
    expect(eventsOf(events, 'membership').map(event => event.moment)).toEqual(['before', 'after']);
  });
});

describe('check mode', () => {
  const check = { options: { check: true } };

  test('changes nothing, and tasks that depend on the result of a skipped action end as unknown', async () => {
    const state = { value: 'old' };
    const acting = actModule(async () => {
      throw new Error('must not run');
    });
    const { ends, events, outcome } = await runSteps(
      [
        task(convergeModule(state, 'new'), { name: 'bring', register: 'brought' }),
        task(debugModule, { name: 'is changed', when: [ref('brought.changed')] }),
        task(debugModule, { name: 'uses a field', args: args({ msg: ref('brought.value') }) }),
        task(acting, { name: 'act', register: 'acted' }),
        task(debugModule, { name: 'asks', when: [ref('acted.rc')], register: 'asked' }),
        task(debugModule, { name: 'asks what was asked', when: [ref('asked.x')] }),
        task(debugModule, { name: 'false decides', when: [ref('acted.rc'), lit(false)] }),
        task(debugModule, { name: 'elsewhere', delegateTo: ref('acted.host') }),
        task(debugModule, { name: 'loops', loop: loopOver(ref('acted.items')) }),
        task(acting, { name: 'acts', loop: loopOver([1]), register: 'all' }),
        task(debugModule, { name: 'asks the loop', when: [ref('all.changed')] }),
        include([task(debugModule, { name: 'inner', register: 'inner' })], {
          name: lit('includes'),
          loop: loopOver(ref('acted.items')),
        }),
        task(debugModule, { name: 'asks the inner', when: [ref('inner.x')] }),
      ],
      check,
    );
    expect(ends).toEqual([
      'bring@node001 changed',
      'is changed@node001 ok',
      'uses a field@node001 unknown',
      'act@node001 unknown',
      'asks@node001 unknown',
      'asks what was asked@node001 unknown',
      'false decides@node001 skipped',
      'elsewhere@node001 unknown',
      'loops@node001 unknown',
      'acts[1]@node001 unknown',
      'acts@node001 unknown',
      'asks the loop@node001 unknown',
      'includes@node001 unknown',
      'asks the inner@node001 unknown',
    ]);
    expect(eventsOf(events, 'ended').map(event => event.text)[4]).toBe('depends on the result of act');
    expect([outcome, state.value, eventsOf(events, 'changing')]).toEqual(['done', 'old', []]);
  });

  test('facts that would be set are unknown, not undefined', async () => {
    const { ends } = await runSteps(
      [
        task(
          actModule(async () => ({})),
          { name: 'act', register: 'acted' },
        ),
        task(setFactModule, { name: 'set', args: args({ a: 1, b: ref('acted.x') }) }),
        task(setFactModule, { name: 'may set', args: args({ c: 1 }), when: [ref('acted.x')] }),
        task(debugModule, { name: 'a', args: args({ msg: ref('a') }) }),
        task(debugModule, { name: 'b', args: args({ msg: ref('b') }) }),
        task(debugModule, { name: 'c', args: args({ msg: ref('c') }) }),
      ],
      check,
    );
    expect(ends.slice(1)).toEqual([
      'set@node001 unknown',
      'may set@node001 unknown',
      'a@node001 ok',
      'b@node001 unknown',
      'c@node001 unknown',
    ]);
  });

  test('later tasks can use the result that a skipped change predicts', async () => {
    const module = convergeModule({ value: 'old' }, 'new', {
      observe: async () => ({ kind: 'differs', state: null, changes: [{ what: 'x' }], foreseen: { value: 'soon' } }),
    });
    const { events } = await runSteps(
      [task(module, { register: 'r' }), task(debugModule, { args: args({ msg: ref('r.value') }) })],
      check,
    );
    expect(eventsOf(events, 'ended')[1]?.text).toBe('soon');
  });

  test('after the first skipped change, only modules with `foresees` are run', async () => {
    const asked: string[] = [];
    const look = (name: string, foresees: boolean) =>
      task(
        observeModule(
          async () => {
            asked.push(name);
            return {};
          },
          { foresees },
        ),
        { name },
      );
    const bring = task(convergeModule({ value: 'old' }, 'new'), { name: 'bring' });
    const { ends } = await runSteps([look('a', false), bring, look('b', true), look('c', false)], check);
    expect(asked).toEqual(['a', 'b']);
    expect(ends.at(-1)).toBe('c@node001 unknown');
  });

  test('a failing task is not retried after a skipped change', async () => {
    const failing = observeModule(async () => {
      throw new Failure('timed-out', 'not yet');
    });
    const bring = task(convergeModule({ value: 'old' }, 'new'));
    const { clock, outcome } = await runSteps([bring, task(failing, { retries: lit(9) })], check);
    expect([outcome, clock.slept]).toEqual(['failed', []]);
  });

  test('each risk is judged as if the earlier ones had happened, and one refusal makes the run end as refused', async () => {
    const guard = guardOf((risk, assumed) => (risk === remove && assumed.includes(promote) ? 'refused' : 'safe'));
    const { outcome, events, asked } = await runSteps([guarded([promote]), guarded([remove], { name: 'remove' })], {
      guard,
      ...check,
      answer: () => true,
    });
    expect([outcome, asked]).toEqual(['refused', []]);
    expect(eventsOf(events, 'planned-changes')[0]?.steps.map(step => step.verdict.kind)).toEqual(['safe', 'refused']);
  });

  test('a converge module that cannot read its state ends as unknown after a skipped change, and fails otherwise', async () => {
    const blind = convergeModule({ value: 'old' }, 'new', {
      observe: async () => {
        throw new Failure('bcm-refused', 'no such overlay');
      },
    });
    const unsure = convergeModule({ value: 'old' }, 'new', { observe: async () => ({ kind: 'unknown', why: 'dark' }) });
    const bring = task(convergeModule({ value: 'old' }, 'new'));
    const before = await runSteps([task(blind, { name: 't' })], check);
    expect([before.outcome, before.ends]).toEqual(['failed', ['t@node001 failed']]);
    const after = await runSteps([bring, task(blind, { name: 't' }), task(unsure, { name: 'u' })], check);
    expect([after.outcome, after.ends.slice(1)]).toEqual(['done', ['t@node001 unknown', 'u@node001 unknown']]);
    expect(eventsOf(after.events, 'ended')[1]?.text).toBe('cannot be predicted: no such overlay');
  });
});

describe('the dry run', () => {
  test('replaces the real run if it skipped nothing, so that no task runs twice', async () => {
    const log: string[] = [];
    const one = guarded();
    one.state.value = 'new';
    const { outcome, ends, events } = await runSteps([task(loggingModule(log, 'look'), { name: 'look' }), one]);
    expect([outcome, log, ends]).toEqual(['done', ['look@node001'], ['look@node001 ok', 'promote@node001 ok']]);
    expect(eventsOf(events, 'play-started')).toHaveLength(1);
    expect(eventsOf(events, 'run-ended')[0]?.totals.node001).toMatchObject({ ok: 2 });
  });

  test('does not replace the real run if an expression reads check_mode or an action was skipped', async () => {
    const log: string[] = [];
    const same = guarded();
    same.state.value = 'new';
    const real = task(loggingModule(log, 'real'), {
      name: 'real',
      when: [expr(scope => scope.get('check_mode') === false)],
    });
    expect((await runSteps([same, real])).ends).toEqual(['promote@node001 ok', 'real@node001 ok']);
    const plain = task(convergeModule({ value: 'a' }, 'b'), { name: 'plain' });
    expect((await runSteps([same, plain])).ends).toEqual(['promote@node001 ok', 'plain@node001 changed']);
    const proof = task(
      actModule(async () => ({}), { proves: () => [] }),
      { name: 'snapshot' },
    );
    expect((await runSteps([same, proof])).ends).toEqual(['promote@node001 ok', 'snapshot@node001 changed']);
  });

  test('fails the run without a prompt if a task fails before any skipped change', async () => {
    const { outcome, asked, ends, events } = await runSteps([task(failModule, { name: 'f' }), guarded()], {
      answer: () => true,
    });
    expect([outcome, asked, ends]).toEqual(['failed', [], ['f@node001 failed']]);
    expect(eventsOf(events, 'run-ended')[0]?.next).toEqual(['quorate status']);
  });

  test('prevents all changes if a host that a later task needs is unreachable', async () => {
    const one = guarded();
    const down = convergeModule({ value: 'a' }, 'b', {
      observe: async () => {
        throw new Unreachable('node003', 'no route to host');
      },
    });
    const { outcome, ends, events } = await runSteps([one, task(down, { name: '6.1 empty' })], {
      options: { yes: true },
    });
    expect([outcome, ends, one.state.value]).toEqual(['unreachable', [], 'old']);
    expect(eventsOf(events, 'run-ended')[0]?.error).toMatchObject({
      code: 'unreachable',
      message: 'node003 is unreachable: no route to host; “6.1 empty” would need this host',
      hint: 'start the host, or exclude it, then run the playbook again',
    });
  });

  test('does not advise to start a host whose failure has advice of its own', async () => {
    const choices = [{ purpose: 'A login without a password must work', command: 'ssh node003 true' }];
    const locked = convergeModule({ value: 'a' }, 'b', {
      observe: async () => {
        throw new Unreachable('node003', 'ssh may not log in there', { choices }, 'locked');
      },
    });
    const { events } = await runSteps([guarded(), task(locked)], { options: { yes: true } });
    expect(eventsOf(events, 'run-ended')[0]?.error?.hint).toBe(
      'a login without a password must work: ssh node003 true',
    );
  });

  test('a failure after a skipped change leaves the later changes unknown, with a warning', async () => {
    const { events, outcome } = await runSteps(
      [guarded(), task(failModule, { name: 'f', when: [expr(scope => scope.get('check_mode') === true)] })],
      { options: { yes: true } },
    );
    expect(outcome).toBe('done');
    expect(eventsOf(events, 'warning').map(event => event.message)).toEqual([
      'the plan is incomplete; later changes are checked when they are reached: f: told to fail',
    ]);
  });

  test.each([
    ['does not warn', [], 0],
    ['warns, if the risk is allowed,', ['lost-quorum'], 1],
  ])('a run with a refused change %s that its later changes are unknown', async (_, allow, count) => {
    const inDryRun = [expr(scope => scope.get('check_mode') === true)];
    const { events } = await runSteps([guarded(), task(failModule, { name: 'f', when: inDryRun })], {
      guard: guardOf('refused'),
      options: { yes: true, allow },
    });
    const warnings = eventsOf(events, 'warning').filter(({ message }) => message.includes('the plan is incomplete'));
    expect(warnings).toHaveLength(count);
  });

  test('does not leak its registered results into the real run', async () => {
    const { ends } = await runSteps(
      [
        task(debugModule, { name: 'first', when: [expr(scope => scope.get('r') === undefined)] }),
        guarded([promote], { register: 'r' }),
      ],
      { options: { yes: true } },
    );
    expect(ends).toEqual(['first@node001 ok', 'promote@node001 changed']);
  });
});
