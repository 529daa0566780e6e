// Types for a platform that provisions its nodes, and so deletes files and decides whether a node comes back.

/** A file or directory that a change leaves on a host because it may be needed later. */
export interface KeptFile {
  readonly host: string;
  /** A trailing slash stands for the contents of a directory. */
  readonly path: string;
  /** Describes what the user would lose, and how to get it back if that is possible, such as `the old data`. */
  readonly what: string;
}

/** An entry of the platform's log about one of its services. */
export interface ServiceEvent {
  readonly atMs: number;
  readonly host: string;
  readonly service: string;
  /** The kind of event: `started`, `restarted`, `stopped` or `died`. */
  readonly action: string;
}

/** A reason why a host would not come back from a reboot with its member. */
export interface BootObstacle {
  readonly why: string;
  /** The action to take before the reboot, as an imperative clause. */
  readonly fix: string;
}

/** The reason why a node is not back from a boot. */
export interface UnfinishedBoot {
  readonly why: string;
  /** `installer` if the platform's installer runs there, which may answer ssh in place of the node's own system. */
  readonly stage: 'silent' | 'installer' | 'unknown';
  /** Set if the boot does not go on until a person has answered the installer's question, or repaired the node. */
  readonly needs?: 'answer' | 'repair' | undefined;
}
