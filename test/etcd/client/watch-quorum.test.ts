import { expect, test } from 'vitest';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { whileQuorumHolds } from '../../../src/etcd/client/watch-quorum.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import { etcdStubsOn, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';

const members = [NODE1, NODE2, NODE3];

/** Returns node001 after it has read the healthy cluster. From then on, the members in `down` don't answer. */
async function restarting(down) {
  const hosts = Object.fromEntries(members.map(({ name }) => [name, { answers: etcdStubsOn(name, { members }) }]));
  const { host } = scriptedHost({ name: '', params: {}, hosts, groups: { etcd: Object.keys(hosts) }, expect: {} });
  await readCluster(host, host.cluster.access);
  const later = { members: members.map(member => ({ ...member, down: down.includes(member) })) };
  for (const { name } of members) Object.assign(hosts[name].answers, etcdStubsOn(name, later));
  return host;
}

test('waiting for a restart that never ends fails once the quorum is lost', async () => {
  const host = await restarting(members);
  await expect(whileQuorumHolds(host, host.cluster.access, new Promise(() => {}))).rejects.toMatchObject({
    code: 'no-quorum',
    message: 'the cluster has lost its quorum while etcd on node001 was restarting',
  });
});

test('a slow restart is waited for while the other members have a quorum', async () => {
  const host = await restarting([NODE1]);
  const startMs = host.clock.now();
  const slow = async () => {
    while (host.clock.now() < startMs + 60_000) await new Promise(resolve => setImmediate(resolve));
    return 'started';
  };
  expect(await whileQuorumHolds(host, host.cluster.access, slow())).toBe('started');
});
