// Section 7 of the article: the place of a member's copy, and the plan of a reinstallation that uses it.
import { describe, expect, onTestFinished, test, vi } from 'vitest';
import { planView } from '../../../src/cli/output/plan.ts';
import { renderPlan } from '../../../src/cli/output/plan-text.ts';
import { describeLosses } from '../../../src/core/events/losses.ts';
import { PlanTracker } from '../../../src/core/events/plan-tracker.ts';
import { memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { runOn } from '../../support/memory-cluster/runs.ts';
import { after } from '../midway/operator.ts';

const node = 'node002';

function reinstall(cluster, inputs = {}, options = {}) {
  const all = { node, way: 'rsync', boot: cluster.machine(node).bootId, ...inputs };
  return runOn(cluster, 'replace-online-member', all, { allow: ['voters-down'], ...options });
}

const backUp = (cluster, inputs = {}) => runOn(cluster, 'backup-member', { node, ...inputs });

function expectNoChange({ events }) {
  expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
}

describe.each([
  ['replace-online-member', reinstall],
  ['backup-member', backUp],
])('%s changes nothing', (_, run) => {
  test('if the shared storage is not mounted on the node', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.machine(node).disk.hasSharedStorage = false;
    const refused = await run(cluster);
    expect(refused.error).toMatchObject({
      message: expect.stringContaining('/cm/shared is not mounted on node002'),
      hint: 'to mount it: ssh node002 mount /cm/shared',
    });
    expectNoChange(refused);
  });

  test('if a file system of /etc/fstab that should hold the copy is not mounted', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const { disk } = cluster.machine(node);
    disk.makeDirectory('/mnt/copies');
    disk.setMounted('/mnt/copies', false);
    const refused = await run(cluster, { copies_dir: '/mnt/copies/etcd' });
    expect(refused.error?.message).toContain('/mnt/copies is not mounted on node002');
    expectNoChange(refused);
  });

  test('if the storage is too small', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.machine(node).disk.freeMb = 100;
    const refused = await run(cluster);
    expect(refused.error).toMatchObject({
      message: expect.stringContaining('the data of node002 cannot be copied, because there is no room'),
      hint: expect.stringContaining('-e copies_dir='),
    });
    expectNoChange(refused);
  });
});

describe("a copy on the node's own disks", () => {
  const local = { copies_dir: '/var/spool/copies' };

  test('is refused if the run wipes them, and the way without a copy is offered', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    const refused = await reinstall(cluster, local);
    expect(refused.error?.message).toContain('the reinstallation would wipe the copy');
    expect(refused.events.at(-1).next).toEqual([
      `quorate run replace-online-member -e node=node002 -e boot=${cluster.machine(node).bootId}`,
    ]);
    expectNoChange(refused);
  });

  test('is made by backup-member, but does not permit a later reinstallation', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    expect((await backUp(cluster, local)).error).toBeUndefined();
    const refused = await reinstall(cluster, local);
    expect(refused.error?.message).toContain('the reinstallation would wipe the copy');
    expectNoChange(refused);
  });

  test('is not advised if the shared storage hangs in a reinstallation', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.hangs = (_, { argv }) => argv.some(word => word.startsWith('/cm/shared/etcd-backups'));
    const { events } = await reinstall(cluster);
    expect(events.at(-1).next).toContain('quorate run -e way=learner');
  });
});

test('way=learner does not need the shared storage on the node', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  cluster.machine(node).disk.hasSharedStorage = false;
  expect((await reinstall(cluster, { way: 'learner' }, { check: true })).error).toBeUndefined();
});

describe('the plan of way=rsync', async () => {
  const view = planView();
  for (const event of (await reinstall(await memoryCluster({ voters: 3 }), {}, { check: true })).events)
    view.event(event);
  const report = view.report();

  test('has the copy and its return, and marks the steps for a stale copy', () => {
    expect(report.plannedChanges.map(({ name, onlyIf }) => [name, onlyIf])).toEqual([
      ['Create the directory for the copy of node002', undefined],
      ['Take a snapshot before node002 is stopped', undefined],
      ['Take node002 out of the overlays', undefined],
      ['Copy the data of node002', undefined],
      ['Reinstall node002', undefined],
      ['Restore the data of node002', undefined],
      ['Take a snapshot before the start', undefined],
      ['Put node002 into the overlay', undefined],
      ['Take a snapshot before the removal', 'the copy is stale or gone'],
      ['Remove node002', 'the copy is stale or gone'],
      ['Move the data of node002 aside', 'the copy is stale or gone'],
      ['Add node002 as a learner', 'the copy is stale or gone'],
      ['Start node002 as a learner', 'the copy is stale or gone'],
      ["Move node002 to the voters' overlay", 'the copy is stale or gone'],
      ['Promote node002', 'the copy is stale or gone'],
    ]);
  });

  test('shows the condition in its table and among its costs, and that writes pause for a restart', () => {
    const text = renderPlan(report, { columns: 200, allowed: report.yes.allow });
    expect(text).toMatch(/^Only if the copy is stale or gone:\n 9\. {2}Take a snapshot.*\n10\. {2}Remove node002/m);
    expect(text).toContain(
      'Remove node002 (only if the copy is stale or gone): node002 can only come back as a new member',
    );
    expect(text).toContain('Put node002 into the overlay: until etcd has restarted on node001, node003');
  });

  test('names the condition of the removal in its question', () => {
    expect(describeLosses(report.plannedChanges)).toBe(
      'wipe the disks of node002, and to remove node002 only if the copy is stale or gone',
    );
  });
});

test.each([
  ['is good', [], [1, 2, 3, 4, 5, 6, 7, 8]],
  ['is stale', ['removal-restarts'], [1, 2, 3, 4, 5, 9, 10, 12, 13, 14, 15]],
])('if the copy %s, the run makes only steps that its plan has listed', async (_, site, numbers) => {
  const cluster = await memoryCluster({ voters: 3, site });
  const { error, events } = await reinstall(cluster);
  const done = [];
  const tracker = new PlanTracker((step, state) => state === 'done' && done.push(step.number));
  for (const event of events) tracker.update(event);
  expect([error, done, cluster.healthyVoters.length]).toEqual([undefined, numbers, 3]);
});

test.each([
  ['has deleted the copy', disk => disk.remove('/cm/shared/etcd-backups/node002')],
  ['has not mounted the shared storage', disk => Object.assign(disk, { hasSharedStorage: false })],
])('if the node comes back and somebody %s, the member is added anew', async (_, slip) => {
  const cluster = await memoryCluster({ voters: 3 });
  const at = after('Reinstall node002', () => void slip(cluster.machine(node).disk));
  const { error, events } = await reinstall(cluster, {}, { at });
  expect([error, cluster.healthyVoters.length]).toEqual([undefined, 3]);
  expect(events.map(({ text }) => text)).toContain(
    'the copy of node002 is not put back: /cm/shared/etcd-backups/node002/etcd is missing, or the node has not mounted it',
  );
});

test.each([
  ['stale', cluster => runOn(cluster, 'move-leader', { to: 'node003' })],
  ['gone', cluster => cluster.machine(node).disk.remove('/cm/shared/etcd-backups/node002')],
])('a resume after the installation plans only the new member if the copy is %s', async (_, spoil) => {
  const cluster = await memoryCluster({ voters: 3 });
  const run = await reinstall(cluster, {}, { at: after('Reinstall node002', () => 'stop') });
  await spoil(cluster);
  const { error, events } = await run.resume();
  expect([error, cluster.healthyVoters.length]).toEqual([undefined, 3]);
  const { steps } = events.find(({ type }) => type === 'planned-changes');
  expect(steps.slice(0, 2).map(({ name }) => name)).toEqual(['Take a snapshot before the removal', 'Remove node002']);
  expect(steps.filter(({ onlyIf }) => onlyIf)).toEqual([]);
});

test('on the passive head node, the refusal names other storage, and not the mount', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  cluster.machine(node).disk.hasSharedStorage = false;
  const inventory = cluster.platform.inventory(cluster);
  const groups = new Map([...inventory.groups, ['passive_headnode', [node]]]);
  vi.spyOn(cluster.platform, 'inventory').mockReturnValue({ ...inventory, groups });
  onTestFinished(() => vi.restoreAllMocks());
  const refused = await backUp(cluster);
  expect(refused.error.hint).toMatch(/Do not mount \/cm\/shared there.*-e copies_dir=/);
  expect(refused.error.hint).not.toContain('ssh');
  expectNoChange(refused);
});

test('if the reinstalled node lacks the address of its member, the resume stops before it adds another', async () => {
  const cluster = await memoryCluster({ voters: 3 });
  const run = await reinstall(cluster, {}, { at: after('Reinstall node002', () => 'stop') });
  for (const { data } of cluster.healthyVoters)
    for (const members of [data.log.members, data.database.members])
      Object.assign(
        members.find(({ name }) => name === node),
        {
          peerUrls: ['https://10.141.0.99:2380'],
          clientUrls: ['https://10.141.0.99:2379'],
        },
      );
  const resumed = await run.resume({ allow: ['voters-down', 'cluster-changed'] });
  expect(resumed.error.message).toContain('node002 has another address than before');
  expectNoChange(resumed);
});
