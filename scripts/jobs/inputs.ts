// Decides which files a job's result depends on. A file counts for every job unless it is known not to.
import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Job } from './parts.ts';

/** git's mode and hash of each file of a tree, by its path. */
export type Tree = ReadonlyMap<string, string>;

export interface KeyedJob extends Job {
  /** A digest of the job's inputs. Its result holds as long as this stays the same. */
  readonly key: string;
}

const FIXTURE = /^test\/(compatibility\/fixtures|cases|support)\//;
const TEST_FILE = /^test\/.*\.test(-d)?\.ts$/;
const PAGE = /^(docs\/.*\.(md|svg|html)|[A-Z]+\.md|(test|test\/campaigns|bench|src\/lab\/standin)\/README\.md)$/;
/** `quorate doc` reads this page, so it belongs to the product. */
const PAGE_OF_PRODUCT = 'docs/reference/lint.md';

/** The variables of the tests choose other cases or programs, so they are inputs too. */
export function keyOf(job: Job, tree: Tree, environment: NodeJS.ProcessEnv): string {
  // The tests of the installation pack the manual.
  const readsPages = job.part === 'install' || namesPage(job.files);
  const isInput = (path: string): boolean => {
    if (FIXTURE.test(path) || path === PAGE_OF_PRODUCT) return true;
    if (TEST_FILE.test(path)) return job.files.includes(path);
    return readsPages || !PAGE.test(path);
  };
  const files = [...tree].filter(([path]) => isInput(path));
  const variables = Object.entries(environment).filter(([name]) => name.startsWith('QUORATE_'));
  const inputs = JSON.stringify([files, variables.toSorted()]);
  return createHash('sha256').update(inputs).digest('hex').slice(0, 12);
}

/** True if these test files, or the test code that they import, have a string that names a page. */
function namesPage(files: readonly string[]): boolean {
  const reached = new Set(files);
  for (const file of reached) {
    const source = readFileSync(file, 'utf8');
    if (/\.(md|svg|html)['`]/.test(source)) return true;
    for (const [, relative = ''] of source.matchAll(/from '(\.[^']+)'/g)) {
      const path = join(dirname(file), relative);
      if (!path.startsWith('src/') && existsSync(path)) reached.add(path);
    }
  }
  return false;
}
