// A verdict, its record and its change belong together, whatever holds the run up between them.
import { describe, expect, test } from 'vitest';
import { Unreachable } from '../../../src/core/failure.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connect } from '../../../src/memory-cluster/connection.ts';
import { connectWithDelays } from '../../support/memory-cluster/delays.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const PLATFORMS = ['bcm', 'systemd', 'kubeadm'];
const onThirdNode = task =>
  `- hosts: node003\n  gather_facts: false\n  lowers_fault_tolerance: true\n  tasks:\n    - ${task}\n`;
const STOP = onThirdNode('systemd_service: { name: etcd, state: stopped, enabled: false }');

async function clusterOf(platform, voters) {
  const cluster = await memoryCluster({ platform, voters });
  cluster.write();
  await cluster.pass(60);
  return cluster;
}

/** Returns a hook with which the journal takes this long for each of the chosen events. */
const slowJournal =
  (cluster, seconds, isSlow, meanwhile = _event => {}) =>
  ({ event }) => {
    if (!event || !isSlow(event)) return;
    cluster.clock.skip(seconds * 1000);
    meanwhile(event);
  };

const isChange = ({ type }) => type === 'changing';
/** The in-memory cluster stands still while its clock skips, so a wait would never see its goal. */
const isOutsideWait = ({ type }) => !['progress', 'waiting'].includes(type);

describe.each(PLATFORMS)('with a slow journal under %s', platform => {
  test('an extension finishes if the record of each change takes 150 s', async () => {
    const cluster = await clusterOf(platform, 1);
    const at = slowJournal(cluster, 150, isChange);
    const { error } = await runOn(cluster, 'extend-to-three', { nodes: 'node001,node002,node003' }, { at });
    expect(error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });

  test('a removal finishes if each line takes 150 s', async () => {
    const cluster = await clusterOf(platform, 4);
    const { error } = await runOn(
      cluster,
      'remove-member',
      { node: 'node004' },
      { at: slowJournal(cluster, 150, isOutsideWait) },
    );
    expect(error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(3);
  });
});

test.each([
  ['a stop', STOP, /systemctl (disable|stop)/],
  ['a command of unknown effect', onThirdNode('command: /opt/patch'), /\/opt\/patch/],
])('%s is refused if another voter dies during the last of many slow writes', async (_, playbook, command) => {
  const cluster = await clusterOf('systemd', 3);
  const die = event => isChange(event) && cluster.machine('node002').powerOff();
  const { error, commands } = await runOn(cluster, playbook, {}, { at: slowJournal(cluster, 150, () => true, die) });
  expect(error?.code).toBe('guard-refused');
  expect(commands.filter(line => command.test(line))).toEqual([]);
});

test('a run does not send a change that somebody made by hand while the run was held up', async () => {
  const cluster = await clusterOf('systemd', 3);
  const at = slowJournal(cluster, 6, isChange, () => cluster.machine('node003').disk.makeDirectory('/srv/new'));
  const { error, commands } = await runOn(
    cluster,
    onThirdNode('file: { path: /srv/new, state: directory }'),
    {},
    { at },
  );
  expect(error).toBeUndefined();
  expect(commands.filter(line => line.startsWith('node003: mkdir'))).toEqual([]);
});

describe.each(['disable', 'stop'])('if the logins stall for 55 s at `systemctl %s`', verb => {
  /** Returns the run's error, and the changes that have reached node003. */
  async function stopWithStall(deathAfterS?) {
    const cluster = await clusterOf('systemd', 3);
    const { clock } = cluster;
    const received = [];
    let untilMs: number | undefined;
    async function stalling(_, host) {
      const direct = await connect(cluster, host);
      async function execute(job) {
        const [, change] = /^systemctl (disable|stop)/.exec(job.argv.join(' ')) ?? [];
        if (change === verb && untilMs === undefined) {
          untilMs = clock.now() + 55_000;
          if (deathAfterS) clock.after(deathAfterS * 1000, () => cluster.machine('node002').powerOff());
        }
        const leftMs = (untilMs ?? 0) - clock.now();
        if (leftMs > 0) await clock.sleep(Math.min(leftMs, 30_000));
        if (leftMs > 30_000) throw new Unreachable(host, 'it answers too slowly', undefined, 'busy');
        if (change) received.push(change);
        return await direct.execute(job);
      }
      return host === 'node003' ? { ...direct, execute } : direct;
    }
    const { error } = await runOn(cluster, STOP, {}, { connect: stalling });
    return { error, received };
  }

  test('each command reaches the host once', async () => {
    expect(await stopWithStall()).toEqual({ received: ['disable', 'stop'] });
  });

  test.each([5, 50])('the stop is refused if another voter dies after %i s', async seconds => {
    const { error, received } = await stopWithStall(seconds);
    expect(error?.code).toBe('guard-refused');
    expect(received).not.toContain('stop');
  });
});

describe('a change of members that times out', () => {
  /** Lets the first `times` commands `member VERB` hang, so that they never reach etcd. */
  function hanging(verb, times, meanwhile = () => {}) {
    const sent = [];
    function commandMs(_, { argv }) {
      if (!argv.join(' ').includes(` member ${verb} `) || sent.push(verb) > times) return 0;
      meanwhile();
      return Infinity;
    }
    return { sent, connect: connectWithDelays({ commandMs }) };
  }
  const REMOVAL = onThirdNode('etcdctl_member: { name: node003, state: absent }');

  test.each([
    ...['add', 'promote', 'remove'].flatMap(verb => [
      [verb, 'bcm'],
      [verb, 'systemd'],
    ]),
    ['remove', 'kubeadm'],
  ])('is sent again if it was not made: member %s under %s', async (verb, platform) => {
    const { sent, connect } = hanging(verb, 1);
    const cluster = await clusterOf(platform, 3);
    const { error } = await runOn(cluster, 'migrate-member', { from: 'node003', to: 'node004' }, { connect });
    expect([error, sent.length]).toEqual([undefined, 2]);
  });

  test('is refused, and not sent again, if another voter has died meanwhile', async () => {
    const cluster = await clusterOf('systemd', 3);
    const { sent, connect } = hanging('remove', 1, () => cluster.machine('node002').powerOff());
    const { error } = await runOn(cluster, REMOVAL, {}, { connect });
    expect([error?.code, sent.length]).toEqual(['guard-refused', 1]);
  });

  test('fails the task after six attempts', async () => {
    const { sent, connect } = hanging('remove', Infinity);
    const { error } = await runOn(await clusterOf('systemd', 3), REMOVAL, {}, { connect });
    expect([error?.message, sent.length]).toEqual([expect.stringContaining('etcd did not remove'), 6]);
  });
});
