// `npm run mutations [ID…]` shows that the in-memory tests notice a weakened condition. It fails if a mutation survives
// that is not marked as harmless. With `--nearby`, it tries only the tests of each mutation's own area. With `--update`,
// it records in sample.json which test has caught each mutation, so that later runs try that test first.
import { existsSync, readFileSync, statSync } from 'node:fs';
import type { StepReport } from '../../scripts/run-step.ts';
import { AREAS } from './areas.ts';
import { type Failure, mutatedTests } from './mutated-tests.ts';
import { locate, ROOT, readSample, SAMPLE, type TestName, writeSample } from './sample.ts';

/** These tests are about layers below those that the sample is drawn from. */
const UNRELATED = /^test\/(host\/|lab\/|language\/|linear-time)/;

const sample = readSample();
const staysNearby = process.argv.includes('--nearby');
const updatesSample = process.argv.includes('--update');
const named = process.argv.slice(2).filter(word => word !== '--nearby' && word !== '--update');
const unknown = named.find(name => !sample.some(({ id }) => id === name));
if (unknown !== undefined) {
  console.error(`${SAMPLE} has no mutation ${unknown}`);
  process.exit(2);
}
const chosen = sample.filter(({ id, harmless }) => (named.length > 0 ? named.includes(id) : harmless === undefined));
for (const mutation of sample) locate(mutation);

const tests = await mutatedTests(sample);
const catchers = new Map<string, TestName>();
const wholeFile = (file: string): TestName => ({ file, test: '' });

/** Runs a test with a single mutation, and records it if it fails. */
async function catches(id: string, test: TestName): Promise<boolean> {
  const failure = await tests.firstFailure([id], [test]);
  if (!failure?.suspects.includes(id)) return false;
  const caughtBy = { file: failure.file, test: failure.test };
  catchers.set(id, caughtBy);
  if (updatesSample)
    writeSample(sample.map(mutation => ({ ...mutation, caughtBy: catchers.get(mutation.id) ?? mutation.caughtBy })));
  console.log(`✓ ${id} is caught by ${caughtBy.file}: ${caughtBy.test}`);
  return true;
}

/** Finds a mutation that causes the failure by itself. Returns false if it takes several. */
async function blame({ file, test, suspects }: Failure): Promise<boolean> {
  for (const id of suspects) if (await catches(id, { file, test })) return true;
  return false;
}

/** Sorts by the times of the last `npm test` or `.ci/run`, and by size among the files that it did not run. */
function cheapestFirst(files: readonly string[]): readonly string[] {
  const results = `${ROOT}test-results/results.json`;
  const steps: readonly StepReport[] = existsSync(results) ? JSON.parse(readFileSync(results, 'utf8')) : [];
  const times = new Map(steps.flatMap(step => step.files).map(({ file, seconds }) => [file, seconds]));
  const cost = (file: string): number => times.get(file) ?? statSync(ROOT + file).size;
  return files.toSorted((a, b) => cost(a) - cost(b));
}

/** Switches on all of these mutations at once, so that the survivors share one pass through the files. */
async function search(ids: readonly string[], files: readonly string[]): Promise<void> {
  const active = ids.filter(id => !catchers.has(id));
  if (active.length === 0 || files.length === 0) return;
  console.log(`… ${files.length} files are left to catch ${active.length} mutations`);
  const failure = await tests.firstFailure(active, files.map(wholeFile));
  if (!failure) return;
  const { file, test, suspects } = failure;
  if (suspects.length === 0) throw new Error(`${file} fails although no mutation has changed anything: ${test}`);
  const left = files.slice(files.indexOf(file));
  if (await blame(failure)) return await search(active, left);

  // Only a combination fails this test, so each suspect gets the file to itself.
  for (const id of suspects) await catches(id, wholeFile(file));
  const others = active.filter(id => !suspects.includes(id));
  await search(others, [file]);
  await search(active, left.slice(1));
}

for (const { id, caughtBy } of chosen) if (caughtBy && tests.files.includes(caughtBy.file)) await catches(id, caughtBy);
const chosenIds = chosen.map(({ id }) => id);
for (const [area, { nearby }] of Object.entries(AREAS)) {
  const ids = chosenIds.filter(id => id.startsWith(`${area}-`));
  await search(
    ids,
    nearby.flatMap(path => cheapestFirst(tests.files.filter(file => file.startsWith(path)))),
  );
}
if (!staysNearby) await search(chosenIds, cheapestFirst(tests.files.filter(file => !UNRELATED.test(file))));
const failsAnyway = await tests.firstFailure([], [...catchers.values()]);
await tests.close();

const survivors = chosen.filter(({ id }) => !catchers.has(id));
for (const { id, file, from, to } of survivors) console.log(`✗ ${id} survives in ${file}: ${from} → ${to}`);
if (survivors.length > 0) console.log(`  Add a test, or say under "harmless" in ${SAMPLE} why nothing changes.`);
if (failsAnyway)
  console.log(`✗ ${failsAnyway.file} proves nothing, as it fails without a mutation: ${failsAnyway.test}`);
const harmless = named.length > 0 ? '' : `, ${sample.length - chosen.length} harmless`;
console.log(`${catchers.size} caught, ${survivors.length} survived${harmless}`);
process.exitCode = survivors.length > 0 || failsAnyway ? 1 : 0;
