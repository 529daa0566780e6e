import { Ajv2020 } from 'ajv/dist/2020.js';
import type { AnyValidateFunction } from 'ajv/dist/types/index.js';
import { PARAMETER_KEYWORDS } from '../../core/parameters/convert.ts';
import type { Validate } from '../../core/validate.ts';

/** Converts a schema to plain JSON, and makes the properties that have a default optional. */
export function plainSchema(schema: unknown): Record<string, unknown> {
  return JSON.parse(JSON.stringify(schema), (_key, value) => {
    if (value?.type === 'array' && Array.isArray(value.items)) {
      // TypeBox writes tuples in the syntax of JSON Schema draft 7, so convert them to draft 2020-12.
      const { items, additionalItems = false, ...rest } = value;
      return { ...rest, prefixItems: items, items: additionalItems };
    }
    if (!Array.isArray(value?.required) || typeof value.properties !== 'object') return value;
    const required = value.required.filter((name: string) => value.properties[name]?.default === undefined);
    const { required: _, ...rest } = value;
    return required.length > 0 ? { ...rest, required } : rest;
  });
}

/** The schema for playbooks: without the parameters that only the runner sets. */
export function writtenSchema(schema: unknown): Record<string, unknown> {
  return JSON.parse(JSON.stringify(plainSchema(schema)), (_key, value) =>
    value?.['x-quorate-made'] === true ? undefined : value,
  );
}

/**
 * Creates the compiler for all schemas. Built-in modules are compiled ahead of time, and others when they are loaded.
 */
export function schemaCompiler(): Ajv2020 {
  return new Ajv2020({
    allErrors: true,
    useDefaults: true,
    strictRequired: false,
    allowUnionTypes: true,
    // As in JSON Schema 2020-12, `format` only describes a value.
    validateFormats: false,
    code: { source: true, esm: true },
    keywords: [
      'markdownDescription',
      'deprecationMessage',
      'x-quorate-expression',
      'x-quorate-made',
      'x-quorate-run-cluster',
      'x-quorate-undefined',
      'x-quorate-written-to',
      'secret',
      ...PARAMETER_KEYWORDS,
    ],
  });
}

/** Compiles a validator for a module's parameters. Throws if the schema is not valid JSON Schema. */
export function compileParams(schema: unknown): Validate {
  return checker(schemaCompiler().compile(plainSchema(schema)));
}

/** Wraps an ajv validator so that it returns quorate's errors, whose paths are lists. */
export function checker(validate: AnyValidateFunction): Validate {
  return value => {
    if (validate(value)) return [];
    return (validate.errors ?? []).map(e => ({
      path: e.instancePath
        .split('/')
        .slice(1)
        .map(key => key.replaceAll('~1', '/').replaceAll('~0', '~')),
      keyword: e.keyword,
      params: e.params,
      message: e.message ?? '',
    }));
  };
}
