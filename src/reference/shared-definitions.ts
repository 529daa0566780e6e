import { isRecord } from '../core/value.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';
import { mapSubschemas } from './schema-dialects.ts';

/** Schemas shorter than this stay inline, because a reference would save nothing. */
const MIN_LENGTH = 36;

/** Moves each schema that occurs several times into `$defs`, under the name of the first property that has it. */
export const withSharedDefinitions = (root: Schema): Schema => withSharedChoices(withSharedSchemas(root));

function withSharedSchemas(root: Schema): Schema {
  const counts = new Map<string, number>();
  const count = (schema: Schema): Schema => {
    const text = JSON.stringify(schema);
    counts.set(text, (counts.get(text) ?? 0) + 1);
    return counts.get(text) === 1 ? mapSubschemas(schema, count) : schema;
  };
  count(root);

  const names = new Map<string, string>();
  const shared: Record<string, Schema> = {};
  const share = (schema: Schema, property: string): Schema => {
    const text = JSON.stringify(schema);
    const isReference = Object.keys(schema).join() === '$ref';
    if (isReference || text.length < MIN_LENGTH || counts.get(text) === 1) return mapSubschemas(schema, share);
    const known = names.get(text);
    if (known !== undefined) return { $ref: `#/$defs/${known}` };
    const word = property.replaceAll(/\W/g, '');
    let number = 1;
    while (Object.hasOwn(shared, `${word}.${number}`)) number += 1;
    const name = `${word}.${number}`;
    names.set(text, name);
    // Reserve the name before the nested schemas choose theirs.
    shared[name] = schema;
    shared[name] = mapSubschemas(schema, share);
    return { $ref: `#/$defs/${name}` };
  };
  const result = mapSubschemas(root, share);
  return { ...result, $defs: { ...(isRecord(result.$defs) ? result.$defs : {}), ...shared } };
}

/** Shares the lists of `anyOf` among schemas that differ in something else, as most parameters do in their description. */
function withSharedChoices(root: Schema): Schema {
  const choiceIn = ({ anyOf, $ref, description }: Schema): string =>
    anyOf !== undefined && $ref === undefined && description !== undefined ? JSON.stringify(anyOf) : '';
  const counts = new Map<string, number>();
  const count = (schema: Schema): Schema => {
    const choice = choiceIn(schema);
    counts.set(choice, (counts.get(choice) ?? 0) + 1);
    return mapSubschemas(schema, count);
  };
  count(root);

  const choices = [...counts].flatMap(([text, times]) => (times > 2 && text.length >= MIN_LENGTH ? [text] : []));
  const nameOf = (choice: string): string => `choice.${choices.indexOf(choice) + 1}`;
  const share = (schema: Schema): Schema => {
    const choice = choiceIn(schema);
    if (!choices.includes(choice)) return mapSubschemas(schema, share);
    const { anyOf: _, ...rest } = schema;
    return { ...mapSubschemas(rest, share), $ref: `#/$defs/${nameOf(choice)}` };
  };
  const result = mapSubschemas(root, share);
  const shared = Object.fromEntries(choices.map(text => [nameOf(text), { anyOf: JSON.parse(text) }]));
  return { ...result, $defs: { ...(isRecord(result.$defs) ? result.$defs : {}), ...shared } };
}
