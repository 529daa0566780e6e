// The scenarios on every platform of the in-memory cluster, apart from those of each-playbook.test.ts. CI runs each on
// half of its platforms. `npm run sweeps` has the rest, the other sizes on one platform each, and all ways to write the settings.

import { describe, expect, test } from 'vitest';
import { PLATFORM_NAMES, type PlatformName } from '../../src/core/cluster.ts';
import { type ClusterOptions, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { statusOn } from '../support/memory-cluster/status.ts';
import { memoryStage } from '../support/stage/memory-stage.ts';
import { fixedTest, isWideSweep, shareOf, sweepSize } from '../support/sweeps.ts';
import { runAsAnnounced } from './announcements.ts';
import { play, prepare, type Scenario, titleOf } from './scenario.ts';
import { allScenarios, usualScenarios } from './scenarios.ts';
import { clusterFor, fitsInMemory, onceEach, runsOn } from './staged.ts';

const otherSizes = allScenarios.filter(scenario => !usualScenarios.includes(scenario));

function hasTurn(platform: PlatformName, scenario: Scenario, row: number): boolean {
  const possible = PLATFORM_NAMES.filter(one => runsOn(scenario, one));
  return possible[row % possible.length] === platform;
}

function platformsFor(scenario: Scenario, row: number): readonly PlatformName[] {
  const others = PLATFORM_NAMES.filter(one => runsOn(scenario, one) && one !== onceEach.get(scenario));
  return shareOf(others, { every: Math.min(2, others.length), turn: row });
}

describe.each(PLATFORM_NAMES)('on %s', platform => {
  const usual = usualScenarios.filter((scenario, row) => platformsFor(scenario, row).includes(platform));
  const scenarios = sweepSize({
    ci: usual,
    wide: [...usual, ...otherSizes.filter((scenario, row) => hasTurn(platform, scenario, row))],
    exhaustive: allScenarios,
  });
  for (const scenario of scenarios.filter(one => fitsInMemory(one) && runsOn(one, platform)))
    test(titleOf(scenario), async () => {
      await play(memoryStage(await clusterFor(scenario, { platform }), runAsAnnounced), scenario);
    });

  fixedTest('status finds nothing wrong with a healthy cluster', async () => {
    const cluster = await memoryCluster({ voters: 3, platform });
    await runOn(cluster, 'snapshot');
    const report = await statusOn(cluster);
    expect(report.causes).toEqual([]);
    expect(report.members).toHaveLength(3);
  });
});

describe('under BCM 11, where quorate restarts the API servers itself', () => {
  const scenarios = usualScenarios.filter(one => !one.variant && fitsInMemory(one) && runsOn(one, 'bcm'));
  for (const scenario of shareOf(scenarios, { every: 6, turn: 0 }))
    test(`the plan names each interruption: ${titleOf(scenario)}`, async () => {
      const cluster = await clusterFor(scenario, { bcm: '11' });
      const inputs = await prepare(stageOn(cluster), scenario);
      const { error } = await runAsAnnounced(cluster, scenario.playbook, inputs, { allow: scenario.allow });
      expect(error === undefined).toBe(typeof scenario.end !== 'object');
    });
});

const INSTALLATIONS: readonly Partial<ClusterOptions>[] = [{ settings: 'flags' }, { settings: 'file', tls: false }];

describe.each(INSTALLATIONS)('on systemd with the settings in $settings', installation => {
  const writesSettings = ['extend-to-three', 'restore-cluster'];
  const chosen = usualScenarios.filter(({ playbook, variant }) => writesSettings.includes(playbook) && !variant);
  for (const scenario of isWideSweep
    ? usualScenarios.filter(one => runsOn(one, 'systemd') && !readsLaunch(one.playbook))
    : chosen)
    test(titleOf(scenario), async () => {
      await play(stageOn(await clusterFor(scenario, { ...installation, platform: 'systemd' })), scenario);
    });

  /**
   * These playbooks' checks look for a setting in the process, where the settings of a configuration file don't show.
   */
  function readsLaunch(playbook: string): boolean {
    return (
      installation.settings === 'file' &&
      ['rotate-authority', 'raise-quota', 'set-options', 'renew-certificate'].includes(playbook)
    );
  }
});
