import type { HalfDone } from './half-done.ts';

/** A playbook run that made changes but did not finish. */
export interface UnfinishedRun {
  readonly run: string;
  readonly playbook: string;
  /** The nodes named in the run's inputs. Half-finished changes on them are attributed to this run. */
  readonly nodes: readonly string[];
  /** True if `quorate undo` can take its changes back. */
  readonly canUndo?: true | undefined;
  /** Set if this version can neither resume nor undo the run: the version that can. */
  readonly needsVersion?: string | undefined;
  /** The inputs that say what the run is for, as `-e` takes them. */
  readonly inputs?: ReadonlyMap<string, string>;
  /** The values of `-e` that a resume or an undo needs, with dots in the place of each value. */
  readonly placeholders?: readonly string[] | undefined;
  /** True if the run was given more than `inputs`, so that these are not enough to repeat it. */
  readonly hasOtherOptions?: boolean;
  /** Set if the user declined to continue, or if the last resume ended with this outcome and made no progress. */
  readonly setback?: 'declined' | 'unreachable' | 'failed' | undefined;
  /** The steps that take its changes back, in order. */
  readonly wayBack?: readonly HalfDone[];
  /** The removals and wipes that a resume would still make, as in "remove node003". */
  readonly losses?: string | undefined;
  /** True if a restore has begun to put the new data in place. */
  readonly hasReplacedData?: boolean;
}
