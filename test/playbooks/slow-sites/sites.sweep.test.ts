// The main procedures end on a slow site as they do on a quick one.
import { expect, test } from 'vitest';
import type { ClusterOptions } from '../../../src/memory-cluster/cluster.ts';
import { runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { SLOW_SITES } from '../../support/memory-cluster/slow-sites.ts';
import { sweepSize } from '../../support/sweeps.ts';
import { assetsOf } from '../judge.ts';
import { healthyAtEnd, prepare } from '../scenario.ts';
import { usualScenarios } from '../scenarios.ts';
import { clusterFor, runsOn } from '../staged.ts';

const PLAYBOOKS = [
  'extend-to-three',
  'replace-failed-member',
  'migrate-member',
  'replace-online-member',
  'snapshot',
  'remove-member',
  'restore-cluster',
];
const scenarios = PLAYBOOKS.flatMap(name => usualScenarios.find(({ playbook }) => playbook === name) ?? []);

const INSTALLATIONS: readonly Partial<ClusterOptions>[] = [
  { bcm: '9' },
  { bcm: '11' },
  { platform: 'systemd' },
  { platform: 'kubeadm' },
];

const all = INSTALLATIONS.flatMap(({ platform = 'bcm', bcm }) =>
  SLOW_SITES.filter(site => platform === 'bcm' || site.join() !== 'slow-cmsh').flatMap(site =>
    scenarios.filter(one => runsOn(one, platform)).map(scenario => ({ scenario, platform, bcm, site })),
  ),
);
const sample = all.filter(({ bcm, site }) => bcm === '9' && site.length > 1).filter((_, row) => row % 3 === 0);

for (const { scenario, ...options } of sweepSize({ ci: sample, wide: all, exhaustive: all }))
  test(`${scenario.playbook} finishes on ${options.platform}${options.bcm ?? ''} with the slow site ${options.site}`, async () => {
    const cluster = await clusterFor(scenario, options);
    const inputs = await prepare(stageOn(cluster), scenario);

    const { error } = await runOn(cluster, scenario.playbook, inputs, { allow: scenario.allow ?? [] });

    expect(error?.message).toBeUndefined();
    const { keys, voters } = assetsOf(cluster);
    expect([...voters.values()]).toEqual(healthyAtEnd(scenario));
    expect(keys).toEqual(cluster.acknowledged);
  });
