// The certificate that a node has before it becomes a member.
import { expect, test } from 'vitest';
import { DAY_MS, issueAuthority, issueCertificate, newPrivateKey } from '../../../src/memory-cluster/certificates.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { pathOf } from './certificate-site.ts';
import { said } from './watch.ts';

const CHECK = `- hosts: node003
  tasks:
    - etcd_node_check: { peer_url: "https://10.141.0.3:2380" }
`;

test.each([
  ['bcm', 'so that BCM issues a new one'],
  ['systemd', 'so that quorate issues a new one'],
  ['kubeadm', 'kubeadm init phase certs etcd-peer'],
] as const)("the advice for a new node's expired certificate fits the platform %s", async (platform, advice) => {
  const cluster = await memoryCluster({ voters: 3, platform });
  const machine = cluster.machine('node003');
  const path = pathOf(cluster, 'node003', 'peer-cert-file');
  await cluster.platform.stop(cluster, machine);
  const toMs = cluster.clock.now() - DAY_MS;
  machine.disk.writeText(path, issueCertificate({ commonName: 'a', names: [machine.address], fromMs: 0, toMs }));
  expect(said(await runOn(cluster, CHECK))).toContain(advice);
});

test("under BCM, a new node's certificate is checked against the members' CA, not against the node's own copy", async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const { disk, address } = cluster.machine('node003');
  const key = newPrivateKey();
  const request = { commonName: 'ca', names: [address], fromMs: 0, toMs: cluster.clock.now() + 900 * DAY_MS };
  disk.writeText(pathOf(cluster, 'node003', 'peer-trusted-ca-file'), issueAuthority(key, request));
  disk.writeText(pathOf(cluster, 'node003', 'peer-cert-file'), issueCertificate(request, key));
  expect(said(await runOn(cluster, CHECK))).toContain('was not issued by the trusted authority');
});
