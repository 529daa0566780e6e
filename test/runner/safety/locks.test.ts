import { describe, expect, test } from 'vitest';
import { Failure } from '../../../src/core/failure.ts';
import type { KnownMembership, MembershipView, Risk } from '../../../src/core/guard.ts';
import type { MembershipLock } from '../../../src/core/lock.ts';
import { type Overlay, summarizeOverlay } from '../../../src/platforms/bcm/overlay.ts';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  convergeModule,
  eventsOf,
  freeLock,
  guardOf,
  loggingModule,
  observeModule,
  plan,
  play,
  promote,
  remove,
  runSteps,
  task,
  world,
} from '../../support/world.ts';

const state = () => ({ value: 'old' });
const guarded = (risks: readonly Risk[] = [promote], more = {}) =>
  task(convergeModule(state(), 'new', { guarded: true, risks: () => risks, ...more }), { name: 'promote' });
const lockOf = (take: () => Promise<never>): MembershipLock => ({ ...freeLock(), take });
const yes = { options: { yes: true } };

describe('the lock on the membership', () => {
  test('is held from before the confirmation prompt to the end, and verified before each change', async () => {
    const log: string[] = [];
    const { outcome } = await runSteps([guarded(), guarded([remove])], {
      lock: freeLock(log),
      answer: () => {
        log.push('asked');
        return true;
      },
    });
    expect(outcome).toBe('done');
    expect(log).toEqual(['take', 'asked', 'confirm', 'confirm', 'release']);
  });

  test('is not taken if nothing will change, or in check mode', async () => {
    const log: string[] = [];
    const there = task(convergeModule({ value: 'new' }, 'new', { guarded: true, risks: () => [promote] }));
    expect((await runSteps([there], { lock: freeLock(log), ...yes })).outcome).toBe('done');
    await runSteps([guarded()], { lock: freeLock(log), options: { check: true } });
    expect(log).toEqual([]);
  });

  test('that a killed run left behind is released by a resume that does not need it', async () => {
    const recordedRun = { begunAtMs: 0, ended: [], interrupted: [] };
    const groups = new Map([['etcd', ['node001']]]);
    const there = task(convergeModule({ value: 'new' }, 'new', { guarded: true, risks: () => [promote] }));
    for (const [steps, more, wanted] of [
      [[there], { recordedRun }, ['free']],
      [[there], {}, []],
      [[task(observeModule(async () => ({})))], { recordedRun }, []],
      [[guarded()], { recordedRun }, ['take', 'confirm', 'release']],
    ] as const) {
      const log: string[] = [];
      const outside = world({ lock: freeLock(log), ...yes });
      const inventory = { ...outside.deps.inventory, groups };
      await run(plan(play(steps)), { ...outside.deps, ...more, inventory });
      expect(log).toEqual(wanted);
    }
  });

  test('is released after a failure, a refusal or a declined prompt', async () => {
    const failing = guarded([promote], {
      apply: async () => {
        throw new Failure('task-failed', 'no');
      },
    });
    for (const [step, more] of [
      [failing, yes],
      [guarded(), { guard: guardOf('refused'), ...yes }],
      [guarded(), { answer: () => false }],
    ] as const) {
      const log: string[] = [];
      expect((await runSteps([step], { lock: freeLock(log), ...more })).outcome).not.toBe('done');
      expect([log[0], log.at(-1)]).toEqual(['take', 'release']);
    }
  });

  test('held by another run ends this run before any prompt or change', async () => {
    const held = lockOf(async () => {
      throw new Failure('locked', 'another run is changing this cluster: r0');
    });
    const log: string[] = [];
    const { outcome, asked, events } = await runSteps([guarded(), task(loggingModule(log, 'after'))], {
      lock: held,
      answer: () => true,
    });
    expect([outcome, asked]).toEqual(['locked', []]);
    expect(eventsOf(events, 'changing')).toEqual([]);
    expect(eventsOf(events, 'run-ended')[0]).toMatchObject({ error: { code: 'locked' } });
  });

  test('that is lost during the run stops the run before its next change', async () => {
    const lost: MembershipLock = {
      ...freeLock(),
      take: async () => ({
        confirm: async () => {
          throw new Failure('locked', 'another run is changing this cluster: r0');
        },
        release: async () => {},
      }),
    };
    const { outcome, events } = await runSteps([guarded(), guarded([remove])], { lock: lost, ...yes });
    expect(outcome).toBe('locked');
    expect(eventsOf(events, 'changing')).toHaveLength(0);
  });

  test('cannot be stored without a quorum, so the run warns once and continues', async () => {
    const blind = lockOf(async () => {
      throw new Failure('no-quorum', 'etcd has no quorum');
    });
    const { outcome, events } = await runSteps([guarded(), guarded([remove])], { lock: blind, ...yes });
    expect(outcome).toBe('done');
    const warnings = eventsOf(events, 'warning').map(({ message }) => message);
    expect(warnings).toEqual([expect.stringContaining('cannot be stored in etcd (etcd has no quorum)')]);
  });

  test('is not taken for a command of unknown effect', async () => {
    const log: string[] = [];
    const opaque = task(actModule(async () => ({}), { risks: () => [{ kind: 'opaque', command: 'make' }] }));
    expect((await runSteps([opaque], { lock: freeLock(log) })).outcome).toBe('done');
    expect(log).toEqual([]);
  });
});

describe('the membership and overlays that a run expects', () => {
  const view = (...names: readonly string[]): MembershipView => ({
    clusterId: 'c',
    members: names.map(name => ({ id: name, name, role: 'voter', health: 'healthy', leader: false, peerUrl: '' })),
    quorumStatus: { voters: names.length, healthy: names.length, learners: 0, quorum: 2, spareVoters: 1 },
  });

  /** A cluster that `promote` grows, and a guard that reads its members when the test allows it. */
  function scene(o: { readonly blindAfter?: true; readonly foreign?: string } = {}) {
    let members = view('a', 'b');
    let blind = false;
    const inner = guardOf('safe', () => members);
    const knownThen: (KnownMembership | undefined)[] = [];
    const guard: typeof inner = {
      ...inner,
      judge: async (risk, context) => {
        blind = false;
        const known = context.known?.(members);
        if (!context.probe.check) knownThen.push(known && { ...known, since: [...known.since] });
        const judgement = await inner.judge(risk, context);
        return context.probe.check ? judgement : { ...judgement, seen: members };
      },
      membership: async () => (blind ? undefined : members),
      drift: (_, now) => (now.members.length === 3 && o.foreign ? [o.foreign] : []),
    };
    const old = state();
    const one = task(
      convergeModule(old, 'new', {
        guarded: true,
        risks: () => [promote],
        apply: async () => {
          old.value = 'new';
          members = view('a', 'b', 'c');
          blind = o.blindAfter === true;
          return undefined;
        },
      }),
      { name: 'one' },
    );
    return { guard, one, known: () => knownThen };
  }
  const on = { groups: { etcd: ['node001'] }, ...yes };

  test('the guard compares with the membership that was read after the previous change', async () => {
    const { guard, one, known } = scene();
    const { events } = await runSteps([one, guarded([remove])], { guard, ...on });
    expect(known().map(k => [k?.view.members.length, k?.since])).toEqual([
      [2, []],
      [3, []],
    ]);
    expect(eventsOf(events, 'membership').map(event => [event.moment, event.view.members.length])).toEqual([
      ['before', 2],
      ['between', 3],
      ['after', 3],
    ]);
  });

  test('are shared between different endpoints of the same cluster', async () => {
    const { guard, one, known } = scene();
    const byHand = { endpoints: ['https://10.141.0.1:2379'] };
    const other: Risk = { kind: 'membership', change: 'remove', member: { name: 'node003' }, access: byHand };
    await runSteps([one, guarded([other]), guarded([remove])], { guard, ...on });
    expect(known().map(k => [k?.view.members.length, k?.since])).toEqual([
      [2, []],
      [3, []],
      [3, []],
    ]);
  });

  test("include the run's own change if the cluster could not be read after it", async () => {
    const { guard, one, known } = scene({ blindAfter: true });
    await runSteps([one, guarded([remove])], { guard, ...on });
    expect(known().map(k => [k?.view.members.length, k?.since])).toEqual([
      [2, []],
      [2, [promote]],
    ]);
  });

  test("a foreign change that is seen after the run's own stops the run, and its own change counts as made", async () => {
    const { guard, one } = scene({ foreign: 'somebody else is changing this cluster' });
    const { outcome, ends, events } = await runSteps([one, guarded([remove])], { guard, ...on });
    expect([outcome, ends]).toEqual(['refused', ['one@node001 changed']]);
    expect(eventsOf(events, 'changing')).toHaveLength(1);
  });

  test('the run stops if an overlay would end up different from the plan', async () => {
    const overlay: Overlay = {
      name: 'kube-default-etcd',
      priority: 500,
      allHeadNodes: false,
      nodes: ['node002', 'node001'],
      categories: [],
      roles: [],
    };
    let nodes: readonly string[] = ['node001', 'node002'];
    const becomes = () =>
      ({ kind: 'configuration', overlay: overlay.name, summary: summarizeOverlay({ ...overlay, nodes }) }) as const;
    const same = await runSteps([guarded([], { risks: () => [promote, becomes()] })], yes);
    expect(same.outcome).toBe('done');
    const { outcome, events } = await runSteps([guarded([], { risks: () => [promote, becomes()] })], {
      answer: () => {
        nodes = [...nodes, 'node009'];
        return true;
      },
    });
    expect(outcome).toBe('refused');
    expect(eventsOf(events, 'changing')).toEqual([]);
    expect(eventsOf(events, 'run-ended')[0]?.error?.message).toContain(
      'it would now become nodes node001,node002,node009; categories none',
    );
  });
});
