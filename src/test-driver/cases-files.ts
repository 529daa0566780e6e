// Pairs a custom module `NAME.ts` with the file `NAME.cases.ts` beside it.
import { existsSync, readdirSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import type { Io } from '../io/io.ts';
import { readText } from '../io/text-file.ts';
import { MODULE_ENDINGS } from '../project/own-modules.ts';

const CASES_ENDING = /\.cases\.m?[jt]s$/;

function withSomeEnding(io: Io, stem: string): string | undefined {
  return MODULE_ENDINGS.map(ending => join(`${stem}.${ending}`)).find(file => existsSync(resolve(io.cwd, file)));
}

export const moduleFileFor = (io: Io, cases: string): string | undefined =>
  withSomeEnding(io, cases.replace(CASES_ENDING, ''));

/** Returns the file of cases that a user means by naming either that file or its module. */
export function casesFileFor(io: Io, path: string): string | undefined {
  return CASES_ENDING.test(path) ? join(path) : withSomeEnding(io, path.replace(/\.\w+$/, '.cases'));
}

/** A project can have files with this ending for other programs, so the file or its module must import quorate. */
export function isCasesFile(io: Io, path: string): boolean {
  if (!CASES_ENDING.test(path)) return false;
  const files = [path, moduleFileFor(io, path) ?? []].flat();
  return files.some(file => /["']quorate(?:\/testing)?["']/.test(readText(io)(file) ?? ''));
}

/** True if a test for Node's runner imports this file, which can then have any name and any exports. */
export function isImportedByTest(io: Io, cases: string): boolean {
  const folder = dirname(cases);
  const tests = readdirSync(resolve(io.cwd, folder)).filter(name => /\.test\.[mc]?[jt]s$/.test(name));
  return tests.some(name => readText(io)(join(folder, name))?.includes(`/${basename(cases)}`));
}
