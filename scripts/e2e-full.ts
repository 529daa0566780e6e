// `npm run e2e:full`: runs all parts, or those that are named, and ends with the time and the result of each.
import { globSync } from 'node:fs';
import { mkdir, readFile, rm } from 'node:fs/promises';
import { basename, join } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import { execa } from 'execa';
import prettyMs from 'pretty-ms';
import { hasControlPlane, PARTS, patternsOf, TWO_LABS } from './e2e-parts.ts';
import { installPrograms, prepareImages } from './install.ts';
import { failureText, readReport, retriedStarts, skippedLines, type TestResult } from './test-report.ts';

/** The output of each file is kept here until its part runs again. */
const KEPT = 'test-results/full';
/** A control plane keeps most of a core busy, so a third would starve the others. */
const MOST_CONTROL_PLANES = 2;

interface TestFile {
  readonly part: string;
  readonly path: string;
}

interface FileResult extends TestFile {
  readonly durationMs: number;
  readonly tests: readonly TestResult[];
  readonly restarted: readonly string[];
}

const list = Object.entries(PARTS)
  .map(([name, about]) => `  ${name.padEnd(15)}${about}`)
  .join('\n');
const command = new Command('npm run e2e:full --')
  .argument('[parts...]', 'the parts to run (default: all)')
  .addOption(new Option('--jobs <number>', 'how many files run at a time').choices(['1', '2', '3']).default('3'))
  .addHelpText('after', `\nParts:\n${list}`)
  .parse();
const unknown = command.args.find(name => !Object.hasOwn(PARTS, name));
if (unknown !== undefined) command.error(`there is no part "${unknown}"; the parts are:\n${list}`, { exitCode: 2 });
const parts = Object.keys(PARTS).filter(name => command.args.length === 0 || command.args.includes(name));

function counts(tests: readonly TestResult[]): string {
  const count = (status: TestResult['status']): number => tests.filter(one => one.status === status).length;
  return `${count('passed')} passed, ${count('failed')} failed, ${count('skipped')} skipped`;
}

const duration = (ms: number): string => prettyMs(ms, { secondsDecimalDigits: 0 }).padStart(8);

async function run(file: TestFile): Promise<FileResult> {
  const stem = join(KEPT, file.part, basename(file.path, '.test.ts'));
  const log = `${stem}.log`;
  const reporters = ['--reporter=verbose', '--reporter=json', `--outputFile.json=${stem}.json`];
  const { failed, durationMs, all } = await execa('vitest', ['run', '--project', 'e2e', ...reporters, file.path], {
    env: { QUORATE_E2E: 'full', NO_COLOR: '1' },
    stdout: ['pipe', { file: log }],
    stderr: ['pipe', { file: log }],
    all: true,
    reject: false,
  });
  const json = await readFile(`${stem}.json`, 'utf8').catch(() => undefined);
  const tests = json === undefined ? [] : [...readReport(JSON.parse(json), process.cwd()).tests];
  // vitest can also fail outside of any test.
  if (failed && !tests.some(({ status }) => status === 'failed'))
    tests.push({ file: file.path, test: '', status: 'failed', text: all });
  console.log(`${failed ? '✗' : '✓'} ${duration(durationMs)}  ${file.path}${failed ? `, see ${log}` : ''}`);
  return { ...file, durationMs, tests, restarted: retriedStarts(all) };
}

/** Runs the files, each of which has at most one practice cluster at a time. */
async function runTogether(files: readonly TestFile[], jobs: number): Promise<FileResult[]> {
  const waiting = new Set(files);
  const outcomes: FileResult[] = [];
  async function work(job: number): Promise<void> {
    for (const file of waiting) {
      if (job >= MOST_CONTROL_PLANES && hasControlPlane(file.part)) continue;
      waiting.delete(file);
      outcomes.push(await run(file));
    }
  }
  await Promise.all(Array.from({ length: jobs }, (_, job) => work(job)));
  return outcomes;
}

await installPrograms(['full']);
await prepareImages(['full']);
for (const part of parts) {
  await rm(join(KEPT, part), { recursive: true, force: true });
  await mkdir(join(KEPT, part), { recursive: true });
}

const files = parts.flatMap(part => globSync([...patternsOf(part)]).map(path => ({ part, path })));
console.log(`running ${files.length} files of ${parts.join(', ')}; their output is in ${KEPT}`);
const startedMs = performance.now();
const { together = [], alone = [] } = Object.groupBy(files, ({ path }) => (path === TWO_LABS ? 'alone' : 'together'));
const outcomes = [...(await runTogether(together, Number(command.opts().jobs))), ...(await runTogether(alone, 1))];

const tests = outcomes.flatMap(outcome => outcome.tests);
const failures = tests.filter(({ status }) => status === 'failed');
for (const failure of failures) console.log(`\n✗ ${failureText(failure)}`);
const restarted = outcomes.flatMap(outcome => outcome.restarted);
if (restarted.length > 0) console.log(`\npractice clusters that needed a second start:\n  ${restarted.join('\n  ')}`);
const skipped = skippedLines(tests);
if (skipped.length > 0) console.log(`\nskipped:\n${skipped.join('\n')}`);

console.log(`\n${'part'.padEnd(15)}all files   longest`);
for (const part of parts) {
  const own = outcomes.filter(outcome => outcome.part === part);
  const times = own.map(({ durationMs }) => durationMs);
  const sum = duration(times.reduce((total, ms) => total + ms, 0));
  console.log(`${part.padEnd(15)} ${sum}  ${duration(Math.max(...times))}  ${counts(own.flatMap(one => one.tests))}`);
}
console.log(`\n${counts(tests)}, in ${duration(performance.now() - startedMs).trim()}`);
process.exitCode = failures.length > 0 || !tests.some(({ status }) => status === 'passed') ? 1 : 0;
