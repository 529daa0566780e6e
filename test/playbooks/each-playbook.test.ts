// Each shipped playbook once on the in-memory cluster, where that one run is judged by its result, its number of
// commands, the check of its goal and its trace. platforms.sweep.test.ts has the other platforms and the variants.
import { readdirSync } from 'node:fs';
import { expect, test } from 'vitest';
import type { PlatformName } from '../../src/core/cluster.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { type MemoryRun, runOn } from '../support/memory-cluster/runs.ts';
import { memoryStage } from '../support/stage/memory-stage.ts';
import { runAsAnnounced } from './announcements.ts';
import { expectWithinBudget } from './budgets.ts';
import { CHANGE_NOTHING, expectGoalChecked } from './goals.ts';
import { play, type Scenario, titleOf } from './scenario.ts';
import { NEED_KUBERNETES } from './scenarios.ts';
import { clusterFor, onceEach } from './staged.ts';
import { recordParameters, type TaskParameters } from './task-parameters.ts';
import { traceOf } from './trace.ts';

test('every shipped playbook has a scenario', () => {
  const files = readdirSync(new URL('../../playbooks', import.meta.url));
  expect([...[...onceEach.keys()].map(({ playbook }) => playbook), ...NEED_KUBERNETES].sort()).toEqual(
    files.flatMap(file => /^(.*)\.yml$/.exec(file)?.[1] ?? []).sort(),
  );
});

interface TracedRun extends MemoryRun {
  readonly parameters: TaskParameters;
}

/** Plays a scenario, and returns the run that did the work. Those before it prepare the cluster, and the last repeats it. */
async function playOn(platform: PlatformName, scenario: Scenario): Promise<TracedRun> {
  const runs: TracedRun[] = [];
  const stage = memoryStage(await clusterFor(scenario, { platform }), async (cluster, playbook, inputs, options) => {
    const recorder = recordParameters();
    const run = await runAsAnnounced(cluster, playbook, inputs, { ...options, ...recorder.options });
    if (playbook === scenario.playbook) runs.push({ ...run, parameters: recorder.parameters });
    return run;
  });
  await play(stage, scenario);
  return runs.at(-2) ?? expect.unreachable('the playbook was not run twice');
}

for (const [scenario, platform] of onceEach)
  test(`on ${platform}, ${titleOf(scenario)}`, async () => {
    const { playbook } = scenario;
    const { outcome, commands, events, parameters } = await playOn(platform, scenario);
    expect(outcome).toBe('done');
    expectWithinBudget(playbook, commands);
    const titles = events.flatMap(event => (event.type === 'task-started' ? [`${event.phase}: ${event.name}`] : []));
    expect(titles.filter(title => title.includes('…'))).toEqual([]);
    if (!CHANGE_NOTHING.includes(playbook)) expectGoalChecked(playbook, events);
    const trace = traceOf(`${titleOf(scenario)}, on ${platform}`, events, parameters);
    await expect(trace).toMatchFileSnapshot(`traces/${playbook}.txt`);
  });

// A migration both adds and removes a member, so it shows the steps in which these platforms differ from BCM.
test.each(['systemd', 'kubeadm'] as const)('on %s, migrate-member has its trace', async platform => {
  const cluster = await memoryCluster({ platform, voters: 3 });
  const { parameters, options } = recordParameters();
  const { outcome, events } = await runOn(cluster, 'migrate-member', { from: 'node001', to: 'node004' }, options);
  expect(outcome).toBe('done');
  const trace = traceOf(`migrate-member, on ${platform}`, events, parameters);
  await expect(trace).toMatchFileSnapshot(`traces/${platform}/migrate-member.txt`);
});
