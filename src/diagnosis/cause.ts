import type { Setting } from '../etcd/model/settings.ts';
import type { KeptLock, LoginProblem, StoppedForBackup, UnfinishedRun } from './situation.ts';
import type { SnapshotSchedule } from './snapshot-schedule.ts';

interface OnNode<K extends string> {
  readonly kind: K;
  readonly node: string;
}

/** With what a cluster can be begun anew. */
export interface RecoverySource {
  /** Those that are to be members afterwards. */
  readonly nodes: readonly string[];
  /** Who has the newest data: a node, of which a snapshot has yet to be taken, or a snapshot. Absent where nothing is left. */
  readonly newest?: { readonly node: string } | { readonly snapshot: string };
  /** Those that run the old cluster, or did, and do not answer: a restore must be told that they don't come back. */
  readonly silent: readonly string[];
}

/** Of a member that only work on its node can bring back. */
interface Away<K extends string> extends OnNode<K> {
  /** In whose place another member could come. */
  readonly replacement?: string;
  /** Without quorum nobody can be replaced: what is left where it never comes back. */
  readonly remains?: RecoverySource;
}

/** Of a voter that has to be replaced. */
interface ToBeReplaced<K extends string> extends OnNode<K> {
  /** Other voters are down too: etcd adds nobody while one is, so this one can only be removed for now. */
  readonly amongOthers?: true;
}

/** A run of a playbook is changing the members now. */
export interface RunActive {
  readonly kind: 'run-active';
  readonly holder: KeptLock;
}
/** What stands in etcd as the lock on its membership is none of quorate's, and keeps every run out. */
export interface LockBroken {
  readonly kind: 'lock-broken';
  readonly remove: string;
  /** Seconds until it goes by itself; absent where it never does. */
  readonly expiresS?: number;
}
/** The member on a node began a cluster of its own, and runs. */
export interface ClusterApart extends OnNode<'cluster-apart'> {
  /** Those that are the cluster. */
  readonly others: readonly string[];
  /** That has BCM run it; absent where none does. */
  readonly overlay?: string;
}
/** BCM is installing or booting a node. */
export interface NodeStarting extends OnNode<'node-starting'> {
  readonly deviceStatus: string;
}
/** A node is there, and so busy that it does not let anybody in. */
export type NodeSlow = OnNode<'node-slow'>;
/** A node may be on, but ssh can't log in, so its member can't be examined. */
export type LoginFails = OnNode<'login-fails'> & LoginProblem;
/** etcd runs on a node and listens, but a firewall or the network keeps the other members from connecting to it. */
export interface PortBlocked extends OnNode<'port-blocked'> {
  /** Those of its client and peer URLs. */
  readonly ports: readonly number[];
}
/** etcd was started seconds ago and has yet to answer. */
export type EtcdStarting = OnNode<'etcd-starting'>;
/** etcd answers, and the API server of Kubernetes does not: it waits for a member that is gone. */
export interface ApiServerHangs {
  readonly kind: 'api-server-hangs';
  readonly hosts: readonly string[];
}
/** etcd does not run though nothing keeps it from running. */
export interface EtcdStopped extends OnNode<'etcd-stopped'> {
  readonly lastExit?: string;
  /** Other nodes on which it is stopped too: all are started at once. */
  readonly others?: readonly string[];
}
/** Its unit is masked, so it cannot be started; unmasked, it would find its data. */
export interface UnitMasked extends OnNode<'unit-masked'> {
  /** It was masked while it ran, and runs on. */
  readonly runs: boolean;
}
/** BCM's unit is not there, or a mask has taken its place. */
export interface UnitMissing extends OnNode<'unit-missing'> {
  /** No overlay has BCM run it there: that may be why. */
  readonly outside: boolean;
  /** The unit that would come to light in its place: it would not find the data. */
  readonly other?: string;
}
/** A unit that etcd needs has failed. */
export interface NeedFailed extends OnNode<'need-failed'> {
  readonly unit: string;
}
/** The file system with its data is not mounted. */
export interface NotMounted extends OnNode<'not-mounted'> {
  readonly directory: string;
  readonly mountPoint: string;
}
/** etcd is started with another data directory than the one in which its data lie. */
export interface DataElsewhere extends OnNode<'data-elsewhere'> {
  readonly directory: string;
  readonly found: string;
  /** Files that change BCM's unit in this. */
  readonly dropIns: readonly string[];
}
/** The next start of etcd would found a new cluster of this one member. */
export interface NewClusterForced extends OnNode<'new-cluster-forced'> {
  readonly setting: Setting;
}
/** etcd runs and answers nothing. */
export type EtcdHangs = OnNode<'etcd-hangs'>;
/** etcd lists a member at a peer URL that does not lead to it: the others can't reach it there. */
export interface PeerUrlWrong extends OnNode<'peer-url-wrong'> {
  readonly listed: string;
  /** Where it listens. */
  readonly wanted: string;
}
/** Other members and clients refuse the certificate of a member. */
export interface CertificateWrong extends OnNode<'certificate-wrong'> {
  readonly fault: string;
  /** Present without quorum: the other nodes whose certificates are wrong. All must be renewed at the same time. */
  readonly others?: readonly string[];
}
/** The certificate of a member expires within a month. */
export interface CertificateExpires extends OnNode<'certificate-expires'> {
  readonly daysLeft: number;
  /** `expires in 12 days, on 2027-01-04`. */
  readonly when: string;
  /** Others whose certificates expire within a month too. */
  readonly others?: readonly string[];
}
/** So many members were taken out of the overlay that has BCM run etcd that there is no quorum. */
export interface OverlayEmptied {
  readonly kind: 'overlay-emptied';
  readonly nodes: readonly string[];
}
/** The file system of the data directory is full. */
export interface DiskFull extends OnNode<'disk-full'> {
  readonly directory: string;
  readonly freeBytes: number;
  readonly sizeBytes: number;
  /** True where it is full of files, not of bytes. */
  readonly inodes: boolean;
}
/** The file system of the data directory takes no writes, or fails. */
export interface StorageFault extends Away<'storage-fault'> {
  readonly directory: string;
}
/** The clock of a node is wrong. */
export interface ClockWrong extends OnNode<'clock-wrong'> {
  readonly offsetMs: number;
  /** True where its etcd can't work because of it. */
  readonly down: boolean;
}
/** The clocks of the nodes agree with each other, and not with that of this machine, which is so far ahead. */
export interface OwnClockWrong {
  readonly kind: 'own-clock-wrong';
  readonly offsetMs: number;
}
/** etcd on a node answers now, and failed so often in the last ten minutes. */
export interface EtcdUnsteady extends OnNode<'etcd-unsteady'> {
  readonly failures: number;
}
/** A node is switched off. */
export interface NodeOff extends Away<'node-off'> {
  /** Other nodes of members that are off too. */
  readonly others?: readonly string[];
}
/** A node does not answer, and BCM does not say that it is off. */
export type NodeUnreachable = Away<'node-unreachable'>;
/** etcd is started with an option that it does not know. */
export interface OptionWrong extends OnNode<'option-wrong'> {
  readonly lastWords: string;
}
/** etcd ends soon after each start, for a reason that is none of the others. */
export interface EtcdCrashes extends OnNode<'etcd-crashes'> {
  readonly starts: number;
  readonly lastWords: string;
}
/** A member raised the alarm NOSPACE: no more writes are taken. */
export interface QuotaExceeded {
  readonly kind: 'quota-exceeded';
  readonly sizeBytes: number;
  readonly quotaBytes: number;
  /** True where a defragmentation would give too little back: the data alone take it up. */
  readonly byData: boolean;
}
/** A run of a playbook changed something and did not come to its end. */
export interface RunUnfinished {
  readonly kind: 'run-unfinished';
  readonly run: UnfinishedRun;
}
/** `backup-member` stopped a member, and nobody has brought it back yet. */
export type AwaitsRestore = OnNode<'awaits-restore'> & StoppedForBackup;
/** So many voters have lost their data that those which are left can never be a majority. */
export interface MajorityLost extends RecoverySource {
  readonly kind: 'majority-lost';
  readonly lost: readonly string[];
}
/** A majority started with empty data directories and formed a new cluster; `node` still has the old data, the newest if `others` have them too. */
export interface StartedEmpty extends OnNode<'started-empty'> {
  readonly others: readonly string[];
  readonly empty: readonly string[];
  /** Those of the restored cluster. */
  readonly nodes: readonly string[];
  /** A snapshot of the old data, if there is one. */
  readonly snapshot?: string;
}
/** A learner that nobody is adding any more. */
export interface LearnerUnwanted {
  readonly kind: 'learner-unwanted';
  readonly id: string;
  /** Absent where BCM knows no such host. */
  readonly node?: string;
  readonly url: string;
  readonly started: boolean;
}
/** A voter that was added and has never started, so that it only counts against the quorum. */
export interface VoterNeverStarted {
  readonly kind: 'voter-never-started';
  readonly id: string;
  readonly node?: string;
  readonly url: string;
}
/** A voter that does not answer, on a host that BCM does not know. */
export interface HostUnknown {
  readonly kind: 'host-unknown';
  readonly id: string;
  readonly name: string;
}
/** etcd can't read the data of a member: its database or its write-ahead log is damaged. */
export interface DataCorrupt extends ToBeReplaced<'data-corrupt'> {
  readonly lastWords: string;
}
/** The data of a member are not there any more. */
export interface DataGone extends ToBeReplaced<'data-gone'> {
  readonly directory: string;
  /** Others lie there: of another member, or of the same one before it was removed. */
  readonly others?: true;
}
/** etcd runs on, though its data were deleted: at its next start they are gone. */
export interface DataDeleted extends OnNode<'data-deleted'> {
  readonly directory: string;
  /** There is no other voter that has them. */
  readonly alone: boolean;
}
/** One voter holds other data than the others, and says nothing of it. */
export interface DataDiffer {
  readonly kind: 'data-differ';
  /** The one that is alone with its data; absent where there is no majority. */
  readonly node?: string;
  readonly members: readonly string[];
}
/** etcd runs, or is started again and again, on a node that is no member any more. */
export type RemovedMemberRuns = OnNode<'removed-member-runs'>;
/** The voters do not agree on a leader. */
export interface NoLeader {
  readonly kind: 'no-leader';
}
/** A learner that makes the number of voters odd once it is promoted. */
export interface LearnerWanted {
  readonly kind: 'learner-wanted';
  readonly node: string;
  readonly nodes: readonly string[];
}
/** A single voter, or an even number: one more costs nothing and tolerates another failure. */
export interface VotersFew {
  readonly kind: 'voters-few';
  readonly voters: readonly string[];
  /** Those that could be members too. */
  readonly spares: readonly string[];
}
/** A member runs, and will not be started at the next boot, because no overlay has BCM run it. */
export type OutsideOverlay = OnNode<'outside-overlay'>;
/** The database is near its quota. */
export interface QuotaNear {
  readonly kind: 'quota-near';
  readonly sizeBytes: number;
  readonly quotaBytes: number;
}
/** The data alone are near the quota: a defragmentation gives nothing of it back. */
export interface QuotaSmall {
  readonly kind: 'quota-small';
  readonly inUseBytes: number;
  readonly quotaBytes: number;
}
/** The last scheduled snapshot could not be taken. */
export interface SnapshotFailed {
  readonly kind: 'snapshot-failed';
  readonly schedule: SnapshotSchedule;
  readonly failure: NonNullable<SnapshotSchedule['failure']>;
}
/** A scheduled snapshot is due and was not taken. */
export interface SnapshotMissed {
  readonly kind: 'snapshot-missed';
  /** Absent where this head node has lost the schedule. */
  readonly schedule?: SnapshotSchedule;
}

/** Why a cluster is not as it should be. */
export type Cause =
  | RunActive
  | LockBroken
  | ClusterApart
  | NodeStarting
  | NodeSlow
  | LoginFails
  | PortBlocked
  | EtcdStarting
  | ApiServerHangs
  | EtcdStopped
  | UnitMasked
  | UnitMissing
  | NeedFailed
  | NotMounted
  | DataElsewhere
  | NewClusterForced
  | EtcdHangs
  | PeerUrlWrong
  | CertificateWrong
  | CertificateExpires
  | OverlayEmptied
  | DiskFull
  | StorageFault
  | ClockWrong
  | OwnClockWrong
  | NodeOff
  | NodeUnreachable
  | OptionWrong
  | EtcdCrashes
  | EtcdUnsteady
  | QuotaExceeded
  | RunUnfinished
  | AwaitsRestore
  | MajorityLost
  | StartedEmpty
  | LearnerUnwanted
  | VoterNeverStarted
  | HostUnknown
  | DataCorrupt
  | DataGone
  | DataDeleted
  | DataDiffer
  | RemovedMemberRuns
  | NoLeader
  | LearnerWanted
  | VotersFew
  | OutsideOverlay
  | QuotaNear
  | QuotaSmall
  | SnapshotFailed
  | SnapshotMissed;
