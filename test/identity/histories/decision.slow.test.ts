// What `status` and the playbooks do beside two histories of the same data, and the ordinary states that are not such a split.
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { renderStatus } from '../../../src/cli/status/status-report.ts';
import type { StampedEvent } from '../../../src/core/event.ts';
import { anonymizeRecording } from '../../../src/diagnosis/recording/anonymize.ts';
import { recordingText } from '../../../src/diagnosis/recording/recording.ts';
import { etcdServersOn } from '../../../src/memory-cluster/api-server.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { withKey, withRoles } from '../../../src/memory-cluster/database.ts';
import { bringBack, emptyDisk, takeAway } from '../../../src/memory-cluster/events.ts';
import { removeMember } from '../../../src/memory-cluster/membership.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { reportOfText } from '../../diagnosis/recordings.ts';
import { addLearner, addVoter, memberOn, removeNode, stopForGood } from '../../support/changes-by-hand.ts';
import { acceptOn, forgetCluster } from '../../support/memory-cluster/record.ts';
import { type MemoryRun, runOn } from '../../support/memory-cluster/runs.ts';
import { checkStatusOn, statusOn } from '../../support/memory-cluster/status.ts';
import { copiesIn, copiesOfKey, servingClusters } from '../../support/whereabouts.ts';
import { compact, put } from '../lost-majority.ts';
import { errorsIn, followAdvice } from '../operator.ts';
import { deviceOf } from './mishaps.ts';
import { forceNewCluster, restoreByHand, type Scene, stageScene } from './scenes.ts';

const BOTH_WROTE: Scene = {
  platform: 'bcm',
  recovery: 'forced',
  past: 'status before',
  writers: 'both',
  returning: 'all',
  old: 'running',
  compacted: 'neither',
  clients: 'idle',
  recovered: 'running',
  keeps: 'new',
};

const staged = (changes: Partial<Scene> = {}) => stageScene({ ...BOTH_WROTE, ...changes });
const errorKinds = async (cluster: MemoryCluster) => errorsIn(await statusOn(cluster)).map(({ kind }) => kind);

/** Overwrites the last writes and compacts them away, as Kubernetes does with its leases within minutes. */
function renewAndCompact(cluster: MemoryCluster, ...keys: readonly string[]): void {
  put(cluster, ...keys);
  compact(cluster);
}

describe('if each history has writes of its own', () => {
  test('status has both saved, and then shows the choice', async () => {
    const { cluster } = await staged();
    const first = await statusOn(cluster);
    const { report, typed } = await followAdvice(cluster);
    expect(typed).toEqual([
      'quorate run snapshot-without-quorum -e node=node001 → done',
      'quorate run snapshot-without-quorum -e node=node002 → done',
    ]);
    const screens = [first, report].map(one => renderStatus(one, undefined, false, 80));
    await expect(screens.join('\n')).toMatchFileSnapshot('choice.txt');
  });

  test('the first line is not printed before the split is known', async () => {
    const { cluster } = await staged({ past: 'status before and after' });
    let isAnnounced = false;
    await statusOn(cluster, () => {
      isAnnounced = true;
    });
    expect(isAnnounced).toBe(false);
  });

  test('the snapshot of a history does not advise its restore', async () => {
    const { cluster } = await staged({ recovery: 'restored' });
    await statusOn(cluster);
    const { outcome, events } = await runOn(cluster, 'snapshot-without-quorum', { node: 'node002' });
    expect(outcome).toBe('done');
    expect(JSON.stringify(events.filter(({ type }) => type === 'task-ended'))).not.toContain(
      'quorate run restore-cluster',
    );
  });

  test.each(['status before', 'status before and after'])(
    'a playbook changes nothing before the choice (%s)',
    async past => {
      const { cluster } = await staged({ past });
      await statusOn(cluster);
      const { error, events } = await runOn(cluster, 'remove-member', { node: 'node002' });
      expect(error).toMatchObject({ code: 'wrong-cluster', message: expect.stringContaining('two histories') });
      expect(events.filter(({ type }) => type === 'changing')).toEqual([]);
    },
  );

  test('--accept needs a host', async () => {
    const { cluster } = await staged();
    await expect(acceptOn(cluster)).rejects.toMatchObject({ hint: expect.stringContaining('--accept node002') });
  });

  test('a user or a role counts as a write', async () => {
    const { cluster } = await staged({ recovery: 'restored', writers: 'new' });
    cluster.etcd.update(cluster.machine('node002').server, database => withRoles(database, ['backup']));
    expect(await errorKinds(cluster)).toEqual(['histories-differ']);
  });

  test('an anonymized recording has no key', async () => {
    const { cluster } = await staged({ recovery: 'restored' });
    cluster.etcd.write(cluster.machine('node001').server, database => withKey(database, '/secrets/payroll', 'x'));
    const { recording, report } = await checkStatusOn(cluster);
    const text = recordingText(recording, report, '0');
    expect(reportOfText(text).causes).toEqual(report.causes);
    expect(text).toContain('payroll');
    expect(anonymizeRecording(text, ['node001', 'node002', 'node003'])).not.toContain('payroll');
  });
});

describe('status leaves the choice to the administrator', () => {
  test('if a compaction has removed the last writes of the old members', async () => {
    const { cluster } = await staged({ writers: 'new' });
    renewAndCompact(cluster, ...cluster.acknowledged);
    expect((await statusOn(cluster)).causes).toMatchObject([
      {
        kind: 'histories-differ',
        evidence: [expect.any(String), expect.stringContaining('may have writes of its own')],
      },
    ]);
  });

  test('if the databases of the old members cannot be read', async () => {
    const { cluster } = await staged({ writers: 'new' });
    cluster.hangs = (host, { argv }) =>
      host !== 'node001' && argv.includes('/var/lib/etcd/member/snap/db') && argv[0] === 'sh';
    expect(await errorKinds(cluster)).toEqual(['histories-differ']);
  });

  test.each(['nobody', 'old', 'new'])('even if one side has every write (written by %s)', async writers => {
    const { cluster } = await staged({ writers });
    expect(await errorKinds(cluster)).toEqual(['histories-differ']);
  });

  test('if a compaction has left a restored member no change in common with the old ones', async () => {
    const { cluster } = await staged({ recovery: 'restored', writers: 'new', compacted: 'new' });
    expect(await errorKinds(cluster)).toEqual(['histories-differ']);
  });

  test('if the forced cluster has kept a learner', async () => {
    const cluster = await memoryCluster({ voters: 3, platform: 'systemd', version: '3.5.16' });
    put(cluster, 'lease');
    await addLearner(cluster, 'node004');
    const learner = memberOn(cluster, 'node004');
    takeAway(cluster, 'node002', 'node003', 'node004');
    forceNewCluster(cluster, 'node001');
    await cluster.pass(30);
    const machine = cluster.machine('node001');
    machine.stop();
    const { log, database } = machine.data;
    const members = [...log.members.filter(({ isLearner }) => !isLearner), learner];
    machine.save({ log: { ...log, members }, database: { ...database, members } });
    machine.start();
    bringBack(cluster, 'node002', 'node003');
    await cluster.pass(60);
    expect(await errorKinds(cluster)).toEqual(['histories-differ']);
  });

  test('if --accept was typed for an earlier recovery', async () => {
    const { cluster } = await staged({ platform: 'systemd', past: 'accepted' });
    await followAdvice(cluster, undefined, { isOpen: ({ kind }) => kind !== 'backup-missing' });
    const others = cluster.healthyVoters.map(({ host }) => host.name).filter(node => node !== 'node001');
    cluster.machine('node001').setCut(true);
    forceNewCluster(cluster, 'node001');
    cluster.write(others[0]);
    cluster.machine('node001').setCut(false);
    cluster.write('node001');
    await cluster.pass(60);
    expect(await errorKinds(cluster)).toEqual(['histories-differ']);
  });

  test.each([
    ['did not compare the histories', 'forced-member'],
    ['chose between them', 'covered-history'],
  ])('in the recording of a release that %s', (_, name) => {
    const file = new URL(`../../compatibility/recordings/${name}.json.gz`, import.meta.url);
    const { causes, advice } = reportOfText(gunzipSync(readFileSync(file)).toString());
    expect(causes.map(({ kind }) => kind)).toEqual(['histories-differ']);
    expect(advice.run?.playbook).toBe('snapshot-without-quorum');
  });
});

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s, if two histories serve', platform => {
  const bothServing = async () => (await staged({ platform, recovery: 'restored' })).cluster;
  const savedNodes = ({ events }: MemoryRun) =>
    events.flatMap(event => (event.type === 'run-ended' ? event.left.map(({ host }) => host) : [])).toSorted();

  test('snapshot saves both before the choice, and only the one that is kept after it', async () => {
    const cluster = await bothServing();
    await statusOn(cluster);
    const before = await runOn(cluster, 'snapshot');
    expect([before.error, savedNodes(before)]).toEqual([undefined, ['node001', 'node002', 'node003']]);
    await acceptOn(cluster, 'node001');
    const after = await runOn(cluster, 'snapshot');
    expect([after.error, savedNodes(after)]).toEqual([undefined, ['node001']]);
  });

  test('stop-old-members stops only the one that was given up', async () => {
    const cluster = await bothServing();
    const stop = async (nodes: string) => (await runOn(cluster, 'stop-old-members', { nodes })).error?.message;
    expect(await stop('node002,node003')).toContain('two histories');
    await acceptOn(cluster, 'node001');
    expect(await stop('node001')).toBe('node001 has a member of the cluster');
    expect(servingClusters(cluster)).toHaveLength(2);
    expect(await stop('node002,node003')).toBeUndefined();
    expect(servingClusters(cluster)).toMatchObject([{ nodes: ['node001'] }]);
  });

  test('a write that arrives just before the stop is saved on a host that stays', async () => {
    const cluster = await bothServing();
    await followAdvice(cluster);
    const { run } = (await acceptOn(cluster, 'node001')).advice;
    const at = (event: StampedEvent) => void (event.type === 'changing' && cluster.write('node002'));
    expect((await runOn(cluster, run.playbook, run.inputs, { at })).error).toBeUndefined();
    const holders = copiesOfKey(cluster, cluster.acknowledged.at(-1)).map(({ host }) => host);
    expect(holders).toContain(platform === 'bcm' ? 'headnode' : 'node001');
  });
});

describe('under BCM, a node that is off', () => {
  test('is removed only under "Only if" after a recovery by hand, and the plan names NOSYNC', async () => {
    const { cluster } = await staged({ writers: 'new', old: 'off' });
    const { advice, fallback } = await statusOn(cluster);
    expect(advice).toMatchObject({ command: null, instead: expect.stringContaining('bring node002, node003 back') });
    expect(fallback.plan[0].command).toBe('quorate run remove-member -e node=node002');
    const { events } = await runOn(cluster, 'remove-member', { node: 'node002' });
    expect(JSON.stringify(events.filter(({ type }) => type === 'task-started'))).toContain(
      'Protect the data on node002 (NOSYNC, so no image updates)',
    );
    expect(deviceOf(cluster, 'node002').installmode).toBe('NOSYNC');
  });

  test('keeps its writes after a restore with `lost`, and status has them saved when it is back', async () => {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.write();
    cluster.machine('node001').stop();
    await cluster.pass(10);
    cluster.write('node002');
    takeAway(cluster, 'node002', 'node003');
    await cluster.pass(60);
    await followAdvice(cluster, undefined, { givesUpNodes: true });
    expect(servingClusters(cluster)).toMatchObject([{ missing: [cluster.acknowledged[1]] }]);
    bringBack(cluster, 'node002');
    await cluster.pass(120);
    expect((await followAdvice(cluster)).typed).toEqual(['quorate run stop-old-members -e nodes=node002 → done']);
    expect(copiesOfKey(cluster, cluster.acknowledged[1]).map(({ kind }) => kind)).toContain('snapshot');
  });

  test.each([false, true])('gets no NOSYNC if a quorum removes it (by hand: %s)', async isByHand => {
    const cluster = await memoryCluster({ voters: 3 });
    cluster.write();
    takeAway(cluster, 'node003');
    await cluster.pass(60);
    if (isByHand) removeMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, 'node003').id);
    const { plan, fallback } = await statusOn(cluster);
    const [{ run }] = isByHand ? plan : fallback.plan;
    expect((await runOn(cluster, run.playbook, run.inputs, run)).error).toBeUndefined();
    expect(deviceOf(cluster, 'node003').installmode).toBe('');
  });
});

test.each(['bcm', 'systemd', 'kubeadm'] as const)(
  'on %s, an old node that returns empty does not make status replace the forced cluster',
  async platform => {
    const { cluster } = await staged({ platform, writers: 'new', old: 'off' });
    const { clusterId } = leadingServer(cluster).data.log;
    emptyDisk(cluster, 'node002');
    bringBack(cluster, 'node002');
    await cluster.pass(120);
    const { report, typed } = await followAdvice(cluster, undefined, {
      givesUpNodes: true,
      isOpen: ({ kind }) => kind !== 'backup-missing',
    });
    expect(errorsIn(report), typed.join('\n')).toEqual([]);
    expect(servingClusters(cluster), typed.join('\n')).toMatchObject([{ clusterId, nodes: { length: 3 } }]);
  },
);

test.each(['forced', 'restored'])(
  'before any old member returns, status does not advise restoring a later snapshot over the writes of a %s survivor',
  async recovery => {
    const cluster = await memoryCluster({ voters: 3 });
    put(cluster, 'a', 'b');
    const { database } = leadingServer(cluster).data;
    cluster.machine('node001').setCut(true);
    put(cluster, 'c', 'd', 'e', 'f');
    expect((await runOn(cluster, 'snapshot')).error).toBeUndefined();
    await statusOn(cluster);
    takeAway(cluster, 'node002', 'node003');
    cluster.machine('node001').setCut(false);
    if (recovery === 'forced') forceNewCluster(cluster, 'node001');
    else restoreByHand(cluster, database, { nodes: ['node001'] });
    await cluster.pass(60);
    cluster.write();
    const { report, typed } = await followAdvice(cluster);
    expect(leadingServer(cluster).data.database.keys.has(cluster.acknowledged[0]), typed.join('\n')).toBe(true);
    expect(report.advice).toMatchObject({ command: null, reason: expect.stringContaining('quorate status --accept') });
  },
);

test.each(['--force-new-cluster', '--force-new-cluster=true', '-force-new-cluster=1'])(
  'under BCM, the advice takes %s out of the role, and not out of the unit',
  async option => {
    const cluster = await memoryCluster({ voters: 1 });
    await cluster.cmsh(
      `configurationoverlay; use kube-default-etcd; roles; use etcd::host; append options ${option}; commit`,
    );
    await cluster.pass(120);
    const [{ kind, hint }] = (await statusOn(cluster)).causes;
    expect(kind).toBe('new-cluster-forced');
    await cluster.cmsh(/cmsh -c '(.*)'/.exec(hint)[1]);
    await cluster.pass(120);
    expect(await errorKinds(cluster)).toEqual([]);
  },
);

test('under BCM, a node joins again although the unit of its former member still has --force-new-cluster', async () => {
  const { cluster } = await staged({ writers: 'new', old: 'retired' });
  await acceptOn(cluster, 'node001');
  setFlags(cluster.machine('node002'), { 'force-new-cluster': 'true' });
  expect((await runOn(cluster, 'extend-to-three', { nodes: 'node001,node002,node003' })).error).toBeUndefined();
});

test('under BCM 11, two former members that still have the role are removed one after the other', async () => {
  const { cluster } = await staged({ recovery: 'forced, with a stale database', writers: 'new' });
  await acceptOn(cluster, 'node001');
  for (const node of ['node002', 'node003'])
    expect((await runOn(cluster, 'remove-member', { node })).error).toBeUndefined();
  expect(etcdServersOn(cluster.apiHost)).toEqual(['https://10.141.0.1:2379']);
});

test('the old history is restored from its own data if it is chosen and its majority never returns', async () => {
  const { cluster, old } = await staged({ returning: 'one' });
  await followAdvice(cluster);
  await acceptOn(cluster, 'node002');
  await runOn(cluster, 'stop-old-members', { nodes: 'node001' });
  await cluster.pass(120);
  const { run } = (await statusOn(cluster)).fallback.plan.find(step => step.run);
  expect((await runOn(cluster, run.playbook, run.inputs, run)).error).toBeUndefined();
  expect(old.ownKeys.filter(key => !leadingServer(cluster).data.database.keys.has(key))).toEqual([]);
});

describe.each(['bcm', 'systemd', 'kubeadm'] as const)('on %s', platform => {
  async function withStoppedFollower(): Promise<MemoryCluster> {
    const cluster = await memoryCluster({ voters: 3, platform });
    put(cluster, 'lasting', 'lease');
    await statusOn(cluster);
    await stopForGood(cluster, 'node003');
    renewAndCompact(cluster, 'lease');
    return cluster;
  }

  const savedFiles = (cluster: MemoryCluster) => copiesIn(cluster).filter(({ path }) => path.includes('/replaced/'));

  test('a follower that is behind is no second history, and its replacement saves nothing', async () => {
    const cluster = await withStoppedFollower();
    expect(await errorKinds(cluster)).toEqual(['etcd-stopped']);
    const { error } = await runOn(cluster, 'replace-failed-member', { node: 'node003', despite_data: true });
    expect(error).toBeUndefined();
    expect(savedFiles(cluster)).toEqual([]);
  });

  test('a member that was removed while it was off is no second history', async () => {
    const cluster = await withStoppedFollower();
    takeAway(cluster, 'node003');
    removeMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, 'node003').id);
    bringBack(cluster, 'node003');
    await cluster.pass(60);
    expect(await errorKinds(cluster)).toEqual([]);
  });

  test.each([
    ['remove-member', { node: 'node002' }, 'node001', 'old'],
    ['replace-failed-member', { node: 'node001', despite_data: true }, 'node002', 'new'],
  ])('%s saves the data of a history that was given up, and names the file', async (playbook, inputs, kept, lost) => {
    const { cluster, ...sides } = await staged({ platform, recovered: kept === 'node001' ? 'running' : 'stopped' });
    await acceptOn(cluster, kept);
    const { error, events } = await runOn(cluster, playbook, inputs);
    expect(error).toBeUndefined();
    const file = savedFiles(cluster).find(({ host }) => host !== inputs.node);
    expect(copiesOfKey(cluster, sides[lost].ownKeys.at(-1))).toContainEqual(file);
    const eventsOf = (type: string): string => JSON.stringify(events.filter(event => event.type === type));
    expect(eventsOf('warning')).toContain(`/replaced/etcd-${inputs.node}-TIME`);
    expect(eventsOf('run-ended')).toContain(file.path);
  });
});

test('a follower that has missed the addition of members is no second history', async () => {
  const cluster = await memoryCluster({ voters: 3, platform: 'systemd' });
  put(cluster, 'lease');
  const stale = cluster.machine('node003').data;
  await addVoter(cluster, 'node004');
  await addVoter(cluster, 'node005');
  renewAndCompact(cluster, 'lease');
  await stopForGood(cluster, 'node003');
  cluster.machine('node003').save(stale);
  expect(await errorKinds(cluster)).toEqual(['etcd-stopped']);
});

describe.each(['bcm', 'systemd'] as const)('on %s, the data of a regular removal are no second history', platform => {
  async function stopAndRemove(cluster: MemoryCluster, node: string): Promise<void> {
    await stopForGood(cluster, node);
    removeMember(cluster.etcd, leadingServer(cluster), memberOn(cluster, node).id);
  }

  const removals: Record<string, { voters: number; remove(cluster: MemoryCluster): Promise<void> }> = {
    'the learner of a single voter': {
      voters: 1,
      async remove(cluster) {
        await addLearner(cluster, 'node002');
        await stopAndRemove(cluster, 'node002');
      },
    },
    'a single voter that has moved to another node': {
      voters: 1,
      async remove(cluster) {
        await addVoter(cluster, 'node002');
        await removeNode(cluster, 'node001');
      },
    },
    'two of three voters, which have both recorded their removal': {
      voters: 3,
      async remove(cluster) {
        for (const node of ['node003', 'node002']) await removeNode(cluster, node);
      },
    },
    'two of three voters with a replacement in between, of which only the second has recorded its removal': {
      voters: 3,
      async remove(cluster) {
        await stopAndRemove(cluster, 'node003');
        await cluster.platform.retire(cluster, cluster.machine('node003'));
        await addVoter(cluster, 'node004');
        await removeNode(cluster, 'node002');
      },
    },
    'three of five voters, of which only the first has data left': {
      voters: 5,
      async remove(cluster) {
        await stopAndRemove(cluster, 'node005');
        for (const node of ['node004', 'node003']) {
          await removeNode(cluster, node);
          emptyDisk(cluster, node);
        }
      },
    },
  };

  test.each(Object.entries(removals))('%s', async (_, { voters, remove }) => {
    const cluster = await memoryCluster({ voters, platform });
    put(cluster, 'lasting', 'lease');
    await statusOn(cluster);
    await remove(cluster);
    renewAndCompact(cluster, 'lease');
    await cluster.pass(120);
    expect(await errorKinds(cluster)).toEqual([]);
    expect((await runOn(cluster, 'snapshot')).error).toBeUndefined();
  });
});

test('a replacement saves the only copy even if status has never seen the split', async () => {
  const { cluster, ...sides } = await staged({ recovery: 'restored', recovered: 'stopped' });
  await cluster.platform.retire(cluster, cluster.machine('node001'));
  await cluster.pass(60);
  forgetCluster(cluster);
  expect(
    (await runOn(cluster, 'replace-failed-member', { node: 'node001', despite_data: true })).error,
  ).toBeUndefined();
  takeAway(cluster, 'node001');
  bringBack(cluster, 'node001');
  await cluster.pass(120);
  expect(copiesOfKey(cluster, sides.new.ownKeys.at(-1))).toMatchObject([{ kind: 'snapshot' }]);
});

test('data that nothing has touched for a month are left over, and no reason for a choice', async () => {
  const { cluster } = await staged({ platform: 'systemd', old: 'retired' });
  expect(await errorKinds(cluster)).toEqual(['histories-differ']);
  for (const node of ['node002', 'node003'])
    for (const { entry } of cluster.machine(node).disk.allFiles()) entry.modifiedAtMs -= 31 * 86_400_000;
  expect(await errorKinds(cluster)).toEqual([]);
});
