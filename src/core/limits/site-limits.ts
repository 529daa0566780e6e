// The time limits that a slow site can meet. The manual's list is generated from this table.

interface SiteLimit {
  readonly ms: number;
  /** The thing that may take this long. */
  readonly subject: string;
  /** What it means if the limit passes. */
  readonly meaning: string;
}

export const LIMITS = {
  start: {
    ms: 300_000,
    subject: "a member's start, unless `start_timeout` sets another limit",
    meaning: 'The member no longer counts as starting. Waits for it fail, and `status` looks for the cause.',
  },
  effect: {
    ms: 60_000,
    subject: 'a member that a run or BCM has stopped, started or restarted, not counting its start',
    meaning: 'The guard or the proof judges the cluster as it is.',
  },
  proof: {
    ms: 10_000,
    subject: 'a check that has passed before a change and fails after it, not counting a start',
    meaning: 'The run stops with `member-harmed`.',
  },
  finalComparison: {
    ms: 15_000,
    subject: 'the recovery of the cluster after the last task, not counting a start',
    meaning: 'The run fails, and says what has become worse.',
  },
  apiServer: {
    ms: 120_000,
    subject: 'the return of an API server after the last task',
    meaning: 'The run fails with `api-server-lost`.',
  },
  snapshotReuse: {
    ms: 300_000,
    subject: 'the reuse of a snapshot by a later task or a resume, from its completion',
    meaning: 'Another snapshot is taken.',
  },
  snapshotAge: {
    ms: 600_000,
    subject: 'the snapshot that a guard requires, from its completion',
    meaning: 'The change is refused with `no-snapshot`.',
  },
  read: {
    ms: 10_000,
    subject: 'a short read on a host, such as that of a unit or a page of etcd',
    meaning: 'The value is not measured.',
  },
} as const satisfies Readonly<Record<string, SiteLimit>>;
