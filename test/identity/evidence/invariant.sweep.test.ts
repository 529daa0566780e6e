// A change that is refused with all the evidence is also refused with any part of it missing.
import { describe, expect, test } from 'vitest';
import { risks } from '../../../src/core/risk-names.ts';
import { withFailingReads, withReadsListed } from '../../support/memory-cluster/failing-reads.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { fixedTest, shareOf, sweepSize } from '../../support/sweeps.ts';
import { HARMLESS_SCENES } from './harmless.ts';
import { PRECONDITION_SCENES, RETENTION_SCENES, RISK_SCENES } from './scenes.ts';
import { gapsIn, play, stage, trialsOf } from './trials.ts';

fixedTest('each risk has a test scenario, or a reason why it needs none', () => {
  expect(Object.keys(risks).filter(name => !RISK_SCENES[name]?.length)).toEqual([]);
});

const SCENES = Object.entries({ ...RISK_SCENES, ...PRECONDITION_SCENES, ...RETENTION_SCENES })
  .flatMap(([words, scenes]) => (typeof scenes === 'string' ? [] : [scenes].flat().map(scene => ({ words, scene }))))
  .map((row, turn) => ({ ...row, turn }));

/** A prime, so that the sample does not keep to one way of failing. */
const EVERY = 37;

for (const { words, scene, turn } of SCENES)
  test(`no missing evidence makes the guard permit the ${scene.name}`, { timeout: 1_200_000 }, async () => {
    const cluster = await stage(scene);
    const { usual, reads } = await withReadsListed(() => play(scene, cluster));
    const said = usual.run.events.filter(({ type }) => ['warning', 'planned-changes', 'run-ended'].includes(type));
    expect(JSON.stringify(said)).toContain(words);
    expect(usual.isHarmed).toBe(false);

    // An unreadable host hides the most, so each sample has all of those.
    const { hosts = [], others = [] } = Object.groupBy(gapsIn(reads), gap => ('login' in gap ? 'hosts' : 'others'));
    const gaps = [...hosts, ...shareOf(others, { every: EVERY, turn })];
    const holes: string[] = [];
    for await (const { gap, run, isHarmed } of trialsOf(scene, gaps))
      if (run.outcome === 'defect' || (isHarmed && !scene.limits?.test(gap))) holes.push(gap);
    expect(holes).toEqual([]);
  });

const BYSTANDERS = ['node002', 'node003', 'node005'];

describe.each(sweepSize({ ci: BYSTANDERS.slice(0, 1), wide: BYSTANDERS.slice(1), exhaustive: BYSTANDERS }))(
  'while the disk of %s is slow',
  slowHost => {
    for (const scene of HARMLESS_SCENES)
      test(`the ${scene.name} finishes`, async () => {
        const cluster = await stage(scene);
        const run = await withFailingReads(
          ({ host, program }) => (host === slowHost && program === 'read-member-data' ? 'delay' : undefined),
          () => runOn(cluster, scene.playbook, scene.inputs, { allow: scene.allow ?? [] }),
        );
        expect([run.outcome, run.error?.message]).toEqual(['done', undefined]);
      });
  },
);
