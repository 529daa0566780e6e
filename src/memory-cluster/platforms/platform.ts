import type { PlatformName } from '../../core/cluster.ts';
import type { ReleaseName } from '../../lab/releases.ts';
import type { SiteTraits } from '../../lab/site/traits.ts';
import type { SystemdInstallation } from '../../lab/systemd/installation.ts';
import type { Machine } from '../machine.ts';

export const NODES: readonly string[] = ['node001', 'node002', 'node003', 'node004', 'node005'];

export interface ClusterOptions {
  /** The initial number of voters. They are counted from node001, which is the leader. */
  readonly voters: number;
  /** The platform to simulate, `bcm` by default. */
  readonly platform?: PlatformName | undefined;
  /** The version of etcd; by default the platform's usual one. */
  readonly version?: string | undefined;
  /** For `bcm`: its release; by default 9. */
  readonly bcm?: ReleaseName | undefined;
  /** The traits of the site. Only those of a slow site apply without BCM, and those that need real hosts never do. */
  readonly site?: SiteTraits | undefined;
  /** For `kubeadm`: the version of Kubernetes; by default 1.34.3. */
  readonly kubernetes?: string | undefined;
  /** For `kubeadm`: the members run on hosts of their own, and node005 is the control plane. */
  readonly externalEtcd?: boolean | undefined;
  /**
   * The form of etcd's settings on `systemd` and `external`. The default is `environment`, in which members are called
   * etcd1 and so on.
   */
  readonly settings?: SystemdInstallation['settings'] | undefined;
  /**
   * Whether etcd uses TLS on `systemd` and `external` (true by default). BCM always uses TLS, and `local` never does.
   */
  readonly tls?: boolean | undefined;
  /**
   * For `systemd` and `external`: adds the host control1 with an API server. Under BCM, the head node always has one.
   */
  readonly apiServer?: boolean | undefined;
}

export type InstallMember = (machine: Machine, members: readonly Machine[]) => void;

export const HEAD_NODE = { name: 'headnode', address: '10.141.255.254' };
export const NODE_HOSTS = NODES.map((name, i) => ({ name, address: `10.141.0.${i + 1}` }));
