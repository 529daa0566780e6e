import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import { readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import { isUnstartedVoter } from '../../etcd/client/survey/last-write.ts';
import { howToChoose, type Survey, surveyCluster } from '../../etcd/client/survey/survey.ts';
import { undecidedHistories } from '../../etcd/model/histories/decide.ts';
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
  const { unsavedHosts = [] } = await readKnownCluster(probe, probe.cluster.access);
  if (!cluster) return { ...acceptedAt(atMs), unsavedHosts };
  const isKept = (name: string): boolean => survey.histories.length > 0 && cluster.hosts.includes(name);
  const accepted = {
    ...acceptedAt(atMs),
    givenUpIds: await givenUpFor(cluster, survey, probe),
    unsavedHosts: [...new Set([...unsavedHosts, ...rivalHostsOf(cluster, survey)])].filter(name => !isKept(name)),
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
