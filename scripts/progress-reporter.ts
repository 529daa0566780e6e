// A reporter for vitest that tells the parent process how far a step has come. check.ts prints that now and then.
import { writeSync } from 'node:fs';
import type { Reporter, TestSpecification } from 'vitest/node';

/** The file descriptor on which each line replaces the one before it. */
const PROGRESS_FD = 3;

export default class ProgressReporter implements Reporter {
  #files = 0;
  #endedFiles = 0;
  #endedTests = 0;

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#files = files.length;
    this.#report();
  }

  onTestCaseResult(): void {
    this.#endedTests += 1;
    // In a single long file, only the tests show any progress.
    if (this.#files === 1) this.#report();
  }

  onTestModuleEnd(): void {
    this.#endedFiles += 1;
    this.#report();
  }

  #report(): void {
    const files = this.#files === 1 ? '' : `${this.#endedFiles} of ${this.#files} files and `;
    writeSync(PROGRESS_FD, `${files}${this.#endedTests} tests are done\n`);
  }
}
