/** A reason why a trial has failed. */
export interface Problem {
  readonly message: string;
  /** Advice for the test's author. It may have several lines, such as the YAML to add. */
  readonly hint?: string | undefined;
}

/** Ends a trial at once. It is not a `Failure`, so no `rescue` or `ignore_errors` of the playbook can catch it. */
export class TestFailure extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}
