// `npm run e2e:full` and `npm run sweeps`: runs the jobs that have no result for their inputs, and gives one verdict.
import { mkdir, writeFile } from 'node:fs/promises';
import { dirname, resolve } from 'node:path';
import { Command, Option } from '@commander-js/extra-typings';
import prettyMs from 'pretty-ms';
import { installPrograms, machine, prepareImages } from './install.ts';
import { type KeyedJob, keyOf } from './jobs/inputs.ts';
import { LAB_LIST, removeLabs } from './jobs/labs.ts';
import { type Job, jobsOf, PARTS, sweepJobs } from './jobs/parts.ts';
import { dueJobs, resultOf, runQueue, stateOf, verdictLine } from './jobs/queue.ts';
import {
  type JobResult,
  keepResult,
  listTree,
  RESULTS,
  readResults,
  revision,
  stemOf,
  workingTree,
} from './jobs/results.ts';
import { printProblems, runVitest } from './run-step.ts';
import { countsOf, markOf } from './test-report.ts';

const [script, ...words] = process.argv.slice(2);
const isSweeps = script === 'sweeps';
const jobs = isSweeps ? sweepJobs() : Object.keys(PARTS).flatMap(jobsOf);
const lines = isSweeps
  ? jobs.map(({ name }) => name)
  : Object.entries(PARTS).map(([name, about]) => `${name.padEnd(15)}${about}`);
const list = lines.map(line => `  ${line}`).join('\n');
const command = new Command(`npm run ${script} --`)
  .argument('[parts...]', 'the parts to run, or pieces of paths such as bcm/restores (default: all)')
  .addOption(
    new Option('--jobs <number>', 'how many files run at a time')
      .choices(['1', '2', '3'])
      .default(isSweeps ? '2' : '3'),
  )
  .addHelpText('after', `\nParts:\n${list}`)
  .parse(words, { from: 'user' });

const tree = await workingTree();
const files = await listTree(tree);
const allJobs = jobs.map((job): KeyedJob => ({ ...job, key: keyOf(job, files, process.env) }));
const isNamedBy = (word: string, { part, name }: Job): boolean =>
  word.includes('/') ? name.includes(word) : word === part;
const unknown = command.args.find(word => !allJobs.some(job => isNamedBy(word, job)));
if (unknown !== undefined)
  command.error(`there is no part or file "${unknown}"; the parts are:\n${list}`, { exitCode: 2 });
const asked = allJobs.filter(job => command.args.length === 0 || command.args.some(word => isNamedBy(word, job)));

const commit = await revision('--short', 'HEAD');
const subject = tree === (await revision('HEAD^{tree}')) ? commit : `${commit} with uncommitted changes`;
const stopping = new AbortController();

const duration = (ms: number): string => prettyMs(ms, { secondsDecimalDigits: 0 });

async function run(job: KeyedJob): Promise<void> {
  if (stopping.signal.aborted) return;
  const { name, key, vitestArgs } = job;
  const stem = stemOf(job);
  await mkdir(dirname(stem), { recursive: true });
  const labList = resolve(`${stem}.labs`);
  await writeFile(labList, '');
  const report = await runVitest(name, ['--reporter=verbose', ...vitestArgs], {
    stem,
    signal: stopping.signal,
    env: { [LAB_LIST]: labList },
  });
  // An interrupted vitest does not run the hooks that remove them.
  if (stopping.signal.aborted) return await removeLabs(machine, labList);
  if (keyOf(job, await listTree(await workingTree()), process.env) !== key)
    stopping.abort(`an input of ${name} has changed`);
  if (stopping.signal.aborted) return;
  // A sweep needs no program, so it skips only the tests that it leaves to the step `slow`.
  const tests = report.tests.filter(({ status }) => !isSweeps || status !== 'skipped');
  await keepResult({ ...report, tests, name, key, endedAtMs: Date.now() });
  console.log(`${markOf(tests)} ${duration(report.durationMs).padStart(8)}  ${name}`);
}

function printPart(part: string, results: readonly JobResult[]): void {
  const times = results.map(({ durationMs }) => durationMs);
  const columns = [times.reduce((sum, ms) => sum + ms, 0), Math.max(0, ...times)].map(ms => duration(ms).padStart(11));
  console.log(`${part.padEnd(13)}${columns.join('')}  ${countsOf(results.flatMap(({ tests }) => tests))}`);
}

const due = dueJobs(asked, readResults());
console.log(`running ${due.length} of ${asked.length} jobs; the output of each is in ${RESULTS}`);
if (due.length > 0 && !isSweeps) {
  await installPrograms(['full']);
  await prepareImages(['full']);
}
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => stopping.abort(`it got ${signal}`));
const startedMs = performance.now();
await runQueue(due, Number(command.opts().jobs), run);

const results = readResults();
const resultsOf = (jobs: readonly KeyedJob[]): readonly JobResult[] =>
  jobs.flatMap(job => resultOf(job, results) ?? []);
printProblems(resultsOf(asked));
console.log(`\n${'part'.padEnd(15)}all files    longest`);
for (const [part, jobs] of Map.groupBy(asked, job => job.part)) printPart(part, resultsOf(jobs));
console.log(`\nThis call took ${duration(performance.now() - startedMs)}.`);
if (stopping.signal.aborted)
  console.log(`It has stopped because ${stopping.signal.reason}. The same command runs what is missing.`);
const states = new Map(allJobs.map(job => [job, stateOf(resultOf(job, results))]));
console.log(verdictLine(subject, states));
process.exitCode = asked.every(job => states.get(job) === 'passed') ? 0 : 1;
