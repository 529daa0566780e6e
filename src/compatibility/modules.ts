import type { Risk } from '../core/guard.ts';
import type { Module, ObserveModule } from '../core/module.ts';
import type { Json } from '../core/value.ts';
import { isFields, schemaWithBothNames, withBothNames } from './both-names.ts';
import { moduleFields, resultFields } from './former-names.ts';

/** Wraps a built-in module so that its result also has the field names of earlier releases. */
export function withFormerResults(module: Module): Module {
  const renames = resultFields.get(module.name);
  if (renames === undefined || module.kind !== 'observe') return module;
  const extended: ObserveModule = {
    ...module,
    returns: schemaWithBothNames(module.returns, renames, true),
    observe: async (probe, params) => {
      const result = await module.observe(probe, params);
      return isFields(result) ? withBothNames(result, renames) : result;
    },
  };
  return extended;
}

/** The definition of a custom module that changes something, with today's names or the former ones. */
export type WithFormerNames<M extends { readonly guarded: boolean }, Params> = Omit<M, 'guarded'> & {
  /** @deprecated Now `expectedRisks`. */
  foretells?(params: Readonly<Record<string, Json>>): readonly Risk[];
  /** @deprecated Now `changes`. */
  onlyLooks?(params: Params): boolean;
} & (
    | {
        /** @deprecated Now `guarded`. */
        readonly weighed: boolean;
      }
    | { readonly guarded: boolean }
  );

/** Converts the export of a custom module's file to the current field names. */
export function currentDefinition(exported: unknown): unknown {
  if (!isFields(exported)) return exported;
  const definition = withBothNames(exported, moduleFields);
  const { onlyLooks } = definition;
  if (typeof onlyLooks !== 'function') return definition;
  return { changes: (params: unknown) => (onlyLooks.call(definition, params) ? 'no' : 'yes'), ...definition };
}
