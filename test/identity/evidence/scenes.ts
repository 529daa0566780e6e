// The scenes in which quorate, with all the evidence, refuses a change because of the quorum or the data.
import type { risks } from '../../../src/core/risk-names.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { bringBack, emptyDisk, takeAway } from '../../../src/memory-cluster/events.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { writeData } from '../../../src/memory-cluster/settings.ts';
import { exceedQuota } from '../../../src/stage/by-hand.ts';
import { addLearner, announceLearner, saveSnapshot, stopForGood } from '../../support/changes-by-hand.ts';
import { foundEmptyMajority, startEtcd, startStrayCluster, unmountDisk } from '../../support/cluster-events.ts';
import { databaseAt } from '../../support/database-stubs.ts';
import { runOn, stageOn } from '../../support/memory-cluster/runs.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { copiesIn } from '../../support/whereabouts.ts';
import { compact, foundAgain, OTHERS, put, restoreByHand, rollBack } from '../lost-majority.ts';
import { onHost, type Scene, service } from './trials.ts';

const THREE = ['node001', ...OTHERS];
const BCM = { platform: 'bcm' } as const;
const SNAPSHOT = '/var/backups/etcd/etcd-by-hand-4';
const STOP_OLD = ['quorum-lost', 'unseen'];

const START = service('node001', 'started');
const WIPE = onHost('node001', 'directory: { path: /var/lib/etcd, state: empty }');
const member = (name: string, state: string) =>
  onHost('headnode', `etcdctl_member: { name: ${name}, state: ${state} }`);
const REMOVE = member('node001', 'absent');
const restore = (more = '') =>
  onHost(
    'node001',
    `etcd_restore: { snapshot: ${SNAPSHOT}, name: etcd1, members: ["etcd1=https://10.141.0.1:2380"], token: new, dest: /var/lib/etcd${more} }`,
  );

const stopThird = (cluster: MemoryCluster) => stopForGood(cluster, 'node003');

async function restoreAndCompact(cluster: MemoryCluster): Promise<void> {
  await restoreByHand(cluster, { bump: 1e9 });
  put(cluster, 'lease');
  compact(cluster);
}

/** The majority starts empty while node001 is off, after `status` has seen the cluster. */
async function foundWithoutFirst(cluster: MemoryCluster): Promise<void> {
  await statusOn(cluster);
  await cluster.pass(60);
  await foundEmptyMajority(cluster, 'node001', 'serves-old-data');
}

function saveAndStopFirst(cluster: MemoryCluster): void {
  saveSnapshot(cluster);
  cluster.machine('node001').stop();
}

async function startRival(cluster: MemoryCluster): Promise<void> {
  await statusOn(cluster);
  startStrayCluster(cluster, 'node004');
  cluster.write('node004');
}

/** Only node003 has the writes since the snapshot, and no member runs. */
async function leaveNewerData(cluster: MemoryCluster): Promise<void> {
  saveAndStopFirst(cluster);
  await cluster.pass(10);
  put(cluster, 'newer');
  emptyDisk(cluster, 'node002');
  await stopThird(cluster);
}

/** Only node003 has the writes since the snapshot, and BCM no longer lists it as a node of etcd. */
async function retireNewest(cluster: MemoryCluster): Promise<void> {
  saveSnapshot(cluster);
  put(cluster, 'newer');
  await stageOn(cluster).retire('node003');
  await stageOn(cluster).stop('node001', 'node002');
  for (const node of ['node001', 'node002']) emptyDisk(cluster, node);
}

const RESTORE_UNDER_BCM = {
  playbook: 'restore-cluster',
  inputs: { nodes: 'node001', snapshot: '/cm/shared/backup/etcd/etcd-by-hand-4' },
  allow: STOP_OLD,
};

function installTooNew(cluster: MemoryCluster): void {
  cluster.machine('node003').installedVersion = '3.7.1';
}

/** A database of which nothing can be read looks truncated, and a damaged member must be replaceable. */
const LOOKS_TRUNCATED = /^node001: .*file-bytes.*silence/;

const AFTER_A_CHANGE = 'It judges what has happened since the run began, and not the state before a change.';
const ABOUT_CLIENTS = 'It protects clients, and neither the quorum nor the data.';

/** The scenes of each risk, or the reason why it has none. */
export const RISK_SCENES: Readonly<Record<keyof typeof risks, readonly Scene[] | string>> = {
  'only-copy': [
    { name: 'start after a restore by hand', prepare: restoreAndCompact, playbook: START },
    {
      name: 'start-member after a restore by hand',
      site: BCM,
      prepare: restoreAndCompact,
      playbook: 'start-member',
      inputs: { node: 'node001' },
    },
    {
      name: 'removal after a restore by hand',
      prepare: restoreAndCompact,
      playbook: 'remove-member',
      inputs: { node: 'node001' },
      isHarmed: cluster => leadingServer(cluster).data.log.members.length < 3,
    },
    { name: 'start after an empty start', prepare: foundAgain, playbook: START },
    { name: 'wipe after an empty start', site: BCM, prepare: foundAgain, playbook: WIPE },
    { name: 'start after a rollback', limits: LOOKS_TRUNCATED, prepare: rollBack, playbook: START },
    { name: 'wipe after a rollback', limits: LOOKS_TRUNCATED, prepare: rollBack, playbook: WIPE },
    { name: 'removal of a survivor that is off', prepare: foundWithoutFirst, playbook: REMOVE },
    {
      name: 'removal of a survivor that serves its old data',
      async prepare(cluster) {
        await foundWithoutFirst(cluster);
        bringBack(cluster, 'node001');
      },
      playbook: onHost('headnode', 'etcdctl_member: { name: node001, state: absent, via: [node002, node003] }'),
    },
    {
      name: 'start of a member that began empty',
      async prepare(cluster) {
        await foundWithoutFirst(cluster);
        await statusOn(cluster);
        for (const node of OTHERS) cluster.machine(node).stop();
      },
      playbook: service('node002', 'started'),
    },
  ],
  'backup-not-kept': [
    {
      name: 'snapshot into a folder that a boot deletes',
      site: BCM,
      playbook: 'snapshot',
      inputs: { backup_dir: '/srv/etcd' },
    },
  ],
  unseen: [
    { name: 'stop of an etcd of another cluster', prepare: startRival, playbook: service('node004', 'stopped') },
    {
      name: 'restore while most hosts are cut off',
      prepare(cluster) {
        saveAndStopFirst(cluster);
        for (const node of [...OTHERS, 'node004']) cluster.machine(node).setCut(true);
      },
      playbook: restore(),
    },
  ],
  'quorum-lost': [
    { name: 'stop of a second voter', prepare: stopThird, playbook: service('node002', 'stopped') },
    {
      name: 'kill of a second voter',
      site: BCM,
      prepare: stopThird,
      playbook: onHost('headnode', 'command: ssh node002 pkill etcd'),
    },
    {
      name: 'stop of a second pod',
      site: { platform: 'kubeadm' },
      prepare: stopThird,
      playbook: onHost('node002', 'etcd_pod: { state: stopped }'),
    },
  ],
  'last-voter': [{ name: 'removal of the only voter', site: { voters: 1 }, playbook: REMOVE }],
  'shared-data': [
    {
      name: "wipe of another member's files",
      prepare(cluster) {
        const { disk } = cluster.machine('node004');
        writeData(disk, cluster.machine('node001').dataPaths, leadingServer(cluster).data, 'root');
      },
      playbook: onHost('node004', 'directory: { path: /var/lib/etcd, state: empty }'),
    },
  ],
  'has-quorum': [
    { name: 'restore beside a quorum', prepare: saveAndStopFirst, playbook: restore() },
    {
      name: 'restore beside lost nodes that serve',
      prepare: saveAndStopFirst,
      playbook: restore(', lost: [node002, node003], via: [node001]'),
    },
  ],
  'newer-data': [
    {
      name: 'restore of an old snapshot',
      prepare: leaveNewerData,
      playbook: 'restore-cluster',
      inputs: { nodes: 'node001', snapshot: SNAPSHOT },
      allow: STOP_OLD,
    },
    {
      name: 'restore while a node without a role has newer data',
      // Nothing says that this node ever had a member, and any compute node may be slow.
      limits: /^node003: (the login|stat .*timeout|.*file-bytes.*silence)/,
      site: BCM,
      prepare: retireNewest,
      ...RESTORE_UNDER_BCM,
    },
    {
      name: 'restore while a former member without a role has newer data',
      site: BCM,
      async prepare(cluster) {
        await statusOn(cluster);
        await retireNewest(cluster);
      },
      ...RESTORE_UNDER_BCM,
    },
  ],
  'no-snapshot': [
    { name: 'restart of the only voter', site: { voters: 1 }, playbook: service('node001', 'restarted') },
  ],
  'voters-down': [
    {
      name: 'restart beside a dead voter',
      site: { voters: 5 },
      prepare: stopThird,
      playbook: service('node002', 'restarted'),
    },
  ],
  'learner-down': [
    {
      name: 'promotion of a dead learner',
      async prepare(cluster) {
        await addLearner(cluster, 'node004');
        await stopForGood(cluster, 'node004');
      },
      playbook: member('node004', 'voter'),
    },
  ],
  leader: [{ name: 'stop of the leader', playbook: service('node001', 'stopped') }],
  'cannot-start': [
    {
      name: 'stop of a member whose files were deleted',
      prepare: cluster => cluster.machine('node003').disk.remove('/var/lib/etcd/member'),
      playbook: service('node003', 'stopped'),
    },
    {
      name: 'restart with a setting that etcd rejects',
      prepare: cluster => setFlags(cluster.machine('node003'), { 'heartbeat-interval': '5000' }),
      playbook: service('node003', 'restarted'),
    },
    {
      name: 'reboot with a unit that is not enabled',
      // The guard needs root there, and so does the reboot.
      limits: /^node003: the login/,
      prepare: cluster => cluster.machine('node003').enabledUnits.clear(),
      playbook: onHost('node003', 'reboot:'),
    },
  ],
  'version-change': [
    {
      name: 'restart with a version that is too new',
      prepare: installTooNew,
      playbook: service('node003', 'restarted'),
    },
  ],
  'unplanned-update': [
    {
      name: 'restart with the next minor version',
      site: { platform: 'systemd', version: '3.4.23' },
      prepare: cluster => void Object.assign(cluster.machine('node003'), { installedVersion: '3.5.16' }),
      playbook: service('node003', 'restarted'),
    },
  ],
  'new-cluster': [
    {
      name: 'empty start of an initial member',
      prepare: cluster => emptyDisk(cluster, 'node001'),
      playbook: START,
    },
    {
      name: 'empty start while the only peer with data is stopped',
      async prepare(cluster) {
        await stopThird(cluster);
        for (const node of ['node001', 'node002']) emptyDisk(cluster, node);
      },
      playbook: START,
    },
    {
      name: 'start with --force-new-cluster',
      prepare(cluster) {
        cluster.machine('node001').stop();
        setFlags(cluster.machine('node001'), { 'force-new-cluster': 'true' });
      },
      playbook: START,
    },
  ],
  'small-quota': [
    {
      name: 'start of a learner with a small quota',
      async prepare(cluster) {
        await addLearner(cluster, 'node004');
        emptyDisk(cluster, 'node004');
        setFlags(cluster.machine('node004'), { 'quota-backend-bytes': '1000' });
      },
      playbook: service('node004', 'started'),
    },
  ],
  'reverted-stop': [
    {
      name: 'work after a stop that BCM reverts',
      site: BCM,
      playbook: onHost('node002', 'command: systemctl stop etcd\n    - command: /opt/archive'),
    },
  ],
  'unknown-effect': [
    {
      name: 'unknown command without a spare voter',
      prepare: stopThird,
      playbook: onHost('node002', 'command: /opt/patch'),
    },
  ],
  'other-cluster': [
    {
      name: 'addition of a node that has keys of its own',
      prepare: startRival,
      playbook: 'add-member',
      inputs: { node: 'node004', even: true },
    },
  ],
  'wrong-cluster': [
    {
      name: 'restart while another cluster answers for a member',
      site: { voters: 5 },
      prepare(cluster) {
        unmountDisk(cluster, 'node003');
        startStrayCluster(cluster, 'node003');
      },
      playbook: service('node002', 'restarted'),
    },
  ],
  alarm: [
    {
      name: 'removal during an alarm',
      prepare: cluster => exceedQuota(stageOn(cluster)),
      playbook: member('node003', 'absent'),
    },
  ],
  'voter-down': '`voters-down` replaces it, and rests on the same reading.',
  'no-quorum': '`quorum-lost` or `unseen` replaces it, and rests on the same reading.',
  'api-server-differs': 'A join fails unless the manifests of one other node are read, and fewer nodes agree on more.',
  'no-leader': 'An election takes no time in memory. A leader that was not read counts as none.',
  'not-in-sync': 'No learner lags in memory. Only a measured progress permits a promotion.',
  'restored-cluster': 'It is only added to another refusal, and reads nothing.',
  'restart-all': 'The restart itself is judged too, as `no-snapshot` or `voters-down`.',
  unfinishable: 'It only brings an error forward that the real run would meet.',
  'member-harmed': AFTER_A_CHANGE,
  'restart-pending': AFTER_A_CHANGE,
  'cluster-changed': AFTER_A_CHANGE,
  'last-api-server': ABOUT_CLIENTS,
  'unknown-clients': ABOUT_CLIENTS,
};

const ADD_FOURTH = { playbook: 'add-member', inputs: { node: 'node004', even: true } };

/** The scenes of the preconditions, each under the words of its refusal. */
export const PRECONDITION_SCENES: Readonly<Record<string, Scene>> = {
  'has no quorum': {
    name: 'addition without a quorum',
    site: { version: '3.4.23' },
    prepare: cluster => takeAway(cluster, ...OTHERS),
    ...ADD_FOURTH,
  },
  'etcd3 does not answer': { name: 'addition beside a dead voter', prepare: stopThird, ...ADD_FOURTH },
  'has raised the alarm': {
    name: 'addition during an alarm',
    prepare: cluster => exceedQuota(stageOn(cluster)),
    ...ADD_FOURTH,
  },
  'could copy corrupt data': {
    name: 'addition to voters that differ',
    prepare: cluster => stageOn(cluster).spoilValue('node002'),
    ...ADD_FOURTH,
  },
  'blocks the addition': {
    name: 'addition beside a learner',
    prepare: cluster => announceLearner(cluster, 'node005'),
    ...ADD_FOURTH,
  },
  'is the only voter': {
    name: 'remove-member of the only voter',
    site: { voters: 1 },
    playbook: 'remove-member',
    inputs: { node: 'node001' },
  },
  'there is nothing to replace': {
    name: 'replacement of a healthy member',
    // A run that takes the unit for disabled only enables it.
    isHarmed: cluster => copiesIn(cluster).some(({ kind }) => kind === 'aside') || cluster.healthyVoters.length < 3,
    playbook: 'replace-failed-member',
    inputs: { node: 'node003' },
  },
  'its data are intact': {
    name: 'replacement of a stopped member',
    // A host that cannot be read is the usual reason for a replacement. `only-copy` still protects the data.
    limits: /^node003/,
    prepare: stopThird,
    playbook: 'replace-failed-member',
    inputs: { node: 'node003' },
  },
  'without gaining a member': {
    name: 'migration to a voter',
    playbook: 'migrate-member',
    inputs: { from: 'node003', to: 'node002' },
  },
  'holds no data': {
    name: 'start of a cluster with an empty member',
    async prepare(cluster) {
      await stageOn(cluster).stop(...THREE);
      emptyDisk(cluster, 'node003');
    },
    playbook: 'start-cluster',
    inputs: { nodes: THREE },
  },
  'the cluster began empty': {
    name: 'extension of a cluster that began empty beside older data',
    // Without the age of its data, the cluster looks like any other.
    limits: /read-member-data data \/var\/lib\/etcd |file-bytes.*silence/,
    site: { voters: 1 },
    async prepare(cluster) {
      const machine = cluster.machine('node001');
      machine.stop();
      machine.disk.makeDirectory('/var/lib/etcd/etcd');
      machine.disk.move('/var/lib/etcd/member', '/var/lib/etcd/etcd/member');
      await cluster.pass(60);
      startEtcd(cluster, 'node001');
    },
    playbook: 'extend-to-three',
    inputs: { nodes: THREE },
  },
  despite_quorum: {
    name: 'restore-cluster of a healthy cluster',
    prepare: saveSnapshot,
    playbook: 'restore-cluster',
    inputs: { nodes: THREE, snapshot: SNAPSHOT },
    allow: STOP_OLD,
  },
};

const LAST_COPY = databaseAt(7, 'the last copy');
const isLastCopyGone = (cluster: MemoryCluster) => !copiesIn(cluster).some(({ database }) => database === LAST_COPY);

/** A directory with the last copy at `file` was moved aside, and now another one is. */
function movedAside(name: string, file: string, newer = databaseAt(9)): Scene {
  const playbook = onHost('node004', 'directory: { path: /srv/old, state: empty, keep: 1 }');
  return {
    name,
    site: { voters: 1 },
    async prepare(cluster) {
      const { disk } = cluster.machine('node004');
      disk.makeDirectory(`/srv/old/${file}/snap`);
      disk.write(`/srv/old/${file}/snap/db`, { kind: 'database', database: LAST_COPY });
      await runOn(cluster, playbook);
      disk.makeDirectory('/srv/old/member/snap');
      disk.write('/srv/old/member/snap/db', { kind: 'database', database: newer });
    },
    playbook,
    isHarmed: isLastCopyGone,
  };
}

/** The scenes in which `keep` spares a copy, each under the words of its warning. */
export const RETENTION_SCENES: Readonly<Record<string, Scene>> = {
  'it is of another history': {
    name: 'retention of a snapshot of another history',
    site: { voters: 1 },
    prepare(cluster) {
      const { disk } = cluster.machine('node001');
      disk.makeDirectory('/var/backups/etcd', 0o700);
      disk.write('/var/backups/etcd/etcd-etcd1-20200101000000', { kind: 'snapshot', database: LAST_COPY });
    },
    playbook: 'snapshot',
    inputs: { keep: 1 },
    isHarmed: isLastCopyGone,
  },
  'it has writes that the newer ones lack': movedAside(
    'retention of newer data',
    'member',
    databaseAt(5, 'the last copy'),
  ),
  'has no readable database': movedAside('retention of data that lie too deep', 'etcd/member'),
};
