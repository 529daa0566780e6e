// Whoever types each next command of `status` loses no acknowledged write, unless they have chosen that on a screen that
// said so.
import { expect } from 'vitest';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, takeAway } from '../../../src/memory-cluster/events.ts';
import { acceptOn } from '../../support/memory-cluster/record.ts';
import { destroyedWrites, servingClusters } from '../../support/whereabouts.ts';
import { errorsIn, followAdvice, type Step } from '../operator.ts';
import { type Scene, type Side, stageScene } from './scenes.ts';

const SETTLED = ['voters-few', 'removed-member-runs', 'outside-overlay'];
const isOpen = ({ severity, kind }): boolean => severity === 'error' || SETTLED.includes(kind);

const keepersOf = ({ causes }: StatusReport): readonly string[] =>
  [...JSON.stringify(causes).matchAll(/quorate status --accept (node\d+)/g)].map(([, node]) => node);

/** What the first line says of the clients must be what they experience. */
function expectTrueImpact(cluster: MemoryCluster, { impact }: StatusReport, story: string): void {
  const serving = servingClusters(cluster);
  if (serving.length > 0) expect(impact.text, story).not.toContain('neither read nor write');
  else expect(impact.service, story).not.toBe('read-write');
  if (serving.length > 1) expect(impact.text, story).toContain('histor');
}

const isUntouched = (cluster: MemoryCluster, { nodes }: Side): string =>
  nodes.map(node => cluster.machine(node).data?.log.memberId).join();

export async function keepsEveryWrite(scene: Scene): Promise<void> {
  const { cluster, ...sides } = await stageScene(scene);
  const story: string[] = [];
  const told = (): string => story.join('\n');
  const afterStep = ({ typed, run }: Step): void => {
    story.push(`typed: ${typed} ${run?.outcome ?? ''} ${run?.error?.message ?? ''}`);
    expect(destroyedWrites(cluster), told()).toEqual([]);
    expect(run?.outcome ?? 'done', told()).toBe('done');
  };
  const onReport = (report: StatusReport): void => {
    story.push(`status: ${report.impact.text} | ${report.advice.reason}`);
    expectTrueImpact(cluster, report, told());
  };
  const follow = () => followAdvice(cluster, afterStep, { isOpen, onReport });
  const stateOfSides = () => [
    servingClusters(cluster),
    isUntouched(cluster, sides.old),
    isUntouched(cluster, sides.new),
  ];

  const before = stateOfSides();
  let { report, isCircle } = await follow();
  const isChoice = sides.old.nodes.some(node => keepersOf(report).includes(node));
  let givenUp = scene.past === 'accepted' ? sides.old.ownKeys : [];
  if (isChoice) {
    expect(scene.writers, told()).toBe('both');
    expect(scene.past, told()).not.toBe('accepted');
    expect(stateOfSides(), told()).toEqual(before);
    const [kept, other] = scene.keeps === 'old' ? [sides.old, sides.new] : [sides.new, sides.old];
    givenUp = other.ownKeys;
    expect(JSON.stringify(report.causes), told()).toContain(givenUp.at(-1));
    const keeper = keepersOf(report).find(node => kept.nodes.includes(node));
    story.push(`typed: quorate status --accept ${keeper}`);
    await acceptOn(cluster, keeper);
    ({ report, isCircle } = await follow());
  }
  expect(isCircle, told()).toBe(false);
  expect(errorsIn(report), told()).toEqual([]);
  const [serving, ...others] = servingClusters(cluster);
  expect(others, told()).toEqual([]);
  expect(serving?.missing ?? 'no cluster serves', told()).toEqual(givenUp);

  // Even the writes that were given up outlast a boot, at which BCM deletes what was moved aside.
  const running = cluster.nodes.filter(({ isOn, folder }) => isOn && folder === undefined).map(({ name }) => name);
  takeAway(cluster, ...running);
  bringBack(cluster, ...running);
  await cluster.pass(120);
  expect(destroyedWrites(cluster), told()).toEqual([]);
}
