// Whoever types each next command of `status` loses no acknowledged write, unless they have chosen that on a screen that
// said so.
import { expect } from 'vitest';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, takeAway } from '../../../src/memory-cluster/events.ts';
import { acceptOn } from '../../support/memory-cluster/record.ts';
import { type Copy, copiesIn, destroyedWrites, servingClusters } from '../../support/whereabouts.ts';
import { errorsIn, followAdvice, type Step } from '../operator.ts';
import { keepersOf, REVOKED_KEY, type Scene, type Side, SURVIVOR, stageScene } from './scenes.ts';

const SETTLED = ['voters-few', 'removed-member-runs', 'outside-overlay'];
const isOpen = ({ severity, kind }): boolean => severity === 'error' || SETTLED.includes(kind);

/** What the first line says of the clients must be what they experience. */
function expectTrueImpact(cluster: MemoryCluster, { impact }: StatusReport, story: string): void {
  const serving = servingClusters(cluster);
  if (serving.length > 0) expect(impact.text, story).not.toContain('clients can neither read nor write');
  else expect(impact.service, story).not.toBe('read-write');
  if (serving.length > 1) expect(impact.text, story).toContain('histor');
}

const hasDeletion = ({ database }: Copy): boolean => !database.keys.has(REVOKED_KEY);

const isUntouched = (cluster: MemoryCluster, { nodes }: Side): string =>
  nodes.map(node => cluster.machine(node).data?.log.memberId).join();

export async function keepsEveryWrite(scene: Scene): Promise<void> {
  const { cluster, returning, ...sides } = await stageScene(scene);
  const story: string[] = [];
  const told = (): string => story.join('\n');
  // Nodes change sides when they are added again, so the new side is known by the member that it began with.
  const memberOn = (node: string) => cluster.machine(node).data.log.memberId;
  const survivorId = memberOn(SURVIVOR);
  const write = (): void => {
    for (const { nodes } of scene.clients === 'busy' ? servingClusters(cluster) : []) {
      const side = nodes.map(memberOn).includes(survivorId) ? sides.new : sides.old;
      if (cluster.write(nodes[0])) side.ownKeys.push(cluster.acknowledged.at(-1));
    }
  };
  const afterStep = ({ typed, run }: Step): void => {
    story.push(`typed: ${typed} ${run?.outcome ?? ''} ${run?.error?.message ?? ''}`);
    expect(destroyedWrites(cluster), told()).toEqual([]);
    expect(run?.outcome ?? 'done', told()).toBe('done');
    write();
  };
  const onReport = (report: StatusReport): void => {
    story.push(`status: ${report.impact.text} | ${report.advice.reason}`);
    expectTrueImpact(cluster, report, told());
    write();
  };
  const givesUpNodes = scene.old === 'off';
  const follow = () => followAdvice(cluster, afterStep, { isOpen, onReport, givesUpNodes });
  const stateOfSides = () => [
    servingClusters(cluster).map(({ nodes }) => nodes),
    isUntouched(cluster, sides.old),
    isUntouched(cluster, sides.new),
  ];

  let givenUp = scene.past === 'accepted' ? sides.old : undefined;
  if (scene.old === 'off') {
    const { report } = await follow();
    if (report.causes[0]?.kind === 'cluster-reset') {
      story.push('typed: quorate status --accept');
      await acceptOn(cluster);
      givenUp = sides.old;
      await follow();
    }
    story.push(`${returning.join(', ')} boot`);
    bringBack(cluster, ...returning);
    await cluster.pass(120);
    expect(destroyedWrites(cluster), told()).toEqual([]);
  }

  const before = stateOfSides();
  let { report, isCircle } = await follow();
  if (sides.old.nodes.some(node => keepersOf(report).includes(node))) {
    expect(givenUp, told()).toBeUndefined();
    expect(stateOfSides(), told()).toEqual(before);
    givenUp = scene.keeps === 'old' ? sides.new : sides.old;
    const isLastWriteKnown = scene.compacted === 'neither' && scene.clients === 'idle' && !givesUpNodes;
    if (isLastWriteKnown) expect(JSON.stringify(report.causes), told()).toContain(givenUp.ownKeys.at(-1) ?? 'no write');
    const keeper = keepersOf(report).find(node => sides.old.nodes.includes(node) === (scene.keeps === 'old'));
    story.push(`typed: quorate status --accept ${keeper}`);
    await acceptOn(cluster, keeper);
    write();
    ({ report, isCircle } = await follow());
  }
  expect(isCircle, told()).toBe(false);
  expect(errorsIn(report), told()).toEqual([]);
  const [serving, ...others] = servingClusters(cluster);
  expect(others, told()).toEqual([]);
  expect(serving?.missing ?? 'no cluster serves', told()).toEqual(givenUp?.ownKeys ?? []);
  const hasRevokedKey = cluster.machine(serving.nodes[0]).data.database.keys.has(REVOKED_KEY);
  // One old member beside an extended cluster looks like one that a quorum has removed, if a compaction hides its last
  // change. Its data are kept all the same.
  const looksRemoved = !givenUp && returning.length < sides.old.nodes.length && hasRevokedKey;
  if (looksRemoved) expect(copiesIn(cluster).filter(hasDeletion), told()).not.toEqual([]);
  else expect(hasRevokedKey, told()).toBe(scene.compacted === 'old' && givenUp === sides.old);

  // Even the writes that were given up outlast a boot, at which BCM deletes what was moved aside.
  const running = cluster.nodes.filter(({ isOn, folder }) => isOn && folder === undefined).map(({ name }) => name);
  takeAway(cluster, ...running);
  bringBack(cluster, ...running);
  await cluster.pass(120);
  expect(destroyedWrites(cluster), told()).toEqual([]);
}
