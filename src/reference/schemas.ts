import type { Module } from '../core/module.ts';
import { isRecord } from '../core/value.ts';
import { statusSchema } from '../diagnosis/report-schema.ts';
import { inventorySchema } from '../language/inventory/inventory-schema.ts';
import { argumentSpecsSchema } from '../language/schemas/argument-specs-schema.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';
import { configSchema } from '../lint/config-schema.ts';
import { lintSchema } from '../lint/formats/json-schema.ts';
import { testFileSchema } from '../playbook-tests/schema.ts';
import { journalSchema } from '../runner/journal/schema.ts';
import { plainSchema } from '../sdk/custom/params.ts';
import { playbookSchema, tasksSchema, type Vocabulary } from './editor-schema.ts';
import { readProcedureInputs } from './procedure-inputs.ts';
import { forEditors, standard, withPlainErrors } from './schema-dialects.ts';

const DRAFT = 'https://json-schema.org/draft/2020-12/schema';

interface Published {
  /** A short description of what the schema is for. */
  readonly about: string;
  /**
   * The schema's version, which is part of its `$id`. Increase it when a file that quorate used to accept becomes
   * invalid.
   */
  readonly version: number;
  readonly make: (vocabulary: Vocabulary) => Schema;
}

/** All published schemas by their stable name: `schemas/NAME.schema.json`, `quorate schema NAME`. */
export const schemas = {
  playbook: { about: 'a playbook', version: 1, make: playbookSchema },
  tasks: { about: "a file of tasks, or of a role's handlers", version: 1, make: tasksSchema },
  inventory: { about: 'an inventory', version: 1, make: groupsInGroups },
  'argument-specs': { about: "a role's meta/argument_specs.yml", version: 1, make: () => argumentSpecsSchema },
  test: { about: 'tests of playbooks, NAME.test.yml', version: 1, make: () => plainSchema(testFileSchema) },
  config: { about: 'quorate.yml', version: 1, make: () => plainSchema(configSchema) },
  lint: { about: 'what lint gives with --format json', version: 1, make: () => plainSchema(lintSchema) },
  journal: {
    about: 'a line of the journal, and of --json',
    version: 1,
    make: () => plainSchema(journalSchema),
  },
  status: { about: 'what status gives with --json', version: 1, make: () => plainSchema(statusSchema) },
} as const satisfies Readonly<Record<string, Published>>;

export type SchemaName = keyof typeof schemas;

export const isSchemaName = (name: string): name is SchemaName => Object.hasOwn(schemas, name);

/**
 * Returns the inventory schema with `children` made recursive. The parser's own schema is not recursive, because it
 * checks each level separately.
 */
function groupsInGroups(): Schema {
  const within = (key: string, value: unknown): unknown =>
    key === 'children' && isRecord(value) ? { ...value, anyOf: [{ $ref: '#' }, { type: 'null' }] } : value;
  return JSON.parse(JSON.stringify(plainSchema(inventorySchema)), within);
}

interface SchemaOptions {
  /** The folder of the shipped playbooks. */
  readonly playbooks: string;
  /** The names of the project's own Ansible modules. */
  readonly libraryModules?: readonly string[];
  /** Selects the variant for editors, which has keywords that strict validators refuse. */
  readonly isForEditors?: boolean | undefined;
}

/** Returns a published schema with these modules. Its `$id` is a name, not an address that could be fetched. */
export function publishedSchema(
  name: SchemaName,
  modules: readonly Module[],
  { playbooks, isForEditors = false, libraryModules = [] }: SchemaOptions,
): Schema {
  const { version, make }: Published = schemas[name];
  const schema = make({ modules, libraryModules, isForEditors, readProcedures: () => readProcedureInputs(playbooks) });
  if (isForEditors)
    return { $schema: DRAFT, $id: `urn:quorate:schema:editor:${name}:${version}`, ...forEditors(schema) };
  const published = schemaWithId(`${name}:${version}`, schema);
  return name === 'playbook' || name === 'tasks' ? withPlainErrors(published) : published;
}

/**
 * Prepares a schema for publishing, such as a single module's parameters: adds an `$id` and keeps only standard
 * keywords.
 */
export function schemaWithId(id: string, schema: Schema): Schema {
  return { $schema: DRAFT, $id: `urn:quorate:schema:${id}`, ...standard(schema) };
}
