// Each shipped playbook once on the in-memory cluster. platforms.slow.test.ts has the other platforms and the variants.
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import { stageOn } from '../support/memory-cluster/runs.ts';
import { play, titleOf } from './scenario.ts';
import { NEED_KUBERNETES } from './scenarios.ts';
import { clusterFor, onceEach } from './staged.ts';

test('every shipped playbook has a scenario', () => {
  const files = readdirSync(new URL('../../playbooks', import.meta.url));
  expect([...[...onceEach.keys()].map(({ playbook }) => playbook), ...NEED_KUBERNETES].sort()).toEqual(
    files.flatMap(file => /^(.*)\.yml$/.exec(file)?.[1] ?? []).sort(),
  );
});

for (const [scenario, platform] of onceEach)
  test(`on ${platform}, ${titleOf(scenario)}`, async () => {
    await play(stageOn(await clusterFor(scenario, { platform })), scenario);
  });
