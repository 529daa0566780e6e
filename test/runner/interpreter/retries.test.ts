// `retries`, `until`, `delay` and `backoff`, and the tasks that they must not repeat.
import { describe, expect, test } from 'vitest';
import type { RunEvent } from '../../../src/core/event.ts';
import { AnswerLost, Failure, Unreachable } from '../../../src/core/failure.ts';
import type { ActModule, Module } from '../../../src/core/module.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { run } from '../../../src/runner/run.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import {
  actModule,
  convergeModule,
  eventsOf,
  expr,
  lit,
  observeModule,
  plan,
  play,
  promote,
  ref,
  runSteps,
  type TaskOverrides,
  task,
  world,
} from '../../support/world.ts';
import { inTurn, trouble } from './scripted-results.ts';

const hasSucceeded = expr(scope => ref('r.rc').render(scope) === 0);
const resultOf = ({ events }: { readonly events: readonly RunEvent[] }) => eventsOf(events, 'ended').at(-1)?.result;

describe('retries', () => {
  test('retries: 2 means three tries, 5 s apart', async () => {
    const { outcome, clock, events } = await runSteps([
      task(inTurn(trouble(), trouble(), { rc: 0 }), { retries: lit(2) }),
    ]);
    expect([outcome, clock.slept]).toEqual(['done', [5000, 5000]]);
    expect(
      eventsOf(events, 'retry').map(({ attempt, attempts, waitMs, because }) => [attempt, attempts, waitMs, because]),
    ).toEqual([
      [1, 3, 5000, 'it failed (command-failed); -v shows more'],
      [2, 3, 5000, 'it failed (command-failed); -v shows more'],
    ]);
  });

  test('`delay` and `backoff` space the attempts, and the task fails with the last error', async () => {
    const { outcome, clock, events } = await runSteps([
      task(inTurn(trouble(), trouble(), new Failure('timed-out', 'too slow')), {
        retries: lit(2),
        delay: lit(3),
        backoff: lit(2),
      }),
    ]);
    expect([outcome, clock.slept]).toEqual(['failed', [3000, 6000]]);
    expect(eventsOf(events, 'ended')[0]?.error?.code).toBe('timed-out');
  });

  test('`until` sees the registered result, and gives up after three retries by default', async () => {
    const until = [expr(scope => (scope.get('r') as { n: number }).n === 2)];
    expect(await runSteps([task(inTurn({ n: 1 }, { n: 2 }), { register: 'r', until })])).toMatchObject({
      outcome: 'done',
    });
    const never = await runSteps([
      task(inTurn({ n: 0 }, { n: 0 }, { n: 0 }, { n: 0 }), { register: 'r', until, delay: lit(1) }),
    ]);
    expect(never.outcome).toBe('failed');
    expect(eventsOf(never.events, 'ended')[0]).toMatchObject({
      error: { code: 'condition-not-met' },
      result: { n: 0, failed: true },
    });
  });

  test('a failed attempt that satisfies `until` is not retried', async () => {
    const until = [expr(scope => (scope.get('r') as { rc: number }).rc === 2)];
    const run = await runSteps([task(inTurn(trouble({ rc: 1 }), trouble({ rc: 2 })), { register: 'r', until })]);
    expect([run.outcome, run.clock.slept]).toEqual(['failed', [5000]]);
  });

  test('a non-repeatable action is not retried once it has started, neither after a failure nor for `until`', async () => {
    for (const more of [{}, { until: [lit(false)] }]) {
      let applied = 0;
      const once = actModule(
        async () => {
          applied += 1;
          if (!('until' in more)) throw trouble();
          return {};
        },
        { repeat: () => 'never' },
      );
      const { outcome } = await runSteps([task(once, { retries: lit(5), ...more })]);
      expect([outcome, applied]).toEqual(['failed', 1]);
    }
  });

  test('a non-repeatable action is retried if it failed before it started', async () => {
    let asked = 0;
    let applied = 0;
    const once = actModule(
      async () => {
        applied += 1;
        return {};
      },
      {
        repeat: () => 'never',
        done: async () => {
          asked += 1;
          if (asked === 1) throw trouble();
          return undefined;
        },
      },
    );
    expect((await runSteps([task(once, { retries: lit(5) })])).outcome).toBe('done');
    expect(applied).toBe(1);
  });

  test('after a lost response, a converge module reads the state again before it repeats its change', async () => {
    const state = { value: 'old' };
    let applied = 0;
    const module = convergeModule(state, 'new', {
      apply: async () => {
        applied += 1;
        if (applied === 2) state.value = 'new';
        throw new AnswerLost('node001', 'cmsh', 'the channel closed');
      },
    });
    const { outcome, ends } = await runSteps([task(module, { name: 't', retries: lit(3) })]);
    expect([outcome, applied, ends]).toEqual(['done', 2, ['t@node001 changed']]);
  });

  test('a task on an unreachable host is not retried', async () => {
    const { outcome, clock } = await runSteps([task(inTurn(new Unreachable('node001', 'x')), { retries: lit(3) })]);
    expect([outcome, clock.slept]).toEqual(['unreachable', []]);
  });

  test('`timeout` ends an attempt, which fails the task without a retry', async () => {
    let tries = 0;
    const slow = observeModule(async probe => {
      tries += 1;
      await new Promise((_, reject) => {
        probe.signal.addEventListener('abort', () => reject(probe.signal.reason));
      }).catch(() => probe.clock.sleep(1, probe.signal));
      return {};
    });
    const { events } = await runSteps([task(slow, { timeout: lit(7), retries: lit(1) })]);
    expect(tries).toBe(1);
    expect(eventsOf(events, 'ended')[0]?.error).toMatchObject({
      code: 'timed-out',
      message: "it did not finish within the task's timeout of 7 s",
    });
  });
});

/** Runs a task whose action must run only once and always fails, and counts its attempts. */
async function failingAction(error: Failure, action: Partial<ActModule>, keywords: TaskOverrides = {}) {
  let attempts = 0;
  const apply = async (): Promise<never> => {
    attempts += 1;
    throw error;
  };
  const module = actModule(apply, { repeat: () => 'never', ...action });
  const run = await runSteps([task(module, { retries: lit(2), ...keywords })], { options: { yes: true } });
  return { attempts, outcome: run.outcome, code: eventsOf(run.events, 'ended').at(-1)?.error?.code };
}

describe('an action that has started', () => {
  const lost = new AnswerLost('node001', 'the command', 'the channel closed');

  describe.each<[string, Partial<ActModule>]>([
    ['a command', { freeForm: 'cmd' }],
    ['a module of Ansible', { isOfAnsible: true }],
  ])('%s', (_, command) => {
    test('is retried after a failure', async () => {
      expect(await failingAction(trouble(), command)).toMatchObject({ attempts: 3, outcome: 'failed' });
    });

    test.each<[string, TaskOverrides]>([
      ['retries', {}],
      ['until', { until: [lit(false)] }],
    ])('is not repeated by `%s` if its answer was lost', async (_, keywords) => {
      expect(await failingAction(lost, command, keywords)).toMatchObject({ attempts: 1, code: 'answer-lost' });
    });

    test('is not retried if it changes the membership', async () => {
      expect(await failingAction(trouble(), { ...command, risks: () => [promote] })).toMatchObject({ attempts: 1 });
    });

    test('is retried after a lost answer if it is declared to only read', async () => {
      expect(await failingAction(lost, command, { changedWhen: [lit(false)], checkMode: lit(false) })).toMatchObject({
        attempts: 3,
      });
    });
  });

  test('a command is not repeated if it first fails and then loses its answer', async () => {
    const errors = [trouble(), lost, trouble()];
    const command = actModule(() => Promise.reject(errors.shift()), { repeat: () => 'never', freeForm: 'cmd' });
    const { clock, events } = await runSteps([task(command, { retries: lit(5) })]);
    expect([clock.slept, eventsOf(events, 'ended')[0]?.error?.code]).toEqual([[5000], 'answer-lost']);
  });

  test('a command is repeated until its `until` is true', async () => {
    const results = [{ rc: 1 }, { rc: 0 }];
    const command = actModule(async () => results.shift(), { repeat: () => 'never', freeForm: 'cmd' });
    const run = await runSteps([task(command, { register: 'r', until: [hasSucceeded] })]);
    expect(resultOf(run)).toMatchObject({ rc: 0, attempts: 2, failed: false });
  });

  test.each([
    ['never', 'its `until` is false, and the task is not repeated, because it must run only once'],
    ['safe', 'its `until` is false'],
  ] as const)(
    'the failure of `until` says whether an action with `repeat: %s` was repeated',
    async (repeat, message) => {
      const action = actModule(async () => ({}), { repeat: () => repeat });
      const { events } = await runSteps([task(action, { until: [lit(false)] })]);
      expect(eventsOf(events, 'ended')[0]?.error?.message).toBe(message);
    },
  );
});

describe('a task is not retried', () => {
  test.each([
    ['a refusal of a guard', new Failure('guard-refused', 'no quorum would be left'), 'refused'],
    ['a lock of another run', new Failure('locked', 'another run holds the lock'), 'locked'],
    ['a failure of the journal', new Failure('journal-failed', 'the disk is full'), 'failed'],
    ['a defect of a module', new TypeError('undefined is not a function'), 'defect'],
  ])('after %s', async (_, error, outcome) => {
    const run = await runSteps([task(inTurn(error, {}), { retries: lit(3) })]);
    expect([run.outcome, run.clock.slept]).toEqual([outcome, []]);
    expect(eventsOf(run.events, 'ended')[0]?.error?.message).toContain(error.message);
  });

  test.each<[string, TaskOverrides]>([
    ['without `retries` and `until`', {}],
    ['with `retries: 0`', { retries: lit(0) }],
    ['with a negative `retries`', { retries: lit(-2) }],
  ])('%s', async (_, keywords) => {
    const run = await runSteps([task(inTurn(trouble(), {}), keywords)]);
    expect([run.outcome, run.clock.slept]).toEqual(['failed', []]);
  });

  test('after the user has asked the run to stop', async () => {
    const outside = world({ emit: event => event.type === 'retry' && outside.stop.abort() });
    const { outcome } = await run(plan(play([task(inTurn(trouble(), {}), { retries: lit(3) })])), outside.deps);
    expect([outcome, outside.clock.slept]).toEqual(['interrupted', []]);
  });

  test('in check mode once a change was skipped, because that change never takes effect', async () => {
    const waiting = () => task(inTurn(trouble(), {}), { retries: lit(3) });
    const change = task(convergeModule({ value: 'old' }, 'new'));
    const alone = await runSteps([waiting()], { options: { check: true } });
    const afterChange = await runSteps([change, waiting()], { options: { check: true } });
    expect([alone.clock.slept, afterChange.clock.slept]).toEqual([[5000], []]);
  });
});

describe('`until` after a failed attempt', () => {
  test('retries the task if the condition needs a field that only a success has', async () => {
    const until = [ref('r.ready')];
    const run = await runSteps([task(inTurn(trouble(), { ready: true }), { register: 'r', until })]);
    expect([run.outcome, run.clock.slept]).toEqual(['done', [5000]]);
  });

  test('leaves the verdict on an action that must run only once to `failed_when`', async () => {
    const action = actModule(async () => ({ rc: 1 }), { repeat: () => 'never' });
    const run = await runSteps([task(action, { register: 'r', until: [hasSucceeded], failedWhen: [lit(false)] })]);
    expect([run.outcome, run.clock.slept]).toEqual(['done', []]);
  });

  test('leaves the verdict on the last attempt to `failed_when`', async () => {
    const keywords = { register: 'r', until: [hasSucceeded], failedWhen: [lit(false)], retries: lit(2) };
    const run = await runSteps([task(inTurn({ rc: 1 }, { rc: 1 }, { rc: 1 }), keywords)]);
    expect([run.outcome, run.clock.slept]).toEqual(['done', [5000, 5000]]);
  });
});

describe('`attempts` in the result', () => {
  const attemptsOf = async (module: Module, keywords: TaskOverrides): Promise<unknown> =>
    resultOf(await runSteps([task(module, { register: 'r', ...keywords })]))?.attempts;
  const twice = { retries: lit(2) };
  const acceptsAll = { ...twice, until: [hasSucceeded], failedWhen: [lit(false)] };
  const runsOnce = (apply: ActModule['apply']): Module => actModule(apply, { repeat: () => 'never' });

  test('is absent without `retries` and `until`', async () => {
    expect([await attemptsOf(inTurn({}), {}), await attemptsOf(inTurn(trouble()), {})]).toEqual([undefined, undefined]);
  });

  test('counts the attempts up to a success, even if that is the last one', async () => {
    expect(await attemptsOf(inTurn({}), twice)).toBe(1);
    expect(await attemptsOf(inTurn(trouble(), trouble(), {}), twice)).toBe(3);
  });

  test('counts only the retries once they have run out', async () => {
    expect(await attemptsOf(inTurn(trouble(), trouble(), trouble()), twice)).toBe(2);
    expect(await attemptsOf(inTurn({ rc: 1 }, { rc: 1 }, { rc: 1 }), acceptsAll)).toBe(2);
  });

  test('counts all attempts if a failure of the last one satisfies `until`', async () => {
    const module = inTurn(trouble({ rc: 1 }), trouble({ rc: 1 }), trouble({ rc: 0 }));
    expect(await attemptsOf(module, { ...twice, until: [hasSucceeded] })).toBe(3);
  });

  test('is 1 for a failure with `retries: 0`', async () => {
    expect(await attemptsOf(inTurn(trouble()), { retries: lit(0) })).toBe(1);
  });

  test('is 1 for an action that must run only once', async () => {
    expect(
      await attemptsOf(
        runsOnce(() => Promise.reject(trouble())),
        twice,
      ),
    ).toBe(1);
    expect(
      await attemptsOf(
        runsOnce(async () => ({ rc: 1 })),
        acceptsAll,
      ),
    ).toBe(1);
  });
});

test('`timeout` fails a task at once, without a count of attempts', async () => {
  const hanging = observeModule(async ({ clock, signal }) => {
    for (;;) await clock.sleep(1000, signal);
  });
  const run = await runSteps([task(hanging, { timeout: lit(7), retries: lit(2) })]);
  expect([run.outcome, eventsOf(run.events, 'retry')]).toEqual(['failed', []]);
  expect(resultOf(run)).not.toHaveProperty('attempts');
});

test.each([
  ['is not run again', '', 1],
  ['runs in the dry run, and then twice, if it only reads', ', changed_when: false, check_mode: false', 3],
  ['is not run again with `changed_when: false` alone', ', changed_when: false', 1],
])('a command that fails while BCM restarts etcd %s', async (_, keywords, expected) => {
  const cluster = await memoryCluster({ voters: 3 });
  const playbook = `
- hosts: headnode
  tasks:
    - cmsh_overlay: { overlays: [{ name: kube-default-etcd, nodes_absent: [node003] }] }
    - { command: /opt/bin/cat /tmp/missing${keywords} }
`;
  const restartsEtcd: AtMoment = moment => {
    if (!('job' in moment) || moment.job.argv[0] !== '/opt/bin/cat') return undefined;
    cluster.machine('node002').stop();
    cluster.machine('node002').start();
    return undefined;
  };
  const { commands } = await runOn(cluster, playbook, {}, { at: restartsEtcd });
  expect(commands.filter(command => command.startsWith('headnode: /opt/bin/cat '))).toHaveLength(expected);
});
