// What a finished run leaves in the state directory, and what the report of any run has.
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { exit } from '../../../../src/io/io.ts';
import { readJournal } from '../../../../src/runner/journal/read.ts';
import { announce, announced, GATE, playOn, projectWith, RUN } from './project.ts';

const SECRET = /word-\w+/;

const VARIABLES = `
accounts: { database: word-one, mail: word-two }
words: [word-one, word-two]
people: [{ name: ada, password: word-one }, { name: bo, password: word-two }]
`;

const READ = '{ name: Read, command: cat /etc/word, register: read, changed_when: false }';
/** Prints the secret as its error, and fails. */
const BROKEN = 'name: Broken, command: "cat /{{ words[0] }}"';

async function projectOf(tasks: readonly string[], files = {}) {
  const project = await projectWith(playOn('web', tasks), { 'group_vars/all.yml': VARIABLES, ...files });
  project.cluster.machine('node005').disk.writeText('/etc/word', 'word-three');
  const paths = (name: string): string[] => globSync(join(project.folder, 'state/runs/*', name)).toSorted();
  const stored = (name = '*'): string =>
    paths(name)
      .map(path => readFileSync(path, 'utf8'))
      .join('');
  const reports = async (): Promise<string> => {
    const both = [await project.type('report last'), await project.type('report last --format html')];
    expect(both.map(({ exitCode }) => exitCode)).toEqual([exit.done, exit.done]);
    return both.map(({ said }) => said).join('');
  };
  /** Rewrites the journal with whole events, as an earlier release would have stored them. */
  const makeOlder = async (journal: number): Promise<void> => {
    const [path] = paths('journal.jsonl');
    const { header, events } = await readJournal(join(project.folder, 'state'), path.split('/').at(-2));
    writeFileSync(path, [{ ...header, journal }, ...events].map(line => `${JSON.stringify(line)}\n`).join(''));
  };
  return { ...project, paths, stored, reports, makeOlder };
}

const INCLUDED = { 'inner.yml': `[${announce('inner')}, ${announce('again', 'loop: "{{ words }}"')}]` };
const RESTART = '{ systemd_service: { name: etcd, state: restarted }, delegate_to: node002 }';

describe.each([
  ['the message of `debug`', [READ, '{ debug: { var: read.stdout } }']],
  ['the message of `assert`', [READ, '{ assert: { that: true, success_msg: "{{ read.stdout }}" } }']],
  ['the values of `with_dict`', [announce('one', 'with_dict: "{{ accounts }}"')]],
  ['the items of a list', [announce('one', 'loop: "{{ words }}"')]],
  ['the items that are maps', [announce('one', 'loop: "{{ people }}"')]],
  ['the items that are only partly literal', [announce('one', 'loop: [{ user: ada, word: "{{ words[0] }}" }]')]],
  ['the items that a condition skips', [announce('one', 'loop: "{{ words }}", when: item is none')]],
  ['the items in the name of a task', ['{ name: "Set {{ item }}", command: wall set, loop: "{{ words }}" }']],
  ['the items of an include', ['{ include_tasks: inner.yml, loop: "{{ people }}", loop_control: { loop_var: who } }']],
  ['the items in a plan', ['{ name: "Set {{ item }}", command: wall set, loop: "{{ words }}" }', RESTART]],
  ['the output of a rescued task', [`{ block: [{ ${BROKEN} }], rescue: [${announce('rescue')}] }`]],
  ['the output of an ignored task', [`{ ${BROKEN}, ignore_errors: true }`]],
])('%s', (_, tasks) => {
  test('is shown by the run, and does not outlast it', async () => {
    const { type, stored, reports } = await projectOf(tasks, INCLUDED);
    const { exitCode, said } = await type(`${RUN} --yes -v`);
    expect(exitCode, said).toBe(exit.done);
    expect(said).toMatch(SECRET);
    expect(stored()).not.toMatch(SECRET);
    expect(await reports()).not.toMatch(SECRET);
  });

  test('is not in the report of an unfinished run, whichever release has written its journal', async () => {
    const { type, stored, reports, makeOlder } = await projectOf([...tasks, GATE], INCLUDED);
    expect((await type(`${RUN} --yes`)).exitCode).toBe(exit.failed);
    expect(await reports()).not.toMatch(SECRET);
    await makeOlder(15);
    expect(stored('journal.jsonl')).toMatch(SECRET);
    expect(await reports()).not.toMatch(SECRET);
  });
});

describe('an item lasts', () => {
  const itemsIn = (said: string): readonly string[] => JSON.parse(said).steps.map(({ where }) => where.item);

  test.each([
    ['by its label', 'loop: "{{ people }}", loop_control: { label: "{{ item.name }}" }', ['ada', 'bo']],
    ["as a host's name", 'loop: "{{ groups.etcd[:2] }}"', ['node001', 'node002']],
    ['as it stands in the loop', 'loop: [a, { b: 1 }]', ['a', '{"b":1}']],
    [
      'as it stands in a variable of the playbook',
      'loop: "{{ mine }}", vars: { mine: [a, { b: 1 }] }',
      ['a', '{"b":1}'],
    ],
    ['by its key', 'with_dict: "{{ accounts }}"', ['database', 'mail']],
    ['by its position', 'loop: "{{ [\'a\'] + words }}"', ['a', '#2', '#3']],
    [
      'by its position, if it is only a word of the playbook',
      "loop: \"{{ ['ONE' | lower, 'WALL' | lower] }}\"",
      ['#1', '#2'],
    ],
  ])('%s', async (_, loop, items) => {
    const { type } = await projectOf([announce('one', loop)]);
    await type(RUN);
    expect(itemsIn((await type('runs show last --json')).said)).toEqual(items);
  });

  test('by its position, beside the ID of its job in the background', async () => {
    const { type } = await projectOf([announce('one', 'loop: "{{ words }}", async: 60, poll: 0')]);
    await type(RUN);
    const items = itemsIn((await type('runs show last --json')).said).map(item => item.replace(/@.*/, '@'));
    expect(items.toSorted()).toEqual(['#1', '#1, p0.t0@', '#2', '#2, p0.t0@']);
  });

  test('by its position in the list of its own host', async () => {
    const loop = 'loop: "{{ words if inventory_hostname == \'node004\' else words[::-1] }}"';
    const { type, write } = await projectOf([]);
    await write('site.yml', playOn('node004:node005', [announce('one', `${loop}, when: "item == words[0]"`)]));
    const { exitCode, said } = await type(RUN);
    expect(exitCode, said).toBe(exit.done);
    const { steps } = JSON.parse((await type('runs show last --json')).said);
    const changed = steps.filter(({ status }) => status === 'changed').map(({ where }) => [where.host, where.item]);
    expect(Object.fromEntries(changed)).toEqual({ node004: '#1', node005: '#2' });
  });
});

test('a resume finds its items by their values, and no message about an interrupted one keeps that', async () => {
  const { type, stored, reports } = await projectOf([announce('to-{{ item.key }}', 'with_dict: "{{ accounts }}"')]);
  await type(RUN, { stopAfter: /wall to-database/ });
  expect(await reports()).toContain('database');
  expect(announced(await type('resume RUN', { killAfter: /wall to-mail/ }))).toEqual(['to-mail']);
  const resumed = await type('resume RUN');
  expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, []]);
  expect(stored()).not.toMatch(SECRET);
});

test('the failure that has ended a run stays readable after the run has been completed', async () => {
  const { type, repair, paths, reports } = await projectOf([GATE]);
  await type(RUN);
  repair();
  await type('resume RUN');
  expect(paths('values.jsonl')).toEqual([]);
  expect((await type('runs show last')).said).toMatch(/stderr: .*\/etc\/open/);
  expect(await reports()).toContain('Ended: failed');
});

test.each([
  ['rolling-restart', /systemctl restart/],
  ['remove-member -e node=node003', /member remove/],
])('`runs show -v` shows as much of the shipped %s without its values as with them', async (playbook, stopAfter) => {
  const { type, paths } = await projectOf([]);
  expect((await type(`run ${playbook} -i hosts.ini --yes`, { stopAfter })).exitCode).toBe(exit.interrupted);
  const { said: whole } = await type('runs show last -v --json');
  rmSync(paths('values.jsonl')[0]);
  expect((await type('runs show last -v --json')).said).toBe(whole);
});

test('the report of a journal before format 14 has no command with values', async () => {
  const { type, paths, reports, makeOlder } = await projectOf([announce('to-{{ words[0] }}'), announce('all')]);
  await type(RUN);
  await makeOlder(13);
  const [path] = paths('journal.jsonl');
  const [header, ...events] = readFileSync(path, 'utf8').split('\n');
  writeFileSync(path, [header, ...events.map(line => line.replace('{{ words[0] }}', 'word-one'))].join('\n'));
  const said = await reports();
  expect(said).toContain('wall all');
  expect(said).not.toMatch(SECRET);
});

test.each([
  ['', false],
  [' -v', true],
])('`run%s` shows and stores the output of an attempt that is repeated: %s', async (option, hasOutput) => {
  const { type, stored } = await projectOf([`{ ${BROKEN}, register: r, until: r.rc == 0, retries: 1, delay: 1 }`]);
  const [shown] = (await type(RUN + option)).said.match(/ retry .*/);
  const kept = stored()
    .match(/"because":.*/g)
    .join();
  expect(shown).toContain('status 1');
  expect([SECRET.test(shown), SECRET.test(kept)]).toEqual([hasOutput, hasOutput]);
  expect(stored('journal.jsonl').match(/"because":.*/)[0]).not.toMatch(SECRET);
});

describe('a run that has succeeded with other inputs', () => {
  const CHECK = '{ assert: { that: "version == \'two\'" } }';

  test('deletes the values of the one that has failed, which is then no longer unfinished', async () => {
    const { type, stored } = await projectOf([READ, CHECK]);
    await type(`${RUN} -e version=one`);
    expect(stored()).toMatch(SECRET);
    await type(`${RUN} -e version=two`);
    expect(stored()).not.toMatch(SECRET);
    expect((await type('resume --yes')).said).toContain('no run to resume');
  });

  test.each([
    ['was for other hosts', '{{ target }}', [READ, CHECK], ['-e target=node005', '-e target=node004']],
    ['has named another host', 'web', [READ, CHECK], ['-e node=node001', '-e node=node002']],
    ['has changed members', 'web', [RESTART, '{ command: "cat /{{ version }}" }'], ['--yes', '--yes']],
  ])('keeps those of one that %s', async (_, hosts, tasks, [first, second]) => {
    const { type, write, cluster, paths } = await projectOf([]);
    cluster.machine('node004').disk.writeText('/etc/word', '');
    cluster.machine('node005').disk.writeText('/two', '');
    await write('site.yml', playOn(hosts, tasks));
    expect((await type(`${RUN} -e version=one ${first}`)).exitCode).toBe(exit.failed);
    expect((await type(`${RUN} -e version=two ${second}`)).exitCode).toBe(exit.done);
    expect(paths('values.jsonl')).toHaveLength(1);
  });

  test('keeps those of one that was interrupted', async () => {
    const { type, paths } = await projectOf([announce('first'), announce('to-{{ version }}')]);
    await type(`${RUN} -e version=one`, { stopAfter: /wall first/ });
    expect((await type(`${RUN} -e version=two`)).exitCode).toBe(exit.done);
    expect(paths('values.jsonl')).toHaveLength(1);
  });
});
