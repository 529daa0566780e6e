// The record that this machine keeps of a cluster between commands. `status` and runs share it.

/**
 * The key `quorate/identity`, which identifies a cluster's data. It survives a restore, and is missing from a cluster
 * that was started empty.
 */
export interface DataIdentity {
  readonly value: string;
  /** The revision at which the key was written. */
  readonly revision: number;
}

/** A loss of data that was seen, and that has been neither repaired nor accepted. */
export interface RecordedLoss {
  /**
   * `replaced` means that different data replaced the cluster's data. `rolled-back` means that the revision decreased.
   */
  readonly kind: 'replaced' | 'rolled-back';
  readonly text: string;
  /** The time at which the loss was first detected. */
  readonly atMs: number;
  /** The time at which the cluster was bootstrapped again, if that caused the loss. */
  readonly foundedMs?: number | undefined;
}

export interface RecordedRestore {
  /** The ID of the cluster that the restore created. */
  readonly clusterId: string;
  readonly atMs: number;
}

/** A node whose data a run has protected from every boot, with the settings that it had before. */
export interface ProtectedHost {
  readonly name: string;
  /** It is empty if the node had the mode of its category. */
  readonly installMode: string;
  readonly dataNode: boolean;
}

/** A member whose node `shut-down-member` has switched off. */
export interface Shutdown {
  readonly node: string;
  readonly atMs: number;
  readonly user: string;
  /** The `--note` of the run, or an empty string. */
  readonly note: string;
}

export interface KnownCluster {
  /** The cluster when it last had a quorum and the right data. The ID is empty if it was never seen. */
  readonly seen: { readonly clusterId: string; readonly revision: number; readonly atMs: number };
  readonly memberIds: readonly string[];
  /** The hosts of these members. */
  readonly hosts: readonly { readonly name: string; readonly address: string }[];
  /** When the user last chose the cluster with `--accept`. Earlier records describe a cluster that was given up. */
  readonly acceptedMs: number;
  /** The members whose data the user has given up with that choice. */
  readonly givenUpIds?: readonly string[] | undefined;
  /** The hosts of the history that was chosen then. Their members may have the same IDs as those that were given up. */
  readonly keptHosts?: readonly string[] | undefined;
  /** The hosts of all histories, as long as the user has to choose between them, or one that has lost still runs. */
  readonly splitHosts?: readonly string[] | undefined;
  /** The hosts whose data no quorum has removed, until a run has saved these. BCM may no longer list such a host. */
  readonly unsavedHosts?: readonly string[] | undefined;
  /** The hosts that served at the last check that found `unsavedHosts`. */
  readonly survivorHosts?: readonly string[] | undefined;
  /** The hosts whose last known member was a learner. */
  readonly learnerHosts?: readonly string[] | undefined;
  readonly protectedHosts?: readonly ProtectedHost[] | undefined;
  readonly shutdowns?: readonly Shutdown[] | undefined;
  /** When all voters were last proven to hold the same data. */
  readonly verifiedMs?: number | undefined;
  readonly identity?: DataIdentity | undefined;
  /** The last restore that was made from this machine. */
  readonly restore?: RecordedRestore | undefined;
  readonly loss?: RecordedLoss | undefined;
}

export const UNKNOWN_CLUSTER: KnownCluster = {
  seen: { clusterId: '', revision: 0, atMs: 0 },
  memberIds: [],
  hosts: [],
  acceptedMs: 0,
};

/**
 * Reads and updates this machine's record of a cluster. The record is only supplementary evidence, so neither method
 * fails if it is inaccessible.
 */
export interface ClusterMemory {
  read(): Promise<KnownCluster>;
  update(fields: Partial<KnownCluster>): Promise<void>;
}
