/**
 * The state of everything on a host that the next start of etcd depends on. The lists contain paths unless noted
 * otherwise.
 */
export interface StartFacts {
  /** True if the installed etcd binary differs from the running one. */
  readonly hasOtherProgram: boolean;
  /** True if a script starts etcd, and so may add settings. */
  readonly hasWrapper: boolean;
  readonly missing: readonly string[];
  readonly empty: readonly string[];
  readonly encrypted: readonly string[];
  readonly unexecutable: readonly string[];
  /** The mount point of the program's file system, if that is mounted with `noexec`. */
  readonly noexec: readonly string[];
  /** The program, if it cannot be loaded or crashes when it is asked for its version. */
  readonly crashing: readonly string[];
  /** The program that runs etcd's container, such as runc, if it can no longer be run itself. */
  readonly missingRuntime: string | undefined;
  /** The paths that etcd's user cannot read and cannot write, respectively. */
  readonly unreadable: readonly string[];
  readonly unwritable: readonly string[];
  /** The directories above those paths that etcd's user cannot enter. */
  readonly closed: readonly string[];
  /** The paths that not even root can write to. */
  readonly frozen: readonly string[];
  /**
   * Data files that etcd has open but that were deleted (`deleted`) or are not where the next start expects them
   * (`displaced`).
   */
  readonly deleted: readonly string[];
  readonly displaced: readonly string[];
  /** The path below /proc through which a deleted database can still be read. */
  readonly openDatabase?: string | undefined;
  /** Settings and certificates that were changed after the process had started. */
  readonly changed: readonly string[];
  /** Settings and certificates that do not exist, whether they are optional or not. */
  readonly absent: readonly string[];
  readonly unknownUser: string | undefined;
  /** Other processes that hold the lock on the database and on the write-ahead log, respectively. */
  readonly lockHolder: LockingProcess | undefined;
  readonly logLockHolder: LockingProcess | undefined;
  /** The control groups in which systemd keeps the running process. They name the unit that started it. */
  readonly controlGroups: readonly string[];
  /** The IPv4 addresses on which a process can listen; empty if they are not known. */
  readonly addresses: readonly string[];
  /** These numbers describe the running process, and are NaN without one. */
  readonly openFiles: number;
  readonly openFilesLimit: number;
  readonly memoryBytes: number;
  readonly isSuspended: boolean;
}

export interface LockingProcess {
  readonly pid: number;
  readonly name: string;
}

function parseLockingProcess(line = ''): LockingProcess | undefined {
  const [, pid, name] = /^(\d+) (.*)/.exec(line) ?? [];
  return name === undefined ? undefined : { pid: Number(pid), name };
}

/** Parses the output of `INSPECT_START`; undefined if it is incomplete. */
export function parseStartFacts(output: string): StartFacts | undefined {
  const lines = output.split('\n');
  const all = (name: string): readonly string[] =>
    lines.filter(line => line.startsWith(`${name}=`)).map(line => line.slice(name.length + 1));
  if (!lines.includes('end=yes')) return undefined;
  return {
    hasOtherProgram: lines.includes('program=other'),
    hasWrapper: lines.includes('program=script'),
    missing: all('missing'),
    empty: all('empty'),
    encrypted: all('encrypted'),
    unexecutable: all('unexecutable'),
    noexec: all('noexec'),
    crashing: all('crashing'),
    missingRuntime: all('missing-runtime')[0],
    unreadable: all('denied-r'),
    unwritable: all('denied-w'),
    closed: [...new Set(all('closed'))],
    frozen: all('frozen'),
    deleted: all('deleted'),
    displaced: all('displaced'),
    openDatabase: all('open-database')[0],
    changed: all('changed'),
    absent: all('absent'),
    unknownUser: all('unknown-user')[0],
    lockHolder: parseLockingProcess(all('lock-holder')[0]),
    logLockHolder: parseLockingProcess(all('log-lock-holder')[0]),
    controlGroups: all('cgroup'),
    addresses: all('address'),
    openFiles: Number(all('open-files')[0]),
    openFilesLimit: Number(all('open-limit')[0]),
    memoryBytes: Number(all('memory-kib')[0]) * 1024,
    isSuspended: lines.includes('state=T'),
  };
}
