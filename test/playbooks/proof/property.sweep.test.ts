// Draws a playbook and a disturbance at one of its steps, and judges the run from the in-memory cluster's own state.
// QUORATE_SEED draws other cases.

import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { PlatformName } from '../../../src/core/cluster.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { AtMoment } from '../../../src/memory-cluster/process.ts';
import { flagsOf } from '../../../src/memory-cluster/settings.ts';
import { MACHINES } from '../../../src/stage/stage.ts';
import { type Inputs, type MemoryRun, runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { heal } from '../../support/stage/heal.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { pathOf, read } from '../maintenance/certificate-site.ts';
import { said, watch } from '../maintenance/watch.ts';
import { EFFECTS, type HiddenEffects, tunePlaybook, withHiddenEffects } from './hidden-effects.ts';

const MEMBERS = ['node001', 'node002', 'node003'];

interface Scene {
  readonly cluster: MemoryCluster;
  readonly effects: HiddenEffects;
  /** The nodes on which etcd has started since the run began. */
  readonly starts: readonly string[];
}

interface Job {
  readonly playbook: string;
  readonly inputs?: Inputs;
  readonly platforms?: readonly PlatformName[];
  /** True if a failed run must leave all members alike. */
  readonly isAllOrNothing?: boolean;
  prepare?(cluster: MemoryCluster): Promise<void>;
  isDoneOn(node: string, scene: Scene): boolean;
}

const hasFlag =
  (flag: string) =>
  (node: string, { cluster }: Scene) => {
    const { etcdLaunch, disk } = cluster.machine(node);
    return flagsOf(etcdLaunch, disk).has(flag);
  };

const SHIPPED: readonly Job[] = [
  {
    playbook: 'set-options',
    inputs: { options: { 'max-wals': 9 } },
    isAllOrNothing: true,
    isDoneOn: hasFlag('max-wals'),
  },
  {
    playbook: 'raise-quota',
    isAllOrNothing: true,
    isDoneOn: (node, { cluster }) => cluster.machine(node).server?.settings.quotaBytes === 2 ** 33,
  },
  {
    playbook: 'rotate-authority',
    inputs: { trust_only: true },
    platforms: ['systemd', 'kubeadm'],
    isAllOrNothing: true,
    isDoneOn: (node, { cluster }) => read(cluster, node, pathOf(cluster, node, 'trusted-ca-file')).length === 2,
  },
  { playbook: 'rolling-restart', isDoneOn: (node, { starts }) => starts.includes(node) },
  {
    playbook: 'defragment',
    prepare: async cluster => {
      await stageOn(cluster).fillHistory();
      await runOn(cluster, 'compact');
    },
    isDoneOn: (node, { cluster }) => (cluster.machine(node).server?.data.database.fileBytes ?? Infinity) < 5 * 2 ** 20,
  },
];

const OF_USERS = EFFECTS.flatMap(effect =>
  [false, true].map(
    (hasUndo): Job => ({
      playbook: tunePlaybook(effect, hasUndo),
      isAllOrNothing: hasUndo,
      isDoneOn: (node, { effects }) => effects.inForce.has(node),
    }),
  ),
);

/**
 * - `start fails`: the next start of etcd on the victim fails, once.
 * - `voter dies`: the victim is cut off, so that guards refuse or tasks can't reach it.
 */
const DISTURBANCES = ['none', 'start fails', 'voter dies', 'signal', 'kill and resume', 'kill and undo'] as const;

interface Case {
  readonly platform: PlatformName;
  readonly job: Job;
  readonly disturbance: (typeof DISTURBANCES)[number];
  /** The number of starts and ends of changes after which the disturbance comes. */
  readonly step: number;
  readonly victim: string;
}

function disturb({ disturbance, step, victim }: Case, cluster: MemoryCluster): AtMoment {
  const machine = cluster.machine(victim);
  let left = step;
  return moment => {
    const event = 'event' in moment ? moment.event : undefined;
    if (event?.type !== 'changing' && !(event?.type === 'ended' && event.status === 'changed')) return undefined;
    if (left-- !== 0) return undefined;
    if (disturbance === 'voter dies') machine.setCut(true);
    if (disturbance === 'start fails') {
      const start = machine.start.bind(machine);
      machine.start = unit => {
        machine.isFull = unit === undefined || unit === machine.etcdUnit;
        start(unit);
        if (machine.isFull) Reflect.deleteProperty(machine, 'start');
        machine.isFull = false;
      };
    }
    if (disturbance === 'signal') return 'stop';
    return disturbance.startsWith('kill') ? 'kill' : undefined;
  };
}

/** The members that are down or under a harmful effect, except one that the test has cut off. */
function harmedIn({ cluster, effects }: Scene): readonly string[] {
  const isHarmed = (node: string) =>
    !cluster.machine(node).server || (effects.inForce.get(node) ?? 'harmless') !== 'harmless';
  return MEMBERS.filter(node => isHarmed(node) && !cluster.machine(node).isCut);
}

/** Types the last command that a run has printed, or after a kill one of the two that `status` offers. */
async function typeNext(run: MemoryRun, { disturbance, job }: Case): Promise<MemoryRun | undefined> {
  const printed = run.events.findLast(event => event.type === 'run-ended')?.next.at(-1) ?? '';
  const canUndo = run.events.some(event => event.type === 'undo');
  if (run.outcome === 'killed') return await run.resume({ undoes: canUndo && disturbance === 'kill and undo' });
  if (printed.startsWith('quorate undo')) return await run.resume({ undoes: true });
  return printed.startsWith('quorate resume') && SHIPPED.includes(job) ? await run.resume() : undefined;
}

async function judge(drawn: Case): Promise<void> {
  const { platform, job, victim } = drawn;
  fc.pre(job.platforms?.includes(platform) ?? true);
  const cluster = await memoryCluster({ platform, voters: 3 });
  await job.prepare?.(cluster);
  const watched = watch(cluster);
  const scene = { cluster, effects: withHiddenEffects(cluster), starts: watched.starts };
  const disturbed = disturb(drawn, cluster);
  const at: AtMoment = moment => watched.at(moment) ?? disturbed(moment);
  const doneOn = () => MEMBERS.filter(node => job.isDoneOn(node, scene));

  const run = await runOn(cluster, job.playbook, job.inputs, { at });
  if (run.outcome === 'done') expect([doneOn(), harmedIn(scene)], 'exit code 0').toEqual([MEMBERS, []]);
  expect(run.outcome).not.toBe('defect');
  expect(harmedIn(scene).length, `harmed members after: ${said(run)}`).toBeLessThanOrEqual(1);

  // A person repairs what quorate cannot: the network, and the effect of a script that has no undo.
  cluster.machine(victim).setCut(false);
  Reflect.deleteProperty(cluster.machine(victim), 'start');
  if (!job.isAllOrNothing) for (const node of harmedIn(scene)) scene.effects.revert(node);
  await cluster.pass(30);
  const stage = stageOn(cluster);
  // A run that has printed `quorate status` first is continued only after its advice.
  if (run.outcome !== 'killed' && run.outcome !== 'interrupted') await healMembers(stage, scene);
  const last = (await typeNext(run, drawn)) ?? run;
  if (!job.isAllOrNothing) for (const node of harmedIn(scene)) scene.effects.revert(node);
  await healMembers(stage, scene);
  expect(harmedIn(scene), `harmed members in the end: ${said(last)}`).toEqual([]);
  const isLeftOpen = last.outcome === 'interrupted';
  if (job.isAllOrNothing && !isLeftOpen)
    expect([[], MEMBERS], `members that are alike: ${said(last)}`).toContainEqual(doneOn());
}

async function healMembers(stage: ReturnType<typeof stageOn>, { cluster }: Scene): Promise<void> {
  if (cluster.healthyVoters.length < MEMBERS.length)
    await heal(stage).catch(error => expect(cluster.healthyVoters, String(error)).toHaveLength(3));
}

const cases = fc.record({
  platform: fc.constantFrom(...MACHINES),
  job: fc.oneof(fc.constantFrom(...SHIPPED), fc.constantFrom(...OF_USERS)),
  disturbance: fc.constantFrom(...DISTURBANCES),
  step: fc.nat(11),
  victim: fc.constantFrom(...MEMBERS),
});

test('exit code 0 means that the goal holds, any other run harms at most one member, and the advice leads to health', {
  timeout: 1_200_000,
}, async () => {
  const seed = Number(process.env.QUORATE_SEED ?? 71);
  const numRuns = sweepSize({ ci: 40, wide: 150, exhaustive: 600 });
  await fc.assert(fc.property(cases, judge), { seed, numRuns, endOnFailure: true });
});
