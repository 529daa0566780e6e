import { Failure } from '../../../src/core/failure.ts';
import type { Module } from '../../../src/core/module.ts';
import type { Json } from '../../../src/core/value.ts';
import { observeModule } from '../../support/world.ts';

type Result = Readonly<Record<string, Json>>;

/** Creates an observe module that returns each of `results` in turn, and throws those that are errors. */
export function inTurn(...results: readonly (Error | Result)[]): Module {
  const left = [...results];
  return observeModule(async () => {
    const next = left.shift();
    if (next === undefined) throw new Error('asked too often');
    if (next instanceof Error) throw next;
    return next;
  });
}

export const trouble = (result: Result = {}): Failure => new Failure('command-failed', 'rc 1', { result });
