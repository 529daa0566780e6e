// In check mode, whatever depends on a command that was not run is unknown: it neither fails, nor is taken for false.
import { expect, test } from 'vitest';
import { handler, runTasks, say, type Written } from './written.ts';

const MADE = say('made', { name: 'Make', register: 'made' });
const IF_MADE = "made.stdout == 'yes'";
const using = (expression: string) => ({ name: 'Use', debug: { msg: `{{ ${expression} }}` } });
const step = (keywords: object) => ({ name: 'Step', ...keywords });
const files = {
  'in.yml': [{ name: 'Inside', debug: { msg: 'inside' }, register: 'inner' }],
  'vars.yml': { included: 1 },
};

const check = (tasks: readonly object[], more: Written = {}) =>
  runTasks([MADE, ...tasks], { files, check: true, ...more });

test.each<[string, object, string]>([
  ['a condition', { debug: {}, when: IF_MADE, register: 'result' }, 'result.msg'],
  ['a list', { debug: {}, loop: '{{ made.stdout_lines }}', register: 'result' }, 'result.results'],
  ['a delegate', { read: { path: '/a' }, delegate_to: '{{ made.stdout }}', register: 'result' }, 'result.stdout'],
  ['a parameter', { read: { path: '{{ made.stdout }}' }, register: 'result' }, 'result.stdout'],
  [
    'a variable',
    { read: { path: '/a' }, environment: { A: '{{ made.stdout }}' }, register: 'result' },
    'result.stdout',
  ],
  [
    'an environment',
    { read: { path: '/a' }, environment: '{{ made.stdout | from_json }}', register: 'result' },
    'result.stdout',
  ],
  [
    'a user',
    { read: { path: '/a' }, become: true, become_user: '{{ made.stdout }}', register: 'result' },
    'result.stdout',
  ],
  ['a fact', { set_fact: { fact: '{{ made.stdout }}' } }, 'fact'],
  ['the condition of a fact', { set_fact: { fact: 1 }, when: IF_MADE }, 'fact'],
  ['the condition of include_vars', { include_vars: 'vars.yml', when: IF_MADE }, 'included'],
  ['changed_when', { debug: {}, changed_when: IF_MADE, register: 'result' }, 'result.changed'],
  ['failed_when', { debug: {}, failed_when: IF_MADE, register: 'result' }, 'result.failed'],
  ['the condition of an include', { include_tasks: 'in.yml', when: IF_MADE }, 'inner.msg'],
  ['the list of an include', { include_tasks: 'in.yml', loop: '{{ made.stdout_lines }}' }, 'inner.msg'],
  [
    'the hidden list of an include',
    { include_tasks: 'in.yml', loop: '{{ made.stdout_lines }}', no_log: true },
    'inner.msg',
  ],
  ['the file of an include', { include_tasks: '{{ made.stdout }}.yml' }, 'made.rc'],
])('%s that is unknown makes the step and its results unknown', async (name, keywords, expression) => {
  const { ends, journal, end } = await check([step(keywords), using(expression)]);
  expect([ends, end.outcome]).toEqual([['Make unknown', 'Step unknown', 'Use unknown'], 'done']);
  const { text } = journal.find(({ type, where }) => type === 'ended' && where.name === 'Step');
  if (!name.includes('hidden')) expect(text).toMatch(/depends on the result of Make$/);
});

test('an unknown `until` leaves the rest of the result known', async () => {
  const { ends, journal } = await check([
    step({ debug: {}, until: IF_MADE, register: 'result' }),
    using('result.changed'),
  ]);
  expect(ends).toEqual(['Make unknown', 'Step unknown', 'Use ok']);
  expect(JSON.stringify(journal)).toContain('whether it is repeated depends on the result of Make');
});

test('a false condition skips a task, whatever else is unknown', async () => {
  const skipped = [{ when: [IF_MADE, '1 == 2'] }, { loop: '{{ made.stdout_lines }}', when: '1 == 2' }];
  const { ends } = await check(skipped.map(keywords => step({ debug: {}, ...keywords })));
  expect(ends).toEqual(['Make unknown', 'Step skipped', 'Step skipped']);
});

test('a task that may change something shows the handlers that it may notify', async () => {
  const tasks = [say('maybe', { name: 'Step', notify: 'first' })];
  const { ends, journal } = await check(tasks, { play: { handlers: [handler('first'), handler('second')] } });
  expect(ends).toEqual(['Make unknown', 'Step unknown', 'first unknown']);
  expect(journal.flatMap(({ text }) => text ?? [])).toEqual([
    'not run in check mode',
    'not run in check mode; it may notify first',
    'not run in check mode',
  ]);
});

test('an unknown end ends nothing, and a warning says so', async () => {
  const { ends, warnings } = await check([{ meta: 'end_host', when: IF_MADE }, using('1')]);
  expect(ends).toContain('Use ok');
  expect(warnings).toEqual([expect.stringMatching(/^whether the host ends here depends on the result of Make/)]);
});

test('an unknown host of `play_on` runs nothing, and the end of that play is unknown', async () => {
  const { ends } = await check([
    { include_tasks: { file: 'in.yml', play_on: '{{ made.stdout }}' } },
    using('nested_play_end'),
  ]);
  expect(ends).toEqual(['Make unknown', 'Use unknown']);
});

test('a play whose hosts are unknown is left out with a warning', async () => {
  const laterPlays = [{ name: 'Later', hosts: '{{ hostvars.one.made.stdout }}', tasks: [using('1')] }];
  const { ends, warnings } = await check([], { laterPlays });
  expect([ends, warnings]).toEqual([['Make unknown'], [expect.stringMatching(/^the play Later is not shown/)]]);
});

test('a read after a skipped change is unknown, and a change of a state is still predicted', async () => {
  const write = { name: 'Write', write: { path: '/a', text: 'new' }, register: 'written' };
  const { ends, words } = await check([
    step({ read: { path: '/a' } }),
    write,
    using('written.changed'),
    using('written.stdout'),
  ]);
  expect([ends.slice(1), words]).toEqual([['Step unknown', 'Write changed', 'Use ok', 'Use unknown'], '']);
});

test('check mode starts no background job, and does not retry after a skipped change', async () => {
  const tasks = [say('job', { async: 60, poll: 0 }), step({ debug: {}, until: '1 == 2', retries: 3 })];
  const { words, journal } = await check(tasks);
  expect([words, journal.filter(({ type }) => type === 'retry')]).toEqual(['', []]);
});
