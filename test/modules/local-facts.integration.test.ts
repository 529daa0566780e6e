// The script that gathers facts, with files of facts as people write them.
import { chmod, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { GATHER_FACTS } from '../../src/host/scripts/gather-facts.ts';
import { parseFacts } from '../../src/modules/hosts/facts/parse-facts.ts';

let folder: string;
beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'quorate-facts-'));
});
afterAll(() => rm(folder, { recursive: true, force: true }));

test('fact gathering runs executable fact files, and reads on after a file without a final line break', async () => {
  const files = {
    'program.fact': '#!/bin/sh\necho \'{"rack": 7}\'\n',
    'failing.fact': '#!/bin/sh\nexit 3\n',
    'text.fact': '[general]\nowner=ops',
  };
  for (const [name, text] of Object.entries(files)) {
    await writeFile(join(folder, name), text);
    if (text.startsWith('#!')) await chmod(join(folder, name), 0o755);
  }
  const { stdout } = await execa('sh', ['-c', GATHER_FACTS.replaceAll('/etc/ansible/facts.d', folder)], {
    env: { FROM_TEST: 'a value' },
  });
  const { local, env } = parseFacts(stdout);
  expect(local).toEqual({
    program: { rack: 7 },
    failing: `Failure executing fact script (${folder}/failing.fact), rc: 3`,
    text: { general: { owner: 'ops' } },
  });
  expect(env).toMatchObject({ FROM_TEST: 'a value' });
});

test.each([
  ['systemd-nspawn', 'container'],
  ['vmware', 'VMware'],
  ['kvm', 'kvm'],
])('the virtualization %s has the name that Ansible gives it', (detected, name) => {
  expect(parseFacts(`== virt\n${detected}\n`).virtualization_type).toBe(name);
});

test('`lsb` is what lsb_release prints, and empty without that program', () => {
  const release = '== os-release\nNAME="Rocky Linux"\nVERSION_ID="9.5"\n';
  const printed = `${release}== lsb\nDistributor ID:\tRockyLinux\nRelease:\t9.5\n`;
  expect(parseFacts(printed).lsb).toEqual({ id: 'RockyLinux', release: '9.5', major_release: '9' });
  expect(parseFacts(release).lsb).toEqual({});
});

test.each([
  ['12.11', '12.11'],
  ['trixie/sid', '12'],
])('the version of Debian with %s in its own file is %s', (text, version) => {
  const files = `== os-release\nID=debian\nVERSION_ID="12"\n== debian-version\n${text}\n`;
  expect(parseFacts(files)).toMatchObject({ distribution_version: version, distribution_major_version: '12' });
});

test('the version of CentOS has the minor number of its release file', () => {
  const files = '== os-release\nID="centos"\nVERSION_ID="7"\n== redhat-release\nCentOS Linux release 7.9.2009 (Core)\n';
  expect(parseFacts(files).distribution_version).toBe('7.9');
});
