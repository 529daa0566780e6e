// One trial of a scenario: its run is interrupted, the world may change, and the run is resumed with --yes. All follows from the seed.
import { expect } from 'vitest';
import type { PlatformName } from '../../src/core/cluster.ts';
import { LOCK_TTL_S } from '../../src/etcd/client/lock/key.ts';
import type { MemoryCluster } from '../../src/memory-cluster/cluster.ts';
import { EtcdError } from '../../src/memory-cluster/database.ts';
import type { AtMoment, Moment } from '../../src/memory-cluster/process.ts';
import { pick, randomFrom } from '../campaigns/random.ts';
import { losses, votersOn } from '../support/losses.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { type Disturbance, disturbances } from './disturbances.ts';
import { assetsOf, endStateOf } from './judge.ts';
import { healthyAtEnd, type Scenario, titleOf } from './scenario.ts';
import { staged } from './staged.ts';

/** Longer than BCM takes to act on a commit. */
const SETTLE_S = 90;
/**
 * The resume comes at once, while BCM still acts, or after the lock has expired and the snapshot is too old for the
 * guard.
 */
const PAUSES_S = [0, 0, 5, 30, 700];

/** The run of a scenario that nothing interrupts. */
export interface Uninterrupted {
  readonly platform: PlatformName;
  readonly end: object;
  /** The moments at which it can be interrupted, by their numbers. */
  readonly moments: readonly number[];
  /** The moments directly before and after a change. */
  readonly nearChanges: readonly number[];
}

export async function uninterrupted(scenario: Scenario, platform: PlatformName): Promise<Uninterrupted> {
  const { cluster, inputs } = await staged(scenario, platform);
  const seen: Moment[] = [];
  const at = withClient(scenario, cluster, moment => void seen.push(moment));
  const run = await runOn(cluster, scenario.playbook, inputs, { allow: scenario.allow ?? [], at });
  expect(run.error, run.error?.message).toBeUndefined();
  await cluster.pass(SETTLE_S);
  const { keys, voters } = assetsOf(cluster);
  expect([...voters.values()]).toEqual(healthyAtEnd(scenario));
  expect(keys).toEqual(cluster.acknowledged);
  const numbers = [...seen.keys()].slice(
    0,
    seen.findIndex(moment => 'event' in moment && moment.event.type === 'run-ended'),
  );
  const nearChanges = numbers.filter(number => isNearChange(seen[number]));
  return {
    platform,
    end: endStateOf(cluster),
    moments: numbers,
    nearChanges: nearChanges.length > 0 ? nearChanges : numbers,
  };
}

function isNearChange(moment: Moment | undefined): boolean {
  if (!moment) return false;
  if ('job' in moment) return moment.job.id.includes('.do-');
  const { event } = moment;
  return event.type === 'changing' || (event.type === 'ended' && event.status === 'changed');
}

/** A client writes before each change, except during a restore, which discards such writes as it was asked to. */
function withClient({ playbook }: Scenario, cluster: MemoryCluster, at: AtMoment): AtMoment {
  return moment => {
    if (playbook !== 'restore-cluster' && 'event' in moment && moment.event.type === 'changing') cluster.write();
    return at(moment);
  };
}

export async function trial(scenario: Scenario, reference: Uninterrupted, seed: number): Promise<void> {
  const random = randomFrom(
    [...titleOf(scenario)].reduce((hash, letter) => Math.imul(hash, 31) + letter.charCodeAt(0), seed),
  );
  const { cluster, inputs } = await staged(scenario, reference.platform);
  const begun = assetsOf(cluster);
  const story: string[] = [];

  const number = pick(random() < 0.7 ? reference.nearChanges : reference.moments, random);
  const at = withClient(scenario, cluster, interruption(number, random() < 0.8 ? 'kill' : 'stop', story));
  const first = await runOn(cluster, scenario.playbook, inputs, { allow: scenario.allow ?? [], at });
  await cluster.pass(pick(PAUSES_S, random));
  const isDisturbed = await disturb(cluster, seed, random, story);

  const before = assetsOf(cluster);
  let allow: readonly string[] = [];
  let last = first;
  while (last.outcome !== 'done' && (last === first || last.outcome === 'killed')) {
    if (!isDisturbed && cannotTellItsOwnDoing(last, last === first)) allow = scenario.allow ?? [];
    story.push('resume');
    const again = random() < 0.2 ? interruption(Math.floor(random() * 300), 'kill', story) : () => undefined;
    last = await last.resume({ allow, at: withClient(scenario, cluster, again) });
  }
  // A process that is killed after the end of its run leaves its lock to expire.
  await cluster.pass(story.at(-1)?.startsWith('kill') ? LOCK_TTL_S + 10 : SETTLE_S);
  const told = [...story, `it ended ${last.outcome}`, last.error?.message ?? []].flat().join('; ');
  const after = assetsOf(cluster);

  expect(last.outcome, told).not.toBe('defect');
  if (isDisturbed) {
    expect(losses(before, after, votersOn(begun, scenario.takes ?? [])), told).toBe('');
  } else {
    expect(last.outcome, told).toBe('done');
    expect(endStateOf(cluster), told).toEqual(reference.end);
    expect(after.keys, told).toEqual(cluster.acknowledged);
  }
}

/**
 * In these cases a resume cannot know that nothing has changed, and asks for the run's --allow again: the run never saw
 * the cluster, or it has written its lock, which raises the revision, and the journal does not show that yet.
 */
function cannotTellItsOwnDoing({ events, commands }: MemoryRun, isFirst: boolean): boolean {
  const has = (wanted: string): boolean => events.some(({ type }) => type === wanted);
  return (isFirst && !has('seen')) || (commands.some(command => command.includes(' txn ')) && !has('planned-changes'));
}

function interruption(number: number, how: 'kill' | 'stop', story: string[]): AtMoment {
  let left = number;
  let task = '';
  return moment => {
    if ('event' in moment && 'where' in moment.event) task = moment.event.where.name;
    left -= 1;
    if (left !== -1) return undefined;
    const what = 'event' in moment ? moment.event.type : `${moment.job.argv[0]} on ${moment.host}`;
    story.push(`${how} after ${what} (“${task}”)`);
    return how;
  };
}

/** Consecutive seeds give no disturbance and then each in turn, some with a second one. Returns whether the world has changed. */
async function disturb(cluster: MemoryCluster, seed: number, random: () => number, story: string[]): Promise<boolean> {
  const turn = seed % (disturbances.length + 1);
  if (turn === 0) return false;
  const possible = (among: readonly Disturbance[]): readonly Disturbance[] =>
    among.filter(one => one.nodes(cluster).length > 0);
  const inTurn = possible(disturbances.slice(turn - 1, turn));
  const rounds = random() < 0.3 ? [inTurn, []] : [inTurn];
  let isDisturbed = false;
  for (const preferred of rounds) {
    const candidates = preferred.length > 0 ? preferred : possible(disturbances);
    if (candidates.length === 0) break;
    const { name, nodes, happen } = pick(candidates, random);
    story.push(
      await happen(cluster, nodes(cluster), random).catch((error: unknown) => {
        if (error instanceof EtcdError) return `${name}, in vain (${error.message})`;
        throw error;
      }),
    );
    if (random() < 0.5 && cluster.write()) story.push('a client wrote');
    await cluster.pass(SETTLE_S);
    isDisturbed = true;
  }
  return isDisturbed;
}
