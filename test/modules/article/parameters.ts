// Requires that each parameter of a module is tested, so that a change which adds one cannot be left incomplete.
import { isDeepStrictEqual } from 'node:util';
import { expect, test } from 'vitest';
import type { Module } from '../../../src/core/module.ts';
import type { Json } from '../../../src/core/value.ts';
import type { Params } from './memory-run.ts';

interface Schema {
  readonly properties?: Readonly<Record<string, Schema>>;
  readonly items?: Schema;
  readonly default?: unknown;
}

interface Example {
  readonly params: Params;
}

interface Case extends Example {
  readonly expect: { readonly byHand?: unknown; readonly lint?: unknown };
}

interface ModuleTests {
  readonly cases: readonly Case[];
  readonly runs: readonly Example[];
  /** The parameters that have no bearing on the commands which `plan --commands` prints. */
  readonly notInManualCommands: readonly string[];
}

/** Returns the parameters, with nested ones such as `overlays.priority`, to which none of the values gives a value of its own. */
export function unusedParameters({ properties = {} }: Schema, values: readonly Json[]): readonly string[] {
  const objects = values.flat().map(value => new Map(Object.entries(value ?? {})));
  return Object.entries(properties).flatMap(([name, schema]) => {
    const given = objects.flatMap(object => (object.has(name) ? [object.get(name)] : []));
    if (given.every(value => isDeepStrictEqual(value, schema.default))) return [name];
    return unusedParameters(schema.items ?? schema, given).map(inner => `${name}.${inner}`);
  });
}

export function testParameters(module: Module, { cases, runs, notInManualCommands }: ModuleTests): void {
  const unusedIn = (examples: readonly Example[]): readonly string[] =>
    unusedParameters(
      module.params,
      examples.map(({ params }) => params),
    );

  test('each parameter has another value than its default in one of the cases', () => {
    expect(unusedIn(cases.filter(one => one.expect.lint === undefined))).toEqual([]);
  });

  test('each parameter has another value than its default in a run on the in-memory cluster', () => {
    expect(unusedIn(runs)).toEqual([]);
  });

  test('each parameter is in a case that expects commands `byHand`, or is listed in `notInManualCommands`', () => {
    expect(
      unusedIn(cases.filter(one => one.expect.byHand)).filter(name => !notInManualCommands.includes(name)),
    ).toEqual([]);
  });
}
