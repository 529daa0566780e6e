import { orUndefined } from './or-undefined.ts';
import type { Json } from './value.ts';

export type JsonMap = { readonly [key: string]: Json };

/** Returns undefined if the text is not JSON. */
export const parseJson = (text: string): Json | undefined => orUndefined(() => JSON.parse(text));

/** True for an object that is not a list. */
export function isRecord(value: Json | undefined): value is JsonMap;
export function isRecord(value: unknown): value is Readonly<Record<string, unknown>>;
export function isRecord(value: unknown): boolean {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns the value if it is a map, and otherwise an empty map. */
export const mapIn = (value: unknown): JsonMap => (isRecord(value) ? (value as JsonMap) : {});
