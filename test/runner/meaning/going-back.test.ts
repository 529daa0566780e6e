// `--from` runs a task and everything after it again, and forgets nothing that the run owes.

import { describe, expect, test } from 'vitest';
import type { Plan } from '../../../src/core/plan.ts';
import { commandFor, typeCommand, waysOf } from './advice.ts';
import { change, failing, playOf, since, warningsOf } from './scenes.ts';
import { planOf, type Trial, trial } from './trial.ts';

const [FIRST, FETCH, UNPACK, LAST, RESTART] = ['first', 'fetch', 'unpack', 'last', 'restart'].map(name => change(name));
const AT_UNPACK = failing(/unpack/);
const HANDLERS = { handlers: [RESTART] };

/** Writes a file, and so reports a change only the first time. */
const configure = (keywords = {}): object => ({
  name: 'configure',
  write: { path: '/srv/conf', text: 'new' },
  ...keywords,
});

const failAtUnpack = (plan: Plan): Promise<Trial> => trial(plan, undefined, AT_UNPACK);

async function workAfter(plan: Plan, options: object): Promise<string> {
  const failed = await failAtUnpack(plan);
  const resumed = await trial(plan, failed, options);
  expect(resumed.end.outcome).toBe('done');
  return since(failed, resumed);
}

describe('--from', () => {
  test.each([
    ['fetch', 'fetch unpack last'],
    ['p0.t1.b0', 'fetch unpack last'],
    ['p0.t1', 'fetch unpack last'],
    ['the block', 'fetch unpack last'],
    ['p0', 'first fetch unpack last'],
    ['unpack', 'unpack last'],
  ])('%s runs %s', async (from, expected) => {
    const plan = await playOf([FIRST, { name: 'the block', block: [FETCH, UNPACK] }, LAST]);
    expect(await workAfter(plan, { from })).toBe(expected);
  });

  test('follows the order of the sections, and covers the later plays of all hosts', async () => {
    const plays = [
      { hosts: 'one', gather_facts: false, pre_tasks: [FIRST], tasks: [FETCH], post_tasks: [change('post')] },
      { hosts: 'two', gather_facts: false, tasks: [change('other'), UNPACK] },
    ];
    expect(await workAfter(await planOf({ 'site.yml': plays }), { from: 'fetch' })).toBe('fetch post other unpack');
  });

  test('of a task with run_once takes the other hosts back too', async () => {
    const plan = await playOf([change('fetch', { run_once: true }), FIRST, UNPACK], { hosts: 'one,two' });
    expect(await workAfter(plan, { from: 'fetch' })).toBe('fetch first first unpack unpack');
  });

  test.each<[string, object[], object?]>([
    ['comes before it', [configure({ notify: 'restart' }), FETCH]],
    ['finds nothing left to change', [FETCH, configure({ notify: 'restart' })]],
    ['is in a loop', [FETCH, configure({ notify: 'restart', loop: [1] })]],
    ['is followed by a test of its result', [FETCH, configure({ register: 'conf' })], { when: 'conf is changed' }],
  ])('still restarts the service if the task that asks for that %s', async (_, tasks, restart) => {
    const plan = await playOf(
      [...tasks, UNPACK, ...(restart ? [change('restart', restart)] : [])],
      restart ? {} : HANDLERS,
    );
    expect(await workAfter(plan, { from: 'fetch' })).toBe('fetch unpack restart');
  });

  test('runs the handler of a task that an edit has removed, at the next flush', async () => {
    const rest = [UNPACK, { meta: 'flush_handlers' }, LAST];
    const failed = await failAtUnpack(await playOf([FETCH, change('old', { notify: 'restart' }), ...rest], HANDLERS));
    const edited = await playOf([FETCH, ...rest], HANDLERS);
    expect(since(failed, await trial(edited, failed, { from: 'fetch' }))).toBe('fetch unpack restart last');
  });

  test('keeps a completed task that --assume-done names, also after a kill', async () => {
    const plan = await playOf([FETCH, change('mail', { notify: 'restart' }), FIRST, UNPACK], HANDLERS);
    const failed = await failAtUnpack(plan);
    const resumed = await trial(plan, failed, { from: 'fetch', assumeDone: ['mail'] });
    expect(warningsOf(failed, resumed)).toEqual([]);
    for (const killed of resumed.kills)
      expect(since(failed, await trial(plan, killed))).toBe('fetch first unpack restart');
  });

  test('is not replaced by a later one when another host needs a hidden value again', async () => {
    const key = change('key', { no_log: true, register: 'key' });
    const use = { command: '/opt/change use {{ hostvars.two.key.stdout }}', no_log: true };
    const plan = await playOf([FETCH, key, UNPACK, use], { hosts: 'one,two' });
    const failed = await trial(plan, undefined, failing(/^one.*unpack/));
    const refused = await trial(plan, failed, { from: 'fetch', onlyFailed: true });
    expect(commandFor(refused, 'same value')).toBe('quorate resume r1 --from p0.t0');
  });

  test('is remembered after a kill, with the handlers', async () => {
    const plan = await playOf([FETCH, configure({ notify: 'restart' }), FIRST, UNPACK], HANDLERS);
    const failed = await failAtUnpack(plan);
    const { kills } = await trial(plan, failed, { from: 'fetch' });
    expect(kills).toHaveLength(5);
    for (const killed of kills) expect(since(failed, await trial(plan, killed))).toBe('fetch first unpack restart');
  });

  test.each([
    [{ from: 'fetsch' }, '--from fetsch names no task'],
    [{ from: 'first' }, '--from first names several tasks'],
    [{ from: 'last' }, 'the run has not reached “last”, and a resume skips no task'],
    [{ from: 'handlers' }, 'this run has no notified handler left'],
    [{ onlyFailed: true }, '--only-failed needs --from with a task'],
  ])('is refused as %j', async (options, message) => {
    const plan = await playOf([FIRST, FIRST, UNPACK, LAST]);
    await expect(trial(plan, await failAtUnpack(plan), options)).rejects.toThrow(message);
  });
});

describe('a reading that the run has outdated itself', () => {
  const NOTE = { name: 'note', command: '/opt/list', changed_when: false, check_mode: false, register: 'before' };
  const RAN = { when: "'value-x' in before.stdout" };
  const STOP = { name: 'stop', command: '/opt/take stop one value-x' };
  const START = change('start', RAN);
  const KEEPING = { from: 'fetch', assumeDone: ['note'] };

  test.each<[string, object[]]>([
    ['a task', [{ ...STOP, ...RAN }, UNPACK, START]],
    [
      'a fact',
      [{ set_fact: { ran: `{{ ${RAN.when} }}` } }, { ...STOP, when: 'ran' }, UNPACK, change('start', { when: 'ran' })],
    ],
    ['a block', [{ block: [STOP, UNPACK, change('start')], ...RAN }]],
    ['an include', [{ include_tasks: 'cold.yml', ...RAN }]],
  ])('still decides the work of %s if it is kept, also in a further resume', async (_, tasks) => {
    const plan = await playOf([FETCH, NOTE, ...tasks], {}, { 'cold.yml': [STOP, UNPACK, change('start')] });
    const failed = await failAtUnpack(plan);
    expect(since(failed, await trial(plan, failed, KEEPING))).toBe('fetch stop unpack start');
    const again = await trial(plan, failed, { ...KEEPING, ...AT_UNPACK });
    expect(since(again, await trial(plan, again))).toBe('unpack start');
    expect(since(again, await trial(plan, again, KEEPING))).toBe('fetch stop unpack start');
  });

  const RESTORE = { command: '/opt/change restore{{ before.stdout_lines | length }}' };

  test.each<[string, object, string]>([
    ['is kept if --assume-done names it', KEEPING, 'restore3'],
    ['is renewed if --repeat names it', { from: 'fetch', repeat: ['note'] }, 'restore2'],
  ])('%s', async (_, options, expected) => {
    const plan = await playOf([FETCH, NOTE, STOP, UNPACK, RESTORE]);
    expect(await workAfter(plan, options)).toBe(`fetch stop unpack ${expected}`);
  });

  test('is still kept by a second --from, if the first has failed before it', async () => {
    const plan = await playOf([FETCH, NOTE, STOP, UNPACK, RESTORE]);
    const again = await trial(plan, await failAtUnpack(plan), { ...KEEPING, ...failing(/fetch/) });
    expect(since(again, await trial(plan, again, KEEPING))).toBe('fetch stop unpack restore3');
  });

  test('is renewed if --from names it', async () => {
    const plan = await playOf([NOTE, { ...STOP, ...RAN }, UNPACK, START]);
    expect(await workAfter(plan, { from: 'note' })).toBe('unpack');
  });
});

describe('after the same failure a second time', () => {
  async function failTwice(plan: Plan, disturbance = AT_UNPACK): Promise<Trial> {
    return await trial(plan, await trial(plan, undefined, disturbance), disturbance);
  }

  test('each choice names its case and the changes that it repeats', async () => {
    const plan = await playOf([FIRST, change('second'), change('third'), FETCH, UNPACK]);
    expect(waysOf(await failAtUnpack(plan))).toEqual([
      'When the cause is repaired, continue the run:',
      'If you have done “unpack” by hand: --assume-done p0.t4',
    ]);
    expect(waysOf(await failTwice(plan))).toEqual([
      'When the cause is repaired, continue the run:',
      'If the work of “fetch” was bad (repeats it on one): --from p0.t3',
      'If the work of “third” was bad (repeats it and “fetch” on one): --from p0.t2',
      'If the work of “first” or of a later task was bad (repeats it, “second”, “third” and “fetch” on one): --from p0.t0',
      'If you have done “unpack” by hand: --assume-done p0.t4',
    ]);
  });

  test('no choice begins at a task that only an earlier batch has reached', async () => {
    const plan = await playOf([FETCH, UNPACK, FIRST, LAST, RESTART], { hosts: 'one,two', serial: 1 });
    expect(waysOf(await failTwice(plan, failing(/^two.*unpack/))).filter(way => way.includes('--from'))).toEqual([
      'If the work of “fetch” was bad (repeats it on two): --from p0.t0 --only-failed',
    ]);
  });

  test.each<[string, object[], object, RegExp, string]>([
    ['hosts', [FETCH, UNPACK], { hosts: 'one,two', serial: 1 }, /^two.*unpack/, 'fetch unpack'],
    ['items', [{ include_tasks: 'item.yml', loop: [1, 2, 3] }], {}, /unpack2/, 'fetch2 unpack2 fetch3 unpack3'],
  ])('the %s that have got past it keep their work', async (_, tasks, play, pattern, expected) => {
    const plan = await playOf(tasks, play, { 'item.yml': [FETCH, UNPACK] });
    const failed = await failTwice(plan, failing(pattern));
    expect(commandFor(failed, 'was bad')).toContain('--only-failed');
    expect(since(failed, await typeCommand(plan, failed, commandFor(failed, 'was bad')))).toBe(expected);
  });
});

test('the cost of going back a second time names a task that found nothing left to change the first time', async () => {
  const plan = await playOf([configure(), UNPACK]);
  const again = await trial(plan, await failAtUnpack(plan), { from: 'configure', ...AT_UNPACK });
  expect(waysOf(again)[1]).toContain('“configure” was bad (repeats it on one)');
});

describe('--assume-done of a failed task', () => {
  test('leaves it out, and runs its handlers and the tasks that follow from its result', async () => {
    const unpack = change('unpack', { notify: 'restart', register: 'unpacked' });
    const plan = await playOf([unpack, change('last', { when: 'unpacked is changed and unpacked.rc == 0' })], HANDLERS);
    expect(await workAfter(plan, { assumeDone: ['unpack'] })).toBe('last restart');
  });

  test('does not announce that it will run again', async () => {
    const plan = await playOf([UNPACK]);
    const { journal } = await trial(plan, await failAtUnpack(plan), { assumeDone: ['unpack'] });
    expect(journal.find(({ type }) => type === 'resumed').failed).toEqual([]);
  });

  test('is offered with its cost if the task has a register', async () => {
    const failed = await failAtUnpack(await playOf([change('unpack', { register: 'unpacked' })]));
    expect(waysOf(failed)[1]).toContain('(`unpacked` will have no output, so a task that needs it fails)');
  });

  test('covers neither the hosts nor the items that have not failed', async () => {
    const plan = await playOf(
      [{ include_tasks: 'item.yml', loop: [1, 2] }],
      { hosts: 'one,two', serial: 1 },
      { 'item.yml': [UNPACK] },
    );
    const failed = await trial(plan, undefined, failing(/^one.*unpack1/));
    const resumed = await trial(plan, failed, { assumeDone: ['unpack'] });
    expect(resumed.changes.map(([host, , name]) => `${host} ${name}`).toSorted()).toEqual([
      'one unpack2',
      'two unpack1',
      'two unpack2',
    ]);
  });

  test('answers only the doubt if the task has one on another host', async () => {
    const plan = await playOf([{ block: [UNPACK, FETCH], always: [LAST] }], { hosts: 'one,two' });
    const failed = await trial(plan, undefined, failing(/^one.*unpack|^two.*fetch/));
    expect(waysOf(failed).join()).not.toContain('by hand');
    expect(since(failed, await trial(plan, failed, { assumeDone: ['unpack'] }))).toContain('unpack');
  });
});

describe('--from handlers', () => {
  test.each<[string, object[]]>([
    ['a task', [UNPACK, LAST]],
    ['a loop', [change('unpack', { loop: [1, 2] }), { include_tasks: 'more.yml' }]],
    ['a block with `always`', [{ block: [UNPACK], always: [LAST] }]],
  ])('runs only the notified handlers after the failure of %s', async (_, tasks) => {
    const play = { hosts: 'one', gather_facts: false };
    const plays = [
      { ...play, tasks: [configure({ notify: 'restart' }), ...tasks], handlers: [RESTART, change('idle')] },
      { ...play, tasks: [FIRST] },
    ];
    const plan = await planOf({ 'site.yml': plays, 'more.yml': [LAST] });
    expect(await workAfter(plan, { from: 'handlers' })).toBe('restart');
  });

  test('is advised again if the handler fails', async () => {
    const plan = await playOf([configure({ notify: 'restart' }), UNPACK], HANDLERS);
    const failed = await trial(plan, await failAtUnpack(plan), { from: 'handlers', ...failing(/restart/) });
    expect(waysOf(failed)).toEqual(['When the cause is repaired, continue the run: --from handlers']);
  });
});
