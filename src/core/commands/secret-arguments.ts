import { isList, isMap, type Json, mapIn, scalarsIn, type Value } from '../value.ts';

/** The argument specs of a role or of `validate_argument_spec`: the specification of each argument, by name. */
export type ArgumentSpecs = { readonly [name: string]: Json };

/** True if any argument or nested option is a secret. */
export function hasSecretArguments(specs: ArgumentSpecs): boolean {
  return Object.values(specs).some(spec => isSecret(spec) || hasSecretArguments(optionsOf(spec)));
}

/** Collects the strings and numbers from arguments that are marked `no_log`. Unknown values are left out. */
export function secretArguments(
  specs: ArgumentSpecs,
  argument: (name: string) => Value | undefined,
): readonly (string | number)[] {
  return Object.entries(specs).flatMap(([name, spec]) => {
    const value = argument(name);
    if (value === undefined) return [];
    if (isSecret(spec)) return scalarsIn(value);
    const options = optionsOf(spec);
    const maps = (isList(value) ? value : [value]).filter(isMap);
    return maps.flatMap(map => secretArguments(options, option => map[option]));
  });
}

/**
 * True unless the argument's `no_log` is absent or clearly false. It is better to mask too much than to write a secret
 * to the journal.
 */
function isSecret(spec: Json): boolean {
  const noLog = mapIn(spec).no_log ?? false;
  return noLog !== false && !/^(no|false|off|0)$/i.test(String(noLog));
}

const optionsOf = (spec: Json): ArgumentSpecs => mapIn(mapIn(spec).options);
