// Looks for the copies that section 7.1 of the vendor's article makes by hand.
import type { Probe } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import { valueIfRead } from '../../etcd/model/answer.ts';
import type { MemberCopy, NodeState } from '../situation.ts';

const COPIES = '/cm/shared/etcd-backups';

/** Reads the copies of the nodes of BCM that have no data, as after a reinstallation. */
export async function readMemberCopies(probe: Probe, nodes: readonly NodeState[]): Promise<readonly MemberCopy[]> {
  const emptied = nodes.filter(({ role, report }) => role !== undefined && report && !report.data.owner);
  const copies = emptied.map(async ({ name }): Promise<readonly MemberCopy[]> => {
    const directory = `${COPIES}/${name}`;
    const database = valueIfRead(await readDatabaseOn(otherHost(probe, name), databaseIn(`${directory}/etcd`)));
    return database ? [{ node: name, directory, revision: database.revision, memberIds: database.memberIds }] : [];
  });
  return (await Promise.all(copies)).flat();
}
