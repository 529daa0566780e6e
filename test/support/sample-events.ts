import type { RunEvent } from '../../src/core/event.ts';
import { events } from '../../src/core/events/events.ts';

interface Schema {
  readonly [keyword: string]: unknown;
}
const isRecord = (value: unknown): value is Schema => typeof value === 'object' && value !== null;

/** Keys as users and modules have them, some of which events have too. */
const KEYS = [
  'code',
  'role',
  'status',
  'name',
  'state',
  'type',
  'kind',
  'change',
  'effect',
  'health',
  'outcome',
  'how',
];

/** One event of each type, with all fields that its schema has; `data` is each text that is not a word of the program's own. */
export function sampleEvents(data: string): readonly RunEvent[] {
  return Object.entries(events).map(([type, properties]) => {
    return { type, ...sampleMap(properties, data) } as RunEvent;
  });
}

const sampleMap = (properties: object, data: string): object =>
  Object.fromEntries(Object.entries(properties).map(([name, schema]) => [name, sample(schema, data)]));

function sample(schema: unknown, data: string): unknown {
  if (!isRecord(schema)) throw new Error('no schema');
  if (schema.const !== undefined) return schema.const;
  if (Array.isArray(schema.enum)) return schema.enum[0];
  if ('x-quorate-own' in schema) return 'p0.t1';
  if (isRecord(schema.patternProperties)) {
    const [inner] = Object.values(schema.patternProperties);
    return Object.fromEntries([...KEYS, data].map(key => [key, sample(inner, data)]));
  }
  switch (schema.type) {
    case 'string':
      return data;
    case 'integer':
    case 'number':
      return 1;
    case 'boolean':
      return false;
    case 'array':
      return [sample(schema.items, data)];
    case 'object':
      return sampleMap(isRecord(schema.properties) ? schema.properties : {}, data);
    default:
      return { ...Object.fromEntries(KEYS.map(key => [key, data])), [data]: [data, { [data]: data }] };
  }
}

/** Every text of an event that its schema doesn't call a word of the program's own, keys of data included. */
export function dataIn(event: RunEvent): readonly string[] {
  const { type, ...fields } = event;
  return textsIn(fields, { properties: events[type] });
}

function textsIn(value: unknown, schema: unknown): readonly string[] {
  const shape = isRecord(schema) ? schema : {};
  if (typeof value === 'string') {
    const isOwn =
      'x-quorate-own' in shape || value === shape.const || (Array.isArray(shape.enum) && shape.enum.includes(value));
    return isOwn ? [] : [value];
  }
  if (typeof value === 'number') return shape.type === undefined ? [String(value)] : [];
  if (Array.isArray(value)) return value.flatMap(item => textsIn(item, shape.items));
  if (typeof value !== 'object' || value === null) return [];
  const properties = isRecord(shape.properties) ? shape.properties : {};
  const [byName] = isRecord(shape.patternProperties) ? Object.values(shape.patternProperties) : [];
  return Object.entries(value).flatMap(([key, inner]) =>
    Object.hasOwn(properties, key) ? textsIn(inner, properties[key]) : [key, ...textsIn(inner, byName)],
  );
}
