// A dry run assumes what a skipped snapshot or copy would have left, so that it can plan the steps that follow.
import { describe, expect, test } from 'vitest';
import { manualStepLines } from '../../src/cli/output/manual-steps.ts';
import { manualTasksOf, planView } from '../../src/cli/output/plan.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { runOn } from '../support/memory-cluster/runs.ts';

const FOLDER = '/cm/shared/backup/nightly';
const SNAPSHOT = { etcd_snapshot: { directory: FOLDER } };
const MIRROR = { rsync_dir: { src: FOLDER, dest: '/root/snapshots', delete: false } };
const LOSE_QUORUM = {
  systemd_service: { name: 'etcd', state: 'stopped' },
  delegate_to: '{{ item }}',
  loop: ['node001', 'node002'],
};

async function runTasks(hosts, tasks, platform = 'bcm') {
  const cluster = await memoryCluster({ platform, voters: 3 });
  return await runOn(cluster, `- ${JSON.stringify({ hosts, tasks })}\n`);
}

const changesOf = ({ events }) => events.filter(({ type }) => type === 'changing');

describe('a step that costs the quorum is refused before any change, if it follows', () => {
  test.each([
    ['a copy of the first snapshot', [MIRROR]],
    ['a copy of that copy', [MIRROR, { rsync_dir: { src: '/root/snapshots', dest: '/root/more' } }]],
    [
      'a check that the folder of the first snapshot exists',
      [{ stat: { path: FOLDER }, register: 'folder' }, { assert: { that: 'folder.stat.exists' } }],
    ],
  ])('%s', async (_, tasks) => {
    const run = await runTasks('headnode', [SNAPSHOT, ...tasks, LOSE_QUORUM]);
    expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  });

  test('a copy of the folder above the snapshots of a called playbook', async () => {
    const call = { include_procedure: 'snapshot', inputs: { backup_dir: `${FOLDER}/etcd` } };
    const run = await runTasks('headnode', [call, MIRROR, LOSE_QUORUM]);
    expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  });

  test("a copy of a member's data away and back", async () => {
    const tasks = [
      { systemd_service: { name: 'etcd', state: 'stopped' } },
      { rsync_dir: { src: '/var/lib/etcd', dest: '/var/backups/copy', marker: 'write' } },
      { command: 'rm -rf /var/lib/etcd/member' },
      { rsync_dir: { src: '/var/backups/copy', dest: '/var/lib/etcd', marker: 'check' } },
      { systemd_service: { name: 'etcd', state: 'started' } },
      { etcd_health: {} },
      LOSE_QUORUM,
    ];
    const run = await runTasks('node003', tasks, 'systemd');
    expect([run.outcome, changesOf(run)]).toEqual(['refused', []]);
  });
});

describe('a dry run that does not know of the stop does not take the return of a copy for a wipe', () => {
  const COPY_AND_RETURN = [
    { rsync_dir: { src: '/var/lib/etcd', dest: '/var/backups/copy', marker: 'write' } },
    { rsync_dir: { src: '/var/backups/copy', dest: '/var/lib/etcd', marker: 'check' } },
  ];

  test("if a script of the site's stops the leader", async () => {
    const tasks = [{ command: '/opt/maintenance begin' }, ...COPY_AND_RETURN, { command: '/opt/maintenance end' }];
    const cluster = await memoryCluster({ platform: 'systemd', voters: 3 });
    const run = await runOn(cluster, `- ${JSON.stringify({ hosts: 'node001', tasks })}\n`, {}, { check: true });
    expect([run.outcome, run.error]).toEqual(['done', undefined]);
  });

  test('if the stop and the start depend on a command', async () => {
    const switchTo = state => ({ systemd_service: { name: 'etcd', state }, when: 'name.rc == 0' });
    const tasks = [
      { command: 'hostname', register: 'name' },
      switchTo('stopped'),
      ...COPY_AND_RETURN,
      switchTo('started'),
      { etcd_health: {} },
    ];
    const { outcome, events } = await runTasks('node003', tasks, 'systemd');
    expect(outcome).toBe('done');
    expect(JSON.stringify(events)).not.toContain('the plan is incomplete');
  });
});

test('a copy of a folder that no task creates fails before any change', async () => {
  const run = await runTasks('headnode', [{ etcd_snapshot: { directory: '/cm/shared/backup/other' } }, MIRROR]);
  expect(run.error.message).toContain(`${FOLDER} on headnode does not exist`);
  expect(changesOf(run)).toEqual([]);
});

describe('the commands of a reinstallation with way=rsync', () => {
  const inputsFor = cluster => ({ node: 'node001', boot: cluster.machine('node001').bootId, way: 'rsync' });

  async function commands() {
    const cluster = await memoryCluster({ platform: 'bcm', voters: 3 });
    const options = { check: true, allow: ['voters-down'] };
    const view = planView();
    for (const event of (await runOn(cluster, 'replace-online-member', inputsFor(cluster), options)).events)
      view.event(event);
    return manualStepLines(manualTasksOf(view.report(), ['assert']), 'headnode');
  }

  test('copy the data before the wipe, put them back, and end with a check of the health', async () => {
    const typed = (await commands()).filter(line => !line.startsWith('#')).join('\n');
    expect(typed).toMatch(
      /rsync -aHAXPc .* \/cm\/shared\/etcd-backups\/node001\/etcd\/\n.*nextinstallmode FULL.*rsync -aHAXPc .* \/var\/lib\/etcd\/\n.*append nodes node001.*endpoint health/s,
    );
    expect(typed).not.toContain('member remove');
  });

  test('have the removal as a comment, below its condition', async () => {
    const text = (await commands()).join('\n');
    expect(text).toMatch(/^# .*Only if the copy is stale or gone[\s\S]*^# .*etcdctl member remove/m);
    expect(text).not.toContain('no known command');
  });

  test('take no snapshot on the node that is wiped', async () => {
    const snapshots = (await commands()).filter(line => line.includes('snapshot save'));
    expect(snapshots).not.toEqual([]);
    expect(snapshots.filter(line => line.includes('@node001'))).toEqual([]);
  });

  test('that remain after Ctrl-C have the return of the copy, and not the fallback', async () => {
    const cluster = await memoryCluster({ platform: 'bcm', voters: 3 });
    const at = ({ event }) => (event?.type === 'ended' && event.where.module === 'rsync_dir' ? 'stop' : undefined);
    const { events } = await runOn(cluster, 'replace-online-member', inputsFor(cluster), {
      allow: ['voters-down'],
      at,
    });
    const text = manualStepLines(events.at(-1).remaining, 'headnode').join('\n');
    expect(text).toMatch(/rsync -aHAXPc .* \/var\/lib\/etcd\/$/m);
    expect(text).not.toContain('member remove');
  });
});
