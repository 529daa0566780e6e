// The findings that no recording begins with, each with the first command of its plan.

import type { FindingKind } from '../../src/diagnosis/finding.ts';
import {
  alarm,
  all,
  announced,
  clusterOn,
  DAY_MS,
  DISARM,
  databasesOf,
  type Edit,
  facts,
  inCertificates,
  inData,
  inMemberList,
  inMembers,
  inReports,
  NODES,
  NOW_MS,
  onNodes,
  silenced,
  slowOn,
  spared,
  stopped,
  unexamined,
} from './edits.ts';

export interface CauseCase {
  readonly cause: FindingKind;
  readonly edit: Edit;
  /** Null if there is nothing to type. */
  readonly command: string | null;
}

const NODE = 'node003';
const HOUR_MS = 3_600_000;

export const scheduled = (fields: object = {}): Edit =>
  facts({
    snapshotSchedule: {
      unit: 'etcd-snapshot-kube-default',
      everyHours: 6,
      keep: 28,
      directory: '/cm/shared/backup/etcd',
      isActive: true,
      last: { path: '/cm/shared/backup/etcd/etcd-kube-default-1', takenMs: NOW_MS - 6 * HOUR_MS },
      ...fields,
    },
  });

const clientsEndIn =
  (days: number, lifetime = 400): Edit =>
  ({ clientCertificates, ...situation }) => {
    const ofServer = clientCertificates.find(({ client }) => client === 'the API server');
    const times = { validFromMs: NOW_MS + (days - lifetime) * DAY_MS, validToMs: NOW_MS + days * DAY_MS };
    return { ...situation, clientCertificates: [{ ...ofServer, certificate: { ...ofServer.certificate, ...times } }] };
  };

const listingOnlyTheFirst =
  (podPid: number | undefined): Edit =>
  ({ apiServers, ...situation }) => {
    const options = new Map([['etcd-servers', 'https://10.141.0.1:2379']]);
    return { ...situation, apiServers: apiServers.map(server => ({ ...server, podPid, options })) };
  };

export const causeCases: readonly CauseCase[] = [
  { cause: 'api-server-outdated', edit: listingOnlyTheFirst(4711), command: 'quorate run update-api-servers' },
  { cause: 'api-server-outdated', edit: listingOnlyTheFirst(undefined), command: null },
  {
    cause: 'run-active',
    edit: facts({ lock: { run: 'r1', who: 'root on headnode', sinceMs: NOW_MS, process: 'p' } }),
    command: null,
  },
  {
    cause: 'run-unfinished',
    edit: all(
      announced('node004', 'learner'),
      facts({ unfinishedRun: { run: 'r7', playbook: 'migrate-member', nodes: [NODE, 'node004'] } }),
    ),
    command: 'quorate resume r7',
  },
  {
    cause: 'awaits-restore',
    edit: all(
      stopped(NODE),
      onNodes([NODE], () => ({ role: null })),
      facts({ stoppedForBackup: [{ node: NODE }] }),
    ),
    command: 'quorate run restore-member -e node=node003 --allow voters-down',
  },
  {
    cause: 'node-starting',
    edit: all(silenced(NODE), unexamined([NODE], { deviceStatus: 'INSTALLING' })),
    command: null,
  },
  {
    cause: 'installation-failed',
    edit: all(silenced(NODE), unexamined([NODE], { deviceStatus: 'INSTALLER_FAILED' })),
    command: null,
  },
  {
    cause: 'installation-failed',
    edit: all(silenced(NODE), unexamined([NODE], { deviceStatus: 'INSTALLER_UNREACHABLE' })),
    command: null,
  },
  { cause: 'contact-lost', edit: onNodes([NODE], () => ({ deviceStatus: 'DOWN' })), command: null },
  {
    cause: 'member-shut-down',
    edit: all(
      silenced(NODE),
      unexamined([NODE], {}),
      facts({ shutdowns: [{ node: NODE, atMs: 0, user: 'ann', note: 'new DIMM' }] }),
    ),
    command: 'quorate run start-member -e node=node003',
  },
  { cause: 'node-slow', edit: all(silenced(NODE), unexamined([NODE], { isSlow: true })), command: null },
  {
    cause: 'not-mounted',
    edit: all(stopped(NODE), inData([NODE], { owner: undefined, writtenMs: 0, unmounted: '/var/lib/etcd' })),
    command: 'ssh node003 mount /var/lib/etcd',
  },
  { cause: 'quota-near', edit: databasesOf(2e9), command: 'quorate run defragment' },
  {
    cause: 'quota-small',
    edit: all(databasesOf(2e9, 2e9), facts({ isCompacted: true })),
    command: 'quorate run raise-quota',
  },
  { cause: 'alarm-raised', edit: alarm('CORRUPT'), command: DISARM },
  {
    cause: 'certificate-expires',
    edit: inCertificates([NODE], { validFromMs: NOW_MS - 400 * DAY_MS, validToMs: NOW_MS + 20 * DAY_MS }),
    command: 'quorate run renew-certificate',
  },
  {
    cause: 'authority-expires',
    edit: inCertificates([NODE], { authorityValidToMs: NOW_MS + 60 * DAY_MS }),
    command: null,
  },
  { cause: 'client-certificate-wrong', edit: clientsEndIn(-1), command: null },
  { cause: 'client-certificate-expires', edit: clientsEndIn(9), command: null },
  // Even a short-lived certificate must be reported an hour before it expires.
  { cause: 'client-certificate-expires', edit: clientsEndIn(1 / 24, 90), command: null },
  {
    cause: 'own-clock-wrong',
    edit: all(
      onNodes(NODES, () => ({ clockOffsetMs: HOUR_MS })),
      inReports(NODES, () => ({ clockMs: NOW_MS + HOUR_MS })),
    ),
    command: 'chronyc makestep',
  },
  {
    cause: 'no-leader',
    edit: ({ cluster, ...situation }) => ({ ...situation, cluster: { ...cluster, leaderId: undefined } }),
    command: null,
  },
  { cause: 'peers-slow', edit: slowOn(NODE, 'peer'), command: null },
  { cause: 'voters-few', edit: spared(NODE), command: 'quorate run extend-to-three -e nodes=node001,node002,node003' },
  {
    cause: 'learner-wanted',
    edit: inMembers([NODE], () => ({ role: 'learner' })),
    command: 'quorate run extend-to-three -e nodes=node001,node002,node003',
  },
  {
    cause: 'host-unknown',
    edit: inMemberList(members => [
      ...members,
      {
        id: 'fe',
        name: 'old',
        role: 'voter',
        peerUrls: ['https://old:2380'],
        clientUrls: ['https://old:2379'],
        health: 'unhealthy',
      },
    ]),
    command: null,
  },
  { cause: 'own-disk-full', edit: facts({ fullPlaces: ['/var'] }), command: null },
  {
    cause: 'installer-waits',
    edit: all(silenced(NODE), unexamined([NODE], { deviceStatus: 'INSTALLING', awaitsConfirmation: true })),
    command: null,
  },
  {
    cause: 'history-unsaved',
    edit: facts({ unsavedNodes: ['node004'] }),
    command: 'quorate run stop-old-members -e nodes=node004',
  },
  {
    cause: 'data-unprotected',
    edit: facts({ protection: { missing: ['node004'], needed: [], needless: [], asking: [] } }),
    command: 'quorate run protect-data -e nodes=node004',
  },
  {
    cause: 'protection-needless',
    edit: facts({ protection: { missing: [], needed: [], needless: ['node004'], asking: [] } }),
    command: 'quorate run protect-data -e nodes=node004 -e end=true',
  },
  { cause: 'old-data-gone', edit: facts({ emptiedHosts: ['node004'] }), command: null },
  {
    cause: 'former-member-away',
    edit: situation => ({
      ...situation,
      unsavedHosts: ['node004'],
      nodes: [
        ...situation.nodes,
        { name: 'node004', address: '10.141.0.4', clockOffsetMs: 0, role: situation.nodes[0].role },
      ],
    }),
    command: null,
  },
  {
    cause: 'cluster-undecided',
    edit: facts({ undecided: [clusterOn('node001'), clusterOn('node002')] }),
    command: null,
  },
  {
    cause: 'stray-etcd',
    edit: situation => {
      const report = { ...situation.nodes[0].report, host: undefined };
      const nodes = [{ name: 'node004', address: '10.141.0.4', role: null, report }];
      const cluster = { ...clusterOn('node004'), revision: 1, isUnconfigured: true };
      return { ...situation, strangers: [{ cluster, nodes }] };
    },
    command: 'ssh node004 systemctl stop etcd',
  },
  {
    cause: 'snapshot-failed',
    edit: scheduled({ failure: { atMs: NOW_MS, why: 'no space left on device' } }),
    command: 'systemctl start etcd-snapshot-kube-default',
  },
  { cause: 'storage-hangs', edit: facts({ hangingStorage: [{ path: '/cm/shared' }] }), command: null },
  {
    cause: 'snapshot-missed',
    edit: scheduled({ everyHours: 4 }),
    command: 'systemctl start etcd-snapshot-kube-default',
  },
  {
    cause: 'schedule-outdated',
    edit: scheduled({ isOutdated: true }),
    command: 'quorate run schedule-snapshots -e every=6 -e keep=28 -e backup_dir=/cm/shared/backup/etcd',
  },
  {
    cause: 'backup-missing',
    edit: facts({ backups: { folders: ['/cm/shared/backup/etcd'], all: [] } }),
    command: 'quorate run snapshot',
  },
];
