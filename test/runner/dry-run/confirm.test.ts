// A confirmation and an --allow cover the state for which they were given.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { addLearner } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { convergeModule, guardOf, remove, runSteps, task } from '../../support/world.ts';

const changesOf = ({ events }) => events.filter(({ type }) => type === 'changing').map(({ where }) => where.name);
const when = (type, name, act) => moment => {
  if (moment.event?.type === type && moment.event.name === name) act();
  return undefined;
};
const STOP = `
- hosts: node002
  lowers_fault_tolerance: true
  tasks:
    - name: Prepare
      directory: { path: /root/prepared }
    - name: Wait
      pause: { seconds: 30 }
    - name: Stop
      systemd_service: { name: etcd, state: stopped }
`;

test('nothing is changed if the cluster changes while the prompt waits', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  const ask = async () => {
    cluster.machine('node003').setCut(true);
    await cluster.pass(30);
    return true;
  };
  const run = await runOn(cluster, STOP, {}, { prompts: { ask } });
  expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  expect(run.error.message).toMatch(/etcd3 no longer answers$/);
});

test('an --allow does not cover a cluster in which another voter has failed', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  const at = when('task-started', 'Wait', () => cluster.machine('node003').setCut(true));
  const run = await runOn(cluster, STOP, {}, { allow: ['quorum-lost'], at });
  expect([run.outcome, changesOf(run)]).toEqual(['refused', ['Prepare']]);
  expect(run.error.message).toMatch(/^the cluster has changed since the changes were planned: etcd3 no longer answers/);
});

test('--yes does not cover the stop of a voter that was planned while it was down', async () => {
  const cluster = await memoryCluster({ voters: 5 });
  const overlay = 'cmsh_overlay: { overlays: [{ name: kube-default-etcd, nodes_absent: [node002] }] }';
  const playbook = STOP.replace('node002', 'headnode').replace(/systemd_service.*/, overlay);
  cluster.machine('node002').setCut(true);
  await cluster.pass(10);
  const at = when('task-started', 'Wait', () => cluster.machine('node002').setCut(false));
  const run = await runOn(cluster, playbook, {}, { at });
  expect([run.outcome, changesOf(run), cluster.healthyVoters.length]).toEqual(['refused', ['Prepare'], 5]);
  expect(run.error.message).toMatch(/node002 is healthy again/);
});

test('the guard judges again after a prompt in the middle of a run', async () => {
  const verdicts = ['safe', 'fragile', 'refused'];
  const state = { value: 'voter' };
  const module = convergeModule(state, 'absent', { guarded: true, risks: () => [remove] });
  const guard = guardOf(() => verdicts.shift());
  const { outcome, asked } = await runSteps([task(module)], { guard, answer: () => true });
  expect([outcome, asked.length, state.value, verdicts]).toEqual(['refused', 2, 'voter', []]);
});

test('--yes confirms a change for which there was no dry run', async () => {
  const state = { value: 'there' };
  const module = convergeModule(state, 'absent', { risks: () => [remove] });
  const { outcome } = await runSteps([task(module)], { guard: guardOf('fragile'), options: { yes: true } });
  expect([outcome, state.value]).toEqual(['done', 'absent']);
});

test('the planned changes have a row for each move of leadership and each compaction', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  for (let i = 0; i < 5; i += 1) cluster.write();
  const playbook = `
- hosts: node001
  tasks:
    - { name: Compact, etcd_compact: { history: 0 } }
    - { name: Move, etcd_move_leader: { away_from: node001 } }
    - { name: Restart, systemd_service: { name: etcd, state: restarted } }
`;
  const { outcome, events } = await runOn(cluster, playbook);
  const { steps } = events.find(({ type }) => type === 'planned-changes');
  expect([outcome, steps.map(({ name }) => name)]).toEqual(['done', ['Compact', 'Move', 'Restart']]);
});

test('a run ends as refused if somebody else changes the membership after its last change', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const playbook = `
- hosts: node002
  tasks:
    - { name: Restart, systemd_service: { name: etcd, state: restarted } }
    - { name: Settle, pause: { seconds: 10 } }
    - { name: Wait, pause: { seconds: 120 } }
`;
  const at = when('task-started', 'Wait', () => void addLearner(cluster, 'node004'));
  const { outcome, error } = await runOn(cluster, playbook, {}, { at });
  expect(outcome).toBe('refused');
  expect(error.message).toBe(
    "all tasks are done, but the cluster has changed since the run's last change: node004 was added as a learner",
  );
});
