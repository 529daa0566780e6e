// Runs unit tests with mutations switched on. The sources are changed only as vitest loads them, never on the disk.
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import {
  BaseSequencer,
  type CliOptions,
  createVitest,
  type TestModule,
  type TestSpecification,
  type Vite,
} from 'vitest/node';
import { inMemory } from '../../vitest.config.ts';
import { locate, type Mutation, ROOT, type TestName } from './sample.ts';
import type { Difference } from './switch.ts';

export interface Failure extends TestName {
  /** The mutations that have changed a condition in that test, followed by those that did elsewhere in its file. */
  readonly suspects: readonly string[];
}

export interface MutatedTests {
  readonly files: readonly string[];
  /** Runs the files in the given order, up to the first failure. An empty `test` stands for all tests of the file. */
  firstFailure(active: readonly string[], tests: readonly TestName[]): Promise<Failure | undefined>;
  close(): Promise<void>;
}

const TRACE = `${ROOT}test-results/mutations.jsonl`;

function instrumented(source: string, mutations: readonly Mutation[]): string {
  const places = mutations.map(mutation => ({ ...mutation, ...locate(mutation, source) }));
  let code = source;
  for (const { id, from, to, start, end } of places.toSorted((a, b) => b.start - a.start)) {
    const call = /\bawait\b/.test(from)
      ? `(mutate('${id}', () => false, () => true) ? (${to}) : (${from}))`
      : `mutate('${id}', () => (${from}), () => (${to}))`;
    code = code.slice(0, start) + call + code.slice(end);
  }
  return code;
}

function instrumentation(sample: readonly Mutation[]): Vite.Plugin {
  const byPath = Map.groupBy(sample, ({ file }) => ROOT + file);
  return {
    name: 'mutations',
    enforce: 'pre',
    configureVitest: ({ defineCacheKeyGenerator }) =>
      defineCacheKeyGenerator(({ id: path }) =>
        JSON.stringify(byPath.get(path)?.map(({ id, from, to }) => [id, from, to]) ?? []),
      ),
    transform(source, path) {
      const mutations = byPath.get(path);
      return mutations && instrumented(source, mutations);
    },
  };
}

class AsGiven extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    return files;
  }
}

function failureIn(module: TestModule): Failure {
  const [failed] = module.children.allTests('failed');
  const test = failed?.fullName ?? '';
  const lines = readFileSync(TRACE, 'utf8').split('\n').slice(0, -1);
  const inFile = lines.map((line): Difference => JSON.parse(line)).filter(({ path }) => path === module.moduleId);
  const inTest = inFile.filter(difference => difference.test === test);
  const suspects = new Set([...inTest.toReversed(), ...inFile].map(({ id }) => id));
  return { file: relative(ROOT, module.moduleId), test, suspects: [...suspects] };
}

export async function mutatedTests(sample: readonly Mutation[]): Promise<MutatedTests> {
  let failure: Failure | undefined;
  const stopAtFailure = {
    onTestModuleEnd(module: TestModule): void {
      if (module.state() !== 'failed' || failure) return;
      failure = failureIn(module);
      // `bail` ignores a file that fails outside its tests.
      void vitest.cancelCurrentRun('test-failure');
    },
  };
  const options = {
    ...inMemory,
    setupFiles: ['test/mutations/switch.ts', ...inMemory.setupFiles],
    root: ROOT,
    config: false,
    watch: false,
    silent: true,
    update: 'none',
    maxWorkers: 1,
    bail: 1,
    testTimeout: 180_000,
    hookTimeout: 180_000,
    sequence: { sequencer: AsGiven },
    reporters: [stopAtFailure],
  } satisfies CliOptions;
  const vitest = await createVitest(options, { plugins: [instrumentation(sample)] });
  await vitest.standalone();
  mkdirSync(dirname(TRACE), { recursive: true });

  function specificationOf({ file, test }: TestName): TestSpecification {
    const filter = test === '' ? {} : { testNamePattern: new RegExp(`^${RegExp.escape(test)}$`) };
    return vitest.getRootProject().createSpecification(ROOT + file, filter);
  }

  return {
    files: (await vitest.globTestSpecifications()).map(({ moduleId }) => relative(ROOT, moduleId)),
    async firstFailure(active, tests) {
      failure = undefined;
      writeFileSync(TRACE, '');
      vitest.provide('mutations', { active, trace: TRACE });
      await vitest.runTestSpecifications(tests.map(specificationOf));
      return failure;
    },
    close: () => vitest.close(),
  };
}
