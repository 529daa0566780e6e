// Finds the tests of playbooks and of custom modules in the paths of `quorate test`.
import { readdir, stat } from 'node:fs/promises';
import { dirname, join, resolve } from 'node:path';
import { shellCommand } from '../core/manual-steps.ts';
import type { Source } from '../core/source.ts';
import { visibleLine } from '../core/visible.ts';
import type { Io } from '../io/io.ts';
import { shippedNames } from '../io/playbook-paths.ts';
import { readText } from '../io/text-file.ts';
import { whyDistrusted } from '../io/trust.ts';
import { filesBelow, filesToLint } from '../lint-driver/files.ts';
import { hasTestName, looksLikeTests } from '../playbook-tests/is-test-file.ts';
import { modulesTestedAt } from '../project/check-modules.ts';
import { casesFileFor, isCasesFile, moduleFileFor } from './cases-files.ts';

export interface FoundTests {
  readonly ofPlaybooks: Source[];
  /** The files `NAME.cases.ts`. */
  readonly cases: Set<string>;
  /** The files for Node's test runner. */
  readonly ofModules: string[];
  /** The custom modules that a run must be able to load. */
  readonly modules: Set<string>;
}

/** A usage error on the command line. */
export class UsageError extends Error {
  readonly hint: string | undefined;

  constructor(message: string, hint?: string) {
    super(message);
    this.hint = hint;
  }
}

const HOW_TO_BEGIN =
  'a test is a file NAME.test.yml, or NAME.cases.ts beside a module; quorate new playbook NAME and quorate new module NAME write one';

/** Finds the tests in `paths`, or by default in the working directory and `modules`. Throws `UsageError`. */
export async function findTests(io: Io, paths: readonly string[]): Promise<FoundTests> {
  const found: FoundTests = { ofPlaybooks: [], cases: new Set(), ofModules: [], modules: new Set() };
  if (paths.length === 0) {
    const count = await addFolder(io, '.', 'modules', found);
    if (count === 0) throw new UsageError('there is no test in this folder or below it', HOW_TO_BEGIN);
  }
  for (const path of new Set(paths)) {
    const there = await stat(resolve(io.cwd, path)).catch(() => undefined);
    if (!there) {
      const isShipped = (await shippedNames(io)).includes(path);
      if (isShipped) throw new UsageError(`${path} is a playbook, not a test; a test names it in \`run.playbook\``);
      throw new UsageError(`there is no file or folder ${path}`, HOW_TO_BEGIN);
    }
    if (!there.isDirectory()) await addFile(io, path, found);
    else if ((await addFolder(io, path, path, found)) === 0)
      throw new UsageError(`there is no test in ${path}`, HOW_TO_BEGIN);
  }
  const unique = new Map(found.ofPlaybooks.map(source => [resolve(io.cwd, source.name), source]));
  return { ...found, ofPlaybooks: [...unique.values()] };
}

async function addFile(io: Io, path: string, found: FoundTests): Promise<void> {
  if (/\.[mc]?[jt]s$/.test(path)) {
    const cases = casesFileFor(io, path);
    if (cases !== undefined) found.cases.add(cases);
    else if (/^export default defineModule\b/m.test(readText(io)(path) ?? ''))
      throw new UsageError(`the module ${path} has no cases`, `write them in ${path.replace(/(?=\.\w+$)/, '.cases')}`);
    else found.ofModules.push(path);
    // A user who names a test trusts the module that it imports.
    for (const file of await modulesTestedAt(io, path, false)) found.modules.add(file);
    return;
  }
  const text = readText(io)(path);
  if (text === undefined) throw new UsageError(`${path} cannot be read as text`);
  if (/^[- ] (?:hosts|[\w.]*import_playbook):|^- \{.*\bhosts:/m.test(text) && !looksLikeTests(text)) {
    const ofTest = path.replace(/(?:\.ya?ml)?$/, '.test.yml');
    const hasTest = !hasTestName(path) && readText(io)(ofTest) !== undefined;
    const advice = hasTest ? `type: quorate test ${shellCommand([ofTest])}` : 'a test names it in `run.playbook`';
    throw new UsageError(`${path} is a playbook, not a test; ${advice}`);
  }
  if (!hasTestName(path))
    throw new UsageError(`${path} is not a test, because its name does not end in .test.yml, .cases.ts or .test.ts`);
  found.ofPlaybooks.push({ name: path, text });
}

/** Adds the tests below `folder`, and those for Node's test runner in `modules`. Returns the number of files. */
async function addFolder(io: Io, folder: string, modules: string, found: FoundTests): Promise<number> {
  const ofPlaybooks = await addPlaybookTests(io, folder, found);
  return ofPlaybooks + (await addCases(io, folder, found)) + (await addModuleTests(io, modules, found));
}

/** Adds the playbook tests in a folder to `found`, and returns the number of files. */
async function addPlaybookTests(io: Io, folder: string, found: FoundTests): Promise<number> {
  const { files } = await filesToLint(io, [folder], path => !hasTestName(path));
  const before = found.ofPlaybooks.length;
  for (const name of files) {
    const text = readText(io)(name);
    if (text === undefined) throw new UsageError(`${name} cannot be read as text`);
    if (!looksLikeTests(text)) {
      io.err.write(`note: ${visibleLine(name)} is left out, because it is not a list of tests with \`run\`\n`);
      continue;
    }
    mustBeTrusted(io, folder, [name]);
    found.ofPlaybooks.push({ name, text });
  }
  return found.ofPlaybooks.length - before;
}

async function addCases(io: Io, folder: string, found: FoundTests): Promise<number> {
  // A run loads the modules of `modules` even if that folder is a link, or git ignores it.
  const below = [...(await filesBelow(io, folder)), ...(await filesIn(io, join(folder, 'modules')))];
  const files = [...new Set(below)].filter(file => isCasesFile(io, file));
  for (const place of new Set(files.map(file => dirname(file)))) {
    const modules = await modulesTestedAt(io, place, true);
    const cases = files.filter(file => dirname(file) === place);
    mustBeTrusted(io, place, [...cases, ...cases.flatMap(file => moduleFileFor(io, file) ?? []), ...modules]);
    for (const file of cases) found.cases.add(file);
    for (const file of modules) found.modules.add(file);
  }
  return files.length;
}

async function filesIn(io: Io, folder: string): Promise<readonly string[]> {
  return (await readdir(resolve(io.cwd, folder)).catch(() => [])).map(entry => join(folder, entry));
}

async function addModuleTests(io: Io, folder: string, found: FoundTests): Promise<number> {
  const tests = (await filesIn(io, folder)).filter(file => /\.test\.[mc]?[jt]s$/.test(file));
  if (tests.length === 0) return 0;
  const modules = await modulesTestedAt(io, folder, true);
  mustBeTrusted(io, folder, [...tests, ...modules]);
  found.ofModules.push(...tests.sort());
  for (const file of modules) found.modules.add(file);
  return tests.length;
}

function mustBeTrusted(io: Io, folder: string, files: readonly string[]): void {
  const why = files.map(file => whyDistrusted(resolve(io.cwd, file))).find(Boolean);
  if (why === undefined) return;
  throw new UsageError(
    `the tests in ${folder} are not run, because ${why} [untrusted-file]`,
    'if you trust them, name the files',
  );
}
