import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { PARTS, patternsOf } from './scripts/e2e-parts.ts';

// `unit` starts no processes; `types` is only compiled; `integration` starts real shells, sshd, Python and quorate itself; `e2e`
// needs the practice cluster. CONTRIBUTING.md says what belongs where.
const integration = 'test/**/*.integration.test.ts';
const e2e = 'test/e2e/**';
/** What releases made, which includes tests for `quorate test`. */
const fixtures = 'test/compatibility/*releases/**';

/** It takes too long for CI. */
const onlyInFull = 'test/playbooks/maintenance/kills.test.ts';

/** By the value of QUORATE_E2E. */
const endToEndFiles: Readonly<Record<string, string[]>> = {
  ci: ['test/e2e/*.test.ts'],
  full: Object.keys(PARTS).flatMap(patternsOf),
  record: ['test/e2e/record/*.test.ts'],
};

/** The chains of the three platforms take longest. */
const LONG_FILE = /\/e2e\/(kubeadm|bcm|systemd)\.test/;

/** Starts the long files first, so that none of them ends up running alone. */
class LongestFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const isFirst = ({ moduleId }: TestSpecification) => LONG_FILE.test(moduleId);
    return (await super.sort(files)).toSorted((a, b) => Number(isFirst(b)) - Number(isFirst(a)));
  }
}

export const unitTests = {
  name: 'unit',
  include: ['test/**/*.test.ts'],
  exclude: [integration, e2e, fixtures, onlyInFull],
  setupFiles: ['test/support/no-processes.ts', 'test/support/fixed-seed.ts'],
  maxWorkers: '100%',
  // The files share their modules, most of which would otherwise be loaded 120 times. So `vi.mock` can't be used in them.
  isolate: false,
};

export default defineConfig({
  test: {
    sequence: { sequencer: LongestFirst },
    // For what hangs, not for what is slow on a busy machine.
    testTimeout: 180_000,
    hookTimeout: 180_000,
    projects: [
      { extends: true, test: unitTests },
      {
        test: {
          name: 'types',
          typecheck: {
            enabled: true,
            only: true,
            include: ['test/types/*.test-d.ts'],
            tsconfig: 'test/types/tsconfig.json',
          },
        },
      },
      {
        extends: true,
        // Most of these wait for processes that they started.
        test: { name: 'integration', include: [integration], maxWorkers: 4 },
      },
      {
        test: {
          name: 'e2e',
          include: endToEndFiles[process.env.QUORATE_E2E ?? 'ci'] ?? [],
          // Each file has labs of its own, which wait for about half of the time. Three of them keep two cores busy.
          maxWorkers: 3,
          testTimeout: 600_000,
          hookTimeout: 300_000,
        },
      },
    ],
  },
});
