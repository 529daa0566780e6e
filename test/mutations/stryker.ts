// Installs Stryker apart from the project's own packages, and runs it on a temporary copy of the checkout.
import { spawnSync } from 'node:child_process';
import { cpSync, existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import type { Part } from './parts.ts';

const PINNED = 'test/mutations/stryker';
/** No other tool searches this folder, and from there Stryker finds the project's vitest. */
const INSTALLED = resolve('node_modules/.cache/stryker');
const PACKAGES = join(INSTALLED, 'node_modules/@stryker-mutator');
const RESULTS = 'test-results/mutations';

/** Installs the pinned packages, unless they are there already. */
export function installStryker(): void {
  const lockFile = readFileSync(join(PINNED, 'package-lock.json'), 'utf8');
  const stamp = join(INSTALLED, 'node_modules/.installed-from');
  if (existsSync(stamp) && readFileSync(stamp, 'utf8') === lockFile) return;

  console.log('mutations: installing Stryker');
  cpSync(PINNED, INSTALLED, { recursive: true });
  const { status } = spawnSync('npm', ['ci', '--ignore-scripts', '--prefix', INSTALLED], { stdio: 'inherit' });
  if (status !== 0) throw new Error(`npm could not install the packages of ${PINNED}`);
  writeFileSync(stamp, lockFile);
}

/** Tries all mutants of a part. Returns false if the tests catch less than its minimum, or if Stryker fails. */
export function runStryker(part: Part, workers: number): boolean {
  const configFile = join(RESULTS, 'stryker.config.json');
  mkdirSync(RESULTS, { recursive: true });
  writeFileSync(configFile, JSON.stringify(optionsFor(part, workers)));
  const { status } = spawnSync(process.execPath, [join(PACKAGES, 'core/bin/stryker.js'), 'run', configFile], {
    stdio: 'inherit',
    env: { ...process.env, MUTATION_TESTS: JSON.stringify(part.tests), MUTATED_MODULE: part.module },
  });
  return status === 0;
}

function optionsFor({ name, sources, minimumPercent }: Part, workers: number): object {
  return {
    mutate: sources.map(source => (source.includes('.ts') ? source : `${source}/**/*.ts`)),
    // Most strings are messages, whose wording may change.
    mutator: { excludedMutations: ['StringLiteral'] },
    // The worker loads each module only once, so code that runs during the import cannot be switched.
    ignoreStatic: true,

    testRunner: 'vitest',
    plugins: [join(PACKAGES, 'vitest-runner/dist/src/index.js')],
    vitest: { configFile: 'test/mutations/vitest.config.ts', related: false },
    concurrency: workers,
    maxTestRunnerReuse: 500,
    // A timeout counts as a catch, so a busy machine must not cause one.
    timeoutMS: 15_000,
    timeoutFactor: 3,
    dryRunTimeoutMinutes: 30,

    tempDirName: join(RESULTS, 'copies'),
    cleanTempDir: 'always',
    ignorePatterns: ['/test-results', '/.e2e-results', '/.campaigns', '/coverage', '/release'],
    // Node runs the sources without checking their types, and Stryker cannot read tsconfig.json with TypeScript 7.
    disableTypeChecks: false,
    tsconfigFile: 'none',

    reporters: ['progress', 'clear-text', 'html', 'json'],
    clearTextReporter: { logTests: false, reportTests: false },
    htmlReporter: { fileName: `${RESULTS}/${name}.html` },
    jsonReporter: { fileName: `${RESULTS}/${name}.json` },
    thresholds: { break: minimumPercent ?? null },
  };
}
