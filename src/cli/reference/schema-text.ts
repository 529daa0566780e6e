import { isSchema } from '../../language/schemas/schema-walk.ts';

/** Deep enough for a line per property of a definition. */
const MAX_DEPTH = 4;
const MAX_LINE = 160;

/** JSON with short and deeply nested values on one line: indenting all of it would double the size of a schema. */
export function schemaText(value: unknown): string {
  return `${indented(value, 0)}\n`;
}

function indented(value: unknown, depth: number): string {
  const line = JSON.stringify(value);
  if (!isSchema(value) || depth >= MAX_DEPTH || line.length <= MAX_LINE) return line;
  const margin = '\t'.repeat(depth);
  const entries = Object.entries(value)
    .filter(([, inner]) => inner !== undefined)
    .map(([key, inner]) => `${margin}\t${JSON.stringify(key)}: ${indented(inner, depth + 1)}`);
  return `{\n${entries.join(',\n')}\n${margin}}`;
}
