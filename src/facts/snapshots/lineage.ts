import type { EtcdCluster } from '../../core/cluster.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { hostsInUrls } from '../../core/survey/placement.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import type { Cluster } from '../../etcd/model/cluster.ts';
import { type EtcdSettings, effectiveSettings } from '../../etcd/model/settings.ts';
import type { Lineage } from './choose.ts';

export interface ClusterLineage extends Lineage {
  readonly cluster: string;
  /** The running cluster, or undefined if it is down. Its snapshots can then be identified only by their peer URLs. */
  readonly live?: Cluster | undefined;
}

/** Reads the data that distinguishes a cluster's snapshots from others. */
export async function readLineage(probe: Probe, { name, group, access }: EtcdCluster): Promise<ClusterLineage> {
  const live = (await orNothing(() => readCluster(probe, access)))?.cluster;
  const members = live?.members ?? [];
  const hosts = probe.group(group);
  const configured = live ? members : await settingsOn(probe, hosts);
  return {
    cluster: name,
    live,
    memberIds: members.map(({ id }) => id),
    addresses: [...hosts, ...hostsInUrls(configured.flatMap(({ peerUrls }) => peerUrls))],
    names: [name, ...hosts, ...configured.map(one => one.name)],
  };
}

async function settingsOn(probe: Probe, hosts: readonly string[]): Promise<readonly EtcdSettings[]> {
  const found = await Promise.all(hosts.map(host => orNothing(() => readSettings(otherHost(probe, host)))));
  return found.flatMap(settings => (settings && effectiveSettings(settings)) ?? []);
}
