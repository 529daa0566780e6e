import type { Level } from '../../../core/precedence.ts';
import type { magicNames } from '../../syntax/identifiers.ts';
import type { TypedTemplate } from '../../templates/template.ts';
import {
  alternatives,
  anyMap,
  anything,
  booleanType,
  listOf,
  mapOf,
  recordOf,
  stringType,
  type Type,
} from '../../types/types.ts';

/** A variable's definition: either a type, or a template whose type is inferred at each use. */
export type VariableDefinition = Type | TypedTemplate;
export type Layer = ReadonlyMap<string, VariableDefinition>;

/** The variables from one source, with their precedence level. */
export interface PlacedLayer {
  readonly level: Level;
  readonly names: Layer;
  /** The enclosing layers, if this layer's values are defined inside a play. */
  readonly outer?: readonly PlacedLayer[];
  /** Set if the layer holds loop variables. */
  readonly loop?: { readonly variable: string; readonly list: TypedTemplate } | undefined;
}

/** The variables visible at a step, and the conditions under which it runs. */
export interface StepScope {
  readonly layers: readonly PlacedLayer[];
  readonly when: readonly TypedTemplate[];
}

/** The types of the names that every task sees. */
const magicTypes: Readonly<Record<(typeof magicNames)[number], Type>> = {
  inventory_hostname: stringType,
  groups: mapOf(listOf(stringType)),
  group_names: listOf(stringType),
  play_hosts: listOf(stringType),
  hostvars: mapOf({
    kind: 'map',
    properties: new Map([['quorate_address', { type: stringType, optional: false }]]),
    rest: anything,
  }),
  check_mode: booleanType,
  repeated_run: booleanType,
  allowed_risks: listOf(stringType),
  omit: anything,
};
export const typesOfMagicNames: ReadonlyMap<string, Type> = new Map(Object.entries(magicTypes));

/** The extra variables available in a `rescue`. */
export const rescueNames: Layer = new Map<string, VariableDefinition>([
  ['ansible_failed_task', recordOf({ name: stringType, action: stringType })],
  ['ansible_failed_result', anyMap],
]);

/** Widens an empty role default to `any`, since it reveals nothing about the values that override it. */
export function typeOfDefault(type: Type): Type {
  const isEmpty =
    type.kind === 'null' ||
    (type.kind === 'map' && type.properties.size === 0 && type.rest === undefined) ||
    (type.kind === 'list' && alternatives(type.items).length === 0) ||
    (type.kind === 'string' && type.values?.join('') === '');
  return isEmpty ? anything : type;
}
