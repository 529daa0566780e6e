// Detects etcd clusters other than the user's, so that guards do not stop them blindly and a run does not overlook
// them.

import type { BootstrapQuery, ClusterAccess, Refusal, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { storeIn } from '../../core/survey/cluster-cache.ts';
import { reachableHosts } from '../client/ask-hosts.ts';
import { cacheKey, etcdctlHosts, otherHost, seenHosts } from '../client/client.ts';
import { readSettings } from '../client/read-settings.ts';
import { attempt } from '../client/reads.ts';
import { readKnownCluster, readSplitHosts } from '../client/survey/evidence.ts';
import { chosenCluster, type Survey, savedHosts, surveyCluster, surveyHosts } from '../client/survey/survey.ts';
import { type Cluster, hasPeerUrl } from '../model/cluster.ts';
import { losingHosts } from '../model/histories/decide.ts';
import { initialMember } from '../model/initial-ids.ts';
import type { EtcdSettings } from '../model/settings.ts';
import { describeCluster, groupClusters, isEmpty } from '../model/survey/clusters.ts';
import { dataFoundOn, isServing, type SurveyedHost } from '../model/survey/host.ts';
import { initialCluster } from '../model/survey/next-start.ts';
import type { ValueOrReason } from '../model/value-or-reason.ts';
import { mayRunEtcd, unreadRefusals } from './hosts.ts';

/**
 * Refuses a change on hosts that run an etcd of another cluster, because the guard cannot assess that cluster's quorum.
 * An empty single-member cluster is exempt, because it has nothing to lose, and so is a history that the user has given up.
 */
export async function foreignClusterRefusals(
  hosts: readonly string[],
  probe: Probe,
  { cluster, access }: { readonly cluster: Cluster; readonly access: ClusterAccess },
): Promise<readonly Refusal[]> {
  // Skip the hosts on which members were last seen: in check mode, their removal may only be assumed.
  const others = hosts.filter(host => !seenHosts(probe, access).includes(host));
  const answers = await Promise.all(others.map(async host => ({ host, answer: await runningOn(probe, host) })));
  const foreign: string[] = [];
  const unread: Refusal[] = [];
  for (const { host, answer } of answers) {
    if ('why' in answer) unread.push(...(await unreadRefusals(probe, host, `${host} runs another etcd`, answer)));
    else if (answer.value && !namesPeerIn(answer.value, cluster)) foreign.push(host);
  }
  const empty = await emptyStrays(probe, access, foreign);
  const withData = foreign.filter(host => !empty.includes(host));
  const givenUp = withData.length > 0 ? losingHosts((await surveyWith(withData, probe, access)).histories) : [];
  const foreignWithData = withData.filter(host => !givenUp.includes(host));
  if (foreignWithData.length === 0) return unread;
  const reason = `etcd runs on ${foreignWithData.join(', ')} but is not a member of the cluster ${cluster.id}, so its own cluster cannot be checked`;
  const note =
    'list the hosts of that cluster as the group etcd_NAME in the inventory, or name it with environment_module';
  return [{ name: 'unseen', reason, note }, ...unread];
}

/** Surveys the hosts of the cluster and of its other histories, together with `hosts`. */
async function surveyWith(hosts: readonly string[], probe: Probe, access: ClusterAccess): Promise<Survey> {
  const all = [...etcdctlHosts(probe, access), ...(await readSplitHosts(probe, access)), ...hosts];
  return await surveyCluster(probe, access, { hosts: [...new Set(all)] });
}

/** Reads the settings of the etcd that runs on a host. If that fails, it is enough to know that no etcd runs there. */
async function runningOn(probe: Probe, host: string): Promise<ValueOrReason<EtcdSettings | undefined>> {
  const answer = await attempt(async () => ({ value: (await readSettings(otherHost(probe, host))).running }));
  if ('value' in answer || answer.isUnreachable) return answer;
  return await attempt(async () => ((await mayRunEtcd(probe, [host])) ? answer : { value: undefined }));
}

/**
 * True if the settings name a member of this cluster as a peer. This identifies a removed member that is still running
 * or restarting.
 */
function namesPeerIn(settings: EtcdSettings, { members }: Cluster): boolean {
  const urls = initialCluster(settings).map(entry => initialMember(entry).peerUrl);
  return members.some(member => urls.some(url => hasPeerUrl(member, url)));
}

/** Returns the hosts whose etcd is a single-member cluster that has never been written to. */
async function emptyStrays(probe: Probe, access: ClusterAccess, hosts: readonly string[]): Promise<readonly string[]> {
  if (hosts.length === 0) return [];
  const clusters = groupClusters(await surveyHosts(probe, access, { hosts }));
  return clusters.filter(one => isEmpty(one) && one.memberIds.length === 1).flatMap(one => one.servingHosts);
}

/**
 * True if a change stops or wipes only empty clusters: one of a single member, or one that has formed beside the user's. So
 * it is for the stop of a history that the user has given up. That is safe even if the user's cluster has no quorum.
 */
export async function touchesOnlyStrays(risk: ServiceRisk, probe: Probe): Promise<boolean> {
  const { effect, hosts, anyHost, access } = risk;
  if ((effect !== 'stop' && effect !== 'wipe') || anyHost || hosts.length === 0) return false;
  if (effect === 'stop' && (await emptyStrays(probe, access, hosts)).length === hosts.length) return true;
  const survey = await surveyWith(hosts, probe, access);
  if (effect === 'stop' && hosts.every(host => losingHosts(survey.histories).includes(host))) return true;
  const target = chosenCluster(survey);
  const strays = survey.clusters.filter(cluster => cluster.id !== target?.id && isEmpty(cluster));
  return target !== undefined && hosts.every(host => strays.some(stray => stray.hosts.includes(host)));
}

/**
 * Describes the clusters that clients could mistake for the one last read through `access`, because they serve on its
 * hosts and are reachable from outside. Only hosts that are already suspect are queried.
 */
export async function conflictingClusters(probe: Probe, access: ClusterAccess): Promise<readonly string[]> {
  const target = probe.clusterCache.members.get(cacheKey(access));
  const hosts = reachableHosts(probe, [...(probe.clusterCache.rivalHosts.get(cacheKey(access)) ?? [])]);
  if (!target || hosts.length === 0) return [];
  const clusters = groupClusters(await surveyHosts(probe, access, { hosts }));
  const isTarget = ({ id, memberIds }: (typeof clusters)[number]): boolean =>
    id === target.clusterId && memberIds.length === target.memberIds.length;
  const saved = storeIn(probe.clusterCache, savedHosts);
  return clusters
    .filter(one => one.servingHosts.length > 0 && !one.isUnconfigured && !isTarget(one))
    .filter(one => !one.hosts.some(host => saved.has(host)))
    .map(describeCluster);
}

/** File systems record the creation of a directory in whole seconds. */
const TIME_RESOLUTION_MS = 1000;

/** Describes the clusters that were bootstrapped on these hosts since `sinceMs` and are now serving clients. */
export async function clustersBootstrappedSince(
  probe: Probe,
  access: ClusterAccess,
  { hosts, sinceMs, wasSeen }: BootstrapQuery,
): Promise<readonly string[]> {
  const { seen } = await readKnownCluster(probe, access);
  if (!wasSeen && (seen.clusterId === '' || seen.atMs > sinceMs)) return [];
  const candidates = etcdctlHosts(probe, access).filter(host => hosts.includes(host));
  const isNewFounder = (host: SurveyedHost): boolean => {
    const { isFounder, createdMs = 0 } = dataFoundOn(host) ?? {};
    return isFounder === true && createdMs > sinceMs - TIME_RESOLUTION_MS && isServing(host);
  };
  const founders = (await surveyHosts(probe, access, { hosts: candidates })).filter(isNewFounder);
  const clusters = groupClusters(founders).filter(one => one.servingHosts.length * 2 > one.memberIds.length);
  return clusters.map(describeCluster);
}
