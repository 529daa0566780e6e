// The README's five commands with the article's version of etcd, and with real old builds of the hosts' programs.
import { cp } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { condaPrefix } from '../../../../scripts/conda.ts';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { inputs, memberList, runPlaybook } from '../../../support/runs.ts';

const HOSTS = ['headnode', 'node001', 'node002', 'node003', 'node004'];

/** The links replace files of the image, so they outlast a boot and a reinstallation. */
const USE_OLD_PROGRAMS = `old=/cm/shared/old
for program in $old/coreutils/bin/*; do
  name=\${program##*/}
  case $name in hostname | kill | uptime) continue ;; esac
  if [ -e "/usr/bin/$name" ]; then ln -sf "$program" "/usr/bin/$name"; fi
done
ln -sf $old/coreutils/bin/chroot /usr/sbin/chroot
ln -sf $old/gawk/bin/gawk /usr/bin/awk
ln -sf $old/curl/bin/curl /usr/bin/curl
ln -sf $old/bash/bin/bash /usr/bin/bash
ln -sf $old/bash/bin/bash /usr/bin/sh`;

describeOnLab('a site with old programs', () => {
  const lab = withChain('bcm-old-programs', '--nodes', '4', '--etcd', join(condaPrefix('etcd'), 'bin'));

  async function expectOldPrograms(host: string) {
    const versions = await lab.must(host, ['sh', '-c', 'for name in sh awk stat curl; do $name --version; done']);
    expect(versions).toMatch(/bash, version 4\.4\..*GNU Awk 5\.0\..*coreutils\) 8\.31.*curl 7\.61\./s);
  }

  async function expectVoters(playbook: string, given: Record<string, string>, third: string) {
    const assignments = Object.entries(given).map(pair => pair.join('='));
    const { exitCode, said } = await runPlaybook(lab, [playbook, ...inputs(...assignments)]);
    expect(exitCode, said).toBe(0);
    expect(await memberList(lab, third)).toEqual(['node001', 'node002', third]);
    expect(await lab.etcdctl(third, 'get --print-value-only --consistency=s kept')).toBe('yes');
  }

  test('doctor reports that quorate can take a snapshot, change members and reinstall a node', async () => {
    for (const name of ['bash', 'gawk', 'coreutils', 'curl'] as const)
      await cp(condaPrefix(name), join(lab.paths.shared, 'old', name), { recursive: true, verbatimSymlinks: true });
    for (const host of HOSTS) await lab.must(host, ['sh', '-ec', USE_OLD_PROGRAMS]);
    await expectOldPrograms('node001');
    await lab.etcdctl('node001', 'put kept yes');
    const { exitCode, stdout } = await lab.exec('headnode', ['quorate', 'doctor', '--output', '/root/report.txt']);
    expect(exitCode, stdout).toBe(0);
    expect(stdout).toContain('healthy, etcd 3.4.13');
    expect(stdout).toMatch(/want to take a snapshot\.\n.*want to change members\.\n.*want to reinstall a node\./);
  });

  test('extend-to-three succeeds', () => expectVoters('extend-to-three', { nodes: 'node001..node003' }, 'node003'));

  test('migrate-member succeeds', () => expectVoters('migrate-member', { from: 'node003', to: 'node004' }, 'node004'));

  test('replace-failed-member succeeds', async () => {
    succeeded(await lab.lab('fault', 'power-off', 'node004'));
    await expectVoters('replace-failed-member', { node: 'node004', replacement: 'node003' }, 'node003');
  });

  test('replace-online-member succeeds', async () => {
    const boot = (await lab.must('node003', ['cat', '/proc/sys/kernel/random/boot_id'])).trim();
    await expectVoters('replace-online-member', { node: 'node003', boot }, 'node003');
    await expectOldPrograms('node003');
  });

  test('snapshot succeeds', async () => {
    await expectVoters('snapshot', { backup_dir: '/cm/shared/last' }, 'node003');
    expect((await lab.must('headnode', ['ls', '/cm/shared/last'])).match(/node\d{3}/g)).toEqual(HOSTS.slice(1, 4));
  });
});
