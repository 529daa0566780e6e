// Something breaks after each change of a procedure. The printed commands must then lead to health, or to a named repair.
import { expect, test } from 'vitest';
import { fixedTest, sweepSize } from '../../support/sweeps.ts';
import { judge } from './judge.ts';
import { PROCEDURES, runWithFault } from './trials.ts';

const SERIES = PROCEDURES.flatMap(procedure => procedure.faults.map(fault => ({ procedure, fault })));

const every = sweepSize({
  ci: { series: SERIES.length, change: 23 },
  wide: { series: 1, change: 23 },
  exhaustive: { series: 1, change: 1 },
});

const changeCounts = new Map();

for (const [turn, { procedure, fault }] of SERIES.entries()) {
  if (turn % every.series !== 3 % every.series) continue;
  test(`${procedure.name} can be recovered with the printed commands after the fault: ${fault.name}`, async () => {
    if (!changeCounts.has(procedure)) changeCounts.set(procedure, (await runWithFault(procedure)).changes.length);
    const count = changeCounts.get(procedure);
    for (let change = 1 + (turn % Math.min(count, every.change)); change <= count; change += every.change)
      expect.soft(await judge(procedure, fault, change), `after change ${change}`).toEqual({});
  });
}

fixedTest.each([
  ['BCM 9, extend-to-three', 'the disk of node002 fills', 8],
  ['BCM 9, extend-to-three', 'the peer port of node001 closes', 5],
  ['BCM 11, replace-online-member', 'the disk of node003 fills', 8],
  ['BCM 11, restore-cluster', 'node001 loses power', 12],
  ['systemd, restore-cluster', 'the operator wants to go back', 10],
])('%s can be recovered after the fault "%s" that follows change %d', async (procedureName, faultName, change) => {
  const { procedure, fault } = SERIES.find(one => one.procedure.name === procedureName && one.fault.name === faultName);
  expect(await judge(procedure, fault, change)).toEqual({});
});
