// The choice of the state directory. If it is unusable, the error says what to set, and nothing hangs.
import { chmodSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { stateDirectory, trustedStateDirectory, withStateDirectory } from '../../src/history/state.ts';
import { connectionFolder } from '../../src/host/transports/abandoned.ts';
import type { RunMetadata } from '../../src/runner/journal/format.ts';
import { openJournal } from '../../src/runner/journal/write.ts';

const OWN = join(userInfo().homedir, '.local/state/quorate');

describe('the state directory', () => {
  test.each<[string, Record<string, string>, string]>([
    ['nothing is set', {}, OWN],
    ['HOME is', { HOME: '/home/alice' }, '/home/alice/.local/state/quorate'],
    ['HOME is empty', { HOME: '' }, OWN],
    ['HOME is relative', { HOME: 'alice' }, OWN],
    ['XDG_STATE_HOME is', { HOME: '/home/alice', XDG_STATE_HOME: '/var/alice' }, '/var/alice/quorate'],
    ['XDG_STATE_HOME is empty', { HOME: '/home/alice', XDG_STATE_HOME: '' }, '/home/alice/.local/state/quorate'],
    ['XDG_STATE_HOME is relative', { HOME: '/home/alice', XDG_STATE_HOME: 'x' }, '/home/alice/.local/state/quorate'],
    ['QUORATE_STATE_DIR is', { XDG_STATE_HOME: '/var/alice', QUORATE_STATE_DIR: '/srv/state' }, '/srv/state'],
    ['QUORATE_STATE_DIR is empty', { XDG_STATE_HOME: '/var/alice', QUORATE_STATE_DIR: '' }, '/var/alice/quorate'],
  ])('is chosen from the environment: %s', (_name, env, expected) => {
    expect(stateDirectory({ env })).toBe(expected);
  });
});

describe('a directory that cannot be written', () => {
  let folder: string;
  beforeAll(() => {
    folder = mkdtempSync(join(tmpdir(), 'quorate-state-'));
    writeFileSync(join(folder, 'file'), '');
    symlinkSync('/nowhere/at/all', join(folder, 'dangling'));
    symlinkSync('loop', join(folder, 'loop'));
  });
  afterAll(() => {
    chmodSync(folder, 0o700);
    rmSync(folder, { recursive: true, force: true });
  });

  const about: RunMetadata = {
    ...{ version: '1', user: 'root', host: 'headnode', cwd: '/', playbook: 'x.yml', options: { forks: 1 }, inputs: {} },
    ...{ secrets: [], files: {}, inventory: { origin: '', hosts: [], groups: {} } },
  };

  test.each([
    ['below /proc, where nothing can be made', '/proc'],
    ['in a process', '/proc/self/fd'],
    ['in /sys', '/sys'],
    ['in a device', '/dev/null'],
    ['in a file', 'file'],
    ['behind a link that leads nowhere', 'dangling'],
    ['behind a link to itself', 'loop'],
    ['with a name that is too long', 'x'.repeat(300)],
    ['with a path that is too long', 'x/'.repeat(3000)],
  ])('fails with the hint to set QUORATE_STATE_DIR: %s', async (_name, home) => {
    const env = { HOME: home.startsWith('/') ? home : join(folder, home) };
    const begin = async () => {
      const state = trustedStateDirectory({ env });
      return await withStateDirectory(state, async () => openJournal(state, 'r1', about));
    };
    await expect(begin()).rejects.toMatchObject({
      code: expect.stringMatching(/^(journal-failed|untrusted-file)$/),
      message: expect.stringContaining(stateDirectory({ env })),
      hint: expect.stringContaining('set QUORATE_STATE_DIR to a directory'),
    });
  });

  test('on a full disk, says to make room', async () => {
    const full = Object.assign(new Error('no space left on device'), { code: 'ENOSPC', errno: -28 });
    await expect(withStateDirectory('/state', () => Promise.reject(full))).rejects.toMatchObject({
      hint: 'make room on its file system, or set QUORATE_STATE_DIR to a directory on another one',
    });
  });

  test("for ssh's control sockets makes the host unreachable, and is not reported as a defect", async () => {
    await expect(connectionFolder('node001', undefined, '/proc')).rejects.toMatchObject({
      code: 'unreachable',
      message: expect.stringContaining('node001 is unreachable: nothing can be written to /proc on this machine'),
    });
  });
});
