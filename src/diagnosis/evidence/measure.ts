// Takes the measurements that need both the member list and the node reports. They all run concurrently.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import type { Path } from '../../etcd/client/paths/follow.ts';
import { attempt } from '../../etcd/client/reads.ts';
import { readNextStart } from '../../etcd/client/restart/next-start.ts';
import { obstaclesOfVersion, readInstalledVersion, readVersionStep } from '../../etcd/client/restart/version-change.ts';
import { databaseIn } from '../../etcd/client/stored-database.ts';
import { readDatabase } from '../../etcd/model/database/database.ts';
import { findDamage } from '../../etcd/model/restart/wal-damage.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import type { NodeReport } from '../../facts/host/node-report.ts';
import { readBytes, readerOn } from '../../host/read-bytes.ts';
import { authorityPlaces, recordOf } from '../../platforms/pki/authority.ts';
import { listCertificates } from '../../platforms/pki/holders.ts';
import { readApiServerPaths, readMemberPaths } from '../paths/read-paths.ts';
import type { NodeState, PlacedCluster, PlacedMember, Situation } from '../situation.ts';
import type { PlacedApiServer } from './clients.ts';
import { inBackground } from './in-background.ts';
/** Tests the network connections between the members, and from their clients to them. */
export async function readPaths(
  probe: Probe,
  cluster: PlacedCluster,
  nodes: readonly NodeState[],
  apiServers: Promise<readonly PlacedApiServer[]>,
): Promise<readonly Path[]> {
  const silent = nodes.filter(({ report }) => !report?.unit.hasProcess).map(({ name }) => name);
  const ofMembers = inBackground(readMemberPaths(probe, cluster, nodes));
  const servers = cluster.linearizable ? await apiServers : [];
  const ofServers = servers.map(({ host, server }) => readApiServerPaths(host, server, cluster, silent));
  return (await Promise.all([ofMembers, ...ofServers])).flat();
}

/** Adds to a node's state whether its etcd would start, and which version it would run. */
export async function withNextStart(
  probe: Probe,
  node: NodeState,
  members: readonly PlacedMember[],
): Promise<NodeState> {
  const { name, report } = node;
  if (!report?.host) return node;
  const { host } = report;
  const there = otherHost(probe, name);
  const [answer, damage] = await Promise.all([
    attempt(() => readNextStart(there, host)),
    orNothing(() => readDamage(there, report)),
  ]);
  const nextStart = valueIfRead(answer);
  const installed = nextStart?.facts.hasOtherProgram
    ? await orNothing(() => readInstalledVersion(there, host))
    : undefined;
  if (!nextStart || installed === undefined) return { ...node, nextStart, damage };
  const running = members.find(member => member.node === name)?.status?.version;
  const versionStep = await orNothing(() =>
    readVersionStep(there, host, { installed, running, readMembers: async () => members }),
  );
  const obstacles = [...obstaclesOfVersion(versionStep), ...nextStart.obstacles];
  return { ...node, nextStart: { ...nextStart, obstacles }, installedVersion: installed, damage };
}

/**
 * Checks a member's data files for damage if etcd has failed with an unrecognized error, because etcd has many
 * different messages for damaged data.
 */
async function readDamage(
  host: Probe,
  { data, unit, signs, recentFailures, failedMs }: NodeReport,
): Promise<string | undefined> {
  const { segment } = data;
  const hasFailed = failedMs !== undefined || (recentFailures > 0 && unit.state !== 'active');
  if (segment === undefined || !hasFailed || signs.has('corrupt')) return undefined;
  const offset = await findDamage((position, length) => readBytes(host, segment, position, length));
  if (offset !== undefined) return `the record at byte ${offset} of ${segment} is invalid`;
  if (!signs.has('crash') || unit.hasProcess || data.writtenMs === 0) return undefined;
  const database = databaseIn(data.directory);
  try {
    await readDatabase(readerOn(host, database));
    return undefined;
  } catch (error) {
    if (error instanceof RangeError) return `etcd crashes, and ${database} cannot be read: ${error.message}`;
    throw error;
  }
}

/**
 * Finds an unfinished CA rotation by the record that `rotate-authority` keeps next to the CA's key until it has
 * finished.
 */
export async function findRotation(probe: Probe, nodes: readonly NodeState[]): Promise<Situation['rotation']> {
  const report = nodes.find(node => node.report?.certificate)?.report;
  const clients = report?.certificate?.authorityFile;
  const peers = report?.peerCertificate?.authorityFile ?? clients;
  const silent = nodes.filter(node => !node.report).map(({ name }) => name);
  for (const [authority, file] of Object.entries(peers === clients ? { '': clients } : { clients, peers })) {
    if (file === undefined) continue;
    const { hosts, keys } = authorityPlaces(probe, file);
    const records = hosts
      .filter(host => !silent.includes(host))
      .map(async host => {
        const found = await orNothing(() => listCertificates(otherHost(probe, host), keys.map(recordOf)));
        return (found ?? []).map(record => ({ ...record, host }));
      });
    for (const {
      host,
      path,
      certificates: [next, old],
    } of (await Promise.all(records)).flat())
      if (next && old)
        return {
          host,
          path,
          inputs: { authority: authority || undefined, extend: next.publicKey.equals(old.publicKey) },
        };
  }
  return undefined;
}
