// `status` caches the description of a snapshot for the rest of the day, unless the file changes.
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { disksOf } from '../../src/facts/snapshots/on-hosts.ts';
import { snapshotStore } from '../../src/history/snapshot-store.ts';
import { FILE_BYTES } from '../../src/host/read-command.ts';
import { memoryCluster } from '../../src/memory-cluster/cluster.ts';
import { site } from '../support/cli.ts';
import { stageOn } from '../support/memory-cluster/runs.ts';
import { probeOn } from '../support/memory-cluster/status.ts';

async function withSnapshot() {
  const { folder, remove } = await site({});
  onTestFinished(remove);
  const cluster = await memoryCluster({ voters: 1, platform: 'systemd' });
  await stageOn(cluster).run('snapshot');
  const io = { cwd: folder, env: { QUORATE_STATE_DIR: folder }, clock: cluster.clock, random: () => 'r' };
  const list = async () => {
    const { probe, running } = probeOn(cluster);
    const listing = snapshotStore(
      io,
      [cluster.platform.backupDirectory],
      undefined,
      disksOf(probe, ['node001']),
    ).list();
    await running.until(listing);
    return { snapshots: await listing, isRead: running.commands.some(command => command.includes(FILE_BYTES)) };
  };
  return { cluster, folder, list, first: await list() };
}

test('an unchanged snapshot is described without reading it again', async () => {
  const { list, first } = await withSnapshot();
  expect(first).toMatchObject({ isRead: true, snapshots: [{ hosts: ['node001'] }] });
  expect(await list()).toEqual({ ...first, isRead: false });
});

test('a host reads a few snapshots at a time', async () => {
  const { cluster, first } = await withSnapshot();
  const { disk } = cluster.machine('node001');
  const [{ path }] = first.snapshots;
  const { entry } = disk.allFiles().find(file => file.path === path);
  for (let copy = 1; copy < 8; copy++) disk.write(`${path}-${copy}`, entry);
  const { probe, running } = probeOn(cluster);
  const listing = disksOf(probe, ['node001']).list([cluster.platform.backupDirectory], []);
  await running.until(listing);
  expect(await listing).toHaveLength(8);
  const reads = running.commands.filter(command => command.includes(FILE_BYTES));
  const files = reads.map(command => /etcd-\S+-\d{14}\S*/.exec(command)[0]);
  // Each file takes several reads, so the fourth goes to one of the first three files again.
  expect([new Set(files.slice(0, 3)).size, new Set(files.slice(0, 4)).size]).toEqual([3, 3]);
});

test('a snapshot that was overwritten is read again', async () => {
  const { cluster, list, first } = await withSnapshot();
  cluster.machine('node001').disk.writeText(first.snapshots[0].path, '', 0o600);
  expect((await list()).snapshots).toMatchObject([{ damage: 'it is empty' }]);
});

test('a damaged cache of snapshot descriptions is ignored', async () => {
  const { cluster, folder, list, first } = await withSnapshot();
  await writeFile(
    join(folder, 'clusters/described-snapshots-1'),
    `${Math.floor(cluster.clock.now() / 86_400_000)} {"pa`,
  );
  expect(await list()).toEqual(first);
});
