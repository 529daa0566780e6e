import { expect, test } from 'vitest';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { CLUSTER_LOOK } from '../../../src/host/read-command.ts';
import { withoutScriptNames } from '../../../src/host/scripts/named-script.ts';
import { commandText, scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import { clientUrlOf, etcdctl, etcdStubsOn, type FakeCluster, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';

const LEARNER = { id: 'feed', name: 'node004', learner: true };
const [before, access] = [{ members: [NODE1, NODE2, NODE3, LEARNER] }, { module: 'etcd/kube-default' }];
const nodes = before.members.map(({ name }) => name);

/** Returns the output of the single-command read for a cluster in this state. */
function printed(cluster: FakeCluster): string {
  const answers = etcdStubsOn('node001', cluster);
  const text = (on: string[], words: string, seconds: number) =>
    String(answers[etcdctl(on, `${words} --write-out=json`, seconds)] ?? '');
  const voters = cluster.members.filter(m => m.name !== '' && !m.learner && !m.down).map(({ name }) => name);
  return [
    text(['node001'], 'member list', 5),
    text(['node001'], 'alarm list', 5),
    text(voters, 'endpoint health', 3),
    ...cluster.members.map(({ name }) => text([name], 'endpoint status', 3)),
  ].join('\n');
}

/** Returns the single-command read for a cluster that was last seen in this state. */
function shortLook({ members }: FakeCluster): string {
  const up = members.filter(({ down }) => !down);
  const urls = [up, up.filter(({ learner }) => !learner)].map(some => some.map(({ name }) => clientUrlOf(name)).join());
  const tls = '--cacert=/etc/ca.pem --cert=/etc/client.pem --key=/etc/client.key';
  return `sh -c ${withoutScriptNames(CLUSTER_LOOK)} look ${clientUrlOf('node001')} ${urls.join(' ')} /cm/etcdctl ${tls} --command-timeout=1s --write-out=json`;
}

/** A host whose stubs can be replaced, also by promises. `asked` has the commands of the last read. */
function watched(cluster: FakeCluster) {
  const answers = etcdStubsOn('node001', cluster);
  const { host } = scriptedHost({ hosts: { node001: { answers } }, groups: { etcd: ['node001'] } });
  const asked = [];
  const read = async command => {
    const text = commandText(command.argv, command);
    asked.push(text);
    if (answers[text] instanceof Promise) answers[text] = await answers[text];
    return await host.read(command);
  };
  const look = async () => {
    asked.length = 0;
    return (await readCluster({ ...host, read }, access)).cluster;
  };
  return { answers, asked, look };
}

/** Reads a cluster, changes it to `now`, and reads it again. Returns the number of commands of the second read. */
async function readAgain(now: FakeCluster, first: FakeCluster = before, more = {}) {
  const { answers, asked, look } = watched(first);
  await look();
  Object.assign(
    answers,
    first === before ? {} : etcdStubsOn('node001', now),
    { [shortLook(first)]: printed(now) },
    more,
  );
  return { cluster: await look(), commands: asked.length };
}

test('re-reading a healthy cluster takes a single command', async () => {
  const { cluster, commands } = await readAgain({ ...before, leader: 'node002' });
  expect(commands).toBe(1);
  expect(cluster).toMatchObject({ leaderId: NODE2.id, alarms: [], linearizable: true });
  expect(cluster.members.map(({ name, health }) => [name, health])).toEqual(nodes.map(name => [name, 'healthy']));
});

test.each<[string, FakeCluster]>([
  ['a member is down', { members: [NODE1, NODE2, { ...NODE3, down: true }, LEARNER] }],
  ['the learner is down', { members: [NODE1, NODE2, NODE3, { ...LEARNER, down: true }] }],
  ['a healthy voter is no longer listed', { members: [NODE1, NODE2, LEARNER] }],
  ['another member answers', { members: [NODE1, NODE2, { ...NODE3, answersAs: 'abcd' }, LEARNER] }],
  ['there is no leader', { ...before, leader: 'none' }],
])('re-reading the cluster takes further commands if %s', async (_, now) => {
  expect((await readAgain(now)).commands).toBeGreaterThan(1);
});

const three = { members: [NODE1, NODE2, NODE3] };
const oneDown = { members: [NODE1, NODE2, { ...NODE3, down: true }] };
const healthOf = ({ members }) => members.map(({ health }) => health);

test('re-reading the cluster takes a single command after a member was added or a learner removed', async () => {
  const added = await readAgain({ members: [...before.members, { id: 'abcd', name: '', learner: true }] });
  expect([added.commands, added.cluster.members.at(-1)]).toMatchObject([1, { id: 'abcd', health: 'unknown' }]);
  const removed = await readAgain(three);
  expect([removed.commands, removed.cluster.members.length]).toEqual([1, 3]);
});

test('a promoted member counts as a healthy voter only after a second command has read through it', async () => {
  const promoted = { members: [NODE1, NODE2, NODE3, { ...LEARNER, learner: false }] };
  const withThreeHealthy = printed(promoted).split('\n').with(2, printed(before).split('\n')[2]).join('\n');
  const first = { [shortLook(before)]: withThreeHealthy };
  const { cluster, commands } = await readAgain(promoted, before, {
    ...first,
    [shortLook(promoted)]: printed(promoted),
  });
  expect([commands, cluster.members.at(-1)]).toMatchObject([2, { role: 'voter', health: 'healthy' }]);
  const refusing = await readAgain(promoted, before, { ...first, [shortLook(promoted)]: withThreeHealthy });
  expect(refusing.commands).toBeGreaterThan(2);
});

test('re-reading the cluster tests only the port of a member that is still down', async () => {
  const { cluster, commands } = await readAgain(oneDown, oneDown);
  expect([commands, healthOf(cluster)]).toEqual([2, ['healthy', 'healthy', 'unhealthy']]);
});

test('the single-command read is tried only once on a cluster that has stopped', async () => {
  const { answers, asked, look } = watched(three);
  await look();
  const stopped = { members: three.members.map(member => ({ ...member, down: true })) };
  Object.assign(answers, etcdStubsOn('node001', stopped), { [shortLook(three)]: '' });
  for (const isShort of [true, false]) {
    await expect(look()).rejects.toMatchObject({ code: 'no-quorum' });
    expect(asked.includes(shortLook(three))).toBe(isShort);
  }
});

test('a member that is back is seen at once', async () => {
  expect(healthOf((await readAgain(three, oneDown)).cluster)).toEqual(['healthy', 'healthy', 'healthy']);
});

test('a member that hangs is not waited for again, and its late response counts in the next read', async () => {
  const { answers, asked, look } = watched(three);
  const status = etcdctl(['node003'], 'endpoint status --write-out=json', 3);
  const answer = answers[status];
  Object.assign(answers, {
    [status]: { code: 1, stderr: 'Error: context deadline exceeded' },
    [etcdctl(['node001', 'node002'], 'endpoint health --write-out=json', 3)]: printed(oneDown).split('\n')[2],
    [shortLook(oneDown)]: printed(oneDown),
  });
  await look();
  const late = Promise.withResolvers();
  answers[status] = late.promise;
  expect(healthOf(await look())).toEqual(['healthy', 'healthy', 'unhealthy']);
  expect(asked).toContain(status);
  expect(healthOf(await look())).toEqual(['healthy', 'healthy', 'unhealthy']);
  expect(asked).not.toContain(status);
  late.resolve(answer);
  await new Promise(resolve => setImmediate(resolve));
  // The response is again too late for the single-command read.
  answers[status] = new Promise(resolve => setTimeout(resolve, 20, answer));
  expect(healthOf(await look())).toEqual(['healthy', 'healthy', 'healthy']);
});

test('a member without a leader is asked for a read once, and again when it has one', async () => {
  const { answers, asked, look } = watched({ members: [NODE1, { ...NODE2, down: true }], leader: 'none' });
  const reads = () => asked.filter(text => text.includes('get health')).length;
  expect([(await look()).linearizable, reads()]).toEqual([false, 1]);
  expect([(await look()).linearizable, reads()]).toEqual([false, 0]);
  Object.assign(answers, etcdStubsOn('node001', { members: [NODE1, NODE2] }));
  expect([(await look()).linearizable, reads()]).toEqual([true, 1]);
});
