// The results of jobs, each of which is kept under the key of its inputs.
import { globSync, readFileSync } from 'node:fs';
import { copyFile, mkdtemp, rename, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import type { StepReport } from '../run-step.ts';
import type { KeyedJob, Tree } from './inputs.ts';

export const RESULTS = '.e2e-results';

export interface JobResult extends StepReport {
  readonly name: string;
  readonly key: string;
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

export async function listTree(hash: string): Promise<Tree> {
  const { stdout } = await execa('git', ['ls-tree', '-r', '-z', hash]);
  return new Map(stdout.matchAll(/([^\t]+)\t([^\0]+)\0/g).map(([, entry = '', path = '']) => [path, entry]));
}

/** The path of a job's files, without their endings. */
export const stemOf = ({ name, key }: Pick<KeyedJob, 'name' | 'key'>): string =>
  join(RESULTS, name.replace(/^test\/(e2e\/full\/)?|\.test\.ts$/g, '').replaceAll('/', '-'), key);

export async function keepResult(result: JobResult): Promise<void> {
  const path = `${stemOf(result)}.result`;
  await writeFile(`${path}.new`, JSON.stringify(result));
  await rename(`${path}.new`, path);
}

/** Reads all results, the newest first. */
export function readResults(): readonly JobResult[] {
  return globSync(`${RESULTS}/*/*.result`)
    .map((path): JobResult => JSON.parse(readFileSync(path, 'utf8')))
    .toSorted((a, b) => b.endedAtMs - a.endedAtMs);
}
