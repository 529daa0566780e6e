import type { Json } from '../../../src/core/value.ts';
import { SNAPSHOT_SUMS } from '../../../src/host/read-command.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { databaseAt, databaseStubs, fileStateStub, unreadableDatabase } from '../../support/database-stubs.ts';
import { environmentStubs } from '../../support/etcd-stubs.ts';
import { list, SPOOL, tree } from '../../support/member-copy.ts';
import { NO_RECORD } from '../../support/restore-record.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

type Fields = Readonly<Record<string, Json>>;
type Answers = Readonly<Record<string, string | Answer>>;

const SHA = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
const DATABASE = `${SPOOL}/member/snap/db`;
const ROOM = `df --output=avail --block-size=1M -- ${SPOOL}`;
const BILLION = 1_000_000_000;
const nowMs = Date.UTC(2026, 3, 1, 9);
const nodes = ['node001', 'node002', 'node003'];
const written_at = '2026-04-01 08:30:00 UTC';
const snapshot = { path: '/s.db', sha256: SHA, has_checksum: true, revision: 40, written_at, checked_at: 'now' };
const site = {
  ...{ etcd_cluster: 'kube-default', overlay: 'kube-default-etcd', data_dir: SPOOL, wal_dir: '', inputs: '' },
  all_peer_urls: Object.fromEntries(nodes.map((node, at) => [node, [`https://10.141.0.${at + 1}:2380`]])),
  ...{ nodes, bound_nodes: [], other_role_nodes: [] },
};
const cluster = (healthy: number) => ({
  cluster_id: '22',
  members: nodes.map(node => ({ node })),
  quorum_status: { voters: 3, healthy, spare_voters: healthy - 2 },
});
const dataAt = (...revisions: readonly number[]) =>
  revisions.map((revision, at) => ({ host: `node00${at + 1}`, revision, written_at }));
const apiServer = (running: boolean) => [{ host: 'headnode', runs_as: 'systemd unit', running }];
const earlier = (more: Fields) => ({ record: { ...NO_RECORD, cluster_id: '22', sha256: SHA, ...more } });
const INTERRUPTED = { finished: false, started_at: '2026-04-01T08:59:00.000Z', revision: BILLION + 40, bumped: true };
const version = (text: string): Answers => ({ '/cm/etcdctl version': `etcdctl version: ${text}\n` });

/** A cluster of etcd 3.5.16 that has lost its majority. `last` overrides the stubs of node003. */
function planning(name: string, params: Fields, expect: ModuleCase['expect'], last: Answers = {}): ModuleCase {
  const data = (params.data ?? dataAt(40, 0, 0)) as ReturnType<typeof dataAt>;
  const answersOf = (node: string): Answers => ({
    ...databaseStubs('/s.db', databaseAt(40)),
    ...databaseStubs(DATABASE, databaseAt((data.find(({ host }) => host === node)?.revision ?? 0) % BILLION)),
    'test -f /s.db': '',
    ...fileStateStub('/s.db'),
    [ROOM]: 'Avail\n40000\n',
    ...environmentStubs(node),
    ...version('3.5.16'),
    [SETTINGS_COMMAND]: settingsPrinted({ flags: [`--data-dir=${SPOOL}`] }),
    [`sh -c ${SNAPSHOT_SUMS} sh /s.db`]: `20512 ${SHA} ${SHA}\n`,
    [list(SPOOL)]: tree(SPOOL),
    'test -x /cm/local/apps/cmd/scripts/cm-kubeadm-manage': { code: 1 },
    ...(node === 'node003' && last),
  });
  const usual = {
    ...{ nodes, old_nodes: nodes, snapshot, site, earlier: { record: NO_RECORD }, cluster: cluster(1) },
    ...{ data, overlay: { categories: [], all_head_nodes: false }, api_servers: apiServer(true) },
  };
  const hosts = Object.fromEntries(nodes.map(node => [node, { answers: answersOf(node) }]));
  return { name, nowMs, params: { ...usual, ...params }, hosts, expect };
}

const fails = (message: RegExp, hint = /./) => ({ failure: { code: 'task-failed', message, hint } });
const healthy = { cluster: cluster(3), data: dataAt(50, 50, 50) };

export const cases: readonly ModuleCase[] = [
  planning(
    'plans a restore with a bumped revision after the majority is lost',
    {},
    { result: { restores: true, bump_revision: BILLION, newer_node: '', watchers: '' } },
  ),
  planning(
    'without a quorum, nothing is gained by building first',
    {},
    { result: { builds_ahead: false, order_note: '' } },
  ),
  planning(
    'with a quorum, the data are built first',
    { ...healthy, despite_quorum: true },
    { result: { builds_ahead: true } },
  ),
  planning(
    'stops etcd first if a disk has no room for both the old and the new data',
    { ...healthy, despite_quorum: true },
    {
      result: {
        builds_ahead: false,
        order_note: 'etcd stops before the new data are built, because node003 has 200 of 256 MB free',
      },
    },
    { [ROOM]: 'Avail\n200\n' },
  ),
  planning(
    'does not bump the revision if any node cannot',
    {},
    {
      result: {
        bump_revision: 0,
        revision_note: 'etcd 3.4.23 cannot bump the revision, so watchers must be restarted',
      },
    },
    version('3.4.23'),
  ),
  planning(
    'newer data are named, and the revision is bumped above them',
    { data: dataAt(40, 90, 0) },
    {
      result: { bump_revision: BILLION + 50, newer_node: 'node002', newer_data: `revision 90, written ${written_at}` },
    },
  ),
  planning(
    'data that cannot be read may be newer',
    { data: dataAt(40, 0, -1) },
    {
      result: {
        newer_node: 'node003',
        newer_data: `written ${written_at}`,
        conflict: `node003 holds data that may be newer than the snapshot (${DATABASE} cannot be read: it has no header): written ${written_at}. The snapshot ends at revision 40, with the members node001 (a1)`,
      },
    },
    unreadableDatabase(DATABASE),
  ),
  planning(
    'treats data of another history as newer, despite a lower revision',
    { data: dataAt(40, 0, 20) },
    { result: { newer_node: 'node003', newer_data: `revision 20, written ${written_at}` } },
    databaseStubs(DATABASE, databaseAt(20, 'after an empty start')),
  ),
  planning(
    'a cluster without any key has no newer data',
    { snapshot: { ...snapshot, revision: 0 }, data: dataAt(1, 1, 1) },
    { result: { newer_node: '' } },
  ),
  planning(
    'what an interrupted run has restored is not newer',
    { earlier: earlier(INTERRUPTED), data: dataAt(BILLION + 40, 40, 0) },
    { result: { restores: true, bump_revision: BILLION, newer_node: '' } },
  ),
  planning(
    'a restored cluster that lost all its data is bumped above its record',
    { earlier: earlier({ revision: BILLION + 40 }), data: [] },
    { result: { bump_revision: 2 * BILLION } },
  ),
  planning(
    'refuses to restore a cluster that has a quorum',
    healthy,
    fails(/^3 of 3 voters are healthy/, /despite_quorum=true\. To see what the cluster needs/),
  ),
  planning(
    'with a quorum, advises starting an API server that was left stopped',
    { ...healthy, api_servers: apiServer(false) },
    fails(/has a quorum/, /To undo that: quorate run start-api-servers\./),
  ),
  planning(
    'with a quorum, advises start-cluster for a member that was left outside the overlay',
    { ...healthy, site: { ...site, nodes: ['node002', 'node003'] } },
    fails(/has a quorum/, /quorate run start-cluster -e nodes=node001,node002,node003 --allow voters-down/),
  ),
  planning(
    'an interrupted restore is completed',
    { ...healthy, despite_quorum: true, earlier: earlier(INTERRUPTED) },
    { result: { restores: false } },
  ),
  planning(
    'a restore that was interrupted a month ago starts from scratch',
    { ...healthy, despite_quorum: true, earlier: earlier({ ...INTERRUPTED, started_at: '2026-03-01T00:00:00Z' }) },
    { result: { restores: true } },
  ),
  planning(
    'restores the same snapshot again with despite_quorum',
    { ...healthy, despite_quorum: true, earlier: earlier({}) },
    { result: { restores: true, newer_node: 'node001' } },
  ),
  planning(
    'refuses to restore the same snapshot again without despite_quorum',
    { ...healthy, earlier: earlier({}) },
    fails(/^nothing was restored/, /again, type the same command with -e despite_quorum=true/),
  ),
  planning(
    'does not restore again if nothing was written since the last restore',
    { ...healthy, earlier: earlier({ revision: 50 }) },
    { result: { restores: false } },
  ),
  planning(
    'does not restore again if a fenced node is back with its old data',
    { ...healthy, data: dataAt(50, 50, 50, 30), earlier: earlier({ fenced: ['node004'] }) },
    { result: { restores: false } },
  ),
  planning(
    'fails if a node has the etcd role from outside the overlays',
    { site: { ...site, other_role_nodes: ['node002'] } },
    { failure: { code: 'bcm-refused', message: /^BCM would not stop etcd on node002/ } },
  ),
  planning('fails if one node sees a different snapshot file', {}, fails(/different file on node003/), {
    [`sh -c ${SNAPSHOT_SUMS} sh /s.db`]: '20512 11 11\n',
  }),
  planning('fails under etcd 3.6 without etcdutl', {}, fails(/^node003 has no \/cm\/etcdutl/), {
    ...version('3.6.14'),
    'test -x /cm/etcdutl': { code: 1 },
  }),
  planning('fails if a drop-in sets another data directory', {}, fails(/would start with \/data/, /recovery\.conf/), {
    [SETTINGS_COMMAND]: settingsPrinted({ flags: [], variables: ['ETCD_DATA_DIR=/data'] }),
  }),
  planning(
    "a new node, on which the unit of the distribution's etcd is masked",
    {},
    { result: { restores: true } },
    {
      [SETTINGS_COMMAND]: settingsPrinted({ state: 'inactive', flags: ['--data-dir=/other'] }).replace(
        '=loaded',
        '=masked',
      ),
    },
  ),
  planning(
    'fails if a static pod needs other members and cm-kubeadm-manage is missing',
    { nodes: ['node001'], api_servers: [{ host: 'headnode', runs_as: 'static pod', running: true }] },
    fails(/has no \S+cm-kubeadm-manage/),
  ),
  planning(
    'without BCM, static pods need no script of BCM',
    {
      nodes: ['node001'],
      site: { ...site, platform: 'systemd' },
      api_servers: [{ host: 'headnode', runs_as: 'static pod', running: true }],
    },
    { result: { restores: true } },
  ),
  planning('fails if the data directory holds unrelated files', {}, fails(/but mysql/), {
    [list(SPOOL)]: `${SPOOL}/:\nmysql/\n`,
  }),
];
