// Users' copies of the playbooks of the last release, which are taken from git, on the in-memory cluster.
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { healthyAtEnd, titleOf } from '../playbooks/scenario.ts';
import { usualScenarios } from '../playbooks/scenarios.ts';
import { runsOn, staged } from '../playbooks/staged.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { playbookBreaks, unlisted } from './breaks.ts';
import { RELEASE } from './fixtures.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-release-'));
afterAll(() => rmSync(folder, { recursive: true }));
await execa('git', ['archive', RELEASE, 'playbooks']).pipe('tar', ['-x', '-C', folder]);

test('an edited copy of `add-member` runs as a playbook of the user, and adds the member', async () => {
  const copy = `${folder}/playbooks/our-add-member.yml`;
  writeFileSync(copy, readFileSync(`${folder}/playbooks/add-member.yml`, 'utf8').replace(/name: /, 'name: Our '));
  const cluster = await memoryCluster({ voters: 3 });
  const { outcome, error } = await runOn(cluster, copy, { node: 'node004', even: true });
  expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
  expect(cluster.healthyVoters).toHaveLength(4);
});

describe.each(['bcm', 'systemd'] as const)('copies of the playbooks of the last release still work on %s', platform => {
  const scenarios = usualScenarios
    .filter(one => one.variant === undefined && one.members !== 2 && runsOn(one, platform))
    // Nobody has a copy of a playbook that is new.
    .filter(({ playbook }) => existsSync(`${folder}/playbooks/${playbook}.yml`))
    .filter(({ playbook }) => unlisted([`${playbook} on ${platform}`], playbookBreaks).length > 0);

  test.each(scenarios.map(scenario => [titleOf(scenario), scenario] as const))('%s', async (_, scenario) => {
    const { cluster, inputs } = await staged(scenario, platform);
    const copy = `${folder}/playbooks/${scenario.playbook}.yml`;
    const { outcome, error } = await runOn(cluster, copy, inputs, { allow: scenario.allow ?? [] });
    expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
    expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(healthyAtEnd(scenario));
  });
});
