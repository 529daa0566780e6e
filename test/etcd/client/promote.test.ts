// etcd would promote a dead learner, so quorate checks it before the promotion, and proves the voter after it.
import { describe, expect, test } from 'vitest';
import { ChangeNotMade, Failure } from '../../../src/core/failure.ts';
import { readProgress } from '../../../src/etcd/client/progress.ts';
import { promote } from '../../../src/etcd/client/promote.ts';
import { readCluster } from '../../../src/etcd/client/read-cluster.ts';
import { failed } from '../../../src/memory-cluster/commands/program.ts';
import { memberOn } from '../../support/changes-by-hand.ts';
import { added, ask, type Event, joined, stopped } from '../guards/in-memory.ts';
import { editing, recipientsOf, replying } from './tampering.ts';

const LEARNER = [added('node004'), joined('node004')];
const NO_PAGE = replying(/debug\/vars/, () => failed(22, 'curl: (22) 404'));

/** Promotes the member on a node, and returns the error and how often the promotion was sent. */
async function promoteOn(node: string, ...events: readonly Event[]) {
  const { value, commands, waitedMs } = await ask({ events: [...LEARNER, ...events] }, (host, cluster) =>
    promote(host, host.cluster.access, memberOn(cluster, node).id).catch((error: unknown) => error),
  );
  return { error: value, sent: recipientsOf('member promote', commands).length, waitedMs };
}

/** Shows the learner as probed for the first readings of the leader's page. */
function behindFor(readings: number): Event {
  let count = 0;
  return replying(/debug\/vars/, async run =>
    count++ < readings ? (await run()).replaceAll('StateReplicate', 'StateProbe') : await run(),
  );
}

/** Lets an event happen right after etcd has promoted the learner. */
const afterPromotion = (event: Event): Event =>
  replying(/member promote/, async (run, cluster) => {
    const printed = await run();
    await event(cluster);
    return printed;
  });

describe('before a promotion', () => {
  test('a voter is left alone', async () => {
    expect(await promoteOn('node002')).toMatchObject({ error: undefined, sent: 0 });
  });

  test('a member that is gone is an error', async () => {
    await expect(ask({}, host => promote(host, host.cluster.access, 'abc'))).rejects.toMatchObject({
      code: 'task-failed',
      hint: 'to see what the cluster needs: quorate status',
    });
  });

  test('a learner gets three checks to be in sync', async () => {
    expect(await promoteOn('node004', behindFor(2))).toMatchObject({ error: undefined, sent: 1 });
    expect(await promoteOn('node004', behindFor(3))).toMatchObject({ error: { code: 'task-failed' }, sent: 0 });
  });

  test('a learner whose progress cannot be read is not promoted', async () => {
    const leaderStopsAnswering = replying(/debug\/vars/, (_, cluster) => {
      replying(/0\.1:2379 .*endpoint status/, () => failed(1, 'Error: no answer'))(cluster);
      return failed(7, 'curl: (7)');
    });
    expect(await promoteOn('node004', leaderStopsAnswering)).toMatchObject({
      error: { message: expect.stringMatching(/not promoted: etcd1: .*no answer/) },
      sent: 0,
    });
  });
});

describe('a promotion that times out', () => {
  const timedOut = failed(1, 'Error: etcdserver: request timed out');

  test('has succeeded if the member is a voter', async () => {
    const reply = replying(/member promote/, run => run().then(() => timedOut));
    expect((await promoteOn('node004', reply)).error).toBeUndefined();
  });

  test('may be tried again if it is not', async () => {
    const reply = replying(/member promote/, () => timedOut);
    expect((await promoteOn('node004', reply)).error).toBeInstanceOf(ChangeNotMade);
  });
});

describe('after a promotion', () => {
  test.each<[string, Event, RegExp]>([
    ['dies', stopped('node004'), /promoted, but it does not answer as a voter$/],
    ['takes no write', replying(/written-through/, () => failed(1, 'Error: no')), /nothing can be written through it/],
    ['is a learner in its own log', editing(/^journalctl/, /voters=\(.*\)/, 'voters=(1)'), /its own log still lists/],
    [
      "is a learner in another voter's list",
      editing(/--endpoints=[^,]*0\.2:2379 .*member list/, /"name":"etcd4"/, '"name":"etcd4","isLearner":true'),
      /promoted, but etcd2 does not list it as a voter$/,
    ],
    [
      "is missing from another voter's list",
      editing(/--endpoints=[^,]*0\.2:2379 .*member list/, /"ID":\d+(?=[^}]*"name":"etcd4")/, '"ID":1'),
      /promoted, but etcd2 does not list it as a voter$/,
    ],
    [
      'cannot be looked up on another voter',
      replying(/--endpoints=[^,]*0\.2:2379 .*member list/, () => failed(1, 'Error: no')),
      /promoted, but etcd2 does not list it as a voter$/,
    ],
  ])('it is an error if the member %s', async (_, event, message) => {
    const { error } = await promoteOn('node004', afterPromotion(event));
    expect(error).toMatchObject({ code: 'not-settled', message: expect.stringMatching(message) });
    expect(error.hint).toContain('quorate status');
  });

  test('a voter that was down before is not waited for', async () => {
    expect((await promoteOn('node004', stopped('node003'))).error).toBeUndefined();
  });
});

describe('the progress of a learner', () => {
  /** Reads it for node004. The events happen after the cluster has been read. */
  async function progressAfter(events: readonly Event[], before: readonly Event[] = LEARNER) {
    const { value, commands } = await ask({ events: before }, async (host, memory) => {
      const { client, cluster } = await readCluster(host, host.cluster.access);
      for (const event of events) await event(memory);
      const learner = cluster.members.find(({ role }) => role === 'learner');
      return await readProgress(client, cluster, learner);
    });
    return { ...value, commands };
  }

  const unreadable = replying(/debug\/vars/, () => {
    throw new Failure('timed-out', 'curl hangs');
  });

  test.each<[string, Event]>([
    ['is missing', NO_PAGE],
    ['was cut off', replying(/debug\/vars/, async run => ({ code: 18, stdout: await run(), stderr: 'curl: (18)' }))],
    ['cannot be read', unreadable],
    ['is that of a follower', editing(/debug\/vars/, /StateLeader/, 'StateFollower')],
    ['lacks the learner', editing(/debug\/vars/, /"state":/g, '"other":')],
  ])("is taken from both members' status if the leader's page %s", async (_, event) => {
    expect((await progressAfter([event])).value).toMatchObject({ source: 'endpoint status', lag: 0, answers: true });
  });

  test('is unknown if the leader has lost its leadership', async () => {
    const deposed = editing(/0\.1:2379 .*endpoint status/, /"leader":\d+/, '"leader":1');
    expect((await progressAfter([NO_PAGE, deposed])).why).toBe('etcd1 is not the leader any more');
  });

  test('does not count an answer from another cluster', async () => {
    const stranger = editing(/0\.4:2379 .*endpoint status/, /"cluster_id":\d+/, '"cluster_id":1');
    expect((await progressAfter([stranger])).value).toMatchObject({ answers: false });
  });

  test("needs neither a learner that never started, nor the leader's long page of metrics for it", async () => {
    const { value, commands } = await progressAfter([], [added('node004')]);
    expect(value).toMatchObject({ answers: false, connected: undefined });
    expect(commands.at(-1)).toContain('debug/vars');
  });

  test('shows a learner that answers, but is cut off from the leader', async () => {
    const cut = editing(/\/metrics/, /(etcd_network_active_peers\{.*)\} 1/g, '$1,zone="a"} 0');
    expect((await progressAfter([cut])).value).toMatchObject({ answers: true, connected: false });
  });
});
