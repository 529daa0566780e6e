// A removal gets past a dead node, a broken disk and an alarm, and says what it had to leave.
import { expect, test } from 'vitest';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { addMember } from '../../../src/memory-cluster/membership.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { addLearner } from '../../support/changes-by-hand.ts';
import { corrupt, raiseAlarm, roleOf } from './faults.ts';
import { stage } from './procedures.ts';
import { atTask, expectSituation, type Situation } from './situations.ts';

const BCM = { platform: 'bcm' } as const;
const REMOVAL = { procedure: 'remove-member', voters: [1, 2, 3] } as const;

async function switchOff(cluster: MemoryCluster): Promise<undefined> {
  cluster.machine('node004').powerOff();
  await cluster.pass(30);
}

function spoilDataDirectory(cluster: MemoryCluster, node = 'node004'): undefined {
  const { disk, dataPaths } = cluster.machine(node);
  disk.remove(dataPaths.directory);
  disk.writeText(dataPaths.directory, 'not a directory');
}

async function moveLog(cluster: MemoryCluster, place: string): Promise<undefined> {
  const machine = cluster.machine('node004');
  const { wal } = machine.dataPaths;
  machine.stop();
  machine.disk.move(wal, place);
  setFlags(machine, { 'wal-dir': place });
  machine.start();
  await cluster.pass(10);
}

const SITUATIONS: Readonly<Record<string, Situation>> = {
  'the member of a node that is off is removed, and its data stay': {
    ...REMOVAL,
    prepare: switchOff,
    skips: ['Wait until etcd has stopped', 'Move the data of node004 aside'],
    reports: ['Report that node004 does not answer'],
  },
  'a node that stops answering just before its stop is reported': {
    ...REMOVAL,
    at: cluster => atTask('Stop and disable etcd', () => cluster.machine('node004').powerOff()),
    skips: ['Move the data of node004 aside'],
    reports: ['Report that etcd could not be stopped on node004'],
  },
  'data that cannot be moved aside are reported, and do not fail the removal': {
    ...REMOVAL,
    at: cluster => atTask('Move the data', () => spoilDataDirectory(cluster)),
    skips: ['Read where node004 keeps'],
    reports: ['Report that the old data stay on node004'],
  },
  'a write-ahead log inside the data directory is moved with it': {
    ...REMOVAL,
    prepare: cluster => moveLog(cluster, `${cluster.machine('node004').dataPaths.directory}/log`),
    skips: ['Move the write-ahead log', 'Wait until the voters are healthy'],
    reports: [],
  },
  'under BCM, a write-ahead log that only the node itself is told about is moved aside': {
    ...REMOVAL,
    cluster: BCM,
    async prepare(cluster) {
      const { disk } = cluster.machine('node004');
      disk.writeText('/etc/systemd/system/etcd.service.d/wal.conf', '[Service]\nEnvironment=ETCD_WAL_DIR=/tmp/wal\n');
      const machine = cluster.machine('node004');
      const { wal } = machine.dataPaths;
      machine.stop();
      disk.move(wal, '/tmp/wal');
      machine.reloadUnits();
      machine.start();
      await cluster.pass(30);
    },
    reports: [],
    check: cluster => expect(cluster.machine('node004').disk.names('/tmp/wal')).toEqual([]),
  },
  'a learner beside two voters is stopped before it is removed': {
    procedure: 'remove-member',
    cluster: { voters: 2 },
    prepare: cluster => addLearner(cluster, 'node003'),
    inputs: { node: 'node003' },
    voters: [1, 2],
    skips: ['Remove node003 before it stops', 'Move leadership'],
    reports: [],
  },
  'a member without a node is removed by its ID': {
    ...REMOVAL,
    cluster: { voters: 3 },
    async prepare(cluster) {
      addMember(cluster.etcd, leadingServer(cluster), ['https://10.141.0.77:2380'], true);
      return { node: '', id: leadingServer(cluster).data.log.members.find(({ isLearner }) => isLearner).id };
    },
    runs: ['Take a snapshot before the removal'],
    reports: ['Report that its host is unknown'],
  },
  'a removal succeeds while another voter is down': {
    ...REMOVAL,
    cluster: { voters: 5 },
    async prepare(cluster) {
      cluster.machine('node005').powerOff();
      await switchOff(cluster);
    },
    skips: ['Wait until the remaining voters hold'],
    reports: ['Report that node004 does not answer'],
  },
  'voters whose data differed before are reported': {
    ...REMOVAL,
    prepare: cluster => void corrupt(cluster, 'node002'),
    reports: ['Report that their data differ'],
  },
  'under an alarm, the API servers are left for later': {
    ...REMOVAL,
    cluster: BCM,
    prepare: cluster => void raiseAlarm(cluster, 'node001'),
    allow: ['alarm'],
    skips: ["Update the API servers' list"],
    reports: ['Report that the API servers must be updated later', 'Report alarms'],
  },
  'under BCM, an etcd that was started by hand is stopped': {
    ...REMOVAL,
    cluster: BCM,
    async prepare(cluster) {
      await cluster.platform.retire(cluster, cluster.machine('node004'));
      await cluster.pass(90);
      cluster.machine('node004').start();
      await cluster.pass(30);
    },
    reports: [],
    check: cluster => expect(cluster.machine('node004').pids).not.toContain('etcd.service'),
  },
  'under systemd, the API servers are checked before a member leaves': {
    ...REMOVAL,
    cluster: { apiServer: true },
    runs: ['Check that the API server on control1 can do without node004'],
    reports: [],
  },
  'under kubeadm, a removal says what is left to do': {
    ...REMOVAL,
    cluster: { platform: 'kubeadm' },
    skips: ['Read the members that the API servers know'],
    reports: ['Report what is left to do for node004'],
  },
  'a migration whose old member was stopped by an earlier run is completed': {
    procedure: 'migrate-member',
    killedAt: 'Wait until etcd has stopped on node003',
    voters: [1, 2, 4],
    skips: ['Check that all voters are healthy', 'Wait until node004 holds'],
    reports: [],
  },
};

test.each(Object.entries(SITUATIONS))('%s', (_, situation) => expectSituation(situation));

test.each([
  ['add-member', 'Move old data on', 'node003', {}],
  ['replace-failed-member', 'Move the data of', 'node003', { replacement: 'node003' }],
] as const)('%s adds no member on a node whose old data cannot be moved aside', async (name, task, node, inputs) => {
  const { cluster, run } = await stage(name);
  const { error, events } = await run({ inputs, at: atTask(task, () => spoilDataDirectory(cluster, node)) });
  const failed = events.filter(({ status }) => status === 'failed').map(({ where }) => where.name);
  expect([error?.code, failed, roleOf(cluster, node)]).toEqual([expect.any(String), [`${task} ${node} aside`], 'none']);
});
