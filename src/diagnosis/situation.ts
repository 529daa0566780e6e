import type { NextInputs } from '../core/commands/next-command.ts';
import type { LockHolder } from '../core/lock.ts';
import type { RecordedLoss, Shutdown } from '../core/survey/cluster-memory.ts';
import type { UnfinishedRun } from '../core/survey/unfinished-run.ts';
import type { Path } from '../etcd/client/paths/follow.ts';
import type { StartOutlook } from '../etcd/client/restart/next-start.ts';
import type { IdentityReading } from '../etcd/client/survey/identity.ts';
import type { Cluster, MemberHash, MemberStatus, ObservedMember } from '../etcd/model/cluster.ts';
import type { MissingWrites } from '../etcd/model/database/compare.ts';
import type { Database, DatabaseSummary } from '../etcd/model/database/database.ts';
import type { History } from '../etcd/model/histories/decide.ts';
import type { FoundCluster } from '../etcd/model/survey/clusters.ts';
import type { ValueOrReason } from '../etcd/model/value-or-reason.ts';
import type { Certificate } from '../facts/certificate.ts';
import type { LoginProblem } from '../facts/host/examine.ts';
import type { ReportFact } from '../facts/host/host-facts.ts';
import type { NodeReport } from '../facts/host/node-report.ts';
import type { Surroundings } from '../facts/host/surroundings.ts';
import type { OlderDataSearch } from '../facts/older-data.ts';
import type { Backups, Snapshot } from '../facts/snapshots/choose.ts';
import type { ScheduleFound } from '../facts/snapshots/schedule.ts';
import type { FailedScript } from '../host/failed-scripts.ts';
import type { LateRead } from '../host/timeouts.ts';
import type { ClusterDescription } from '../platforms/description.ts';
import type { EtcdRoleSource } from '../platforms/manual-steps.ts';
import type { ControlPlaneFacts } from './evidence/control-plane.ts';
import type { Workload } from './evidence/workload.ts';

/** The state of a host that runs etcd or could run it. */
export interface NodeState {
  readonly name: string;
  readonly address: string;
  /** True if this node is the machine that quorate runs on. */
  readonly isLocal?: true | undefined;
  readonly isPassiveHead?: true | undefined;
  /** On the platform `local`, the folder that stands for the node. */
  readonly folder?: string | undefined;
  /** The result of examining the node. Absent if the node did not answer in time. */
  readonly report?: NodeReport | undefined;
  /** The facts that the node has not delivered in time, or that a recording lacks. */
  readonly unread?: readonly HostFact[] | undefined;
  /** True if the node is reachable but had not answered by the time ssh would have given up on an unreachable one. */
  readonly isSlow?: true | undefined;
  /** Whether etcd would start on this node. Absent if that could not be inspected. */
  readonly nextStart?: StartOutlook | undefined;
  /** The etcd version that the next start would run, if the installed binary differs from the running one. */
  readonly installedVersion?: string | undefined;
  /** Describes where the write-ahead log or the database is damaged. It is read only after etcd has failed. */
  readonly damage?: string | undefined;
  /** The status reported by the node's own etcd. It is requested only if no member list is available. */
  readonly status?: MemberStatus;
  /** The revision of the node's data, or -1 if it is unknown. It is read only if there is no quorum. */
  readonly revision?: number;
  /** Whether the node has writes that the newest snapshot lacks. They are compared only if the plan may need a restore. */
  readonly surplus?: { readonly kind: MissingWrites['kind'] | 'other-history' } | undefined;
  /** The members and the revision in the node's database. It is read only if a node with data does not serve. */
  readonly database?: (DatabaseSummary & Partial<Pick<Database, 'members' | 'removedIds'>>) | undefined;
  /** The hosts that serve without this node's data. They are compared only for a stopped member of a cluster with a quorum. */
  readonly peersWithoutData?: ValueOrReason<readonly string[]> | undefined;
  /** Set if the login fails or lacks rights. The node may still be running. */
  readonly loginProblem?: LoginProblem | undefined;
  /** The minimum amount by which the node's clock is ahead of this machine's. It is negative if the clock is behind. */
  readonly clockOffsetMs: number;
  /** The node's status in BCM, such as `UP`, `DOWN` or `INSTALLING`. Absent if BCM was not asked. */
  readonly deviceStatus?: string | undefined;
  /** True if BCM's installer waits for a person to confirm that it may wipe the node's disk. */
  readonly awaitsConfirmation?: true | undefined;
  /** True if BCM's installer is in its maintenance mode. */
  readonly isInMaintenance?: true | undefined;
  /**
   * The source of the node's etcd role in BCM. It is null if the node has no such role, and absent if that is unknown.
   */
  readonly role?: EtcdRoleSource | null | undefined;
}

/** The facts about a node besides those of its report. */
export type NodeFact = Exclude<
  keyof NodeState,
  'name' | 'address' | 'isLocal' | 'isPassiveHead' | 'folder' | 'report' | 'unread'
>;
export type HostFact = ReportFact | NodeFact;

/** The last run, if it has just failed without changing anything. */
export interface FailedRun {
  readonly playbook: string;
  /** Each input as it is written after `-e NAME=`. */
  readonly inputs: ReadonlyMap<string, string>;
  readonly allow: readonly string[];
  readonly why: string;
}

/** The time of the first check that had a finding, since when every check has had it. */
export interface FirstSeen {
  readonly kind: string;
  readonly node?: string | undefined;
  readonly atMs: number;
}

/** A member that `backup-member` stopped, with the directory of its backup copy if that is not the default. */
export interface StoppedForBackup {
  readonly node: string;
  readonly copiesDir?: string | undefined;
}

/** A copy of a member's directories on shared storage, with what its database holds. */
export interface MemberCopy {
  readonly node: string;
  readonly directory: string;
  readonly revision: number;
  readonly memberIds: readonly string[];
  /** True if the data lie one folder too deep in it, because rsync's source lacked its trailing slash. */
  readonly isNested?: boolean;
  /** Why `restore-member` would refuse the copy. That is checked only if there is a quorum. */
  readonly whyStale?: string | undefined;
}

/**
 * A run's lock on the membership. `remove` is the command that deletes the lock of a dead run; it is absent if the lock
 * goes away by itself.
 */
export type KeptLock = LockHolder & { readonly remove?: string };

/** The nodes whose data need protection from a boot, or have it. */
export interface Protection {
  /** The nodes whose unsaved data the next boot would delete, and that cannot be saved now. */
  readonly missing: readonly string[];
  /** The nodes that a run has protected, and that may still hold unsaved data. */
  readonly needed: readonly string[];
  /** The nodes that a run has protected, and that no longer do. */
  readonly needless: readonly string[];
  /** The nodes with unsaved data whose installer asks whether it may wipe the disk. */
  readonly asking: readonly string[];
}

/** The record made when the voters' data were first found to differ. */
export interface MismatchRecord {
  /** The members that were compared. */
  readonly memberIds: readonly string[];
  /** The compared members whose data a majority has confirmed. It is empty as long as no majority has agreed. */
  readonly soundIds: readonly string[];
}

/** The properties of the members' hosts at a check that found no error. */
export interface HealthyState {
  readonly atMs: number;
  /** When the surroundings were listed, if that was at an earlier check. */
  readonly listedMs?: number | undefined;
  readonly hosts: readonly {
    readonly name: string;
    readonly traits: readonly (readonly [name: string, value: string])[];
    readonly surroundings?: Surroundings | undefined;
  }[];
}

/** The clues that a second look at a host has found. Other files and programs may hold passwords, so they are only named. */
export interface HostClues {
  /** The files that were written since the last healthy check, and mention etcd or what runs it. */
  readonly relatedFiles: readonly string[];
  /** The other units that have failed since then. Only that of etcd has its last error. */
  readonly failedUnits: ReadonlyMap<string, string>;
  /** The other programs that have logged something about etcd. Only those that kill processes have their line. */
  readonly mentions: ReadonlyMap<string, string>;
}

/** A member, with the host of the inventory on which it runs. */
export interface PlacedMember extends ObservedMember {
  readonly node?: string | undefined;
  /** How many entries it is behind by the leader's account. That is read only if its status suggests a lag. */
  readonly lag?: number | undefined;
}

export interface PlacedCluster extends Cluster {
  readonly members: readonly PlacedMember[];
}

/** Another etcd cluster that was found on the hosts of the user's cluster. */
export interface ForeignCluster {
  readonly cluster: FoundCluster;
  /** The nodes that run members of this other cluster. */
  readonly nodes: readonly NodeState[];
}

/** An earlier observation of the cluster, and its source. */
export interface EarlierObservation {
  /** The source of the observation, such as `quorate status`, `the run …` or `the snapshot …`. */
  readonly source: string;
  readonly atMs: number;
  readonly revision: number;
  /** The cluster ID. It is absent for snapshots, which do not contain one. */
  readonly clusterId?: string;
}

/** Counts the operations of one kind, and how many of them exceeded etcd's latency limit. */
export interface Latency {
  readonly count: number;
  readonly slow: number;
}

/** A member's metrics over the last `windowMs` milliseconds. */
export interface MemberMetrics {
  readonly windowMs: number;
  /** How long the member is known to have had no slow write or round trip. */
  readonly quietMs?: number | undefined;
  /** Whether the member is connected to each peer, keyed by the peer's ID. */
  readonly links: ReadonlyMap<string, boolean>;
  /** True if the member has replaced its data with a copy of the leader's since it started. */
  readonly hasCopied?: boolean | undefined;
  /** The number of keys, and whether their old revisions have ever been removed. */
  readonly history?: { readonly keys: number; readonly wasCompacted: boolean } | undefined;
  /** How the number of keys has fallen since the last healthy check, and how many deletions were made meanwhile. */
  readonly keyLoss?: Readonly<Record<'before' | 'lost' | 'deletions', number>> | undefined;
  /** The memory and file descriptors that the etcd process uses, and the number of its snapshot transfers to clients. */
  readonly usage?: Readonly<Record<'memoryBytes' | 'openFiles' | 'openSnapshots', number>> | undefined;
  readonly latencies: Readonly<Record<'fsync' | 'commit' | 'peer', Latency>>;
}

/** A certificate with which a client logs in to etcd. */
export interface ClientCertificate {
  /** The client's name in messages, such as `etcdctl` or `the API server`. */
  readonly client: string;
  readonly node: string;
  readonly certificate: Certificate;
}

export interface ApiServerReport {
  readonly host: string;
  readonly isRunning: boolean;
  /** True if it runs, and curl is missing or could not ask whether it is ready. */
  readonly isUnasked?: boolean;
  /** The ID of its process, if it runs as a static pod. */
  readonly podPid?: number | undefined;
  /** How long its process has run. */
  readonly ageMs?: number | undefined;
  /** The prefix of the keys under which it keeps the objects of Kubernetes. */
  readonly prefix: string;
  /** Its options without the leading dashes, except for those that may be secret. */
  readonly options?: ReadonlyMap<string, string>;
  /** The tested connections to each separate etcd of `--etcd-servers-overrides`, keyed by the resource that it holds. */
  readonly overrides?: ReadonlyMap<string, readonly Path[]>;
  /** The decisive line of its log. An API server that works may have logged errors too. */
  readonly lastError?: string | undefined;
}

/**
 * All the evidence gathered about a cluster. It is plain data without secrets, so the diagnosis is a pure function of
 * it, and it can be recorded. An absent field was not examined, or has nothing to report.
 */
export interface Situation {
  /** The storage that does not answer. An entry without a node is about this machine. */
  readonly hangingStorage?: readonly { readonly path: string; readonly node?: string }[] | undefined;
  /** Set if the user is not root: the folders of snapshots on this machine that the user may not read. */
  readonly withoutRoot?: { readonly deniedFolders: readonly string[] } | undefined;
  /** The folders of this machine that a run writes to, if their file systems are full. */
  readonly fullPlaces?: readonly string[] | undefined;
  readonly lateReads?: readonly LateRead[] | undefined;
  readonly failedScripts?: readonly FailedScript[] | undefined;
  /** The live cluster. Absent if no member returned a member list. */
  readonly cluster?: PlacedCluster | undefined;
  /** The members as stored in their databases, if there is no live member list and a database could be read. */
  readonly storedCluster?: PlacedCluster | undefined;
  /** Other clusters whose etcd runs on the hosts. */
  readonly strangers?: readonly ForeignCluster[] | undefined;
  /** The candidate clusters, set only if the evidence does not show which of them is the user's. */
  readonly undecided?: readonly FoundCluster[] | undefined;
  /** The clusters that are histories of the same data, if there are several, with the decision between them. */
  readonly histories?: readonly History[] | undefined;
  /**
   * The reason why no member could be queried, if etcd is not at fault: ssh failed on every host, or no host has a
   * working etcdctl.
   */
  readonly cannotAsk?: string | undefined;
  /** The examined nodes: those of the members, and those on which the platform runs etcd. */
  readonly nodes: readonly NodeState[];
  /** The hosts that had members at the previous status check. */
  readonly lastHosts?: readonly string[] | undefined;
  readonly lastHealthy?: HealthyState | undefined;
  /** The properties of the hosts at the first check that found the present trouble. Later changes have not caused it. */
  readonly onset?: HealthyState | undefined;
  readonly firstSeen?: readonly FirstSeen[] | undefined;
  readonly failedRun?: FailedRun | undefined;
  readonly bcmVersion?: string | undefined;
  /** The names of the site's other etcd clusters. */
  readonly otherClusters?: readonly string[] | undefined;
  /** The folders in which earlier releases have left private keys of etcd. */
  readonly exposedKeys?: readonly string[] | undefined;
  /** The facts that a recording lacks. */
  readonly unread?: readonly ClusterFact[] | undefined;
  /** What a second look at each host has found. It is taken only if the cluster does not work as it should. */
  readonly closerLooks?: ReadonlyMap<string, HostClues> | undefined;
  /** The nodes that are up and not used for etcd. The nodes most similar to the current members come first. */
  readonly spares: readonly string[];
  /** The spares that the playbooks would refuse, each with the reason. They are checked only if the plan may need one. */
  readonly unfitSpares?: ReadonlyMap<string, string> | undefined;
  /** How the platform runs the cluster; read only if a playbook may be needed. */
  readonly description?: ClusterDescription | undefined;
  /** The reason why the platform does not answer. If it is set, the last known hosts were examined. */
  readonly platformProblem?: string | undefined;
  /** The run that holds the membership lock. */
  readonly lock?: KeptLock | undefined;
  /** A command that clears all alarms when it is run on this machine. */
  readonly disarmCommand?: string | undefined;
  /** Set if the key of the membership lock exists but is not a valid lock. */
  readonly brokenLock?: { readonly remove: string; readonly expiresS?: number | undefined } | undefined;
  /**
   * The state of etcd's authentication, checked only if a client is rejected. `denied` means that it is on and
   * quorate's certificate may not read keys.
   */
  readonly authentication?: 'on' | 'denied' | undefined;
  /** `absentNodes` are the nodes that the run is to make members, if they are none now and are not up. */
  readonly unfinishedRun?: (UnfinishedRun & { readonly absentNodes?: readonly NodeState[] }) | undefined;
  readonly shutdowns?: readonly Shutdown[] | undefined;
  readonly stoppedForBackup?: readonly StoppedForBackup[] | undefined;
  /** The copies of members whose nodes are empty or, if there is a quorum, stopped without a role. */
  readonly memberCopies?: readonly MemberCopy[] | undefined;
  /** The search for data outside the cluster. It is made only if the cluster has started empty since it was settled. */
  readonly olderData?: OlderDataSearch | undefined;
  /** The data hashes of the healthy voters, all taken at the same revision. */
  readonly hashes?: readonly MemberHash[] | undefined;
  /** A data mismatch between voters that an earlier status check recorded. */
  readonly dispute?: MismatchRecord | undefined;
  /**
   * For each voter ID, a command to run on this machine that prints the voter's keys. It is set
   * only if the hashes differ.
   */
  readonly dumpCommands?: ReadonlyMap<string, string> | undefined;
  /** The metrics of each member, keyed by member ID. */
  readonly metrics?: ReadonlyMap<string, MemberMetrics> | undefined;
  /** The work of each member, keyed by member ID. Members are watched only after failed or slow requests. */
  readonly workloads?: ReadonlyMap<string, Workload> | undefined;
  readonly paths?: readonly Path[] | undefined;
  /** The location of the record of an unfinished CA rotation, and the playbook inputs that continue it. */
  readonly rotation?: { readonly host: string; readonly path: string; readonly inputs?: NextInputs } | undefined;
  readonly provisions?: readonly ControlPlaneFacts[] | undefined;
  readonly clientCertificates?: readonly ClientCertificate[] | undefined;
  /** The earlier observations of the cluster since its last restore. */
  readonly sightings?: readonly EarlierObservation[] | undefined;
  /** When the cluster was last accepted, restored or verified. */
  readonly settledMs?: number | undefined;
  /** A loss of data that an earlier check has found. */
  readonly loss?: RecordedLoss | undefined;
  readonly identity?: IdentityReading | undefined;
  readonly backups?: Backups | undefined;
  /** Maps each node to the snapshot that holds its old data, after the cluster was founded again. */
  readonly survivorSnapshots?: ReadonlyMap<string, Snapshot> | undefined;
  /** The hosts that may have writes which the cluster lacks, and whose data were neither saved nor given up. */
  readonly unsavedHosts?: readonly string[] | undefined;
  /** The `unsavedHosts` that are reachable and have no etcd role, so that their data can be saved now. */
  readonly unsavedNodes?: readonly string[] | undefined;
  /** The hosts that would be among `unsavedHosts` if their data were still there. */
  readonly emptiedHosts?: readonly string[] | undefined;
  readonly protection?: Protection | undefined;
  /**
   * The unreachable hosts that have no member but may run an API server. A restore requires them to be declared as off.
   */
  readonly silentHosts?: readonly string[] | undefined;
  /** The schedule of automatic snapshots on the head nodes. Absent if there is none. */
  readonly snapshotSchedule?: ScheduleFound;
  /** The BCM configuration overlay that assigns the etcd role, if there is one. */
  readonly overlay?: string | undefined;
  /** True if almost no key history is left to compact. */
  readonly isCompacted?: boolean | undefined;
  /** The hosts on which a Kubernetes API server is running but does not answer. */
  readonly hangingApiServers?: readonly string[] | undefined;
  /** The hosts on which a run has stopped the API server by moving its manifest aside. */
  readonly apiServersAside?: readonly string[];
  /** The hosts that should run an API server according to the platform, and have none. */
  readonly apiServersMissing?: readonly string[];
  /** The hosts that should have an API server, and could not be read. */
  readonly apiServersSilent?: readonly string[];
  /** True if the platform lacks its program for updating the API servers. It is read only if the plan needs that. */
  readonly lacksUpdater?: boolean | undefined;
  /** The API servers that use this cluster. */
  readonly apiServers?: readonly ApiServerReport[];
}

export type ClusterFact = Exclude<keyof Situation, 'nodes' | 'unread'>;
