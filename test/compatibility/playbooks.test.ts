// Users' copies of the playbooks that a release shipped, with their own procedures/, on the in-memory cluster.
import { readdirSync } from 'node:fs';
import { relative } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test } from 'vitest';
import { ONLY_LOOKING, type Scenario, scenarios, staged, titleOf } from '../playbooks/scenarios.ts';
import { site } from '../support/cli.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { fixturePath, releases } from './releases.ts';

const shipped = fileURLToPath(new URL('../../playbooks', import.meta.url));
const looking = ONLY_LOOKING.map((playbook): Scenario => ({ playbook, ends: ['node001', 'node002', 'node003'] }));

describe.each(releases)('the playbooks of %s', release => {
  const folder = fixturePath(release, 'playbooks');
  const names = readdirSync(folder).flatMap(file => /^(.*)\.yml$/.exec(file)?.[1] ?? []);
  const tried = [...looking, ...scenarios].filter(({ playbook }) => names.includes(playbook));

  test('pass lint', async () => {
    const here = await site();
    const { exitCode, stdout } = await here.quorate('lint', folder).finally(() => here.remove());
    expect({ exitCode, stdout }).toEqual({ exitCode: 0, stdout: expect.stringContaining('checked: 0 errors') });
  });

  test('all have a scenario', () => {
    expect([...new Set(tried.map(({ playbook }) => playbook))].sort()).toEqual(names.sort());
  });

  test.each(tried.map(scenario => [titleOf(scenario), scenario] as const))('%s', async (_title, scenario) => {
    const { cluster, inputs } = await staged(scenario);
    const copy = relative(shipped, `${folder}/${scenario.playbook}`);
    const { outcome, error } = await runOn(cluster, copy, inputs, { allow: scenario.allow ?? [] });
    expect({ outcome, error }).toEqual({ outcome: 'done', error: undefined });
    expect(cluster.healthyVoters.map(({ host }) => host.name)).toEqual(scenario.ends);
  });
});
