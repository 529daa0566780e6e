// `npm run e2e:full`: runs the tests with real programs that this tree has no result for, and ends with its verdict.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import prettyMs from 'pretty-ms';
import { type Job, jobsOf, PARTS } from './e2e/parts.ts';
import { dueJobs, resultOf, runQueue, stateOf, verdictLine } from './e2e/queue.ts';
import { type JobResult, keepResult, RESULTS, readResults, revision, stemOf, workingTree } from './e2e/results.ts';
import { installPrograms, prepareImages } from './install.ts';
import { printProblems, runVitest } from './run-step.ts';
import { countsOf, markOf } from './test-report.ts';

const list = Object.entries(PARTS)
  .map(([name, about]) => `  ${name.padEnd(15)}${about}`)
  .join('\n');
const command = new Command('npm run e2e:full --')
  .argument('[parts...]', 'the parts to run, or files such as bcm/restores (default: all)')
  .addOption(new Option('--jobs <number>', 'how many files run at a time').choices(['1', '2', '3']).default('3'))
  .addHelpText('after', `\nParts:\n${list}`)
  .parse();

const allJobs = Object.keys(PARTS).flatMap(jobsOf);
const isNamedBy = (word: string, { part, name }: Job): boolean =>
  word === part || word === name || name === `test/e2e/full/${word}.test.ts`;
const unknown = command.args.find(word => !allJobs.some(job => isNamedBy(word, job)));
if (unknown !== undefined)
  command.error(`there is no part or file "${unknown}"; the parts are:\n${list}`, { exitCode: 2 });
const asked = allJobs.filter(job => command.args.length === 0 || command.args.some(word => isNamedBy(word, job)));

// These variables choose other cases, whose results would say nothing about the usual ones.
for (const name of Object.keys(process.env)) if (name.startsWith('QUORATE_')) delete process.env[name];

const tree = await workingTree();
const commit = await revision('--short', 'HEAD');
const subject = tree === (await revision('HEAD^{tree}')) ? commit : `${commit} with uncommitted changes`;
const stopping = new AbortController();

const duration = (ms: number): string => prettyMs(ms, { secondsDecimalDigits: 0 });

async function run({ name, vitestArgs }: Job): Promise<void> {
  if (stopping.signal.aborted) return;
  const stem = stemOf(tree, name);
  const report = await runVitest(name, ['--reporter=verbose', ...vitestArgs], { stem, signal: stopping.signal });
  if ((await workingTree()) !== tree) stopping.abort('files of the checkout have changed');
  if (stopping.signal.aborted) return;
  await keepResult({ ...report, name, tree, endedAtMs: Date.now() });
  console.log(`${markOf(report.tests)} ${duration(report.durationMs).padStart(8)}  ${name}`);
}

function printPart(part: string, results: readonly JobResult[]): void {
  const times = results.map(({ durationMs }) => durationMs);
  const columns = [times.reduce((sum, ms) => sum + ms, 0), Math.max(0, ...times)].map(ms => duration(ms).padStart(11));
  console.log(`${part.padEnd(13)}${columns.join('')}  ${countsOf(results.flatMap(({ tests }) => tests))}`);
}

const due = dueJobs(asked, tree, readResults());
console.log(`running ${due.length} of ${asked.length} jobs; the output of each is in ${join(RESULTS, tree)}`);
if (due.length > 0) {
  await installPrograms(['full']);
  await prepareImages(['full']);
  await mkdir(join(RESULTS, tree), { recursive: true });
}
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stopping.abort(`it got ${signal}`));
const startedMs = performance.now();
await runQueue(due, Number(command.opts().jobs), run);

const results = readResults();
const resultsOf = (jobs: readonly Job[]): readonly JobResult[] =>
  jobs.flatMap(job => resultOf(job, tree, results) ?? []);
printProblems(resultsOf(asked));
console.log(`\n${'part'.padEnd(15)}all files    longest`);
for (const [part, jobs] of Map.groupBy(asked, job => job.part)) printPart(part, resultsOf(jobs));
console.log(`\nThis call took ${duration(performance.now() - startedMs)}.`);
if (stopping.signal.aborted)
  console.log(`It has stopped because ${stopping.signal.reason}. The same command runs what is missing.`);
const states = new Map(allJobs.map(job => [job, stateOf(resultOf(job, tree, results))]));
console.log(verdictLine(subject, states));
process.exitCode = asked.every(job => states.get(job) === 'passed') ? 0 : 1;
