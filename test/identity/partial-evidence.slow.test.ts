// The guards tell a member's data from other data, also if a host shows them only a part of the truth.
import { describe, expect, test } from 'vitest';
import { Unreachable } from '../../src/core/failure.ts';
import { leadingServer } from '../../src/memory-cluster/by-hand.ts';
import { connect } from '../../src/memory-cluster/connection.ts';
import { emptyDisk } from '../../src/memory-cluster/events.ts';
import { writeData } from '../../src/memory-cluster/settings.ts';
import { stopForGood } from '../support/changes-by-hand.ts';
import { databaseAt } from '../support/database-stubs.ts';
import { runOn } from '../support/memory-cluster/runs.ts';
import { onHost, service, stage } from './evidence/trials.ts';
import { OTHERS, restoreByHand } from './lost-majority.ts';

describe.each(['bcm', 'systemd', 'kubeadm'])('an unattended deletion of a data directory under %s', platform => {
  const deleteOn = (cluster, host) =>
    runOn(cluster, onHost(host, 'file: { path: /srv/data, state: absent }'), {}, { prompts: {} });

  function writeScratchData({ disk }) {
    disk.makeDirectory('/srv/data/member/snap');
    disk.write('/srv/data/member/snap/db', { kind: 'database', database: databaseAt(7) });
  }

  test('finishes for a scratch copy on a host without etcd', async () => {
    const cluster = await stage({ site: { platform } });
    writeScratchData(cluster.machine('headnode'));
    expect((await deleteOn(cluster, 'headnode')).error).toBeUndefined();
  });

  test("is refused if a host without etcd sees a member's own files there", async () => {
    const cluster = await stage({ site: { platform } });
    const { disk } = cluster.machine('headnode');
    writeData(disk, cluster.machine('node001').dataPaths, leadingServer(cluster).data, 'root');
    disk.makeDirectory('/srv');
    disk.move('/var/lib/etcd', '/srv/data');
    expect((await deleteOn(cluster, 'headnode')).error?.message).toContain('both hosts seem to share');
  });

  test("needs consent on a member's node that has lost its unit or manifest", async () => {
    const cluster = await stage({ site: { platform } });
    const machine = cluster.machine('node003');
    await stopForGood(cluster, 'node003');
    for (const folder of [...machine.unitFolders, '/etc/kubernetes']) machine.disk.remove(folder);
    machine.reloadUnits();
    machine.disk.makeDirectory('/srv');
    machine.disk.move('/var/lib/etcd', '/srv/data');
    expect((await deleteOn(cluster, 'node003')).error?.code).toBe('not-confirmed');
  });
});

test.each(['bcm', 'systemd'])(
  'the last copy is not started beside peers whose ssh is filtered, under %s',
  async platform => {
    const cluster = await stage({ site: { platform }, prepare: one => restoreByHand(one, { bump: 1e9 }) });
    const filtered = (_, host) =>
      OTHERS.includes(host) ? Promise.reject(new Unreachable(host, 'it does not answer')) : connect(cluster, host);
    const { error } = await runOn(cluster, service('node001', 'started'), {}, { connect: filtered });
    expect(error?.message).toContain('only copy');
  },
);

test('an empty start is refused beside a stopped peer that alone was updated from etcd 3.5.16', async () => {
  const cluster = await stage({});
  await stopForGood(cluster, 'node003');
  // The newer etcd has stored the URLs that its own member published at the restart, and no others.
  const machine = cluster.machine('node003');
  const { log, database } = machine.data;
  const members = log.members.map(member => (member.id === log.memberId ? member : { ...member, clientUrls: [] }));
  machine.save({ log, database: { ...database, members } });
  for (const node of ['node001', 'node002']) emptyDisk(cluster, node);
  const { error } = await runOn(cluster, service('node001', 'started'));
  expect(error?.message).toContain('the cluster has data on node003');
});

test.each(['Input/output error', 'Structure needs cleaning', 'Bad message'])(
  'a member whose database fails with "%s" can be replaced',
  async cause => {
    const cluster = await stage({ prepare: one => stopForGood(one, 'node003') });
    const failure = { code: 0, stdout: '', stderr: `dd: failed to open 'db': ${cause}\n`, durationMs: 0 };
    async function damaged(_, host) {
      const direct = await connect(cluster, host);
      const isAffected = ({ argv }) => host === 'node003' && /file-bytes.*member\/snap\/db/s.test(argv.join(' '));
      return { ...direct, execute: async job => (isAffected(job) ? failure : await direct.execute(job)) };
    }
    const inputs = { node: 'node003', replacement: 'node004', despite_data: true };
    expect((await runOn(cluster, 'replace-failed-member', inputs, { connect: damaged })).error).toBeUndefined();
  },
);
