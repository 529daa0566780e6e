// Every shipped playbook that changes something is interrupted anywhere on the in-memory cluster, and resumed with --yes. If the world
// has changed in between, the resume costs no acknowledged write and no healthy voter but those that the command named; if not, it ends
// as an uninterrupted run does.
//
//   QUORATE_SEEDS=0-599 vitest run --project unit test/playbooks -t restore-cluster
import { readdirSync } from 'node:fs';
import { beforeAll, describe, expect, test } from 'vitest';
import { runOn } from '../support/memory-cluster/runs.ts';
import { clusterOf } from '../support/memory-cluster/states.ts';
import { ONLY_LOOKING, type Scenario, scenarios, titleOf } from './scenarios.ts';
import { trial, type Uninterrupted, uninterrupted } from './trial.ts';

/** Six consecutive seeds have each disturbance once, and once none. The first restore can lose the most, so it gets more. */
const riskiest = scenarios.find(({ playbook }) => playbook === 'restore-cluster');
const defaultSeeds = (scenario: Scenario): string => (scenario === riskiest ? '0-17' : '0-5');

/** One seed, or a range. */
function seedsIn(text: string): readonly number[] {
  const [, from, to = from] = /^(\d+)(?:-(\d+))?$/.exec(text) ?? [];
  if (from === undefined || Number(to) < Number(from))
    throw new Error(`QUORATE_SEEDS must be like 17 or 0-599, not ${text}`);
  return Array.from({ length: Number(to) - Number(from) + 1 }, (_, i) => Number(from) + i);
}

test('every shipped playbook has a scenario, or only looks', () => {
  const shipped = readdirSync(new URL('../../playbooks', import.meta.url)).flatMap(
    file => /^(.*)\.yml$/.exec(file)?.[1] ?? [],
  );
  expect(new Set([...scenarios.map(({ playbook }) => playbook), ...ONLY_LOOKING])).toEqual(new Set(shipped));
});

test.each(ONLY_LOOKING)('%s only looks', async playbook => {
  const { outcome, events } = await runOn(await clusterOf('three'), playbook);
  expect(outcome).toBe('done');
  expect(events.filter(event => event.type === 'ended' && event.status === 'changed')).toEqual([]);
});

describe.each(scenarios.map(scenario => [titleOf(scenario), scenario] as const))('%s', (_, scenario) => {
  let reference: Uninterrupted;
  beforeAll(async () => {
    reference = await uninterrupted(scenario);
  });

  test.each(seedsIn(process.env.QUORATE_SEEDS ?? defaultSeeds(scenario)))('seed %i', seed =>
    trial(scenario, reference, seed),
  );
});
