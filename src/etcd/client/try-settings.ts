// Validates settings with the installed etcd before a member is restarted with them.

import { closestMatch } from 'leven';
import type { Advice } from '../../core/commands/advice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import { reachesOut, SCRATCH_IDENTITY, SETTINGS_FAIL, TRY_SETTINGS } from '../../host/scripts/try-settings.ts';
import { configValue, isAboutTls, type Options } from '../model/options.ts';
import { type EtcdSettings, variableOf } from '../model/settings.ts';
import { lastLine } from './client.ts';

const START_LIMIT_MS = 60_000;

/**
 * Throws Failure `invalid-value` unless the etcd binary `program` recognizes all `options` and can start with them
 * added to `settings`.
 */
export async function checkOptions(
  probe: Probe,
  program: string,
  settings: EtcdSettings,
  options: Options,
): Promise<void> {
  await Promise.all(Object.keys(options).map(name => checkFlag(probe, program, settings, name, options[name] ?? null)));
  const complaint = await trialStartError(probe, program, settings, options);
  if (complaint === undefined) return;
  const isDurationError = /time\.Duration/.test(complaint);
  throw new Failure(
    'invalid-value',
    `etcd on ${probe.name} would not start with these options: ${complaint}`,
    noteOrHelp(
      isDurationError ? 'a configuration file of etcd has this duration in nanoseconds, without a unit' : undefined,
      probe,
      program,
    ),
  );
}

function noteOrHelp(note: string | undefined, { name }: Probe, program: string): Advice {
  if (note !== undefined) return { note };
  return { choices: [{ purpose: `To see the flags and their values, on ${name}`, command: `${program} --help` }] };
}

/**
 * Checks that etcd accepts an option by passing it as a flag, because etcd ignores unknown environment variables and
 * configuration keys. With `--version`, etcd only parses its flags.
 */
async function checkFlag(
  probe: Probe,
  program: string,
  { values }: EtcdSettings,
  name: string,
  value: Options[string],
): Promise<void> {
  // Allow an existing setting to be removed even if its name is misspelt.
  if (value === null && values.has(name)) return;
  const out = await probe.read(readCommand([program, '--version', `--${name}=${value ?? ''}`]));
  if (out.stderr.includes('flag provided but not defined')) throw await unknownFlag(probe, program, name);
  // A configuration file uses a different syntax for some values, so the trial start of a scratch etcd validates those.
  if (out.code === 0 || value === null || values.has('config-file')) return;
  const [complaint = `status ${out.code}`] = out.stderr.split('\n').filter(line => line.trim() !== '');
  throw new Failure(
    'invalid-value',
    `etcd on ${probe.name} does not accept --${name}=${value}: ${complaint}`,
    noteOrHelp((await readFlags(probe, program)).get(name), probe, program),
  );
}

async function unknownFlag(probe: Probe, program: string, name: string): Promise<Failure> {
  const names = [...(await readFlags(probe, program)).keys()];
  const renamed = names.find(known => known === `experimental-${name}` || `experimental-${known}` === name);
  const meant = renamed ?? closestMatch(name, names, { maxDistance: Math.ceil(name.length / 3) });
  return new Failure(
    'invalid-value',
    `etcd on ${probe.name} has no flag --${name}`,
    noteOrHelp(meant && `did you mean ${meant}?`, probe, program),
  );
}

/** Returns the flags that etcd's help lists, each with its default and its description. */
async function readFlags(probe: Probe, program: string): Promise<ReadonlyMap<string, string>> {
  const { stdout, stderr } = await probe.read(readCommand([program, '--help']));
  const entries = `${stdout}\n${stderr}`.matchAll(/^[ \t]{1,8}--([\w-]+)((?: .*)?)\n[ \t]{0,16}(.*)/gm);
  return new Map(
    [...entries].map(([, name = '', usual, about]) => [name, `etcd's help has --${name}${usual}: ${about}`]),
  );
}

/**
 * Starts a scratch etcd with a member's settings plus `options`. Returns its error message if it exits, or undefined if
 * it starts.
 */
export async function trialStartError(
  probe: Probe,
  program: string,
  { values }: EtcdSettings,
  options: Options = {},
): Promise<string | undefined> {
  const kept = [...values].filter(([name]) => !Object.hasOwn(options, name));
  const given = Object.entries(options).flatMap(([name, value]) =>
    value === null ? [] : [[name, { value: String(value), form: 'flag' }] as const],
  );
  const tried = [...kept, ...given].filter(([name]) => /^[\w-]+$/.test(name) && !reachesOut(name) && !isAboutTls(name));
  const words = tried.map(
    ([name, { value, form }]) => `${form === 'variable' ? variableOf(name) : `--${name}`}=${value}`,
  );
  const keys = Object.fromEntries(tried.map(([name, { value }]) => [name, configValue(name, value)]));
  const hasFile = values.has('config-file');
  const argv = ['sh', '-c', TRY_SETTINGS, 'try', program, ...(hasFile ? [] : words)];
  const input = hasFile ? JSON.stringify({ ...keys, ...SCRATCH_IDENTITY }) : '';
  const out = await probe.read(readCommand(argv, { input, timeoutMs: START_LIMIT_MS }));
  if (out.code === 0) return undefined;
  if (out.code === SETTINGS_FAIL) return fatalErrorIn(out.stdout);
  throw new Failure('task-failed', `the settings of etcd cannot be tried on ${probe.name}: ${lastLine(out.stderr)}`);
}

const ERROR_FIELD = /"error":"((?:[^"\\]|\\.)*)"/;

/** Patterns for the fatal error messages that etcd 3.4 and later write to their log. */
const FATAL_ERROR_PATTERNS = [
  /^panic: (.*)/m,
  /^((?:invalid (?:boolean )?value|flag provided but not defined).*)/m,
  ERROR_FIELD,
  / [CE] \| [\w/]+: (?:error verifying flags, )?(.*?)(?:\. See 'etcd --help'\.)?$/m,
];

export function fatalErrorIn(log: string): string {
  // Before the fatal error, etcd may log others that it survives, such as the lack of a default route.
  const lastFirst = log.split('\n').toReversed().join('\n');
  const found = FATAL_ERROR_PATTERNS.map(pattern => pattern.exec(lastFirst)?.[1]).find(text => text !== undefined);
  // A panic repeats only the message of the line before it, whose error is the cause.
  const before = log.split('\n').find(line => line.includes(`"msg":"${found}"`));
  const cause = ERROR_FIELD.exec(before ?? '')?.[1];
  return (cause === undefined ? found : `${found}: ${cause}`)?.replaceAll('\\"', '"') ?? lastLine(log);
}
