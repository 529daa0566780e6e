import { describe, expect, test } from 'vitest';
import { AnswerLost, ChangeNotMade, Unreachable } from '../../../src/core/failure.ts';
import type { Risk } from '../../../src/core/guard.ts';
import type { Host } from '../../../src/core/host.ts';
import { addLearner } from '../../../src/etcd/client/change.ts';
import { promote } from '../../../src/etcd/client/promote.ts';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { problemsOf } from '../../../src/etcd/model/problems.ts';
import { observedQuorumStatus } from '../../../src/etcd/model/quorum-status.ts';
import type { ScriptedHost } from '../../../src/sdk/testing/module-case.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import {
  CLUSTER_ID,
  etcdctl,
  etcdStubsOn,
  NODE1,
  NODE2,
  NODE3,
  peerUrlOf,
  stubSequence,
} from '../../support/etcd-stubs.ts';

const access = { module: 'etcd/kube-default' };
const three: FakeCluster = { members: [NODE1, NODE2, NODE3] };
const all = ['node001', 'node002', 'node003'];

function scene(
  clusters: Readonly<Record<string, FakeCluster | undefined>>,
  more: { readonly assumed?: readonly Risk[]; readonly down?: readonly string[] } = {},
): Host {
  const hosts = Object.fromEntries(
    Object.entries(clusters).map(([name, c]) => [name, c ? { answers: etcdStubsOn(name, c) } : {}]),
  );
  const { host } = scriptedHost({
    name: '',
    params: {},
    hosts: { headnode: {}, ...hosts },
    groups: { etcd: Object.keys(clusters) },
    ...(more.assumed ? { assumed: more.assumed } : {}),
    expect: {},
  });
  return cutOff(host, more.down ?? []);
}

/** Wraps a host so that the peers in `down` cannot be reached. */
function cutOff(host: Host, down: readonly string[]): Host {
  return {
    ...host,
    peer: name => {
      const peer = host.peer(name);
      if (!down.includes(name)) return peer;
      const fail = () => Promise.reject(new Unreachable(name, 'no route to host'));
      return { ...peer, read: fail, run: fail };
    },
  };
}

describe('readCluster', () => {
  test('uses a host that answers if another one cannot be reached', async () => {
    const { cluster, client } = await readCluster(
      scene({ node001: three, node002: three, node003: three }, { down: ['node001'] }),
      access,
    );
    expect(client.probe.name).toBe('node002');
    expect(cluster.members.map(m => [m.name, m.health])).toEqual(all.map(name => [name, 'healthy']));
    expect(cluster.leaderId).toBe(NODE1.id);
  });

  test('reports for each host why it could not be queried', async () => {
    const host = scene({ node001: three, node002: three }, { down: ['node001', 'node002'] });
    await expect(readCluster(host, access)).rejects.toMatchObject({
      code: 'unreachable',
      message: 'node001, node002 are unreachable: no route to host',
    });
  });

  test('waits only once for an unresponsive host, and notices when it is back', async () => {
    const host = scene({ node001: three, node002: three });
    let isBack = () => {};
    const back = new Promise<void>(resolve => {
      isBack = resolve;
    });
    const slow: Host = {
      ...host,
      peer: name => {
        const peer = host.peer(name);
        if (name !== 'node001') return peer;
        const read: Host['read'] = async command => {
          await back;
          return await peer.read(command);
        };
        return { ...peer, read };
      },
    };
    const elapsed = async () => {
      const startMs = host.clock.now();
      expect((await readCluster(slow, access)).client.probe.name).toBe('node002');
      return host.clock.now() - startMs;
    };
    expect(await elapsed()).toBe(500);
    expect([...host.clusterCache.unresponsive]).toEqual([]);
    host.clusterCache.unresponsive.add('node001');
    expect(await elapsed()).toBe(0);
    isBack();
    await new Promise(resolve => setImmediate(resolve));
    expect([...host.clusterCache.unresponsive]).toEqual([]);
  });

  test('fails with wrong-cluster if an unresponsive host returns with another cluster', async () => {
    const other = { ...three, id: 'feed', members: three.members.map(m => ({ ...m, clusterId: 'feed' })) };
    const host = scene({ node001: three, node002: other });
    host.clusterCache.unresponsive.add('node002');
    await expect(readCluster(host, access)).rejects.toMatchObject({ code: 'wrong-cluster' });
  });

  test('does not run etcdctl against a closed port, and uses a shorter timeout for it next time', async () => {
    const down: FakeCluster = { members: [NODE1, NODE2, { ...NODE3, down: true }] };
    const host = scene({ node001: down });
    const asked: string[] = [];
    const listening: Host = {
      ...host,
      peer: name => ({
        ...host.peer(name),
        read: command => {
          asked.push(command.argv.filter(word => !word.startsWith('--')).join(' '));
          return host.peer(name).read(command);
        },
      }),
    };
    for (const seconds of ['1.5', '0.5']) {
      const { cluster } = await readCluster(listening, access);
      expect(cluster.members.map(m => m.health)).toEqual(['healthy', 'healthy', 'unhealthy']);
      expect(asked.filter(words => words.endsWith('port 10.141.0.3 2379')).map(words => words.split(' ')[1])).toEqual([
        seconds,
      ]);
      expect(asked.filter(words => words.endsWith('endpoint status'))).toHaveLength(2);
      asked.length = 0;
    }
  });

  test('finds the cluster again if none of its former hosts is still a member', async () => {
    const before: FakeCluster = { members: [NODE1, NODE2] };
    const stopped: FakeCluster = { members: [{ ...NODE1, down: true }] };
    const after: FakeCluster = { members: [NODE2] };
    const { host } = scriptedHost({
      name: '',
      params: {},
      hosts: {
        headnode: {},
        node001: { answers: stubSequence([1, etcdStubsOn('node001', before)], [1, etcdStubsOn('node001', stopped)]) },
        node002: { answers: etcdStubsOn('node002', after) },
      },
      groups: { etcd: ['node001'] },
      expect: {},
    });
    expect((await readCluster(host, access)).client.probe.name).toBe('node001');
    const { cluster, client } = await readCluster(host, access);
    expect([client.probe.name, ...cluster.members.map(m => m.name)]).toEqual(['node002', 'node002']);
    // Those hosts are not searched for another cluster.
    await expect(readCluster(host, { module: 'etcd/other' })).rejects.toThrow();
  });

  describe('if a read proves a quorum, but its host cannot reach the other members', () => {
    /** node001 answers reads, and reports all other members as down. */
    const blind: FakeCluster = { members: [NODE1, { ...NODE2, down: true }, { ...NODE3, down: true }] };
    const blindAnswers = {
      ...etcdStubsOn('node001', blind),
      [etcdctl(['node001'], 'get health --write-out=json', 3)]: '{}',
    };
    const askedFirst = (hosts: Readonly<Record<string, ScriptedHost>>) => {
      const { host } = scriptedHost({
        name: '',
        params: {},
        hosts: { headnode: {}, node001: { answers: blindAnswers }, ...hosts },
        groups: { etcd: all },
        expect: {},
      });
      host.clusterCache.lastClient.set(JSON.stringify(access), 'node001');
      return host;
    };

    test('the others are asked on their own hosts', async () => {
      const own = (name: string) => ({ answers: etcdStubsOn(name, three) });
      const { cluster } = await readCluster(askedFirst({ node002: own('node002'), node003: own('node003') }), access);
      expect(cluster.members.map(m => m.health)).toEqual(['healthy', 'healthy', 'healthy']);
      expect(cluster.leaderId).toBe(NODE1.id);
    });

    test('the quorum counts as present even if no other host can be reached', async () => {
      const host = cutOff(askedFirst({ node002: {}, node003: {} }), ['node002', 'node003']);
      const { cluster } = await readCluster(host, access);
      expect(cluster.members.map(m => m.health)).toEqual(['healthy', 'unhealthy', 'unhealthy']);
      expect(observedQuorumStatus(cluster)).toMatchObject({ healthy: 2, spareVoters: 0 });
      expect(problemsOf(cluster).map(({ kind }) => kind)).not.toContain('no-quorum');
    });
  });

  test('waits for slower hosts if the first one sees no quorum', async () => {
    const alone: FakeCluster = { members: [NODE1, { ...NODE2, down: true }, { ...NODE3, down: true }] };
    const host = scene({ node001: alone, node002: three, node003: three });
    const slow: Host = {
      ...host,
      peer: name => {
        const peer = host.peer(name);
        if (name === 'node001') return peer;
        const read: Host['read'] = async command => {
          // The other hosts answer only after 4 s, long after node001 has reported that there is no quorum.
          while (host.clock.now() - startMs < 4000) await new Promise(resolve => setImmediate(resolve));
          return await peer.read(command);
        };
        return { ...peer, read };
      },
    };
    const startMs = host.clock.now();
    const { cluster } = await readCluster(slow, access);
    expect([cluster.linearizable, cluster.members.length]).toEqual([true, 3]);
  });

  test("counts a member as unhealthy if it answers with another member's ID", async () => {
    const swapped = { members: [NODE1, { ...NODE2, answersAs: NODE3.id }] };
    const { cluster } = await readCluster(scene({ node001: swapped }), access);
    expect(cluster.members.map(m => m.health)).toEqual(['healthy', 'unhealthy']);
  });

  test('reports no leader if the members do not agree on one', async () => {
    const host = scene({ node001: { members: [NODE1, NODE2], leader: 'node009' } });
    expect((await readCluster(host, access)).cluster.leaderId).toBeUndefined();
  });

  test('ignores the changes that check mode has assumed for another cluster', async () => {
    const other = { module: 'etcd/other' };
    const elsewhere: Risk = { kind: 'membership', change: 'remove', member: { id: NODE1.id }, access: other };
    const host = scene({ node001: three }, { assumed: [elsewhere] });
    for (const [clusterId, members] of [
      ['feed', 3],
      [CLUSTER_ID, 2],
    ] as const) {
      host.clusterCache.clusterIds.set(JSON.stringify(other), clusterId);
      expect((await readCluster(host, access)).cluster.members).toHaveLength(members);
    }
  });

  test('includes the changes that check mode has assumed', async () => {
    const member = { name: 'node003', peerUrl: peerUrlOf('node003') };
    const risk = (change: 'add-learner' | 'promote' | 'remove', m = member): Risk => ({
      kind: 'membership',
      change,
      member: m,
      access,
    });
    const two: FakeCluster = { members: [NODE1, NODE2] };
    const seen = async (...assumed: readonly Risk[]) =>
      (await readCluster(scene({ node001: two, node002: two }, { assumed }), access)).cluster.members.map(
        m => `${m.name} ${m.role} ${m.health}`,
      );
    expect(await seen(risk('add-learner'))).toEqual([
      'node001 voter healthy',
      'node002 voter healthy',
      'node003 learner healthy',
    ]);
    expect(await seen(risk('add-learner'), risk('promote'))).toContain('node003 voter healthy');
    // A member that a killed, simulated run has added, and that was never started.
    const unstarted: Risk = { kind: 'membership', change: 'add-learner', member, started: false, access };
    expect(await seen(unstarted)).toContain(' learner unknown');
    expect(await seen(risk('remove', { name: 'node002', peerUrl: peerUrlOf('node002') }))).toEqual([
      'node001 voter healthy',
    ]);
    const service = (effect: 'stop' | 'restart'): Risk => ({
      kind: 'service',
      effect,
      hosts: ['node002'],
      together: false,
      access,
    });
    expect(await seen(service('restart'))).toContain('node002 voter healthy');
    expect(await seen(service('stop'))).toContain('node002 voter unhealthy');
    const begun: Risk = { kind: 'configuration', overlay: 'kube-default-etcd', starts: ['node002'] };
    expect(await seen(service('stop'), begun)).toContain('node002 voter healthy');
    expect(await seen(service('stop'), { ...begun, starts: ['node001'] })).toContain('node002 voter unhealthy');
    // The member does not start without data of its own.
    const wipe: Risk = { kind: 'service', effect: 'wipe', hosts: ['node002'], together: false, access };
    expect(await seen(wipe, begun)).toContain('node002 voter unhealthy');
    expect(await seen({ ...wipe, replaced: true }, begun)).toContain('node002 voter healthy');
    expect(await seen(wipe, { ...wipe, replaced: true }, begun)).toContain('node002 voter healthy');
  });
});

describe('a membership change whose response was lost', () => {
  const added: FakeCluster = { members: [NODE1, { ...NODE3, name: '', learner: true }] };
  const member = { name: 'node003', peerUrl: peerUrlOf('node003') };

  /** Loses the answer of every change; `before` reads see the first cluster, the ones after it the second. */
  function losing(before: FakeCluster, after: FakeCluster): { host: Host; runs: string[] } {
    const runs: string[] = [];
    const answers = stubSequence([1, etcdStubsOn('node001', before)], [1, etcdStubsOn('node001', after)]);
    const { host } = scriptedHost({
      name: '',
      params: {},
      hosts: { headnode: {}, node001: { answers } },
      groups: { etcd: ['node001'] },
      expect: {},
    });
    const losingHost: Host = {
      ...host,
      peer: name => ({
        ...host.peer(name),
        run: argv => {
          runs.push(argv.slice(-4).join(' '));
          if (argv.includes('member')) return Promise.reject(new AnswerLost(name, 'etcdctl', 'the connection broke'));
          return Promise.resolve({ code: 0, stdout: '', stderr: '', durationMs: 1 });
        },
      }),
    };
    return { host: losingHost, runs };
  }

  test('is not sent again if the member list shows that it was made', async () => {
    const { host, runs } = losing({ members: [NODE1] }, added);
    await addLearner(host, access, member);
    expect(runs).toHaveLength(1);
  });

  test('is handed back to the runner for a new verdict if the list shows that it was not made', async () => {
    const { host, runs } = losing({ members: [NODE1] }, { members: [NODE1] });
    const addition = addLearner(host, access, member);
    await expect(addition).rejects.toMatchObject({ code: 'task-failed' });
    await expect(addition).rejects.toBeInstanceOf(ChangeNotMade);
    expect(runs).toHaveLength(1);
  });

  test('is not sent again if the member list shows that the learner was promoted', async () => {
    const learner = { ...NODE2, learner: true };
    const { host, runs } = losing({ members: [NODE1, learner] }, { members: [NODE1, NODE2] });
    await promote(host, access, NODE2.id);
    expect(runs).toEqual([
      expect.stringContaining(`member promote ${NODE2.id}`),
      expect.stringContaining('del quorate/written-through'),
    ]);
  });
});
