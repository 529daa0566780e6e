// Looks at the disks of nodes for data that exist nowhere else. It never goes by the record of the cluster.

import { posix } from 'node:path';
import { type Choice, offer, seeStatus } from '../../../core/commands/choice.ts';
import type { ExposureRisk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { type Store, storeIn } from '../../../core/survey/cluster-cache.ts';
import type { Cluster } from '../../model/cluster.ts';
import { REPLACED } from '../../model/copies/replaced.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import { describeFailure, otherHost } from '../client.ts';
import { nodeOf } from '../find-member.ts';
import { listDatabases } from './databases.ts';
import { type Candidate, findOnlyCopies, memberFolderOf, type OtherCopies } from './only-copies.ts';
import { readServing } from './serving.ts';

/** The hosts whose data a task would have saved, if check mode had not skipped it. */
export const assumedSaves: Store<Set<string>> = () => new Set();

const NO_COPIES: OtherCopies = { directories: [], snapshot: '', clusterId: '' };

/** Why a host still needs its protection, and what ends that. */
export interface UnsavedData {
  readonly host: string;
  readonly reason: string;
  readonly remedy: Choice;
}

/** Returns the hosts that cannot be searched, or have data that are neither saved nor those of a member that serves. */
export async function findUnsavedData(risk: ExposureRisk, probe: Probe): Promise<readonly UnsavedData[]> {
  const assumed = probe.check ? storeIn(probe.clusterCache, assumedSaves) : undefined;
  const hosts = risk.hosts.filter(host => !assumed?.has(host));
  if (hosts.length === 0) return [];
  const cluster = valueIfRead(await readServing(probe, probe.cluster.access))?.cluster;
  const found = await Promise.all(hosts.map(host => examineHost(host, risk, cluster, probe)));
  return found.filter(one => one !== undefined);
}

async function examineHost(
  host: string,
  { isStarted, ifProtected, backupDir, snapshot = '' }: ExposureRisk,
  cluster: Cluster | undefined,
  probe: Probe,
): Promise<UnsavedData | undefined> {
  const serves = cluster?.members.some(member => member.health === 'healthy' && nodeOf(probe, member) === host);
  const isMember = isStarted === true || serves === true;
  const directory = backupDir || (probe.cluster.directories?.backup_dir ?? probe.platform.backupDirectory);
  const existing = {
    directories: [posix.join(directory, REPLACED), directory],
    snapshot,
    clusterId: cluster?.id ?? '',
  };
  try {
    const candidates = (await listDatabases(otherHost(probe, host)))
      .filter(({ isInPlace }) => !(isMember && isInPlace))
      .map((file): Candidate => ({ ...file, host, ifDamaged: 'keep' }));
    const folders = (await findOnlyCopies(probe, candidates, ifProtected ? NO_COPIES : existing)).map(memberFolderOf);
    if (folders.length === 0) return undefined;
    const reason = `${folders.join(', ')} on ${host} may have writes that exist nowhere else`;
    return { host, reason, remedy: howToSave(host, isMember) };
  } catch (error) {
    const reason = `${host} may have writes that exist nowhere else, and its disk cannot be examined (${describeFailure(error)})`;
    return { host, reason, remedy: seeStatus(`To have them saved when ${host} is up`) };
  }
}

function howToSave(host: string, isMember: boolean): Choice {
  const nodes = [host];
  return offer(
    `To save the old data on ${host}`,
    isMember
      ? { playbook: 'protect-data', inputs: { nodes, end: true } }
      : { playbook: 'stop-old-members', inputs: { nodes } },
  );
}
