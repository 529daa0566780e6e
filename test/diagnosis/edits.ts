// A rule that no recording shows is tested on a recording in which some facts were changed. Most begin with `healthy`.

import { type StatusReport, statusReport } from '../../src/diagnosis/report.ts';
import type { NodeState, PlacedMember, Situation } from '../../src/diagnosis/situation.ts';
import { initialIds } from '../../src/etcd/model/initial-ids.ts';
import { quorumStatusOf } from '../../src/etcd/model/quorum-status.ts';
import type { FoundCluster } from '../../src/etcd/model/survey/clusters.ts';
import type { NodeReport } from '../../src/facts/host/node-report.ts';
import { replayed } from './recordings.ts';

export type Edit = (situation: Situation) => Situation;

const { situation: recorded, site, atMs } = replayed('healthy under BCM 9').recording;

export const NOW_MS = atMs;
export const DAY_MS = 86_400_000;
export const NODES = ['node001', 'node002', 'node003'];
/** A recording holds no command lines. */
export const DISARM = recorded.disarmCommand;

export const peerUrlOf = (name: string): string => `https://10.141.0.${name.at(-1)}:2380`;

/** The ID that etcd gives the member of a node when the cluster is created. */
export const idOf = (name: string): string =>
  initialIds([{ name, peerUrl: peerUrlOf(name) }], site.cluster.name).memberIds.get(name);

/** A cluster of one member that serves. */
export const clusterOn = (host: string): FoundCluster => ({
  id: idOf(host),
  hosts: [host],
  servingHosts: [host],
  memberIds: [idOf(host)],
  revision: 9,
  isUnconfigured: false,
});

export const all =
  (...edits: readonly Edit[]): Edit =>
  situation =>
    edits.reduce((before, edit) => edit(before), situation);

export const facts =
  (fields: Partial<Situation>): Edit =>
  situation => ({ ...situation, ...fields });

export const onNodes =
  (names: readonly string[], change: (old: NodeState) => Partial<NodeState>): Edit =>
  situation => ({
    ...situation,
    nodes: situation.nodes.map(one => (names.includes(one.name) ? { ...one, ...change(one) } : one)),
  });

export const inReports = (names: readonly string[], change: (old: NodeReport) => Partial<NodeReport>): Edit =>
  onNodes(names, ({ report }) => ({ report: report && { ...report, ...change(report) } }));

export const inUnits = (names: readonly string[], fields: Partial<NodeReport['unit']>): Edit =>
  inReports(names, ({ unit }) => ({ unit: { ...unit, ...fields } }));

export const inData = (names: readonly string[], fields: Partial<NodeReport['data']>): Edit =>
  inReports(names, ({ data }) => ({ data: { ...data, ...fields } }));

export const inCertificates = (names: readonly string[], fields: object): Edit =>
  inReports(names, ({ certificate }) => ({ certificate: { ...certificate, ...fields } }));

/** Changes the member list, and with it whether there is a quorum. */
export const inMemberList =
  (change: (members: readonly PlacedMember[]) => readonly PlacedMember[]): Edit =>
  ({ cluster, hashes, ...situation }) => {
    const members = change(cluster.members);
    const linearizable = quorumStatusOf(members).spareVoters >= 0;
    const isServing = ({ memberId }) => members.some(({ id, health }) => id === memberId && health === 'healthy');
    return {
      ...situation,
      cluster: { ...cluster, members, linearizable },
      hashes: linearizable ? hashes?.filter(isServing) : undefined,
    };
  };

export const inMembers = (names: readonly string[], change: (old: PlacedMember) => Partial<PlacedMember>): Edit =>
  inMemberList(members => members.map(one => (names.includes(one.node) ? { ...one, ...change(one) } : one)));

export const inStatuses = (names: readonly string[], fields: object): Edit =>
  inMembers(names, ({ status }) => ({ status: status && { ...status, ...fields } }));

/** Adds a member that has never started. */
export const announced = (node: string, role: PlacedMember['role'], fields: Partial<PlacedMember> = {}): Edit =>
  inMemberList(members => [
    ...members,
    { id: idOf(node), name: '', node, role, peerUrls: [peerUrlOf(node)], clientUrls: [], health: 'unknown', ...fields },
  ]);

const unmeasured =
  (names: readonly string[]): Edit =>
  ({ paths, metrics, ...situation }) => {
    const ids = names.map(idOf);
    return {
      ...situation,
      paths: paths.filter(({ from, memberId }) => !names.includes(from) && !ids.includes(memberId)),
      metrics: new Map([...metrics].filter(([id]) => !ids.includes(id))),
    };
  };

export const silenced = (...names: readonly string[]): Edit =>
  all(
    inMembers(names, () => ({ health: 'unhealthy', status: undefined })),
    unmeasured(names),
  );

export const stopped = (...names: readonly string[]): Edit =>
  all(
    silenced(...names),
    inUnits(names, { hasProcess: false, state: 'inactive' }),
    inReports(names, ({ host }) => ({ listeners: [], host: host && { ...host, running: undefined } })),
  );

export const wiped = (...names: readonly string[]): Edit =>
  all(
    stopped(...names),
    inData(names, { owner: undefined, writtenMs: 0 }),
    onNodes(names, () => ({ database: undefined })),
  );

export const unexamined = (names: readonly string[], fields: Partial<NodeState>): Edit =>
  onNodes(names, () => ({ report: undefined, nextStart: undefined, database: undefined, ...fields }));

export const off = (...names: readonly string[]): Edit =>
  all(silenced(...names), unexamined(names, { deviceStatus: 'DOWN' }));

/** These nodes were never part of the cluster. */
export const spared =
  (...names: readonly string[]): Edit =>
  situation => ({
    ...all(
      unmeasured(names),
      inMemberList(members => members.filter(({ node }) => !names.includes(node))),
    )(situation),
    nodes: situation.nodes.filter(({ name }) => !names.includes(name)),
    spares: [...names, ...situation.spares],
    lastHosts: situation.lastHosts.filter(name => !names.includes(name)),
    apiServers: [],
  });

/** The cluster does not belong to Kubernetes. */
export const withoutApiServers: Edit = ({ paths, ...situation }) => ({
  ...situation,
  apiServers: [],
  paths: paths.filter(({ user }) => user !== 'api-server'),
});

/** From 3.5 on, etcd does not list its members without a quorum. */
export const withoutMemberList = facts({ cluster: undefined, hashes: undefined });

export const alarm =
  (kind: string): Edit =>
  ({ cluster, ...situation }) => ({
    ...situation,
    cluster: { ...cluster, alarms: [{ memberId: idOf('node001'), kind }] },
  });

/** Gives all databases this size, of which `inUseBytes` outlast a defragmentation. The quota is 2 GiB. */
export const databasesOf = (dbSizeBytes: number, dbInUseBytes = 1e7): Edit =>
  inStatuses(NODES, { dbSizeBytes, dbInUseBytes });

export const otherDataOn =
  (name: string): Edit =>
  ({ hashes, ...situation }) => ({
    ...situation,
    hashes: hashes?.map(one => (one.memberId === idOf(name) ? { ...one, hash: 1 } : one)),
  });

export const deletedOn = (name: string): Edit =>
  onNodes([name], ({ nextStart }) => ({
    nextStart: { ...nextStart, obstacles: [{ kind: 'data', why: 'its database was deleted', fix: 'replace it' }] },
  }));

export const slowOn =
  (name: string, kind: string): Edit =>
  ({ metrics, ...situation }) => {
    const own = metrics.get(idOf(name));
    const latencies = { ...own.latencies, [kind]: { count: 1000, slow: 40 } };
    return { ...situation, metrics: new Map([...metrics, [idOf(name), { ...own, latencies, quietMs: 0 }]]) };
  };

export const newestSnapshot =
  (fields: object): Edit =>
  ({ backups, ...situation }) => {
    const newest = { ...backups.newest, ...fields };
    return { ...situation, backups: { ...backups, newest, all: [newest] } };
  };

/** The recorded cluster was a minute old. This makes it a day old and idle at revision 9, with node001 as its leader. */
const settled = all(
  inMemberList(members => members.toSorted((a, b) => a.name.localeCompare(b.name))),
  inStatuses(NODES, { leaderId: idOf('node001'), revision: 9, raftIndex: 9, raftAppliedIndex: 9 }),
  situation => ({ ...situation, cluster: { ...situation.cluster, leaderId: idOf('node001') } }),
  inUnits(NODES, { sinceMs: NOW_MS - DAY_MS, atBoot: 'enabled' }),
  inData(NODES, { createdMs: NOW_MS - DAY_MS, writtenMs: NOW_MS, isFounder: false }),
  inReports(NODES, () => ({ clockMs: NOW_MS, changedMs: 0, recentStarts: 0, complaints: [], newestFiles: new Map() })),
  inReports(NODES, () => ({ lastWords: undefined, hasRecovered: false })),
  onNodes(NODES, () => ({ database: { revision: 9, memberIds: NODES.map(idOf) } })),
  newestSnapshot({ takenMs: NOW_MS - DAY_MS, writtenMs: NOW_MS - DAY_MS, revision: 1 }),
  facts({ lastHealthy: undefined, settledMs: 0, identity: undefined }),
  facts({ sightings: [{ ...recorded.sightings[0], atMs: NOW_MS - 3_600_000, revision: 1 }] }),
);

export const healthy: Situation = settled(recorded);

export const after = (...edits: readonly Edit[]): Situation => all(...edits)(healthy);

export const statusAfter = (...edits: readonly Edit[]): StatusReport => statusReport(after(...edits), site, NOW_MS);

/** Diagnoses another recording after these edits. */
export function statusOfRecording(name: string, ...edits: readonly Edit[]): StatusReport {
  const { recording } = replayed(name);
  return statusReport(all(...edits)(recording.situation), recording.site, recording.atMs);
}
