// Reads the records of earlier observations and restores, which help to decide which cluster is the user's.

import { posix } from 'node:path';
import { type ClusterAccess, isSameRoute } from '../../../core/cluster.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { type ClusterMemory, type KnownCluster, UNKNOWN_CLUSTER } from '../../../core/survey/cluster-memory.ts';
import { mapIn } from '../../../core/value.ts';
import type { Acceptance } from '../../model/histories/decide.ts';
import type { EarlierReading, RestoreEvidence } from '../../model/survey/choose.ts';
import { EMPTY_REVISION } from '../../model/survey/clusters.ts';
import type { SurveyedHost } from '../../model/survey/host.ts';
import { clusterAt } from '../access.ts';
import { cacheKey, etcdctlHosts, otherHost } from '../client.ts';
import { parseEtcdJson, textIn } from '../json.ts';

/** Returns the persistent record of the command's target cluster, or undefined if `access` leads to another cluster. */
export function memoryOf(probe: Probe, access: ClusterAccess): ClusterMemory | undefined {
  const isTargetCluster = access.endpoints === undefined && isSameRoute(access, probe.cluster.access);
  return isTargetCluster ? probe.clusterCache.memory : undefined;
}

/**
 * Reads the stored record of the cluster. It is ignored if it shares no host with the inventory, because it then
 * describes another site with the same name.
 */
export async function readKnownCluster(probe: Probe, access: ClusterAccess): Promise<KnownCluster> {
  const known = (await memoryOf(probe, access)?.read()) ?? UNKNOWN_CLUSTER;
  const isOfSite = known.hosts.length === 0 || known.hosts.some(({ name }) => probe.hostAt(name) !== undefined);
  return isOfSite ? known : UNKNOWN_CLUSTER;
}

/**
 * Returns the latest observation of the cluster, from this process or an earlier command, unless a restore has replaced
 * that cluster since.
 */
export async function readEarlierReading(probe: Probe, access: ClusterAccess): Promise<EarlierReading | undefined> {
  const { seen, memberIds, hosts, restore, acceptedMs } = await readKnownCluster(probe, access);
  const recorded = { ...seen, memberIds, hosts: hosts.map(({ name }) => name) };
  const cached = probe.clusterCache.members.get(cacheKey(access));
  const last = cached && cached.atMs >= Math.max(seen.atMs, acceptedMs) ? cached : recorded;
  const isReplaced = restore !== undefined && restore.atMs >= last.atMs && restore.clusterId !== last.clusterId;
  const candidates = etcdctlHosts(probe, access);
  // The hosts that a task names may be unrelated to the cluster that was observed earlier.
  const isAmongHosts = last.hosts.some(host => candidates.includes(host));
  if (last.clusterId === '' || !isAmongHosts || isReplaced) return undefined;
  const hadData = seen.clusterId === last.clusterId && seen.revision > EMPTY_REVISION;
  return { ...last, hadData, isAccepted: acceptedMs > 0 };
}

export async function readAcceptance(probe: Probe, access: ClusterAccess): Promise<Acceptance | undefined> {
  const { acceptedMs, seen, givenUpIds = [], keptHosts = [] } = await readKnownCluster(probe, access);
  return acceptedMs > 0 ? { atMs: acceptedMs, clusterId: seen.clusterId, givenUpIds, keptHosts } : undefined;
}

/** Returns the hosts on which `status` last found an open split, unless the caller has named the hosts to ask. */
export async function readSplitHosts(probe: Probe, access: ClusterAccess): Promise<readonly string[]> {
  if (access.via) return [];
  const { splitHosts = [] } = await readKnownCluster(probe, access);
  return splitHosts.filter(host => probe.hostAt(host) === host);
}

/** Returns the restores that were made from this machine or are recorded on one of `hosts`. */
export async function readRestores(
  probe: Probe,
  access: ClusterAccess,
  hosts: readonly SurveyedHost[],
): Promise<readonly RestoreEvidence[]> {
  const { restore, seen, acceptedMs } = await readKnownCluster(probe, access);
  const localRestores = restore ? [{ ...restore, isFinished: seen.clusterId === restore.clusterId }] : [];
  const { name, directories } = clusterAt(probe, access) ?? probe.cluster;
  const path = posix.join(directories?.backup_dir ?? probe.platform.backupDirectory, `${name}.restored.json`);
  const readable = hosts.filter(({ installation }) => 'value' in installation);
  const recorded = await Promise.all(readable.map(host => readRestoreRecord(otherHost(probe, host.name), path)));
  return [...localRestores, ...recorded.flat()].filter(({ atMs }) => atMs >= acceptedMs);
}

async function readRestoreRecord(host: Probe, path: string): Promise<readonly RestoreEvidence[]> {
  const bytes = await orNothing(() => host.readFile(path));
  const record = mapIn(parseEtcdJson(new TextDecoder().decode(bytes)));
  const clusterId = textIn(record.cluster_id);
  if (clusterId === '') return [];
  return [{ clusterId, atMs: Date.parse(textIn(record.started_at)) || 0, isFinished: record.finished !== false }];
}

/**
 * Records that a restore is creating the cluster with this ID, so that it is preferred to what is left of the old one.
 */
export async function recordRestore(probe: Probe, access: ClusterAccess, clusterId: string): Promise<void> {
  await memoryOf(probe, access)?.update({ restore: { clusterId, atMs: probe.clock.now() } });
}

/** Returns the hosts whose data the record asks to protect. */
export async function readHostsToProtect(probe: Probe): Promise<readonly string[]> {
  const { unsavedHosts = [], protectedHosts = [] } = await readKnownCluster(probe, probe.cluster.access);
  return [...new Set([...unsavedHosts, ...protectedHosts.map(({ name }) => name)])];
}

/** Adds to the list of hosts whose data `status` has saved when they are back. */
export async function noteUnsavedHosts(probe: Probe, hosts: readonly string[]): Promise<void> {
  const { access } = probe.cluster;
  const { unsavedHosts: before = [] } = await readKnownCluster(probe, access);
  const unsavedHosts = [...new Set([...before, ...hosts])];
  if (unsavedHosts.length !== before.length) await memoryOf(probe, access)?.update({ unsavedHosts });
}
