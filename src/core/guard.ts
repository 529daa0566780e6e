import type { ClusterAccess } from './cluster.ts';
import type { Probe } from './host.ts';
import type { Change } from './module.ts';

export type { ClusterAccess };

/**
 * A change of an etcd cluster's membership. `member` has the name, URL or ID, as far as known; it is empty if a command
 * does not say which member it means. `update` sets other peer URLs; the member is lost if they are wrong.
 */
export interface MembershipRisk {
  readonly kind: 'membership';
  readonly change: 'add-learner' | 'add-voter' | 'promote' | 'remove' | 'update';
  readonly member: { readonly name?: string; readonly id?: string; readonly peerUrl?: string };
  /** Only for a learner that a simulation assumes to be added: nothing has started it yet. */
  readonly started?: false;
  /** Only for an update: a member answers at the new peer URL, so the change does not lose it. */
  readonly answers?: true;
  readonly access: ClusterAccess;
}

/**
 * etcd stops on hosts: for good, for a restart, or with the loss of its data. `restore`: the data of a stopped member
 * is moved aside and replaced by a snapshot, to start a new cluster.
 */
export interface ServiceRisk {
  readonly kind: 'service';
  readonly effect: 'stop' | 'restart' | 'wipe' | 'restore';
  readonly hosts: readonly string[];
  /** Only for a command whose text does not determine the hosts: `hosts` has those it names, and all members count. */
  readonly anyHost?: true;
  /** Only for packages, which are installed on any host: it counts only where etcd runs. */
  readonly ifRunning?: true;
  /** Only for a restore: hosts that are unreachable but known not to run etcd any more. */
  readonly lost?: readonly string[];
  /** Only for a wipe: the data is replaced by data of the same member, so that it can be started again. */
  readonly replaced?: true;
  /** Only for a wipe on one host: the path that looks like the data of a member. It may be a mere copy. */
  readonly path?: string;
  /** Only for a restart: the process only stops answering for a while, as in a defragmentation. */
  readonly keepsProcess?: true;
  readonly roleOptions?: RoleOptions;
  /** True if they stop at the same moment, as when BCM restarts the peers because an overlay gained a node. */
  readonly together: boolean;
  readonly access: ClusterAccess;
}

/** For hosts whose unit BCM writes anew before it starts etcd: the options of their role. */
type RoleOptions = Readonly<Record<string, readonly string[]>>;

/** A command whose effect is unknown: the membership is compared before and after it. */
export interface OpaqueRisk {
  readonly kind: 'opaque';
  readonly command: string;
}

/** A configuration overlay as BCM stores it. */
export interface OverlayState {
  readonly name: string;
  readonly priority: number;
  readonly allHeadNodes: boolean;
  readonly nodes: readonly string[];
  readonly categories: readonly string[];
  readonly roles: readonly {
    readonly name: string;
    readonly options: readonly string[];
    readonly etcdCluster?: string;
  }[];
}

/**
 * A change of BCM's configuration. It costs no member by itself, so only its `starts` are checked; its consequences are risks of
 * their own. It is recorded so that later tasks of a check mode run see the new configuration.
 */
export interface ConfigurationRisk {
  readonly kind: 'configuration';
  readonly overlay: string;
  /** Absent if the overlay is removed. */
  readonly becomes?: OverlayState;
  /** Nodes on which BCM then starts etcd; absent if there are none. */
  readonly starts?: readonly string[];
  readonly roleOptions?: RoleOptions;
}

/**
 * Leadership moves to another voter. No vote is gained or lost, so it is always safe. It is recorded so that later
 * tasks of a check mode run see the new leader.
 */
export interface LeadershipRisk {
  readonly kind: 'leadership';
  /** The hex ID of the new leader. */
  readonly to: string;
}

/**
 * A stopped etcd is started, which costs nothing unless it would found a new cluster. It is recorded so that later tasks of a
 * check mode run see the member healthy again.
 */
export interface StartRisk {
  readonly kind: 'start';
  readonly hosts: readonly string[];
  /** As for a `ServiceRisk`. */
  readonly anyHost?: true;
}

/** Old values of keys are deleted. That costs no member, so it is always safe. It is recorded for the planned changes. */
export interface CompactionRisk {
  readonly kind: 'compaction';
  /** The oldest one that remains. */
  readonly revision: number;
}

export type Risk =
  | MembershipRisk
  | ServiceRisk
  | OpaqueRisk
  | ConfigurationRisk
  | LeadershipRisk
  | StartRisk
  | CompactionRisk;

/** A change that a run has begun, as its journal has it. */
export interface OwnChange {
  readonly module: string;
  readonly on: string;
  readonly changes: readonly Change[];
  /** Those that a guard has judged. */
  readonly risks: readonly Risk[];
  /** The hosts on which it may start etcd. */
  readonly starts: readonly string[];
}

/** For changes that affect no etcd member. */
export const noRisks = (): readonly Risk[] => [];

export type VerdictKind = 'safe' | 'fragile' | 'interrupts' | 'refused';

/** The numbers behind a verdict, before and after the change. Unknown health counts as unhealthy. */
export interface QuorumStatus {
  readonly voters: number;
  readonly healthy: number;
  readonly learners: number;
  readonly quorum: number;
  /** The number of voters that may still fail: healthy − quorum. Negative: quorum is lost. */
  readonly spareVoters: number;
}

/** One reason to refuse a change. */
export interface Refusal {
  /** The name by which `--allow` accepts this risk, and no other. */
  readonly name: string;
  readonly reason: string;
  /** What to type or do instead. */
  readonly next: string;
}

export interface Verdict {
  readonly kind: VerdictKind;
  readonly risk: Risk;
  /** One sentence that explains the verdict. */
  readonly reason: string;
  /** Absent if the cluster could not be read (then `refused`) or the risk affects none. */
  readonly before?: QuorumStatus;
  readonly after?: QuorumStatus;
  /** What to type or do next; always present if refused. */
  readonly next?: string;
  /** The name of the first refusal; always present if refused. */
  readonly allowName?: string;
  /** All risks for which it is refused, the gravest first. Each needs its own `--allow`. Read it with `refusalsOf`. */
  readonly refusals?: readonly Refusal[];
}

/** The verdict on a change that is refused for these risks. */
export function refusedVerdict(
  about: Pick<Verdict, 'risk' | 'before' | 'after'>,
  refusals: readonly [Refusal, ...Refusal[]],
): Verdict {
  const [{ name, next }] = refusals;
  const reason = refusals.map(refusal => refusal.reason).join('; ');
  return { ...about, kind: 'refused', reason, next, allowName: name, refusals };
}

/** Empty unless the change is refused. A verdict in a journal of format 2 has only one refusal, and no list. */
export function refusalsOf({ refusals, allowName, reason, next = '' }: Verdict): readonly Refusal[] {
  return refusals ?? (allowName === undefined ? [] : [{ name: allowName, reason, next }]);
}

/** Something a task has proved and guards rely on later: a verified snapshot. */
export interface Evidence {
  readonly kind: 'snapshot';
  readonly takenAtMs: number;
  readonly path: string;
  /** Sorted `id:role` of the members at that time. If it differs now, the membership has changed since. */
  readonly membership: string;
  /**
   * Only in check mode, for evidence that the real run would have: the length of `probe.assumed` at that time. Then
   * `path` and `membership` are empty, and the evidence is outdated once a later membership change is assumed.
   */
  readonly assumedAfter?: number;
}

export interface GuardContext {
  /** The host on which the change is about to be made. */
  readonly probe: Probe;
  readonly evidence: readonly Evidence[];
  readonly nowMs: number;
  /** In check mode: true if an earlier change on this host was skipped, so that its files may not be what a real run finds. */
  hasSkippedChanges?(host: string): boolean;
  /**
   * The last known membership of the cluster that `now` shows, to detect changes by others. Undefined if there is none
   * yet.
   */
  known?(now: MembershipView): KnownMembership | undefined;
}

/**
 * The members as the run last saw them, and the changes it has made since, in order. The outcome of the last may be
 * unknown.
 */
export interface KnownMembership {
  readonly view: MembershipView;
  readonly since: readonly MembershipRisk[];
}

/** A verdict, with the membership it is based on if that was read from the live cluster. */
export interface Judgement {
  readonly verdict: Verdict;
  readonly seen?: MembershipView;
}

/** Assesses a change against the live cluster just before it is made; in check mode, against the assumed state. */
export interface Guard {
  judge(risk: Risk, context: GuardContext): Promise<Judgement>;
  /** The current members, for the summary; undefined if no cluster can be read from here. */
  membership(probe: Probe, access: ClusterAccess): Promise<MembershipView | undefined>;
  /** What somebody else has changed about the identity or the members of a cluster, a clause each. Pure. */
  drift(known: KnownMembership, now: MembershipView): readonly string[];
  /**
   * Directs a risk at the cluster of each host that it affects; none is left if it affects no member's data.
   */
  locate(risk: Risk, probe: Probe): Promise<readonly Risk[]>;
  /** Describes the other clusters that serve on the hosts of the one that was read through `access`. */
  rivalClusters(probe: Probe, access: ClusterAccess): Promise<readonly string[]>;
  /** Describes the clusters that were founded on some hosts, if a cluster was known to exist before. */
  clustersFoundedSince(probe: Probe, access: ClusterAccess, founding: FoundingQuery): Promise<readonly string[]>;
}

export interface FoundingQuery {
  readonly hosts: readonly string[];
  readonly sinceMs: number;
  /** True if the run itself has seen the cluster before that time. */
  readonly wasSeen: boolean;
}

export function describeDrift(drift: readonly string[]): string {
  return `somebody else is changing this cluster: ${drift.join('; ')} since this run last looked`;
}

/** The membership as shown to people and kept in the journal. IDs are hex. */
export interface MembershipView {
  readonly clusterId: string;
  readonly members: readonly {
    readonly id: string;
    /** Empty for a member that never started. */
    readonly name: string;
    readonly role: 'voter' | 'learner';
    readonly health: 'healthy' | 'unhealthy' | 'unknown';
    readonly leader: boolean;
    readonly peerUrl: string;
  }[];
  readonly quorumStatus: QuorumStatus;
  /** The highest one that a member reports. */
  readonly revision?: number;
}

/** A planned change, with its verdict. */
export interface PlannedChange {
  readonly task: string;
  /** The task's rendered name. */
  readonly name: string;
  /** Items of the includes around it, outermost first, and of its own loop. */
  readonly within: readonly string[];
  readonly host: string;
  readonly verdict: Verdict;
}
