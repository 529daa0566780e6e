// The checks and waits between the addition of a member and its promotion. A learner may fail at no cost, but a voter may not.
import { describe, expect, test } from 'vitest';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { copiesOfKey } from '../../support/whereabouts.ts';
import { said } from '../maintenance/watch.ts';
import {
  crash,
  healthyNodes,
  isInVotersOverlay,
  isServing,
  keepElecting,
  once,
  roleOf,
  untilLearner,
} from './faults.ts';
import { stage } from './procedures.ts';

const NEW = 'node003';
const THREE = ['node001', 'node002', NEW];

const processOf = (cluster: MemoryCluster, node: string) => cluster.machine(node).server;

test.each([
  ['extend-to-three', 'node003'],
  ['add-member', 'node003'],
  ['migrate-member', 'node004'],
] as const)('%s has saved a snapshot by the time that it adds %s', async (name, node) => {
  const { cluster, run } = await stage(name);
  expect((await run({ at: untilLearner(cluster, node) })).outcome).toBe('killed');
  expect(copiesOfKey(cluster, cluster.acknowledged[0]).map(({ kind }) => kind)).toContain('snapshot');
});

describe('under BCM, which restarts a learner that is moved to the overlay of the voters', () => {
  /** Calls `strike` as soon as the learner serves after that restart. */
  function afterRestart(cluster: MemoryCluster, strike: () => void) {
    let first: ReturnType<typeof processOf>;
    return once(() => {
      if (!isInVotersOverlay(cluster, NEW)) first = processOf(cluster, NEW);
      return isServing(cluster, NEW) && processOf(cluster, NEW) !== first;
    }, strike);
  }

  test('the promotion waits for a restart that comes late, so that it hits no voter', async () => {
    const { cluster, run } = await stage('add-member', { platform: 'bcm', site: ['move-restarts-late'] });
    let promoted: ReturnType<typeof processOf>;
    const at = once(
      () => roleOf(cluster, NEW) === 'voter',
      () => {
        promoted = processOf(cluster, NEW);
      },
    );
    expect((await run({ at })).error).toBeUndefined();
    await cluster.pass(60);
    expect(processOf(cluster, NEW) === promoted, 'the promoted process still runs').toBe(true);
  });

  test('the learner is promoted if that restart never comes', async () => {
    const { cluster, run } = await stage('add-member', { platform: 'bcm', site: ['move-restarts-none'] });
    expect((await run()).error).toBeUndefined();
    expect(healthyNodes(cluster)).toEqual(THREE);
  });

  test('a learner that crashes five seconds after that restart is not promoted', async () => {
    const { cluster, run } = await stage('add-member', { platform: 'bcm' });
    const at = afterRestart(cluster, () => cluster.clock.after(5000, () => crash(cluster, NEW)));
    expect(said(await run({ at }))).toMatch(/no space left/);
    expect(roleOf(cluster, NEW)).toBe('learner');
  });

  test('the learner is not promoted while the voters keep electing a new leader', async () => {
    const { cluster, run } = await stage('add-member', { platform: 'bcm' });
    // By then the learner is in sync, for which it needs a steady leader too.
    const at = afterRestart(cluster, () => cluster.clock.after(4500, () => keepElecting(cluster, 1.5)));
    expect(said(await run({ at, inputs: { start_timeout: 90 } }))).toMatch(/keep electing/);
    expect(roleOf(cluster, NEW)).toBe('learner');
  });

  test('a learner that cannot reach the voters stays in the overlay of the learners', async () => {
    const { cluster, run } = await stage('add-member', { platform: 'bcm' });
    const at = once(
      () => isServing(cluster, NEW),
      () => cluster.etcd.closedPeerPorts.add(NEW),
    );
    expect(said(await run({ at, inputs: { stall_timeout: 20 } }))).toMatch(/no connection to the leader/);
    expect(isInVotersOverlay(cluster, NEW)).toBe(false);
  });
});

test('under BCM, the addition goes no further if a voter does not come back from the restart of all voters', async () => {
  const { cluster, run } = await stage('migrate-member', { platform: 'bcm' });
  cluster.bcm.state.faults.peerStaysDown = 'node002';
  expect(said(await run({ inputs: { start_timeout: 90 } }))).toContain('node002');
  expect([roleOf(cluster, 'node004'), isInVotersOverlay(cluster, 'node004')]).toEqual(['learner', false]);
});

test('under systemd, a learner that crashes right after it has caught up is not promoted', async () => {
  const { cluster, run } = await stage('add-member');
  const at = once(
    () => isServing(cluster, NEW),
    () => cluster.clock.after(300, () => crash(cluster, NEW)),
  );
  expect(said(await run({ at }))).toMatch(/no space left/);
  expect(roleOf(cluster, NEW)).toBe('learner');
});

test('replace-failed-member adds no member while the remaining voters keep electing a new leader', async () => {
  const { cluster, run } = await stage('replace-failed-member');
  const at = once(
    () => roleOf(cluster, 'node003') === 'none',
    () => keepElecting(cluster),
  );
  expect(said(await run({ at }))).toMatch(/keep electing/);
  expect(roleOf(cluster, 'node004')).toBe('none');
});

test('under BCM, a learner is started once more if BCM has given up on it while the voters were starting', async () => {
  const { cluster, run } = await stage('add-member', { platform: 'bcm' });
  // This outlasts the ten attempts of BCM.
  cluster.slowDownStarts(200);
  expect((await run()).error).toBeUndefined();
  expect(healthyNodes(cluster)).toEqual(THREE);
});
