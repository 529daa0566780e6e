// A resume on a cluster that has changed behind the run's back. test/playbooks does the same at random, for all shipped playbooks.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { recordedRunOf } from '../../../src/runner/journal/recorded-run.ts';
import { compareData } from '../../../src/runner/recovery/resume/compare-data.ts';
import { ClusterHistory } from '../../../src/runner/safety/cluster-history.ts';
import { addLearner, removeNode, saveSnapshot } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';

const killAt = (type, name) => moment =>
  moment.event?.type === type && name.test(moment.event.where?.name ?? moment.event.name ?? '') ? 'kill' : undefined;
const changesOf = ({ events }) => events.filter(({ type }) => type === 'changing').map(({ where }) => where.name);
const nextOf = ({ events }) => events.at(-1).next;
const healthy = cluster => cluster.healthyVoters.map(({ host }) => host.name);
const OTHERS = ['node002', 'node003'];

describe.each(['3.4.23', '3.5.16'])('a restore of etcd %s, while two of three nodes are cut off', version => {
  async function killedRestore(at) {
    const cluster = await memoryCluster({ voters: 3, version });
    cluster.write();
    await cluster.pass(1);
    const snapshot = saveSnapshot(cluster);
    const setCut = async isCut => {
      for (const node of OTHERS) cluster.machine(node).setCut(isCut);
      await cluster.pass(30);
    };
    await setCut(true);
    const inputs = { nodes: ['node001'], lost: OTHERS, snapshot };
    const run = await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'], at });
    expect(run.outcome).toBe('killed');
    return { cluster, run, setCut };
  }
  const afterApiServers = killAt('ended', /Stop the API server/);

  test('is not resumed once the nodes are back, and the error says how to start the API server', async () => {
    const { cluster, run, setCut } = await killedRestore(afterApiServers);
    await setCut(false);
    expect(cluster.write()).toBe(true);
    const resumed = await run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(resumed.error.message).toMatch(/the cluster has a quorum again \(3 of 3 voters are healthy\).* fails now: /);
    expect(nextOf(resumed)).toEqual(['quorate run start-api-servers', 'quorate status']);
    expect(healthy(cluster)).toEqual(['node001', ...OTHERS]);
  });

  test('is not resumed the second time either, nor with the same --allow typed again', async () => {
    const { run, setCut } = await killedRestore(afterApiServers);
    await setCut(false);
    const again = await (await run.resume()).resume({ allow: ['quorum-lost', 'unseen'] });
    expect([again.outcome, changesOf(again)]).toEqual(['refused', []]);
  });

  test('is resumed with --yes alone if nothing has changed', async () => {
    const { cluster, run } = await killedRestore(afterApiServers);
    const resumed = await run.resume();
    expect([resumed.outcome, healthy(cluster)]).toEqual(['done', ['node001']]);
    expect(resumed.events.filter(({ type }) => type === 'cluster-changed')).toEqual([]);
  });

  test('needs its --allow again if it was killed before it had read the cluster', async () => {
    const { run } = await killedRestore(({ event }) => (event?.type === 'run-started' ? 'kill' : undefined));
    const resumed = await run.resume();
    expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
    expect(nextOf(resumed).at(-1)).toMatch(/^quorate resume \S+ --allow (quorum-lost|unseen)$/);
  });
});

describe('a restore despite a quorum', () => {
  async function killedRestore() {
    const cluster = await memoryCluster({ voters: 3, version: '3.5.16' });
    cluster.write();
    await cluster.pass(1);
    const inputs = { nodes: ['node001', ...OTHERS], snapshot: saveSnapshot(cluster), despite_quorum: true };
    const at = killAt('ended', /Stop the API server/);
    return {
      cluster,
      run: await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'newer-data'], at }),
    };
  }

  test.each([1, 300])("is resumed %i s later without mistaking its own lock for a client's write", async seconds => {
    const { cluster, run } = await killedRestore();
    await cluster.pass(seconds);
    expect((await run.resume()).outcome).toBe('done');
  });

  test.each([1, 300])(
    'does not discard a single write that has arrived, %i s later, unless that is allowed',
    async seconds => {
      const { cluster, run } = await killedRestore();
      cluster.write();
      await cluster.pass(seconds);
      const resumed = await run.resume();
      expect([resumed.outcome, changesOf(resumed)]).toEqual(['refused', []]);
      expect(resumed.error.message).toMatch(/there are newer data .*--allow newer-data/);
      expect((await resumed.resume({ allow: ['quorum-lost', 'newer-data'] })).outcome).toBe('done');
    },
  );
});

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
    expect(nextOf(resumed)[0]).toMatch(/^quorate run cancel-add -e id=[0-9a-f]+$/);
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

test("a run's --allow expires permanently once a resume has found the cluster changed", () => {
  const changed = { type: 'cluster-changed', differences: ['node002 is healthy again'], sequence: 1, atMs: 0 };
  expect(recordedRunOf([], undefined, ['unseen']).allowed).toEqual(['unseen']);
  expect(recordedRunOf([changed], undefined, ['unseen']).allowed).toEqual([]);
});

test('a resume does not trust a restore despite a quorum if its journal, as in format 2, has no revision', () => {
  const access = { module: 'etcd/kube-default' };
  const history = new ClusterHistory(access, { drift: () => [] });
  const quorumStatus = { voters: 1, healthy: 1, learners: 0, quorum: 1, spareVoters: 0 };
  history.add({ type: 'membership', moment: 'before', view: { clusterId: 'c', members: [], quorumStatus } });
  expect(compareData({ plays: [] }, [], 7, { deps: { clusters: [{ access }] }, history }).differences).toEqual([
    'the data may be newer, because the journal does not record their revision',
  ]);
});
