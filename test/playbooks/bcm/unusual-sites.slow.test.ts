// Traits of a site that matter only in a certain state of the cluster, or only for what quorate asks and prints.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { addIdleNodes } from './site.ts';

test('without an environment module, the commands of a plan set what the module would have set', async () => {
  const cluster = await memoryCluster({ voters: 3, bcm: '10', site: ['no-module'] });
  const { events } = await runOn(cluster, 'migrate-member', { from: 'node003', to: 'node004' }, { check: true });
  const steps = events.flatMap(event => (event.type === 'ended' ? (event.byHand ?? []) : []));
  const ofEtcdctl = steps.filter(({ command }) => command.includes('etcdctl '));
  expect(ofEtcdctl.length).toBeGreaterThan(5);
  for (const { host, command } of ofEtcdctl) {
    expect(command).not.toContain('module load');
    expect(command).toContain(`ETCDCTL_ENDPOINTS=https://${cluster.machine(host).address}:2379 ETCDCTL_CACERT=/`);
  }
});

test('all members are found if `foreach -l` selects only the one that has the role on its device', async () => {
  const cluster = await memoryCluster({ voters: 3, site: ['foreach-own-roles', 'device-role'] });
  await addIdleNodes(cluster, 20);
  const { events } = await runOn(cluster, '- hosts: headnode\n  tasks:\n    - { etcd_site: , register: site }\n');
  expect(events.find(event => event.type === 'ended').result.nodes).toEqual(['node001', 'node002', 'node003']);
});

test('options of a role are taken away without `removefrom`', async () => {
  const cluster = await memoryCluster({ voters: 3, site: ['no-removefrom-options'] });
  await cluster.cmsh('configurationoverlay; clone kube-default-etcd spare; set nodes; commit');
  for (const options of [['--a=1', '--b=x,y'], ['--b=x,y', '--c=2 3'], []]) {
    const overlay = JSON.stringify({ name: 'spare', roles: [{ name: 'Etcd::Host', options }] });
    const { error } = await runOn(
      cluster,
      `- hosts: headnode\n  tasks:\n    - cmsh_overlay: { overlays: [${overlay}] }\n`,
    );
    expect(error).toBeUndefined();
    expect(cluster.bcm.state.objects.configurationoverlay.at(-1).roles[0].values.options).toEqual(options);
  }
});

test('with a second network, a change of members asks only for the interfaces of the nodes that it concerns', async () => {
  const cluster = await memoryCluster({ voters: 3, site: ['second-network'] });
  await addIdleNodes(cluster, 20);
  const asked = new Set<string>();
  const at: AtMoment = moment => {
    const script = 'job' in moment ? String(moment.job.input) : '';
    for (const [, node] of script.matchAll(/use (\w+)\nget hostname\ninterfaces/g)) asked.add(node);
    return undefined;
  };
  const { error } = await runOn(cluster, 'migrate-member', { from: 'node003', to: 'node005' }, { at });
  expect(error, error?.message).toBeUndefined();
  expect(asked).toEqual(new Set(['node001', 'node002', 'node003', 'node005']));
});
