// Inspects the hosts to detect whether the kubelet or BCM runs a cluster for which the inventory names no platform,
// and whether these hosts are nodes of Kubernetes.

import { type Clusters, CONTROL_PLANE_GROUP, type EtcdCluster, type PlatformVariant } from '../core/cluster.ts';
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { valuesWithin } from '../core/limits/within.ts';
import { otherHost } from '../etcd/client/client.ts';
import { readCommand } from '../host/read-command.ts';
import { FIND_PLATFORM } from '../host/scripts/static-pod.ts';
import { WITHOUT_CMSH } from './bcm/cluster.ts';
import { RELEASE_FILE } from './bcm/version.ts';
import type { Platform } from './platform.ts';
import { platformOf } from './registry.ts';

/**
 * The time limit for detecting the platform, so that a powered-off host does not delay every command. If no host
 * answers in time, the command itself reports that.
 */
const LIMIT_MS = 5000;

const PLATFORMS_FOUND: ReadonlyMap<string | undefined, PlatformVariant> = new Map([
  ['manifest', 'kubeadm'],
  ['standalone', 'kubeadm-external'],
]);

/**
 * Returns the probe's clusters, with the target cluster's platform as detected on its hosts. The first host that
 * reports an etcd manifest or a running unit determines the platform. If its host belongs to BCM, so does the unit.
 */
export async function detectPlatform(probe: Probe): Promise<{ clusters: Clusters; platform: Platform }> {
  const clusters = await detectClusters(probe);
  return { clusters, platform: platformOf(clusters[0]) };
}

/** True if the inventory names no platform, or names kubeadm for hosts that it does not list as a control plane. */
export function needsDetection(cluster: EtcdCluster, hostsIn: (group: string) => readonly string[]): boolean {
  const isApart = !hostsIn(cluster.group).some(host => hostsIn(CONTROL_PLANE_GROUP).includes(host));
  return cluster.isPlatformAssumed === true || (cluster.platform === 'kubeadm' && isApart);
}

async function detectClusters(probe: Probe): Promise<Clusters> {
  const [cluster, ...others] = probe.clusters;
  if (!needsDetection(cluster, name => probe.group(name))) return probe.clusters;
  const command = readCommand(['sh', '-c', FIND_PLATFORM, 'platform', RELEASE_FILE], { timeoutMs: LIMIT_MS });
  const ask = async (name: string): Promise<string | undefined> => {
    const out = await orNothing(() => otherHost(probe, name).read(command));
    return out?.stdout.trim() || undefined;
  };
  const first = firstAnswer(probe.group(cluster.group).map(ask));
  const found = await valuesWithin(probe, LIMIT_MS, new Map([['platform', first]]));
  if (found.get('platform') === 'bcm' && cluster.isPlatformAssumed)
    return [{ ...cluster, managedElsewhere: WITHOUT_CMSH }, ...others];
  const platform = PLATFORMS_FOUND.get(found.get('platform'));
  if (platform === undefined) return probe.clusters;
  const { isPlatformAssumed: _, ...confirmed } = cluster;
  return [{ ...confirmed, platform }, ...others];
}

/** Resolves with the first value that is defined, or with undefined once it is clear that there is none. */
async function firstAnswer(answers: readonly Promise<string | undefined>[]): Promise<string | undefined> {
  const defined = answers.map(async answer => (await answer) ?? Promise.reject(new Error('no answer')));
  return await Promise.any(defined).catch(() => undefined);
}
