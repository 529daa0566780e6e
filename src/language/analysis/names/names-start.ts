import type { Span } from '../../../core/source.ts';
import type { PlacedLayer } from './layers.ts';
import type { Results } from './task-results.ts';

/** What a play begins with. */
export interface NamesStart {
  /** What all of it sees: play vars, params, the inventory's vars. */
  readonly outer: readonly PlacedLayer[];
  /** Registers and facts of earlier plays. */
  readonly results: Results;
  /** All registers of the play, where they stand. */
  readonly registers: ReadonlyMap<string, Span>;
  /** Filled with every name that is used. */
  readonly used: Set<string>;
  /** True for a tasks file that is read by itself: any name may come from who includes it. */
  readonly isOpen: boolean;
  /** True if the playbook declares its params, so that every other name must be defined in it. */
  readonly isStrict?: boolean;
  /** The values of `-e` in a playbook that declares no params. */
  readonly extraVars?: Readonly<Record<string, unknown>> | undefined;
}
