// Compares the nodes' data with the snapshot that a plan would restore, as the restore itself will.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { within } from '../../core/limits/within.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readDataOn } from '../../etcd/client/restart/next-start.ts';
import { snapshotHolder, snapshotHosts } from '../../etcd/client/snapshot/copy.ts';
import { compareDatabases, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import { isExamined } from '../checks/check.ts';
import type { NodeState, Situation } from '../situation.ts';
import { inBackground } from './in-background.ts';

/** The comparison reads some dozens of pages. A disk that needs longer for them hangs. */
const LIMIT_MS = 5000;

const hasDeletedFiles = ({ nextStart }: NodeState): boolean =>
  nextStart?.obstacles.some(({ kind }) => kind === 'data') ?? false;

/** Adds the `surplus` of each node whose revision is known, if there is no quorum or the only member has lost its files. */
export async function withSurplus(probe: Probe, { cluster, nodes, backups }: Situation): Promise<readonly NodeState[]> {
  const snapshot = backups?.newest ?? backups?.former;
  const only = cluster?.members.length === 1 && nodes.some(hasDeletedFiles) ? cluster.members[0] : undefined;
  const revisionOf = ({ name, revision, database }: NodeState): number =>
    (name === only?.node ? only.status?.revision : undefined) ?? revision ?? database?.revision ?? 0;
  const holders = nodes.filter(isExamined).filter(node => revisionOf(node) > 0);
  const [first] = holders;
  if ((cluster?.linearizable && !only) || !snapshot || !first) return nodes;
  const { path } = snapshot;
  const hosts = snapshotHosts(probe).filter(host => !probe.clusterCache.unresponsive.has(host));
  const finding = snapshotHolder(otherHost(probe, first.name), path, hosts);
  const copy = inBackground(finding.then(holder => readDatabaseOn(holder, path)));
  const compared = nodes.map(async (node): Promise<NodeState> => {
    const { report } = node;
    if (!report || !holders.some(one => one === node)) return node;
    const host = otherHost(probe, node.name);
    const comparing = orNothing(async () =>
      compareDatabases(await readDataOn(host, report.data.directory), await copy, { dataRevision: revisionOf(node) }),
    );
    const missing = await within(probe, LIMIT_MS, comparing);
    return { ...node, surplus: missing && { kind: missing.isOtherHistory ? 'other-history' : missing.kind } };
  });
  return await Promise.all(compared);
}
