// A procedure that has made all its changes still fails if their result is not sound.
import { expect, test } from 'vitest';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { said } from '../maintenance/watch.ts';
import { corrupt, isServing, once, roleOf } from './faults.ts';
import { type ProcedureName, stage } from './procedures.ts';

type Condition = (cluster: MemoryCluster) => boolean;

const votes =
  (node: string): Condition =>
  cluster =>
    roleOf(cluster, node) === 'voter' && isServing(cluster, node);

const hasLeft =
  (node: string): Condition =>
  cluster =>
    roleOf(cluster, node) === 'none';

const isReinstalled: Condition = cluster => !cluster.machine('node003').bootId.startsWith('00000000');

/** Each procedure, with the state of the cluster after its last change of the members. */
const LAST_CHANGES: readonly (readonly [ProcedureName, Condition])[] = [
  ['extend-to-three', votes('node003')],
  ['add-member', votes('node003')],
  ['remove-member', hasLeft('node004')],
  ['migrate-member', hasLeft('node003')],
  ['replace-failed-member', votes('node004')],
  ['replace-online-member', cluster => isReinstalled(cluster) && votes('node003')(cluster)],
  ['restore-member', cluster => cluster.healthyVoters.length === 3],
];

test.each(LAST_CHANGES)('%s fails if the voters hold different data in the end', async (name, isDone) => {
  const { cluster, run } = await stage(name);
  const at = once(
    () => isDone(cluster),
    () => corrupt(cluster, 'node002'),
  );
  expect(said(await run({ at }))).toMatch(/differ/);
});

test.each([
  ['extend-to-three', 'node003', votes('node003')],
  ['add-member', 'node003', votes('node003')],
  ['migrate-member', 'node004', hasLeft('node003')],
  ['replace-failed-member', 'node004', votes('node004')],
] as const)('%s fails if the new voter on %s would not start at the next boot', async (name, node, isDone) => {
  const { cluster, run } = await stage(name);
  const at = once(
    () => isDone(cluster),
    () => cluster.machine(node).enabledUnits.clear(),
  );
  expect(said(await run({ at }))).toContain(node);
});

test('remove-member fails if the old member would start again at the next boot', async () => {
  const { cluster, run } = await stage('remove-member');
  const machine = cluster.machine('node004');
  const at = once(
    () => roleOf(cluster, 'node004') === 'none',
    () => machine.enabledUnits.add(machine.etcdUnit),
  );
  expect(said(await run({ at }))).toContain('node004');
});
