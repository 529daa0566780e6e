// The platforms by name. No code outside this folder branches on the platform.

import { type EtcdCluster, PLATFORM_NAMES, type PlatformName, type PlatformVariant } from '../core/cluster.ts';
import type { Procedure } from '../etcd/model/preconditions/procedures.ts';
import { BCM_DIRECTORIES } from './bcm/cluster.ts';
import { bcm } from './bcm/platform.ts';
import { external } from './external/platform.ts';
import { kubeadmExternal } from './kubeadm/external-etcd.ts';
import { kubeadm } from './kubeadm/platform.ts';
import { local } from './local/platform.ts';
import type { Platform } from './platform.ts';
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

/**
 * Returns the platform of a cluster or cluster description. An unknown platform name is treated as `external`, which
 * quorate cannot control.
 */
export function platformOf(cluster: { readonly platform?: string } | undefined): Platform {
  const wanted = cluster?.platform ?? USUAL_PLATFORM;
  return platforms[isKnown(wanted) ? wanted : 'external'];
}

/** Explains why a shipped playbook cannot be run on a platform; undefined if it can. */
export function whyUnsupported(procedure: Procedure, platform: string): string | undefined {
  if (platformOf({ platform }).procedures.includes(procedure)) return undefined;
  const instead = platformOf({ platform }).instead?.[procedure];
  if (instead !== undefined) return `${procedure} cannot be run on the platform ${platform}: ${instead}`;
  const others = PLATFORM_NAMES.filter(name => platforms[name].procedures.includes(procedure));
  return `${procedure} cannot be run on the platform ${platform}, only on ${others.join(', ')}`;
}

/** Returns the defaults of the inputs that name directories. */
export const directoriesOf = (cluster: EtcdCluster): NonNullable<EtcdCluster['directories']> =>
  cluster.directories ?? BCM_DIRECTORIES;
