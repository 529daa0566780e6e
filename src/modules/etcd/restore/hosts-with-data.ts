import type { Probe } from '../../../core/host.ts';
import { readKnownCluster } from '../../../etcd/client/survey/evidence.ts';
import { surveyHosts } from '../../../etcd/client/survey/survey.ts';
import { isUnconfigured, ownerOn } from '../../../etcd/model/survey/host.ts';

/** Finds the hosts of a cluster whose members are no longer set up to run. A restore must compare their data all the same. */
export async function hostsWithData(probe: Probe): Promise<readonly string[]> {
  const { access, group } = probe.cluster;
  const known = (await readKnownCluster(probe, access)).hosts.map(({ name }) => name);
  const hosts = [...new Set([...probe.group(group), ...known])].filter(name => probe.group('all').includes(name));
  const surveyed = await surveyHosts(probe, access, { hosts });
  return surveyed.filter(host => ownerOn(host) !== undefined && !isUnconfigured(host)).map(({ name }) => name);
}
