import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Module } from '../../../src/core/module.ts';
import { actModule, convergeModule, runSteps, task } from '../../support/world.ts';

// The call stack through the runner should stay short, so that stack traces and the code are easy to follow.
const MOST_CALLS = 10;

const before = Error.stackTraceLimit;
beforeAll(() => {
  Error.stackTraceLimit = Number.POSITIVE_INFINITY;
});
afterAll(() => {
  Error.stackTraceLimit = before;
});

describe('a module is at most ten calls away from `run`', () => {
  const modules: readonly [string, (work: () => Promise<Record<string, never>>) => Module][] = [
    ['act', work => actModule(work)],
    ['converge', work => convergeModule({ value: 'old' }, 'new', { apply: work })],
  ];
  test.each(modules)('%s', async (_kind, moduleWith) => {
    let names: readonly string[] = [];
    const work = async () => {
      const frames = (new Error().stack ?? '').split('\n').filter(frame => frame.includes('/src/'));
      names = frames.map(frame => /at (?:async )?(\S+)/.exec(frame)?.[1] ?? '');
      return {};
    };
    await runSteps([task(moduleWith(work))]);
    expect(names, 'the stack of the module').toContain('run');
    const calls = names.slice(0, names.indexOf('run')).toReversed();
    expect([...calls, 'apply'].length, calls.join(' → ')).toBeLessThanOrEqual(MOST_CALLS);
  });
});
