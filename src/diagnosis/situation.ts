import type { NextInputs } from '../core/commands/next-command.ts';
import type { LockHolder } from '../core/lock.ts';
import type { RecordedLoss } from '../core/survey/cluster-memory.ts';
import type { StartOutlook } from '../etcd/client/restart/next-start.ts';
import type { IdentityReading } from '../etcd/client/survey/identity.ts';
import type { Cluster, MemberHash, MemberStatus, ObservedMember } from '../etcd/model/cluster.ts';
import type { FoundCluster } from '../etcd/model/survey/clusters.ts';
import type { ClusterDescription } from '../platforms/description.ts';
import type { EtcdRoleSource } from '../platforms/manual-steps.ts';
import type { Backups, Snapshot } from './backups/choose.ts';
import type { Certificate } from './certificate.ts';
import type { NodeReport } from './node-report.ts';
import type { Path } from './paths/follow.ts';
import type { ScheduleFound } from './snapshot-schedule.ts';

/** Why ssh can't log in to a node, and what helps. */
export interface LoginProblem {
  readonly why: string;
  readonly fix: string;
}

/** A host on which etcd runs, or could. */
export interface NodeState {
  readonly name: string;
  readonly address: string;
  /** The machine that quorate runs on. */
  readonly isLocal?: true;
  /** What its examination found; absent where it did not answer in time. */
  readonly report?: NodeReport;
  /** It is there, and had not answered after ssh would have given up on one that is not. */
  readonly isSlow?: true;
  /** Whether its etcd would start; absent if that could not be inspected. */
  readonly nextStart?: StartOutlook | undefined;
  /** The version that the next start would run, if that is another program than the running one. */
  readonly installedVersion?: string | undefined;
  /** The place at which its log or its database is damaged; read only after etcd has failed. */
  readonly damage?: string | undefined;
  /** What its etcd says of itself; asked only where nobody tells the members. */
  readonly status?: MemberStatus;
  /** The revision of its data, -1 if unknown; read only without quorum. */
  readonly revision?: number;
  /** It may be on, but ssh can't log in. */
  readonly loginProblem?: LoginProblem;
  /** How far its clock is surely ahead of this machine's; negative where it is behind. */
  readonly clockOffsetMs: number;
  /** What BCM says of it: `UP`, `DOWN`, `INSTALLING` …; absent where it was not asked. */
  readonly deviceStatus?: string;
  /** Null: nothing has BCM run etcd here. Absent: that is not known. */
  readonly role?: EtcdRoleSource | null;
}

/** A run of a playbook that has changed something and not come to its end. */
export interface UnfinishedRun {
  readonly run: string;
  readonly playbook: string;
  /** The nodes that its inputs name: what is half done there is its business. */
  readonly nodes: readonly string[];
}

/** A member that `backup-member` stopped, and where its copy is, if not at the usual place. */
export interface StoppedForBackup {
  readonly node: string;
  readonly copiesDir?: string;
}

/** A run's lock on the membership. `remove` removes it where its run is dead; absent where it goes by itself then. */
export type KeptLock = LockHolder & { readonly remove?: string };

/** What was found when the data of the voters were first seen to differ. */
export interface Dispute {
  /** The members that were compared. */
  readonly memberIds: readonly string[];
  /** Those of them that a majority has proven right; empty while there has been none. */
  readonly soundIds: readonly string[];
}

/** A member, with the host of the inventory on which it runs. */
export interface PlacedMember extends ObservedMember {
  readonly node?: string | undefined;
}

export interface PlacedCluster extends Cluster {
  readonly members: readonly PlacedMember[];
}

/** A cluster that is not the user's. */
export interface Stranger {
  readonly cluster: FoundCluster;
  /** The nodes on which its etcd runs. */
  readonly nodes: readonly NodeState[];
}

/** What the cluster was at an earlier time, and who says so. */
export interface Sighting {
  /** `quorate status`, `the run …`, `the snapshot …`. */
  readonly source: string;
  readonly atMs: number;
  readonly revision: number;
  /** A snapshot does not have it. */
  readonly clusterId?: string;
}

/** How many of the operations of one kind took longer than etcd's limit. */
export interface Latency {
  readonly count: number;
  readonly slow: number;
}

/** From the metrics of a member, for the last `windowMs`. */
export interface MemberMetrics {
  readonly windowMs: number;
  /** Whether it has a connection, by the ID of the peer. */
  readonly links: ReadonlyMap<string, boolean>;
  /** Since its start, it has replaced its data with a copy of the leader's. */
  readonly hasCopied?: boolean | undefined;
  readonly latencies: Readonly<Record<'fsync' | 'commit' | 'peer', Latency>>;
}

/** A certificate with which a client logs in to etcd. */
export interface ClientCertificate {
  /** `etcdctl`, `the API server`. */
  readonly client: string;
  readonly node: string;
  readonly certificate: Certificate;
}

/** All the evidence. Plain data, so that everything that follows from it is a pure function. An absent field was not looked for. */
export interface Situation {
  /** Absent where no member told who the members are. */
  readonly cluster?: PlacedCluster | undefined;
  /** Then: the members as their databases have them, if any could be read. */
  readonly storedCluster?: PlacedCluster | undefined;
  /** Other clusters whose etcd runs on the hosts. */
  readonly strangers?: readonly Stranger[] | undefined;
  /** Set if the evidence does not decide which of these clusters is the user's. */
  readonly undecided?: readonly FoundCluster[] | undefined;
  /** Why nobody told, if that is not etcd's fault: no host let ssh in, or none has an etcdctl that works. */
  readonly cannotAsk?: string | undefined;
  /** Those that were examined: the members' nodes, and those on which the platform runs etcd. */
  readonly nodes: readonly NodeState[];
  /** The hosts of the members at the last look. */
  readonly lastHosts?: readonly string[] | undefined;
  /** Nodes that are up and have nothing to do with etcd, those most like the members first. */
  readonly spares: readonly string[];
  /** How the platform runs the cluster; read only if a playbook may be needed. */
  readonly description?: ClusterDescription | undefined;
  /** Why the platform does not answer; the hosts are then the last known ones. */
  readonly platformProblem?: string | undefined;
  /** The run that holds the lock of the membership. */
  readonly lock?: KeptLock | undefined;
  /** Clears all alarms, from this machine. */
  readonly disarmCommand?: string | undefined;
  /** What stands in the place of that lock and is none. */
  readonly brokenLock?: { readonly remove: string; readonly expiresS?: number } | undefined;
  /** `denied`: it is on, and quorate's certificate may not read keys. Looked for only if a client is turned away. */
  readonly authentication?: 'on' | 'denied' | undefined;
  readonly unfinishedRun?: UnfinishedRun | undefined;
  readonly stoppedForBackup?: readonly StoppedForBackup[] | undefined;
  /** Of the healthy voters, at one revision. */
  readonly hashes?: readonly MemberHash[] | undefined;
  /** From an earlier look. */
  readonly dispute?: Dispute | undefined;
  /** If the hashes differ, by the ID of the voter: prints its keys at their revision, from this machine. */
  readonly dumpCommands?: ReadonlyMap<string, string> | undefined;
  /** By the ID of the member. */
  readonly metrics?: ReadonlyMap<string, MemberMetrics> | undefined;
  readonly paths?: readonly Path[] | undefined;
  /** The record of a change of the certificate authority that was not completed, and the inputs that continue it. */
  readonly rotation?: { readonly host: string; readonly path: string; readonly inputs?: NextInputs } | undefined;
  readonly clientCertificates?: readonly ClientCertificate[] | undefined;
  /** Since the last restore. */
  readonly sightings?: readonly Sighting[] | undefined;
  /** When the cluster was last accepted, restored or verified. */
  readonly settledMs?: number | undefined;
  /** A loss of data that an earlier check has found. */
  readonly loss?: RecordedLoss | undefined;
  readonly identity?: IdentityReading | undefined;
  readonly backups?: Backups | undefined;
  /** After the cluster was founded anew, by node: the snapshot that holds the old data of that node. */
  readonly survivorSnapshots?: ReadonlyMap<string, Snapshot> | undefined;
  /** Hosts without a member that do not answer, and may run an API server. A restore has to be told that they are off. */
  readonly silentHosts?: readonly string[] | undefined;
  /** The snapshots that the head nodes take by themselves. Absent where none are scheduled. */
  readonly snapshotSchedule?: ScheduleFound;
  /** The overlay that has BCM run etcd, as far as there is one. */
  readonly overlay?: string | undefined;
  /** True where next to no history of the keys is left to be compacted. */
  readonly isCompacted?: boolean | undefined;
  /** Where an API server of Kubernetes runs and does not answer. */
  readonly hangingApiServers?: readonly string[] | undefined;
}
