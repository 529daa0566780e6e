import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import {
  type EtcdSettings,
  type HostSettings,
  type Launch,
  resolveSettings,
  type Sourced,
} from '../../etcd/model/settings.ts';
import { cachedOutput } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { READ_SETTINGS } from '../../host/scripts/read-settings.ts';
import { parseSections, type Section } from '../../host/sections.ts';
import { retryOnTimeout } from '../../host/timeouts.ts';
import { startConditionsIn } from './start-conditions.ts';
import { assignments, launchOf, loadedService, orderDropIns, specifiersOf, writtenService } from './unit-syntax.ts';

/**
 * Reads, with one command, whether etcd is set up on a host, its running settings, and the settings for its next start.
 */
export async function readUnitSettings(probe: Probe, unit = 'etcd', isStartedByUnit = true): Promise<HostSettings> {
  const command = readCommand(['sh', '-c', READ_SETTINGS, 'settings', unit], { timeoutMs: LIMITS.read.ms });
  const out = await retryOnTimeout(command, attempt => cachedOutput(probe, 'setup', attempt));
  const settings = parseSettings(scriptOutput(out, `the settings of etcd on ${probe.name}`), unit, isStartedByUnit);
  if (settings) return settings;
  throw new Failure('unknown-state', `${probe.name} does not report how etcd is started`, {
    choices: [{ purpose: `On ${probe.name}`, command: `systemctl cat ${unit}` }],
  });
}

/**
 * Parses the output of `READ_SETTINGS`, or returns undefined if it is truncated. `isStartedByUnit` is false if the
 * member is known to be started by something other than the unit.
 */
export function parseSettings(output: string, unit = 'etcd', isStartedByUnit = true): HostSettings | undefined {
  const sections = parseSections(output);
  /** Returns the contents of all sections of one kind, keyed by section name. */
  const texts = (wanted: string): ReadonlyMap<string, string> =>
    new Map(sections.filter(({ kind }) => kind === wanted).map(({ name, text }) => [name, text]));
  const text = (kind: string): string | undefined => [...texts(kind).values()][0];
  if (text('end') === undefined) return undefined;

  const properties = text('loaded') ?? '';
  const property = (name: string): string | undefined => new RegExp(`^${name}=(.+)$`, 'm').exec(properties)?.[1];
  const load = LOAD_STATES.get(property('LoadState') ?? '') ?? 'missing';
  const unitFiles = [...texts('unit')].slice(0, 1);
  const resolve = (launch: Launch): EtcdSettings => resolveSettings(launch, texts('config-file'));

  const machineId = text('machine-id');
  const specifiers = specifiersOf(unit, { hostname: text('hostname') ?? '', machineId });
  const units = new Map([...unitFiles, ...orderDropIns(texts('drop-in'))]);
  const service = writtenService(units, specifiers);
  const written = service.command.length > 0 ? launchOf(service, texts('environment-file')) : undefined;
  const loaded =
    load === 'loaded' ? withFiles(launchOf(loadedService(properties), texts('environment-file')), written) : written;
  const nextStart = loaded && resolve(loaded);
  const afterReload = written && resolve(written);

  const processes = parseProcesses(sections);
  const dataDirs = [nextStart?.dataDir, afterReload?.dataDir].filter(path => path !== undefined);
  const own =
    processes.find(({ pid }) => pid === property('MainPID')) ??
    processes.find(({ isInUnit }) => isInUnit) ??
    processes.find(({ launch }) => dataDirs.includes(resolve(launch).dataDir)) ??
    (isStartedByUnit && dataDirs.length > 0 ? undefined : likeliestMember(processes, resolve));
  // A process whose environment is unreadable cannot be distinguished from the platform's own etcd.
  const candidates = own ? [own] : processes;
  return {
    unit: { load, state: property('ActiveState') ?? 'unknown', file: unitFiles[0]?.[0] },
    running: own && resolve(withFiles(own.launch, written)),
    others: processes.filter(other => other !== own).map(({ launch }) => resolve(launch)),
    conditions: startConditionsIn(sections, Number(own?.pid ?? 0), afterReload ?? nextStart),
    machineId,
    containerLauncher: text('container'),
    startScript: text('script'),
    nextStart,
    afterReload,
    files: [
      ...[...units.keys()].map(path => ({ kind: 'unit', path }) as const),
      ...[...texts('environment-file').keys()].map(path => ({ kind: 'environment', path }) as const),
      ...[...texts('config-file').keys()].map(path => ({ kind: 'config', path }) as const),
    ],
    unreadable: [...texts('unreadable').keys(), ...candidates.flatMap(({ unreadable }) => unreadable ?? [])],
  };
}

const LOAD_STATES: ReadonlyMap<string, HostSettings['unit']['load']> = new Map([
  ['loaded', 'loaded'],
  ['masked', 'masked'],
]);

interface EtcdProcess {
  readonly pid: string;
  /** True if the process is in the unit's control group, which includes the child of a wrapper script. */
  readonly isInUnit: boolean;
  readonly launch: Launch;
  /** The path of the process's environment file, set only if the user may not read it. */
  readonly unreadable: string | undefined;
}

/**
 * Parses the etcd processes. Each begins with an `arguments` section, which is followed by the sections with its
 * details.
 */
function parseProcesses(sections: readonly Section[]): readonly EtcdProcess[] {
  const starts = sections.flatMap(({ kind }, at) => (kind === 'arguments' ? [at] : []));
  return starts.flatMap((start, index): EtcdProcess[] => {
    const [words, ...details] = sections.slice(start, starts[index + 1]);
    // A process that has ended and is not yet reaped has no arguments.
    if (!words?.text) return [];
    const detail = (wanted: string): Section | undefined => details.find(({ kind }) => kind === wanted);
    const launch = {
      words: words.text.split('\n').map(value => ({ value, file: undefined })),
      environment: assignments(detail('environment')?.text.split('\n') ?? [], undefined),
      workingDirectory: detail('directory')?.text ?? '',
    };
    const unreadable = detail('unreadable-environment')?.name;
    return [{ pid: words.name, isInUnit: detail('in-unit') !== undefined, launch, unreadable }];
  });
}

/**
 * Picks the member among several etcd processes if no unit identifies it. The process on port 2379 is preferred,
 * regardless of which started first.
 */
function likeliestMember(
  processes: readonly EtcdProcess[],
  resolve: (launch: Launch) => EtcdSettings,
): EtcdProcess | undefined {
  return processes.find(({ launch }) => resolve(launch).clientUrls.some(url => url.endsWith(':2379'))) ?? processes[0];
}

/**
 * Finds the file that sets each argument and variable. Neither the process nor systemd reports that, so the present
 * files are used.
 */
function withFiles(launch: Launch, written: Launch | undefined): Launch {
  if (!written) return launch;
  const lineOf = ({ words }: Launch): string => words.map(({ value }) => value).join(' ');
  const located = (found: Sourced, candidates: readonly (Sourced | undefined)[]): Sourced =>
    candidates.findLast(candidate => candidate?.value === found.value) ?? found;
  return {
    words: lineOf(launch) === lineOf(written) ? written.words : launch.words.map(word => located(word, written.words)),
    environment: new Map(
      [...launch.environment].map(([name, found]) => [name, located(found, [written.environment.get(name)])]),
    ),
    workingDirectory: launch.workingDirectory,
  };
}
