// Tests how `status` reports the leftovers of an incomplete operation.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { faults } from '../faults/on-any-stage.ts';
import { forgetCluster } from '../support/memory-cluster/record.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { heal } from '../support/stage/heal.ts';

test.each([
  ['has failed', 'it was removed'],
  ['has ended', undefined],
])('status advises remove-member for a removed member whose unit %s and is still enabled', async (_, etcdFailure) => {
  const cluster = await memoryCluster({ voters: 4, platform: 'systemd' });
  const stage = stageOn(cluster);
  await faults.removed?.strike(stage, 'node004');
  await cluster.pass(5);
  Object.assign(cluster.machine('node004'), { isRestarting: false, etcdFailure });
  expect((await heal(stage)).steps).toContain('quorate run remove-member -e node=node004');
  expect((await stage.configured()).members).not.toContain('node004');
});

test('a removed member is noticed although its host is slow to answer', async () => {
  const cluster = await memoryCluster({ voters: 4, platform: 'systemd' });
  await faults.removed?.strike(stageOn(cluster), 'node004');
  await cluster.pass(5);
  const machine = cluster.machine('node004');
  machine.login = 'hangs';
  cluster.clock.after(6000, () => Object.assign(machine, { login: 'root' }));
  expect((await statusOn(cluster)).causes.map(({ kind }) => kind)).toContain('removed-member-runs');
});

test.each(['systemd', 'kubeadm'] as const)(
  'on %s, status prints the commands that finish a killed rotate-authority',
  async platform => {
    const cluster = await memoryCluster({ voters: 3, platform });
    let changes = 0;
    await runOn(
      cluster,
      'rotate-authority',
      {},
      {
        at(moment) {
          if ('event' in moment && moment.event.type === 'changing') changes += 1;
          return changes > 3 ? 'kill' : undefined;
        },
      },
    );
    forgetCluster(cluster);
    await cluster.pass(130);
    const stage = stageOn(cluster);
    const commands = (await stage.status()).advice.reason.match(/quorate run [^.]*/g) ?? [];
    expect(commands).toHaveLength(2);
    for (const command of commands) expect(await stage.type(command)).toMatchObject({ exitCode: 0, said: '' });
    expect((await stage.status()).causes).toEqual([]);
  },
);
