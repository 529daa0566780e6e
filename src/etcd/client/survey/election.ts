import type { Probe } from '../../../core/host.ts';
import { type MemberStatus, votersOf } from '../../model/cluster.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import { reachableEndpoints } from '../reachable-endpoints.ts';
import { readSettings } from '../read-settings.ts';
import { databaseIn, readDatabaseOn } from '../stored-database.ts';

/**
 * True if the member on this host cannot connect to enough voters to elect a leader. The voters come from its
 * database, because etcd 3.5 and later do not list them without a quorum. Returns false if they are unknown.
 */
export async function isElectionImpossible(probe: Probe, { memberId }: MemberStatus): Promise<boolean> {
  const { running } = await readSettings(probe);
  const database = running && valueIfRead(await readDatabaseOn(probe, databaseIn(running.dataDir)));
  const voters = votersOf(database?.members ?? []);
  if (!voters.some(({ id }) => id === memberId)) return false;
  const others = voters.filter(({ id }) => id !== memberId);
  const openUrls = await Promise.all(others.map(({ peerUrls }) => reachableEndpoints(probe, peerUrls)));
  const present = 1 + openUrls.filter(urls => urls.length > 0).length;
  return present <= voters.length / 2;
}
