// Reduces an event to the part that outlasts its run. The marks in the schemas of the events decide what that is.

import { isShippedStep, type StampedEnd, type StampedEvent } from '../../../core/event.ts';
import { events } from '../../../core/events/events.ts';
import { LASTS, object } from '../../../core/events/shapes.ts';
import { isMap, isRecord, type Json, type JsonMap, mapIn } from '../../../core/value.ts';
import { withShortOutput } from '../long-output.ts';
import type { LastingItems } from './lasting-items.ts';

/** Stands for a text that an event must have, and that does not last. */
export const NOT_LASTING = '(not kept)';

export const STATUS_FIELDS: ReadonlySet<string> = new Set(['changed', 'failed', 'skipped', 'unreachable', 'rc']);

export const statusFieldsOf = <T>(result: Readonly<Record<string, T>>): Record<string, T> =>
  Object.fromEntries(Object.entries(result).filter(([name]) => STATUS_FIELDS.has(name)));

/** The report lists the snapshots that a run has taken or checked, and `quorate snapshots` their last checks. */
export const isAboutSnapshots = (module: string): boolean =>
  module.startsWith('etcd_snapshot') || module === 'etcd_test_restore';

/** The part of a JSON Schema that is needed here. */
type Shape = Readonly<Record<string, unknown>>;

const SHAPES: ReadonlyMap<string, Shape> = new Map(
  Object.entries(events).map(([type, fields]) => [type, { ...object(fields) }]),
);

/** The result is still a valid event: a required field that does not last is left empty. */
export function lastingEvent(event: StampedEvent, items: LastingItems): StampedEvent {
  const { type, sequence, atMs, ...fields } = event;
  const keepsOutput = hasLastingOutput(event);
  const kept = lastingFields(fields, SHAPES.get(type) ?? {}, keepsOutput);
  const result = event.type === 'ended' ? { result: lastingResult(event, keepsOutput) } : {};
  return { type, ...items.renamedIn(kept), ...result, sequence, atMs } as StampedEvent;
}

function hasLastingOutput(event: StampedEvent): boolean {
  if (!('where' in event) || isOfProcedure(event)) return true;
  const isHandled = event.type === 'ended' && (event.status === 'ignored' || event.status === 'rescued');
  return event.type === 'ended' && event.error !== undefined && !isHandled;
}

const isOfProcedure = ({ where }: Pick<StampedEnd, 'where'>): boolean =>
  isShippedStep(where) || isAboutSnapshots(where.module);

function lastingResult(event: StampedEnd, keepsOutput: boolean): Json {
  const { where, result, facts } = event;
  if (!isMap(result)) return keepsOutput ? result : {};
  if (facts || !keepsOutput) return statusFieldsOf(result);
  if (isOfProcedure(event)) return result;
  // The result of a whole loop has its items, and also the output of those that have succeeded.
  const isWholeLoop = Array.isArray(result.results) && where.item === undefined;
  return isWholeLoop ? statusFieldsOf(result) : withShortOutput(event).result;
}

function lastingFields(fields: object, { properties, required }: Shape, keepsOutput: boolean): object {
  const kept: Record<string, unknown> = {};
  for (const [name, value] of Object.entries(fields)) {
    const shape = isRecord(properties) ? mapIn(properties[name]) : {};
    if (lasts(shape, keepsOutput))
      kept[name] = shape[LASTS] === 'fields' ? lastingPart(value, shape, keepsOutput) : value;
    else if (Array.isArray(required) && required.includes(name)) kept[name] = emptyValueOf(shape);
  }
  return kept;
}

function lastingPart(value: unknown, shape: Shape, keepsOutput: boolean): unknown {
  const { items, properties } = shape;
  if (Array.isArray(value) && isRecord(items)) return value.map(item => lastingPart(item, items, keepsOutput));
  return isRecord(value) && properties ? lastingFields(value, shape, keepsOutput) : value;
}

function lasts({ [LASTS]: mark, type, enum: choices }: JsonMap, keepsOutput: boolean): boolean {
  if (mark !== undefined) return mark !== 'output' || keepsOutput;
  return choices !== undefined || type === 'boolean' || type === 'integer' || type === 'number';
}

function emptyValueOf({ type }: JsonMap): Json {
  if (type === 'string') return NOT_LASTING;
  return type === 'array' ? [] : {};
}
