// A module that fails because of a member which never starts advises the guarded playbook that removes it.
import { expect, test } from 'vitest';
import { leadingServer, peerUrlOf } from '../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { addMember } from '../../src/memory-cluster/membership.ts';
import { removalOf } from '../../src/modules/common/removal-command.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

async function hintOf(cluster: MemoryCluster, task: object): Promise<string | undefined> {
  const { error } = await runOn(cluster, `- ${JSON.stringify({ hosts: 'node001', tasks: [task] })}\n`);
  return error?.hint;
}

const learnerOn = (cluster: MemoryCluster, name: string): object => ({
  etcdctl_member: { name, peer_url: peerUrlOf(cluster, name), state: 'learner' },
});

const waitFor = (cluster: MemoryCluster, name: string): object => ({
  wait_for_learner: { peer_url: peerUrlOf(cluster, name) },
});

test.each([
  ['a wait for the learner', 'cancel-add', waitFor, 'node004'],
  ['the addition of a second learner', 'cancel-add', learnerOn, 'node005'],
  ['the addition of a member that was added as a voter', 'remove-member', learnerOn, 'node004'],
])('%s advises %s, which removes the member', async (_, playbook, taskFor, node) => {
  const cluster = await memoryCluster({ voters: 3 });
  const id = addMember(
    cluster.etcd,
    leadingServer(cluster),
    [peerUrlOf(cluster, 'node004')],
    playbook === 'cancel-add',
  );
  await cluster.pass(10);
  expect(await hintOf(cluster, taskFor(cluster, node))).toMatch(new RegExp(`: quorate run ${playbook} -e id=${id}$`));
  expect((await runOn(cluster, playbook, { id })).error).toBeUndefined();
  expect(leadingServer(cluster).data.log.members).toHaveLength(3);
});

test('on a platform without these playbooks, the advice is etcdctl', () => {
  const probe = { cluster: { platform: 'external' } };
  expect(removalOf(probe, { id: 'abc', role: 'learner' }).command).toBe('etcdctl member remove abc');
});
