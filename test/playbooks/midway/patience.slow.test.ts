// How long a run waits for stalled hosts and programs, and what it does after a slow journal write.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { connectWithDelays, lossOfRoute } from '../../support/memory-cluster/delays.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { after } from './operator.ts';
import { stallOf } from './stalls.ts';

const play = (...tasks) => `- hosts: node002\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;
const CHANGE = '{ name: First, directory: { path: /srv/new } }';
const REMOVAL = 'etcdctl_member: { name: node005, state: absent }';
const isEtcdctl = (_, line) => line.includes('etcdctl');

/** Lets etcdctl stall between two tasks, and returns the end of the second. */
async function stallBetween(first, second, seconds) {
  const cluster = await memoryCluster({ voters: 3 });
  const { connect, set } = stallOf('commandMs', isEtcdctl, seconds);
  const { events } = await runOn(cluster, play(first, second), {}, { connect, at: after('First', () => set(cluster)) });
  return events.findLast(({ type }) => type === 'ended');
}

test.each([
  ['after a change', CHANGE, REMOVAL, 60, 'ok'],
  ['before any change', '{ name: First, pause: { seconds: 2 } }', REMOVAL, 60, 'failed'],
  ["beyond the user's limit", CHANGE, 'etcd_health: { timeout: 5 }', 60, 'failed'],
  ['for ever', CHANGE, REMOVAL, Infinity, 'failed'],
])(
  'a task ends within five minutes, with the expected status, if etcdctl stalls %s',
  async (_, first, second, seconds, status) => {
    const end = await stallBetween(first, second, seconds);
    expect(end.status).toBe(status);
    expect(end.durationMs).toBeLessThan(300_000);
  },
);

test('a host whose logins hung before the first change gets no extra minute', async () => {
  const ping = '{ ping: {}, delegate_to: node005, ignore_unreachable: true }';
  const connect = connectWithDelays({ loginMs: host => (host === 'node005' ? Infinity : 0) });
  const { events } = await runOn(await memoryCluster({ voters: 3 }), play(ping, CHANGE, ping), {}, { connect });
  expect(events.findLast(({ type }) => type === 'ended')).toMatchObject({ status: 'ignored', durationMs: 30_000 });
});

test('a host that is first contacted after a change, and never answers, gets no extra minute', async () => {
  const ping = '{ ping: {}, delegate_to: node005, ignore_unreachable: true }';
  const connect = connectWithDelays({ loginMs: host => (host === 'node005' ? Infinity : 0) });
  const { events } = await runOn(await memoryCluster({ voters: 3 }), play(CHANGE, ping), {}, { connect });
  expect(events.findLast(({ type }) => type === 'ended')).toMatchObject({ status: 'ignored', durationMs: 30_000 });
});

test.each([
  [50, undefined],
  [500, 'unreachable'],
])(
  'if a host that has answered is cut off for %i s, the start of its member ends with the error %s',
  async (seconds, code) => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    const machine = cluster.machine('node002');
    const at = after('stopped', () => {
      machine.setCut(true);
      cluster.clock.after(seconds * 1000, () => machine.setCut(false));
    });
    const service = state => `{ name: ${state}, systemd_service: { name: etcd, state: ${state} } }`;
    const { error } = await runOn(cluster, play(service('stopped'), service('started')), {}, { at });
    expect(error?.code).toBe(code);
  },
);

test.each([
  ['reboots', play('reboot: {}'), () => ({})],
  ['reinstalls', 'replace-online-member', cluster => ({ node: 'node003', boot: cluster.machine('node003').bootId })],
])('a node that the run %s is not treated as stalled', async (_, playbook, inputsFor) => {
  const cluster = await memoryCluster({ voters: 3 });
  const { error, events } = await runOn(cluster, playbook, inputsFor(cluster));
  expect(error).toBeUndefined();
  expect(JSON.stringify(events)).not.toContain('trying again');
});

test('the removal of a member does not wait for its host if the run has switched that off', async () => {
  const playbook = `- hosts: node003
  lowers_fault_tolerance: true
  tasks: [{ command: systemctl poweroff }]
${play('etcdctl_member: { name: node003, state: absent }')}  lowers_fault_tolerance: true
`;
  const { error, events } = await runOn(await memoryCluster({ voters: 3, platform: 'systemd' }), playbook);
  expect(error).toBeUndefined();
  expect(events.at(-1).durationMs).toBeLessThan(15_000);
});

test('a task with `ignore_unreachable` does not wait for a host that was switched off after it had answered', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const ping = '{ ping: {}, delegate_to: node005, ignore_unreachable: true, timeout: 20 }';
  const at = after('First', () => void cluster.machine('node005').powerOff());
  const { error, events } = await runOn(cluster, play(ping, CHANGE, ping), {}, { at });
  expect([error, events.findLast(({ type }) => type === 'ended').status]).toEqual([undefined, 'ignored']);
});

test('a task does not spend its `timeout` on waiting for a spare host that has gone off', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  const playbook = play('{ ping: {}, delegate_to: node005 }', CHANGE, '{ etcd_site: {}, timeout: 45 }');
  const at = after('First', () => void cluster.machine('node005').powerOff());
  expect((await runOn(cluster, playbook, {}, { at })).error).toBeUndefined();
});

test.each([
  ['of another user on a host that has answered', 'node002', '{ ping: {}, remote_user: backup }'],
  ['that `wait_for_connection` waits for', 'node005', '{ wait_for_connection: {}, delegate_to: node005 }'],
])('a run outlasts a slow first login %s', async (_, node, task) => {
  const cluster = await memoryCluster({ voters: 3 });
  const { connect, set } = stallOf('loginMs', host => host === node, 50);
  const playbook = play(CHANGE, task);
  const { error } = await runOn(cluster, playbook, {}, { connect, at: after('First', () => set(cluster)) });
  expect(error).toBeUndefined();
});

describe('while a run has stopped the member on node002', () => {
  const service = state => `{ systemd_service: { name: etcd, state: ${state} } }`;
  const PATCH = '{ name: Patch, command: touch /root/patched }';
  const WAYS = [
    ['a start', [service('stopped'), PATCH, service('started')]],
    ['a restart', [service('stopped'), PATCH, service('restarted')]],
    ['a command', ['{ command: systemctl stop etcd }', PATCH, '{ command: systemctl start etcd }']],
    ['a start after further changes', [service('stopped'), PATCH, CHANGE, service('started')]],
  ];

  test.each(WAYS)('%s does not wait for another voter whose host has died', async (_, tasks) => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    let diedMs = Infinity;
    let startedMs = Infinity;
    const die = after('Patch', () => {
      diedMs = cluster.clock.now();
      cluster.machine('node003').powerOff();
    });
    const at = moment => {
      if (diedMs < Infinity && cluster.machine('node002').server) startedMs = Math.min(startedMs, cluster.clock.now());
      return die(moment);
    };
    await runOn(cluster, play(...tasks), {}, { at });
    expect(startedMs - diedMs).toBeLessThan(20_000);
  });

  const NEXT_HOST = `- hosts: node001\n  order: leader_last\n  tasks: [${service('restarted')}]\n`;

  describe.each([
    ['the end of the run', ''],
    ['the restart of the next member', NEXT_HOST],
  ])('if another voter is cut off for 40 s, %s succeeds', (_, rest) => {
    test.each(WAYS)('after %s', async (_, tasks) => {
      const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
      const at = after('Patch', () => {
        cluster.machine('node003').setCut(true);
        cluster.clock.after(40_000, () => cluster.machine('node003').setCut(false));
      });
      expect((await runOn(cluster, play(...tasks) + rest, {}, { at })).error).toBeUndefined();
      expect(cluster.healthyVoters).toHaveLength(3);
    });
  });
});

describe.each(['systemd', 'kubeadm'])('under %s, if the route to a node is lost just before its stop', platform => {
  const stopsIn = ({ events }) => events.filter(({ type, where }) => type === 'ended' && where.name.startsWith('Stop'));

  async function removeWithLoss(seconds, playbook = 'remove-member', inputs = { node: 'node003' }) {
    const cluster = await memoryCluster({ voters: 3, spares: 1, platform });
    const { connect, lose } = lossOfRoute('node003', seconds);
    const at = ({ event }) => {
      if (event?.type === 'changing' && event.where.name.startsWith('Stop')) lose(cluster);
    };
    return { cluster, ...(await runOn(cluster, playbook, inputs, { connect, at })) };
  }

  test('remove-member sends the stop when the node is back', async () => {
    const run = await removeWithLoss(20);
    expect(run.error).toBeUndefined();
    expect(stopsIn(run).map(({ status }) => status)).toEqual(['changed']);
  });

  test('a resume sends the stop and moves the data aside if the node was away for longer than a minute', async () => {
    const { cluster, error, resume } = await removeWithLoss(200);
    expect(error?.code).toBe('not-confirmed');
    await cluster.pass(200);
    const resumed = await resume();
    expect(resumed.error).toBeUndefined();
    expect(stopsIn(resumed).map(({ status }) => status)).toContain('changed');
    const moves = resumed.events.filter(
      ({ type, where }) => type === 'ended' && where.name.startsWith('Move the data'),
    );
    expect(moves.map(({ status }) => status)).toEqual(['changed']);
  });

  test('migrate-member says what is left to do on a node that stays away', async () => {
    const { error, events } = await removeWithLoss(Infinity, 'migrate-member', { from: 'node003', to: 'node004' });
    expect(error).toBeUndefined();
    expect(JSON.stringify(events)).toContain('When it is back:\\n  quorate run remove-member -e node=node003');
  });

  test('a resume goes on without a node that stays away, and says what is left to do', async () => {
    const { cluster, resume } = await removeWithLoss(Infinity);
    const { error, events } = await resume();
    expect(error).toBeUndefined();
    expect(cluster.healthyVoters).toHaveLength(2);
    expect(JSON.stringify(events)).toContain('When it is back:\\n  quorate run remove-member -e node=node003');
  });
});

test('the progress of a stall says what was being read, and not the name of a script', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const { connect, set } = stallOf('commandMs', isEtcdctl, 30);
  const texts = new Set();
  const stall = after('First', () => set(cluster));
  const at = moment => {
    if (moment.event?.type === 'progress') texts.add(moment.event.progress.text);
    return stall(moment);
  };
  await runOn(cluster, play(CHANGE, REMOVAL), {}, { connect, at });
  expect([...texts].join()).toMatch(/node00\d has not answered in time while quorate was reading the members/);
});

test('a commit that has timed out is not sent again', async () => {
  let commits = 0;
  const commandMs = (_, { input }) => (/^commit/m.test(input ?? '') && ++commits ? Infinity : 0);
  const cluster = await memoryCluster({ voters: 2 });
  const { error } = await runOn(
    cluster,
    'add-member',
    { node: 'node003' },
    { connect: connectWithDelays({ commandMs }) },
  );
  expect([error?.code, commits]).toEqual(['timed-out', 1]);
});

test('a batch of cmsh that times out gives way to single queries', async () => {
  const commandMs = (_, { argv, input }) => (argv[0].endsWith('cmsh') ? 500 * input.split('\n').length : 0);
  const cluster = await memoryCluster({ voters: 2 });
  const { error } = await runOn(
    cluster,
    'add-member',
    { node: 'node003' },
    { connect: connectWithDelays({ commandMs }) },
  );
  expect(error).toBeUndefined();
});

describe.each(['judged', 'changing'])('if the journal hangs for an hour at the event %s', type => {
  async function restartAfterPause(meanwhile) {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
    let isDue = true;
    const at = ({ event }) => {
      if (!isDue || event?.type !== type) return;
      isDue = false;
      cluster.clock.skip(3_600_000);
      meanwhile(cluster);
    };
    const { error, commands } = await runOn(
      cluster,
      play('systemd_service: { name: etcd, state: restarted }'),
      {},
      { at },
    );
    return { code: error?.code, steps: commands.flatMap(line => /lease grant|systemctl restart/.exec(line) ?? []) };
  }

  test('the run takes its lock again', async () => {
    const expire = cluster => {
      for (const { data } of cluster.machines) data?.database.keys.delete('quorate/lock');
    };
    expect(await restartAfterPause(expire)).toEqual({ steps: ['lease grant', 'lease grant', 'systemctl restart'] });
  });

  test('the guard sees a voter that has died meanwhile', async () => {
    const { code, steps } = await restartAfterPause(cluster => cluster.machine('node003').powerOff());
    expect(code).toBe('guard-refused');
    expect(steps).not.toContain('systemctl restart');
  });
});
