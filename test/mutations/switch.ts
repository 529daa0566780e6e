// Loaded before each test file in `npm run mutations`. It defines `mutate`, which the instrumented conditions call.
import { appendFileSync } from 'node:fs';
import { beforeEach, expect, inject } from 'vitest';

export interface Switches {
  readonly active: readonly string[];
  /** The file that gets a `Difference` for each test in which a mutation has changed the value of its condition. */
  readonly trace: string;
}

export interface Difference {
  readonly id: string;
  readonly path: string;
  readonly test: string;
}

declare module 'vitest' {
  interface ProvidedContext {
    mutations: Switches;
  }
}

/** A mutation may cause a loop that never yields, which no time limit of vitest can end. */
const MAX_DIFFERENCES = 100_000;

const { active, trace } = inject('mutations');
const differences = new Map<string, number>();
beforeEach(() => differences.clear());

function outcomeOf(condition: () => unknown): boolean | 'throws' {
  try {
    return Boolean(condition());
  } catch {
    return 'throws';
  }
}

function countDifference(id: string): void {
  const count = (differences.get(id) ?? 0) + 1;
  differences.set(id, count);
  if (count > MAX_DIFFERENCES) throw new Error(`the mutation ${id} seems to cause an endless loop`);
  if (count > 1) return;
  const { testPath: path = '', currentTestName: test = '' } = expect.getState();
  appendFileSync(trace, `${JSON.stringify({ id, path, test } satisfies Difference)}\n`);
}

/** Evaluates both forms of an active mutation's condition, which therefore must have no side effects. */
function mutate(id: string, original: () => unknown, mutated: () => unknown): unknown {
  if (!active.includes(id)) return original();
  if (outcomeOf(original) !== outcomeOf(mutated)) countDifference(id);
  return mutated();
}

Object.assign(globalThis, { mutate });
