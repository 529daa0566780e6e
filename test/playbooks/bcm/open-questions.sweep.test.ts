// The main commands under each answer to the open questions about BCM, one answer at a time.
import { describe, expect, test } from 'vitest';
import type { ReleaseName } from '../../../src/lab/releases.ts';
import { type AnswerTrait, allAnswers, questionOf } from '../../../src/lab/site/open-questions.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runCmsh } from '../../../src/memory-cluster/commands/cmsh.ts';
import { readBcmInventory } from '../../../src/project/inventory/bcm-inventory.ts';
import { stageOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { memberNodes } from '../../support/stage/members.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { prepare } from '../scenario.ts';
import { usualScenarios } from '../scenarios.ts';
import { clusterFor } from '../staged.ts';
import { addIdleNodes } from './site.ts';

const COMMANDS = [
  'extend-to-three',
  'replace-failed-member',
  'migrate-member',
  'replace-online-member',
  'snapshot',
  'remove-member',
  'cancel-add',
  'restore-cluster',
  'status',
];

interface Cell {
  readonly answer: AnswerTrait;
  readonly bcm: ReleaseName;
  readonly command: string;
}

const MATRIX: readonly Cell[] = allAnswers.flatMap(answer =>
  (questionOf(answer)?.releases ?? []).flatMap(bcm => COMMANDS.map(command => ({ answer, bcm, command }))),
);

const SAMPLE: readonly Cell[] = [
  { answer: 'removal-restarts-at-once', bcm: '9', command: 'remove-member' },
  { answer: 'installer-fails', bcm: '9', command: 'replace-online-member' },
  { answer: 'removal-restarts-late', bcm: '10', command: 'cancel-add' },
  { answer: 'move-restarts-none', bcm: '11', command: 'migrate-member' },
  { answer: 'start-script', bcm: '11', command: 'migrate-member' },
  { answer: 'nodes-without-roles', bcm: '11', command: 'status' },
];

/** The in-memory cluster knows its inventory, whereas every real command begins by reading it from cmsh. */
async function expectInventoryFromCmsh(cluster: MemoryCluster): Promise<void> {
  const execute = ({ argv, input }) => runCmsh(cluster.bcm, argv.slice(1), input);
  const read = await readBcmInventory({ execute }, { cmsh: 'cmsh', local: 'headnode', forChanges: true });
  expect(read.diagnostics).toEqual([]);
  expect([...read.value.groups.get('etcd').hosts]).toEqual(cluster.platform.inventory(cluster).groups.get('etcd'));
}

async function expectHealthyStatus({ answer, bcm }: Cell): Promise<void> {
  const cluster = await memoryCluster({ voters: 3, bcm, site: [answer] });
  if (answer.startsWith('foreach')) await addIdleNodes(cluster, 20);
  await expectInventoryFromCmsh(cluster);
  const usual = await statusOn(await memoryCluster({ voters: 3, bcm }));
  expect(usual.causes).toMatchObject([{ kind: 'backup-missing' }]);
  expect(await statusOn(cluster)).toEqual(usual);
}

const processesIn = ({ nodes }: MemoryCluster): readonly unknown[] => nodes.map(({ pids }) => [...pids]);

async function expectJobDone({ answer, bcm, command }: Cell): Promise<void> {
  const scenario = usualScenarios.find(({ playbook }) => playbook === command);
  const cluster = await clusterFor(scenario, { bcm, site: [answer] });
  const stage = stageOn(cluster);
  if (answer.startsWith('foreach')) await addIdleNodes(cluster, 20);
  const inputs = await prepare(stage, scenario);
  await cluster.pass(10);
  await expectInventoryFromCmsh(cluster);
  // A restarted member takes some seconds to serve again, so that a run cannot miss the outage.
  cluster.etcd.delayStart = finish => cluster.clock.after(4000, finish);
  if (!scenario.withoutClient) await stage.startWriting();

  let run = await stage.run(command, inputs, scenario.allow);
  if (answer === 'installer-fails' && command === 'replace-online-member') {
    expect(run.said).toContain('INSTALLER_FAILED');
    expect(run.events.at(-1).durationMs).toBeLessThan(120_000);
    for (const [, advice] of run.said.matchAll(/cmsh -c "([^"]*)"/g)) {
      await cluster.cmsh(advice);
      await stage.settle();
    }
    run = await stage.run(command, inputs, scenario.allow);
  }
  expect(run.said, run.said).toBe('');
  expect(run.exitCode).toBe(0);

  const atEnd = processesIn(cluster);
  expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(scenario.voters);
  await stage.settle();
  expect(processesIn(cluster), 'BCM restarts nothing after the run').toEqual(atEnd);
  expect(await memberNodes(stage, scenario.voters[0])).toEqual(scenario.voters);
  expect(await stage.configured()).toEqual({ members: scenario.voters, learners: [] });
  if (!scenario.withoutClient) expect(await stage.checkWrites()).toMatchObject({ lost: 0, hashesEqual: true });
}

describe('whichever way BCM behaves', () => {
  for (const cell of sweepSize({ ci: SAMPLE, wide: MATRIX, exhaustive: MATRIX }))
    test(`${cell.command} does its job under BCM ${cell.bcm} with ${cell.answer}`, () =>
      cell.command === 'status' ? expectHealthyStatus(cell) : expectJobDone(cell));
});
