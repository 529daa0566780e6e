/** The progress of a kill campaign, which is saved between invocations. */
export interface KillProgress {
  /** Boundaries at which a run was killed already, by scenario. */
  readonly covered: Record<string, readonly string[]>;
  kills: number;
  chains: number;
  /** Runs that were resumed after the cluster had changed. */
  disturbed: number;
  failures: string[];
  longestGapMs: number;
  /** The simulated kills, by scenario. */
  readonly simulated: Record<
    string,
    {
      readonly kills: number;
      readonly boundaries: number;
      readonly states: number;
      readonly asks: number;
      readonly undecided: number;
    }
  >;
}

export const nothing = (): KillProgress => ({
  covered: {},
  kills: 0,
  chains: 0,
  disturbed: 0,
  failures: [],
  longestGapMs: 0,
  simulated: {},
});
