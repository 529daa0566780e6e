// A site that can break, as simple as the diagnosis lets it be: what is true of each node, and what each advised command makes of it at best.

import { type StatusReport, statusReport } from '../../src/diagnosis/report.ts';
import type {
  MemberMetrics,
  NodeState,
  PlacedCluster,
  PlacedMember,
  Situation,
  StoppedForBackup,
  UnfinishedRun,
} from '../../src/diagnosis/situation.ts';
import type { Path } from '../../src/etcd/client/paths/follow.ts';
import { initialIds } from '../../src/etcd/model/initial-ids.ts';
import { quorumOf } from '../../src/etcd/model/quorum-status.ts';
import { parseStartFacts } from '../../src/etcd/model/restart/facts.ts';
import type { FoundCluster } from '../../src/etcd/model/survey/clusters.ts';
import type { NodeReport } from '../../src/facts/host/node-report.ts';
import type { Backups } from '../../src/facts/snapshots/choose.ts';
import { bcmCluster } from '../../src/platforms/bcm/cluster.ts';

export const NOW_MS = Date.UTC(2026, 11, 17, 3);
const DAY_MS = 86_400_000;
const CLUSTER_ID = 'c1';
export const REMOVE_LOCK = `ssh node001 "bash -lc 'module load etcd/kube-default; etcdctl del quorate/lock'"`;
export const DISARM = `ssh node001 "bash -lc 'module load etcd/kube-default; etcdctl alarm disarm'"`;

const LOGIN_PROBLEM = {
  why: 'its host key is not the one in known_hosts',
  fix: 'if the node was reinstalled, remove the old key: ssh-keygen -R node003',
};

export interface FakeNode {
  readonly name: string;
  power: 'on' | 'off' | 'installing' | 'cut' | 'busy' | 'locked';
  etcd: 'runs' | 'stopped' | 'hangs' | 'starts' | 'stops';
  /** What keeps its unit from being started, or from finding the data. */
  unit: 'good' | 'masked' | 'missing' | 'needs' | 'drop-in' | 'forces' | 'unmounted';
  /** How the last start ended, and how often it was tried. */
  lastExit?: string;
  starts: number;
  failures: number;
  /** For how long etcd has been in its state. */
  upMs: number;
  signs: NodeReport['signs'];
  /** Whose data lie there. */
  data?: string;
  /** When they were created. */
  createdMs: number;
  /** By a start of etcd without data. */
  startedEmpty: boolean;
  freeBytes: number;
  writable: boolean;
  /** While it runs. */
  deleted: boolean;
  certificate: 'good' | 'expiring' | 'foreign' | 'expired' | 'missing' | 'other-address';
  authority?: 'expiring' | 'expired' | undefined;
  clockOffsetMs: number;
  /** Its member was started with --force-new-cluster, and knows nobody else. */
  apart: boolean;
  /** A firewall lets ssh in, and no other member. */
  isBlocked?: true;
  inOverlay: boolean;
  /** Its etcd has no connection with that of this node. */
  cutFrom?: string | undefined;
  /** The histogram in which too many operations are slow. */
  slow?: keyof MemberMetrics['latencies'] | undefined;
  elections?: number;
  complaints?: readonly string[];
  lacksSharedStorage?: boolean;
  traits?: NodeReport['traits'];
  /** Something was changed on it after etcd failed. */
  isRepaired?: boolean;
  /** Its --initial-cluster names no other member. */
  foundsAlone?: boolean;
}

const FORCING = { value: 'true', form: 'variable', file: '/etc/systemd/system/etcd.service.d/recovery.conf' } as const;

export interface FakeMember {
  readonly id: string;
  /** The node, also of one that BCM does not know. */
  readonly node: string;
  role: 'voter' | 'learner';
  started: boolean;
  /** Somebody changed its peer URL to one that leads nowhere. */
  misplaced?: true;
}

export interface FakeSite {
  readonly nodes: FakeNode[];
  members: FakeMember[];
  nospace: boolean;
  sizeBytes: number;
  /** Of the database, what a defragmentation does not give back. */
  inUseBytes: number;
  quotaBytes: number;
  /** No history of the keys is left. */
  isCompacted: boolean;
  /** What is in use are the data, not their history. */
  inUseByData: boolean;
  odd?: string;
  locked: boolean;
  /** Something else stands in the place of the lock. */
  brokenLock: boolean;
  run?: UnfinishedRun;
  stoppedForBackup?: readonly StoppedForBackup[];
  apiServerHangs: boolean;
  leaderless: boolean;
  /** Where leadership was moved to. */
  leader?: string;
  /** How the snapshots fare that the head node takes by itself; absent where none are scheduled. */
  schedule?: 'good' | 'failed' | 'overdue' | 'stopped' | 'lost' | 'outdated';
  /** When the newest snapshot was taken, and of which node. */
  snapshotMs?: number | undefined;
  snapshotOf?: string;
  isSnapshotEmpty?: boolean;
  corruptAlarm?: boolean;
  /** The revision at which it was seen an hour ago; it is at 9. */
  seenRevision: number;
  cmdaemonDown?: boolean;
  /** The spare node on which Debian's package has started an etcd. */
  stray?: string;
  /** The clusters between which nothing decides. */
  undecided?: readonly FoundCluster[];
  authentication?: Situation['authentication'];
  /** The days that the certificate of the API server is still valid. */
  clientDays: number;
  /** 3.5 and later: without quorum nobody tells who the members are. */
  tellsWithoutQuorum: boolean;
}

const nodeName = (n: number): string => `node00${n}`;
const TOKEN = 'kube-default';
/** The ID that etcd gives the member of a node when the cluster is created. */
export const idOf = (name: string): string =>
  initialIds([{ name, peerUrl: peerUrlOf(name) }], TOKEN).memberIds.get(name) ?? '';

/** `members` of the nodes run etcd, and all is well. */
export function healthySite(members: number, nodes = members + 1): FakeSite {
  const names = Array.from({ length: nodes }, (_, i) => nodeName(i + 1));
  return {
    nodes: names.map((name, i) => ({
      name,
      power: 'on',
      etcd: i < members ? 'runs' : 'stopped',
      unit: 'good',
      starts: 1,
      failures: 0,
      upMs: DAY_MS,
      signs: new Set(),
      ...(i < members ? { data: idOf(name) } : {}),
      createdMs: NOW_MS - 300 * DAY_MS,
      startedEmpty: false,
      freeBytes: 1e10,
      writable: true,
      deleted: false,
      certificate: 'good',
      clockOffsetMs: 0,
      apart: false,
      inOverlay: i < members,
    })),
    members: names.slice(0, members).map(node => ({ id: idOf(node), node, role: 'voter', started: true })),
    nospace: false,
    sizeBytes: 1e7,
    inUseBytes: 1e7,
    quotaBytes: 1e8,
    isCompacted: false,
    inUseByData: false,
    locked: false,
    brokenLock: false,
    apiServerHangs: false,
    leaderless: false,
    tellsWithoutQuorum: true,
    snapshotMs: NOW_MS - DAY_MS,
    seenRevision: 1,
    clientDays: 400,
  };
}

export function nodeIn(site: FakeSite, name: string): FakeNode {
  const node = site.nodes.find(one => one.name === name);
  if (!node) throw new Error(`no ${name}`);
  return node;
}

/** Runs, and what it holds and shows is accepted by the others. */
function answers(site: FakeSite, { node, id, started }: FakeMember): boolean {
  const host = site.nodes.find(one => one.name === node);
  if (!host || !started) return false;
  const { power, etcd, data, certificate, isBlocked } = host;
  return power === 'on' && !isBlocked && etcd === 'runs' && data === id && /^(good|expiring)$/.test(certificate);
}

const isUp = (site: FakeSite, member: FakeMember): boolean =>
  answers(site, member) && nodeIn(site, member.node).cutFrom !== leaderOf(site);

const leaderOf = (site: FakeSite): string =>
  site.leader ?? site.members.find(member => member.role === 'voter' && answers(site, member))?.node ?? '';

export function hasQuorum(site: FakeSite): boolean {
  const voters = site.members.filter(member => member.role === 'voter');
  return voters.filter(member => isUp(site, member)).length >= quorumOf(voters.length);
}

const hostOf = (node: string): string => (/^node00\d$/.test(node) ? `10.141.0.${node.slice(-1)}` : node);
const peerUrlOf = (node: string): string => `https://${hostOf(node)}:2380`;

/** A cluster of one member that serves. */
export const clusterOn = (host: string): FoundCluster => ({
  id: idOf(host),
  hosts: [host],
  servingHosts: [host],
  memberIds: [idOf(host)],
  revision: 9,
  isUnconfigured: false,
});

export function situationOf(site: FakeSite): Situation {
  const quorate = hasQuorum(site);
  const tells = quorate || site.tellsWithoutQuorum;
  const healthy = site.members.filter(member => member.role === 'voter' && isUp(site, member));
  const memberNodes = new Set(site.members.map(member => member.node));
  const relevant = site.nodes.filter(node => node.inOverlay || memberNodes.has(node.name));
  return {
    ...(tells ? { cluster: clusterOf(site, quorate) } : {}),
    nodes: (relevant.length > 0 ? relevant : site.nodes).map(node => stateOf(site, node)),
    spares: site.nodes.filter(one => one.power === 'on' && !relevant.includes(one)).map(one => one.name),
    overlay: 'kube-default-etcd',
    undecided: site.undecided,
    strangers: site.nodes
      .filter(({ name }) => name === site.stray)
      .map(node => ({ cluster: { ...clusterOn(node.name), isUnconfigured: true }, nodes: [stateOf(site, node)] })),
    ...(site.locked ? { lock: { run: 'r1', who: 'ann on headnode', sinceMs: NOW_MS, process: 'p' } } : {}),
    ...(site.brokenLock && quorate ? { brokenLock: { remove: REMOVE_LOCK } } : {}),
    ...(site.run ? { unfinishedRun: site.run } : {}),
    ...(site.stoppedForBackup ? { stoppedForBackup: site.stoppedForBackup } : {}),
    hashes: quorate ? healthy.map(({ id, node }) => ({ memberId: id, hash: node === site.odd ? 1 : 2 })) : undefined,
    backups: backupsOf(site),
    paths: pathsOf(site),
    disarmCommand: DISARM,
    metrics: new Map(
      site.members.filter(member => answers(site, member)).map(member => [member.id, metricsOf(site, member)]),
    ),
    sightings: [
      { source: 'quorate status', atMs: NOW_MS - 3_600_000, revision: site.seenRevision, clusterId: CLUSTER_ID },
    ],
    platformProblem: site.cmdaemonDown ? 'cmsh does not list the devices' : undefined,
    authentication: quorate ? site.authentication : undefined,
    clientCertificates: [{ client: 'the API server', node: 'headnode', certificate: clientCertificateOf(site) }],
    isCompacted: site.isCompacted,
    survivorSnapshots: new Map(
      backupsOf(site)
        .all.filter(({ takenMs }) => takenMs === NOW_MS)
        .map(one => [site.snapshotOf ?? 'node001', one]),
    ),
    ...(site.schedule === undefined ? {} : { snapshotSchedule: scheduleOf(site.schedule) }),
    ...(site.apiServerHangs ? { hangingApiServers: ['headnode'] } : {}),
  };
}

export const reportOn = (site: FakeSite): StatusReport =>
  statusReport(situationOf(site), { cluster: bcmCluster('kube-default') }, NOW_MS);

/** One that is taken now has all that the members have. */
function backupsOf({ snapshotMs, snapshotOf = 'node001', isSnapshotEmpty }: FakeSite): Backups {
  const times = { takenMs: snapshotMs ?? 0, writtenMs: snapshotMs ?? 0 };
  const revision = snapshotMs === NOW_MS ? 9 : 1;
  const all =
    snapshotMs === undefined
      ? []
      : [{ path: `/backup/etcd-${snapshotOf}-1`, ...times, revision, sizeBytes: 1e7, memberIds: [] }];
  const unusable = isSnapshotEmpty ? { path: '/backup/etcd-node001-2', why: 'it is empty' } : undefined;
  return { folders: ['/backup'], sharedStorage: '/cm/shared', all, newest: all[0], unusable };
}

function nextStartOf({ deleted }: FakeNode): NodeState['nextStart'] {
  const facts = parseStartFacts('end=yes');
  return (
    facts && { facts, obstacles: deleted ? [{ kind: 'data', why: 'its database was deleted', fix: 'replace it' }] : [] }
  );
}

function pathsOf(site: FakeSite): readonly Path[] {
  const running = site.members.flatMap(({ id, node }) =>
    site.nodes
      .filter(one => one.name === node && one.power === 'on' && one.etcd === 'runs')
      .map(one => ({ ...one, id })),
  );
  const pairs = running.flatMap(from =>
    running.filter(to => to !== from || running.length === 1).map(to => ({ from, to })),
  );
  return pairs.flatMap(({ from, to }): Path[] => {
    const isCut = from.isBlocked || to.isBlocked || from.cutFrom === to.name || to.cutFrom === from.name;
    const path = {
      from: from.name,
      memberId: to.id,
      end: isCut ? 'connection' : 'open',
      message: 'timed out',
    } as const;
    return [
      { ...path, user: 'peer', url: peerUrlOf(to.name) },
      { ...path, user: 'client', url: `https://${hostOf(to.name)}:2379` },
    ];
  });
}

function metricsOf(site: FakeSite, { node }: FakeMember): MemberMetrics {
  const { cutFrom, slow } = nodeIn(site, node);
  const latency = (kind: string) => ({ count: 1000, slow: slow === kind ? 40 : 4 });
  return {
    windowMs: 600_000,
    links: new Map(site.members.map(other => [other.id, other.node !== cutFrom])),
    latencies: { fsync: latency('fsync'), commit: latency('commit'), peer: latency('peer') },
  };
}

const clientCertificateOf = ({ clientDays }: FakeSite) => ({
  ...{ file: '/pki/client.pem', issuer: 'CN=etcd CA', names: [] },
  ...{ validFromMs: NOW_MS - 400 * DAY_MS, validToMs: NOW_MS + clientDays * DAY_MS },
});

function scheduleOf(state: NonNullable<FakeSite['schedule']>): NonNullable<Situation['snapshotSchedule']> {
  if (state === 'lost') return state;
  const takenMs = NOW_MS - (state === 'overdue' ? 8 : 6) * 3_600_000;
  return {
    unit: 'etcd-snapshot-kube-default',
    everyHours: 6,
    keep: 28,
    directory: '/cm/shared/backup/etcd',
    isActive: state !== 'stopped',
    last: { path: '/cm/shared/backup/etcd/etcd-kube-default-1', takenMs },
    ...(state === 'outdated' ? { isOutdated: true } : {}),
    ...(state === 'failed' ? { failure: { atMs: NOW_MS, why: 'no space left on device' } } : {}),
  };
}

function clusterOf(site: FakeSite, quorate: boolean): PlacedCluster {
  const members = site.members.map((member): PlacedMember => {
    const { id, node, role, started, misplaced } = member;
    const up = isUp(site, member);
    return {
      id,
      role,
      name: started ? node : '',
      node: site.nodes.find(one => one.name === node)?.name,
      peerUrls: [`https://${misplaced ? 'wrong' : hostOf(node)}:2380`],
      clientUrls: started ? [`https://${hostOf(node)}:2379`] : [],
      health: up ? 'healthy' : started ? 'unhealthy' : 'unknown',
      ...(answers(site, member) ? { status: statusOf(id, site) } : {}),
      ...(site.nodes.some(one => one.name === node && one.isBlocked) ? { isClosed: true } : {}),
    };
  });
  const leader = members.find(member => member.node === leaderOf(site));
  return {
    id: CLUSTER_ID,
    members,
    ...(leader && !site.leaderless ? { leaderId: leader.id } : {}),
    alarms: [...(site.nospace ? ['NOSPACE'] : []), ...(site.corruptAlarm ? ['CORRUPT'] : [])].map(kind => ({
      memberId: idOf('node001'),
      kind,
    })),
    linearizable: quorate,
  };
}

function statusOf(memberId: string, { sizeBytes, inUseBytes }: FakeSite) {
  const raft = { raftTerm: 2, raftIndex: 9, raftAppliedIndex: 9, revision: 9 };
  return {
    memberId,
    clusterId: CLUSTER_ID,
    role: 'voter',
    leaderId: idOf('node001'),
    version: '3.5.31',
    dbSizeBytes: sizeBytes,
    dbInUseBytes: inUseBytes,
    ...raft,
  } as const;
}

function stateOf(site: FakeSite, node: FakeNode): NodeState {
  const { name, power, clockOffsetMs, inOverlay } = node;
  const deviceStatus = { on: 'UP', cut: 'UP', busy: 'UP', locked: 'DOWN', off: 'DOWN', installing: 'INSTALLING' }[
    power
  ];
  return {
    name,
    address: hostOf(name),
    clockOffsetMs,
    deviceStatus,
    database: node.data && { revision: 9, memberIds: node.apart ? [idOf(name)] : site.members.map(({ id }) => id) },
    role: inOverlay ? { from: 'overlay', name: 'kube-default-etcd' } : null,
    ...(power === 'busy' ? { isSlow: true } : {}),
    ...(power === 'locked' ? { loginProblem: LOGIN_PROBLEM } : {}),
    ...(power === 'on' ? { report: reportOf(site, node), nextStart: nextStartOf(node) } : {}),
  };
}

function reportOf(site: FakeSite, node: FakeNode): NodeReport {
  const clockMs = NOW_MS + node.clockOffsetMs;
  const peers = site.members.map(({ id, node: name }) => [id, peerUrlOf(name)] as const);
  const runs = node.etcd !== 'stopped';
  const owner = node.data === undefined ? undefined : { memberId: node.data, clusterId: CLUSTER_ID };
  const isHidden = node.unit === 'drop-in' || node.unit === 'unmounted';
  return {
    clockMs,
    unit: {
      exists: node.unit !== 'missing',
      masked: node.unit === 'masked',
      dropIns: node.unit === 'drop-in' ? ['/etc/systemd/system/etcd.service.d/data.conf'] : [],
      failedNeeds: node.unit === 'needs' ? ['firewalld.service'] : [],
      hasProcess: runs,
      state: { stopped: 'inactive', stops: 'deactivating' }[node.etcd] ?? 'active',
      sinceMs: clockMs - (node.etcd === 'starts' ? 2000 : node.upMs),
      ...(node.lastExit === undefined ? {} : { lastExit: node.lastExit }),
    },
    forcesNewCluster: node.unit === 'forces' ? FORCING : undefined,
    foundsAlone: node.foundsAlone ? '/etc/etcd.env' : undefined,
    mountPoints: node.lacksSharedStorage ? ['/'] : ['/', '/cm/shared'],
    traits: node.traits ?? new Map(),
    changedMs: node.isRepaired ? clockMs : 0,
    ...(!runs && { failedMs: clockMs - 1000 }),
    electionAgesMs: Array.from({ length: node.elections ?? 0 }, (_, i) => i * 20_000),
    recentStarts: node.starts,
    recentFailures: node.failures,
    signs: node.signs,
    lastWords: 'its last words',
    removed: new Set(),
    peers: new Map(runs ? peers : []),
    settings: new Map([
      ['quota-backend-bytes', String(site.quotaBytes)],
      ['listen-peer-urls', 'https://0.0.0.0:2380'],
      ['initial-advertise-peer-urls', peerUrlOf(node.name)],
      ['initial-cluster-token', TOKEN],
    ]),
    addresses: [hostOf(node.name)],
    listeners: (runs ? [22, 2379, 2380] : [22]).map(port => ({ port })),
    complaints: node.complaints ?? [],
    recentInterruptions: node.failures,
    data: {
      directory: node.unit === 'drop-in' ? '/data/etcd' : '/var/lib/etcd',
      elsewhere: new Map(owner && node.unit === 'drop-in' ? [['/var/lib/etcd', owner]] : []),
      ...(node.unit === 'unmounted' ? { unmounted: '/var/lib/etcd' } : {}),
      exists: true,
      writable: node.writable,
      writtenMs: owner && !isHidden ? NOW_MS : 0,
      createdMs: node.createdMs,
      isFounder: node.startedEmpty,
      ...(owner && !isHidden ? { owner } : {}),
    },
    disk: { sizeBytes: 2e10, freeBytes: node.freeBytes, freeInodes: 1e6 },
    certificate: certificateOf(node, clockMs),
  };
}

function certificateOf(
  { name, certificate, authority }: FakeNode,
  clockMs: number,
): NonNullable<NodeReport['certificate']> | null {
  if (certificate === 'missing') return null;
  return {
    authorityFile: '/pki/ca.pem',
    authorityValidToMs: NOW_MS + { expired: -1, expiring: 60, good: 4000 }[authority ?? 'good'] * DAY_MS,
    issuer: certificate === 'foreign' ? 'CN=wrong' : 'CN=etcd CA',
    ...(certificate === 'foreign' ? { wanted: 'CN=etcd CA' } : {}),
    validFromMs: NOW_MS - 400 * DAY_MS,
    validToMs: certificate === 'expired' ? clockMs - DAY_MS : NOW_MS + (certificate === 'expiring' ? 20 : 400) * DAY_MS,
    names: [certificate === 'other-address' ? '10.0.0.9' : hostOf(name), name],
  };
}
