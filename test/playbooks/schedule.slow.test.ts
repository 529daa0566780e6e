// The schedule of snapshots follows the members to their new hosts.
import { describe, expect, test } from 'vitest';
import { type ClusterOptions, type MemoryCluster, memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { takeAway } from '../../src/memory-cluster/events.ts';
import type { AtMoment } from '../../src/memory-cluster/process.ts';
import type { Prompts } from '../../src/runner/run-deps.ts';
import { addVoter, removeNode, saveSnapshot } from '../support/changes-by-hand.ts';
import { runOn, stageOn } from '../support/memory-cluster/runs.ts';
import { SCHEDULED_NODES, takeScheduledSnapshot } from '../support/memory-cluster/schedule.ts';
import { statusOn } from '../support/memory-cluster/status.ts';

const UNIT = 'etcd-snapshot-etcd';
const FILES = [
  `/etc/systemd/system/${UNIT}.timer`,
  `/etc/systemd/system/${UNIT}.service`,
  `/usr/local/sbin/${UNIT}`,
  `/usr/local/sbin/${UNIT}.command`,
];

async function scheduledCluster(options: ClusterOptions) {
  const cluster = await memoryCluster(options);
  cluster.write();
  const run = await runOn(cluster, 'schedule-snapshots', { every: '12', keep: 7, backup_dir: '/srv/etcd' });
  expect(run.error).toBeUndefined();
  for (const { disk } of cluster.nodes.slice(0, options.voters))
    disk.writeText(`/usr/local/sbin/${UNIT}.command`, '/opt/offsite\n');
  return cluster;
}

function scheduleOn(cluster: MemoryCluster, node: string) {
  const { disk, pids } = cluster.machine(node);
  return { isActive: pids.has(`${UNIT}.timer`), files: FILES.map(path => disk.text(path)) };
}

test.each(['systemd', 'kubeadm'] as const)(
  'on %s, the snapshot schedule moves with the only member',
  async platform => {
    const cluster = await scheduledCluster({ voters: 1, platform });
    const run = await runOn(cluster, 'migrate-member', { from: 'node001', to: 'node002', keep: 2 });
    expect(run.error).toBeUndefined();
    expect(scheduleOn(cluster, 'node002')).toEqual({ ...scheduleOn(cluster, 'node001'), isActive: true });
    expect(JSON.stringify(run.events)).toContain('make sure that /opt/offsite works on node002');
  },
);

test('the new hosts of a restored cluster get the snapshot schedule', async () => {
  const cluster = await scheduledCluster({ voters: 3, platform: 'systemd' });
  const inputs = { nodes: 'node001,node004,node005', lost: 'node002,node003', snapshot: saveSnapshot(cluster) };
  takeAway(cluster, 'node002', 'node003');
  expect((await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'] })).error).toBeUndefined();
  expect(scheduleOn(cluster, 'node005')).toEqual({ ...scheduleOn(cluster, 'node001'), isActive: true });
});

test('a snapshot schedule that was edited by hand is not copied to new hosts, and the run says so', async () => {
  const cluster = await scheduledCluster({ voters: 1, platform: 'systemd' });
  cluster.machine('node001').disk.writeText(`/usr/local/sbin/${UNIT}.command`, 'two\nlines\n');
  const run = await runOn(cluster, 'migrate-member', { from: 'node001', to: 'node002' });
  expect(run.error).toBeUndefined();
  expect(scheduleOn(cluster, 'node002').isActive).toBe(false);
  expect(JSON.stringify(run.events)).toContain('node002 may take no scheduled snapshots');
});

test('a member that is down does not keep the hosts from getting a new schedule', async () => {
  const cluster = await scheduledCluster({ voters: 3, platform: 'systemd' });
  cluster.machine('node003').stop();
  expect((await runOn(cluster, 'schedule-snapshots', { keep: 9 })).error).toBeUndefined();
  expect(scheduleOn(cluster, 'node003').files.join()).toContain('/srv/etcd 9');
});

test.each(['bcm', 'systemd'] as const)(
  'status asks for the renewal of a schedule of 0.14.0 under %s, and its command helps',
  async platform => {
    const cluster = await memoryCluster({ voters: 1, platform });
    cluster.write();
    await runOn(cluster, 'schedule-snapshots', platform === 'bcm' ? {} : { backup_dir: '/srv/etcd' });
    const finding = async () => (await statusOn(cluster)).causes.find(({ kind }) => kind === 'schedule-outdated');
    expect(await finding()).toBeUndefined();

    const [host, unit] = platform === 'bcm' ? ['headnode', 'etcd-snapshot-kube-default'] : ['node001', UNIT];
    const { disk } = cluster.machine(host);
    const script = `/usr/local/sbin/${unit}`;
    disk.writeText(script, disk.text(script).replace(/^# format: \d+$/m, '# format: 4'));
    const { text, command } = (await finding()) ?? {};
    expect(text).toMatch(/must be renewed.*rclone/);
    expect((await stageOn(cluster).type(command)).exitCode).toBe(0);
    expect(await finding()).toBeUndefined();
  },
);

describe('on a head node', () => {
  async function singleMember(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 1 });
    cluster.write();
    await runOn(cluster, 'schedule-snapshots');
    return cluster;
  }
  const findingIn = async (cluster: MemoryCluster) =>
    (await statusOn(cluster)).causes.find(({ kind }) => kind === 'schedule-outdated');

  test('the snapshot schedule follows a restore onto another node', async () => {
    const cluster = await singleMember();
    const inputs = { nodes: 'node002', lost: 'node001', snapshot: saveSnapshot(cluster) };
    takeAway(cluster, 'node001');
    expect(
      (await runOn(cluster, 'restore-cluster', inputs, { allow: ['quorum-lost', 'unseen'] })).error,
    ).toBeUndefined();
    expect(await findingIn(cluster)).toBeUndefined();
    expect(await takeScheduledSnapshot(cluster)).toBe(true);
  });

  test('status notices a migration by hand before a snapshot fails, and its command helps', async () => {
    const cluster = await singleMember();
    await addVoter(cluster, 'node002');
    await removeNode(cluster, 'node001');
    expect(await findingIn(cluster)).toMatchObject({ command: 'quorate run schedule-snapshots' });
    expect(await takeScheduledSnapshot(cluster)).toBe(false);
    await runOn(cluster, 'schedule-snapshots');
    expect(await findingIn(cluster)).toBeUndefined();
    expect(await takeScheduledSnapshot(cluster)).toBe(true);
  });

  test('a list of members that cannot be written is reported, and does not stop the run', async () => {
    const cluster = await singleMember();
    cluster.hangs = (_, { argv }) => argv.includes(SCHEDULED_NODES);
    const run = await runOn(cluster, 'migrate-member', { from: 'node001', to: 'node002' });
    expect(run.error).toBeUndefined();
    expect(JSON.stringify(run.events)).toContain('scheduled snapshots may fail');
  });
});

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s, running schedule-snapshots again', platform => {
  const [host, name] = platform === 'bcm' ? ['headnode', 'kube-default'] : ['node001', 'etcd'];

  async function withFiveSnapshots() {
    const cluster = await memoryCluster({ voters: 1, platform });
    await runOn(cluster, 'schedule-snapshots', { every: '1', keep: 200, backup_dir: '/data/etcd' });
    const { disk } = cluster.machine(host);
    for (const day of [1, 2, 3, 4]) disk.writeText(`/data/etcd/etcd-${name}-2020010${day}000000`, 'snapshot');
    const units = () =>
      ['service', 'timer'].map(kind => disk.text(`/etc/systemd/system/etcd-snapshot-${name}.${kind}`)).join();
    return { cluster, units };
  }

  test('changes only the inputs that are given, and shows the space that they need', async () => {
    const { cluster, units } = await withFiveSnapshots();
    const run = await runOn(cluster, 'schedule-snapshots', { every: '12' }, { prompts: {} });
    expect(run.error).toBeUndefined();
    expect(units()).toMatch(/ \/data\/etcd 200.*00\/12:00:00/s);
    expect(JSON.stringify(run.events)).toMatch(/keeps 200\. At the present size of the database, they need \d/);
  });

  test('preserves keep_days, asks before it lowers the value, and refuses a remote without encryption', async () => {
    const { cluster } = await withFiveSnapshots();
    const again = (inputs: Readonly<Record<string, string | number>>, prompts: Prompts = {}) =>
      runOn(cluster, 'schedule-snapshots', inputs, { prompts });
    const options = () => cluster.machine(host).disk.text(`/usr/local/sbin/etcd-snapshot-${name}.options`);
    expect((await again({ keep: 2, keep_days: '30' }, { prompt: async () => 'y' })).error).toBeUndefined();
    expect((await again({ every: '12' })).error).toBeUndefined();
    expect((await again({ keep_days: '3' })).error?.code).toBe('not-confirmed');
    expect((await again({ remote: 'offsite:etcd' })).error?.message).toContain('a remote needs a recipient');
    expect((await again({ remote_keep: '5' })).error?.message).toContain('the schedule makes none');
    expect(options()).toMatch(/^keep_days=30$.*^remote=$/ms);
  });

  test('keeps the schedule if the new one fails its trial, and leaves no file', async () => {
    const { cluster } = await withFiveSnapshots();
    const { disk } = cluster.machine(host);
    const files = () => disk.allFiles().filter(({ path }) => /etcd-snapshot|^\/data\//.test(path));
    const before = files();
    const at: AtMoment = moment => {
      if ('job' in moment && moment.job.argv.includes('daemon-reload')) cluster.machine('node001').stop();
      return undefined;
    };
    const { error } = await runOn(cluster, 'schedule-snapshots', { keep: 2, backup_dir: '/data/other' }, { at });
    expect(error?.message).toMatch(/the schedule was not changed.*no snapshot from any node/);
    expect(files()).toEqual(before);
  });

  test('takes a snapshot through the new service, but none for a new interval', async () => {
    const { cluster } = await withFiveSnapshots();
    const starts = async (inputs: Readonly<Record<string, string | number>>) =>
      (await runOn(cluster, 'schedule-snapshots', inputs)).commands.flatMap(
        command => /systemctl start -- etcd-snapshot-[\w-]+(.*service)/.exec(command)?.[1] ?? [],
      );
    expect(await starts({ keep: 300 })).toEqual(['.trial.service', '.service']);
    expect(await starts({ every: '24' })).toEqual([]);
  });

  test('asks before it deletes snapshots', async () => {
    const { cluster, units } = await withFiveSnapshots();
    const lower = (prompts: Prompts) => runOn(cluster, 'schedule-snapshots', { keep: 2 }, { prompts });
    expect((await lower({})).error?.code).toBe('not-confirmed');
    expect((await lower({ prompt: async () => '' })).outcome).toBe('interrupted');
    expect(units()).toContain('/data/etcd 200');
    expect((await lower({ prompt: async () => 'y' })).error).toBeUndefined();
    expect(units()).toMatch(/\/data\/etcd 2\s/);
  });
});
