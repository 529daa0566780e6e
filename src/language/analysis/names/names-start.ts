import type { Span } from '../../../core/source.ts';
import type { PlacedLayer } from './layers.ts';
import type { Results } from './task-results.ts';

/** The initial state of name resolution for a play. */
export interface NamesStart {
  /** The variables that the whole play sees: play vars, params and inventory vars. */
  readonly outer: readonly PlacedLayer[];
  /** The registered results and facts of earlier plays. */
  readonly results: Results;
  /** The source location of every register in the play. */
  readonly registers: ReadonlyMap<string, Span>;
  /** Collects the name of every variable that is used. */
  readonly used: Set<string>;
  /** True for a tasks file analyzed alone, since the including playbook may define any name. */
  readonly isOpen: boolean;
  /** True if the playbook declares its params, so that every other name must be defined in it. */
  readonly isStrict?: boolean;
  /** The names of the params of this play and of the earlier ones. */
  readonly declaredParams?: ReadonlySet<string>;
  /** The values of `-e` in a playbook that declares no params. */
  readonly extraVars?: Readonly<Record<string, unknown>> | undefined;
}
