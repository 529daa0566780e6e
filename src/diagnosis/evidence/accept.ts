import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { KnownCluster } from '../../core/survey/cluster-memory.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import { readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { howToChoose, type Survey, surveyCluster } from '../../etcd/client/survey/survey.ts';
import { isUnstartedVoter } from '../../etcd/model/cluster.ts';
import { undecidedHistories } from '../../etcd/model/histories/decide.ts';
import { mayHoldUnsavedData } from '../../etcd/model/histories/unsaved.ts';
import { describeCluster, type FoundCluster } from '../../etcd/model/survey/clusters.ts';
import { ownerOn, type SurveyedHost } from '../../etcd/model/survey/host.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { acceptedAt, type Memory } from './memory.ts';

/**
 * Returns a fresh record that marks a cluster as the user's: the one on `host`, or else the one that serves. Throws Failure
 * `no-hosts` if that host has no member, or if a host is needed to tell two histories apart.
 */
export async function acceptCluster(probe: Probe, host?: string): Promise<Memory> {
  const survey = await surveyCluster(probe, probe.cluster.access);
  const cluster = host === undefined ? onlyServing(survey) : clusterOn(host, survey);
  const atMs = probe.clock.now();
  const known = await readKnownCluster(probe, probe.cluster.access);
  const { unsavedHosts = [], survivorHosts, learnerHosts, protectedHosts, shutdowns } = known;
  const fresh = { ...acceptedAt(atMs), unsavedHosts, survivorHosts, learnerHosts, protectedHosts, shutdowns };
  if (!cluster) return fresh;
  const losers = [...rivalHostsOf(cluster, survey), ...leftOutHosts(cluster, survey, known, probe)];
  const isKept = (name: string): boolean => survey.histories.length > 0 && cluster.hosts.includes(name);
  const accepted = {
    ...fresh,
    keptHosts: cluster.hosts,
    givenUpIds: await givenUpFor(cluster, survey, probe),
    unsavedHosts: [...new Set([...unsavedHosts, ...losers])].filter(name => !isKept(name)),
  };
  if (host === undefined && survey.histories.length === 0) return accepted;
  return {
    ...accepted,
    seen: { clusterId: cluster.id, revision: 0, atMs },
    memberIds: cluster.memberIds,
    hosts: cluster.hosts.map(name => ({ name, address: name })),
  };
}

function clusterOn(host: string, { clusters }: Survey): FoundCluster {
  const cluster = clusters.find(({ hosts }) => hosts.includes(host));
  if (cluster) return cluster;
  const found = clusters.map(describeCluster).join('; ') || 'none';
  throw new Failure('no-hosts', `--accept: no member of a cluster was found on ${host}`, {
    note: `name a host of one of the clusters that were found: ${found}`,
  });
}

function onlyServing({ clusters, histories }: Survey): FoundCluster | undefined {
  const serving = clusters.filter(({ servingHosts, isUnconfigured }) => servingHosts.length > 0 && !isUnconfigured);
  const isClear = serving.length === 1 && undecidedHistories(histories).length === 0;
  if (isClear) return serving[0];
  if (histories.length === 0) return undefined;
  const candidates = histories.map(({ cluster }) => cluster);
  throw new Failure(
    'no-hosts',
    '--accept: the data have two histories, so it is not clear which one you mean',
    howToChoose(candidates),
  );
}

/** The new record no longer lists the former members, so those that the cluster has left out are noted now. */
function leftOutHosts(cluster: FoundCluster, { hosts }: Survey, record: KnownCluster, probe: Probe): readonly string[] {
  const outside = record.hosts.map(({ name }) => name).filter(name => !cluster.hosts.includes(name));
  const members = valueIfRead(hosts.find(({ name }) => cluster.servingHosts.includes(name))?.members ?? { value: [] });
  if (!members?.length) return outside;
  const located = members.map(member => ({ ...member, health: 'unhealthy' as const, node: nodeOf(probe, member) }));
  const evidence = { record, cluster: { id: cluster.id, linearizable: true, members: located } };
  return outside.filter(name => mayHoldUnsavedData({ name, answers: false, hasRole: undefined }, evidence));
}

const rivalHostsOf = (cluster: FoundCluster, { histories }: Survey): readonly string[] =>
  histories.flatMap(history => (history.cluster === cluster ? [] : history.cluster.hosts));

/**
 * Returns the members whose data lose to the accepted cluster: those of the other histories, and those that may still return.
 * `--force-new-cluster` has recorded the latter as removed, and after a restore they are listed but have never started.
 */
async function givenUpFor(cluster: FoundCluster, survey: Survey, probe: Probe): Promise<string[]> {
  const { hosts } = survey;
  const rivalHosts = rivalHostsOf(cluster, survey);
  const rivalIds = hosts.filter(({ name }) => rivalHosts.includes(name)).flatMap(host => ownerOn(host)?.memberId ?? []);
  const serving = hosts.find(({ name }) => cluster.servingHosts.includes(name));
  if (!serving) return rivalIds;
  const unstartedIds = (valueIfRead(serving.members) ?? []).filter(isUnstartedVoter).map(({ id }) => id);
  return [...new Set([...rivalIds, ...unstartedIds, ...(await readRemovedIds(serving, probe))])];
}

async function readRemovedIds({ name, installation }: SurveyedHost, probe: Probe): Promise<readonly string[]> {
  const dataDir = valueIfRead(installation)?.dataDir;
  if (dataDir === undefined) return [];
  return valueIfRead(await readDatabaseOn(otherHost(probe, name), databaseIn(dataDir)))?.removedIds ?? [];
}
