/** Something a task has proved and guards rely on later: a verified snapshot. */
export interface SnapshotEvidence {
  readonly kind: 'snapshot';
  readonly takenAtMs: number;
  /** The age of the snapshot counts from this time. If it is absent, it counts from `takenAtMs`. */
  readonly completedAtMs?: number | undefined;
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
export function ageOfSnapshot({ takenAtMs, completedAtMs, assumedAfter }: SnapshotEvidence, nowMs: number): number {
  return assumedAfter === undefined ? nowMs - (completedAtMs ?? takenAtMs) : 0;
}
