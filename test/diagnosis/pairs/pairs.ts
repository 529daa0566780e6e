// One or two faults of the catalogue strike the in-memory cluster, and the advice of `quorate status` is followed with the real
// playbooks. It must end in health, without a refusal or a circle, and with every acknowledged write that survived. `.ci/run` runs a sample of the
// pairs, and `npm run sweeps` all of them. QUORATE_SEED lets them strike other members.

import { expect, test } from 'vitest';
import { PLATFORM_NAMES, type PlatformName } from '../../../src/core/cluster.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import type { Database } from '../../../src/memory-cluster/database.ts';
import { nodesUpTo } from '../../../src/stage/stage.ts';
import { randomFrom, shuffled } from '../../campaigns/random.ts';
import { faults } from '../../faults/on-any-stage.ts';
import { strikesOn } from '../../faults/strikes-on.ts';
import { stageOn } from '../../support/memory-cluster/runs.ts';
import type { Stage } from '../../support/stage/stage.ts';
import { expectHealth, healAfter, healsAlone, type Strike, strikeIfPossible } from '../../support/stage/trials.ts';
import { shareOf } from '../../support/sweeps.ts';
import { copiesIn, destroyedWrites } from '../../support/whereabouts.ts';
import { flawsOfPlans } from '../plan-rules.ts';

const SAMPLE = 4;
const seed = Number(process.env.QUORATE_SEED ?? 0);

interface Trial {
  readonly title: string;
  readonly voters: number;
  readonly strikes: readonly Strike<Stage>[];
}

const faultsOn = (platform: PlatformName) => Object.entries(faults).filter(([, fault]) => strikesOn(fault, platform));

/** The pairs from which no advice can bring a single member back. */
function isHopelessAlone(platform: PlatformName, names: readonly string[]): boolean {
  // Without shared storage, its snapshots are lost with its host.
  if (platform !== 'bcm' && names.includes('off for good')) return true;
  // The voter that is needed for a quorum cannot find the other one, whose URL cannot be corrected without a quorum.
  return names.includes('with a wrong peer URL') && names.includes('with a voter that never started');
}

/** The pairs that are tried besides the sample, because the advice has to take an unusual way. */
const ALWAYS_TRIED: Partial<Record<PlatformName, RegExp>> = {
  bcm: /^[135] voters: \w+ retired, \w+ (with a new disk|with a damaged log|off)$/,
  systemd:
    /^3 voters: \w+ over its quota, \w+ with a forgotten learner$|^1 voters: .* never started, \w+ with a full disk$/,
  kubeadm: /^1 voters: \w+ with a voter that never started, \w+ off$/,
};

/** Every pair with 1, 3 and 5 voters. The seed decides their order, and which members they strike. */
function trialsOn(platform: PlatformName): readonly Trial[] {
  const random = randomFrom(seed);
  const named = faultsOn(platform).filter(([, fault]) => !fault.isAlone);
  const pairs = named.flatMap((first, i) => named.slice(i).map(second => [first, second]));
  const trials = [1, 3, 5].flatMap(voters =>
    // The same fault twice needs two members.
    pairs
      .filter(([first, second]) => voters > 1 || first !== second)
      .filter(
        pair =>
          voters > 1 ||
          !isHopelessAlone(
            platform,
            pair.map(([name]) => name),
          ),
      )
      .map((pair): Trial => {
        const members = shuffled(nodesUpTo(voters), random);
        const strikes = pair.map(([name, fault], i) => ({ name, fault, node: members[i % voters] ?? '' }));
        const title = `${voters} voters: ${strikes.map(({ name, node }) => `${node} ${name}`).join(', ')}`;
        return { title, voters, strikes };
      }),
  );
  return shuffled(trials, random);
}

/** A cluster that has a snapshot, and later writes, and that `status` has seen. */
async function knownCluster(platform: PlatformName, voters: number): Promise<[MemoryCluster, Stage]> {
  const cluster = await memoryCluster({ voters, platform });
  const stage = stageOn(cluster);
  cluster.write();
  await stage.run('snapshot');
  cluster.write();
  await stage.status();
  return [cluster, stage];
}

/** The restore over a cluster that has begun empty gives up the writes to that cluster, and says so. */
const hasBegunEmpty = ({ keys }: Database, { acknowledged: [first] }: MemoryCluster): boolean => !keys.has(first);

/** Returns the acknowledged keys in any database or snapshot on a disk that can still be reached. */
function survivingKeys(cluster: MemoryCluster, stage: Stage, strikes: readonly Strike<Stage>[]): readonly string[] {
  const gone = strikes.filter(({ fault, node }) => fault.repair?.(stage, node).apply === 'never comes back');
  const copies = copiesIn(cluster).filter(({ host }) => !gone.some(({ node }) => node === host));
  const databases = copies.map(({ database }) => database).filter(database => !hasBegunEmpty(database, cluster));
  return cluster.acknowledged.filter(key => databases.some(({ keys }) => keys.has(key)));
}

/**
 * A client writes before each typed command. No such command may take the last copy of an acknowledged key. `kept` collects the
 * keys that the cluster must have in the end.
 */
function withWritesWatched(cluster: MemoryCluster, stage: Stage, kept: string[]): Stage {
  return {
    ...stage,
    async type(command) {
      const isOriginal = !cluster.healthyVoters.some(({ data }) => hasBegunEmpty(data.database, cluster));
      if (isOriginal && cluster.write()) kept.push(cluster.acknowledged.at(-1));
      const outcome = await stage.type(command);
      expect(
        kept.filter(key => destroyedWrites(cluster).includes(key)),
        command,
      ).toEqual([]);
      return outcome;
    },
  };
}

async function leadsToHealth(platform: PlatformName, { title, voters, strikes }: Trial): Promise<void> {
  const [cluster, stage] = await knownCluster(platform, voters);
  for (const strike of strikes) {
    if (!strike.fault.isEarly || cluster.healthyVoters.length > 0) await strikeIfPossible(stage, strike);
    await cluster.pass(5);
    cluster.write();
  }
  const surviving = [...survivingKeys(cluster, stage, strikes)];
  await cluster.pass(60);

  const status = async () => {
    const report = await stage.status();
    expect(flawsOfPlans(report)).toEqual([]);
    return report;
  };
  const { steps, failed } = await healAfter(withWritesWatched(cluster, { ...stage, status }, surviving), strikes);
  const story = steps.join('\n');
  // Damage shows only when etcd is started.
  const unexplained = failed.filter(({ command }) => !(command.includes('start-member') && title.includes('damaged')));
  expect(unexplained, `${story}\n${unexplained[0]?.said}`).toEqual([]);
  expect((await expectHealth(stage, story)).length, story).toBeGreaterThanOrEqual(3);
  const databases = cluster.healthyVoters.map(({ data }) => data.database);
  expect(
    surviving.filter(key => databases.some(({ keys }) => !keys.has(key))),
    story,
  ).toEqual([]);
  // A single voter has nobody to differ from.
  if (voters > 1)
    expect(
      databases.flatMap(({ flaw }) => flaw ?? []),
      story,
    ).toEqual([]);
  // A cluster that keeps its quorum is never restored.
  if (voters === 5 && !title.includes('never started')) expect(story).not.toContain('restore-cluster');
}

/** Declares the tests of a platform. Each platform has a file of its own, so that they can run side by side. */
export function testFaultsOn(platform: PlatformName, { allPairs }: { readonly allPairs: boolean }): void {
  const turn = PLATFORM_NAMES.indexOf(platform);
  for (const [name, fault] of shareOf(faultsOn(platform), { every: 3, turn }))
    test(`following the advice of status heals a member ${name}`, async () => {
      const [cluster, stage] = await knownCluster(platform, 3);
      await healsAlone(withWritesWatched(cluster, stage, [...cluster.acknowledged]), fault);
    });

  test('a single member beside a voter that never started is not said to have lost data', async () => {
    const [cluster, stage] = await knownCluster(platform, 1);
    await faults['with a voter that never started'].strike(stage, 'node001');
    await cluster.pass(60);
    const { causes } = await stage.status();
    expect(causes.filter(({ severity }) => severity === 'error')).toMatchObject([{ kind: 'voter-not-joined' }]);
  });

  const isTried = ({ title }: Trial, i: number): boolean =>
    allPairs || i < SAMPLE || ALWAYS_TRIED[platform]?.test(title) === true;
  for (const trial of trialsOn(platform).filter(isTried)) test(trial.title, () => leadsToHealth(platform, trial));
}
