// The state of a run after later runs, with journals from the in-memory cluster.
import { expect, test } from 'vitest';
import { bootOfUnfinishedReinstallation } from '../../src/history/reinstallations.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { stateOfRun } from '../../src/runner/recovery/earlier-runs/run-state.ts';
import { MACHINES } from '../../src/stage/stage.ts';
import { after, operatorAt } from '../playbooks/midway/operator.ts';

async function scene(platform) {
  const cluster = await memoryCluster({ platform, voters: 3 });
  const { type, earlierRuns } = operatorAt(cluster);
  const succeed = async command => expect((await type(`quorate run ${command}`)).error).toBeUndefined();
  const stateOfFirst = async () => await stateOfRun((await Array.fromAsync(earlierRuns())).at(-1), earlierRuns());
  return { cluster, type, succeed, stateOfFirst, earlierRuns };
}

test.each(MACHINES)('under %s, a refused run is obsolete once a later run has changed its cluster', async platform => {
  const { cluster, type, succeed, stateOfFirst, earlierRuns } = await scene(platform);
  cluster.machine('node003').powerOff();
  await cluster.pass(30);
  expect((await type('quorate run remove-member -e node=node002')).error).toBeDefined();
  await succeed('snapshot');
  expect(await stateOfFirst()).toBe('pending');
  await succeed('replace-failed-member -e node=node003 -e replacement=node004');
  expect(await stateOfFirst()).toBe('obsolete');

  const [later, , refused] = await Array.fromAsync(earlierRuns());
  const elsewhere = structuredClone(later);
  elsewhere.header.about.options.inventory = 'other.ini';
  for (const { view } of elsewhere.events) if (view) view.clusterId = 'abc';
  expect(await stateOfRun(refused, [elsewhere])).toBe('pending');
});

test('a run that was confirmed stays resumable although it has changed nothing', async () => {
  const { type, succeed, stateOfFirst } = await scene('systemd');
  await type('quorate run remove-member -e node=node002', ({ event }) =>
    event?.type === 'confirmed' ? 'stop' : undefined,
  );
  await succeed('rolling-restart');
  expect(await stateOfFirst()).toBe('pending');
});

test('the boot ID of an unfinished reinstallation is remembered until another playbook adds the node back', async () => {
  const { cluster, type, succeed, stateOfFirst, earlierRuns } = await scene('bcm');
  const { bootId } = cluster.machine('node003');
  const found = async () => [await stateOfFirst(), await bootOfUnfinishedReinstallation('node003', earlierRuns)];
  await type(
    `quorate run replace-online-member -e node=node003 -e boot=${bootId}`,
    after('Reinstall node003', () => 'stop'),
  );
  expect(await found()).toEqual(['halfway', bootId]);
  await succeed('add-member -e node=node003');
  expect(await found()).toEqual(['taken over', undefined]);
});
