import type { WrittenStub } from './schema.ts';

/** A command, module or lookup that the test has no answer for. */
export interface UnstubbedCall {
  readonly text: string;
  /** An answer that would fit, with a neutral result. */
  readonly example: WrittenStub;
}

/** A reason why a trial has failed. */
export interface Problem {
  readonly message: string;
  /** Advice for the test's author. It may have several lines, such as the YAML to add. */
  readonly hint?: string | undefined;
  /** Set if the problem is a missing answer. */
  readonly question?: UnstubbedCall | undefined;
}

/**
 * An error that ends a trial at once. It is not a `Failure`, so the playbook's `rescue` and `ignore_errors` cannot
 * catch it.
 */
export class TestFailure extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}
