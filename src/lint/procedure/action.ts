import type { MembershipRisk } from '../../core/guard.ts';
import type { Json } from '../../core/value.ts';
import type { Node } from './nodes.ts';

/** The change that one entry of `cmsh_overlay` makes to a BCM overlay that runs etcd. */
export interface OverlayEdit {
  /** The overlay's name as shown in messages. */
  readonly label: string;
  readonly purpose: 'voters' | 'learners';
  readonly present: readonly Node[];
  readonly absent: readonly Node[];
  /** True if all nodes that are not listed are removed from the overlay. */
  readonly isExact: boolean;
  /**
   * True if this or an earlier entry sets `JOIN_OPTION`. Undefined if the overlay was created elsewhere and may already
   * have it.
   */
  readonly joins: boolean | undefined;
  readonly entry: Entry;
}

export type Action =
  | { readonly kind: 'membership'; readonly node: Node; readonly risk: MembershipRisk }
  | { readonly kind: 'stop' | 'start' | 'restart' | 'wipe'; readonly node: Node }
  /** Copies or restores a member's data directory. `path` is the location of the copy. */
  | { readonly kind: 'copy' | 'restore'; readonly node: Node; readonly path: string }
  | { readonly kind: 'await-active' | 'await-inactive' | 'await-learner' | 'await-member'; readonly node: Node }
  /**
   * `await-health` waits for a healthy cluster. `look` is any other task that makes a decision based on the members'
   * state.
   */
  | { readonly kind: 'await-health' | 'look' }
  /** `node` is the source of the snapshot, or the new leader, if the task names one. */
  | { readonly kind: 'snapshot' | 'move-leader'; readonly node: Node | undefined }
  | { readonly kind: 'commit'; readonly edits: readonly OverlayEdit[] }
  /**
   * A task with unknown effects. If `mayAffectEtcd` is true, it may start or stop members. Otherwise, it may still
   * reinstall a node.
   */
  | { readonly kind: 'unknown'; readonly mayAffectEtcd: boolean };

export type Entry = Readonly<Record<string, Json>>;
