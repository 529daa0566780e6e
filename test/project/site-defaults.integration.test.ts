// The file with a site's defaults for the common inputs. A program named cmsh makes this machine a head node.
import { chmod } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { site } from '../support/cli.ts';

const PLAY = `
- hosts: headnode
  gather_facts: false
  common_params: [backup_dir, keep]
  tasks:
    - debug: { msg: "in {{ backup_dir }} keep {{ keep }}" }
`;

async function headNodeWith(defaults: string, { isHeadNode = true, play = PLAY } = {}) {
  const here = await site({
    'hosts.ini': '[headnode]\nhead ansible_connection=local\n',
    'play.yml': play,
    'defaults.yml': defaults,
    'bin/cmsh': '#!/bin/sh\nexit 1\n',
  });
  onTestFinished(here.remove);
  if (isHeadNode) await chmod(join(here.folder, 'bin/cmsh'), 0o755);
  const quorate = (...words: string[]) => here.quorateWith({ env: { QUORATE_DEFAULTS: 'defaults.yml' } }, ...words);
  return { ...here, quorate, run: (...words: string[]) => quorate('run', 'play.yml', '-i', 'hosts.ini', ...words) };
}

test('a run takes the values of the file unless -e gives others, and says which', async () => {
  const { run } = await headNodeWith('backup_dir: /srv/etcd\nkeep: 14\nstable_for: 3\n');
  const { stdout } = await run('-e', 'keep=2');
  expect(stdout).toContain('in /srv/etcd keep 2');
  expect(stdout.match(/\w+(?==.*\(from \S+defaults.yml\))/g)).toEqual(['backup_dir']);
});

test('quorate snapshots searches the same directory', async () => {
  const { quorate } = await headNodeWith('backup_dir: /srv/etcd\n');
  expect((await quorate('snapshots', '-i', 'hosts.ini')).said).toContain('no snapshot in /srv/etcd');
});

test('a resume has the same values', async () => {
  const play = PLAY.replace(
    '    - debug',
    '    - command: test -e go-on\n      args: { chdir: "{{ playbook_dir }}" }\n    - debug',
  );
  const { run, quorate, write } = await headNodeWith('keep: 14\n', { play });
  expect((await run('--yes')).exitCode).toBe(4);
  await write('go-on', '');
  expect((await quorate('resume', '--yes')).said).toContain('keep 14');
});

test('an empty file changes nothing', async () => {
  const { run } = await headNodeWith('# keep: 3\n');
  expect((await run()).stdout).toContain('in /cm/shared/backup/etcd keep 0');
});

test.each([
  ['keep: 3\nbackup_dir: /srv/etcd', '', '/srv/etcd'],
  ['keep: 3', '', '/var/backups/etcd'],
  ['keep: 3\nbackup_dir: /srv/etcd', 'etcd_backup_dir=/srv/own', '/srv/own'],
])('without BCM, %j and the variables "%s" give %s', async (defaults, variables, directory) => {
  const { run, quorate, write } = await headNodeWith(defaults, { isHeadNode: false });
  await write('hosts.ini', `[etcd]\nred ansible_connection=local etcd_platform=systemd ${variables}\n`);
  expect((await run()).stdout).toContain(`in ${directory} keep 3`);
  expect((await quorate('snapshots', '-i', 'hosts.ini')).said).toContain(directory);
});

test.each(['keep_days: 30', 'keep: many'])('a command that only looks warns of `%s`, and uses the rest', async line => {
  const { quorate } = await headNodeWith(`backup_dir: /srv/etcd\n${line}\n`);
  const { said, stderr } = await quorate('snapshots', '-i', 'hosts.ini');
  expect(stderr).toMatch(/^warning.*`keep/);
  expect(said).toContain('no snapshot in /srv/etcd');
});

test.each([
  ['keep: -1', /`keep` must be.*defaults.yml:1:7/s],
  ['keep: many', /`keep` must be an integer/],
  ['kep: 3', /did you mean `keep`/],
  ['backup_dir: backups', /must be an absolute path/],
  ['overlay: other', /describes one cluster/],
  ['keep=3', /must be a map/],
])('`%s` stops the run with one error', async (defaults, message) => {
  const { exitCode, said } = await (await headNodeWith(`${defaults}\n`)).run();
  expect([exitCode, said.match(/^error/gm).length]).toEqual([3, 1]);
  expect(said).toMatch(message);
});

test('a file that others can write is refused', async () => {
  const { run, folder } = await headNodeWith('keep: 1\n');
  await chmod(join(folder, 'defaults.yml'), 0o666);
  expect(await run()).toMatchObject({ exitCode: 3, said: expect.stringContaining('everybody may write') });
});

test('a command that only looks goes on without a file that others can write', async () => {
  const { quorate, folder } = await headNodeWith('backup_dir: /srv/etcd\n');
  await chmod(join(folder, 'defaults.yml'), 0o666);
  const { said, stderr } = await quorate('snapshots', '-i', 'hosts.ini');
  expect(stderr).toMatch(/^warning.*everybody may write/);
  expect(said).toContain('no snapshot in /cm/shared');
});
