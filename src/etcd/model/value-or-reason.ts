/**
 * The result of a read: its value, or the reason why there is none. Callers must handle the second case, so that
 * "could not be read" never turns into "down", "none" or "passed".
 */
export type ValueOrReason<T> = { readonly value: T } | ReadFailure;

export interface ReadFailure {
  readonly why: string;
  /** Set if the host could not be reached at all. */
  readonly isUnreachable?: true;
  /** Set beside `isUnreachable` if the host has rejected the login, so that it is not off. */
  readonly isLocked?: true;
  /** Set if a file is missing or its contents make no sense, so that another attempt would not help. */
  readonly isDamaged?: true;
  /** Set if one of quorate's time limits expired, or the querying program died. It proves nothing about etcd. */
  readonly isUnmeasured?: true;
  /** Set if nothing accepted a TCP connection. */
  readonly isClosed?: true;
  /** Set if etcdctl itself could not be started, so that the state of etcd is unknown. */
  readonly lacksProgram?: true;
}

/** True if the host is indistinguishable from one that is powered off. */
export const mayBeOff = ({ isUnreachable, isLocked }: ReadFailure): boolean => isUnreachable === true && !isLocked;

/** Such a host may run any etcd, and hold any data. */
export const isUpButUnreadable = (result: ValueOrReason<unknown> | undefined): boolean =>
  result !== undefined && 'why' in result && !mayBeOff(result);

/** Returns the value, or undefined if the read failed. Use it only if no conclusion is drawn from a missing value. */
export function valueIfRead<T>(result: ValueOrReason<T>): T | undefined {
  return 'value' in result ? result.value : undefined;
}
