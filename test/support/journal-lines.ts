import { Ajv2020 } from 'ajv/dist/2020.js';
import { journalSchema } from '../../src/runner/journal/schema.ts';

const ajv = new Ajv2020({ strict: false, allErrors: false });
const ofType = new Map(
  journalSchema.anyOf.map(schema => {
    const { type } = schema.properties as { type?: { const?: string } };
    return [type?.const ?? 'header', ajv.compile(schema)] as const;
  }),
);

/** Returns a message for each line that violates the published schema. */
export function faultsIn(lines: readonly unknown[]): string[] {
  return lines.flatMap(line => {
    const type = typeof line === 'object' && line !== null && 'type' in line ? String(line.type) : 'header';
    const check = ofType.get(type);
    // The round trip through JSON drops undefined fields, as writing the journal does.
    if (!check) return [`${type}: of no known type`];
    return check(JSON.parse(JSON.stringify(line)))
      ? []
      : [`${type}: ${ajv.errorsText(check.errors)}: ${JSON.stringify(line)}`];
  });
}

/** The types of event that the schema knows. */
export const knownTypes = [...ofType.keys()].filter(type => type !== 'header');
