// `start-member` for a learner, and on clusters where the named member is not the only one that is down.
import { describe, expect, test } from 'vitest';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { MANAGED } from '../../../src/stage/stage.ts';
import { addLearner, memberOn, stopForGood } from '../../support/changes-by-hand.ts';
import { runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { said } from '../maintenance/watch.ts';
import { SETTLE_S } from './witness.ts';

describe('for a member outside the overlay, beside a voter that has lost its data', () => {
  async function twoDown() {
    const cluster = await memoryCluster({ voters: 5 });
    const stage = stageOn(cluster);
    await stage.status();
    await stage.retire('node002');
    await stage.loseData('node005');
    await cluster.pass(SETTLE_S);
    return { cluster, stage };
  }

  test('start-member starts the member, and warns that it cannot get its role yet', async () => {
    const { cluster } = await twoDown();
    const run = await runOn(cluster, 'start-member', { node: 'node002' });
    expect(said(run)).toBe('');
    expect(cluster.healthyVoters).toHaveLength(4);
    expect(JSON.stringify(run.events)).toContain('Do not reboot node002');
  });

  test('start-member refuses if the member already runs, because only the role is missing', async () => {
    const { cluster } = await twoDown();
    await runOn(cluster, 'start-member', { node: 'node002' });
    expect(said(await runOn(cluster, 'start-member', { node: 'node002' }))).toContain('voters-down');
  });

  test('the commands in the first plan of status work in order, and give the member its role', async () => {
    const { cluster, stage } = await twoDown();
    for (const { command } of (await stage.status()).plan) {
      expect(await stage.type(command), command).toMatchObject({ exitCode: 0 });
      await stage.settle();
    }
    expect(cluster.healthyVoters).toHaveLength(5);
    expect((await stage.status()).causes.map(({ kind }) => kind)).not.toContain('outside-overlay');
  });
});

test.each(MANAGED)('on %s, start-member does not list spare hosts as missing for a quorum', async platform => {
  const cluster = await memoryCluster({ platform, voters: 3 });
  await stageOn(cluster).stop('node001', 'node002', 'node003');
  const run = await runOn(cluster, 'start-member', { node: 'node001' });
  expect(run.error.message).toMatch(/because it is stopped on node002, node003$/);
});

test.each(MANAGED)('under %s, start-member starts a learner and leaves it a learner', async platform => {
  const cluster = await memoryCluster({ platform, voters: 3 });
  await addLearner(cluster, 'node004');
  await stopForGood(cluster, 'node004');
  const run = await runOn(cluster, 'start-member', { node: 'node004' });
  expect(run.error?.message ?? run.outcome).toBe('done');
  expect(cluster.machine('node004').server?.leader).toBeDefined();
  expect(memberOn(cluster, 'node004').isLearner).toBe(true);
});
