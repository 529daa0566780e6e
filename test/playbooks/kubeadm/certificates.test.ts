// kubeadm's certificates expire together.
import { X509Certificate } from 'node:crypto';
import { expect, test } from 'vitest';
import { DAY_MS, issueCertificate } from '../../../src/memory-cluster/certificates.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import {
  CERTIFICATES,
  KUBERNETES_CERTIFICATES,
  PKI,
  writeKubernetesCertificate,
} from '../../../src/memory-cluster/kubeadm/node-files.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { said } from '../maintenance/watch.ts';
import { controlPlane, kindsFound, takeSnapshot } from './sites.ts';

const ALL = { control_plane: true };

/** A control plane whose certificates all have this many days left. */
async function aged(voters: number, days: number): Promise<MemoryCluster> {
  const cluster = await controlPlane(voters);
  await takeSnapshot(cluster);
  const toMs = cluster.clock.now() + days * DAY_MS;
  for (const machine of cluster.nodes.slice(0, voters)) {
    const request = {
      commonName: machine.name,
      names: [machine.address, '127.0.0.1'],
      fromMs: toMs - 365 * DAY_MS,
      toMs,
    };
    for (const path of Object.values(CERTIFICATES)) machine.disk.writeText(`${path}.crt`, issueCertificate(request));
    for (const path of Object.values(KUBERNETES_CERTIFICATES)) writeKubernetesCertificate(machine, path, days);
  }
  return cluster;
}

function daysLeft(cluster: MemoryCluster, node: string): number {
  const { validTo } = new X509Certificate(cluster.machine(node).disk.text(`${PKI}/apiserver.crt`) ?? '');
  return Math.round((Date.parse(validTo) - cluster.clock.now()) / DAY_MS);
}

const apiServerPid = (cluster: MemoryCluster, node: string) => cluster.machine(node).pids.get('kube-apiserver.service');

test('status advises one renewal of everything, ahead of more voters', async () => {
  const { plan } = await statusOn(await aged(1, 10));
  expect(plan.map(({ command }) => command)).toEqual([
    'quorate run renew-certificate -e control_plane=true',
    expect.stringContaining('extend-to-three'),
  ]);
  expect(JSON.stringify(plan)).not.toContain('key of the authority');
});

test('without control_plane=true, the run and status name the Kubernetes certificates that were not renewed', async () => {
  const cluster = await aged(1, -1);
  const run = await runOn(cluster, 'renew-certificate', {}, { allow: ['unseen'] });
  expect(said(run)).toBe('');
  expect(JSON.stringify(run.events)).toMatch(
    /apiserver, admin\.conf\. To renew them:\\n {2}quorate run renew-certificate -e control_plane=true/,
  );
  expect(await kindsFound(cluster)).toContain('kubernetes-certificate-expired');
});

test('with control_plane=true, the nodes are renewed and restarted one at a time, and only once', async () => {
  const cluster = await aged(3, 10);
  const members = cluster.nodes.slice(0, 3);
  const pids = () => members.map(({ name }) => apiServerPid(cluster, name));
  const before = pids();
  let fewest = 3;
  const at: AtMoment = () => {
    fewest = Math.min(fewest, members.filter(node => cluster.isApiServerReadyOn(node)).length);
    return undefined;
  };
  expect(said(await runOn(cluster, 'renew-certificate', ALL, { at }))).toBe('');
  expect(members.map(({ name }) => daysLeft(cluster, name))).toEqual([365, 365, 365]);
  expect(fewest).toBe(2);
  const after = pids();
  expect(after.filter(pid => before.includes(pid))).toEqual([]);
  expect(await kindsFound(cluster)).toEqual([]);
  expect(said(await runOn(cluster, 'renew-certificate', ALL))).toBe('');
  expect(pids()).toEqual(after);
});

test.each(['renew admin.conf', 'kube-apiserver.yaml.stopped'])(
  'after a kill at %s, another run completes the restart',
  async words => {
    const cluster = await aged(1, 10);
    await cluster.pass(60);
    const before = apiServerPid(cluster, 'node001');
    const at: AtMoment = moment => {
      const command = 'job' in moment ? moment.job.argv.join(' ') : '';
      return /^(kubeadm|mv) /.test(command) && command.includes(words) ? 'kill' : undefined;
    };
    await runOn(cluster, 'renew-certificate', ALL, { at });
    await cluster.pass(200);
    expect(said(await runOn(cluster, 'renew-certificate', ALL))).toBe('');
    expect(cluster.isApiServerReady).toBe(true);
    expect(apiServerPid(cluster, 'node001')).not.toBe(before);
  },
);

test('with an external authority, the run fails and says why', async () => {
  const cluster = await aged(1, 10);
  cluster.machine('node001').disk.remove(`${PKI}/ca.key`);
  expect(said(await runOn(cluster, 'renew-certificate', ALL))).toContain(`node001 has no ${PKI}/ca.key`);
  expect(cluster.machine('node001').disk.find(`${PKI}/apiserver.crt.~1~`)).toBeUndefined();
});

test('control_plane=true is refused on platforms other than kubeadm', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 1 });
  expect(said(await runOn(cluster, 'renew-certificate', ALL))).toContain('leave out -e control_plane=true');
});

test('a certificate for another address is created anew, because a renewal would keep its names', async () => {
  const cluster = await controlPlane(3);
  const nowMs = cluster.clock.now();
  const request = { commonName: 'node002', names: ['10.141.0.44'], fromMs: nowMs - DAY_MS, toMs: nowMs + 300 * DAY_MS };
  cluster.machine('node002').disk.writeText(`${PKI}/etcd/peer.crt`, issueCertificate(request));
  const { plan } = await statusOn(cluster);
  expect(plan[0]?.command).toContain('kubeadm init phase certs etcd-peer');
  expect(JSON.stringify(plan)).not.toContain('renew-certificate');
});
