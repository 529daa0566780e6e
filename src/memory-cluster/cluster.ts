// A cluster in memory: headnode, on which quorate runs, and node001 to node005. Tests change it and judge it through
// `MemoryCluster`; quorate sees it only through the commands of its hosts (`connection.ts`).
import type { PlatformName } from '../core/cluster.ts';
import { MemoryCluster, type MemoryPlatform } from './model.ts';
import { bcmPlatform } from './platforms/bcm.ts';
import { kubeadmPlatform } from './platforms/kubeadm.ts';
import { localPlatform } from './platforms/local.ts';
import { type ClusterOptions, NODES } from './platforms/platform.ts';
import { systemdPlatform } from './platforms/systemd.ts';

export { type ClusterOptions, type MemoryCluster, NODES };

const PLATFORMS: Readonly<Record<PlatformName, (options: ClusterOptions) => MemoryPlatform>> = {
  bcm: bcmPlatform,
  systemd: options => systemdPlatform('systemd', options),
  kubeadm: kubeadmPlatform,
  local: localPlatform,
  external: options => systemdPlatform('external', options),
};

/** Creates a healthy in-memory cluster that has already run for a while. */
export async function memoryCluster(options: ClusterOptions): Promise<MemoryCluster> {
  const cluster = new MemoryCluster(PLATFORMS[options.platform ?? 'bcm'](options), options);
  await cluster.pass(10);
  return cluster;
}
