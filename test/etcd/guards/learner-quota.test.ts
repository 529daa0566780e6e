// Which quota and which database size the refusal small-quota compares, and what happens if they cannot be read.
import { describe, test } from 'vitest';
import type { Risk } from '../../../src/core/guard.ts';
import { emptyDisk } from '../../../src/memory-cluster/events.ts';
import { setFlags } from '../../../src/memory-cluster/platforms/installed.ts';
import type { FailureInjector } from '../../support/memory-cluster/failing-reads.ts';
import { added, type Event, joined, type Row, type Scene, start, stopped, verdictIs } from './in-memory.ts';

const QUOTA_BYTES = 1_000_000;

const emptied: Event = cluster => emptyDisk(cluster, 'node004');
const withQuota: Event = cluster =>
  setFlags(cluster.machine('node004'), { 'quota-backend-bytes': String(QUOTA_BYTES) });
const fileSizeOn =
  (nodes: readonly string[], fileBytes: number): Event =>
  cluster => {
    for (const node of nodes) {
      const { server } = cluster.machine(node);
      server.data = { ...server.data, database: { ...server.data.database, fileBytes } };
    }
  };
const leaderHas = (bytes: number): Event => fileSizeOn(['node001'], bytes);
const tooLarge = leaderHas(2 * QUOTA_BYTES);
const hasSkippedChanges = (host: string): boolean => host === 'node004';

describe('the first start of the learner node004', () => {
  const learner = [added('node004'), joined('node004'), emptied, withQuota];
  const membersUnreadable: FailureInjector = ({ text }) => (text.includes('member list') ? 'error' : undefined);
  const noQuorum = [...learner, stopped('node002', 'node003')];

  test.each<[string, Scene, string]>([
    ["is refused if only the leader's database exceeds its quota", { events: [...learner, tooLarge] }, 'small-quota'],
    [
      "is permitted if only the followers' databases exceed it, because it receives the leader's",
      { events: [...learner, fileSizeOn(['node002', 'node003'], 2 * QUOTA_BYTES)] },
      'safe',
    ],
    [
      'is refused if the database fills its quota exactly',
      { events: [...learner, leaderHas(QUOTA_BYTES)] },
      'small-quota',
    ],
    ['is refused if the cluster serves but cannot be read', { events: learner, failing: membersUnreadable }, 'unseen'],
    ['is permitted while etcd 3.4 has no leader', { cluster: { version: '3.4.37' }, events: noQuorum }, 'safe'],
    ['is permitted while etcd 3.5 has no quorum', { cluster: { version: '3.5.31' }, events: noQuorum }, 'safe'],
    [
      'is left to the real run if a dry run has skipped changes there, which may raise the quota',
      { events: [...learner, tooLarge], context: { hasSkippedChanges } },
      'safe',
    ],
  ])('%s', (name, scene, verdict) => verdictIs(name, start('node004'), scene, verdict));
});

describe('under BCM, a role for the learner node004', () => {
  const role = (...options: readonly string[]): Risk => ({
    kind: 'configuration',
    overlay: 'learners',
    starts: ['node004'],
    roleOptions: { node004: ['--initial-cluster-state=existing', ...options] },
  });
  const quotaInDropIn =
    (file: string): Event =>
    cluster => {
      const machine = cluster.machine('node004');
      const text = `[Service]\nEnvironment=ETCD_QUOTA_BACKEND_BYTES=${QUOTA_BYTES}\n`;
      machine.disk.writeText('/etc/systemd/system/etcd.service', '[Service]\nExecStart=/usr/bin/etcd\n');
      machine.disk.writeText(`/etc/systemd/system/etcd.service.d/${file}`, text);
      machine.reloadUnits();
    };
  const onBcm = (...events: readonly Event[]): Scene => ({
    cluster: { platform: 'bcm' },
    events: [added('node004'), ...events, tooLarge],
  });

  test.each<Row>([
    [
      'is refused if too small a quota stays in a drop-in of the administrator',
      role(),
      onBcm(quotaInDropIn('quota.conf')),
      'small-quota',
    ],
    ['is permitted if that quota is in a file that BCM replaces', role(), onBcm(quotaInDropIn('cm-etcd.conf')), 'safe'],
    [
      'is refused for its own quota even if a dry run has skipped changes on that host',
      role(`--quota-backend-bytes=${QUOTA_BYTES}`),
      { ...onBcm(), context: { hasSkippedChanges } },
      'small-quota',
    ],
  ])('%s', verdictIs);
});
