// The trials of slips trust the in-memory cluster. So each kind of slip is typed on it and on the practice cluster, and
// after each command the two must be in the same state.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../../src/memory-cluster/cluster.ts';
import { etcdctl, serves } from '../../../../src/stage/by-hand.ts';
import { labStage } from '../../../../src/stage/lab/lab-stage.ts';
import { nodesUpTo, type Stage } from '../../../../src/stage/stage.ts';
import { ARTICLE } from '../../../playbooks/past/procedures.ts';
import { slipsOf, typeWithSlips } from '../../../playbooks/past/slips.ts';
import { withCheckpoint } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { stageOn } from '../../../support/memory-cluster/runs.ts';

const SLIPS = [
  'stop after 6.2',
  'skip 6.2',
  'swap 6.2',
  'name node001 in 6.3',
  'forget --learner in 6.2',
  'forget the priority in 6.3',
  'forget the clearing in 6.3',
  'forget existing in 6.3',
];

/** Returns the overlays, and for each node the members that it lists if it serves. */
async function stateOn(stage: Stage) {
  const listOn = async (node: string): Promise<readonly string[]> => {
    const listed = (await serves(stage, node))
      ? await etcdctl(stage, node, 'member', 'list', '--write-out=json')
      : '{}';
    const { members = [] }: { members?: { name?: string; peerURLs: string[]; isLearner?: true }[] } =
      JSON.parse(listed);
    return members.map(({ name = '', peerURLs, isLearner = false }) => `${peerURLs} ${name} ${isLearner}`).sort();
  };
  return { ...(await stage.configured()), lists: await Promise.all(nodesUpTo(2).map(listOn)) };
}

const PATIENCE = { timeout: 90_000, interval: 1000 };

describeOnLab('a slip has the same effect in memory as on the practice cluster', () => {
  const lab = withCheckpoint('e2e-slips', ['--nodes', '4', '--members', '1']);
  const extension = ARTICLE.find(({ name }) => name === 'extend 1') ?? expect.unreachable();
  const procedure = { ...extension, commands: extension.commands.filter(({ node }) => node === 'node002') };

  test.each(SLIPS)('%s', async name => {
    const slips = slipsOf(procedure).filter(slip => slip.name.startsWith(name));
    expect(slips).toHaveLength(1);
    const [inMemory, real] = [stageOn(await memoryCluster({ voters: 1 })), await labStage(lab)];
    const states: Awaited<ReturnType<typeof stateOn>>[] = [];
    await typeWithSlips({ stage: inMemory }, procedure, slips, async () => {
      await inMemory.settle();
      states.push(await stateOn(inMemory));
    });
    await typeWithSlips({ stage: real }, procedure, slips, async () => {
      await expect.poll(() => stateOn(real), PATIENCE).toEqual(states.shift());
    });
    const kindsOn = async (stage: Stage) =>
      (await stage.status()).causes
        .map(({ kind }) => kind)
        .filter(kind => ![...real.noise, 'backup-missing'].includes(kind));
    await expect.poll(() => kindsOn(real), PATIENCE).toEqual(await kindsOn(inMemory));
  });
});
