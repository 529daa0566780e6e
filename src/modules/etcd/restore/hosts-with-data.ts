import type { Probe } from '../../../core/host.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { valuesWithin } from '../../../core/limits/within.ts';
import { hostOfMember } from '../../../core/survey/placement.ts';
import { reachableHosts } from '../../../etcd/client/ask-hosts.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { attempt } from '../../../etcd/client/reads.ts';
import { databaseIn, readDatabaseOn } from '../../../etcd/client/stored-database.ts';
import { readKnownCluster } from '../../../etcd/client/survey/evidence.ts';
import { surveyHosts } from '../../../etcd/client/survey/survey.ts';
import { isUnconfigured, ownerOn } from '../../../etcd/model/survey/host.ts';
import { modifiedAt } from '../written-at.ts';

/**
 * Finds the hosts of the inventory that answer and hold data of the cluster, whether or not etcd is set up to run there.
 * A restore must compare their data too. `named` are the hosts that it reads in any case.
 */
export async function hostsWithData(
  probe: Probe,
  named: readonly string[],
  dataDirOn: (host: string) => string,
): Promise<readonly string[]> {
  const { access, group } = probe.cluster;
  const seenOn = (await readKnownCluster(probe, access)).hosts.map(({ name }) => name);
  const ofCluster = new Set([...probe.group(group), ...seenOn, ...named]);
  const ofOtherClusters = probe.clusters.flatMap(cluster => probe.group(cluster.group));
  const candidates = probe
    .group('all')
    .filter(host => !named.includes(host) && (ofCluster.has(host) || !ofOtherClusters.includes(host)));

  const holdsData = async (name: string): Promise<boolean> => {
    const host = otherHost(probe, name);
    const path = databaseIn(dataDirOn(name));
    const hasFile = (await modifiedAt(host, path)) !== '';
    if (!ofCluster.has(name)) return hasFile && (await listsMemberOn(ofCluster, host, path));
    const [surveyed] = await surveyHosts(probe, access, { hosts: [name] });
    return surveyed !== undefined && !isUnconfigured(surveyed) && (hasFile || ownerOn(surveyed) !== undefined);
  };
  const reads = new Map(candidates.map(name => [name, attempt(async () => ({ value: await holdsData(name) }))]));
  const answers = await valuesWithin(probe, LIMITS.examination.ms, reads, reachableHosts(probe, candidates));
  return [...answers].flatMap(([name, answer]) => ('value' in answer && answer.value ? [name] : [])).toSorted();
}

/**
 * True if a database lists a member on one of these hosts. A restore stops the hosts that it has compared, so any other
 * etcd on a host outside the cluster must be left alone.
 */
async function listsMemberOn(hosts: ReadonlySet<string>, host: Probe, path: string): Promise<boolean> {
  const database = await readDatabaseOn(host, path);
  const members = 'value' in database ? database.value.members : [];
  return members.some(({ id, peerUrls }) => hosts.has(hostOfMember(host, id, peerUrls) ?? ''));
}
