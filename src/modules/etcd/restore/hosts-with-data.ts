import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { hostOfMember } from '../../../core/survey/placement.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { attempt } from '../../../etcd/client/reads.ts';
import { databaseIn, readDatabaseOn } from '../../../etcd/client/stored-database.ts';
import { readKnownCluster } from '../../../etcd/client/survey/evidence.ts';
import { readAllHosts } from '../../../etcd/client/survey/read-all-hosts.ts';
import { surveyHosts } from '../../../etcd/client/survey/survey.ts';
import { isUnconfigured, ownerOn } from '../../../etcd/model/survey/host.ts';
import { mayBeOff, type ValueOrReason } from '../../../etcd/model/value-or-reason.ts';
import { modifiedAt, UNKNOWN_TIME } from '../written-at.ts';

/**
 * Finds the hosts of the inventory that answer and hold data of the cluster, whether or not etcd is set up to run there.
 * A restore must compare their data too. `named` are the hosts that it reads in any case. A host that is up
 * and cannot be read counts too, if it had a member or has a database. Throws Failure `unknown-state` if that database
 * may be of another etcd.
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

  const withDatabase = new Set<string>();
  const holdsData = async (name: string): Promise<ValueOrReason<boolean>> => {
    const host = otherHost(probe, name);
    const path = databaseIn(dataDirOn(name));
    const time = await modifiedAt(host, path);
    const hasFile = time !== '';
    if (hasFile && time !== UNKNOWN_TIME) withDatabase.add(name);
    if (!ofCluster.has(name)) return hasFile ? await listsMemberOn(ofCluster, host, path) : { value: false };
    const [surveyed] = await surveyHosts(probe, access, { hosts: [name] });
    return {
      value: surveyed !== undefined && !isUnconfigured(surveyed) && (hasFile || ownerOn(surveyed) !== undefined),
    };
  };
  const answers = await readAllHosts(probe, candidates, name => attempt(() => holdsData(name)));
  const holders = [...answers].filter(([name, answer]) => {
    if ('value' in answer) return answer.value;
    if (!withDatabase.has(name)) return seenOn.includes(name) && !mayBeOff(answer);
    if (ofCluster.has(name)) return true;
    throw new Failure(
      'unknown-state',
      `cannot determine whether the database on ${name} has newer data: ${answer.why}`,
      {
        note: `try again when ${name} can be read, or switch it off if you do not need its data`,
      },
    );
  });
  return holders.map(([name]) => name).toSorted();
}

/**
 * True if a database lists a member on one of these hosts. A restore stops the hosts that it has compared, so any other
 * etcd on a host outside the cluster must be left alone.
 */
async function listsMemberOn(hosts: ReadonlySet<string>, host: Probe, path: string): Promise<ValueOrReason<boolean>> {
  const database = await readDatabaseOn(host, path);
  if ('why' in database) return database.isDamaged ? { value: false } : database;
  return {
    value: database.value.members.some(({ id, peerUrls }) => hosts.has(hostOfMember(host, id, peerUrls) ?? '')),
  };
}
