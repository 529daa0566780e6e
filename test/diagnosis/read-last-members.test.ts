import { expect, test } from 'vitest';
import { readLastMembers } from '../../src/diagnosis/evidence/read-members.ts';
import type { Answer } from '../../src/sdk/testing/module-case.ts';
import { scriptedHost } from '../../src/sdk/testing/scripted-host.ts';
import { CLUSTER_ID, etcdctl, etcdStubsOn, NODE1, NODE2, NODE3 } from '../support/etcd-stubs.ts';

/** Two of three members are down; node003 lists them within a second, as etcd 3.4 does, or not at all. */
function read(list: (text: string) => string | Answer, leader = 'none') {
  const members = [{ ...NODE1, down: true }, { ...NODE2, down: true }, NODE3];
  const answers = etcdStubsOn('node003', { members, leader });
  const slowly = answers[etcdctl(['node003'], 'member list --write-out=json', 5)];
  const quickly = etcdctl(['node003'], 'member list --write-out=json', 1);
  const { host } = scriptedHost({
    name: '',
    params: {},
    hosts: { headnode: {}, node003: { answers: { ...answers, [quickly]: list(String(slowly)) } } },
    groups: { etcd: ['node001', 'node002', 'node003'] },
    expect: {},
  });
  return readLastMembers(host, ['node003']);
}

test('without a quorum, the member list is read from the last running member', async () => {
  expect(await read(text => text)).toMatchObject({
    cluster: {
      id: CLUSTER_ID,
      linearizable: false,
      members: [{ health: 'unhealthy' }, { health: 'unhealthy' }, { name: 'node003', health: 'healthy' }],
    },
  });
});

test('a last member that cannot list the members yields a no-quorum failure', async () => {
  const late = () => ({ code: 1, stderr: 'Error: context deadline exceeded\n' });
  expect(await read(late)).toMatchObject({ failure: { message: 'etcd on node003 has no leader', code: 'no-quorum' } });
});

test('a member that knows a leader is not treated as the last one, because it may have a quorum', async () => {
  expect(await read(text => text, 'node003')).toBeUndefined();
});
