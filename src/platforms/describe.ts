import { ETCD_GROUP, type PlatformName } from '../core/cluster.ts';
import type { DataPaths, Probe } from '../core/host.ts';
import { undecidedCluster } from '../etcd/client/access.ts';
import { attempt } from '../etcd/client/reads.ts';
import { valueIfRead } from '../etcd/model/answer.ts';
import { bcmCluster, USUAL_NAME } from './bcm/cluster.ts';
import { bcm } from './bcm/platform.ts';
import { hasCmsh } from './bcm/session.ts';
import { clusterNamed } from './clusters.ts';
import type { ClusterDescription, Overrides } from './description.ts';
import type { Platform } from './platform.ts';
import { systemd } from './systemd/platform.ts';

/** A host of `local` has a unit too. A member of `external` has none, and is known by its process or by the list of members. */
const platforms: Readonly<Record<PlatformName, Platform>> = { bcm, systemd, local: systemd, external: systemd };

/** Reads how its platform runs the probe's cluster, or the one that `overrides` names. */
export async function describeCluster(probe: Probe, overrides: Overrides = {}): Promise<ClusterDescription> {
  const named = clusterNamed(probe, overrides.etcd_cluster);
  if (named.name === '') throw undecidedCluster(probe);
  // An inventory need not call the head node `headnode`.
  const isOnBcm = named.isPlatformAssumed && probe.name !== 'localhost' && (await hasCmsh(probe));
  const cluster = isOnBcm ? bcmCluster(named.group === ETCD_GROUP ? USUAL_NAME : named.name, named.group) : named;
  return await platforms[cluster.platform].describe(probe, cluster, overrides);
}

/** Notes the addresses that the platform of the probe's cluster knows for the hosts of the inventory. */
export async function learnAddresses(probe: Probe): Promise<void> {
  const addresses = (await platforms[probe.cluster.platform].addresses?.(probe)) ?? [];
  for (const [address, host] of addresses)
    if (probe.hostAt(address) === undefined && probe.hostAt(host) === host)
      probe.clusterCache.addresses.set(address, host);
}

/** Where the platform of the probe's cluster keeps the data of a member on `host`; undefined if it cannot tell. */
export async function readDataPaths(probe: Probe, host: string): Promise<DataPaths | undefined> {
  const description = valueIfRead(await attempt(async () => ({ value: await describeCluster(probe) })));
  const dataDir = description?.data_dirs[host];
  if (!description || dataDir === undefined) return undefined;
  return { dataDir, walDir: description.wal_dirs[host] || `${dataDir}/member/wal` };
}
