import type { Module } from './module.ts';
import { convertParameters } from './parameters/convert.ts';
import { patternFault } from './parameters/pattern-fault.ts';
import type { SchemaError, Validate } from './parameters/schema-error.ts';

export type { SchemaError, Validate };

/**
 * The validators of the built-in schemas, generated ahead because compiling them would take longer than a whole lint.
 */
export interface Validators {
  /**
   * The validator of a module's parameters. Throws if the module is not built in (or the generated files are stale).
   */
  module(name: string): Validate;
  readonly inventory: Validate;
}

/**
 * Returns the parameter validator of a built-in or custom module. The validator first converts the parameters in place
 * to the types of the schema.
 */
export function paramsValidator(
  module: Pick<Module, 'name' | 'params' | 'checkParams'>,
  builtIn: Validators,
): Validate {
  const validate = module.checkParams ?? builtIn.module(module.name);
  return value => {
    convertParameters(module, value);
    return validate(value).map(error => rewordPatternError(error, value));
  };
}

/** Rewords a pattern error, because the validator's own message quotes the regular expression. */
function rewordPatternError(error: SchemaError, root: unknown): SchemaError {
  if (error.keyword !== 'pattern') return error;
  const text = error.path.reduce((outer, key): unknown => Reflect.get(Object(outer), key), root);
  return { ...error, message: patternFault(String(error.params.pattern), String(text)) };
}
