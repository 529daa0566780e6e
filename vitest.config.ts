import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';

// The name of a test file decides which step runs it. Each step is one project. CONTRIBUTING.md says what belongs where.
const slow = 'test/**/*.slow.test.ts';
const sweep = 'test/**/*.sweep.test.ts';
const smoke = 'test/**/*.smoke.test.ts';
const integration = 'test/**/*.integration.test.ts';
const long = 'test/**/*.long.test.ts';
const e2e = 'test/e2e/**';
const mainJob = 'test/e2e/main-job/*.test.ts';
/** What releases made, which includes tests for `quorate test`. */
const fixtures = 'test/compatibility/fixtures/**';

const compileCache = 'test/support/compile-cache.ts';

/** It takes too long for CI. */
const onlyInSweeps = 'test/playbooks/maintenance/kills.sweep.test.ts';

/** The end-to-end tests of the three platforms take longest. */
const LONG_FILE = /\/e2e\/(kubeadm|bcm|systemd)\./;

/** Starts the long files first, so that none of them ends up running alone. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isFirst = ({ moduleId }: TestSpecification) => LONG_FILE.test(moduleId);
    return (await super.sort(files)).toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));
  }
}

/** All tests that start no process, the quick and the slow ones. */
const inMemory = {
  include: ['test/**/*.test.ts'],
  exclude: [smoke, integration, long, e2e, fixtures, onlyInSweeps],
  setupFiles: [
    compileCache,
    'test/support/no-processes.ts',
    'test/support/fixed-seed.ts',
    'test/support/no-leftover-timers.ts',
  ],
  maxWorkers: '100%',
  // The files share their modules, most of which would otherwise be loaded 120 times. So `vi.mock` can't be used in them.
  isolate: false,
};

/** Node loads the sources itself. Vite would transform each file, and turn each use of an import into a call. */
const experimental = { viteModuleRunner: false, nodeLoader: false };
const withoutVite = { ...inMemory, experimental };

/** The quick tests that start no process. `npm run mutations` runs them too. */
export const unit = { ...withoutVite, name: 'unit', exclude: [...inMemory.exclude, slow, sweep] };

const withPrograms = {
  globalSetup: ['test/support/declared-path.ts'],
  setupFiles: [compileCache, 'test/support/use-declared-path.ts'],
};

/** Most of these tests wait for processes that they started. */
const onThisMachine = { ...withPrograms, experimental, isolate: false, maxWorkers: 4 };

/** Each file has labs of its own, which wait for about half of the time. Three of them keep two cores busy. */
const onPracticeClusters = { ...withPrograms, maxWorkers: 3, testTimeout: 600_000, hookTimeout: 300_000 };

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    // For what hangs, not for what is slow on a busy machine.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    coverage: { include: ['src/**/*.ts'], exclude: ['src/generated/**'], reporter: ['text-summary', 'html', 'json'] },
    projects: [
      { extends: true, test: unit },
      { extends: true, test: { ...withoutVite, name: 'slow', include: [slow, sweep] } },
      {
        test: {
          ...withoutVite,
          name: 'sweeps',
          include: [sweep],
          exclude: [],
          env: { QUORATE_SWEEPS: process.env.QUORATE_SWEEPS ?? 'wide' },
          testTimeout: 600_000,
          hookTimeout: 300_000,
        },
      },
      {
        test: {
          name: 'type-tests',
          typecheck: {
            enabled: true,
            only: true,
            include: ['test/types/*.test-d.ts'],
            tsconfig: 'test/types/tsconfig.json',
          },
        },
      },
      { extends: true, test: { ...onThisMachine, name: 'smoke', include: [smoke] } },
      { extends: true, test: { ...onThisMachine, name: 'integration', include: [integration] } },
      { extends: true, test: { ...onThisMachine, name: 'long', include: [long] } },
      { test: { ...onPracticeClusters, name: 'main-job', include: [mainJob] } },
      { test: { ...onPracticeClusters, name: 'e2e', include: ['test/e2e/*.test.ts'] } },
      { test: { ...onPracticeClusters, name: 'full', include: ['test/e2e/full/*/*.test.ts'] } },
      { test: { ...onPracticeClusters, name: 'record', include: ['test/e2e/record/*.test.ts'] } },
    ],
  },
});
