import type { Module, ObserveModule } from '../core/module.ts';
import { isFields, schemaWithBothNames, withBothNames } from './both-names.ts';
import { moduleFields, resultFields } from './former-names.ts';

/** A built-in module whose result also has the fields that it had in a release. */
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

/** The switch of a custom module under either name. */
export type Guarded<M extends { readonly guarded: boolean }> = Omit<M, 'guarded'> &
  (
    | { readonly guarded: boolean }
    | {
        /** @deprecated Now `guarded`. */
        readonly weighed: boolean;
      }
  );

/** What the file of a custom module exports, with today's names. */
export function currentDefinition(exported: unknown): unknown {
  if (!isFields(exported)) return exported;
  const definition = withBothNames(exported, moduleFields);
  const { onlyLooks } = definition;
  if (typeof onlyLooks !== 'function') return definition;
  return { changes: (params: unknown) => (onlyLooks.call(definition, params) ? 'no' : 'yes'), ...definition };
}
