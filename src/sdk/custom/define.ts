import type { ActModule, ControlModule, ConvergeModule, Module, ObserveModule } from '../../core/module.ts';
import type { TObject, TSchema } from '../../core/schema.ts';

/** The definition of a module of any of the four kinds. `S` is the state that a converge module observes. */
export type Definition<P extends TObject, R extends TSchema, S> =
  ObserveModule<P, R> | ConvergeModule<P, R, S> | ActModule<P, R> | ControlModule<P, R>;

/**
 * Defines a custom module, as the default export of `modules/NAME.ts` (or .mts, .js, .mjs). Its parameter and result
 * types are inferred from its schemas. It is validated when it is loaded.
 */
export function defineModule<P extends TObject, R extends TSchema, S>(definition: Definition<P, R, S>): Module;
export function defineModule(definition: object): object {
  return definition;
}
