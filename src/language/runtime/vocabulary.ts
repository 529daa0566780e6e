import { Unknown, unknownIn } from '../../core/value.ts';
import { boundValues } from './bind.ts';
import { type BoundArguments, Call, type CallContext, type Vocabulary } from './call.ts';
import { filters } from './filters/all.ts';
import { functions } from './functions.ts';
import { lookupFunctions } from './lookups/lookup-functions.ts';
import { methods } from './methods/all.ts';
import { ListWithGaps, Missing, requireDefined, type Slot } from './missing.ts';
import { pluginFilter, pluginTest } from './plugins.ts';
import { type FilterSpec, type FunctionSpec, type MethodSpec, plainName, type TestSpec } from './signature.ts';
import { tests } from './tests/all.ts';

interface Named {
  readonly name: string;
  readonly aliases?: readonly string[];
}

function byName<S extends Named>(specs: readonly S[]): ReadonlyMap<string, S> {
  return new Map(specs.flatMap(spec => [spec.name, ...(spec.aliases ?? [])].map(name => [name, spec] as const)));
}

export const filtersByName: ReadonlyMap<string, FilterSpec> = byName(filters);
export const testsByName: ReadonlyMap<string, TestSpec> = byName(tests);
export const methodsByName: ReadonlyMap<string, MethodSpec> = byName(methods);

export const functionsByName: ReadonlyMap<string, FunctionSpec> = byName([...functions, ...lookupFunctions]);

export const filterNamed = (name: string): FilterSpec | undefined => filtersByName.get(plainName(name));
export const testNamed = (name: string): TestSpec | undefined => testsByName.get(plainName(name));

/** Returns the first unknown value in a call's input and arguments that the filter or test cannot handle. */
function unknownAmong(spec: FilterSpec | TestSpec, slot: Slot, args: BoundArguments): Unknown | undefined {
  const see = (value: Slot): Unknown | undefined => {
    if (value instanceof Missing) return undefined;
    if (!spec.takesUnknownParts) return unknownIn(value);
    return value instanceof Unknown ? value : undefined;
  };
  const input = see(slot);
  if (input || spec.lazy) return input;
  for (const parameter of spec.parameters) {
    if (parameter.takes) continue;
    const unknown = see(requireDefined(args.get(parameter.name) ?? null));
    if (unknown) return unknown;
  }
  for (const value of [...args.rest(), ...args.named().values()]) {
    const unknown = see(value);
    if (unknown) return unknown;
  }
  return undefined;
}

/** Returns Unknown if the call needs the local machine and has no access to it, as in lint. */
function withoutMachine({ usesMachine }: FilterSpec | TestSpec, call: Call): Unknown | undefined {
  return usesMachine && !call.context.scope.machine && usesMachine(call) ? new Unknown('the run') : undefined;
}

/** Applies a filter. Throws `OperandError`, or a `Failure` if the input or an argument is undefined. */
export function applyFilter(spec: FilterSpec, slot: Slot, args: BoundArguments, context: CallContext): Slot {
  if (!spec.takesUndefined && !(spec.takesGaps && slot instanceof ListWithGaps)) requireDefined(slot);
  const call = new Call(spec.name, slot, args, context, vocabulary);
  return unknownAmong(spec, slot, args) ?? withoutMachine(spec, call) ?? spec.apply(call);
}

/** Evaluates a test. Throws `OperandError`, or a `Failure` if the input or an argument is undefined. */
export function applyTest(spec: TestSpec, slot: Slot, args: BoundArguments, context: CallContext): boolean | Unknown {
  if (!spec.takesUndefined) requireDefined(slot);
  const call = new Call(spec.name, slot, args, context, vocabulary);
  return unknownAmong(spec, slot, args) ?? withoutMachine(spec, call) ?? spec.holds(call);
}

export const vocabulary: Vocabulary = {
  has: (kind, name) => (kind === 'filter' ? filterNamed(name) : testNamed(name)) !== undefined,
  filter(name, input, positional, named, context) {
    const spec = filterNamed(name) ?? pluginFilter(name);
    return applyFilter(spec, input, boundValues(name, spec.parameters, positional, named), context);
  },
  test(name, input, positional, named, context) {
    const spec = testNamed(name) ?? pluginTest(name);
    return applyTest(spec, input, boundValues(name, spec.parameters, positional, named), context);
  },
};
