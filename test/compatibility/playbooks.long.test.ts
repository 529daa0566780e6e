// Users' copies of the playbooks of the last release, which are taken from git, on the in-memory cluster.
import { existsSync, globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, describe, expect, test } from 'vitest';
import { digestOf, shippedOrCopied } from '../../src/project/shipped-copies.ts';
import { healthyAtEnd, titleOf } from '../playbooks/scenario.ts';
import { usualScenarios } from '../playbooks/scenarios.ts';
import { runsOn, staged } from '../playbooks/staged.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { playbookBreaks, unlisted } from './breaks.ts';
import { RELEASE } from './fixtures.ts';

const folder = mkdtempSync(join(tmpdir(), 'quorate-release-'));
afterAll(() => rmSync(folder, { recursive: true }));
await execa('git', ['archive', RELEASE, 'playbooks']).pipe('tar', ['-x', '-C', folder]);

describe('a copy of a playbook file of the last release', () => {
  const isShipped = shippedOrCopied({ cwd: process.cwd(), packageRoot: process.cwd() });
  const copies = globSync(`${folder}/**/*.yml`).map(name => ({ name, text: readFileSync(name, 'utf8') }));

  test('counts as shipped', () => {
    expect(copies.length).toBeGreaterThan(100);
    const missing = copies.filter(copy => !isShipped(copy)).map(({ text }) => digestOf(text));
    expect(missing, 'add these digests to src/project/released-playbooks.ts').toEqual([]);
  });

  test('does not count as shipped if it was edited', () => {
    expect(copies.filter(({ name, text }) => isShipped({ name, text: `${text}- ping: {}\n` }))).toEqual([]);
  });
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
