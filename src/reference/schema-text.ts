import { isRecord } from '../core/value.ts';

/** The maximum indentation depth, which is enough to give each property of a definition its own line. */
const MAX_DEPTH = 4;
const MAX_LINE = 160;

/**
 * Formats a schema as JSON, keeping short and deeply nested values on one line. Indenting everything would double its
 * size.
 */
export function schemaText(value: unknown): string {
  return `${indented(value, 0)}\n`;
}

function indented(value: unknown, depth: number): string {
  const line = JSON.stringify(value);
  if (!isRecord(value) || depth >= MAX_DEPTH || line.length <= MAX_LINE) return line;
  const margin = '\t'.repeat(depth);
  const entries = Object.entries(value)
    .filter(([, inner]) => inner !== undefined)
    .map(([key, inner]) => `${margin}\t${JSON.stringify(key)}: ${indented(inner, depth + 1)}`);
  return `{\n${entries.join(',\n')}\n${margin}}`;
}
