// Looks for the copies that section 7.1 of the vendor's article makes, by hand or through any playbook.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { within } from '../../core/limits/within.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import type { ClusterView } from '../../etcd/client/survey/observe.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { readMarker, whyOutdated } from '../../facts/copy-marker.ts';
import { COPIES_DIRECTORY } from '../../facts/older-data.ts';
import { twinOf } from '../checks/check.ts';
import type { MemberCopy, NodeState, StoppedForBackup } from '../situation.ts';

/**
 * Reads the copies of the nodes of BCM that have no data, or those of another node. If the cluster is `quorate`, it
 * reads those of the stopped nodes without a role instead, and asks the leader whether they are stale.
 */
export async function readMemberCopies(
  probe: Probe,
  nodes: readonly NodeState[],
  quorate: ClusterView | undefined,
  stopped: readonly StoppedForBackup[],
): Promise<readonly MemberCopy[]> {
  const mayNeedCopy = (node: NodeState): boolean => {
    const { role, report } = node;
    if (role === undefined || !report) return false;
    return quorate ? role === null && !report.unit.hasProcess : !report.data.owner || twinOf(node, nodes) !== undefined;
  };
  const copies = nodes.filter(mayNeedCopy).map(({ name }) => {
    const recorded = quorate && stopped.find(({ node }) => node === name)?.copiesDir;
    const directory = `${recorded || COPIES_DIRECTORY}/${name}`;
    return within(
      probe,
      LIMITS.database.ms,
      orNothing(() => readCopy(otherHost(probe, name), directory, quorate)),
    );
  });
  return (await Promise.all(copies)).filter(copy => copy !== undefined);
}

async function readCopy(
  host: Probe,
  directory: string,
  quorate: ClusterView | undefined,
): Promise<MemberCopy | undefined> {
  const readIn = async (folder: string) =>
    valueIfRead(await readDatabaseOn(host, databaseIn(`${directory}/${folder}`)));
  const inPlace = await readIn('etcd');
  const database = inPlace ?? (await readIn('etcd/etcd'));
  if (!database) return undefined;
  const copy = {
    node: host.name,
    directory,
    revision: database.revision,
    memberIds: database.memberIds,
    isNested: !inPlace,
  };
  if (!quorate) return copy;
  const marker = await readMarker(host, `${directory}/etcd`);
  if (marker?.host !== host.name)
    return { ...copy, whyStale: 'no marker proves that it has the last writes of the member' };
  return { ...copy, whyStale: await whyOutdated(marker, quorate) };
}
