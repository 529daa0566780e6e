import type { WithFormerNames } from '../../compatibility/modules.ts';
import type { ActModule, ControlModule, ConvergeModule, Module, ObserveModule } from '../../core/module.ts';
import type { Static, TObject, TSchema } from '../../core/schema.ts';

/** A module as it is written, of one of the four kinds. `S` is the state that a converging one finds. */
export type Definition<P extends TObject, R extends TSchema, S> =
  | ObserveModule<P, R>
  | WithFormerNames<ConvergeModule<P, R, S>, Static<P>>
  | WithFormerNames<ActModule<P, R>, Static<P>>
  | ControlModule<P, R>;

/**
 * A module of the user's own: the default export of `modules/NAME.ts` (or .mts, .js, .mjs). The types of its parameters and of
 * its result come from its schemas. It is checked when it is loaded.
 */
export function defineModule<P extends TObject, R extends TSchema, S>(definition: Definition<P, R, S>): Module;
export function defineModule(definition: object): object {
  return definition;
}
