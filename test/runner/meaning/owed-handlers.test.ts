// A resume runs each handler that is owed: once, in its own play, at the right flush, and only on the hosts that owe it.
import { describe, expect, test } from 'vitest';
import { change, failing } from './scenes.ts';
import { planOf, type State, type TrialOptions, trial } from './trial.ts';

const HANDLERS = [change('reload'), change('restart')];
const FLUSH = { meta: 'flush_handlers' };
const GATE = change('gate');

const play = (tasks: readonly object[], keywords = {}): object => ({
  hosts: 'one:two',
  gather_facts: false,
  tasks,
  handlers: HANDLERS,
  ...keywords,
});

const onlyOn = (host: string): object => ({ when: `inventory_hostname == '${host}'` });

/** Lists the changes that each host has undergone since an earlier state. */
function changesByHost(before: State, { changes }: State): Record<string, string> {
  const byHost = Map.groupBy(changes.slice(before.changes.length), ([host]) => host);
  return Object.fromEntries([...byHost].map(([host, all]) => [host, all.map(words => words[2]).join(' ')]));
}

interface Story extends TrialOptions {
  /** The plays that the resume finds, if they were edited. */
  readonly edited?: readonly object[];
  readonly files?: Readonly<Record<string, unknown>>;
  readonly failsAt?: RegExp;
}

/** Lets the plays fail, resumes them, and returns the outcome and the changes of the resume. */
async function resumed(plays: readonly object[], { edited = plays, files, failsAt = /gate/, ...options }: Story = {}) {
  const failed = await trial(await planOf({ 'site.yml': plays, ...files }), undefined, failing(failsAt));
  expect(failed.end.outcome).toBe('failed');
  const second = await trial(await planOf({ 'site.yml': edited, ...files }), failed, options);
  return { outcome: second.end.outcome, ...changesByHost(failed, second) };
}

const done = (one?: string, two = one) => ({ outcome: 'done', one, two });

describe.each([
  ['a plain resume', {}, 'gate '],
  ['`--from` the failed task', { from: 'gate' }, 'gate '],
  ['`--from handlers`', { from: 'handlers' }, ''],
])('%s', (_, options, gate) => {
  test('runs on each host only the handlers that this host has notified', async () => {
    const tasks = [
      change('key', { notify: 'restart', ...onlyOn('one') }),
      change('site', { notify: 'reload', ...onlyOn('two') }),
      GATE,
    ];
    expect(await resumed([play(tasks)], options)).toEqual(done(`${gate}restart`, `${gate}reload`));
  });

  test('does not repeat a handler that a flush has run', async () => {
    const tasks = [change('site', { notify: 'reload' }), FLUSH, change('key', { notify: 'restart' }), GATE];
    expect(await resumed([play(tasks)], options)).toEqual(done(`${gate}restart`));
  });

  test('runs a handler again that was notified anew after a flush', async () => {
    const tasks = [change('site', { notify: 'restart' }), FLUSH, change('key', { notify: 'restart' }), GATE];
    expect(await resumed([play(tasks)], options)).toEqual(done(`${gate}restart`));
  });

  test('runs a handler only once, although several flushes remain', async () => {
    const tasks = [change('key', { notify: 'restart' }), GATE, FLUSH, { debug: { msg: 'next' } }, FLUSH];
    expect(await resumed([play(tasks)], options)).toEqual(done(`${gate}restart`));
  });

  test('runs all tasks of a handler that is an include', async () => {
    const handlers = [{ name: 'restart', include_tasks: 'restart.yml' }];
    const files = { 'restart.yml': [change('stop'), change('start')] };
    const plays = [play([change('key', { notify: 'restart' }), GATE], { handlers })];
    expect(await resumed(plays, { ...options, files })).toEqual(done(`${gate}stop start`));
  });

  test('does not repeat the handlers of a completed play, although the next has the same names', async () => {
    const plays = [play([change('site', { notify: 'reload' })]), play([change('key', { notify: 'restart' }), GATE])];
    expect(await resumed(plays, options)).toEqual(done(`${gate}restart`));
  });
});

describe('the items of an include that its list no longer has', () => {
  const loop = "{{ query('lines', inventory_hostname) }}";
  const take = (keywords: object) => ({ command: '/opt/take item {{ inventory_hostname }} {{ item }}', ...keywords });
  const including = (...tasks: readonly object[]) => ({ files: { 'take.yml': tasks } });
  const TAKE = { include_tasks: 'take.yml', loop };

  test('still notify their handlers, each on its host', async () => {
    const story = including(take({ notify: "{{ 'reload' if inventory_hostname == 'one' else 'restart' }}" }));
    expect(await resumed([play([TAKE, GATE])], story)).toEqual(done('gate reload', 'gate restart'));
  });

  test('do not notify a handler that has run since, although another one is owed', async () => {
    const tasks = [TAKE, change('key', { notify: 'restart' }), GATE];
    expect(await resumed([play(tasks)], including(take({ notify: 'reload' }), FLUSH))).toEqual(done('gate restart'));
  });

  test('do not notify a handler that has run on their host, and has failed on another', async () => {
    const plays = [play([TAKE, change('last', onlyOn('two'))])];
    const story = { ...including(take({ notify: 'reload' })), failsAt: /two .* reload/ };
    expect(await resumed(plays, story)).toEqual({ outcome: 'done', two: 'reload' });
  });

  test('do not notify the handlers of later tasks ahead of time', async () => {
    const tasks = [TAKE, FLUSH, change('key', { notify: 'restart' }), GATE];
    expect(await resumed([play(tasks)], including(take({})))).toEqual(done('gate restart'));
  });

  test('do not notify for the items that are still there ahead of time', async () => {
    const story = including(FLUSH, change('key', { notify: 'restart' }));
    const tasks = [{ ...TAKE, loop: ['A'] }, GATE];
    expect(await resumed([play(tasks)], story)).toEqual(done('gate restart'));
  });

  test('notify their handler once after `--from` an earlier task', async () => {
    const edited = [play([change('first'), TAKE, GATE])];
    const story = { ...including(take({ notify: 'reload' })), from: 'first' };
    expect(await resumed(edited, story)).toEqual(done('first gate reload'));
  });
});

describe('after an edit and `--from`, the handler of a task that is gone', () => {
  const FIRST = change('first');
  const OLD = change('old', { notify: 'restart' });
  /** Stands in the place of `OLD`, and changes nothing. */
  const NEW = { debug: { msg: 'nothing' } };

  /** Resumes from `FIRST`, with `NEW` in the place of `OLD`. */
  const withoutOld = (playsWith: (task: object) => readonly object[], story: Story = {}) =>
    resumed(playsWith(OLD), { edited: playsWith(NEW), from: 'first', ...story });

  test('runs at the end of its own play', async () => {
    const playsWith = (task: object) => [play([FIRST]), play([task, GATE]), play([change('last')])];
    expect(await withoutOld(playsWith)).toEqual(done('first gate restart last'));
  });

  test('runs only on the host that the task has changed', async () => {
    const playsWith = (task: object) => [play([FIRST, { ...task, ...onlyOn('two') }, GATE])];
    expect(await withoutOld(playsWith)).toEqual(done('first gate', 'first gate restart'));
  });

  test('runs at the first flush behind the task, and only there', async () => {
    const playsWith = (task: object) => [play([FIRST, FLUSH, change('a'), task, FLUSH, change('b'), FLUSH, GATE])];
    expect(await withoutOld(playsWith)).toEqual(done('first a restart b gate'));
  });

  test('runs at the end of its section', async () => {
    const playsWith = (task: object) => [play([change('a'), task], { pre_tasks: [FIRST], post_tasks: [GATE] })];
    expect(await withoutOld(playsWith)).toEqual(done('first a restart gate'));
  });

  test('does not run at the end of the section before its own', async () => {
    const playsWith = (task: object) => [play([task, GATE], { pre_tasks: [FIRST] })];
    expect(await withoutOld(playsWith)).toEqual(done('first gate restart'));
  });

  test('runs at the end of its section if the task was in the last block', async () => {
    const playsWith = (task: object) => [play([GATE], { pre_tasks: [FIRST, { block: [change('a'), task] }] })];
    expect(await withoutOld(playsWith)).toEqual(done('first a restart gate'));
  });

  test('runs at the end of the play if the task was its last one', async () => {
    const story = { edited: [play([FIRST])], from: 'first' };
    expect(await resumed([play([FIRST, change('a'), OLD, GATE])], story)).toEqual(done('first restart'));
  });

  test('runs at the flush of the items for which the task has made its change', async () => {
    const filesWith = (task: object) => ({
      'outer.yml': [{ include_tasks: 'inner.yml', loop: ['X', 'Y'] }],
      'inner.yml': [change('a'), { ...task, when: "side == 'R' and item == 'Y'" }, FLUSH],
    });
    const sides = { include_tasks: 'outer.yml', loop: ['L', 'R'], loop_control: { loop_var: 'side' } };
    const planWith = (task: object) => planOf({ 'site.yml': [play([FIRST, sides, GATE])], ...filesWith(task) });
    const failed = await trial(await planWith(OLD), undefined, failing(/gate/));
    const second = await trial(await planWith(NEW), failed, { from: 'first' });
    expect(changesByHost(failed, second).one).toBe('first aX aY aX aY restart gate');
  });

  test('runs at a flush inside a later include with a loop', async () => {
    const playsWith = (task: object) => [play([FIRST, task, { include_tasks: 'inner.yml', loop: ['X', 'Y'] }, GATE])];
    const files = { 'inner.yml': [change('a'), FLUSH] };
    expect(await withoutOld(playsWith, { files })).toEqual(done('first aX restart aY gate'));
  });

  test('does not run if only another handler had notified it, which is not notified now', async () => {
    const playsWith = (keywords: object) => [
      play([FIRST, change('site', { notify: 'reload' }), FLUSH, GATE], {
        handlers: [change('reload', keywords), change('restart')],
      }),
    ];
    const story = { edited: playsWith({}), from: 'first' };
    expect(await resumed(playsWith({ notify: 'restart' }), story)).toEqual(done('first site reload gate'));
  });
});

describe('`--from handlers`', () => {
  const from = 'handlers';
  const KEY = change('key', { notify: 'restart' });

  const MADE = { ...KEY, register: 'made' };

  test.each([
    ['a block', { block: [MADE, GATE] }],
    ['an include', { include_tasks: 'inner.yml' }],
  ])('replays the completed tasks of %s, and leaves out the others', async (_, step) => {
    const handlers = [change('restart', { when: 'made is changed' })];
    const files = { 'inner.yml': [MADE, GATE] };
    const plays = [play([step, change('last')], { handlers })];
    expect(await resumed(plays, { from, files })).toEqual(done('restart'));
  });

  test.each([
    ['a task', change('first')],
    ['a task with `run_once`', change('first', { run_once: true })],
    ['an include with `run_once`', { include_tasks: 'inner.yml', run_once: true }],
  ])('does not run a handler at a completed flush after %s, before its result is restored', async (_, first) => {
    const handlers = [change('restart', { command: '/opt/change restart {{ made.rc }}' })];
    const files = { 'inner.yml': [change('first')] };
    expect(await resumed([play([first, FLUSH, MADE, GATE], { handlers })], { from, files })).toEqual(done('restart'));
  });

  test.each([
    ['before', []],
    ['after', [FLUSH]],
  ])('does not evaluate the list of a remaining include %s the handlers have run', async (_, flushes) => {
    const include = { include_tasks: 'inner.yml', loop: '{{ listed.stdout_lines }}' };
    const tasks = [KEY, { ...GATE, register: 'listed' }, ...flushes, include];
    expect(await resumed([play(tasks)], { from, files: { 'inner.yml': [change('last')] } })).toEqual(done('restart'));
  });

  test('runs a handler whose task an edit has moved behind the failure', async () => {
    const story = { from, edited: [play([{ block: [GATE, KEY] }])] };
    expect(await resumed([play([KEY, GATE])], story)).toEqual(done('restart'));
  });

  test('does not begin a later play, nor run its handlers', async () => {
    const plays = [play([KEY, GATE]), play([change('site', { notify: 'reload' })], { handlers: [change('reload')] })];
    expect(await resumed(plays, { from })).toEqual(done('restart'));
  });

  test('runs a handler on a host that has failed, and not again on one that has finished', async () => {
    const story = { from, failsAt: /two .* gate/ };
    expect(await resumed([play([KEY, GATE])], story)).toEqual({ outcome: 'done', two: 'restart' });
  });

  describe('with a handler whose condition needs a result', () => {
    const handlers = [change('restart', { when: 'needed is defined' })];
    const READ = { name: 'read', command: '/opt/probe read', changed_when: false, register: 'needed' };
    const stopped = { outcome: 'refused' };
    const withTasks = (tasks: readonly object[], story: Story = {}) =>
      resumed([play([KEY, ...tasks], { handlers })], { from, ...story });

    test.each([
      ['a registered one', READ],
      ['that of a task with `run_once`', { ...READ, run_once: true }],
      ['the answer to a prompt', { pause: { prompt: 'Go on?' }, register: 'needed' }],
      ['a fact', { set_fact: { other: 1, needed: 1 } }],
    ])('runs it if %s is there, and stops if that is still to come', async (_, task) => {
      expect(await withTasks([task, GATE])).toEqual(done('restart'));
      expect(await withTasks([GATE, task])).toEqual(stopped);
    });

    test.each([
      ['another result', { ...READ, register: 'other' }],
      ['another fact', { set_fact: { other: 1 } }],
    ])('runs it although %s is still to come', async (_, task) => {
      expect(await withTasks([READ, GATE, task])).toEqual(done('restart'));
    });

    test('runs it although a remaining task has a parameter of that name', async () => {
      const plays = [play([KEY, GATE, { debug: { msg: 'a' } }], { handlers: [change('restart', { when: 'msg' })] })];
      expect(await resumed([{ ...plays[0], vars: { msg: true } }], { from })).toEqual(done('restart'));
    });

    test('stops if the task with that result has failed', async () => {
      expect(await withTasks([READ], { failsAt: /read/ })).toEqual(stopped);
    });

    test('runs it only on the host that has the result', async () => {
      const tasks = [change('early', onlyOn('two')), READ, GATE];
      expect(await withTasks(tasks, { failsAt: /early|gate/ })).toEqual({ ...stopped, one: 'restart' });
    });

    test('leaves it to a plain resume, which computes the result first', async () => {
      expect(await withTasks([GATE, READ], { from: undefined })).toEqual(done('gate restart'));
    });
  });
});
