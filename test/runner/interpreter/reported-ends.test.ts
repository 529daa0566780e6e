// What the end of a task tells the journal, the user and later tasks, beyond its status.
import { describe, expect, test } from 'vitest';
import { Failure, Unreachable } from '../../../src/core/failure.ts';
import { changesInDiff } from '../../../src/runner/interpreter/tasks/kinds/ansible-diff.ts';
import { actModule, eventsOf, expr, lit, loopOver, observeModule, runSteps, task } from '../../support/world.ts';
import { fail, handler, runTasks, say } from './written.ts';

const endsOf = ({ journal }, name: string) =>
  journal.filter(({ type, where }) => type === 'ended' && where.name === name);
const atGate = { fails: (line: string) => line.includes('gate') };

test('a skipped task names its false condition, with the short values in it', async () => {
  const vars = { site: { size: 3 }, long: 'x'.repeat(41), short: 'x'.repeat(40), list: [1], nothing: null };
  const when = 'site.size > 3 or long == short or list == [] or nothing or site.absent is defined';
  const { shown } = await runTasks([say('a', { name: 'A', when: ['true', when] })], { play: { vars } });
  const [{ condition }] = endsOf({ journal: shown }, 'A');
  expect(condition.text).toBe(when);
  expect(condition.values).toEqual({ 'site.size': 3, short: vars.short, nothing: null });
});

test('only a task that has changed something names the handlers that it notifies', async () => {
  const looped = { loop: [1, 2], failed_when: 'item == 2', ignore_errors: true };
  const tasks = [say('a', { name: 'A', notify: 'first' }), say('b', { name: 'B', notify: 'first', ...looped })];
  const run = await runTasks(tasks, { play: { handlers: [handler('first')] } });
  expect([endsOf(run, 'A')[0].notified, endsOf(run, 'B').at(-1).notified]).toEqual([['first'], undefined]);
});

test('changed_when sees the result of a command that has failed', async () => {
  const tasks = [
    fail('a', { register: 'a', changed_when: 'a.rc != 3', ignore_errors: true }),
    say('{{ a is changed }}'),
  ];
  expect((await runTasks(tasks)).words).toBe('one:a one:False');
});

test('a module that checks something reports its answer, which is no if failed_when has accepted its failure', async () => {
  const checking = (result: () => object) => observeModule(async () => result(), { answer: ({ found }) => found });
  const broken = checking(() => {
    throw new Failure('task-failed', 'no', { result: { found: true } });
  });
  const tasks = [true, false].map(found => task(checking(() => ({ found }))));
  const { events } = await runSteps([...tasks, task(broken, { failedWhen: [lit(false)] })]);
  expect(eventsOf(events, 'ended').map(({ answer }) => answer)).toEqual(['yes', 'no', 'no']);
});

test("gathered facts have Ansible's prefixed names in a register", async () => {
  const tasks = [{ gather_facts: {}, register: 'found' }, say('{{ found.ansible_facts.ansible_nodename }}')];
  expect((await runTasks(tasks)).words).toBe('one:one');
});

test("the variables of a delegate keep the name of the task's own host", async () => {
  const tasks = [say('{{ ansible_delegated_vars.two.inventory_hostname }}', { delegate_to: 'two' })];
  expect((await runTasks(tasks)).words).toBe('two:one');
});

test('a diff ignores what is not a map, and shows a missing side as empty', () => {
  expect(changesInDiff([null, 'text', { before: null, after: 'new' }])).toEqual([
    { what: 'its state', texts: { before: '', after: 'new' } },
  ]);
});

describe('a host that cannot be reached', () => {
  const gone = new Unreachable('node001', 'no route');

  test('ends a loop, unless that is ignored, also if its items run in parallel', async () => {
    for (const isParallel of [false, true]) {
      const itemsRun = async (keywords: object): Promise<number> => {
        let count = 0;
        const module = observeModule(async () => {
          count += 1;
          throw gone;
        });
        await runSteps([task(module, { loop: loopOver([1, 2, 3], { isParallel }), ...keywords })], {
          options: { forks: 1 },
        });
        return count;
      };
      expect([await itemsRun({}), await itemsRun({ ignoreUnreachable: lit(true) })]).toEqual([1, 3]);
    }
  });

  test('does not fail the run in a background job, which may have rebooted it', async () => {
    const { outcome, events } = await runSteps([
      task(
        actModule(() => Promise.reject(gone)),
        { async: lit(60), poll: lit(0) },
      ),
    ]);
    const jobEnd = eventsOf(events, 'ended').find(({ where }) => where.item !== undefined);
    expect([outcome, jobEnd.status, jobEnd.error?.code]).toEqual(['done', 'ignored', 'unreachable']);
  });

  test.each([
    ['a command that is sent once', {}, undefined],
    ['a command with `until`, which an earlier attempt may have run', { until: [expr(() => true)] }, true],
  ])('has changed nothing with %s', async (_, keywords, madeChange) => {
    const { events } = await runSteps([
      task(
        actModule(() => Promise.reject(gone), { isOneJob: true }),
        keywords,
      ),
    ]);
    expect(eventsOf(events, 'ended')[0].madeChange).toBe(madeChange);
  });
});

describe('after a resume', () => {
  test('a task that runs again and finds its work done has still made its change', async () => {
    const write = { name: 'Write', write: { path: '/a', text: 'new' }, register: 'written', no_log: true };
    const tasks = [write, say('gate'), say('{{ written is changed }}')];
    const resumed = await (await runTasks(tasks, atGate)).resume({ repeat: ['Write'] });
    expect(resumed.words).toBe('one:gate one:True');
  });

  test('a hidden loop that has emptied its list is refused if its items choose their handlers', async () => {
    const take = { command: '/opt/take t one {{ item }}', loop: "{{ query('lines', 'one') }}", notify: '{{ wanted }}' };
    const play = { vars: { wanted: 'first' }, handlers: [handler('first')] };
    const { end } = await (await runTasks([{ ...take, no_log: true }, say('gate')], { ...atGate, play })).resume();
    expect(end.outcome).toBe('refused');
  });

  test('a hidden state that was right already is read again in full, also its empty fields', async () => {
    const write = { write: { path: '/a', text: '' }, register: 'written', no_log: true };
    const { words } = await (await runTasks([write, say('gate'), say('is{{ written.stdout }}')], atGate)).resume();
    expect(words).toBe('one:gate one:is');
  });

  test('a hidden state has no exit status', async () => {
    const write = { write: { path: '/a', text: 'new' }, register: 'written', no_log: true };
    const tasks = [
      write,
      { write: { path: '/a', text: 'newer' } },
      say('gate'),
      say("{{ written.rc | default('none') }}"),
    ];
    expect((await (await runTasks(tasks, atGate)).resume()).end.error.code).toBe('outcome-unknown');
  });
});
