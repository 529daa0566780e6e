import type { EtcdCluster } from '../../core/cluster.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import type { Cluster } from '../../etcd/model/cluster.ts';
import { type EtcdSettings, effectiveSettings } from '../../etcd/model/settings.ts';
import { hostsInUrls, type Lineage } from './choose.ts';

export interface ClusterLineage extends Lineage {
  readonly cluster: string;
  /** Undefined if the cluster is down, which is when snapshots matter most. Only the peer URLs in them then tell whose they are. */
  readonly live?: Cluster | undefined;
}

/** How the snapshots of a cluster are told from others. */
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
