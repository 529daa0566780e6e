import fs from 'node:fs';
import { mkdtemp, readFile, rm, stat, writeFile } from 'node:fs/promises';
import { syncBuiltinESMExports } from 'node:module';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, beforeAll, beforeEach, describe, expect, test, vi } from 'vitest';
import type { RunEvent, StampedEvent } from '../../../src/core/event.ts';
import { Failure } from '../../../src/core/failure.ts';
import type { RunMetadata } from '../../../src/runner/journal/format.ts';
import { withShortOutput } from '../../../src/runner/journal/long-output.ts';
import { readJournal } from '../../../src/runner/journal/read.ts';
import { continueJournal, openJournal } from '../../../src/runner/journal/write.ts';

const { fsync } = fs;
/** Counts the calls of the real fsync. */
const syncs = vi.fn(fsync);
beforeAll(() => {
  fs.fsync = Object.assign(syncs, fsync);
  syncBuiltinESMExports();
});
afterAll(() => {
  fs.fsync = fsync;
  syncBuiltinESMExports();
});

let state: string;
beforeEach(async () => {
  state = await mkdtemp(join(tmpdir(), 'quorate-journal-'));
});
afterEach(async () => {
  await rm(state, { recursive: true });
});

const about: RunMetadata = {
  version: '0.1.0',
  user: 'root',
  host: 'headnode',
  cwd: '/root',
  playbook: 'extend-to-three',
  options: { forks: 50 },
  inputs: { nodes: ['node001'] },
  secrets: [],
  files: { 'playbooks/extend-to-three.yml': '- name: a play\n' },
  inventory: { origin: 'cmsh on headnode', hosts: [{ name: 'node001', address: '10.141.0.1' }], groups: { all: [] } },
};
const event = (sequence: number): StampedEvent => ({ type: 'warning', message: `no. ${sequence}`, sequence, atMs: 1 });
const at = { task: 'p0.t0', name: 't', module: 'm', host: 'a', on: 'a', within: [] };
const pathOf = (run: string) => join(state, 'runs', run, 'journal.jsonl');

test('the events of a journal are read back in the order in which they were written', async () => {
  const journal = openJournal(state, 'r1', about);
  journal.event(event(1));
  journal.event(event(2));
  // Each line is in the file as soon as `event` returns, before the journal is closed.
  expect(await readJournal(state, 'r1')).toEqual({
    header: { journal: 16, run: 'r1', about },
    events: [event(1), event(2)],
    torn: false,
  });
  await journal.close?.();
  await journal.close?.();
  expect(journal.folder).toBe(join(state, 'runs', 'r1'));
});

test('journal lines longer than the read buffer are read whole, and a long torn line is removed', async () => {
  const stdout = 'ä'.repeat(2 ** 20);
  const ended = { type: 'ended', where: at, status: 'ok', changes: [], result: { stdout }, sequence: 1, atMs: 1 };
  const journal = openJournal(state, 'r1', about);
  journal.event(ended);
  await journal.close?.();
  await writeFile(pathOf('r1'), `{"message":"${stdout}`, { flag: 'a' });
  expect(await readJournal(state, 'r1')).toMatchObject({ events: [ended], torn: true });
  await continueJournal(state, 'r1', about, []).close?.();
  const { events, torn } = await readJournal(state, 'r1', withShortOutput);
  expect([torn, events[0].result.stdout.length < 70_000]).toEqual([false, true]);
});

test('a journal is readable only by its owner', async () => {
  const journal = openJournal(state, 'r1', about);
  expect(((await stat(pathOf('r1'))).mode & 0o777).toString(8)).toBe('600');
  expect(((await stat(journal.folder)).mode & 0o777).toString(8)).toBe('700');
  await journal.close?.();
});

test('an existing journal is never overwritten', async () => {
  await openJournal(state, 'r1', about).close?.();
  expect(() => openJournal(state, 'r1', about)).toThrow('EEXIST');
});

describe('syncing the journal to disk', () => {
  const write = async (...events: readonly RunEvent[]) => {
    const journal = openJournal(state, 'r1', about);
    await journal.persisted();
    syncs.mockClear();
    for (const [index, one] of events.entries()) journal.event({ ...one, sequence: index + 1, atMs: 1 });
    return journal;
  };
  const ended: RunEvent = { type: 'ended', where: at, status: 'ok', durationMs: 1, changes: [], result: {} };

  test('syncs the file before each change, and its directory the first time', async () => {
    const journal = openJournal(state, 'r1', about);
    syncs.mockClear();
    await journal.persisted();
    expect(syncs).toHaveBeenCalledTimes(2);
    await journal.persisted();
    expect(syncs).toHaveBeenCalledTimes(3);
    await journal.close?.();
  });

  test('does not sync a result until the next change or the end of the run', async () => {
    const journal = await write(ended, { ...ended, status: 'changed', changes: [{ what: 'x' }] });
    await new Promise(resolve => setImmediate(resolve));
    expect(syncs).not.toHaveBeenCalled();
    await journal.close?.();
    expect(syncs).toHaveBeenCalledTimes(1);
  });

  test('hosts that wait at the same time share a sync, which begins after the last of them has written', async () => {
    const journal = await write(ended);
    const first = journal.persisted();
    await Promise.resolve();
    expect(syncs).toHaveBeenCalledTimes(1);
    await Promise.all([first, ...Array.from({ length: 9 }, () => journal.persisted())]);
    expect(syncs).toHaveBeenCalledTimes(2);
    await journal.close?.();
  });
});

test('a journal truncated at any byte is read up to its last complete line, and can be appended to', async () => {
  const journal = openJournal(state, 'r1', about);
  for (const n of [1, 2, 3]) journal.event(event(n));
  await journal.close?.();
  const whole = await readFile(pathOf('r1'));
  const header = whole.indexOf(10) + 1;
  for (let length = header; length <= whole.length; length += 1) {
    await writeFile(pathOf('r1'), whole.subarray(0, length));
    const lines = whole.subarray(header, length).toString().split('\n').length - 1;
    const { events, torn } = await readJournal(state, 'r1');
    expect([events.length, torn]).toEqual([lines, whole[length - 1] !== 10]);
    const again = continueJournal(state, 'r1', about, []);
    again.event(event(lines + 1));
    await again.close?.();
    const gone = await readJournal(state, 'r1');
    expect(gone.events).toEqual([1, 2, 3, 4].slice(0, lines + 1).map(event));
    expect(gone.torn).toBe(false);
  }
  await writeFile(pathOf('r1'), whole.subarray(0, header - 5));
  await expect(readJournal(state, 'r1')).rejects.toMatchObject({ code: 'invalid-journal' });
});

test('a corrupt line in the middle of a journal is reported with its number as invalid-journal', async () => {
  const journal = openJournal(state, 'r1', about);
  journal.event(event(1));
  await journal.close?.();
  const whole = await readFile(pathOf('r1'), 'utf8');
  for (const [damage, why] of [
    ['{"type":"warn\n', ':3 is damaged'],
    ['{"a":1}\n', ':3 is damaged'],
    [`${JSON.stringify(event(3))}\n`, ':3 is damaged'],
  ] as const) {
    await writeFile(pathOf('r1'), whole + damage + `${JSON.stringify(event(3))}\n`);
    const failure = await readJournal(state, 'r1').catch((error: unknown) => error);
    expect(failure).toBeInstanceOf(Failure);
    expect(failure).toMatchObject({ code: 'invalid-journal', message: expect.stringContaining(pathOf('r1') + why) });
  }
});

test('a missing journal, a file that is not a journal and an unknown format each get their own error', async () => {
  await expect(readJournal(state, 'r9')).rejects.toMatchObject({ code: 'file-not-found' });
  await openJournal(state, 'r1', about).close?.();
  const whole = await readFile(pathOf('r1'), 'utf8');
  await writeFile(pathOf('r1'), whole.replace('"journal":16', '"journal":17'));
  await expect(readJournal(state, 'r1')).rejects.toThrow('has format 17');
  await writeFile(pathOf('r1'), '{"a":1}\n');
  await expect(readJournal(state, 'r1')).rejects.toThrow('is not a journal');
});

test('opening a journal throws if its directory cannot be created', async () => {
  await writeFile(join(state, 'file'), '');
  expect(() => openJournal(join(state, 'file'), 'r1', about)).toThrow('ENOTDIR');
});
