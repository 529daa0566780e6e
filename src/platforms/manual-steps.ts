import type { Advice } from '../core/commands/advice.ts';
import type { AdvisedNode } from '../core/manual-steps.ts';

/** The part of a platform's configuration that makes it run etcd on a node. */
export interface EtcdRoleSource {
  /** The kind of source. On BCM, it is `overlay`, `category` or `node`. */
  readonly from: string;
  readonly name: string;
  /** True if the source exists only to start new members, which then move to the cluster's own. */
  readonly isForLearners?: boolean;
  /** True if the source exists only while the members get new options one at a time. */
  readonly isTrial?: boolean;
}

/** A node on which an operator is to carry out a manual step. */
export interface ManualNode extends AdvisedNode {
  /**
   * The source of the node's etcd role. It is null if the platform does not run etcd there, and absent if that is
   * unknown.
   */
  readonly role?: EtcdRoleSource | null | undefined;
}

/** The repairs that `status` leaves to a person, and that differ by platform. */
export interface ManualSteps {
  /** The wording that explains that the platform is not configured to run etcd on a node. */
  readonly notConfigured: string;
  /** The daemon that must be running for the platform to answer queries, and how to bring it back. */
  readonly daemon?: Advice & { readonly name: string; readonly command: string };
  /** Returns the command that stops etcd and keeps it from being restarted. */
  stop(node: ManualNode): string;
  /** Returns the command that removes the mask of etcd's unit, on platforms that have one. */
  unmask?(node: ManualNode): string;
  /** Explains how to find out why an installation has failed, and how to begin it again. */
  repairInstallation?(node: ManualNode): Advice;
  /** Offers both answers to an installer that asks whether it may wipe the node's disk. */
  answerInstaller?(node: Pick<ManualNode, 'name'>): Advice;
  /** Explains how to boot a node that stays in its installer, without touching its disk. */
  leaveInstaller?(node: ManualNode): Advice;
  restoreUnit(node: ManualNode): Advice;
  correctOptions(node: ManualNode): Advice;
  /** Returns the command that takes an option out of the node's role, on platforms that write the unit from it. */
  removeOption?(node: ManualNode, option: string): string | undefined;
  correctDataDirectory(directory: string): Advice;
  /** Returns instructions for starting a member that was added and has no data yet. On BCM, `start-member` does that. */
  join?(node: string): Advice;
}
