// Users' playbooks that leave it to BCM to start etcd.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const playbookOf = (tasks: readonly object[], play = {}): string =>
  `${JSON.stringify([{ hosts: 'headnode', ...play, tasks: [{ etcd_snapshot: {} }, ...tasks] }])}\n`;
const overlay = (change: object): object => ({
  cmsh_overlay: { overlays: [{ name: 'kube-default-etcd', ...change }] },
});
const killAt =
  (type: string, module: string) =>
  ({ event }) =>
    event?.type === type && (event.where ?? event).module === module ? 'kill' : undefined;
const RETIRE = [
  overlay({ nodes_absent: ['node003'] }),
  { systemd_check: { unit: 'etcd', state: 'inactive' }, delegate_to: 'node003' },
];
const GIVE_ROLE = overlay({ nodes_present: ['node003'] });

async function waitAfter(tasks: readonly object[], params: object, options = {}) {
  const cluster = await memoryCluster({ voters: 3 });
  expect((await runOn(cluster, playbookOf(RETIRE, { lowers_fault_tolerance: true }))).error).toBeUndefined();
  const playbook = playbookOf([...tasks, { wait_for_member: { name: 'node003', ...params } }]);
  return await runOn(cluster, playbook, {}, { allow: ['voters-down'], ...options });
}

test.each([{}, { timeout: 300 }])('wait_for_member with %j waits until BCM has started etcd', async params => {
  expect((await waitAfter([GIVE_ROLE], params)).outcome).toBe('done');
});

test('wait_for_member also waits for BCM after a resume', async () => {
  const killed = await waitAfter([GIVE_ROLE], {}, { at: killAt('task-started', 'wait_for_member') });
  expect((await killed.resume()).error).toBeUndefined();
});

test.each([
  ['`tolerate_for` is given', [GIVE_ROLE], { timeout: 300, tolerate_for: 10 }],
  ['a `timeout` is given', [GIVE_ROLE], { timeout: 10 }],
  ['the node has no role', [], { timeout: 300 }],
])('wait_for_member gives up soon if %s', async (_, tasks, params) => {
  const { error, events } = await waitAfter(tasks, params);
  expect(error.message).toContain('etcd does not run on node003');
  expect(events.findLast(event => event.type === 'ended').durationMs).toBeLessThan(30_000);
});

test('a playbook that promotes by name alone is resumed after a kill at the addition', async () => {
  const roles = [{ name: 'Etcd::Host', options: '{{ site.learner_options }}' }];
  const settle = [{ etcd_health: { timeout: 300 } }, { etcd_snapshot: {} }];
  const playbook = playbookOf([
    { etcd_site: {}, register: 'site' },
    { etcdctl_member: { name: 'node004', peer_url: '{{ site.peer_urls.node004 }}', state: 'learner' } },
    { etcd_snapshot: {} },
    overlay({ name: 'learners', clone_from: 'kube-default-etcd', priority: 510, nodes: ['node004'], roles }),
    { wait_for_member: { name: 'node004' } },
    ...settle,
    { etcdctl_member: { name: 'node004', state: 'voter' } },
    ...settle,
    ...RETIRE,
    { etcdctl_member: { name: 'node003', state: 'absent' } },
  ]);
  const cluster = await memoryCluster({ voters: 3 });
  const killed = await runOn(cluster, playbook, {}, { at: killAt('ended', 'etcdctl_member') });
  expect(killed.outcome).toBe('killed');
  expect((await killed.resume()).error).toBeUndefined();
  expect(cluster.healthyVoters.map(({ host }) => host.name).toSorted()).toEqual(['node001', 'node002', 'node004']);
});
