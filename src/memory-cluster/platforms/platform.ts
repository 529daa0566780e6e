import type { PlatformName } from '../../core/cluster.ts';
import type { Inventory } from '../../core/inventory.ts';
import type { SystemdInstallation } from '../../lab/systemd/installation.ts';
import type { MemoryCluster } from '../cluster.ts';
import type { Program } from '../commands/program.ts';
import type { HostSpec, Machine } from '../machine.ts';

export const NODES: readonly string[] = ['node001', 'node002', 'node003', 'node004', 'node005'];

export interface ClusterOptions {
  /** How many nodes are voters at first, beginning with node001, which leads. */
  readonly voters: number;
  /** Default `bcm`. */
  readonly platform?: PlatformName | undefined;
  /** The version of etcd; by default the platform's usual one. */
  readonly version?: string | undefined;
  /** For `kubeadm`: the version of Kubernetes; by default 1.34.3. */
  readonly kubernetes?: string | undefined;
  /** For `systemd` and `external`: where the settings are written. Default `environment`, with members called etcd1 and so on. */
  readonly settings?: SystemdInstallation['settings'] | undefined;
  /** For `systemd` and `external`; default true. BCM always has TLS, and `local` never. */
  readonly tls?: boolean | undefined;
  /** For `systemd` and `external`: adds the host control1 with an API server. Under BCM, the head node always has one. */
  readonly apiServer?: boolean | undefined;
}

export type InstallMember = (machine: Machine, members: readonly Machine[]) => void;

/** All that differs between the platforms of the in-memory cluster. */
export interface MemoryPlatform {
  readonly name: PlatformName;
  /** The hosts of the cluster. The first is the machine on which quorate runs. */
  readonly hosts: readonly [Omit<HostSpec, 'version'>, ...Omit<HostSpec, 'version'>[]];
  /** All hosts see the same files below this path. */
  readonly sharedPrefix: string;
  readonly scheme: 'http' | 'https';
  /** The directory in which the playbooks put snapshots by default. */
  readonly backupDirectory: string;
  readonly apiHost: string | undefined;
  /** The version of etcd unless a test chooses one; by default 3.4.23. */
  readonly usualVersion?: string;
  /** The path of etcdctl, if the hosts do not have it on their PATH. */
  readonly etcdctl?: string;
  /** Returns the platform's own program for a command, if it has one. */
  findCommand?(argv: readonly string[], machine: Machine): Program | undefined;
  /** Installs and starts the first members. */
  install(cluster: MemoryCluster): void;
  /** The data directory that a member on this host has or would get. */
  dataDirectory(machine: Machine): string;
  /**
   * Returns the nodes on which the platform is currently configured to run etcd. Only BCM lists learners separately.
   */
  configured(cluster: MemoryCluster): { members: readonly string[]; learners: readonly string[] };
  /** The inventory that quorate would read now. */
  inventory(cluster: MemoryCluster): Inventory;
  /** Writes the files that make `machine` one of `members`, which found a cluster together. Absent if the platform writes them itself. */
  readonly installMember?: InstallMember;

  // An administrator makes these changes without quorate. The platform may take a minute to follow.

  /** Starts etcd on the node of a learner that was added. */
  startLearner(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Configures the node of a promoted learner like those of the other voters. */
  finishJoining(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Tells the platform to stop running etcd on the node. */
  retire(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Undoes `retire`. */
  enlist(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Stops etcd so that the platform does not start it again before the next boot. */
  stop(cluster: MemoryCluster, machine: Machine): Promise<void>;
  /** Sets flags of etcd on all members, and restarts them. */
  configure(cluster: MemoryCluster, flags: Readonly<Record<string, string>>): Promise<void>;
}

export const HEAD_NODE = { name: 'headnode', address: '10.141.255.254' };
export const NODE_HOSTS = NODES.map((name, i) => ({ name, address: `10.141.0.${i + 1}` }));
