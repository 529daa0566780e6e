// Runs the cases of custom modules, and checks that a run could load each module.

import { AssertionError } from 'node:assert';
import { basename, join, resolve } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { Cancelled, Failure, messageOf } from '../core/failure.ts';
import type { Module } from '../core/module.ts';
import type { Io } from '../io/io.ts';
import type { Problem } from '../playbook-tests/problem.ts';
import { whyNotLoaded } from '../project/check-modules.ts';
import { isModule, whyNoModule } from '../sdk/custom/check.ts';
import { importUserFile, type NoModule } from '../sdk/custom/load.ts';
import { placeIn } from '../sdk/custom/wrap.ts';
import type { ModuleCase } from '../sdk/testing/module-case.ts';
import { playCase } from '../sdk/testing/play-case.ts';
import { isImportedByTest, moduleFileFor } from './cases-files.ts';
import type { FoundTests } from './find-tests.ts';
import { resultOf, type TestResult } from './results.ts';

interface LoadedCases {
  readonly module: Module;
  readonly moduleFile: string;
  readonly cases: readonly ModuleCase[];
}

const SEE_MANUAL = 'docs/writing-a-module.md shows a module with its cases';

/** Yields a result for each case, and a failed one for each file that cannot be used. Throws `Cancelled`. */
export async function* runModuleCases(io: Io, found: FoundTests, stop: AbortSignal): AsyncGenerator<TestResult> {
  const broken = new Set<string | undefined>();
  for (const file of found.modules) {
    const problem = await whyNotLoaded(io, file);
    if (!problem) continue;
    broken.add(file);
    yield resultOf(file, 'the module loads', 0, { message: `${problem.why} [invalid-module]`, hint: problem.hint });
  }
  for (const file of found.cases) {
    if (broken.has(moduleFileFor(io, file))) continue;
    const loaded = await loadCases(io, file);
    if (!('why' in loaded)) yield* playAll(io, file, loaded, stop);
    else if (!isImportedByTest(io, file))
      yield resultOf(file, 'the cases load', 0, { message: loaded.why, hint: loaded.hint });
  }
}

async function loadCases(io: Io, file: string): Promise<LoadedCases | NoModule> {
  const [name = ''] = basename(file).split('.');
  const moduleFile = moduleFileFor(io, file);
  if (moduleFile === undefined)
    return { why: `there is no module ${name} beside ${file}`, hint: 'the cases of NAME.ts are in NAME.cases.ts' };
  const load = (path: string) => importUserFile(resolve(io.cwd, path), path, join(io.packageRoot, 'dist'));
  const [ofModule, ofCases] = [await load(moduleFile), await load(file)];
  if ('why' in ofModule) return ofModule;
  if ('why' in ofCases) return { ...ofCases, hint: SEE_MANUAL };
  const module = ofModule.exported.default;
  if (!isModule(module, name)) return { why: `${moduleFile} ${whyNoModule(module, name)}`, hint: SEE_MANUAL };
  const { cases } = ofCases.exported;
  if (!Array.isArray(cases) || cases.length === 0)
    return { why: `${file} does not export a list \`cases\` with at least one case`, hint: SEE_MANUAL };
  if (cases.every(isCase)) return { module, moduleFile, cases };
  const position = cases.findIndex(one => !isCase(one)) + 1;
  return { why: `case ${position} of ${file} lacks one of \`name\`, \`params\` and \`expect\``, hint: SEE_MANUAL };
}

function isCase(value: unknown): value is ModuleCase {
  return typeof value === 'object' && value !== null && ['name', 'params', 'expect'].every(key => key in value);
}

async function* playAll(io: Io, file: string, loaded: LoadedCases, stop: AbortSignal): AsyncGenerator<TestResult> {
  for (const scene of loaded.cases) {
    if (stop.aborted) throw new Cancelled('the tests were interrupted');
    const startMs = io.clock.now();
    const problem = await playCase(loaded.module, scene).then(
      () => undefined,
      error => problemOf(error, loaded.moduleFile),
    );
    yield resultOf(file, String(scene.name), io.clock.now() - startMs, problem);
  }
}

function problemOf(error: unknown, moduleFile: string): Problem {
  // Node colours the difference if it runs on a terminal.
  if (error instanceof AssertionError) return { message: stripVTControlCharacters(error.message).trimEnd() };
  if (error instanceof Failure) {
    const hint = `if that is right, expect it with \`failure: { code: '${error.code}' }\``;
    return { message: `${moduleFile} failed: ${error.message}`, hint };
  }
  const message = messageOf(error);
  const place = placeIn(error, moduleFile);
  return { message: place === '' ? message : `${moduleFile}${place}: ${message}` };
}
