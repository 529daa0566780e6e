import type { EtcdCluster, PlatformName } from '../core/cluster.ts';
import type { Probe } from '../core/host.ts';
import type { Inventory } from '../core/inventory.ts';
import type { MemberPlatform } from '../core/platform/member-platform.ts';
import type { Procedure } from '../etcd/model/preconditions/procedures.ts';
import type { EffectiveRole } from './bcm/devices.ts';
import type { Layout, Overrides, Traits } from './description.ts';
import type { EtcdRoleSource, ManualSteps } from './manual-steps.ts';

/**
 * Everything that differs between the systems that run the members of a cluster. Code reads a platform only through this interface, and
 * playbooks change it only through the steps in `playbooks/platforms/STEPS`, which also start and stop members.
 */
export interface Platform extends MemberPlatform {
  /** The name of whatever starts its members, for use in sentences. */
  readonly starter: string;
  /** The folder of its steps. Platforms that are changed in the same way share one. Empty if quorate cannot change it. */
  readonly steps: string;
  /** The shipped playbooks that it has. */
  readonly procedures: readonly Procedure[];
  /** For a playbook that it lacks: the advice on what to do instead. */
  readonly instead?: Readonly<Partial<Record<Procedure, string>>>;
  /** The facts by which shared steps decide. */
  readonly traits: Traits;

  /** Reads how it runs the cluster. Throws Failure if it does not run it, or cannot tell. */
  describe(probe: Probe, cluster: EtcdCluster, overrides: Overrides): Promise<Layout>;
  /** Reads the hosts by all addresses that it knows for them. Empty if it cannot be asked. */
  addresses?(probe: Probe): Promise<ReadonlyMap<string, string>>;
  /** Reads what it knows of the nodes without asking them. Leaves out whatever it cannot find out. */
  readNodes(probe: Probe, inventory: Inventory, loaded: LoadedWithInventory): Promise<PlatformNodes>;
  /** Returns the platform that runs the members instead of this one, if the services of the examined hosts show that. */
  recognizeOther?(services: readonly SeenService[]): PlatformName | undefined;

  /** Collects the evidence about a member's host, in the sections that `diagnosis/node-report.ts` parses. `paths`: `examinedPaths`. */
  examine(host: Probe, paths: readonly string[]): Promise<string>;
  /** The etcdctl of a host on which no member is set up. */
  readonly spareEtcdctl: string;
  /** Throws Failure `task-failed` if the host lacks the software for a member. `program`: the one in its settings, if it has any. */
  checkInstallation?(host: Probe, program: string | undefined): Promise<void>;

  /** Throws Failure `task-failed` if it tells static pods of API servers about new members, and cannot. `otherwise` ends the hint. */
  checkApiServersUpdatable?(probe: Probe, otherwise?: string): Promise<void>;

  /** `overlay`: the name of the platform's configuration for the members, if it is known. */
  manualSteps(overlay?: string): ManualSteps;
  readonly advice: PlatformAdvice;
}

/** The service that would run etcd on a host. */
export interface SeenService {
  readonly exists: boolean;
  readonly state: string;
  /** True if the member's etcd runs, whatever has started it. */
  readonly hasProcess: boolean;
}

/** The platform's own wording for hints, such as how to install another version of etcd. */
export interface PlatformAdvice {
  /** How to install another version of etcd on these nodes. */
  install(nodes: readonly string[]): string;
  /** How to correct the address for which the certificate of a node is issued. */
  correctAddress(node: string): string;
  /** How to run a line of shell on every node of Kubernetes. */
  onAllNodes(line: string): string;
}

/** What was found out while the inventory was loaded, so that the platform need not be asked again. */
export interface LoadedWithInventory {
  /** The path of cmsh on this machine, if BCM is to be asked. */
  readonly cmsh?: string | undefined;
  /** The roles of the nodes, if they were just read from BCM. */
  readonly roles?: ReadonlyMap<string, readonly EffectiveRole[]> | undefined;
}

/** The state of the platform and of its nodes, as the platform reports it. */
export interface PlatformNodes {
  /** Its own version, such as `11.0`. */
  readonly version?: string;
  /** `UP`, `DOWN`, `INSTALLING` …, by node. */
  readonly statuses: ReadonlyMap<string, string>;
  /** Why it runs etcd on each node; null if it does not. */
  readonly roles: ReadonlyMap<string, EtcdRoleSource | null>;
  /** The name of the etcd cluster of each node that it runs a member on. */
  readonly clusters: ReadonlyMap<string, string>;
  /** The hosts on which an API server of Kubernetes may run. */
  readonly apiHosts: readonly string[];
}

/** For a platform that keeps no records of nodes, or that cannot be asked. */
export const NO_NODES: PlatformNodes = { statuses: new Map(), roles: new Map(), clusters: new Map(), apiHosts: [] };
