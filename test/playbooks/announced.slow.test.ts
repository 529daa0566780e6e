// What is approved is what is done: the question names everything that differs after the run.
import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { RunProgress } from '../../src/cli/output/run-progress.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { announcementIn, runAndCompare } from './differences.ts';
import { rollBackCommand } from './midway/operator.ts';
import { prepare, titleOf } from './scenario.ts';
import { usualScenarios } from './scenarios.ts';
import { clusterFor, fitsInMemory, runsOn } from './staged.ts';

/** The cluster has a schedule and older snapshots, which a run may pass on or delete. */
async function usedCluster(scenario, platform) {
  const cluster = await clusterFor(scenario, { platform });
  await runOn(cluster, 'snapshot');
  await runOn(cluster, 'schedule-snapshots');
  const inputs = await prepare(stageOn(cluster), scenario);
  await cluster.pass(10);
  const takesKeep = /common_params: \[[^\]]*\bkeep\b/.test(readFileSync(`playbooks/${scenario.playbook}.yml`, 'utf8'));
  return { cluster, inputs: takesKeep ? { keep: 1, ...inputs } : inputs };
}

for (const scenario of usualScenarios.filter(one => fitsInMemory(one) && one.end === undefined))
  for (const platform of ['bcm', 'systemd', 'kubeadm'].filter(name => runsOn(scenario, name)))
    test(`on ${platform}, ${titleOf(scenario)} does only what it has announced`, async () => {
      const { cluster, inputs } = await usedCluster(scenario, platform);
      const { run, unannounced = [] } = await runAndCompare(cluster, scenario.playbook, inputs, {
        allow: scenario.allow,
      });
      expect(run.error).toBeUndefined();
      expect(unannounced).toEqual([]);
      const story = new RunProgress();
      for (const event of run.events) story.update(event);
      if (story.plan.planned.length > 0) expect(story.changeCount).toBe(story.plan.made);
    });

test.each(['bcm', 'systemd'])(
  'on %s, a restore has a step for the data of each member that it leaves out',
  async platform => {
    const cluster = await memoryCluster({ platform, voters: 3 });
    const [, snapshot] = /snapshot=(\S+)/.exec(await rollBackCommand(cluster));
    const inputs = { nodes: ['node001'], snapshot, despite_quorum: true };
    const { run, unannounced } = await runAndCompare(cluster, 'restore-cluster', inputs, {
      allow: ['quorum-lost', 'unseen', 'newer-data'],
    });
    const story = new RunProgress();
    for (const event of run.events) story.update(event);
    const moves = story.plan.planned.map(({ name }) => name).filter(name => name.startsWith('Move old data'));
    expect([run.error, unannounced, story.changeCount]).toEqual([undefined, [], story.plan.planned.length]);
    expect(moves).toEqual(['Move old data on node002 aside', 'Move old data on node003 aside']);
  },
);

const ownPlay = (...tasks) => {
  const restart = {
    name: 'Restart etcd',
    systemd_service: { name: 'etcd', state: 'restarted' },
    delegate_to: 'node002',
    run_once: true,
  };
  return `${JSON.stringify([{ hosts: 'etcd_members', gather_facts: false, vars: { word: 'cedar' }, tasks: [...tasks, restart] }])}\n`;
};

test('a task of the user is one step for all its hosts and items, and the last line counts those steps', async () => {
  const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
  const play = ownPlay(
    { name: 'Write {{ item }}', copy: { dest: '/etc/{{ item }}', content: 'x' }, loop: ['motd', 'issue'] },
    { name: 'Read it', command: 'cat /etc/motd', changed_when: false },
  );
  const { run, unannounced } = await runAndCompare(cluster, play, {}, {});
  const story = new RunProgress();
  for (const event of run.events) story.update(event);
  expect(story.plan.planned.map(({ name }) => name)).toEqual(['Write motd, issue', 'Restart etcd']);
  expect([run.error, unannounced, story.changeCount]).toEqual([undefined, [], 2]);
});

test('the confirmation gives no verdict to a command that no guard has judged', async () => {
  const play = ownPlay({ name: 'Run a script', command: 'wall maple' });
  const { events } = await runOn(await memoryCluster({ platform: 'systemd', voters: 3 }), play);
  expect(events.find(({ type }) => type === 'confirmed').to).toEqual(['Run a script', 'Restart etcd (fragile)']);
});

test('the plan has no more of the values of a task than its log', async () => {
  const play = ownPlay({ command: 'wall {{ word }}' }, { command: 'wall maple', no_log: true });
  const { events } = await runOn(await memoryCluster({ platform: 'systemd', voters: 3 }), play);
  expect(announcementIn(events)).toContain('wall {{ word }}');
  expect(JSON.stringify(events.find(({ type }) => type === 'planned-changes'))).not.toMatch(/cedar|maple/);
});
