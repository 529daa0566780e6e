// The time limits that a slow site may exceed. The manual's list is generated from this table.

interface SiteLimit {
  readonly ms: number;
  /** The thing that may take this long. */
  readonly subject: string;
  /** The consequence of exceeding the limit. */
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
  restart: {
    ms: 120_000,
    subject: "a restart that a member's host or BCM has announced after a task of yours, until it is due",
    meaning: 'The run stops with `restart-pending`, and at once if the host says that the restart is due later.',
  },
  boot: {
    ms: 600_000,
    subject: "the boot of a member's host that a command of yours has restarted, until it answers again",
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
    subject: 'the reuse of a snapshot by a resume, from the end of its task',
    meaning: 'The task runs again.',
  },
  snapshotAge: {
    ms: 600_000,
    subject:
      'the reuse of a snapshot by a later task, and the acceptance by a guard of one that was completed or reused',
    meaning: 'The task takes another snapshot, or the change is refused with `no-snapshot`.',
  },
  passingStall: {
    ms: 60_000,
    subject: "a stall of a program, of a host's logins or of its storage, once a run has begun to make changes",
    meaning: 'The run stops repeating its reads and logins, and the limits below have their usual meaning.',
  },
  login: {
    ms: 30_000,
    subject: "a login after ssh has connected, with root's `.bashrc`; `module load etcd`",
    meaning: 'The host is too slow to be asked. It does not count as down.',
  },
  connection: {
    ms: 1500,
    subject: "a connection to a member's port, which allows for one lost packet",
    meaning: 'The member counts as down, but only if the connection was really tried.',
  },
  read: {
    ms: 10_000,
    subject: 'a short read on a host; etcdctl, beyond the timeout of its own request',
    meaning: 'The value is not measured. If a verdict depends on it, it is read again with twice the limit.',
  },
  otherRead: {
    ms: 30_000,
    subject: 'a listing of snapshots; any other read of `status` or `doctor`',
    meaning: 'The value is not measured, and the report names the gap.',
  },
  examination: {
    ms: 12_000,
    subject: 'the examination of a host by `status`, and the survey of all hosts',
    meaning: 'The host is named as not fully examined, and nothing is concluded from the missing facts.',
  },
  database: {
    ms: 8000,
    subject: 'a few pages of a database or of a copy, for `status`',
    meaning: 'Its members and its revision are not measured.',
  },
  description: {
    ms: 4000,
    subject: "the platform's description and the check of spare nodes, for `status`; it grows on a slow site",
    meaning: 'The plan is made without them, and its playbooks check the nodes themselves.',
  },
  cmsh: {
    ms: 30_000,
    subject: 'a call of cmsh that reads',
    meaning: 'The answer is not measured. `status` and `doctor` name the gap. A run tries again with twice the limit.',
  },
  commit: {
    ms: 180_000,
    subject: 'a commit in cmsh',
    meaning: 'The task fails. A resume reads whether the commit was made.',
  },
  hash: {
    ms: 60_000,
    subject: "the hash of a member's data",
    meaning: 'The data are not compared, and do not count as equal or as different.',
  },
  storage: {
    ms: 10_000,
    subject: 'the answer of shared storage before a command uses it',
    meaning:
      '`status` names the storage, and goes on without it. A command that needs its state directory there fails.',
  },
  storageInTask: {
    ms: 45_000,
    subject: "the answer of shared storage on a host, while one of quorate's commands uses it",
    meaning: 'The task fails with `stalled`, and the run prints a command that uses a local directory.',
  },
  storageInUse: {
    ms: 120_000,
    subject: 'the answer of shared storage that this process has begun to use, such as that of its journal',
    meaning:
      'The process names the storage, and is killed. A run that has begun to make changes waits without a limit instead.',
  },
  stall: {
    ms: 300_000,
    subject: 'a snapshot or a restore that gains no byte; a checksum of `status`, with a second more for each MB',
    meaning: 'The task fails with `stalled`. `status` says that the snapshot is not verified.',
  },
} as const satisfies Readonly<Record<string, SiteLimit>>;
