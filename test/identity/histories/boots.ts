// Under BCM, no boot deletes a write that nobody has given up, and following `status` leaves no node protected.
import { expect } from 'vitest';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, takeAway } from '../../../src/memory-cluster/events.ts';
import { randomFrom, shuffled } from '../../campaigns/random.ts';
import { addVoter } from '../../support/changes-by-hand.ts';
import { acceptOn } from '../../support/memory-cluster/record.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { destroyedWrites, servingClusters } from '../../support/whereabouts.ts';
import { errorsIn, followAdvice, type Step } from '../operator.ts';
import { deviceOf, hasRole, MISHAPS, type MishapName } from './mishaps.ts';
import { forceNewCluster, keepersOf, restoreAlone, restoreByHand, SURVIVOR, writeTo } from './scenes.ts';

const OTHERS = ['node002', 'node003'];
const NODES = [SURVIVOR, ...OTHERS];
const MOST_BOOTS = 3;

const VARIANTS = {
  /** With `none`, the administrator leaves the recovery to `status`. */
  recovery: ['none', 'forced', 'restored', 'forced and then off', 'restored and then off', 'restored alone'],
  /** When the administrator takes the old members out of the overlay, as in section 5.1 of the vendor's article. */
  roles: ['kept', 'taken before the recovery', 'taken after the recovery'],
  /** After a change of hardware, BCM makes a FULL install of a boot, whatever the install mode is. */
  boots: ['ordinary', 'turn FULL'],
  keeps: ['old', 'new'],
  /** What else happens between the commands. */
  mishap: ['no mishap', ...(Object.keys(MISHAPS) as MishapName[]), 'any mishap'],
  /** Decides which node boots between which commands, and when a mishap occurs. */
  seed: [1, 2, 3],
} as const;

export type BootScene = { readonly [Key in keyof typeof VARIANTS]: (typeof VARIANTS)[Key][number] };

function isDistinct({ recovery, roles, boots, mishap, seed }: BootScene): boolean {
  if (mishap !== 'no mishap' && (boots === 'turn FULL' || seed > 2)) return false;
  // The old members can only return as a majority, or run their own restore, while they have the role.
  if (recovery.endsWith('then off') || recovery === 'restored alone') return roles === 'kept';
  return recovery !== 'none' || roles !== 'taken after the recovery';
}

export function bootScenes(): readonly BootScene[] {
  let scenes = [{}];
  for (const [key, values] of Object.entries(VARIANTS))
    scenes = scenes.flatMap(scene => values.map(value => ({ ...scene, [key]: value })));
  return scenes.filter(isDistinct);
}

/** Returns three voters that `status` has seen. If they are grown by hand, it has seen only the first, and a run the others. */
async function knownCluster(isGrownByHand: boolean): Promise<MemoryCluster> {
  const cluster = await memoryCluster({ voters: isGrownByHand ? 1 : 3, version: '3.4.23' });
  writeTo(cluster, SURVIVOR, 5);
  await statusOn(cluster);
  if (!isGrownByHand) return cluster;
  for (const node of OTHERS) await addVoter(cluster, node);
  expect((await runOn(cluster, 'snapshot')).outcome).toBe('done');
  return cluster;
}

/** Stages an outage in which node001 has missed the last writes, and the recovery. No node is a data node. */
export async function stageRecovery({ recovery, roles, mishap }: Partial<BootScene>) {
  const cluster = await knownCluster(mishap === 'members change by hand');
  const takeRoles = async (): Promise<void> => {
    for (const node of OTHERS) await cluster.platform.retire(cluster, cluster.machine(node));
    await cluster.pass(60);
  };
  for (const node of NODES) await cluster.cmsh(`device; use ${node}; set datanode no; commit`);
  await cluster.pass(60);
  const { database } = leadingServer(cluster).data;
  if (recovery === 'restored alone') {
    await restoreAlone(cluster, database, NODES);
    return cluster;
  }

  cluster.machine(SURVIVOR).stop();
  writeTo(cluster, 'node003', 4);
  takeAway(cluster, ...OTHERS);
  cluster.machine(SURVIVOR).start();
  await cluster.pass(60);
  if (roles === 'taken before the recovery') await takeRoles();
  if (recovery === 'none') return cluster;

  if (recovery.startsWith('forced')) forceNewCluster(cluster, SURVIVOR);
  else restoreByHand(cluster, database, { nodes: [SURVIVOR] });
  await cluster.pass(60);
  if (roles === 'taken after the recovery') await takeRoles();
  writeTo(cluster, SURVIVOR, 3);
  if (!recovery.endsWith('then off')) return cluster;

  await statusOn(cluster);
  takeAway(cluster, SURVIVOR);
  bringBack(cluster, ...OTHERS);
  await cluster.pass(120);
  writeTo(cluster, 'node002', 1);
  return cluster;
}

/** The administrator refuses a FULL install if the installer asks, and then boots the node without a check. */
export async function boot(cluster: MemoryCluster, node: string, turnsFull = false): Promise<void> {
  if (turnsFull) deviceOf(cluster, node).nextinstallmode = 'FULL';
  takeAway(cluster, node);
  await cluster.pass(10);
  bringBack(cluster, node);
  await cluster.pass(60);
  if (cluster.bcm.state.boots[node]?.installer === 'waiting') {
    await cluster.cmsh(`device; installerinteractions -w -n ${node} --deny`);
    await cluster.pass(10);
    await cluster.cmsh(`device; use ${node}; set nextinstallmode SKIP; commit; reboot`);
  }
  await cluster.pass(120);
}

const isOpen = ({ kind }: StatusReport['causes'][number]): boolean => kind !== 'backup-missing';

export async function survivesEveryBoot(scene: BootScene): Promise<void> {
  const cluster = await stageRecovery(scene);
  const random = randomFrom(scene.seed);
  const story: string[] = [];
  const told = (): string => story.join('\n');
  const boots = new Map(NODES.map(node => [node, 0]));
  let isRecordLost = false;

  async function bootOnce(node: string): Promise<void> {
    // Only the mark stands between a FULL install and the disk, and quorate sets that when it takes the role.
    const turnsFull = scene.boots === 'turn FULL' && !hasRole(cluster, node);
    story.push(`${node} boots${turnsFull ? ', which turns FULL' : ''}`);
    boots.set(node, boots.get(node) + 1);
    await boot(cluster, node, turnsFull);
    expect(destroyedWrites(cluster), told()).toEqual([]);
  }

  async function haveMishap(): Promise<void> {
    if (scene.mishap === 'no mishap') return;
    const names = scene.mishap === 'any mishap' ? shuffled(Object.keys(MISHAPS), random).slice(0, 2) : [scene.mishap];
    for (const name of names) {
      // Each loss of the record rightly has `status` ask for the choice again.
      if (name === 'the record is lost' && isRecordLost) continue;
      const happened = await MISHAPS[name](cluster, random);
      if (happened !== undefined) story.push(happened);
      isRecordLost ||= name === 'the record is lost';
    }
  }

  async function afterStep({ typed, run }: Step): Promise<void> {
    story.push(`typed: ${typed} ${run?.outcome ?? ''} ${run?.error?.message ?? ''}`);
    expect(destroyedWrites(cluster), told()).toEqual([]);
    if (random() < 0.5) await haveMishap();
    const node = NODES[Math.floor(random() * NODES.length * 2)];
    if (node === undefined || boots.get(node) >= MOST_BOOTS - 1) return;
    const goesOffAgain = !cluster.machine(node).isOn && random() < 0.5;
    await bootOnce(node);
    if (goesOffAgain) takeAway(cluster, node);
    await cluster.pass(60);
  }

  async function followToTheEnd(): Promise<StatusReport> {
    const onReport = ({ advice }: StatusReport) => story.push(`status: ${advice.reason}`);
    for (let choices = 0; choices <= MOST_BOOTS; choices += 1) {
      const { report, isCircle } = await followAdvice(cluster, afterStep, { isOpen, onReport, givesUpNodes: true });
      expect(isCircle, told()).toBe(false);
      const keepers = keepersOf(report);
      if (keepers.length === 0 && !report.causes.some(({ kind }) => kind === 'cluster-reset')) return report;
      const keeper = keepers.find(node => (node === SURVIVOR) === (scene.keeps === 'new')) ?? keepers[0];
      story.push(`typed: quorate status --accept ${keeper ?? ''}`);
      await acceptOn(cluster, keeper);
    }
    throw new Error(`status keeps asking for a choice:\n${told()}`);
  }

  await followToTheEnd();
  await haveMishap();
  await followToTheEnd();
  for (const node of NODES.filter(one => !cluster.machine(one).isOn))
    while (boots.get(node) < MOST_BOOTS) {
      await bootOnce(node);
      await haveMishap();
    }
  const report = await followToTheEnd();
  expect(errorsIn(report), told()).toEqual([]);
  expect(servingClusters(cluster), told()).toHaveLength(1);
  const modes = NODES.map(node => deviceOf(cluster, node)).map(one => one.installmode + one.nextinstallmode);
  // Without the record, a protection cannot be told from the site's own NOSYNC, so it stays.
  if (!isRecordLost) expect(modes, told()).toEqual(['', '', '']);
  for (const node of NODES) await bootOnce(node);
}
