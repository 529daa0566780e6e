// The one way in which schemas are compiled: for the program ahead of time (generate.ts), for tests at once.

import type { Ajv2020 } from 'ajv/dist/2020.js';
import standalone from 'ajv/dist/standalone/index.js';
import { build } from 'esbuild';
import type { Module } from '../src/core/module.ts';
import { inventorySchema } from '../src/language/inventory/inventory-schema.ts';
import { configSchema } from '../src/lint/config-schema.ts';
import { testFileSchema } from '../src/playbook-tests/schema.ts';
import { checker, plainSchema, schemaCompiler } from '../src/sdk/custom/params.ts';

/** With every schema added under the name it is exported by: a module's own, and `inventory`. */
export function schemasOf(modules: readonly Module[]): Ajv2020 {
  const ajv = schemaCompiler();
  for (const module of modules) ajv.addSchema({ ...plainSchema(module.params), $id: `module_${module.name}` });
  ajv.addSchema({ ...plainSchema(inventorySchema), $id: 'inventory' });
  return ajv;
}

/** Validators that have a file of their own, because few commands need them. */
export const separateValidators = [
  { file: 'config-validator', name: 'validateConfig', schema: configSchema },
  { file: 'test-validator', name: 'validateTests', schema: testFileSchema },
];

export async function compiledValidator({ name, schema }: (typeof separateValidators)[number]): Promise<string> {
  const ajv = schemaCompiler();
  ajv.addSchema({ ...plainSchema(schema), $id: 'root' });
  const code = standalone.default(ajv, { root: 'root' });
  return bundled(`${code}\n${checkerSource}\nexport const ${name} = checker(root);\n`);
}

export const typesOfValidator = (name: string): string => `import type { Validate } from '../core/validate.ts';
export declare const ${name}: Validate;
`;

export const validatorTypes = `import type { Validators } from '../core/validate.ts';
export declare const validators: Validators;
`;

/** The text of a module that exports `validators`, with nothing left to compile or to import when it runs. */
export async function compiledValidators(modules: readonly Module[]): Promise<string> {
  const ajv = schemasOf(modules);
  const names = [...modules.map(m => `module_${m.name}`), 'inventory'];
  const code = standalone.default(ajv, Object.fromEntries(names.map(name => [name, name])));
  const table = modules.map(m => `  [${JSON.stringify(m.name)}, checker(module_${m.name})],`).join('\n');
  const contents = `${code}
${checkerSource}
const byModule = new Map([
${table}
]);
export const validators = {
  module(name) {
    const found = byModule.get(name);
    if (!found) throw new Error('no validator for ' + name + ': run npm run generate');
    return found;
  },
  inventory: checker(inventory),
};
`;
  return bundled(contents);
}

async function bundled(contents: string): Promise<string> {
  const built = await build({
    stdin: { contents, resolveDir: process.cwd(), loader: 'js' },
    bundle: true,
    write: false,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    // This code is a fifth of the program, which every command loads.
    minifyIdentifiers: true,
    legalComments: 'none',
    logLevel: 'error',
  });
  const [file] = built.outputFiles;
  if (!file) throw new Error('esbuild gave nothing');
  return file.text;
}

/** The errors' translation as text, for the generated module. */
const checkerSource = checker.toString();
