import { readdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { parse } from 'yaml';
import { isRecord } from '../core/value.ts';
import { CLUSTER_PARAM } from '../language/analysis/shipped/common-params.ts';
import type { Schema } from '../language/schemas/schema-walk.ts';
import { orExpression } from './module-schema.ts';

/** A shipped procedure, and the schema of the `inputs` with which it is called. */
export interface ProcedureInputs {
  readonly name: string;
  readonly schema: Schema;
  readonly isAnyRequired: boolean;
}

/** An input as a playbook declares it. */
export type Declaration = readonly [name: string, param: Schema];

interface DeclaredInputs {
  readonly own: readonly Declaration[];
  readonly commonNames: readonly unknown[];
}

const readYaml = (folder: string, file: string): unknown => parse(readFileSync(join(folder, file), 'utf8'));

export function readCommonInputs(folder: string): readonly Declaration[] {
  return declarationsIn(readYaml(folder, 'common/params.yml'));
}

export function readInputs(folder: string, file: string): DeclaredInputs {
  const [play] = [readYaml(folder, file)].flat().filter(isRecord);
  return { own: declarationsIn(play?.params), commonNames: [play?.common_params ?? []].flat() };
}

/** Reads the inputs of the shipped procedures from their folder. */
export function readProcedureInputs(folder: string): readonly ProcedureInputs[] {
  const common = readCommonInputs(folder);
  const files = readdirSync(folder).filter(file => file.endsWith('.yml'));
  return files.toSorted().map(file => {
    const { own, commonNames } = readInputs(folder, file);
    const params = [...own, ...common.filter(([name]) => commonNames.includes(name))];
    const inputs = params.filter(([name]) => name !== CLUSTER_PARAM);
    const required = inputs.flatMap(([name, param]) => (Object.hasOwn(param, 'default') ? [] : [name]));
    const properties = Object.fromEntries(inputs.map(([name, param]) => [name, inputSchema(param)]));
    const schema = {
      type: required.length > 0 ? 'object' : ['object', 'null'],
      properties,
      required,
      additionalProperties: false,
    };
    return { name: basename(file, '.yml'), schema, isAnyRequired: required.length > 0 };
  });
}

function declarationsIn(params: unknown): readonly Declaration[] {
  const entries = isRecord(params) ? Object.entries(params) : [];
  return entries.flatMap(([name, param]) => (isRecord(param) ? [[name, param] as const] : []));
}

/** Returns the schema of a procedure's input. As with `-e`, a string is accepted for any type. */
function inputSchema({ description, type, enum: choices }: Schema): Schema {
  if (choices) return { description, ...orExpression({ enum: choices }) };
  const types: Readonly<Record<string, readonly string[]>> = { string: [], node: ['array'], nodes: ['array'] };
  return { description, type: [...(types[String(type)] ?? [type]), 'string', 'null'] };
}
