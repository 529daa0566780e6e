// A chain is a suite whose tests share a practice cluster. Each test begins in the state that the one before it has left.
import { afterEach, beforeAll, beforeEach } from 'vitest';
import { succeeded, type TestLab, withLab } from './lab.ts';

/**
 * Like `withLab`, for a chain. The tests go on after one failure, because a wrong expectation rarely harms the cluster.
 * A second failure names the first as its likely cause, and ends the chain.
 */
export function withChain(name: string, ...upOptions: string[]): TestLab {
  const failed: string[] = [];
  beforeEach(({ skip }) => skip(failed.length > 1, `the chain has ended, because "${failed[0]}" has failed`));
  afterEach(({ task }) => {
    const [error] = task.result?.errors ?? [];
    if (error === undefined) return;
    if (failed.length > 0) error.message = `This may only follow from the failure of "${failed[0]}". ${error.message}`;
    failed.push(task.name);
  });
  return withLab(name, ...upOptions);
}

/**
 * Like `withLab`, for tests that leave the cluster unfit for the next. Each begins at a checkpoint, which is taken after
 * `prepare`.
 */
export function withCheckpoint(
  name: string,
  upOptions: readonly string[],
  prepare?: (lab: TestLab) => Promise<unknown>,
): TestLab {
  const lab = withLab(name, ...upOptions);
  beforeAll(async () => {
    await prepare?.(lab);
    succeeded(await lab.lab('checkpoint', 'base'));
  });
  let isUsed = false;
  beforeEach(async () => {
    if (isUsed) succeeded(await lab.lab('restore', 'base'));
    isUsed = true;
  });
  return lab;
}
