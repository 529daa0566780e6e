// Every shipped playbook that changes something is interrupted anywhere on the in-memory cluster, and resumed with --yes. If the world
// has changed in between, the resume costs no acknowledged write and no healthy voter but those that the command named; if not, it ends
// as an uninterrupted run does. Each platform gets two seeds, or all of QUORATE_SEEDS. CI runs the first seed on one platform of
// each scenario, and `npm run sweeps` the rest.
//
//   QUORATE_SEEDS=0-599 npm run slow -- test/playbooks/resume -t 'restore-cluster.*systemd'
import { beforeAll, describe, test } from 'vitest';
import { PLATFORM_NAMES } from '../../src/core/cluster.ts';
import { exhaustive, isWideSweep, shareOf } from '../support/sweeps.ts';
import { type Scenario, titleOf } from './scenario.ts';
import { usualScenarios } from './scenarios.ts';
import { runsOn } from './staged.ts';
import { trial, type Uninterrupted, uninterrupted } from './trial.ts';

const given = process.env.QUORATE_SEEDS;

/** Six consecutive seeds have each disturbance once, and once none. */
const TURNS = 6;

/** A restore with hosts that can return can lose the most. */
const defaultSeeds = ({ variant }: Scenario): string => (variant === 'with two nodes cut off' ? '0-17' : '0-5');

/** One seed, or a range. */
function seedsIn(text: string): readonly number[] {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (from === undefined || Number(to) < Number(from))
    throw new Error(`QUORATE_SEEDS must be like 17 or 0-599, not ${text}`);
  return Array.from({ length: Number(to) - Number(from) + 1 }, (_, i) => Number(from) + i);
}

for (const [row, scenario] of usualScenarios.filter(({ end }) => end === undefined).entries()) {
  const platforms = PLATFORM_NAMES.filter(platform => runsOn(scenario, platform));
  // The platform changes after six rows, so that each one meets every disturbance.
  const withFirstSeed = shareOf(platforms, { every: platforms.length, turn: Math.floor(row / TURNS) });
  for (const [turn, platform] of platforms.entries()) {
    const firstTurn = (row + turn) % TURNS;
    const secondTurn = (firstTurn + platforms.length) % TURNS;
    const isDue = (seed: number): boolean =>
      (withFirstSeed.includes(platform) && seed % TURNS === firstTurn) || (isWideSweep && seed % TURNS === secondTurn);
    const seeds = seedsIn(given ?? defaultSeeds(scenario)).filter(
      seed => exhaustive || given !== undefined || isDue(seed),
    );
    if (seeds.length === 0) continue;

    describe(`${titleOf(scenario)} on ${platform}`, () => {
      let reference: Uninterrupted;
      beforeAll(async () => {
        reference = await uninterrupted(scenario, platform);
      });
      test.each(seeds)('seed %i', seed => trial(scenario, reference, seed));
    });
  }
}
