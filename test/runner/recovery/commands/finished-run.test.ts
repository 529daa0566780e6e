// Registered results, facts and digests stay in the state directory only for as long as a resume may need them.
import {
  cpSync,
  globSync,
  linkSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { expect, test, vi } from 'vitest';
import { deleteSpentValues } from '../../../../src/history/spent-values.ts';
import { exit } from '../../../../src/io/io.ts';
import { announce, announced, GATE, playOn, printedResumes, projectWith, RUN } from './project.ts';

const TOKEN = 'token-58c1e7d2a9';
const READ = '{ name: Read, command: cat /etc/token, register: token, changed_when: false }';
const DERIVE = '{ set_fact: { derived: "x{{ token.stdout }}" } }';
const USE = announce('last-{{ derived }}');

async function projectWithToken(tasks: readonly string[], keywords = '', files = {}) {
  const project = await projectWith(playOn('web', tasks, keywords), files);
  project.cluster.machine('node005').disk.writeText('/etc/token', TOKEN);
  const paths = (name: string): string[] => globSync(join(project.folder, 'state/runs/*', name)).toSorted();
  const stored = (): string =>
    paths('*.jsonl')
      .map(path => readFileSync(path, 'utf8'))
      .join('');
  return { ...project, paths, stored };
}

test('a run that has succeeded leaves no result, fact or digest', async () => {
  const looped = '{ command: "cat {{ item }}", loop: [/etc/token, /etc/none], register: all, ignore_errors: true }';
  const { type, stored } = await projectWithToken([READ, DERIVE, USE, looped], '', { 'group_vars/all.yml': 'a: 1' });
  expect(announced(await type(RUN))).toEqual([`last-x${TOKEN}`]);
  expect(stored()).not.toMatch(/token-|digest"|scrypt/);
  expect((await type('runs show last')).said).toContain('/etc/none');
});

test('a failed run keeps them in a private file until its resume has ended', async () => {
  const { type, repair, stored, paths } = await projectWithToken([READ, DERIVE, GATE, USE]);
  await type(RUN);
  expect(readFileSync(paths('journal.jsonl')[0], 'utf8')).not.toContain(TOKEN);
  expect(statSync(paths('values.jsonl')[0]).mode & 0o777).toBe(0o600);
  expect((await type('resume RUN')).exitCode).toBe(exit.failed);
  repair();
  expect(announced(await type('resume RUN'))).toEqual([`last-x${TOKEN}`]);
  expect(stored()).not.toContain(TOKEN);
});

test.each([
  ['', false],
  [' --json', false],
  [' -v', true],
])('`runs show%s` has the output of a failure, and that of other tasks: %s', async (option, hasToken) => {
  const { type } = await projectWithToken([READ, GATE]);
  await type(RUN);
  const { said } = await type(`runs show last${option}`);
  expect([said.includes(TOKEN), said.includes('stderr: ')]).toEqual([hasToken, true]);
});

test('a later run that does the same work deletes them, and the resume says so', async () => {
  const { type, repair, stored, paths } = await projectWithToken([READ, GATE]);
  await type(RUN);
  const failed = paths('journal.jsonl')[0].split('/').at(-2);
  await type(RUN);
  expect(paths('values.jsonl')).toHaveLength(2);
  repair();
  await type(`${RUN} --limit node005`);
  expect(paths('values.jsonl')).toHaveLength(2);
  await type(RUN);
  expect(stored()).not.toContain(TOKEN);
  expect(await type(`resume ${failed}`)).toMatchObject({
    exitCode: exit.usage,
    said: expect.stringContaining('a later run has done the same work'),
  });
});

test('they stay while the run has a handler left', async () => {
  const write = '{ copy: { dest: /etc/main, content: new }, notify: Announce restart }';
  const handlers = `handlers: [${announce('restart-{{ token.stdout }}')}]`;
  const { type, repair, stored } = await projectWithToken([READ, write, GATE], handlers);
  await type(RUN);
  repair();
  const later = await type(RUN);
  expect(announced(await type(printedResumes(later)[0]))).toEqual([`restart-${TOKEN}`]);
  expect(stored()).not.toContain(TOKEN);
});

test('`undo` has them, and then deletes them', async () => {
  const block = `{ name: Set, block: [${announce('set')}], undo: [${announce('back-{{ token.stdout }}')}] }`;
  const { type, stored } = await projectWithToken([READ, block, announce('last')]);
  await type(RUN, { killAfter: /wall last/ });
  expect(announced(await type('undo RUN --yes'))).toEqual([`back-${TOKEN}`]);
  expect(stored()).not.toContain(TOKEN);
});

test.each(['resume RUN', 'run other.yml -i hosts.ini'])(
  '`%s` deletes those of a run that was killed just after its last event',
  async line => {
    const { type, repair, paths, stored } = await projectWithToken([READ, GATE], '', {
      'other.yml': playOn('web', [GATE]),
    });
    await type(RUN);
    const [values] = paths('values.jsonl');
    linkSync(values, `${values}.kept`);
    repair();
    await type('resume RUN');
    renameSync(`${values}.kept`, values);
    expect(stored()).toContain(TOKEN);
    await type(line);
    expect(stored()).not.toContain(TOKEN);
  },
);

test.each([
  ['deletes them', false, 0],
  ['warns if it cannot delete them either', true, 1],
])('a finished run that could not remove its lock %s', async (_, isStuck, left) => {
  const { type, paths, folder } = await projectWithToken([READ]);
  await type(RUN);
  const runFolder = dirname(paths('journal.jsonl')[0]);
  mkdirSync(join(runFolder, 'lock'));
  // A folder in the file's place cannot be deleted like a file, not even by root.
  if (isStuck) mkdirSync(join(runFolder, 'values.jsonl'));
  else writeFileSync(join(runFolder, 'values.jsonl'), TOKEN);
  const err = { write: vi.fn() };
  await deleteSpentValues({ err }, join(folder, 'state'), basename(runFolder));
  expect(paths('values.jsonl')).toHaveLength(left);
  expect(err.write.mock.calls).toEqual(isStuck ? [[expect.stringContaining('were not deleted')]] : []);
});

test('a resume ends rightly after a kill between any values and their line', async () => {
  const { type, repair, paths } = await projectWithToken([READ, DERIVE, GATE, USE]);
  await type(RUN);
  repair();
  const [[journal], [values]] = [paths('journal.jsonl'), paths('values.jsonl')];
  const [lines, bytes] = [readFileSync(journal, 'utf8').split(/(?<=\n)/), readFileSync(values)];
  const places = lines.flatMap((line, at) => (at > 0 && line.includes('valuesAt') ? [at] : []));
  expect(places).toHaveLength(5);
  for (const at of places) {
    const [offset, length] = JSON.parse(lines[at]).valuesAt;
    for (const written of [length, length - 9]) {
      writeFileSync(journal, lines.slice(0, at).join(''));
      writeFileSync(values, bytes.subarray(0, offset + written));
      const resumed = await type('resume RUN');
      expect([resumed.exitCode, announced(resumed)]).toEqual([exit.done, [`last-x${TOKEN}`]]);
    }
  }
});

test('a result that a power failure has lost is never taken for an empty one', async () => {
  const once = announce('once', 'register: made');
  const { type, repair, paths } = await projectWithToken([
    once,
    GATE,
    announce("last-{{ made.stdout | default('') }}"),
  ]);
  await type(RUN);
  repair();
  const [values] = paths('values.jsonl');
  truncateSync(values, readFileSync(values, 'utf8').indexOf('\n') + 1);
  const resumed = await type('resume RUN');
  expect([resumed.exitCode, announced(resumed)]).toEqual([exit.refused, []]);
});

test('a resume on another machine finds them in the shared state directory', async () => {
  const { type, repair, paths, folder } = await projectWithToken([READ, DERIVE, GATE, USE]);
  await type(RUN);
  repair();
  const [journal] = paths('journal.jsonl');
  writeFileSync(journal, readFileSync(journal, 'utf8').replace(/"host":"[^"]*"/, '"host":"other-head"'));
  const shared = join(folder, 'shared');
  cpSync(join(folder, 'state'), shared, { recursive: true });
  rmSync(join(folder, 'state'), { recursive: true });
  expect(announced(await type('resume last', { env: { QUORATE_STATE_DIR: shared } }))).toEqual([`last-x${TOKEN}`]);
  expect(globSync(join(shared, 'runs/*/values.jsonl'))).toEqual([]);
});

test('a file of variables gets one slow digest, however many it has', async () => {
  const many = Array.from({ length: 300 }, (_, at) => `v${at}: ${at}\n`).join('');
  const { type, paths } = await projectWithToken([GATE], '', { 'group_vars/all.yml': many, 'given.yml': many });
  await type(`${RUN} -e @given.yml`);
  const [header] = readFileSync(paths('values.jsonl')[0], 'utf8').split('\n');
  expect(header.match(/scrypt:/g)).toHaveLength(3);
});
