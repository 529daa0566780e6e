// A voter that a run has stopped must serve again, however it is started, unless its loss was declared or allowed.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from '../maintenance/watch.ts';
import { TUNE, withHiddenEffects } from './hidden-effects.ts';

const PATCH = { name: 'Patch', command: `${TUNE} harmless`, register: 'patch' };
const BREAK = { command: `${TUNE} stops` };

async function site(platform, options = {}) {
  const cluster = await memoryCluster({ platform, voters: 3, ...options });
  const effects = withHiddenEffects(cluster);
  const [stop, start] = ['stopped', 'started'].map(state =>
    platform === 'kubeadm' ? { etcd_pod: { state } } : { systemd_service: { name: 'etcd', state } },
  );
  // Under BCM, work on a stopped member is refused before the checks that these tests are about.
  const run = (play, how = {}) => {
    const allow = [...(how.allow ?? []), ...(platform === 'bcm' ? ['reverted-stop'] : [])];
    return runOn(cluster, `- ${JSON.stringify({ hosts: 'node003', ...play })}\n`, {}, { ...how, allow });
  };
  return { cluster, effects, stop, start, run };
}

describe.each(MACHINES)('on %s', platform => {
  test('a run fails if a rescue skips the start of a stopped voter', async () => {
    const { stop, start, run } = await site(platform);
    const tasks = [{ block: [stop, BREAK, { command: 'test -e /patched' }, start], rescue: [{ ping: {} }] }];
    expect((await run({ tasks })).error?.message).toMatch(/^all tasks are done, but .* from 1 to 0/);
  });

  test('a run fails if etcd does not come up after the reboot', async () => {
    const { stop, run } = await site(platform);
    expect((await run({ tasks: [stop, BREAK, { reboot: {} }] })).error?.message).toMatch(/^all tasks are done, but/);
  });

  test('a voter may stay stopped if the play declares that', async () => {
    const { stop, run } = await site(platform);
    expect(said(await run({ lowers_fault_tolerance: true, tasks: [stop, PATCH] }))).toBe('');
  });
});

test('after an allowed stop, a run may leave the voter stopped only if its plan has no start', async () => {
  const outcomeWith = async more => {
    const { stop, start, run } = await site('systemd');
    return (await run({ hosts: 'node001', tasks: [stop, PATCH, ...more(start)] }, { allow: ['leader'] })).outcome;
  };
  expect(await outcomeWith(() => [])).toBe('done');
  expect(await outcomeWith(start => [{ ...start, when: 'patch.rc != 0' }])).toBe('failed');
});

test('a resumed run may leave a voter stopped if the original plan had no start for it', async () => {
  const { stop, run } = await site('systemd');
  const at = ({ event }) => (event?.type === 'task-started' && event.name === 'Patch' ? 'kill' : undefined);
  const killed = await run({ hosts: 'node001', tasks: [stop, PATCH] }, { allow: ['leader'], at });
  expect([killed.outcome, (await killed.resume()).outcome]).toEqual(['killed', 'done']);
});

const IN_TURN = { hosts: 'etcd_members', order: 'leader_last', serial: 1 };
const MANIFEST = '/etc/kubernetes/manifests/etcd.yaml';
const MOVE_AWAY = [{ command: `mv ${MANIFEST} /tmp/etcd.yaml` }, { wait_for_etcd: { state: 'inactive' } }];

/** The ways to bring a member back, with the platforms that have them. */
const WAYS = [
  ['a reboot', ['systemd', 'bcm'], ({ stop }) => [stop, PATCH, { reboot: {} }]],
  ['a conditional start', MACHINES, ({ stop, start }) => [stop, PATCH, { ...start, when: 'patch.rc == 0' }]],
  ['a script', ['systemd'], ({ stop }) => [stop, BREAK, { command: `${TUNE} revert` }]],
  ['a restart that does not wait', ['systemd'], ({ stop }) => [stop, { command: 'systemctl restart --no-block etcd' }]],
  ['a moved manifest', ['kubeadm'], () => [...MOVE_AWAY, PATCH, { command: `mv /tmp/etcd.yaml ${MANIFEST}` }]],
  [
    'a manifest that is copied into its folder',
    ['kubeadm'],
    () => [...MOVE_AWAY, { command: 'cp /tmp/etcd.yaml /etc/kubernetes/manifests' }],
  ],
  [
    'the module copy',
    ['kubeadm'],
    () => [...MOVE_AWAY, { copy: { src: '/tmp/etcd.yaml', dest: MANIFEST, remote_src: true } }],
  ],
];

for (const [way, platforms, tasksOf] of WAYS)
  test.each(platforms)(`a member that comes back by ${way} is waited for on %s`, async platform => {
    const { cluster, run, ...switches } = await site(platform);
    cluster.etcd.delayStart = finish => cluster.clock.after(4000, finish);
    const watched = watch(cluster);
    expect(said(await run({ ...IN_TURN, tasks: tasksOf(switches) }, watched))).toBe('');
    expect([watched.fewestVoters, cluster.healthyVoters.length]).toEqual([2, 3]);
  });

test('if the start that the plan has assumed does not come, the next stop is refused', async () => {
  const { cluster, stop, start, run } = await site('systemd');
  const ended = await run({ ...IN_TURN, tasks: [stop, PATCH, { ...start, when: 'patch.rc != 0' }] });
  expect(JSON.stringify(ended.events)).toContain('cannot tell whether etcd is back on node002, node003, node001');
  expect([said(ended), cluster.healthyVoters.length]).toEqual([expect.stringContaining('(quorum-lost'), 2]);
});

test('a stop that turns out milder than allowed needs no new confirmation', async () => {
  const { stop, start, run } = await site('systemd');
  const tasks = [stop, PATCH, { ...start, when: 'patch.rc == 0' }];
  expect(said(await run({ ...IN_TURN, tasks }, { allow: ['quorum-lost'] }))).toBe('');
});

test('a member whose stop has not taken effect yet does not count as having come back', async () => {
  const { effects, run } = await site('systemd');
  const { outcome } = await run({ ...IN_TURN, tasks: [{ command: 'systemctl disable etcd' }, PATCH] });
  expect([outcome, effects.ranOn]).toEqual(['refused', ['node002']]);
});

test('after the reboot of a member that was down, a script on the next one waits for it', async () => {
  const { cluster, run } = await site('systemd');
  cluster.machine('node003').stop();
  cluster.etcd.delayStart = finish => cluster.clock.after(9000, finish);
  expect(said(await run({ tasks: [{ reboot: {} }, { ...PATCH, delegate_to: 'node002' }] }))).toBe('');
});

test.each(MACHINES)('a node that has left etcd can be rebooted on %s', async platform => {
  const { run } = await site(platform, { voters: 4 });
  const tasks = [
    { include_procedure: 'remove-member', inputs: { node: 'node004' } },
    { reboot: {}, delegate_to: 'node004' },
  ];
  expect(said(await run({ hosts: 'headnode', tasks }))).toBe('');
});

test.each([[[]], [['restarts-revived-etcd']]])(
  'a stop behind the back of BCM keeps the quorum at the site %j',
  async traits => {
    const { cluster, stop, run } = await site('bcm', { site: traits });
    const watched = watch(cluster);
    const tasks = [stop, { pause: { seconds: 3 } }, { command: 'systemctl restart etcd' }];
    expect([said(await run({ ...IN_TURN, tasks }, watched)), watched.fewestVoters]).toEqual(['', 2]);
    expect(watched.starts.filter(host => host === 'node002')).toHaveLength(1 + traits.length);
  },
);

test("a task's time limit does not include the wait for its member", async () => {
  const { cluster, run } = await site('systemd');
  cluster.etcd.delayStart = finish => cluster.clock.after(20_000, finish);
  const tasks = [{ command: 'systemctl restart --no-block etcd', async: 1, poll: 0 }, { wait_for_connection: {} }];
  const watched = watch(cluster);
  expect([said(await run({ ...IN_TURN, tasks }, watched)), watched.starts.length, watched.fewestVoters]).toEqual([
    '',
    3,
    2,
  ]);
});

test("a start may depend on a handler's result after the handlers are flushed, but not before", async () => {
  const { stop, start, run } = await site('systemd');
  const [first, last] = [
    { ...stop, notify: PATCH.name },
    { ...start, when: 'patch.rc == 0' },
  ];
  expect(said(await run({ tasks: [first, { meta: 'flush_handlers' }, last], handlers: [PATCH] }))).toBe('');
  expect(said(await run({ tasks: [first], post_tasks: [last], handlers: [PATCH] }))).toBe('');
  await expect(run({ tasks: [first, last], handlers: [PATCH] })).rejects.toThrow('is used before');
});
