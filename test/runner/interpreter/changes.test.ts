// How the runner makes a change: it observes, has the change judged and recorded, sends it, and waits for its effect.
import { describe, expect, test } from 'vitest';
import { AnswerLost, ChangeNotMade, EffectFailed, Failure } from '../../../src/core/failure.ts';
import type { ConvergeModule } from '../../../src/core/module.ts';
import { run } from '../../../src/runner/run.ts';
import {
  actModule,
  convergeModule,
  eventsOf,
  guardOf,
  lit,
  plan,
  play,
  promote,
  runSteps,
  task,
  world,
} from '../../support/world.ts';

const endOf = ({ events }) => eventsOf(events, 'ended').at(-1);
const differs = (after: string) => ({ kind: 'differs', state: after, changes: [{ what: 'value', after }] }) as const;
const SAME = { kind: 'same', state: null, result: {} } as const;

/** A module that has these observations in turn. The last one stays, and an error is thrown. */
function observing(observations: readonly object[], more: Partial<ConvergeModule> = {}) {
  const remaining = [...observations];
  const sent: unknown[] = [];
  const module = convergeModule({ value: '' }, '', {
    async observe() {
      const next = remaining.length > 1 ? remaining.shift() : remaining[0];
      if (next instanceof Error) throw next;
      return next;
    },
    ...more,
    async apply(host, params, state) {
      sent.push(state);
      return await more.apply?.(host, params, state);
    },
  });
  return { module, sent };
}

const rejecting = (error: Error) => ({ apply: () => Promise.reject(error) });
const NOT_MADE = new ChangeNotMade('task-failed', 'unhealthy cluster');

describe('a change that was rejected for a passing cause', () => {
  test('is sent six times, each time for the state that was just observed', async () => {
    const { module, sent } = observing([differs('a'), differs('a'), differs('b')], rejecting(NOT_MADE));
    const { outcome, clock, events } = await runSteps([task(module)]);
    expect([outcome, sent.join(''), clock.slept]).toEqual(['failed', 'aabbbb', Array(5).fill(2000)]);
    // Only another change needs another record.
    expect(eventsOf(events, 'changing').map(({ changes }) => changes[0].after)).toEqual(['a', 'b']);
  });

  test('is not sent again if it has been made after all', async () => {
    const { module, sent } = observing([differs('a'), SAME], rejecting(NOT_MADE));
    expect([endOf(await runSteps([task(module)])).status, sent]).toEqual(['changed', ['a']]);
  });

  test('is judged again before it is sent again', async () => {
    const { module, sent } = observing([differs('a')], {
      ...rejecting(NOT_MADE),
      guarded: true,
      risks: () => [promote],
    });
    const guard = guardOf(() => (sent.length > 0 ? 'refused' : 'safe'));
    const { outcome } = await runSteps([task(module)], { guard, options: { yes: true } });
    expect([outcome, sent]).toEqual(['refused', ['a']]);
  });

  test('is not sent again by an action, whose effect cannot be observed', async () => {
    const { outcome, clock } = await runSteps([task(actModule(() => Promise.reject(NOT_MADE)))]);
    expect([outcome, clock.slept]).toEqual(['failed', []]);
  });
});

describe('if the journal holds the run up while it records a change', () => {
  async function runWithPauses(module: ConvergeModule, pauses: number, guard = guardOf('safe')) {
    const outside = world({ guard, options: { yes: true } });
    const countPauses = (): number => Math.min(pauses, eventsOf(outside.events, 'changing').length);
    return { ...(await run(plan(play([task(module)])), { ...outside.deps, countPauses })), ...outside };
  }

  test('the state is observed again, and a change that somebody else has made is not sent', async () => {
    const { module, sent } = observing([differs('a'), SAME]);
    expect([(await runWithPauses(module, 1)).outcome, sent]).toEqual(['done', []]);
  });

  test('a state that moves by itself is observed only three times', async () => {
    const { module, sent } = observing([...['a', 'b', 'c'].map(differs), SAME]);
    expect([(await runWithPauses(module, 99)).outcome, sent]).toEqual(['done', ['c']]);
  });

  test('an action is judged again, and not sent if it is refused by then', async () => {
    const sent: string[] = [];
    const module = actModule(async () => ({ count: sent.push('a') }), { guarded: true, risks: () => [promote] });
    let events = [];
    const guard = guardOf(() => (eventsOf(events, 'changing').length > 0 ? 'refused' : 'safe'));
    const outside = world({ guard, options: { yes: true } });
    events = outside.events;
    const countPauses = (): number => eventsOf(events, 'changing').length;
    const { outcome } = await run(plan(play([task(module)])), { ...outside.deps, countPauses });
    expect([outcome, sent]).toEqual(['refused', []]);
  });
});

describe('the wait for the effect of a change', () => {
  const patient = { settleMs: () => 5000 };
  const unreadable = new Failure('command-failed', 'it restarts');
  const lost = new AnswerLost('node001', 'the change', 'the connection broke');

  test.each<[string, readonly object[], Partial<ConvergeModule>, string | undefined, RegExp?]>([
    ['outlasts errors and unknown states', [unreadable, { kind: 'unknown', why: 'no answer' }, SAME], {}, undefined],
    ['names what is still to do', [differs('a')], {}, 'not-settled', /within 5 s: still to do: value$/],
    ['names why the state is unknown', [{ kind: 'unknown', why: 'no answer' }], {}, 'not-settled', /no answer$/],
    ['names the last error', [unreadable], {}, 'not-settled', /it restarts$/],
    ['ends at once if the effect has failed', [new EffectFailed('task-failed', 'crashed'), SAME], {}, 'task-failed'],
    ['settles a lost answer', [SAME], rejecting(lost), undefined],
    ['reports a lost answer if no effect shows', [differs('a')], rejecting(lost), 'answer-lost'],
    ['does not begin after another error', [SAME], rejecting(unreadable), 'command-failed'],
  ])('%s', async (_, later, more, code, message = /./) => {
    const { module } = observing([differs('a'), ...later], { ...patient, ...more });
    const { error } = endOf(await runSteps([task(module)]));
    expect(error).toEqual(code && expect.objectContaining({ code, message: expect.stringMatching(message) }));
  });
});

test('a module may say that its change has changed nothing', async () => {
  const { module } = observing([differs('a'), SAME], { apply: async () => ({ changed: false }) });
  const action = actModule(async () => ({ changed: false }));
  for (const one of [module, action])
    expect(endOf(await runSteps([task(one)]))).toMatchObject({ status: 'ok', changes: [] });
});

test("a module's warning about its result is shown, unless the task is hidden", async () => {
  const module = actModule(async () => ({ left: 'a file' }), { warning: ({ left }, on) => `${left} on ${on}` });
  const { events } = await runSteps([task(module), task(module, { noLog: true })]);
  expect(eventsOf(events, 'warning').map(({ message }) => message)).toEqual(['a file on node001']);
});

test.each<[string, object, Error, boolean | undefined]>([
  ['a command that has run', {}, new Failure('task-failed', 'no', { result: { rc: 1 } }), true],
  [
    'a command that only reads',
    { changedWhen: [lit(false)], checkMode: lit(false) },
    new Failure('task-failed', 'no'),
    undefined,
  ],
  [
    'a command that says it has changed nothing',
    {},
    new Failure('task-failed', 'no', { result: { changed: false } }),
    undefined,
  ],
  ['a command that was cut short', {}, new Failure('timed-out', 'no', { result: { changed: false } }), true],
])('the failure of %s says whether it has left something half done', async (_, keywords, error, halfWay) => {
  const { events } = await runSteps([
    task(
      actModule(() => Promise.reject(error)),
      keywords,
    ),
  ]);
  expect(endOf({ events }).halfWay).toBe(halfWay);
});

describe('an action that can predict its effect, in check mode', () => {
  const never = () => Promise.reject(new Error('check mode has made the change'));
  const predicting = (result: object | Error) =>
    task(actModule(never, { foresee: async () => (result instanceof Error ? Promise.reject(result) : result) }));
  const check = async (...tasks) => endOf(await runSteps(tasks, { options: { check: true } }));
  const missing = new Failure('task-failed', 'there is no such file');

  test('has the result that it predicts, with its diff or else its summary', async () => {
    const diff = { before: 'a', after: 'b', after_header: '/etc/file' };
    expect(await check(predicting({ changed: false }))).toMatchObject({ status: 'ok', changes: [] });
    expect(await check(predicting({ changed: true }))).toMatchObject({
      status: 'changed',
      changes: [{ what: 'Does it' }],
    });
    expect(await check(predicting({ changed: true, diff }))).toMatchObject({ changes: [{ what: '/etc/file' }] });
  });

  test('fails only if no skipped change may be the cause', async () => {
    expect((await check(predicting(missing))).status).toBe('failed');
    expect((await check(predicting({ changed: true }), predicting(missing))).status).toBe('unknown');
    const broken = new Failure('invalid-value', 'no');
    expect((await check(predicting({ changed: true }), predicting(broken))).status).toBe('failed');
  });
});
