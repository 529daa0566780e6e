// A run checks and counts a member after any transition: a stop, a start or a promotion.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { said, watch } from '../maintenance/watch.ts';
import { TUNE, withHiddenEffects } from './hidden-effects.ts';

const playbookOf = play => `- ${JSON.stringify(play)}\n`;
const inTurn = tasks => playbookOf({ hosts: 'etcd_members', order: 'leader_last', serial: 1, tasks });
const script = (effect, host) => ({ name: 'Tune', command: `${TUNE} ${effect}`, delegate_to: host });

/** Under BCM, work on a stopped member is refused before the checks that these tests are about. */
const ON_STOPPED = { allow: ['reverted-stop'] };

async function site(platform, voters = 3) {
  const cluster = await memoryCluster({ platform, voters });
  const [stop, start] = ['stopped', 'started'].map(state =>
    platform === 'kubeadm' ? { etcd_pod: { state } } : { systemd_service: { name: 'etcd', state } },
  );
  return { cluster, effects: withHiddenEffects(cluster), stop, start };
}

describe.each(MACHINES)('on %s', platform => {
  test.each([
    ['before the stop', 0],
    ['between the stop and the start', 1],
    ['after the start', 2],
  ])('the run stops after one member for a harmful script %s', async (_, place) => {
    const { cluster, effects, stop, start } = await site(platform);
    const run = await runOn(
      cluster,
      inTurn([stop, start].toSpliced(place, 0, script('blocks-clients'))),
      {},
      ON_STOPPED,
    );
    expect([run.outcome, effects.ranOn]).toEqual(['refused', ['node002']]);
    expect(said(run)).toMatch(/since “Tune” on node002.*\(member-harmed\)/);
  });

  test('a stop of all members at once is refused before any member is stopped', async () => {
    const { cluster, stop, start } = await site(platform);
    const run = await runOn(cluster, playbookOf({ hosts: 'etcd_members', tasks: [stop, start] }));
    expect([said(run), cluster.healthyVoters.length]).toEqual([expect.stringContaining('(quorum-lost'), 3]);
  });

  test('a stop and a start need no task that waits or that moves leadership', async () => {
    const { cluster, stop, start } = await site(platform);
    const watched = watch(cluster);
    expect(
      said(await runOn(cluster, inTurn([stop, script('harmless'), start]), {}, { ...watched, ...ON_STOPPED })),
    ).toBe('');
    expect(watched).toMatchObject({ starts: ['node002', 'node003', 'node001'], fewestVoters: 2 });
    expect(watched.leaders).toHaveLength(2);
  });

  test.each([
    ['migrate-member', 1, { from: 'node001', to: 'node002' }, 'node002'],
    ['migrate-member', 3, { from: 'node003', to: 'node004' }, 'node004'],
    ['add-member', 2, { node: 'node003' }, 'node003'],
    ['remove-member', 5, { node: 'node005' }, 'node002'],
  ])('after %s among %d, a script that stops a voter fails the run', async (procedure, voters, inputs, victim) => {
    const { cluster } = await site(platform, voters);
    const tasks = [{ include_procedure: procedure, inputs }, script('stops', victim)];
    const run = await runOn(cluster, playbookOf({ hosts: 'headnode', tasks }));
    expect([run.outcome, run.error?.code]).toEqual(['failed', 'fault-tolerance-lost']);
  });
});

test('a cluster that the run has started must still serve at its end', async () => {
  const { cluster } = await site('systemd');
  for (const { host } of cluster.healthyVoters) host.stop();
  const tasks = [
    { include_procedure: 'start-cluster', inputs: { nodes: ['node001', 'node002', 'node003'] } },
    script('stops', 'node002'),
  ];
  const run = await runOn(cluster, playbookOf({ hosts: 'headnode', tasks }));
  expect([run.error?.code, said(run)]).toEqual(['fault-tolerance-lost', expect.stringContaining('node002')]);
});

test.each([
  ['harmless', 'done'],
  ['blocks-clients', 'failed'],
])('during an allowed outage, a script that is %s reaches all members, and the run is %s', async (effect, outcome) => {
  const { cluster, effects, stop, start } = await site('systemd');
  const allow = ['quorum-lost', 'voters-down', 'leader', 'unseen', 'no-quorum', 'no-leader'];
  const run = await runOn(
    cluster,
    playbookOf({ hosts: 'etcd_members', tasks: [stop, script(effect), start] }),
    {},
    { allow },
  );
  expect([run.outcome, effects.ranOn.length, cluster.healthyVoters.length], said(run)).toEqual([outcome, 3, 3]);
});

test('the guard refuses to stop the leader in a play that does not handle the leader last', async () => {
  const { cluster, stop, start } = await site('systemd');
  expect(said(await runOn(cluster, playbookOf({ hosts: 'node001', tasks: [stop, start] })))).toContain('(leader');
});

test('a removal waits until BCM has carried out the stop before it', async () => {
  const { cluster } = await site('bcm');
  const tasks = [
    { etcd_snapshot: { directory: '/cm/shared/backup/etcd' } },
    { cmsh_overlay: { overlays: [{ name: 'kube-default-etcd', nodes_absent: ['node003'] }] } },
    { etcdctl_member: { name: 'node003', state: 'absent' } },
  ];
  expect(said(await runOn(cluster, playbookOf({ hosts: 'headnode', lowers_fault_tolerance: true, tasks })))).toBe('');
  expect(cluster.healthyVoters.map(({ data }) => data.log.members.length)).toEqual([2, 2]);
});

test('a removal right after a restart waits until etcd accepts it', async () => {
  const { cluster, stop, start } = await site('bcm');
  const tasks = [stop, start, { etcdctl_member: { name: 'node003', state: 'absent' } }];
  expect(said(await runOn(cluster, playbookOf({ hosts: 'node002', lowers_fault_tolerance: true, tasks })))).toBe('');
});

test('a run that was killed while a member was stopped checks that member for harm after the resume', async () => {
  const { cluster, effects, stop, start } = await site('systemd');
  const at = ({ event }) => (event?.type === 'ended' && event.where.module === 'systemd_service' ? 'kill' : undefined);
  const killed = await runOn(cluster, inTurn([script('blocks-clients'), stop, start]), {}, { at });
  const run = await killed.resume();
  expect([killed.outcome, run.outcome, effects.ranOn]).toEqual(['killed', 'refused', ['node002']]);
});
