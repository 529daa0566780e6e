import type { Module } from '../../../core/module.ts';
import type { Loop, Task } from '../../../core/plan.ts';
import type { Located } from '../../syntax/document.ts';
import { fromSchema } from '../../types/schema-types.ts';
import {
  anyList,
  anyMap,
  anything,
  booleanType,
  integerType,
  listOf,
  type Property,
  stringType,
  type Type,
  union,
} from '../../types/types.ts';
import type { Context } from '../context.ts';

const sure = (type: Type): Property => ({ type, optional: false });
const unlisted = (type: Type, optional = false): Property => ({ type, optional, isUnlisted: true });

/** The fields that every result has. */
const statuses: readonly (readonly [string, Property])[] = [
  ['changed', sure(booleanType)],
  ['failed', sure(booleanType)],
  ['skipped', sure(booleanType)],
  ['message', sure(stringType)],
  // `msg` holds the failure message. Some modules use it for something else.
  ['msg', { type: anything, optional: true }],
  ['skip_reason', unlisted(stringType, true)],
];

/**
 * Returns the type of a task's registered result: the module's return values plus the status fields. With a loop, it
 * holds a list of such results.
 */
export function resultType(
  module: Module,
  item: Type | undefined,
  {
    ignoreUnreachable,
    retried,
    hasFailedWhen,
    hasChangedWhen,
    loop,
    poll,
  }: Pick<Task, 'ignoreUnreachable' | 'loop' | 'poll'> &
    Readonly<Record<'retried' | 'hasFailedWhen' | 'hasChangedWhen', boolean>>,
): Type {
  const common = ignoreUnreachable ? [...statuses, ['unreachable', sure(booleanType)] as const] : statuses;
  const own = [
    ...common,
    ...(retried ? [['attempts', sure(integerType)] as const] : []),
    ...(hasFailedWhen ? [['failed_when_result', sure(union(booleanType, stringType))] as const] : []),
    // This field is set only if `changed_when` could not be evaluated.
    ...(hasChangedWhen ? [['changed_when_result', { type: stringType, optional: true }] as const] : []),
  ];
  // A background task returns only its job ID until it finishes.
  const returned = poll ? anyMap : fromSchema(module.returns);
  const result: Type =
    returned.kind === 'map'
      ? { ...returned, properties: new Map([...own, ...returned.properties]) }
      : { kind: 'map', properties: new Map(own), rest: returned };
  if (!item) return result;
  const ofItem = [
    ['item', sure(item)],
    [loop?.variable ?? 'item', sure(item)],
    ['ansible_loop_var', sure(stringType)],
    ...positionFields(loop),
  ] as const;
  const round: Type = { ...result, properties: new Map([...result.properties, ...ofItem]) };
  return {
    kind: 'map',
    properties: new Map([...common, ['results', sure(listOf(round))], ['skipped_reason', unlisted(stringType, true)]]),
  };
}

/** The fields that `index_var` and `extended` add to the result of an item. */
function positionFields(loop: Loop | undefined): ReadonlyMap<string, Property> {
  const fields = new Map<string, Property>();
  if (loop?.indexVariable)
    fields.set(loop.indexVariable, unlisted(integerType)).set('ansible_index_var', unlisted(stringType));
  if (loop?.extended) fields.set('ansible_loop', unlisted(anyMap));
  return fields;
}

const resultOfLoop: Type = {
  kind: 'map',
  properties: new Map([['results', { type: anyList, optional: false }]]),
  rest: anything,
};

/** Declares the `register` variable of an include, which records the file that was included. */
export function registerOf(
  { names }: Context,
  register: Located<string> | undefined,
  loop: Loop | undefined,
): string | undefined {
  if (register) names.set(register.value, loop ? resultOfLoop : anyMap, register.span);
  return register?.value;
}
