// The guarantees that the types give to the author of a module.
import { expectTypeOf, test } from 'vitest';
import type { Host, Probe, ReadCommand } from '../../src/core/host.ts';
import type { ConvergeModule, ObserveModule } from '../../src/core/module.ts';
import { type Static, Type } from '../../src/core/schema.ts';
import { readCommand } from '../../src/host/read-command.ts';
import { releasedCache } from '../compatibility/released-cache.ts';

test('module code that runs in check mode gets a probe, which cannot write', () => {
  expectTypeOf<ObserveModule['observe']>().parameter(0).toEqualTypeOf<Probe>();
  expectTypeOf<ConvergeModule['observe']>().parameter(0).toEqualTypeOf<Probe>();
  expectTypeOf<Host>().toHaveProperty('run');
  expectTypeOf<Probe>().not.toHaveProperty('run');
});

test('a probe keeps the fields that the last release had', () => {
  expectTypeOf<NonNullable<Probe['reuse']>>().toExtend<{ direct: Probe; takesDryRun: boolean }>();
  expectTypeOf(releasedCache()).toExtend<Probe['clusterCache']>();
});

test('a probe runs only what `readCommand` has accepted', () => {
  expectTypeOf<Probe['read']>().parameter(0).toEqualTypeOf<ReadCommand>();
  expectTypeOf(readCommand).returns.toEqualTypeOf<ReadCommand>();
  expectTypeOf({ argv: ['rm', '-r', '/var/lib/etcd'] }).not.toExtend<ReadCommand>();
});

test('the type of parameters follows from their schema', () => {
  const params = Type.Object({ name: Type.String(), tries: Type.Optional(Type.Integer()) });
  expectTypeOf<Static<typeof params>>().toEqualTypeOf<{ name: string; tries?: number }>();
});
