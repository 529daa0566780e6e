import { isDeepStrictEqual } from 'node:util';
import { memoizeByObject } from '../../../core/cache/memoize.ts';
import type { Risk } from '../../../core/guard.ts';
import type { Module } from '../../../core/module.ts';
import { convertParameters } from '../../../core/parameters/convert.ts';
import type { Task } from '../../../core/plan.ts';
import type { Template } from '../../../core/template.ts';
import { type Json, mapIn } from '../../../core/value.ts';
import { commandsOf, risksOf } from './declared.ts';
import { hasHole, type StaticNames, staticValue } from './static-values.ts';

type Params = Readonly<Record<string, Json>>;

/** The parameters, risks and commands of a task, as far as they can be determined without running it. */
export interface StaticCall {
  readonly params: Params;
  readonly risks: readonly Risk[];
  readonly commands: readonly (readonly string[])[];
  /** The variables that were looked up for this result, with their values. */
  readonly inputs: readonly (readonly [string, Json | undefined])[];
}

/** The maximum number of results cached per task, which bounds the time of a cache lookup. */
const MAX_KEPT = 8;

const keptFor = memoizeByObject((_args: Template): StaticCall[] => []);

/**
 * Computes a task's parameters, risks and commands, or reuses the result from an earlier occurrence whose variables had
 * the same values.
 */
export function staticCallOf(task: Task, names: StaticNames): StaticCall {
  const kept = keptFor(task.args);
  const same = kept.find(({ inputs }) => inputs.every(([name, value]) => isDeepStrictEqual(names(name), value)));
  if (same) return same;
  const inputs = new Map<string, Json | undefined>();
  const params = staticParams(task, name => {
    inputs.set(name, names(name));
    return inputs.get(name);
  });
  const call = {
    params,
    risks: risksOf(task.module, params),
    commands: commandsOf(task.module, params),
    inputs: [...inputs],
  };
  if (kept.length === MAX_KEPT) kept.shift();
  kept.push(call);
  return call;
}

/** The parameters as the module receives them, as far as they are known. */
function staticParams({ module, args }: Task, names: StaticNames): Params {
  const given = Object.entries(mapIn(staticValue(args, names)));
  const isOpen = (value: Json): boolean => typeof value === 'string' && hasHole(value);
  const literal = Object.fromEntries(given.filter(([, value]) => !isOpen(value)));
  convertParameters(module, literal);
  return { ...defaultsOf(module), ...Object.fromEntries(given.filter(([, value]) => isOpen(value))), ...literal };
}

const defaultsOf = memoizeByObject((module: Module): Params => {
  const found = Object.entries<{ default?: Json }>(module.params.properties).flatMap(([key, schema]) =>
    schema.default === undefined ? [] : [[key, schema.default] as const],
  );
  return Object.fromEntries(found);
});
