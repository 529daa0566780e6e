// The files from `quorate new` must work unedited in lint, tests and check mode, and are never overwritten.
import { chmod, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { schemaLine } from '../../src/cli/new-files.ts';
import { type Site, site } from '../support/cli.ts';

let here: Site;
beforeEach(async () => {
  here = await site();
});
afterEach(() => here.remove());

const text = (file: string) => readFile(join(here.folder, file), 'utf8');

describe('quorate new playbook', () => {
  test('writes a playbook that passes lint and its test, and prints the commands for that', async () => {
    const made = await here.quorate('new', 'playbook', 'check-disks');
    expect(made.stdout).toMatch(/^check-disks\.yml\ncheck-disks\.test\.yml\nhosts\.yml\n/);
    const commands = [...made.stdout.matchAll(/^quorate (.*?) {2,}/gm)].map(([, words = '']) => words.split(' '));
    expect(commands.map(([command]) => command)).toEqual(['lint', 'test', 'run']);
    const [lint = [], tests = []] = commands;
    expect((await here.quorate(...lint)).stdout).toBe('2 files checked: 0 errors, 0 warnings');
    expect((await here.quorate('lint', '.')).stdout).toBe('3 files checked: 0 errors, 0 warnings');
    expect((await here.quorate('run', 'check-disks.yml', '-i', 'hosts.yml', '--syntax-check')).exitCode).toBe(0);
    expect((await here.quorate(...tests)).stdout).toContain('3 tests: 3 passed, 0 failed');
    await here.write('check-disks.yml', (await text('check-disks.yml')).replace('away_from:', 'to:'));
    expect((await here.quorate(...tests, '--trial', 'bcm/3/undisturbed')).exitCode).toBe(4);
  });

  test('with --folder keeps an existing inventory, and uses it in the suggested commands', async () => {
    await here.write('ops/hosts.yml', 'all:\n  hosts:\n    a: {}\n');
    const made = await here.quorate('new', 'playbook', 'check-disks.yml', '--folder', 'ops');
    expect(made.stdout).toMatch(
      /^ops\/check-disks\.yml\nops\/check-disks\.test\.yml\n\n[\s\S]*run ops\/check-disks\.yml -i ops\/hosts\.yml --check/,
    );
    expect(await text('ops/hosts.yml')).toMatch(/a: \{\}/);
  });

  test('writes no inventory on a head node, where cmsh supplies the hosts', async () => {
    await here.write('bin/cmsh', '#!/bin/sh\nexit 1\n');
    await chmod(join(here.folder, 'bin/cmsh'), 0o755);
    const made = await here.quorate('new', 'playbook', 'check-disks');
    expect(made.stdout).toMatch(/^check-disks\.yml\ncheck-disks\.test\.yml\n\n[\s\S]*run check-disks\.yml --check/);
  });

  test.each([
    ['preflight', /a shipped playbook[\s\S]*quorate doc preflight/],
    ['../up', /is not a valid name for a playbook[\s\S]*--folder/],
    ['there', /there\.yml already exists/],
  ])('refuses %s, and writes nothing', async (name, says) => {
    await here.write('there.yml', 'mine');
    expect(await here.quorate('new', 'playbook', name)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringMatching(says),
    });
    expect(await text('there.yml')).toBe('mine');
    await expect(text('hosts.yml')).rejects.toThrow('ENOENT');
  });
});

test.each([
  ['/site', 'ops/a.yml', '../node_modules/quorate/dist/schemas/tasks.schema.json'],
  ['/site/ops', 'a.yml', '.schemas/tasks.schema.json'],
])('in %s, %s finds its schema at %s', (cwd, file, address) => {
  const line = schemaLine({ cwd, packageRoot: '/site/node_modules/quorate' }, file, 'tasks');
  expect(line).toBe(`# yaml-language-server: $schema=${address}\n`);
});

describe('quorate new role', () => {
  const play = (role: string) => `- hosts: all\n  roles:\n${role}`;
  const inventory = 'all:\n  hosts:\n    localhost: { connection: local }\n';

  test('writes a role that passes lint, and prints a play that runs the role', async () => {
    const made = await here.quorate('new', 'role', 'time-zone');
    expect(made.exitCode).toBe(0);
    const [, shown = ''] = /^ {2}roles:\n([\s\S]*)/m.exec(made.stdout) ?? [];
    await here.write('site.yml', `${play(shown)}\n`);
    await here.write('hosts.yml', inventory);
    expect((await here.quorate('lint', '.')).stdout).toBe('6 files checked: 0 errors, 0 warnings');
    expect(await here.quorate('run', 'site.yml', '-i', 'hosts.yml', '--check')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringMatching(/handler +time-zone has changed[\s\S]*1 change would be made/),
    });
    await here.write('site.yml', play('    - { role: time-zone, time_zone_pth: /tmp }\n'));
    // As in Ansible, a role gets variables that it does not declare.
    expect(await here.quorate('lint', 'site.yml')).toMatchObject({
      exitCode: 0,
      stderr: expect.stringContaining('did you mean `time_zone_path`?'),
    });
  });

  test('refuses an existing role and an invalid name', async () => {
    await here.write('roles/time-zone/README', 'mine');
    expect(await here.quorate('new', 'role', 'time-zone')).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('roles/time-zone already exists'),
    });
    expect(await here.quorate('new', 'role', 'Time Zone')).toMatchObject({ exitCode: 2 });
  });
});
