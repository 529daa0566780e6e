import type { EtcdCluster, PlatformName } from '../core/cluster.ts';
import type { Advice } from '../core/commands/advice.ts';
import type { MemberPlatform, Probe } from '../core/host.ts';
import type { Inventory } from '../core/inventory.ts';
import type { Cause } from '../host/wait.ts';
import type { EffectiveRole } from './bcm/devices.ts';
import type { Layout, Overrides, Traits } from './description.ts';
import type { EtcdRoleSource, ManualSteps } from './manual-steps.ts';
import type { PlaybookName } from './shipped-playbooks.ts';

/**
 * Everything that differs between the systems that run the members of a cluster. Code reads a platform only through
 * this interface, and playbooks change it only through the steps in `playbooks/platforms/STEPS`, which also start and
 * stop members.
 */
export interface Platform extends MemberPlatform {
  /** The name of the component that starts members, for use in messages. */
  readonly starter: string;
  /**
   * The folder with the platform's playbook steps. Platforms that are changed in the same way share one. It is empty if
   * quorate cannot change the platform.
   */
  readonly steps: string;
  /** Advice on what to do instead of each unsupported playbook. */
  readonly instead?: Readonly<Partial<Record<PlaybookName, string>>>;
  /** The properties of the platform on which shared playbook steps base their decisions. */
  readonly traits: Traits;

  /**
   * Reads how the platform runs the cluster. Throws Failure if the platform does not run this cluster, or if that
   * cannot be determined.
   */
  describe(probe: Probe, cluster: EtcdCluster, overrides: Overrides): Promise<Layout>;
  /**
   * Maps the addresses that the platform knows to their hosts: at least those of `hosts`, and by default all. The map
   * is empty if the platform cannot be queried.
   */
  addresses?(probe: Probe, hosts?: readonly string[]): Promise<ReadonlyMap<string, string>>;
  /** Reads the platform's own records of the nodes, without contacting them. Unavailable information is left out. */
  readNodes(probe: Probe, inventory: Inventory, loaded: LoadedWithInventory): Promise<PlatformNodes>;
  /** Explains why the platform cannot act on a node that answers quorate. Returns undefined if nothing shows that. */
  whyOutOfContact?(node: Probe): Promise<Cause | undefined>;
  /** Reads the roles that the platform gives a node besides etcd. Returns undefined if they cannot be read. */
  readOtherRoles?(probe: Probe, node: string): Promise<readonly string[] | undefined>;
  /**
   * Returns the platform that runs the members instead of this one, if the services of the examined hosts show that.
   */
  recognizeOther?(services: readonly SeenService[]): PlatformName | undefined;

  /**
   * Collects the evidence about a member's host, in the sections that `facts/host/read-node-report.ts` parses. `paths` comes
   * from `examinedPaths`.
   */
  examine(host: Probe, paths: readonly string[]): Promise<string>;
  /** The etcdctl to use on a host that has no member configured. */
  readonly spareEtcdctl: string;
  /**
   * Throws Failure `task-failed` if the host lacks the software for a member. `program` is the etcd named in the host's
   * settings, if any.
   */
  checkInstallation?(host: Probe, program: string | undefined): Promise<void>;

  /** Present if the platform is responsible for adding new members to the API servers' static pods. */
  readonly apiServerUpdater?: ApiServerUpdater;

  /** Returns the platform's manual repair steps. `overlay` names its configuration for the members, if known. */
  manualSteps(overlay?: string): ManualSteps;
  readonly advice: PlatformAdvice;
}

/** The program on the controlling host that updates the API servers' list of members. */
export interface ApiServerUpdater {
  readonly path: string;
  readonly howToInstall: string;
  isInstalled(probe: Probe): Promise<boolean>;
  /** Throws Failure `task-failed` if the host lacks it. `otherwise` is appended to the note. */
  check(probe: Probe, otherwise?: string): Promise<void>;
  /** Returns the command that writes the manifest of a host's API server anew. */
  rewriteArgv(etcdCluster: string, host: string): readonly string[];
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
  install(nodes: readonly string[]): Advice;
  /** How to correct the address for which the certificate of a node is issued. */
  correctAddress(node: string, address: string): string;
  /** Returns the shell command that creates a member's certificate, if a renewal needs the old one on this platform. */
  createCertificate?(path: string, address: string): string | undefined;
  /** Returns the shell command that creates all of a member's certificates for an address, if a renewal keeps their names. */
  createCertificates?(address: string): string;
  /** Returns instructions for running a shell command on every Kubernetes node. */
  onAllNodes(line: string): string;
}

/** Information obtained while loading the inventory, kept so that the platform need not be queried again. */
export interface LoadedWithInventory {
  /** The path of cmsh on this machine, if BCM is to be asked. */
  readonly cmsh?: string | undefined;
  /** The roles of the nodes, if they were just read from BCM. */
  readonly roles?: ReadonlyMap<string, readonly EffectiveRole[]> | undefined;
}

/** The state of the platform and of its nodes, as the platform reports it. */
export interface PlatformNodes {
  /** True if the platform has left a question unanswered, so that a missing entry proves nothing. */
  readonly isIncomplete?: boolean;
  /** The platform's version, such as `11.0`. */
  readonly version?: string;
  /** The status of each node, such as `UP`, `DOWN` or `INSTALLING`. */
  readonly statuses: ReadonlyMap<string, string>;
  /** The nodes whose installer waits for a person to confirm that it may wipe the disk. */
  readonly awaitingConfirmation?: readonly string[];
  /** The nodes whose installer is in its maintenance mode, which only another boot ends. */
  readonly inMaintenance?: readonly string[];
  /** The source of each node's etcd role, or null if the platform does not run etcd on that node. */
  readonly roles: ReadonlyMap<string, EtcdRoleSource | null>;
  /** Maps each node that has a member to the name of its etcd cluster. */
  readonly clusters: ReadonlyMap<string, string>;
  /** The hosts on which an API server of Kubernetes may run. */
  readonly apiHosts: readonly string[];
  /** The hosts that the platform has configured to run one. */
  readonly assignedApiHosts?: readonly string[];
}

/** The empty result for a platform that keeps no records of nodes or cannot be queried. */
export const NO_NODES: PlatformNodes = { statuses: new Map(), roles: new Map(), clusters: new Map(), apiHosts: [] };
