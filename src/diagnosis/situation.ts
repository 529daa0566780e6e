import type { LockHolder } from '../core/lock.ts';
import type { Cluster } from '../etcd/model/cluster.ts';
import type { NodeReport } from './node-report.ts';
import type { ScheduleFound } from './snapshot-schedule.ts';

/** Why BCM runs etcd on a node: a role that comes from there. */
export interface EtcdRoleSource {
  /** `overlay`, `category`, `node`. */
  readonly from: string;
  readonly name: string;
}

/** Why ssh can't log in to a node, and what helps. */
export interface LoginProblem {
  readonly why: string;
  readonly fix: string;
}

/** A host on which etcd runs, or could. */
export interface NodeState {
  readonly name: string;
  readonly address: string;
  /** What its examination found; absent where it did not answer in time. */
  readonly report?: NodeReport;
  /** It is there, and had not answered after ssh would have given up on one that is not. */
  readonly isSlow?: true;
  /** Its etcd runs and takes no connection from another member; known only where nobody tells the members. */
  readonly isBlocked?: true;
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

/** What the data of a voter hash to. */
export interface MemberHash {
  readonly memberId: string;
  readonly hash: number;
}

/** All that is known when the cause is looked for. Plain data, so that each cause can be a row of a table in tests. */
export interface Situation {
  /** Absent where no member told who the members are. */
  readonly cluster?: Cluster;
  /** Those that were examined: the members' nodes, and those on which BCM runs etcd. */
  readonly nodes: readonly NodeState[];
  /** Nodes that are up and have nothing to do with etcd, those most like the members first. */
  readonly spares: readonly string[];
  /** The run that holds the lock of the membership. */
  readonly lock?: KeptLock;
  /** What stands in the place of that lock and is none. */
  readonly brokenLock?: { readonly remove: string; readonly expiresS?: number };
  readonly unfinishedRun?: UnfinishedRun;
  readonly stoppedForBackup?: readonly StoppedForBackup[];
  /** Of all voters, at one revision. Absent where they were not compared. */
  readonly hashes?: readonly MemberHash[];
  /** The newest snapshot where quorate keeps them. Absent where there is none, or it was not looked for. */
  readonly snapshot?: { readonly path: string; readonly writtenMs: number };
  /** The snapshots that the head nodes take by themselves. Absent where none are scheduled. */
  readonly snapshotSchedule?: ScheduleFound;
  /** The overlay that has BCM run etcd, as far as there is one. */
  readonly overlay?: string;
  /** True where next to no history of the keys is left to be compacted. Absent where that was not looked for. */
  readonly isCompacted?: boolean;
  /** Where an API server of Kubernetes runs and does not answer. */
  readonly hangingApiServers?: readonly string[];
}
