// The platforms by name. No code outside this folder branches on the platform.

import { type EtcdCluster, PLATFORM_NAMES, type PlatformName, type PlatformVariant } from '../core/cluster.ts';
import { BCM_DIRECTORIES } from './bcm/cluster.ts';
import { bcm } from './bcm/platform.ts';
import { external } from './external/platform.ts';
import { kubeadmExternal } from './kubeadm/external-etcd.ts';
import { kubeadm } from './kubeadm/platform.ts';
import { local } from './local/platform.ts';
import type { Platform } from './platform.ts';
import { type PlaybookName, shippedPlaybooks } from './shipped-playbooks.ts';
import { systemd } from './systemd/platform.ts';

const platforms: Readonly<Record<PlatformVariant, Platform>> = {
  bcm,
  systemd,
  kubeadm,
  'kubeadm-external': kubeadmExternal,
  local,
  external,
};

const isKnown = (name: string): name is PlatformVariant => Object.hasOwn(platforms, name);

/** The platform of a site about which nothing else is known. */
export const USUAL_PLATFORM: PlatformName = 'bcm';

/** A cluster, or the description of one. */
type OnPlatform = { readonly platform?: string } | undefined;

/** An unknown platform name is treated as `external`, which quorate cannot control. */
function variantOf(cluster: OnPlatform): PlatformVariant {
  const wanted = cluster?.platform ?? USUAL_PLATFORM;
  return isKnown(wanted) ? wanted : 'external';
}

export const platformOf = (cluster: OnPlatform): Platform => platforms[variantOf(cluster)];

/** True if a shipped playbook can be run on a cluster's platform. */
export function supports(cluster: OnPlatform, playbook: PlaybookName): boolean {
  return shippedPlaybooks[playbook].platforms.includes(variantOf(cluster));
}

/** Explains why a shipped playbook cannot be run on a platform; undefined if it can. */
export function whyUnsupported(playbook: PlaybookName, platform: string): string | undefined {
  if (supports({ platform }, playbook)) return undefined;
  const instead = platformOf({ platform }).instead?.[playbook];
  if (instead !== undefined) return `${playbook} cannot be run on the platform ${platform}: ${instead}`;
  const others = PLATFORM_NAMES.filter(name => supports({ platform: name }, playbook));
  return `${playbook} cannot be run on the platform ${platform}, only on ${others.join(', ')}`;
}

/** Returns the defaults of the inputs that name directories. */
export const directoriesOf = (cluster: EtcdCluster): NonNullable<EtcdCluster['directories']> =>
  cluster.directories ?? BCM_DIRECTORIES;
