/** Something a task has proved and guards rely on later: a verified snapshot. */
export interface SnapshotEvidence {
  readonly kind: 'snapshot';
  readonly takenAtMs: number;
  /** When a task completed or reused the snapshot. Its age counts from this time, or else from `takenAtMs`. */
  readonly confirmedAtMs?: number | undefined;
  readonly path: string;
  /**
   * The members when the snapshot was taken, as sorted `id:role` pairs. It is used to detect later membership changes.
   */
  readonly membership: string;
  /**
   * Only in check mode, for evidence that the real run would have: the length of `probe.assumed` at that time. Then
   * `path` and `membership` are empty, and the evidence is outdated once a later membership change is assumed.
   */
  readonly assumedAfter?: number;
}

/** A snapshot that is only assumed does not age, because the real run takes it at its own pace. */
export function ageOfSnapshot({ takenAtMs, confirmedAtMs, assumedAfter }: SnapshotEvidence, nowMs: number): number {
  return assumedAfter === undefined ? nowMs - (confirmedAtMs ?? takenAtMs) : 0;
}
