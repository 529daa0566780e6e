// Once a run has begun to change the cluster, it outlasts a minute's stall of any one thing that it uses.
import { expect, test } from 'vitest';
import { sweepSize } from '../../support/sweeps.ts';
import { pauseAtEachQuestion, stalledJournal, stallOf, stallsFor } from './stalls.ts';
import { PROCEDURES, runWithFault } from './trials.ts';

const SERIES = PROCEDURES.filter(({ discardsWrites }) => !discardsWrites).flatMap(procedure => [
  { procedure, name: 'the journal', newStall: stalledJournal },
  ...stallsFor(procedure).map(([name, kind, affects]) => ({ procedure, name, newStall: () => stallOf(kind, affects) })),
]);

const every = sweepSize({
  ci: { series: 23, change: 23, steps: 4 },
  wide: { series: 1, change: 23, steps: 1 },
  exhaustive: { series: 1, change: 1, steps: 1 },
});

const endOf = ({ cluster, run, changes }) => ({
  error: run.error?.message,
  voters: cluster.healthyVoters.map(({ host }) => host.name).toSorted(),
  // A snapshot that has grown too old meanwhile is taken again.
  changes: changes.filter(name => !name.startsWith('Take a snapshot')).toSorted(),
});

const undisturbed = new Map();

for (const [turn, { procedure, name, newStall }] of SERIES.entries()) {
  if (turn % every.series !== 0) continue;
  test(`${procedure.name} survives a minute's stall of ${name}`, async () => {
    if (!undisturbed.has(procedure)) undisturbed.set(procedure, await runWithFault(procedure));
    const expected = endOf(undisturbed.get(procedure));
    expect(expected.error).toBeUndefined();
    const count = undisturbed.get(procedure).changes.length;
    for (let change = 1 + (turn % Math.min(count, every.change)); change <= count; change += every.change) {
      const end = endOf(await runWithFault(procedure, newStall(), change));
      expect.soft(end, `after change ${change}`).toEqual(expected);
      // A run only waits out stalls from its first change on, which is the snapshot.
      if (change === 1) continue;
      const during = endOf(await runWithFault(procedure, { ...newStall(), strikesAtChange: true }, change));
      expect.soft(during, `at change ${change}`).toEqual(expected);
    }
  });
}

for (const [turn, procedure] of PROCEDURES.entries()) {
  if (turn % every.steps !== 0) continue;
  test(`${procedure.name} survives an hour's pause at each question of --step`, async () => {
    const pauses = pauseAtEachQuestion();
    const stepped = await runWithFault(procedure, pauses);
    expect(endOf(stepped)).toEqual({ ...endOf(await runWithFault(procedure)), error: undefined });
    expect(pauses.wasWritable.length).toBeGreaterThan(2);
    expect(pauses.wasWritable).not.toContain(false);
  });
}
