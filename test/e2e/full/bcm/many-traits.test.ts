// A site that differs from the article's in every way that the practice cluster supports. sites.test.ts extends a
// cluster on such a site.

import { expect, test } from 'vitest';
import { drawnTraits } from '../../../../src/lab/site/traits.ts';
import { withChain } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { cmsh, runPlaybook, runTasks } from '../../../support/runs.ts';

const SITE = drawnTraits;
const CERTIFICATES = '/cm/local/apps/etcd/var/etc';
const MANIFEST = '/etc/kubernetes/manifests/kube-apiserver.yaml';

describeOnLab('a site with many traits', () => {
  const lab = withChain('e2e-sites', '--bcm', '11', '--nodes', '4', '--members', '3', '--site', SITE.join());
  const refusal = async (...words: string[]): Promise<string> => {
    const { exitCode, changes, said } = await runPlaybook(lab, words);
    expect({ exitCode, changes }, said).toEqual({ exitCode: 4, changes: [] });
    return said;
  };

  test('doctor finds the two things that stand in the way of a change', async () => {
    const { stdout } = await lab.exec('headnode', ['quorate', 'doctor']);
    expect(stdout.match(/^✖ .*/gm), stdout).toEqual([
      expect.stringContaining('An overlay gives the members their role'),
      expect.stringContaining('cm-kubeadm-manage'),
    ]);
  });

  test('every member is snapshotted, also that on the head node', async () => {
    expect(await runPlaybook(lab, ['snapshot'])).toMatchObject({ exitCode: 0, said: '' });
    const files = await lab.must('headnode', ['ls', '/cm/shared/backup/etcd']);
    expect(files.match(/headnode|node\d{3}/g)).toEqual(['headnode', 'node002', 'node003']);
  });

  test('a missing cm-kubeadm-manage is found before the first change', async () => {
    expect(await refusal('remove-member', '-e', 'node=node003')).toMatch(/has no \S+cm-kubeadm-manage/);
    await lab.must('headnode', [
      'install',
      '-D',
      '/root/cm-kubeadm-manage',
      '/cm/local/apps/cmd/scripts/cm-kubeadm-manage',
    ]);
  });

  test('a node without cm-etcd is found before the first change', async () => {
    expect(await refusal('add-member', '-e', 'node=node004', '-e', 'even=true')).toContain(
      'node004 lacks the package cm-etcd',
    );
  });

  test('a backup is refused for a role on the device, with the command that moves it into the overlay', async () => {
    const [, commands = ''] =
      /cmsh -c "([^"]*unassign[^"]*)"/.exec(await refusal('backup-member', '-e', 'node=headnode')) ?? [];
    await cmsh(lab, commands);
    expect(await cmsh(lab, 'device; use headnode; roles; list -p')).toContain(
      '[overlay:kube-research-etcd:500] Etcd::Host',
    );
    expect(await runPlaybook(lab, ['preflight'])).toMatchObject({ exitCode: 0, said: '' });
  });

  test('a restart is recognised without an invocation ID', async () => {
    const restart = '{ systemd_service: { name: etcd, state: restarted }, delegate_to: node002 }';
    expect(await runTasks(lab, ['{ etcd_move_leader: { away_from: node002 } }', restart])).toMatchObject({
      exitCode: 0,
      said: '',
    });
  });

  test('both certificates of a member are renewed, although it leads and cannot be asked to hand over', async () => {
    expect(await runPlaybook(lab, ['move-leader', '-e', 'to=node003'])).toMatchObject({ exitCode: 0 });
    const request = 'openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -subj /CN=wrong';
    const spoil = `cd ${CERTIFICATES}; for name in member server; do ${request} -keyout $name.key -out $name.pem; done`;
    await lab.must('node003', ['sh', '-c', spoil]);
    expect(await runPlaybook(lab, ['renew-certificate', '-e', 'node=node003'])).toMatchObject({
      exitCode: 0,
      said: '',
    });
    const verify = ['openssl', 'verify', '-CAfile', `${CERTIFICATES}/etcdca-kube-research.pem`];
    await lab.must('node003', [...verify, `${CERTIFICATES}/member.pem`, `${CERTIFICATES}/server.pem`]);
  });

  test('options that BCM drops from a manifest are put back, and the hint completes the update', async () => {
    const hosts = ['headnode', 'node002', 'node003'];
    const manifests = () => Promise.all(hosts.map(host => lab.must(host, ['cat', MANIFEST])));
    const original = await manifests();
    for (const host of hosts) await lab.must(host, ['sed', '--in-place', 's|,https://10.142.0.3:5001||', MANIFEST]);
    const [, ...outdated] = await manifests();

    const stopped = await runPlaybook(lab, ['update-api-servers', '-e', 'api_manifests=regenerate']);
    expect(stopped.said).toMatch(
      /dropped --oidc-client-id, --oidc-issuer-url from the manifest of the API server on headnode/,
    );
    expect(stopped.exitCode).toBe(4);
    expect(await manifests()).toEqual([original[0], ...outdated]);

    const [, next = ''] = /quorate run (.*)$/m.exec(stopped.said) ?? [];
    expect(await runPlaybook(lab, next.split(' '))).toMatchObject({ exitCode: 0, said: '' });
    expect(await manifests()).toEqual(original);
  });
});
