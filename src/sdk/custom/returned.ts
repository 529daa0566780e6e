// Checks what the functions of a custom module return. Node strips their types without checking them, so a wrong value
// would otherwise fail somewhere in the runner. Only values that the runner cannot work with are rejected.

import { inspect } from 'node:util';
import type { Module } from '../../core/module.ts';
import { isRecord } from '../../core/value.ts';

interface Expectation {
  readonly wanted: string;
  holds(value: unknown): boolean;
}

const isListOf = (value: unknown, key: string): boolean =>
  Array.isArray(value) && value.every(item => isRecord(item) && typeof item[key] === 'string');

const OBSERVATION: Expectation = {
  wanted:
    "an object: { kind: 'same', state, result }, { kind: 'differs', state, changes: [{ what }] } or { kind: 'unknown', why }",
  holds(value) {
    if (!isRecord(value)) return false;
    return value.kind === 'differs'
      ? isListOf(value.changes, 'what')
      : value.kind === 'same' || value.kind === 'unknown';
  },
};

const RESULT: Expectation = {
  wanted: 'an object with the fields of `returns`',
  holds: value => value === undefined || isRecord(value),
};

const EXPECTATIONS = {
  observe: RESULT,
  // It is common to pass on the output of a command, which the runner ignores.
  apply: { ...RESULT, holds: value => typeof value === 'string' || value === null || RESULT.holds(value) },
  done: { ...RESULT, wanted: `${RESULT.wanted}, or undefined if the action is still to be done` },
  risks: {
    wanted: 'a list of risks, each with its `kind`; `noRisks` returns an empty one',
    holds: value => isListOf(value, 'kind'),
  },
  settleMs: { wanted: 'a number of milliseconds', holds: value => typeof value === 'number' && value >= 0 },
  repeat: { wanted: "'safe' or 'never'", holds: value => value === 'safe' || value === 'never' },
  control: { wanted: 'a list of effects, each with its `kind`', holds: value => isListOf(value, 'kind') },
} as const satisfies Record<string, Expectation>;

export type ModuleFunction = keyof typeof EXPECTATIONS;

/** Explains why a function of a module must not return this value. Returns undefined if it may. */
export function whyWrongValue(kind: Module['kind'], name: ModuleFunction, value: unknown): string | undefined {
  const { wanted, holds } = kind === 'converge' && name === 'observe' ? OBSERVATION : EXPECTATIONS[name];
  if (holds(value)) return undefined;
  const shown = inspect(value, {
    depth: 1,
    maxArrayLength: 3,
    maxStringLength: 60,
    breakLength: Number.POSITIVE_INFINITY,
  });
  return `\`${name}\` returned ${shown}, but it must return ${wanted}`;
}
