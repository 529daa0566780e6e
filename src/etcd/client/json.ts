import { type Json, parseJson } from '../../core/value.ts';

/**
 * Parses etcdctl's JSON, with IDs as hex strings, or returns undefined if it is invalid. IDs are uint64 decimals that
 * JSON.parse would round (949b2374dd5ed658 becomes 949b2374dd5ed800), so they are quoted first. User keys and values
 * cannot be mistaken for these fields, because etcdctl prints them in base64.
 */
export function parseEtcdJson(text: string): Json | undefined {
  const quoted = text.replace(
    /"(ID|id|memberID|member_id|cluster_id|leader|lease)"(\s*:\s*)(\d{1,20})(?!\d)/g,
    (_, field: string, colon: string, id: string) => `"${field}"${colon}"${BigInt(id).toString(16)}"`,
  );
  return parseJson(quoted);
}

// etcdctl omits fields that are zero or empty, so these accessors return a default for a missing field.

export function listIn(value: Json | undefined): readonly Json[] {
  return Array.isArray(value) ? value : [];
}

export function textIn(value: Json | undefined): string {
  return typeof value === 'string' ? value : '';
}

export function numberIn(value: Json | undefined): number {
  return typeof value === 'number' ? value : 0;
}

export const textsIn = (value: Json | undefined): readonly string[] => listIn(value).map(textIn).filter(Boolean);
