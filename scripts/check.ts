// Runs the steps of `npm test`, or those that are named. A step that fails does not keep the others from running, and no test is
// tried twice. The end repeats what failed, for those who see only the end of a log; with `--append`, also of the call before.
import { mkdir, readFile, rm, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { installPrograms, prepareImages } from './install.ts';
import { isStepWithPrograms } from './programs.ts';
import { KEPT, printProblems, runCheck, runSuite, type StepReport } from './run-step.ts';
import { countsOf, markOf, slowestFiles } from './test-report.ts';

interface Step {
  readonly title: string;
  /** The command of a static check. A step without one is the project of vitest that has its name. */
  readonly command?: readonly string[];
  /** True for a step that `.ci/run` adds to `npm test`. It has the machine to itself. */
  readonly isLong?: true;
}

const STEPS: Readonly<Record<string, Step>> = {
  format: { title: 'format and lint', command: ['biome', 'ci', '--colors=off', '--error-on-warnings', '.'] },
  types: { title: 'types', command: ['tsc', '-p', '.'] },
  unused: { title: 'nothing unused', command: ['knip', '--no-progress'] },
  package: { title: 'the package is sound', command: ['publint', '--strict'] },
  playbooks: { title: 'the shipped playbooks lint clean', command: ['bin/quorate', 'lint', 'playbooks'] },
  'type-tests': { title: 'tests of types' },
  unit: { title: 'unit tests, and each playbook once in memory' },
  smoke: { title: 'ssh and the command line, with real programs' },
  'main-job': { title: 'the main job and the five modules, on the practice cluster' },
  slow: { title: 'slow tests in memory', isLong: true },
  integration: { title: 'integration tests', isLong: true },
  e2e: { title: 'end-to-end tests, on practice clusters', isLong: true },
};

const RESULTS = join(KEPT, 'results.json');

function chooseSteps(names: readonly string[]): ReadonlyMap<string, Step> {
  const unknown = names.find(name => !Object.hasOwn(STEPS, name));
  if (unknown !== undefined) {
    console.error(`there is no step "${unknown}"; the steps are ${Object.keys(STEPS).join(', ')}`);
    process.exit(2);
  }
  return new Map(
    Object.entries(STEPS).filter(([name, step]) => (names.length > 0 ? names.includes(name) : !step.isLong)),
  );
}

async function runSteps(steps: ReadonlyMap<string, Step>): Promise<readonly StepReport[]> {
  const withPrograms = [...steps.keys()].filter(isStepWithPrograms);
  await installPrograms(withPrograms);
  const images = prepareImages(withPrograms);
  // Making the images and the main job mostly wait, so they run beside the short steps.
  const mainJob = steps.get('main-job');
  const beside = images.then(async () => (mainJob ? [await runSuite('main-job', mainJob.title)] : []));
  const reports: StepReport[] = [];
  for (const [name, step] of steps) {
    if (step === mainJob) continue;
    if (step.isLong) await beside;
    reports.push(await (step.command ? runCheck(name, step.title, step.command) : runSuite(name, step.title)));
  }
  return [...reports, ...(await beside)];
}

const words = process.argv.slice(2);
const steps = chooseSteps(words.filter(word => word !== '--append'));
if (!words.includes('--append')) await rm(KEPT, { recursive: true, force: true });
await mkdir(KEPT, { recursive: true });
const earlier: readonly StepReport[] = JSON.parse(await readFile(RESULTS, 'utf8').catch(() => '[]'));
const reports = [...earlier, ...(await runSteps(steps))];
await writeFile(RESULTS, JSON.stringify(reports));
await writeFile(join(KEPT, 'slowest-files.txt'), `${slowestFiles(reports, 50).join('\n')}\n`);
printProblems(reports);
const tests = reports.flatMap(report => report.tests);
console.log(`\nThe full output is in ${KEPT}.\n${countsOf(tests)}`);
process.exitCode = markOf(tests) === '✓' ? 0 : 1;
