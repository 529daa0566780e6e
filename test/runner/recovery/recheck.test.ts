// A resume on a cluster that has changed behind the run's back. test/playbooks does the same at random, for all shipped playbooks.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { recordedRunOf } from '../../../src/runner/journal/recorded-run.ts';
import { addLearner, addVoter, removeNode, saveSnapshot } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { changesOf, killAt, nextOf } from './resumed-runs.ts';

describe("the resume of a user's playbook on a changed cluster", () => {
  const playbook = (condition: string) => `
- hosts: headnode
  tasks:
    - etcd_status:
      register: before
${condition}
    - name: Note it
      directory: { path: /root/begun }
    - name: Clean up
      directory: { path: /root/cleaned }
      when: before.quorum_status.healthy == 2 or ${condition !== ''}
`;
  const ASSERTS = `    - name: Is one voter down?\n      assert: { that: before.quorum_status.healthy == 2 }`;

  async function killedWithOneOff(text) {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.machine('node003').setCut(true);
    await cluster.pass(10);
    const run = await runOn(cluster, text, {}, { at: killAt('ended', /Note it/) });
    cluster.machine('node003').setCut(false);
    await cluster.pass(30);
    return { cluster, run };
  }

  test('stops if its assertion no longer holds', async () => {
    const resumed = await (await killedWithOneOff(playbook(ASSERTS))).run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(resumed.error.message).toMatch(/node003 is healthy again\. .*“Is one voter down\?” fails now/);
  });

  test('makes its checks with the recorded result of a command', async () => {
    const asserts = `    - { command: wall maintenance, register: told }\n${ASSERTS.replace('that: ', 'that: told.rc != 0 or ')}`;
    const resumed = await (await killedWithOneOff(playbook(asserts))).run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
  });

  test('stops if a host on which it has made a check cannot be reached any more', async () => {
    const reads = '    - { name: Reach node004, ping: {}, delegate_to: node004 }';
    const { cluster, run } = await killedWithOneOff(playbook(reads));
    cluster.machine('node004').powerOff();
    const resumed = await run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(resumed.error.message).toContain('“Reach node004” fails now');
  });

  test('stops if the condition of a remaining change no longer holds', async () => {
    const resumed = await (await killedWithOneOff(playbook(''))).run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(resumed.error.message).toMatch(/a new run would leave out “Clean up”$/);
  });

  test('continues if its checks still hold', async () => {
    const holds = ASSERTS.replace('== 2', '>= 2');
    const resumed = await (await killedWithOneOff(playbook(holds))).run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['done', ['Clean up']]);
    expect(resumed.events.find(({ type }) => type === 'rechecked')).toMatchObject({ holds: true });
  });

  test('stops if a new run would have to make a completed change of the members again', async () => {
    const cluster = await memoryCluster({ voters: 4, platform: 'systemd' });
    const tasks = [
      'etcd_snapshot: {}',
      '{ name: Remove, etcdctl_member: { name: node004, state: absent } }',
      'directory: { path: /root/after }',
    ];
    const text = `- hosts: node001\n  tasks:\n${tasks.map(task => `    - ${task}\n`).join('')}`;
    const run = await runOn(cluster, text, {}, { at: killAt('ended', /Remove/) });
    await cluster.pass(10);
    await addVoter(cluster, 'node004');
    const resumed = await run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(resumed.error.message).toMatch(/“Remove” would have to be done again$/);
  });

  test('continues if a remaining command only reads, which the repeated checks run instead of assuming it', async () => {
    const holds = playbook(ASSERTS.replace('== 2', '>= 2'));
    const resumed = await (await killedWithOneOff(`${holds}    - { name: Look, command: whoami }\n`)).run.resume();
    expect([resumed.error, changesOf(resumed)]).toEqual([undefined, ['Clean up', 'Look']]);
  });

  test('continues if a new run cannot tell whether it would make a remaining change', async () => {
    const text = playbook('    - { command: wall soon, register: told, no_log: true }').replace(
      /when: .*/,
      'when: told is changed',
    );
    const resumed = await (await killedWithOneOff(text)).run.resume();
    expect([resumed.error, changesOf(resumed)]).toEqual([undefined, ['Clean up']]);
  });

  test('continues with --allow cluster-changed', async () => {
    const resumed = await (await killedWithOneOff(playbook(ASSERTS))).run.resume({ allow: ['cluster-changed'] });
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['done', ['Clean up']]);
  });
});

describe('the interrupted addition of a member', () => {
  async function killedAdd() {
    const cluster = await memoryCluster({ voters: 3 });
    const at = killAt('ended', /Add node004 as a learner/);
    return { cluster, run: await runOn(cluster, 'add-member', { node: 'node004', even: true }, { at }) };
  }

  test('names the command that removes its learner, if a voter has died', async () => {
    const { cluster, run } = await killedAdd();
    cluster.machine('node002').setCut(true);
    await cluster.pass(30);
    const resumed = await run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(resumed.error.message).toMatch(/node002 no longer answers/);
    expect(nextOf(resumed)[0]).toMatch(/^quorate run cancel-add -e id=[0-9a-f]+ -e unmark=true$/);
  });

  test('is not resumed if somebody has replaced its learner by another', async () => {
    const { cluster, run } = await killedAdd();
    await removeNode(cluster, 'node004');
    await addLearner(cluster, 'node005');
    const resumed = await run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(resumed.error.message).toMatch(/node005 was added as a learner/);
  });
});

test.each([
  [['quorum-lost'], ['cluster-changed']],
  [[], []],
])('a run with --allow %j that was killed before it had read the cluster reports %j', async (allow, expected) => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  const text = '- hosts: node003\n  tasks:\n    - systemd_service: { name: etcd, state: restarted }\n';
  const run = await runOn(cluster, text, {}, { allow, at: killAt('run-started', /^/) });
  const { events } = await run.resume();
  expect(events.map(({ type }) => type).filter(type => type === 'cluster-changed')).toEqual(expected);
});

test("a run's --allow expires permanently once a resume has found the cluster changed", () => {
  const changed = { type: 'cluster-changed', differences: ['node002 is healthy again'], sequence: 1, atMs: 0 };
  expect(recordedRunOf([], undefined, ['unseen']).allowed).toEqual(['unseen']);
  expect(recordedRunOf([changed], undefined, ['unseen']).allowed).toEqual([]);
});

test('the resume of a restore does not discard a write that has arrived since, but goes on if there is none', async () => {
  const cluster = await memoryCluster({ voters: 1, platform: 'systemd' });
  expect(cluster.write()).toBe(true);
  await cluster.pass(1);
  const inputs = { nodes: ['node001'], snapshot: saveSnapshot(cluster), despite_quorum: true };
  const at = killAt('changing', /./);
  const run = await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'newer-data'], at });
  const unchanged = await run.resume({ at });
  expect([unchanged.outcome, unchanged.events.some(({ type }) => type === 'cluster-changed')]).toEqual([
    'killed',
    false,
  ]);
  expect(cluster.write()).toBe(true);
  const refused = await unchanged.resume();
  expect([refused.outcome, changesOf(refused)]).toEqual(['refused', []]);
  expect(refused.error.message).toContain('there are newer data');
});
