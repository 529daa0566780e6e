import type { RunEvent, Where } from '../../../core/event.ts';
import { events } from '../../../core/events/events.ts';
import { isRecord } from '../../../core/value.ts';
import type { Mask } from './mask.ts';

/**
 * Masks the secrets in an event. Values that the event schema defines as enums are kept, because views switch on them.
 * All other values, including fields that are not in the schema, may contain external data.
 */
export function maskEvent(event: RunEvent, mask: Mask): RunEvent {
  if (mask.isEmpty) return event;
  const { type, ...fields } = event;
  // The type stays the same, so the result is an event of the same type.
  return { type, ...maskFields(fields, { properties: events[type] }, mask) } as RunEvent;
}

/** Masks a `Where`, except for the IDs that quorate assigns. */
export function maskWhere({ task, module, ...rest }: Where, masked: <T>(value: T) => T): Where {
  return { task, module, ...masked(rest) };
}

/** The part of a JSON Schema that is needed here. */
type Shape = Readonly<Record<string, unknown>>;

function maskFields(fields: object, { properties }: Shape, mask: Mask): object {
  const known = isRecord(properties) ? properties : {};
  return Object.fromEntries(
    Object.entries(fields).map(([name, value]) => {
      const shape = Object.hasOwn(known, name) ? known[name] : undefined;
      return isRecord(shape) ? [name, masked(value, shape, mask)] : [mask.text(name), mask.apply(value)];
    }),
  );
}

function masked(value: unknown, shape: Shape, mask: Mask): unknown {
  if (isExemptFromMasking(value, shape)) return value;
  if (Array.isArray(value) && isRecord(shape.items)) {
    const { items } = shape;
    return value.map(item => masked(item, items, mask));
  }
  if (isRecord(value)) {
    const [byName] = isRecord(shape.patternProperties) ? Object.values(shape.patternProperties) : [];
    if (isRecord(byName)) return maskNamed(value, byName, mask);
    if (isRecord(shape.properties)) return maskFields(value, shape, mask);
  }
  return mask.apply(value);
}

/** Masks a map's keys and values. Keys that collide after masking, such as host names, get a number. */
function maskNamed(map: object, shape: Shape, mask: Mask): object {
  const result: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(map)) {
    const hidden = mask.text(name);
    const key = Object.hasOwn(result, hidden) ? `${hidden} ${Object.keys(result).length + 1}` : hidden;
    result[key] = masked(value, shape, mask);
  }
  return result;
}

function isExemptFromMasking(value: unknown, shape: Shape): boolean {
  if (typeof value === 'number') return shape.type === 'number' || shape.type === 'integer';
  if (typeof value !== 'string') return false;
  if ('x-quorate-own' in shape || value === shape.const) return true;
  return Array.isArray(shape.enum) && shape.enum.includes(value);
}
