// What completed tasks have set up in the run itself is there again after a resume, although they do not run again.
import { describe, expect, test } from 'vitest';
import { fail, handler, runTasks, say, type Written } from './written.ts';

const GATE = say('gate');

async function resumeAtGate(tasks: readonly object[], more: Written = {}, options = {}) {
  const failed = await runTasks(tasks, { fails: line => line.includes('gate'), ...more });
  return await failed.resume(options);
}

test('hosts and groups that tasks have added', async () => {
  const tasks = [
    { add_host: { name: 'three', groups: ['added'], ratio: '{{ 3 / 1 }}' } },
    { group_by: { key: 'chosen', parents: ['added'] } },
    GATE,
  ];
  const laterPlays = [{ hosts: 'added', order: 'sorted', tasks: [say("{{ ratio | default('none') }}")] }];
  const { words } = await resumeAtGate(tasks, { laterPlays, play: { any_errors_fatal: true } });
  expect(words).toBe('one:gate one:none three:3.0');
});

test('included variables, unless their task was skipped', async () => {
  const files = { 'a.yml': { a: '{{ later }}' }, 'b.yml': { b: 'read' } };
  const tasks = [
    { include_vars: 'a.yml', register: 'read' },
    { include_vars: 'b.yml', when: "inventory_hostname == 'two'" },
    GATE,
    { set_fact: { later: 'late' } },
    say("{{ a }}-{{ b | default('none') }}-{{ 'later' in read.ansible_facts.a }}"),
  ];
  expect((await resumeAtGate(tasks, { files })).words).toBe('one:gate one:late-none-True');
});

test('a failure that was rescued, with its result, even if that is hidden', async () => {
  for (const no_log of [false, true]) {
    const rescue = [GATE, say('{{ ansible_failed_task.name }}-{{ ansible_failed_result is failed }}')];
    const { words } = await resumeAtGate([{ block: [fail('broken', { name: 'Break', no_log })], rescue }]);
    expect(words).toBe('one:gate one:Break-True');
  }
});

test('the status of a hidden command, and its exit status if only 0 can have passed', async () => {
  const tasks = (keywords: object) => [
    say('make', { register: 'made', no_log: true, ...keywords }),
    GATE,
    say('{{ made.rc }}'),
  ];
  expect((await resumeAtGate(tasks({}))).words).toBe('one:gate one:0');
  expect((await resumeAtGate(tasks({ failed_when: false }))).end.error.code).toBe('outcome-unknown');
});

test('the status of a hidden loop whose list has become empty, so that its handler still runs', async () => {
  const take = {
    command: '/opt/take t one {{ item }}',
    loop: "{{ query('lines', 'one') }}",
    register: 'taken',
    notify: 'first',
  };
  const { words } = await resumeAtGate([take, GATE, say('{{ taken is changed }}')], {
    play: { handlers: [handler('first')] },
  });
  expect(words).toBe('one:gate one:True one:first');
});

describe('a prompt', () => {
  const ask = (more = {}) => ({ pause: { prompt: 'Which?', ...more }, register: 'answer' });
  const USE = say('{{ answer.user_input }}');

  test('is not asked again by a resume, except for a later batch', async () => {
    const { questions, words } = await resumeAtGate([ask(), GATE, USE], { play: { hosts: 'one,two', serial: 1 } });
    expect([questions, words]).toEqual([['Which?', 'Which?'], 'one:gate one:yes two:gate two:yes']);
  });

  test('is asked for each batch, and for each item', async () => {
    const play = { hosts: 'one,two', serial: 1 };
    expect((await runTasks([ask()], { play })).questions).toHaveLength(2);
    expect((await runTasks([{ ...ask(), loop: [1, 2, 3] }], { play })).questions).toHaveLength(6);
  });

  test('is asked again if its hidden answer is needed', async () => {
    const { questions, words } = await resumeAtGate([{ ...ask(), no_log: true }, GATE, USE]);
    expect([questions.length, words]).toEqual([2, 'one:gate one:yes']);
  });

  test('takes its answer for scripts with --yes, and asks without it', async () => {
    const tasks = [ask({ unattended: 'no' }), USE];
    expect((await runTasks(tasks, { yes: true })).words).toBe('one:no');
    expect((await runTasks(tasks)).words).toBe('one:yes');
  });

  test('for a confirmation is asked once for each batch, and neither with --yes nor in check mode', async () => {
    const tasks = [ask({ confirm: true }), GATE];
    const play = { hosts: 'one,two', serial: 1 };
    expect((await resumeAtGate(tasks, { play })).questions).toEqual(['Which? [y/N]', 'Which? [y/N]']);
    for (const options of [{ yes: true }, { check: true }])
      expect((await runTasks(tasks, options)).questions).toEqual([]);
  });
});

describe('a long loop of set_fact', () => {
  const counting = (keywords = {}) => ({
    set_fact: { count: '{{ item }}' },
    loop: '{{ range(52) | list }}',
    ...keywords,
  });
  const reported = ({ journal }) =>
    journal.findLast(({ type, where }) => type === 'ended' && where.module === 'set_fact').result.results;

  test('reports the facts of only its first fifty items, except with --json', async () => {
    const results = reported(await runTasks([counting({ register: 'all' })]));
    expect(results[49]).toMatchObject({ count: 49, ansible_facts: { count: 49 } });
    expect(Object.keys(results[50])).not.toEqual(expect.arrayContaining([expect.stringMatching(/count|facts/)]));
    expect(results[50]).toMatchObject({ item: 50, changed: false, failed: false });
    expect(reported(await runTasks([counting({ register: 'all' })], { json: true }))[50]).toMatchObject({ count: 50 });
  });

  test('keeps all of them for its register', async () => {
    const tasks = [counting({ register: 'all' }), say('{{ all.results[51].ansible_facts.count }}-{{ count }}')];
    expect((await runTasks(tasks)).words).toBe('one:51-51');
  });
});
