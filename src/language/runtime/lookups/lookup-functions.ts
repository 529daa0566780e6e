import type { Hint } from '../../../core/diagnostic.ts';
import { Unknown, type Value, type ValueMap } from '../../../core/value.ts';
import { certainCorrection, nearMiss } from '../../hints/did-you-mean.ts';
import { anyList, anything, booleanType, oneOf, stringType } from '../../types/types.ts';
import { boundValues } from '../bind.ts';
import { Call } from '../call.ts';
import { Missing, requireDefined, type Slot } from '../missing.ts';
import { pluginLookup } from '../plugins.ts';
import { type FunctionSpec, type ParameterSpec, plainName } from '../signature.ts';
import { truthy } from '../text.ts';
import { lookups } from './all.ts';
import type { LookupSpec } from './lookup.ts';

export function lookupNamed(name: string): LookupSpec | undefined {
  const plain = plainName(name);
  return lookups.find(lookup => lookup.name === plain || lookup.aliases?.includes(plain));
}

/** Builds the hint for an unknown lookup. */
export function lookupHint(name: string): Hint {
  const names = lookups.map(lookup => lookup.name);
  return nearMiss(plainName(name), names) ?? `there are ${names.join(', ')}`;
}

/** The options that every lookup accepts. */
const common: readonly ParameterSpec[] = [
  { name: 'default', type: anything, optional: true, byNameOnly: true },
  { name: 'errors', type: oneOf('strict', 'warn', 'ignore'), default: 'strict', byNameOnly: true },
  { name: 'wantlist', type: booleanType, default: false, byNameOnly: true },
];

export function lookupParameters(lookup: LookupSpec): readonly ParameterSpec[] {
  const takes = lookup.takesAnyOption ? 'rest-named' : 'rest';
  return [...common, ...(lookup.options ?? []), { name: 'terms', type: anything, takes }];
}

/** True for an unknown option that is ignored, as in Ansible. A likely typo of a known option is not ignored. */
export function isIgnoredOption(lookup: LookupSpec, option: string): boolean {
  const names = lookupParameters(lookup).map(({ name }) => name);
  return !lookup.takesAnyOption && !names.includes(option) && certainCorrection(option, names) === undefined;
}

/** Runs the lookup that a call names, and returns its results for the call's terms. */
function found(call: Call, nothing: readonly Slot[] = []): readonly Slot[] | ValueMap | Unknown {
  const name = call.textArgument('plugin');
  const lookup = lookupNamed(name) ?? pluginLookup(name);
  const terms = call.rest();
  const unknown = [...terms, ...call.named().values()].find(value => value instanceof Unknown);
  if (unknown) return unknown;
  if (lookup.usesMachine && !call.context.scope.machine) return new Unknown('the run');
  const options = new Map([...call.named()].filter(([option]) => !isIgnoredOption(lookup, option)));
  const args = boundValues(lookup.name, lookupParameters(lookup), terms, options);
  const inner = new Call(lookup.name, null, args, call.context, call.vocabulary);
  const fallback = inner.given('default');
  const slots = withErrors(inner, () => lookup.find(inner), nothing);
  return fallback === undefined || !isSlots(slots)
    ? slots
    : slots.map(slot => (slot instanceof Missing ? fallback : slot));
}

/** Implements `errors='ignore'`: a failed lookup yields an empty list, or null if no list is wanted. */
function withErrors(
  call: Call,
  find: () => readonly Slot[] | ValueMap,
  nothing: readonly Slot[],
): readonly Slot[] | ValueMap {
  if (call.textArgument('errors') === 'strict') return find();
  try {
    const slots = find();
    return isSlots(slots) ? slots.map(requireDefined) : slots;
  } catch {
    return nothing;
  }
}

const isSlots = (found: readonly Slot[] | ValueMap): found is readonly Slot[] => Array.isArray(found);

/** Unwraps a single result and joins several strings with commas, as Ansible does. */
function asOne(slots: readonly Slot[]): Slot {
  const [first, ...others] = slots;
  if (others.length === 0) return first === undefined ? [] : first;
  const values = slots.map(requireDefined);
  return values.every(value => typeof value === 'string') ? values.join(',') : values;
}

const parameters: readonly ParameterSpec[] = [
  { name: 'plugin', type: stringType },
  { name: 'terms', type: anything, takes: 'rest-named' },
];

const wantsList = (call: Call): Value => call.named().get('wantlist') ?? false;

/** The functions that call a lookup. */
export const lookupFunctions: readonly FunctionSpec[] = [
  {
    name: 'lookup',
    summary:
      'The result of a lookup: a value, strings joined by commas, or a list. It is always a list with `wantlist=true`.',
    examples: [
      { expression: "lookup('env', 'NOT_SET_ANYWHERE', default='x')", value: 'x' },
      { expression: "lookup('vars', 'not_set_anywhere') | default(1)", value: 1 },
      { expression: "lookup('file', 'not/there.pub', default='')", value: '' },
    ],
    parameters,
    returns: () => anything,
    apply: call => {
      const isList = truthy(wantsList(call));
      const slots = found(call, isList ? [] : [null]);
      if (slots instanceof Unknown) return slots;
      // Ansible treats a map as a list here, and so joins its keys.
      if (!isSlots(slots)) return isList ? slots : Object.keys(slots).join(',');
      if (isList) return slots.map(requireDefined);
      return slots.length === 0 && lookupNamed(call.textArgument('plugin'))?.returnsLines ? '' : asOne(slots);
    },
  },
  {
    name: 'query',
    aliases: ['q'],
    summary: 'The same as a list.',
    examples: [{ expression: "query('items', [1, 2], 3)", value: [1, 2, 3] }],
    parameters,
    returns: () => anyList,
    apply: call => {
      const slots = found(call);
      return slots instanceof Unknown || !isSlots(slots) ? slots : slots.map(requireDefined);
    },
  },
];
