// The stage of `quorate test`, with what only quorate's own tests need: `status`, its advice, and more checks.
import type { FindingKind } from '../../../src/diagnosis/finding.ts';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import type { Stage as BasicStage, RunOutcome } from '../../../src/stage/stage.ts';

/** The outcome of the client's writes. */
export interface WriteOutcome {
  readonly acknowledged: number;
  /** The number of acknowledged writes that are missing on a voter. */
  readonly lost: number;
  readonly hashesEqual: boolean;
  /** The longest pause between writes. It is absent for the in-memory cluster, in which elections take no time. */
  readonly longestGapMs?: number | undefined;
}

/** The nodes on which the platform runs etcd. Only BCM lists the learners' nodes separately. */
export interface ConfiguredNodes {
  readonly members: readonly string[];
  readonly learners: readonly string[];
}

export interface Stage extends BasicStage {
  /**
   * The findings to ignore, because they are caused by the test machine or a newly created cluster rather than by a
   * fault.
   */
  readonly noise: readonly FindingKind[];
  status(): Promise<StatusReport>;
  /** Types a command that `status` has printed. */
  type(command: string): Promise<RunOutcome>;
  configured(): Promise<ConfiguredNodes>;
  /** Returns the arguments and environment of the etcd process on a node. */
  launchOf(node: string): Promise<string>;
  /**
   * Runs the key comparison suggested in the advice, and throws unless it reveals the corrupted value. It needs a
   * shell.
   */
  compareData?(advice: string): Promise<void>;
  /** Stops the client, and looks for its writes on all voters. */
  checkWrites(): Promise<WriteOutcome>;
}
