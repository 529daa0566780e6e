import type { Probe } from '../../../core/host.ts';
import { revisionOf } from '../../model/cluster.ts';
import { findMissingWrites } from '../../model/database/compare.ts';
import type { Database } from '../../model/database/database.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import { etcdctlHosts, otherHost } from '../client.ts';
import { attemptToRead, databaseIn, readDatabaseOn } from '../stored-database.ts';
import { readInstallation } from './member-data.ts';
import { readServing } from './serving.ts';
import { surveyCluster } from './survey.ts';

/**
 * True if the database on the probe's host, which has the ID of the serving cluster, has writes that this cluster lacks. If a
 * compaction has made that unknown, it counts only for a second history, and not for a member that is merely behind.
 */
export async function hasOwnWrites(probe: Probe, data: Database): Promise<boolean> {
  const { access } = probe.cluster;
  const view = valueIfRead(await readServing(probe, access));
  if (!view) return false;
  const servingHost = otherHost(probe, view.client.probe.name);
  const dataDir = valueIfRead(await readInstallation(servingHost))?.dataDir;
  const copy = dataDir === undefined ? undefined : valueIfRead(await readDatabaseOn(servingHost, databaseIn(dataDir)));
  const comparison =
    copy && (await attemptToRead('a database', () => findMissingWrites(data, copy, revisionOf(view.cluster))));
  const { kind = 'unknown' } = (comparison && valueIfRead(comparison)) ?? {};
  if (kind !== 'unknown') return kind === 'some';
  const hosts = [...new Set([...etcdctlHosts(probe, access), probe.name])];
  const { histories } = await surveyCluster(probe, access, { hosts });
  return histories.some(({ cluster, fate }) => fate !== 'kept' && cluster.hosts.includes(probe.name));
}
