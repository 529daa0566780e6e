// The member list decides whether a change was made, whatever etcdctl has answered.
import { describe, expect, test, vi } from 'vitest';
import { AnswerLost, ChangeNotMade, Failure } from '../../../src/core/failure.ts';
import type { Host } from '../../../src/core/host.ts';
import {
  addLearner,
  leaderEndpoints,
  membersAfter,
  removeMember,
  runChange,
  transferLeadership,
} from '../../../src/etcd/client/change.ts';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { leadingServer, peerUrlOf } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { failed } from '../../../src/memory-cluster/commands/program.ts';
import { memberOn } from '../../support/changes-by-hand.ts';
import { added, ask, type Event, joined, stopped } from '../guards/in-memory.ts';
import { type Reply, recipientsOf, replying } from './tampering.ts';

type Change = (host: Host, cluster: MemoryCluster) => Promise<unknown>;

const add =
  (node: string): Change =>
  (host, cluster) =>
    addLearner(host, host.cluster.access, { name: node, peerUrl: peerUrlOf(cluster, node) });

const remove =
  (node: string): Change =>
  (host, cluster) =>
    removeMember(host, host.cluster.access, memberOn(cluster, node).id);

const makeLeader =
  (node: string): Change =>
  (host, cluster) =>
    transferLeadership(host, host.cluster.access, memberOn(cluster, node).id);

/** Makes a change in a cluster of three, and returns its error and the cluster that it leaves. */
async function make(change: Change, events: readonly Event[] = [], voters = 3) {
  const { value, ...rest } = await ask({ cluster: { voters }, events }, async (host, cluster) => ({
    error: await change(host, cluster).then(
      () => undefined,
      (error: unknown) => error,
    ),
    leader: leadingServer(cluster).host.name,
    members: leadingServer(cluster).data.log.members.length,
  }));
  return { ...value, ...rest };
}

const TIMED_OUT = failed(1, 'Error: etcdserver: request timed out');
const madeButTimedOut: Reply = run => run().then(() => TIMED_OUT);

describe.each([
  { words: 'member add', change: add('node004'), made: { members: 4 } },
  { words: 'member remove', change: remove('node003'), made: { members: 2 } },
  { words: 'move-leader', change: makeLeader('node003'), made: { leader: 'node003' } },
])('$words', ({ words, change, made }) => {
  const withReply = (reply: Reply) => make(change, [replying(new RegExp(words), reply)]);

  test('succeeds if it has timed out, but was made', async () => {
    expect(await withReply(madeButTimedOut)).toMatchObject({ ...made, error: undefined });
  });

  test('may be tried again if it has timed out, and was not made', async () => {
    expect((await withReply(() => TIMED_OUT)).error).toBeInstanceOf(ChangeNotMade);
  });

  test('fails for good if etcd refuses it', async () => {
    const { error } = await withReply(() => failed(1, 'Error: etcdserver: permission denied'));
    expect(error).not.toBeInstanceOf(ChangeNotMade);
    expect(error).toMatchObject({ code: 'task-failed', hint: 'to see the state of the cluster: quorate status' });
  });

  test('reads nothing more if etcd has confirmed it', async () => {
    const { commands, ...end } = await make(change);
    expect(end).toMatchObject({ ...made, error: undefined });
    expect(commands.at(-1)).toContain(words);
  });
});

describe('an addition', () => {
  test('is sent to the leader, with only the peer URL that was given', async () => {
    const { commands } = await make(async (host, cluster) => {
      await makeLeader('node002')(host, cluster);
      await add('node004')(host, cluster);
    });
    expect(recipientsOf('member add', commands)).toEqual(['2']);
    expect(commands.at(-1)).toMatch(/ --peer-urls=https:\/\/10\.141\.0\.4:2380$/);
  });

  test('is not sent if the member is listed already', async () => {
    expect(recipientsOf('member add', (await make(add('node004'), [added('node004')])).commands)).toEqual([]);
  });

  // etcd would give the member the ID that it has just removed.
  test.each<[string, readonly Event[], boolean]>([
    ['a learner', [added('node004'), joined('node004')], true],
    ['a voter that never started', [added('node004', 'voter')], true],
    ['a voter that has served', [], false],
  ])('right after the removal of %s waits for another second, if that is needed', async (_, events, waits) => {
    const node = waits ? 'node004' : 'node003';
    const sentAtMs: number[] = [];
    const noting = replying(/member (remove|add)/, (run, { clock }) => {
      sentAtMs.push(clock.now());
      return run();
    });
    const { error } = await make(
      async (host, cluster) => {
        await remove(node)(host, cluster);
        await add(node)(host, cluster);
      },
      [...events, noting],
    );
    const [removedAtMs, addedAtMs] = sentAtMs;
    expect([error, Math.floor((addedAtMs - removedAtMs) / 2000)]).toEqual([undefined, waits ? 1 : 0]);
  });
});

describe('a removal', () => {
  test('is sent only to the healthy voters that stay', async () => {
    const { commands } = await make(remove('node002'), [stopped('node005')], 5);
    expect(recipientsOf('member remove', commands)).toEqual(['1,3,4']);
  });

  test('of the leader first makes a healthy voter the leader', async () => {
    const { commands, error } = await make(remove('node001'), [stopped('node005')], 5);
    expect([error, recipientsOf('move-leader', commands)]).toEqual([undefined, ['1']]);
  });

  test('of the only voter is sent to that voter, which refuses it', async () => {
    const { commands, error } = await make(remove('node001'), [replying(/member remove/, () => failed(1, 'no'))], 1);
    expect([error?.code, recipientsOf('member remove', commands)]).toEqual(['task-failed', ['1']]);
  });

  test('of a member that is gone removes nobody else', async () => {
    expect(await make(host => removeMember(host, host.cluster.access, 'abc'))).toMatchObject({
      error: undefined,
      members: 3,
    });
  });
});

test.each<[string, Change]>([
  ['the leader', makeLeader('node001')],
  ['a member that is gone', host => transferLeadership(host, host.cluster.access, 'abc')],
])('leadership is not moved to %s', async (_, change) => {
  const { error, commands } = await make(change);
  expect([error, recipientsOf('move-leader', commands)]).toEqual([undefined, []]);
});

test('leadership is moved through the present leader', async () => {
  const { commands } = await make(async (host, cluster) => {
    for (const node of ['node002', 'node003', 'node001']) await makeLeader(node)(host, cluster);
  });
  expect(recipientsOf('move-leader', commands)).toEqual(['1', '2', '3']);
});

describe('a command that changes something', () => {
  /** Sends one to a host that runs it in this way. */
  async function send(run: Host['run']) {
    const { value } = await ask({}, async host => {
      const { client } = await readCluster(host, host.cluster.access);
      const login = { ETCDCTL_USER: 'root:word' };
      return await runChange({ ...host, run, name: client.probe.name }, { ...client, login }, ['del', 'a'], ['url']);
    });
    return value;
  }

  test('gets the login and no proxy, and more time than etcdctl itself', async () => {
    const run = vi.fn(async () => failed(0));
    await send(run);
    expect(run).toHaveBeenCalledWith(expect.arrayContaining(['--command-timeout=10s']), {
      timeoutMs: 20_000,
      environment: { no_proxy: '*', NO_PROXY: '*', ETCDCTL_USER: 'root:word' },
    });
  });

  test('has an unknown outcome if etcdctl has crashed', async () => {
    expect(await send(async () => failed(2, 'panic: runtime error'))).toMatchObject({ kind: 'unknown' });
  });

  test.each([new AnswerLost('node001', 'it', 'gone'), new Failure('timed-out', 'too slow')])(
    'says nothing about the member after $code',
    async error =>
      expect(await send(() => Promise.reject(error))).toMatchObject({ kind: 'unknown', isUnmeasured: true }),
  );

  test.each([new Failure('command-failed', 'no shell'), new TypeError('a bug')])('passes on “$message”', error =>
    expect(send(() => Promise.reject(error))).rejects.toBe(error),
  );
});

describe('the list of the members after a change', () => {
  test('is read once the cluster answers again', async () => {
    const nodes = ['node001', 'node002', 'node003'];
    const { value } = await ask({ events: [stopped(...nodes)] }, (host, cluster) => {
      for (const node of nodes) cluster.clock.after(15_000, () => cluster.machine(node).start());
      return membersAfter(host, host.cluster.access);
    });
    expect(value).toHaveLength(3);
  });

  test('is not waited for after another error', async () => {
    const { value, waitedMs } = await ask({}, host =>
      membersAfter(host, { ...host.cluster.access, via: ['node009'] }).catch(error => error),
    );
    expect([value instanceof Failure, waitedMs]).toEqual([true, 0]);
  });
});

test('without a leader, a request goes to a healthy voter, if there is one', () => {
  const member = (id: string, role: string, health: string) => ({ id, role, health, clientUrls: [id] });
  const others = [member('a', 'learner', 'healthy'), member('b', 'voter', 'unhealthy')];
  expect(leaderEndpoints({ members: [...others, member('c', 'voter', 'healthy')] })).toEqual(['c']);
  expect(leaderEndpoints({ members: others })).toEqual([]);
});
