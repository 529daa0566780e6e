// The trials of slips trust the in-memory cluster. So a slip of each section is typed on it and on the practice cluster,
// and after each command the two must be in the same state. recorded-slips.ts has the other kinds.
import { expect, test } from 'vitest';
import { memoryCluster } from '../../../../src/memory-cluster/cluster.ts';
import { etcdctl, serves } from '../../../../src/stage/by-hand.ts';
import { nodesUpTo } from '../../../../src/stage/stage.ts';
import { ARTICLE } from '../../../playbooks/past/procedures.ts';
import { slipsOf, typeWithSlips } from '../../../playbooks/past/slips.ts';
import { withCheckpoint } from '../../../support/chain.ts';
import { describeOnLab } from '../../../support/lab.ts';
import { stageOn } from '../../../support/memory-cluster/runs.ts';
import { labStage } from '../../../support/stage/lab-stage.ts';
import type { Stage } from '../../../support/stage/stage.ts';

interface Section {
  readonly title: string;
  readonly procedure: string;
  /** Only the commands about this node are typed. */
  readonly node: string;
  readonly slips: readonly string[];
}

const SECTIONS: readonly Section[] = [
  {
    title: 'section 5',
    procedure: 'remove one of 3',
    node: 'node003',
    slips: ['name node001 in 5.2'],
  },
  {
    title: 'section 6',
    procedure: 'extend 1',
    node: 'node002',
    slips: ['forget --learner in 6.2'],
  },
  {
    title: 'section 7',
    procedure: 'back up one of 3',
    node: 'node003',
    slips: ['swap the copy of 7.2'],
  },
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
  return { ...(await stage.configured()), lists: await Promise.all(nodesUpTo(3).map(listOn)) };
}

const PATIENCE = { timeout: 90_000, interval: 1000 };

const procedureCalled = (wanted: string) => ARTICLE.find(({ name }) => name === wanted) ?? expect.unreachable();

/** Types a procedure with one slip on both stages, and compares their states and the findings of `status`. */
async function compareStages(real: Stage, procedure: (typeof ARTICLE)[number], slip: string): Promise<void> {
  const slips = slipsOf(procedure).filter(({ name }) => name.startsWith(slip));
  expect(slips).toHaveLength(1);
  const inMemory = stageOn(await memoryCluster({ voters: procedure.voters }));
  for (const stage of [inMemory, real]) await etcdctl(stage, 'node001', 'put', 'before', 'the slip');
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
}

for (const { title, procedure: name, node, slips } of SECTIONS)
  describeOnLab(`a slip in ${title} has the same effect in memory as on the practice cluster`, () => {
    const whole = procedureCalled(name);
    const procedure = { ...whole, commands: whole.commands.filter(command => command.node === node) };
    const lab = withCheckpoint('e2e-slips', ['--nodes', '4', '--members', String(whole.voters)]);

    test.each(slips)('%s', async slip => await compareStages(await labStage(lab), procedure, slip));
  });

describeOnLab('a slip that leaves an empty cluster in place of a single member', () => {
  const lab = withCheckpoint('e2e-slips', ['--nodes', '5', '--members', '1']);

  test.each(['skip the copy of 7.2', 'name node005 in the commit of 7.2'])(
    '%s is undone by following status',
    async slip => {
      const real = await labStage(lab);
      await compareStages(real, procedureCalled('back up one of 1'), slip);
      const refused = await lab.exec('headnode', ['quorate', 'run', 'restore-member', '-e', 'node=node001', '--yes']);
      expect(refused.stdout + refused.stderr).toContain('the cluster began empty');
      for (let steps = 0; ; steps += 1) {
        const { causes, advice } = await real.status();
        if (causes.every(({ severity }) => severity !== 'error')) break;
        expect(steps < 4 && advice.command, `after ${steps} steps: ${advice.reason}`).toBeTruthy();
        await lab.must('headnode', ['bash', '--login', '-c', `${advice.command}${advice.run ? ' --yes' : ''}`]);
      }
      expect(await etcdctl(real, 'node001', 'get', 'before')).toContain('the slip');
    },
  );
});
