import { expect, test } from 'vitest';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { CLUSTER_LOOK } from '../../../src/host/read-command.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import { answersOn, clientUrlOf, etcdctl, type FakeCluster, NODE1, NODE2, NODE3 } from '../../support/etcd-answers.ts';

const LEARNER = { id: 'feed', name: 'node004', learner: true };
const [before, access] = [{ members: [NODE1, NODE2, NODE3, LEARNER] }, { module: 'etcd/kube-default' }];
const nodes = before.members.map(({ name }) => name);

/** What the short look prints while the cluster is like this. */
function printed(cluster: FakeCluster): string {
  const answers = answersOn('node001', cluster);
  const text = (on: string[], words: string, seconds: number) =>
    String(answers[etcdctl(on, `${words} --write-out=json`, seconds)] ?? '');
  const voters = cluster.members
    .filter(m => m.name !== '' && !('learner' in m) && !('down' in m))
    .map(({ name }) => name);
  return [
    text(['node001'], 'member list', 5),
    text(['node001'], 'alarm list', 5),
    text(voters, 'endpoint health', 3),
    ...cluster.members.map(({ name }) => text([name], 'endpoint status', 3)),
  ].join('\n');
}

/** Reads a healthy cluster, and again after it has become like `now`. Returns how many commands the second look took. */
async function readAgain(now: FakeCluster) {
  const urls = nodes.map(clientUrlOf).join(',');
  const tls = '--cacert=/etc/ca.pem --cert=/etc/client.pem --key=/etc/client.key';
  const short = `sh -c ${CLUSTER_LOOK} look ${clientUrlOf('node001')} ${urls} /cm/etcdctl ${tls} --command-timeout=1s --write-out=json`;
  const { host } = scriptedHost({
    name: '',
    params: {},
    hosts: { node001: { answers: { ...answersOn('node001', before), [short]: printed(now) } } },
    groups: { etcd: ['node001'] },
    expect: {},
  });
  await readCluster(host, access);
  let commands = 0;
  const counted: typeof host.read = command => {
    commands += 1;
    return host.read(command);
  };
  const counting = { ...host, read: counted };
  const { cluster } = await readCluster(counting, access);
  return { cluster, commands };
}

test('a healthy cluster is looked at again with one command', async () => {
  const { cluster, commands } = await readAgain({ ...before, leader: 'node002' });
  expect(commands).toBe(1);
  expect(cluster).toMatchObject({ leaderId: NODE2.id, alarms: [], linearizable: true });
  expect(cluster.members.map(({ name, health }) => [name, health])).toEqual(nodes.map(name => [name, 'healthy']));
});

test.each<[string, FakeCluster]>([
  ['a member is down', { members: [NODE1, NODE2, { ...NODE3, down: true }, LEARNER] }],
  ['the learner is down', { members: [NODE1, NODE2, NODE3, { ...LEARNER, down: true }] }],
  ['the learner was promoted', { members: [NODE1, NODE2, NODE3, { ...LEARNER, learner: false }] }],
  ['a member was removed', { members: [NODE1, NODE2, LEARNER] }],
  ['a member was added', { members: [...before.members, { id: 'abcd', name: '' }] }],
  ['another member answers', { members: [NODE1, NODE2, { ...NODE3, answersAs: 'abcd' }, LEARNER] }],
  ['there is no leader', { ...before, leader: 'none' }],
])('with all commands if %s', async (_, now) => {
  expect((await readAgain(now)).commands).toBeGreaterThan(1);
});
