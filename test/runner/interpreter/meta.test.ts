// The actions of `meta` and the keywords of includes that ansible-core 2.14 lacks, or whose effect no command shows.
import { describe, expect, test } from 'vitest';
import { fail, handler, runTasks, say } from './written.ts';

const BOTH = { hosts: 'one,two' };
const ON_TWO = "inventory_hostname == 'two'";
const gate = (line: string) => ({ fails: (command: string) => command.includes(line) });

test('end_role ends only that role, and only where its condition holds', async () => {
  const files = { 'roles/r/tasks/main.yml': [{ meta: 'end_role', when: ON_TWO }, say('inside')] };
  const { words } = await runTasks([{ include_role: { name: 'r' } }, say('after')], { play: BOTH, files });
  expect(words).toBe('one:inside one:after two:after');
});

test('clear_facts forgets the gathered facts, only where its condition holds', async () => {
  const tasks = [{ meta: 'clear_facts', when: ON_TWO }, say("{{ ansible_nodename | default('none') }}")];
  expect((await runTasks(tasks, { play: { ...BOTH, gather_facts: true } })).words).toBe('one:one two:none');
});

test.each(['clear_facts', 'end_play', 'flush_handlers'])(
  'a condition of %s that cannot be evaluated fails the host',
  async meta => {
    const play = { vars: { zero: 0 }, handlers: [handler('first')] };
    const tasks = [say('change', { notify: 'first' }), { meta, when: '1 / zero' }, say('never')];
    const { words, end } = await runTasks(tasks, { play });
    expect([words, end.outcome]).toEqual(['one:change', 'failed']);
  },
);

test('a later play names the hosts that it leaves out, and says so if none is left', async () => {
  const laterPlays = [
    { ...BOTH, tasks: [say('later')] },
    { name: 'Last', hosts: 'two', tasks: [say('never')] },
  ];
  const { journal, warnings } = await runTasks([fail('broken', { when: ON_TWO })], { play: BOTH, laterPlays });
  expect(journal.filter(({ type }) => type === 'play-started').map(({ absent }) => absent)).toEqual([
    undefined,
    ['two'],
  ]);
  expect(warnings).toEqual(['the play Last is skipped: none of its hosts is left']);
});

test('a failed handler counts against max_fail_percentage', async () => {
  const play = { ...BOTH, max_fail_percentage: 0, handlers: [handler('a', { failed_when: ON_TWO }), handler('b')] };
  const { words } = await runTasks([say('change', { notify: ['a', 'b'] })], { play });
  expect(words).toBe('one:change two:change one:a two:a');
});

test('after Ctrl-C, not even forced handlers run', async () => {
  const play = { force_handlers: true, handlers: [handler('first')] };
  const interrupts = ({ type }) => type === 'ended';
  expect((await runTasks([say('change', { notify: 'first' }), say('never')], { play, interrupts })).words).toBe(
    'one:change',
  );
});

test('if both a block and its `always` fail, the run names the first failure', async () => {
  const { end } = await runTasks([{ block: [{ fail: { msg: 'first' } }], always: [{ fail: { msg: 'second' } }] }]);
  expect(end.error.message).toContain('first');
});

describe('an include', () => {
  const files = { 'item.yml': [say('{{ item }}')], 'plain.yml': [say('inside', { register: 'inner' })] };

  test('pauses between its items, but not between those that a resume restores', async () => {
    const tasks = [{ include_tasks: 'item.yml', loop: ['a', 'b', 'c'], loop_control: { pause: 7 } }, say('gate')];
    const failed = await runTasks(tasks, { files, ...gate('gate') });
    const entries = ({ journal }) => journal.filter(({ type }) => type === 'include-entered').map(({ atMs }) => atMs);
    expect(entries(await failed.resume())).toEqual([0, 7000, 14_000, 0, 0, 0]);
  });

  test('enters no further item after Ctrl-C', async () => {
    const interrupts = ({ type }) => type === 'ended';
    const { journal, end } = await runTasks([{ include_tasks: 'item.yml', loop: ['a', 'b'] }], { files, interrupts });
    expect([journal.filter(({ type }) => type === 'include-entered').length, end.outcome]).toEqual([1, 'interrupted']);
  });

  test('that fails is passed over with ignore_errors, and its result says so', async () => {
    const tasks = [
      { include_tasks: '{{ inventory_hostname }}.yml', ignore_errors: true, register: 'entered' },
      {
        include_tasks: 'item.yml',
        loop: '{{ [1 / zero] }}',
        vars: { zero: 0 },
        ignore_errors: true,
        register: 'looped',
      },
      say('{{ looped is failed }}-{{ looped.results | length }}'),
    ];
    const { words, end } = await runTasks(tasks, { files });
    expect([words, end.outcome]).toEqual(['one:True-1', 'done']);
  });

  test('registers its variables, and marks the results of its tasks as skipped if it is skipped', async () => {
    const tasks = [
      { include_tasks: 'plain.yml', when: ON_TWO, register: 'entered', vars: { given: 'yes' } },
      say("{{ inner is skipped }}-{{ entered.include_args.given | default('no') }}"),
    ];
    expect((await runTasks(tasks, { files, play: BOTH })).words).toBe('two:inside one:True-no two:False-yes');
  });

  test('that was skipped is not reported again by a resume', async () => {
    const failed = await runTasks([{ include_tasks: 'plain.yml', when: ON_TWO }, say('gate')], {
      files,
      ...gate('gate'),
    });
    expect((await failed.resume()).ends).toEqual(['raw changed']);
  });

  test('with run_once is entered by the first host, whose condition decides for all', async () => {
    const wordsOf = async (when: string) =>
      (await runTasks([{ include_tasks: 'plain.yml', run_once: true, when }], { files, play: BOTH })).words;
    expect([await wordsOf(ON_TWO), await wordsOf(`not (${ON_TWO})`)]).toEqual(['', 'one:inside']);
  });

  test('does not notify a handler again that has run for an item which is still listed', async () => {
    const flushed = { 'flushed.yml': [say('{{ item }}', { notify: 'first' })] };
    const looped = { include_tasks: 'flushed.yml', loop: ['a'] };
    const tasks = [looped, { meta: 'flush_handlers' }, { include_tasks: 'item.yml', loop: ['b'] }, say('gate')];
    const play = { handlers: [handler('first')] };
    const failed = await runTasks(tasks, { files: { ...files, ...flushed }, play, ...gate('gate') });
    const resumed = await failed.resume();
    expect([resumed.words, resumed.journal.at(-1).waiting]).toEqual(['one:gate', undefined]);
  });

  test('whose items a lookup no longer returns still notifies their handlers in a resume, and no others', async () => {
    const take = { command: '/opt/take t {{ inventory_hostname }} {{ item }}', notify: 'first' };
    const tasks = [{ include_tasks: 'take.yml', loop: "{{ query('lines', 'one') }}" }, say('gate')];
    const play = { handlers: [handler('first'), handler('second')] };
    const failed = await runTasks(tasks, { files: { 'take.yml': [take] }, play, ...gate('gate') });
    expect((await failed.resume()).words).toBe('one:gate one:first');
  });
});

test('an undo section sees the results of its block, and leaves the later results as they were', async () => {
  const setting = (value: string) => ({ set_fact: { seen: value } });
  const tasks = [
    { block: [say('first')], undo: [say("first-{{ hostvars.one.seen | default('none') }}")] },
    { block: [setting('own'), say('second')], undo: [say('second-{{ seen }}')] },
    setting('later'),
    fail('broken'),
  ];
  expect((await runTasks(tasks)).words).toBe('one:first one:second one:broken one:second-own one:first-later');
});

test('only a failure that nothing rescues leaves a block with `always` unfinished', async () => {
  const withAlways = (task: object) => ({ block: [task], always: [say('always')] });
  const unfinishedIn = async (step: object) =>
    (await runTasks([step])).journal.filter(({ type }) => type === 'block-unfinished').map(({ hosts }) => hosts);
  expect(await unfinishedIn(withAlways(fail('broken')))).toEqual([['one']]);
  expect(await unfinishedIn(withAlways(say('fine')))).toEqual([]);
  expect(await unfinishedIn({ block: [fail('broken')] })).toEqual([]);
  expect(await unfinishedIn({ block: [withAlways(fail('broken'))], rescue: [say('rescue')] })).toEqual([]);
});

describe('a task with `poll: 0`', () => {
  const inBackground = { async: 60, poll: 0, register: 'job' };
  const status = (more = {}) => ({
    async_status: { jid: '{{ job.ansible_job_id }}', ...more },
    register: 'status',
    until: 'status.finished | default(1)',
    delay: 1,
  });
  const command = (program: string) => ({ command: `/opt/${program} job`, ...inBackground });

  test('returns at once, and async_status has its result', async () => {
    const tasks = [
      command('change'),
      status(),
      say('{{ job.finished }}-{{ job is changed }}-{{ status.rc }}-{{ status is changed }}'),
    ];
    expect((await runTasks(tasks)).words).toBe('one:job one:False-True-0-True');
  });

  test('fails the run only if async_status asks for it', async () => {
    expect((await runTasks([command('broken'), say('next')])).end.outcome).toBe('done');
    expect((await runTasks([command('broken'), status(), say('never')])).words).toBe('one:job');
  });

  test('keeps its result for a resume, and can be forgotten', async () => {
    const tasks = [
      command('change'),
      { pause: { seconds: 5 } },
      say('gate'),
      status(),
      say('{{ status.rc }}'),
      status({ mode: 'cleanup' }),
      say('{{ status.erased == job.ansible_job_id }}'),
    ];
    const failed = await runTasks(tasks, gate('gate'));
    expect((await failed.resume()).words).toBe('one:gate one:0 one:True');
  });
});
