// The configuration with which Stryker runs vitest. `run.ts` passes the patterns of the test files in a variable.
import { matchesGlob, relative } from 'node:path';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification, type Vite } from 'vitest/node';
import { unit } from '../../vitest.config.ts';
import { lastingPool } from './lasting-pool.ts';

const patterns: string[] = JSON.parse(process.env.MUTATION_TESTS ?? '[]');

class InGivenOrder extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const rank = ({ moduleId }: TestSpecification): number =>
      patterns.findIndex(pattern => matchesGlob(relative('.', moduleId), pattern));
    return files.toSorted((a, b) => rank(a) - rank(b) || a.moduleId.localeCompare(b.moduleId));
  }
}

/** Stryker sets these options itself, so they are replaced after the configuration has been resolved. */
const quickRuns: Vite.Plugin = {
  name: 'quick-runs',
  configureVitest({ project }) {
    const pool = lastingPool();
    project.config.pool = pool.name;
    project.config.poolRunner = pool;
    // Finding the line of each test takes longer than running a module's cases.
    project.config.includeTaskLocation = false;
  },
};

export default defineConfig({
  plugins: [quickRuns],
  test: {
    ...unit,
    root: process.cwd(),
    include: patterns,
    // Saving the cache of compiled sources after each file would be wasted on a temporary copy.
    setupFiles: unit.setupFiles.filter(file => !file.endsWith('compile-cache.ts')),
    sequence: { sequencer: InGivenOrder },
    // Stryker has its own time limit for a mutant.
    testTimeout: 0,
    hookTimeout: 0,
    update: 'none',
    reporters: [{}],
  },
});
