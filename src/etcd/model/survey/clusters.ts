// Groups the hosts of a survey into the clusters that they belong to.

import type { Cluster, Member, ObservedMember } from '../cluster.ts';
import { effectiveSettings } from '../settings.ts';
import { valueIfRead } from '../value-or-reason.ts';
import { dataFoundOn, isServing, isUnconfigured, ownerOn, revisionOn, runsEtcd, type SurveyedHost } from './host.ts';
import { splitByMembership } from './split.ts';

/** The revision that a cluster reports if nothing was ever written to it. Its database file has revision 0. */
export const EMPTY_REVISION = 1;

/** A cluster whose members or data were found on some hosts. */
export interface FoundCluster {
  readonly id: string;
  /** The hosts that run one of its members, or have the data of one. */
  readonly hosts: readonly string[];
  /** The subset of `hosts` that serves clients. */
  readonly servingHosts: readonly string[];
  /**
   * The member IDs, taken from the member list if the cluster has a quorum, and otherwise from the members found on the
   * hosts.
   */
  readonly memberIds: readonly string[];
  /** The highest revision that could be read on any of the cluster's hosts. */
  readonly revision: number | undefined;
  readonly isUnconfigured: boolean;
  /** When the oldest of its data directories was created, if that is known. */
  readonly createdMs?: number | undefined;
  /** True if all its members that were found have started without data, as the founders of a new cluster. */
  readonly beganEmpty?: boolean;
  /** The peer URLs of all members that it lists. */
  readonly peerUrls?: readonly string[];
  /** True if etcd runs on one of its hosts, with or without a quorum. */
  readonly isRunning?: boolean;
  /** The number of its keys. They are counted only if the user has to choose among clusters. */
  readonly keys?: number | undefined;
}

/** True only if the cluster is proven to hold no data. */
export const isEmpty = ({ revision }: FoundCluster): boolean => revision !== undefined && revision <= EMPTY_REVISION;

/**
 * Groups the surveyed hosts by cluster. The result follows the order of `hosts`, not the order in which they answered.
 */
export function groupClusters(hosts: readonly SurveyedHost[]): readonly FoundCluster[] {
  const owned = hosts.filter(host => ownerOn(host) !== undefined);
  // All unconfigured etcd servers have the same IDs although they are unrelated, so each forms its own group.
  const byId = Map.groupBy(owned, host => (isUnconfigured(host) ? host : ownerOn(host)?.clusterId));
  return [...byId.values()].flatMap(splitServing).map(summarize);
}

const listedIds = ({ members }: SurveyedHost): readonly string[] => valueIfRead(members)?.map(({ id }) => id) ?? [];

/** Splits the hosts with one cluster ID by the lists of those that serve. The others go with the largest cluster. */
function splitServing(hosts: readonly SurveyedHost[]): readonly (readonly SurveyedHost[])[] {
  const groups = splitByMembership(
    hosts
      .filter(isServing)
      .map(host => ({ host, memberId: ownerOn(host)?.memberId ?? '', listedIds: listedIds(host) })),
  );
  const [largest] = groups.toSorted(([a], [b]) => b.listedIds.length - a.listedIds.length);
  if (!largest) return [hosts];
  return groups.map(group =>
    hosts.filter(host => (isServing(host) ? group.some(one => one.host === host) : group === largest)),
  );
}

export const membersKnownTo = ({ members, database }: SurveyedHost): readonly Member[] =>
  valueIfRead(members) ?? valueIfRead(database)?.members ?? [];

export function summarize(hosts: readonly SurveyedHost[]): FoundCluster {
  const owners = hosts.flatMap(host => ownerOn(host) ?? []);
  const serving = hosts.filter(isServing);
  const revisions = (serving.length > 0 ? serving : hosts).flatMap(host => revisionOn(host) ?? []);
  const createdMs = hosts.flatMap(host => dataFoundOn(host)?.createdMs ?? []);
  return {
    id: owners[0]?.clusterId ?? '',
    hosts: hosts.map(({ name }) => name),
    servingHosts: serving.map(({ name }) => name),
    memberIds: serving[0] ? listedIds(serving[0]) : owners.map(({ memberId }) => memberId),
    revision: revisions.length > 0 ? Math.max(...revisions) : undefined,
    isUnconfigured: hosts.every(isUnconfigured),
    createdMs: createdMs.length > 0 ? Math.min(...createdMs) : undefined,
    beganEmpty: hosts.every(host => dataFoundOn(host)?.isFounder === true),
    peerUrls: [...new Set(hosts.flatMap(membersKnownTo).flatMap(({ peerUrls }) => peerUrls))],
    isRunning: hosts.some(runsEtcd),
  };
}

/** Describes a cluster, for example as `the cluster 1a2b on node001, node002 (serves clients, revision 12)`. */
export function describeCluster(cluster: FoundCluster): string {
  const state = cluster.servingHosts.length > 0 ? 'serves clients' : 'has no quorum';
  return `the cluster ${cluster.id} on ${cluster.hosts.join(', ')} (${state}, ${describeContents(cluster)})`;
}

/** Describes a cluster with all that helps a person to tell it from another: also its keys and its age. */
export function describeCandidate(cluster: FoundCluster): string {
  const { keys, createdMs } = cluster;
  const count = keys === undefined ? 'its keys were not counted' : `it has ${keys} ${keys === 1 ? 'key' : 'keys'}`;
  const age =
    createdMs === undefined
      ? 'its age is unknown'
      : `its oldest data directory is from ${new Date(createdMs).toISOString().slice(0, 16).replace('T', ' ')} UTC`;
  return `${describeCluster(cluster)}: ${count}, and ${age}`;
}

function describeContents(cluster: FoundCluster): string {
  if (cluster.revision === undefined) return 'revision unknown';
  return isEmpty(cluster) ? 'empty' : `revision ${cluster.revision}`;
}

/**
 * Reconstructs a cluster without quorum from the newest database on its hosts, because etcd 3.5 lists its members only
 * with a quorum. Returns undefined if no database could be read.
 */
export function storedCluster(found: FoundCluster, surveyed: readonly SurveyedHost[]): Cluster | undefined {
  const hosts = surveyed.filter(({ name }) => found.hosts.includes(name));
  const [newest] = hosts
    .flatMap(host => {
      const database = valueIfRead(host.database);
      // A database that does not list its own member has not been brought up to date since a restore.
      return database?.memberIds.includes(dataFoundOn(host)?.memberId ?? '') ? [database] : [];
    })
    .toSorted((a, b) => b.revision - a.revision || b.removedIds.length - a.removedIds.length);
  if (!newest) return undefined;
  const present = newest.members.filter(({ id }) => found.memberIds.includes(id));
  // After a restore, etcd 3.4 keeps the old members in its database, next to the new members with the same URLs.
  const isSuperseded = (member: Member): boolean =>
    !present.includes(member) && present.some(({ peerUrls }) => peerUrls.some(url => member.peerUrls.includes(url)));
  const members = newest.members.filter(member => !isSuperseded(member)).map(member => observe(member, hosts));
  return { id: found.id, members, alarms: [], linearizable: false };
}

function observe(member: Member, hosts: readonly SurveyedHost[]): ObservedMember {
  const status = hosts.map(host => valueIfRead(host.status)).find(one => one?.memberId === member.id);
  const name = nameOf(member, hosts);
  if (status) return { ...member, name, role: status.role, health: 'healthy', status };
  return { ...member, name, health: 'unhealthy' };
}

/**
 * Returns a member's name. A member publishes its name together with its client URLs, so if the database lacks those
 * URLs, the name is taken from the settings on its host.
 */
function nameOf({ id, name, clientUrls }: Member, hosts: readonly SurveyedHost[]): string {
  const host = hosts.find(one => ownerOn(one)?.memberId === id);
  const installation = host && valueIfRead(host.installation);
  if (clientUrls.length > 0 || !installation) return name;
  return effectiveSettings(installation.settings)?.name ?? name;
}
