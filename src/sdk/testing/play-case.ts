// Runs one test case of a module in the same order as the runner: lint, observe, risks, apply, observe.

import assert from 'node:assert/strict';
import { memoizeByObject } from '../../core/cache/memoize.ts';
import { Failure } from '../../core/failure.ts';
import type { ManualStepContext } from '../../core/manual-steps.ts';
import type { ConvergeModule, Module } from '../../core/module.ts';
import { convertParameters, ignoredParameters } from '../../core/parameters/convert.ts';
import { isRecord, type Json, type JsonMap } from '../../core/value.ts';
import { withAbsolutePaths } from '../../host/host-path.ts';
import { sendUntilMade } from '../../host/retry.ts';
import { withoutScriptNames } from '../../host/scripts/named-script.ts';
import { compileParams } from '../custom/params.ts';
import type { ModuleCase } from './module-case.ts';
import { type Recording, scriptedHost } from './scripted-host.ts';

type Result = Record<string, Json>;

/** Runs a case, and fails the calling test if the module does not behave as expected. */
export async function playCase(module: Module, scene: ModuleCase): Promise<void> {
  const { lint, failure, ...rest } = scene.expect;
  if (lint !== undefined) {
    const findings = [...(module.lint?.(scene.params) ?? []), ...ignoredParameters(module, scene.params)];
    includes(findings, lint, 'findings');
    if (Object.keys(rest).length === 0 && failure === undefined) return;
  }
  const { host, recording } = scriptedHost(scene);
  const params: JsonMap = structuredClone(scene.params);
  convertParameters(module, params);
  accepted(module.params, params);
  let result: Result | undefined;
  let thrown: unknown;
  try {
    result = await carryOut(module, scene, await withAbsolutePaths(module, params, host), host, recording);
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    thrown = error;
  }
  if (failure !== undefined) {
    assert.ok(thrown instanceof Failure, 'it was to fail');
    assert.equal(thrown.code, failure.code);
    if (failure.message) assert.match(thrown.message, failure.message);
    if (failure.hint) assert.match(thrown.hint ?? '', failure.hint);
    if (rest.result) includes(thrown.result, rest.result, 'result');
  } else {
    if (thrown !== undefined) throw thrown;
    if (result !== undefined) accepted(module.returns, structuredClone(result));
    if (rest.result) includes(result, rest.result, 'result');
  }
  same(recording.runs, rest.runs?.map(withoutScriptNames) ?? [], 'commands that it ran');
  same(recording.writes, rest.writes ?? {}, 'files that it wrote');
  if (rest.sleptMs !== undefined) assert.equal(recording.sleptMs, rest.sleptMs);
  let from = 0;
  for (const wanted of rest.progress ?? []) {
    const at = recording.progress.findIndex((text, index) => index >= from && wanted.test(text));
    assert.ok(at >= 0, `${wanted} among ${JSON.stringify(recording.progress.slice(from))}`);
    from = at + 1;
  }
}

type Host = ReturnType<typeof scriptedHost>['host'];

async function carryOut(
  module: Module,
  scene: ModuleCase,
  params: JsonMap,
  host: Host,
  recording: Recording,
): Promise<Result | undefined> {
  const wanted = scene.expect;
  switch (module.kind) {
    case 'control': {
      const effects = module.control(params);
      if (wanted.effects) same(effects, wanted.effects, 'effects');
      return undefined;
    }
    case 'observe':
      if (wanted.byHand) same(module.byHand?.(params, placeIn(scene, host)), wanted.byHand, 'commands by hand');
      return asResult(await module.observe(host, params));
    case 'act': {
      if (wanted.repeat) assert.equal(module.repeat(params), wanted.repeat);
      const done = await module.done?.(host, params);
      if (done !== undefined) return asResult(done);
      const risks = module.risks(params, host.name, host.files);
      if (wanted.risks) same(risks, wanted.risks, 'risks');
      if (wanted.byHand) same(module.byHand?.(params, placeIn(scene, host)), wanted.byHand, 'commands by hand');
      const result = await module.apply(host, params);
      if (wanted.evidence) includes(module.proves?.(result, host.clock.now()) ?? [], wanted.evidence, 'evidence');
      return asResult(result);
    }
    case 'converge':
      return converge(module, scene, params, host, recording);
  }
}

async function converge(
  module: ConvergeModule,
  scene: ModuleCase,
  params: JsonMap,
  host: Host,
  recording: Recording,
): Promise<Result | undefined> {
  const wanted = scene.expect;
  const first = await module.observe(host, params);
  if (first.kind !== 'differs') {
    const expectsNone = Array.isArray(wanted.changes) && wanted.changes.length === 0;
    if (wanted.changes !== undefined) same(first.kind, expectsNone ? 'same' : wanted.changes, 'what is found');
    return first.kind === 'same' ? asResult(first.result) : undefined;
  }
  if (wanted.changes === undefined)
    assert.fail(`the module finds a difference, so \`expect\` needs \`changes\`: ${JSON.stringify(first.changes)}`);
  same(first.changes, wanted.changes, 'what differs');
  const risks = module.risks(params, first.state);
  if (wanted.risks) same(risks, wanted.risks, 'risks');
  if (wanted.byHand)
    same(module.byHand?.(params, placeIn(scene, host), first.state), wanted.byHand, 'commands by hand');
  let { state } = first;
  const added = await sendUntilMade<unknown>(host, {
    send: async () => ({ result: (await module.apply(host, params, state)) ?? {} }),
    async observeAgain() {
      const now = await module.observe(host, params);
      if (now.kind === 'unknown') throw new Failure('unknown-state', now.why);
      if (now.kind === 'same') return { result: {} };
      state = now.state;
      return undefined;
    },
  });
  const limitMs = recording.sleptMs + module.settleMs(params);
  for (;;) {
    const now = await module.observe(host, params, state);
    if (now.kind === 'same') return { ...asResult(now.result), ...asResult(added) };
    if (recording.sleptMs >= limitMs) throw new Failure('not-settled', `still ${JSON.stringify(now)}`);
    await host.clock.sleep(1000, host.signal);
  }
}

function placeIn({ groups = {} }: ModuleCase, { name, cluster }: Host): ManualStepContext {
  return { host: name, cluster, etcdHosts: groups.etcd ?? [name], unknown: [] };
}

/** Compiling a schema takes far longer than a case does, so the cases of a module share their validators. */
const validatorOf = memoizeByObject((schema: object) => compileParams(schema));

/** Fills in defaults, and fails if the value does not match the schema. */
function accepted(schema: object, value: unknown): void {
  const errors = validatorOf(schema)(value).map(({ path, message }) => `${path.join('.')} ${message}`);
  same(errors, [], `faults of ${JSON.stringify(value)} by its schema`);
}

/** Compares two values as JSON, so an undefined field equals a missing one. */
function same(actual: unknown, wanted: unknown, what: string): void {
  // The values are wrapped under their name, because an assertion message would replace the diff.
  assert.deepEqual({ [what]: plain(actual) }, { [what]: plain(wanted) });
}

const plain = (value: unknown): unknown => (value === undefined ? undefined : JSON.parse(JSON.stringify(value)));

/**
 * Asserts a partial match that allows extra fields but no extra list items. `assert.partialDeepStrictEqual` would
 * accept a longer list.
 */
function includes(actual: unknown, wanted: unknown, what: string): void {
  same(narrowed(plain(actual), plain(wanted)), wanted, what);
}

function narrowed(actual: unknown, wanted: unknown): unknown {
  if (Array.isArray(actual) && Array.isArray(wanted)) return actual.map((item, i) => narrowed(item, wanted[i]));
  if (!isRecord(actual) || !isRecord(wanted)) return actual;
  return Object.fromEntries(
    Object.entries(actual).flatMap(([key, value]) =>
      Object.hasOwn(wanted, key) ? [[key, narrowed(value, wanted[key])]] : [],
    ),
  );
}

function asResult(value: unknown): Result {
  return JSON.parse(JSON.stringify(value));
}
