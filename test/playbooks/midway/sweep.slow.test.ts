// Something breaks after each change of a procedure. The printed commands must then lead to health, or to a named repair.
import { expect, test } from 'vitest';
import { sweepSize } from '../../support/full.ts';
import { judge } from './judge.ts';
import { PROCEDURES, runWithFault } from './trials.ts';

const SERIES = PROCEDURES.flatMap(procedure => procedure.faults.map(fault => ({ procedure, fault })));

const every = sweepSize({
  ci: { series: 37, change: 23 },
  full: { series: 1, change: 23 },
  exhaustive: { series: 1, change: 1 },
});

const changeCounts = new Map();

for (const [turn, { procedure, fault }] of SERIES.entries()) {
  if (turn % every.series !== 3 % every.series) continue;
  test(`${procedure.name}: ${fault.name}`, async () => {
    if (!changeCounts.has(procedure)) changeCounts.set(procedure, (await runWithFault(procedure)).changes.length);
    const count = changeCounts.get(procedure);
    for (let change = 1 + (turn % Math.min(count, every.change)); change <= count; change += every.change)
      expect.soft(await judge(procedure, fault, change), `after change ${change}`).toEqual({});
  });
}
