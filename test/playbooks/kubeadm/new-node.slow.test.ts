// A new node must become like the others.
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { CONFIGURATION, firstConfiguration, KubernetesApi } from '../../../src/memory-cluster/kubeadm/objects.ts';
import { KUBERNETES } from '../../../src/memory-cluster/kubeadm/pods.ts';
import { inventoryFrom } from '../../../src/memory-cluster/platforms/installed.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { said } from '../maintenance/watch.ts';
import { changesOf, controlPlane, editApiServers } from './sites.ts';

const KEY_FILE = '/etc/kubernetes/enc/enc.yaml';
const ENCRYPTION = { 'encryption-provider-config': KEY_FILE };

const migrate = (cluster: MemoryCluster, options = {}) =>
  runOn(cluster, 'migrate-member', { from: 'node003', to: 'node004' }, options);

const warningsOf = ({ events }: MemoryRun) =>
  events.flatMap(event => (event.type === 'warning' ? [event.message] : []));

function store(cluster: MemoryCluster, part: string): void {
  new KubernetesApi(cluster).put(CONFIGURATION, `${firstConfiguration('1.34.3')}${part}\n`);
}

const storeFlags = (cluster: MemoryCluster, flags: Record<string, string>): void =>
  store(
    cluster,
    `apiServer: ${JSON.stringify({ extraArgs: Object.entries(flags).map(([name, value]) => ({ name, value })) })}`,
  );

async function expectRefusal(cluster: MemoryCluster, reason: string): Promise<void> {
  const run = await migrate(cluster);
  expect(said(run)).toContain(reason);
  expect(changesOf(run)).toEqual([]);
}

describe("a difference between the new node's API server and the others that affects stored data", () => {
  test('blocks the join until the new node has the same configuration and file for encryption at rest', async () => {
    const cluster = await controlPlane(3);
    for (const { disk } of cluster.nodes.slice(0, 3)) disk.writeText(KEY_FILE, 'the key');
    await editApiServers(cluster, ENCRYPTION);
    await expectRefusal(cluster, 'node004 no --encryption-provider-config');
    storeFlags(cluster, ENCRYPTION);
    await expectRefusal(cluster, `node004 has no ${KEY_FILE}`);
    cluster.machine('node004').disk.writeText(KEY_FILE, 'another key');
    await expectRefusal(cluster, `${KEY_FILE} on node004 differs`);
    cluster.machine('node004').disk.writeText(KEY_FILE, 'the key');
    expect(said(await migrate(cluster))).toBe('');
  });

  test('blocks the join if only the new node would encrypt', async () => {
    const cluster = await controlPlane(3);
    storeFlags(cluster, ENCRYPTION);
    await expectRefusal(cluster, 'has no --encryption-provider-config');
  });

  test('makes replace-failed-member refuse before it removes the dead member', async () => {
    const cluster = await controlPlane(3);
    await editApiServers(cluster, { 'etcd-prefix': '/other' });
    cluster.machine('node003').powerOff();
    await cluster.pass(10);
    const run = await runOn(cluster, 'replace-failed-member', { node: 'node003', replacement: 'node004' });
    expect(said(run)).toContain('--etcd-prefix=/other');
    expect(changesOf(run)).toEqual([]);
  });

  test('is not reported for an option that only spells out its default', async () => {
    const cluster = await controlPlane(3);
    await editApiServers(cluster, { 'etcd-prefix': '/registry' });
    expect(said(await migrate(cluster))).toBe('');
  });
});

describe('the plan of a join', () => {
  const differences = async (cluster: MemoryCluster) =>
    warningsOf(await migrate(cluster, { allow: ['api-server-differs'] })).filter(text => text.includes('node004'));

  test('lists no differences on a stock control plane', async () => {
    expect(await differences(await controlPlane(3))).toEqual([]);
  });

  test('lists the options that differ, without their values, and additional static pods', async () => {
    const cluster = await controlPlane(3);
    await editApiServers(cluster, { 'oidc-client-id': 'private' });
    cluster.machine('node002').disk.writeText(`${KUBERNETES}/manifests/kube-vip.yaml`, 'kind: Pod\n');
    expect(await differences(cluster)).toEqual([
      'node004 will differ from node001, node002, node003 in --oidc-client-id of kube-apiserver.yaml',
      'node004 will differ from node002 in the static pod kube-vip.yaml, which kubeadm does not copy',
    ]);
  });
});

describe('an option that only the manifests of the other API servers have', () => {
  async function withOption(): Promise<MemoryCluster> {
    const cluster = await controlPlane(3);
    await editApiServers(cluster, { 'oidc-client-id': 'private' });
    return cluster;
  }

  test('prevents a join, until it is stored', async () => {
    const cluster = await withOption();
    await expectRefusal(cluster, 'the other API servers have --oidc-client-id');
    storeFlags(cluster, { 'oidc-client-id': 'private' });
    expect(said(await migrate(cluster))).toBe('');
  });

  test('does not prevent the replacement of a failed member', async () => {
    const cluster = await withOption();
    cluster.machine('node003').powerOff();
    const run = await runOn(cluster, 'replace-failed-member', { node: 'node003', replacement: 'node004' });
    expect(said(run)).toBe('');
    expect(warningsOf(run).join()).toContain('--oidc-client-id');
  });
});

describe('an API server that has its authority under another path', () => {
  async function withAuthority(edit: (text: string) => string): Promise<MemoryCluster> {
    const cluster = await controlPlane(3);
    for (const { disk } of cluster.nodes.slice(0, 3))
      disk.writeText(`${KUBERNETES}/ssl/ca.crt`, edit(disk.text(`${KUBERNETES}/pki/ca.crt`)));
    await editApiServers(cluster, { 'client-ca-file': `${KUBERNETES}/ssl/ca.crt` });
    return cluster;
  }

  test('does not prevent a join if the contents are the same, as behind a link', async () => {
    expect(said(await migrate(await withAuthority(text => text)))).toBe('');
  });

  test('prevents it if that file trusts other clients', async () => {
    await expectRefusal(await withAuthority(text => text + text), 'the other API servers have --client-ca-file');
  });
});

test('a join whose etcd keeps exiting is ended early, and undone', async () => {
  const cluster = await controlPlane(3);
  store(cluster, '    extraArgs: [{ name: no-such-flag, value: "1" }]');
  expect(said(await migrate(cluster))).toContain('kubeadm join failed on node004: etcd keeps exiting');
  await cluster.pass(200);
  expect(cluster.machine('node001').server?.data.log.members).toHaveLength(3);
});

test("kubespray's etcd_member_name does not rename the Node, and the plan says so", async () => {
  const cluster = await controlPlane(3);
  const hosts = cluster.nodes.map(
    ({ name, address }, i) => `${name} ansible_host=${address} etcd_member_name=etcd${i + 1}`,
  );
  Object.assign(cluster.platform, { inventory: () => inventoryFrom(`[kube_control_plane]\n${hosts.join('\n')}\n`) });
  const inputs: string[] = [];
  const at: AtMoment = moment => {
    if ('job' in moment && moment.job.input?.includes('JoinConfiguration')) inputs.push(moment.job.input);
    return undefined;
  };
  const run = await migrate(cluster, { at });
  expect(said(run)).toBe('');
  expect(inputs.map(input => parse(input).nodeRegistration)).toEqual([undefined, undefined]);
  expect(warningsOf(run).join()).toContain('not the etcd_member_name etcd4');
});

test('the reset of a node that belongs to another cluster is offered for that node, not for this machine', async () => {
  const cluster = await controlPlane(3);
  cluster.machine('node004').disk.writeText('/etc/kubernetes/kubelet.conf', 'of another cluster');
  const { error } = await migrate(cluster);
  expect(error?.advice?.choices.map(({ command }) => command)).toEqual(['ssh node004 kubeadm reset']);
});
