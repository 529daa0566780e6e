// The last screen of a bad ending is complete and true, and its commands work and name their cost.
import { expect, test } from 'vitest';
import { sweepSize } from '../../support/sweeps.ts';
import { MIDWAY, OWN, type Trial, TYPED } from './endings.ts';
import { judgeScreen } from './judge.ts';

const every = sweepSize({
  ci: { midway: 101, typed: 59, own: 5 },
  wide: { midway: 7, typed: 5, own: 1 },
  exhaustive: { midway: 1, typed: 1, own: 1 },
});

const sample = (trials: readonly Trial[], step: number) => trials.filter((_, at) => at % step === 0);

const TRIALS = [...sample(MIDWAY, every.midway), ...sample(TYPED, every.typed), ...sample(OWN, every.own)];

for (const { name, play } of TRIALS)
  test(`the last screen is right after ${name}`, async () => {
    const ending = await play();
    const { flaws, screen } = await judgeScreen(ending);
    expect(flaws, screen).toEqual([]);
  });
