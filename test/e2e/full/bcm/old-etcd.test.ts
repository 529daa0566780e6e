// The real etcd 3.4.3, of which the vendor's article warns: no member is added, and the way out of it works.
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { condaPrefix } from '../../../../scripts/conda.ts';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab, succeeded } from '../../../support/lab.ts';
import { inputs, memberList, runPlaybook } from '../../../support/runs.ts';

const PATIENCE = { timeout: 120_000, interval: 500 };

describeOnLab('with etcd 3.4.3', () => {
  const programs = join(condaPrefix('old-etcd'), 'bin');
  const lab = withChain('bcm-old-etcd', '--nodes', '5', '--members', '3', '--etcd', programs);

  const quorate = (...words: string[]) => lab.exec('headnode', ['quorate', ...words]);

  async function expectDone(...words: string[]): Promise<void> {
    const { exitCode, said } = await runPlaybook(lab, words);
    expect(exitCode, said).toBe(0);
  }

  async function powerOff(node: string): Promise<void> {
    succeeded(await lab.lab('fault', 'power-off', node));
    const status = () => lab.must('headnode', ['bash', '-lc', `cmsh -c "device; status -n ${node}"`]);
    await expect.poll(status, PATIENCE).toContain('DOWN');
  }

  test('status and doctor name the version', async () => {
    await lab.etcdctl('node001', 'put kept yes');
    await expectDone('snapshot');
    expect((await quorate('status')).stdout).toMatch(/the cluster runs etcd 3\.4\.3.*\[version-old/);
    expect((await quorate('doctor')).stdout).toMatch(
      /can take a snapshot\.\n.*cannot change members yet.*\n.*etcd 3\.4\.4 or newer/,
    );
  });

  test('a replacement is refused before it removes the failed member', async () => {
    await powerOff('node003');
    const words = ['replace-failed-member', ...inputs('node=node003', 'replacement=node004')];
    const { said, changes } = await runPlaybook(lab, words);
    expect(said).toContain('etcd 3.4.3 is running');
    expect(changes).toEqual([]);
    expect(await memberList(lab, 'node001')).toEqual(['node001', 'node002', 'node003']);
  });

  test('a restore finishes, and starts the API server again', async () => {
    await powerOff('node002');
    const snapshot = await lab.must('headnode', [
      'sh',
      '-c',
      'ls /cm/shared/backup/etcd/etcd-node001-*[0-9] | tail -1',
    ]);
    const given = inputs('nodes=node001', 'lost=node002,node003', `snapshot=${snapshot.trim()}`);
    await expectDone('restore-cluster', ...given, '--allow', 'quorum-lost', '--allow', 'unseen');
    expect(await memberList(lab, 'node001')).toEqual(['node001']);
    expect(await lab.must('headnode', ['systemctl', 'is-active', 'kube-apiserver'])).toBe('active');
  });

  test('status advises the update, and after it the extension works', async () => {
    succeeded(await lab.lab('install-etcd', '3.4', 'node001', 'node004', 'node005'));
    expect((await quorate('status')).stdout).toContain('type next: quorate run update-etcd');
    await expectDone('update-etcd');
    await expectDone('extend-to-three', ...inputs('nodes=node001,node004,node005'));
    expect(await memberList(lab, 'node005')).toEqual(['node001', 'node004', 'node005']);
    expect(await lab.etcdctl('node005', 'get --print-value-only --consistency=s kept')).toBe('yes');
  });
});
