// Users' copies of the playbooks that a release shipped, with their own steps, on the in-memory cluster.

import { existsSync, readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import type { PlatformName } from '../../src/core/cluster.ts';
import { type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { healthyAtEnd, titleOf } from '../playbooks/scenario.ts';
import { usualScenarios } from '../playbooks/scenarios.ts';
import { clusterFor, runsOn, staged } from '../playbooks/staged.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { fixedTest, shareOf } from '../support/sweeps.ts';
import { copyOfPlaybook, fixturePath, releases } from './releases.ts';

/** The other variants need features that were added to the playbooks later. */
const variants = [undefined, 'by rsync', 'with two nodes cut off', 'despite a quorum'];

describe.each(releases)('the playbooks of release %s still work', release => {
  const names = readdirSync(fixturePath(release, 'playbooks')).flatMap(file => /^(.*)\.yml$/.exec(file)?.[1] ?? []);
  const tried = usualScenarios.filter(
    ({ playbook, variant }) => names.includes(playbook) && variants.includes(variant),
  );

  async function backUp(cluster: MemoryCluster): Promise<void> {
    await runOn(cluster, copyOfPlaybook(release, 'backup-member'), { node: 'node003' });
    cluster.machine('node003').disk.remove('/var/lib/etcd/member');
  }

  fixedTest('all have a scenario', () => {
    expect([...new Set(tried.map(({ playbook }) => playbook))].sort()).toEqual(names.sort());
  });

  const share = shareOf(tried, { every: 6, turn: releases.indexOf(release) });
  test.each(share.map(scenario => [titleOf(scenario), scenario] as const))('%s', async (_title, scenario) => {
    const isRestore = scenario.playbook === 'restore-member';
    const { cluster, inputs = {} } = isRestore
      ? { ...scenario, cluster: await clusterFor(scenario) }
      : await staged(scenario);
    if (isRestore) await backUp(cluster);
    const { outcome, error } = await runOn(cluster, copyOfPlaybook(release, scenario.playbook), inputs, {
      allow: scenario.allow ?? [],
      // As released, this playbook asks a second time if the member still runs, so it needs a terminal.
      ...(scenario.playbook === 'renew-certificate' && { prompts: { ask: async () => true } }),
    });
    expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
    expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(healthyAtEnd(scenario));
  });

  fixedTest("make a backup that today's restore-member puts back", async () => {
    const cluster = await memoryCluster({ voters: 3 });
    await backUp(cluster);
    const { outcome } = await runOn(cluster, 'restore-member', { node: 'node003' }, { allow: ['voters-down'] });
    expect({ outcome, voters: cluster.healthyVoters.length }).toEqual({ outcome: 'done', voters: 3 });
  });
});

/** These releases have steps/ and platforms/ in place of procedures/. */
const COPIES: readonly (readonly [commit: string, PlatformName])[] = [
  ['543e2508', 'bcm'],
  ['4a95258d', 'bcm'],
  ['4a95258d', 'systemd'],
  ['89a3474f', 'bcm'],
  ['89a3474f', 'systemd'],
  ['784cf994', 'bcm'],
  ['784cf994', 'systemd'],
  ['e306d91a', 'bcm'],
  ['e306d91a', 'systemd'],
  ['acffd98d', 'bcm'],
  ['acffd98d', 'systemd'],
  ['93da7241', 'bcm'],
  ['93da7241', 'systemd'],
  ['186ec79a', 'bcm'],
  ['186ec79a', 'systemd'],
  ['7b3a61ae', 'bcm'],
  ['7b3a61ae', 'systemd'],
  ['6293ac46', 'bcm'],
  ['6293ac46', 'systemd'],
];

describe.each(COPIES.map((copy, turn) => [...copy, turn] as const))(
  'copies of the playbooks and steps of release %s still work on %s',
  (commit, platform, turn) => {
    const release = `../later-releases/${commit}`;
    const firstOfEach = usualScenarios.filter(
      one => one.variant === undefined && one.members !== 2 && runsOn(one, platform),
    );
    // That release could schedule snapshots only under BCM.
    const wasRefused = (playbook: string) =>
      playbook === 'schedule-snapshots' && platform !== 'bcm' && commit === '4a95258d';
    const released = firstOfEach.filter(
      ({ playbook }) => existsSync(fixturePath(release, `playbooks/${playbook}.yml`)) && !wasRefused(playbook),
    );

    fixedTest.each(['schedule-snapshots'].filter(wasRefused))(
      '%s is still refused before any change',
      async playbook => {
        const cluster = await memoryCluster({ voters: 3, platform });
        const { error } = await runOn(cluster, copyOfPlaybook(release, playbook));
        expect(error).toMatchObject({
          code: 'condition-not-met',
          message: expect.stringContaining('needs a head node'),
        });
      },
    );

    const share = shareOf(released, { every: 5, turn });
    test.each(share.map(scenario => [titleOf(scenario), scenario] as const))('%s', async (_, scenario) => {
      const { cluster, inputs } = await staged(scenario, platform);
      const copy = copyOfPlaybook(release, scenario.playbook);
      const { outcome, error } = await runOn(cluster, copy, inputs, { allow: scenario.allow ?? [] });
      expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
      expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(healthyAtEnd(scenario));
    });
  },
);
