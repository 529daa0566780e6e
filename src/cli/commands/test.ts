import { type Diagnostic, hasErrors } from '../../core/diagnostic.ts';
import { Cancelled } from '../../core/failure.ts';
import { visibleLine, visibleText } from '../../core/visible.ts';
import { exit, type Io } from '../../io/io.ts';
import { printDiagnostics, refuse } from '../../io/print-diagnostics.ts';
import { writeReport } from '../../io/replace-file.ts';
import { LabProblem } from '../../lab/problem.ts';
import { readTestFile } from '../../lint-driver/read-tests.ts';
import { casesOf, type TestCase } from '../../playbook-tests/cases.ts';
import { withVault } from '../../project/inputs/vault.ts';
import { type FoundTests, findTests, UsageError } from '../../test-driver/find-tests.ts';
import { resultsAsJunit, resultText, summaryText, type TestResult } from '../../test-driver/results.ts';
import { type CaseOptions, isSelected, runCase } from '../../test-driver/run-case.ts';

export interface TestCommandOptions extends CaseOptions {
  readonly name?: string | undefined;
  readonly format: 'human' | 'junit';
  readonly output?: string | undefined;
}

interface FileCase {
  readonly file: string;
  readonly testCase: TestCase;
}

/** Implements `quorate test`, for the tests of playbooks and those of custom modules. */
export async function testCommand(io: Io, paths: readonly string[], options: TestCommandOptions): Promise<number> {
  try {
    if (options.output !== undefined && options.format === 'human')
      throw new UsageError('--output needs a format for programs', 'add --format junit');
    const found = await findTests(io, paths);
    const cases = await selectedCases(io, found, options);
    return cases ? await runAll(io, found, cases, options) : exit.invalid;
  } catch (error) {
    if (error instanceof Cancelled) {
      io.err.write('quorate: the tests were stopped before their end\n');
      return exit.interrupted;
    }
    if (!(error instanceof UsageError || error instanceof LabProblem)) throw error;
    return refuse(io, visibleText(error.message), error.hint);
  }
}

/** Returns the selected test cases. If a test file is invalid, prints the findings and returns undefined. */
async function selectedCases(
  io: Io,
  { ofPlaybooks }: FoundTests,
  options: TestCommandOptions,
): Promise<readonly FileCase[] | undefined> {
  const findings: Diagnostic[] = [];
  const all: FileCase[] = [];
  for (const source of ofPlaybooks) {
    const { value: tests = [], diagnostics } = await readTestFile(io, source);
    findings.push(...diagnostics);
    const cases = tests.flatMap(test => casesOf(test, source.name));
    all.push(...cases.map(testCase => ({ file: source.name, testCase })));
  }
  await printDiagnostics(io, findings);
  if (hasErrors(findings)) return undefined;
  const { name, trial } = options;
  const named = all.filter(({ testCase }) => name === undefined || testCase.test.name === name);
  if (name !== undefined && named.length === 0) throw new UsageError(`there is no test with the name “${name}”`);
  const cases = named.filter(({ testCase }) => isSelected(testCase, options));
  if (trial !== undefined && cases.length === 0)
    throw new UsageError(
      `no test has the trial ${trial}`,
      '--trial takes a platform, a size and a repetition, as in bcm, bcm/3 or bcm/3/kill-1',
    );
  if (options.lab && cases.length === 0) throw new UsageError('--lab runs tests of playbooks, and there is none');
  return cases;
}

async function runAll(
  outer: Io,
  found: FoundTests,
  cases: readonly FileCase[],
  options: TestCommandOptions,
): Promise<number> {
  const { vaultPasswordFile, format, output } = options;
  // Only a password file that the user names is read, because it can be a program.
  const io = vaultPasswordFile ? await withVault(outer, { vaultPasswordFile }) : outer;
  const { stop } = io.catchInterrupts();
  const out = format === 'human' || output !== undefined ? io.out : io.err;
  const results: TestResult[] = [];
  const isSelective = (options.name ?? options.trial ?? options.lab) !== undefined;
  const beginFile = (file: string): void => {
    if (file !== results.at(-1)?.file) out.write(`${visibleLine(file)}\n`);
  };
  const show = (result: TestResult): void => {
    results.push(result);
    out.write(resultText(result));
  };
  for (const { file, testCase } of cases) {
    beginFile(file);
    show(await runCase(io, file, testCase, options, stop));
  }
  if (!isSelective && found.cases.size + found.modules.size > 0) {
    const { runModuleCases } = await import('../../test-driver/module-cases.ts');
    for await (const result of runModuleCases(io, found, stop)) {
      beginFile(result.file);
      show(result);
    }
  }
  if (results.length > 0) out.write(summaryText(results));
  if (options.lab && cases.some(({ testCase }) => testCase.test.repeat))
    io.err.write('note: `repeat` counts only in memory, so each test ran once\n');
  if (found.ofModules.length > 0 && !isSelective) {
    const { runModuleTests } = await import('../../test-driver/module-tests.ts');
    results.push(await runModuleTests(io, found.ofModules, out, stop));
    if (stop.aborted) throw new Cancelled('the tests were interrupted');
  }
  if (format === 'junit') await writeJunit(io, results, output);
  if (results.some(({ failures }) => failures.length > 0)) return exit.failed;
  // Skipped tests are normal in a lab, which lacks many features. In memory, the author expects every test to run.
  const skipped = results.filter(result => result.skipped !== undefined).length;
  if (skipped === 0 || (options.lab && skipped < results.length)) return exit.done;
  throw new UsageError(skipped === results.length ? 'no test could be run' : 'not all tests could be run');
}

async function writeJunit(io: Io, results: readonly TestResult[], output: string | undefined): Promise<void> {
  if (output === undefined) return io.out.write(resultsAsJunit(results));
  const why = await writeReport(io, output, resultsAsJunit(results));
  if (why !== undefined) throw new UsageError(`${output} cannot be written: ${why}`, 'name another file with --output');
}
