// The resume of a restore, on a cluster that has changed behind the run's back. recheck.test.ts has the quicker cases.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { saveSnapshot } from '../../support/changes-by-hand.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { changesOf, killAt, nextOf } from './resumed-runs.ts';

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
