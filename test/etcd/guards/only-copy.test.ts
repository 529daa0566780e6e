// The refusals that protect the last copy of some data, while the evidence about that copy is incomplete.
import { describe, test } from 'vitest';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import { writeData } from '../../../src/memory-cluster/settings.ts';
import { foundAgain, restoreByHand } from '../../identity/lost-majority.ts';
import { setLogin } from '../../support/cluster-events.ts';
import type { FailureInjector } from '../../support/memory-cluster/failing-reads.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import {
  added,
  type Event,
  fails,
  membership,
  poweredOff,
  type Row,
  service,
  start,
  stopped,
  verdictIs,
} from './in-memory.ts';

const checked: Event = cluster => statusOn(cluster);
const emptied =
  (node: string): Event =>
  cluster =>
    emptyDisk(cluster, node);
const dataUnreadableOn = (node: string) => fails(node, 'read-member-data');

describe('after the others were restored by hand, the stopped member on node001', () => {
  const restored: Event = cluster => restoreByHand(cluster);
  const damaged: Event = cluster => {
    const { disk, dataPaths } = cluster.machine('node001');
    disk.writeText(`${dataPaths.snap}/db`, 'garbage', 0o600, 'etcd');
  };
  const removal = membership('remove', 'node001');

  test.each<Row>([
    [
      'is not removed if its data cannot be read',
      removal,
      { events: [restored], failing: dataUnreadableOn('node001') },
      'unseen',
    ],
    [
      'is not removed if its host rejects the login',
      removal,
      { events: [restored, cluster => setLogin(cluster, 'node001', 'refused')] },
      'unseen',
    ],
    ['may be removed if its host is off', removal, { events: [restored, poweredOff('node001')] }, 'safe'],
    ['is not wiped if its database is damaged', service('wipe', 'node001'), { events: [restored, damaged] }, 'unseen'],
    ['is not removed if its database is damaged', removal, { events: [restored, damaged] }, 'unseen'],
  ])('%s', verdictIs);
});

describe('a voter that was added later and has never started', () => {
  test.each<Row>([
    [
      'may be removed although its host cannot be read',
      membership('remove', 'node004'),
      { events: [added('node004', 'voter')], failing: dataUnreadableOn('node004') },
      'safe',
    ],
  ])('%s', verdictIs);
});

describe('a stopped member that has joined the cluster, and so cannot bootstrap another,', () => {
  const hasJoined =
    (node: string): Event =>
    cluster =>
      setFlags(cluster.machine(node), { 'initial-cluster-state': 'existing' });
  const down = (node: string) => [hasJoined(node), stopped(node)];
  const membersUnreadableToo: FailureInjector = read =>
    read.text.includes('member list') ? 'error' : dataUnreadableOn('node003')(read);

  test.each<Row>([
    ['may be started if its data can be compared', start('node003'), { events: down('node003') }, 'safe'],
    ...['node002', 'node003'].map(
      (node): Row => [
        `is not started on ${node} if its data cannot be read`,
        start(node),
        { events: down(node), failing: dataUnreadableOn(node) },
        'unseen',
      ],
    ),
    [
      'is not started if neither its data nor the cluster can be read',
      start('node003'),
      { events: down('node003'), failing: membersUnreadableToo },
      'unseen',
    ],
    [
      'is reported as unreadable even if another host of the same start is refused',
      start('node003 node004'),
      {
        cluster: { voters: 5 },
        events: [...down('node003'), emptied('node004')],
        failing: dataUnreadableOn('node003'),
      },
      'new-cluster, unseen',
    ],
  ])('%s', verdictIs);
});

describe('a stopped founder of a cluster that was bootstrapped again without node001', () => {
  const refounded = [checked, foundAgain, checked, stopped('node002', 'node003')];

  test.each<Row>([
    [
      'is not started if its data cannot be read',
      start('node002'),
      { events: refounded, failing: dataUnreadableOn('node002') },
      'unseen, only-copy',
    ],
    [
      'is not started while node001 has the earlier data and a spare host is off',
      start('node002'),
      { events: [...refounded, poweredOff('node004')] },
      'only-copy',
    ],
    [
      'is not started while node001 is off, because it may have the earlier data',
      start('node002'),
      { events: [...refounded, poweredOff('node001')] },
      'only-copy',
    ],
    [
      'may be started if the earlier data are left on no host',
      start('node002'),
      { events: [...refounded, emptied('node001')] },
      'safe',
    ],
  ])('%s', verdictIs);
});

describe('a directory on the spare host node004 with the member ID of node003', () => {
  const leftOver =
    (otherClusterId?: string): Event =>
    cluster => {
      const { log, database } = cluster.machine('node003').server.data;
      const paths = { directory: '/mnt/etcd', snap: '/mnt/etcd/member/snap', wal: '/mnt/etcd/member/wal' };
      const clusterId = otherClusterId ?? log.clusterId;
      writeData(cluster.machine('node004').disk, paths, { log: { ...log, clusterId }, database });
    };
  const wipe = service('wipe', 'node004', { path: '/mnt/etcd' });

  test.each<Row>([
    ['is not wiped if it belongs to this cluster', wipe, { events: [leftOver()] }, 'shared-data'],
    ['may be wiped if it belongs to another cluster', wipe, { events: [leftOver('c1')] }, 'safe'],
  ])('%s', verdictIs);
});

describe('a host that is given by its address, as in `ssh 10.141.0.1 …`, is judged like its name', () => {
  const restored: Event = cluster => restoreByHand(cluster);

  test.each<Row>([
    ['when its only copy is wiped', service('wipe', '10.141.0.1'), { events: [restored] }, 'only-copy'],
    [
      'when it starts without data',
      start('10.141.0.3'),
      { events: [stopped('node003'), emptied('node003')] },
      'new-cluster',
    ],
    ['when it starts with its data', start('10.141.0.3'), { events: [stopped('node003')] }, 'safe'],
  ])('%s', verdictIs);
});

describe('a stopped member whose peers cannot be compared with it', () => {
  const clusterUnreadable: FailureInjector = ({ text }) => (text.includes('member list') ? 'error' : undefined);

  test.each<Row>([
    [
      'is not started, because they may have been restored without its data',
      start('node001'),
      { events: [cluster => restoreByHand(cluster)], failing: clusterUnreadable },
      'unseen',
    ],
  ])('%s', verdictIs);
});
