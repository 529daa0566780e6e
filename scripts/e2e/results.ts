// The results of `npm run e2e:full`, which are kept under git's hash of the tree that was tested.
import { globSync, readFileSync } from 'node:fs';
import { copyFile, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { StepReport } from '../run-step.ts';

export const RESULTS = '.e2e-results';

export interface JobResult extends StepReport {
  readonly name: string;
  readonly tree: string;
  readonly endedAtMs: number;
}

export const revision = async (...words: string[]): Promise<string> =>
  (await execa('git', ['rev-parse', ...words])).stdout;

/** Returns the hash that the tree would have if all changes were committed. The real index is left alone. */
export async function workingTree(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'quorate-index-'));
  const env = { GIT_INDEX_FILE: join(folder, 'index') };
  try {
    await copyFile(await revision('--git-path', 'index'), env.GIT_INDEX_FILE);
    await execa('git', ['add', '--all'], { env });
    return (await execa('git', ['write-tree'], { env })).stdout;
  } finally {
    await rm(folder, { recursive: true });
  }
}

/** The path of a job's files, without their endings. */
export const stemOf = (tree: string, name: string): string =>
  join(RESULTS, tree, name.replace(/^test\/e2e\/|\.test\.ts$/g, '').replaceAll('/', '-'));

export async function keepResult(result: JobResult): Promise<void> {
  const path = `${stemOf(result.tree, result.name)}.result`;
  await writeFile(`${path}.new`, JSON.stringify(result));
  await rename(`${path}.new`, path);
}

/** Reads the results of all trees, the newest first. */
export function readResults(): readonly JobResult[] {
  return globSync(`${RESULTS}/*/*.result`)
    .map((path): JobResult => JSON.parse(readFileSync(path, 'utf8')))
    .toSorted((a, b) => b.endedAtMs - a.endedAtMs);
}
