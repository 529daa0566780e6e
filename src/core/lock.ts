import type { ClusterAccess } from './guard.ts';
import type { Host } from './host.ts';

/** The details that a run stores about itself while it holds a cluster's membership lock. */
export interface LockHolder {
  readonly run: string;
  /** User and host: `root on headnode`. */
  readonly who: string;
  readonly sinceMs: number;
  /** Identifies the process, so that others on the same host can detect that it is dead. */
  readonly process: string;
}

/** Matches a single line without control or bidi characters, which is safe to show to users. */
const PRINTABLE = /^[^\p{C}\p{Zl}\p{Zp}]{0,300}$/u;
const EARLIEST_MS = Date.UTC(2020, 0);
const LATEST_MS = Date.UTC(2100, 0);

/** Validates the stored holder of a lock, which anybody may have written. Undefined if quorate did not write it. */
export function storedHolder(stored: { readonly [field: string]: unknown }): LockHolder | undefined {
  const { run, who, sinceMs, process } = stored;
  if (typeof run !== 'string' || !/^[\w.-]{1,200}$/.test(run)) return undefined;
  if (typeof who !== 'string' || !PRINTABLE.test(who)) return undefined;
  if (typeof process !== 'string' || !PRINTABLE.test(process)) return undefined;
  if (typeof sinceMs !== 'number' || !(sinceMs >= EARLIEST_MS && sinceMs < LATEST_MS)) return undefined;
  return { run, who, sinceMs, process };
}

/** Ensures that only one run at a time changes a cluster's membership. */
export interface MembershipLock {
  /**
   * Takes the lock and renews it until it is released. Throws Failure `locked` if another run holds it, and the errors
   * of reading a cluster (`no-quorum` if etcd cannot store the lock).
   */
  take(host: Host, access: ClusterAccess): Promise<HeldLock>;
  /**
   * Releases the lock of an earlier, killed process of this run. It never throws, because a lock that cannot be
   * released expires anyway.
   */
  free(host: Host, access: ClusterAccess): Promise<void>;
  /** True if the cluster was read and nobody holds its lock. */
  isFree?(host: Host, access: ClusterAccess): Promise<boolean>;
}

export interface HeldLock {
  /** Anything unusual about how the lock is stored; undefined otherwise. */
  readonly note?: string | undefined;
  /**
   * Checks that this run still holds the lock, and takes it again if it has expired and nobody else holds it. Throws as
   * `take` does.
   */
  confirm(): Promise<void>;
  /** Releases the lock. It never throws: if etcd cannot be reached, the lock expires. */
  release(): Promise<void>;
}
