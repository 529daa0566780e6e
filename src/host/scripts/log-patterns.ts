// The patterns with which the examination of a node selects lines of etcd's log.

/** The number of lines at the end of the log that are searched. */
export const LOG_LINES = 1500;

/**
 * Patterns for significant lines in etcd's log (plain text in 3.4, JSON since 3.5). They must work in both grep and
 * JavaScript.
 */
export const LOG_SIGNS = [
  { sign: 'no-space', pattern: 'no space left on device' },
  { sign: 'read-only', pattern: 'read-only file system' },
  { sign: 'storage-fault', pattern: 'input/output error' },
  /** etcd is starting as a new member although the cluster already knows it, which means that its data are gone. */
  { sign: 'data-gone', pattern: 'has already been bootstrapped|out of range .lastIndex' },
  { sign: 'removed', pattern: 'permanently removed from the cluster|data-dir used by this member must be removed' },
  { sign: 'other-cluster', pattern: 'cluster ID mismatch' },
  { sign: 'corrupt', pattern: 'crc mismatch|cannot be repaired|read wal error|failed to (read|open) WAL' },
  { sign: 'corrupt', pattern: 'wal: (file not found|max entry|slice bounds)|find database snapshot' },
  { sign: 'corrupt', pattern: 'invalid database|failed to recover v3 backend|page .*already freed' },
  { sign: 'corrupt', pattern: 'assertion failed|unexpected fault address' },
  { sign: 'corrupt', pattern: 'freepages: failed|invalid freelist page|invalid page type|checksum error' },
  { sign: 'address-in-use', pattern: 'address already in use' },
  {
    sign: 'bad-option',
    pattern: 'flag provided but not defined|invalid (boolean )?value .* for |error verifying flags',
  },
  { sign: 'bad-option', pattern: 'failed to verify flags|conflicting environment variable|is not a valid flag' },
  /** The data are intact but incompatible with this version of etcd. */
  {
    sign: 'wrong-version',
    pattern: 'invalid downgrade|cannot be downgraded|custom content in v2store|illegal v2store',
  },
  /** These lines record that a member was added, with its peer URL, or removed. */
  { sign: 'member', pattern: '(added|removed) member' },
  /** The Go runtime aborted the process. The first matching line gives the reason. */
  { sign: 'crash', pattern: 'panic: |fatal error: |runtime/cgo: ' },
  { sign: 'fatal', pattern: '"level":"(error|fatal|panic)"' },
] as const;

export type LogSign = (typeof LOG_SIGNS)[number]['sign'];

/** Matches the line with which etcd begins an orderly shutdown. */
export const SHUTDOWN = 'received ([a-z]+ )?signal[;,] shutting down';

/** Matches log lines that may explain why a member is not participating in the cluster. */
export const COMPLAINT =
  '"level":"(warn|error)"| [WEC] [|] |fail|reject|refus|mismatch|denied|cannot|could not|too many|exceed|no such file|not permitted|command not found';
/** Matches the messages that a member logs whenever it lacks a quorum or a peer, regardless of the cause. */
export const SYMPTOM = [
  'took too long|ReadIndex|read index|publish|buffer is full|retrying of unary|request stats|failed to find member',
  'lost (the )?TCP streaming|closed (an existing )?TCP|use of closed network connection|error"?[: ]"EOF',
  '/health|health check (error|failure)|get (the )?version',
].join('|');
/** Matches the warnings that a sound member logs too. */
export const USUAL_WARNING = 'file permission|single port|cryptographically|deprecated|detect default host';
/** Matches the beginning of a defragmentation, which is no error, but during which a member answers nobody. */
export const DEFRAGMENTATION = 'starting (to )?defragment';
export const HARMLESS = `"level":"(info|debug)"|${USUAL_WARNING}`;

/** Matches the errors with which the kernel refuses the use of a path. */
export const FILE_ERROR =
  'no such file|permission denied|not permitted|read-only|(not|is) a directory|too many levels|file exists|file too large';

/** Matches the lines of a stack trace of Go: the heading of a goroutine, a function, and its place in the source. */
export const STACK_FRAME =
  'goroutine [0-9]+ .*:$|created by |(: | F )[^ ]+[.][^ ]+[(].*[)]$|[.](go|s):[0-9]+( [+]0x.*| fp=.*)?$';
