// The names of all facts on which a diagnosis rests. Rules and recordings refer to facts by these keys.

import { REPORT_FACTS } from '../facts/host/host-facts.ts';
import type { ClusterFact, HostFact, NodeFact, NodeState, Situation } from './situation.ts';

/** The words for each fact about the cluster in messages. */
export const CLUSTER_FACTS: Readonly<Record<ClusterFact, string>> = {
  cluster: 'the members',
  storedCluster: 'the members in the databases',
  strangers: 'the other clusters on the hosts',
  undecided: 'the choice among the clusters',
  histories: 'the comparison of the histories',
  withoutRoot: 'the rights on this machine',
  fullPlaces: 'the free space on this machine',
  failedScripts: 'the failures of scripts',
  hangingStorage: 'the state of the shared storage',
  lateReads: 'the reads that did not end in time',
  cannotAsk: 'the access to the members',
  lastHosts: 'the hosts at the last check',
  lastHealthy: 'the last healthy check',
  onset: 'the first check that found the trouble',
  closerLooks: 'the other programs on the hosts',
  spares: 'the spare nodes',
  unfitSpares: 'the state of the spare nodes',
  description: "the platform's description of the cluster",
  platformProblem: 'the state of the platform',
  lock: 'the lock',
  disarmCommand: 'the command that clears the alarms',
  brokenLock: 'the key of the lock',
  authentication: 'the state of authentication',
  unfinishedRun: 'the unfinished runs',
  failedRun: 'the last run',
  stoppedForBackup: 'the members that were stopped for a backup',
  shutdowns: 'the nodes that were shut down for a repair',
  memberCopies: 'the copies of members',
  olderData: 'the data outside the cluster',
  hashes: 'the hashes of the data',
  dispute: 'the record of differing data',
  dumpCommands: 'the commands that list the keys',
  metrics: 'the metrics',
  workloads: 'the load on the members',
  paths: 'the connections',
  provisions: 'the certificates and programs of the control plane',
  rotation: 'the record of a rotation',
  clientCertificates: 'the certificates of clients',
  sightings: 'the earlier observations',
  settledMs: 'the time of the last restore',
  loss: 'the record of a loss',
  identity: 'the identity of the data',
  backups: 'the snapshots',
  survivorSnapshots: 'the snapshots of the old data',
  unsavedHosts: 'the hosts whose data no quorum has removed',
  unsavedNodes: 'the old data that can be saved',
  emptiedHosts: 'the hosts that have lost their old data',
  protection: 'the protection of old data',
  silentHosts: 'the hosts that do not answer',
  snapshotSchedule: 'the schedule of snapshots',
  overlay: 'the overlay',
  isCompacted: 'the size of the history',
  hangingApiServers: 'the readiness of the API servers',
  apiServersAside: 'the stopped API servers',
  apiServersSilent: 'the hosts of API servers that do not answer',
  apiServersMissing: 'the hosts without their API server',
  apiServers: 'the API servers',
  lacksUpdater: 'the program that updates the API servers',
  firstSeen: 'the times of earlier findings',
  bcmVersion: 'the version of BCM',
  otherClusters: 'the other clusters of the site',
  exposedKeys: 'the copies of private keys',
};

/** The words for each fact about a node that is not part of its examination. */
export const NODE_FACTS: Readonly<Record<NodeFact, string>> = {
  isSlow: 'the response time',
  loginProblem: 'the login',
  clockOffsetMs: 'the offset of the clock',
  deviceStatus: 'the status of the node',
  awaitsConfirmation: 'the questions of the installer',
  isInMaintenance: 'the mode of the installer',
  role: 'the role of the node',
  nextStart: 'the obstacles to a start',
  installedVersion: 'the installed version',
  damage: 'the checksums of the log',
  status: 'the status of the member',
  revision: 'the revision of the data',
  surplus: 'the comparison with the snapshot',
  database: 'the database',
  peersWithoutData: 'the comparison with the serving cluster',
};

export const HOST_FACTS: Readonly<Record<HostFact, string>> = { ...REPORT_FACTS, ...NODE_FACTS };

/** Names those of the wanted facts that were not read. Returns undefined if there are none. */
export function describeUnread(
  wanted: readonly (ClusterFact | HostFact)[],
  { unread = [], nodes }: Situation,
): string | undefined {
  const ofCluster = unread.filter(fact => wanted.includes(fact)).map(fact => CLUSTER_FACTS[fact]);
  const ofHosts = nodes.flatMap(node =>
    (node.unread ?? []).filter(fact => wanted.includes(fact)).map(fact => `${HOST_FACTS[fact]} on ${node.name}`),
  );
  const missing = [...ofCluster, ...ofHosts];
  return missing.length > 0 ? `these were not read: ${missing.join(', ')}` : undefined;
}

/** Returns the parts of its examination that a host has not delivered. */
export const lateFacts = ({ unread = [] }: Pick<NodeState, 'unread'>): readonly HostFact[] =>
  unread.filter(fact => fact in REPORT_FACTS);

/** Returns the keys of a table with their type. */
export const keysOf = <Key extends string>(table: Readonly<Record<Key, unknown>>): readonly Key[] =>
  Object.keys(table).filter((key): key is Key => key in table);
