// Asks a host whether something is going to stop or restart it, or its etcd. scripts/coming-restarts.sh describes the output.

import type { Probe } from '../core/host.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { shellCommand } from '../core/manual-steps.ts';
import type { ComingRestart } from '../core/platform/coming-restart.ts';
import { readCommand } from './read-command.ts';
import { LIST_RESTARTS } from './scripts/inspections.ts';
import { parseSections, type Section, TICK_MS } from './sections.ts';
import { readJoinedWords } from './shell-analysis/read-command-line.ts';

type Properties = Readonly<Record<string, string | undefined>>;

/** The host's two clocks, and all sections of its answer. */
interface HostOutput {
  readonly nowMs: number;
  readonly uptimeMs: number;
  readonly sections: readonly Section[];
}

/** Returns undefined if the host cannot say. Only a call `withProcesses` looks at the processes that commands have left. */
export async function readComingRestarts(
  probe: Probe,
  withProcesses: boolean,
): Promise<readonly ComingRestart[] | undefined> {
  const argv = ['sh', '-c', LIST_RESTARTS, 'sh', withProcesses ? 'processes' : ''];
  return parseComingRestarts((await probe.read(readCommand(argv, { timeoutMs: LIMITS.read.ms }))).stdout);
}

/** Returns undefined if the output is incomplete. */
export function parseComingRestarts(output: string): readonly ComingRestart[] | undefined {
  const sections = parseSections(output);
  if (!sections.some(({ kind }) => kind === 'complete')) return undefined;
  const [nowS = 0, uptimeS = 0] =
    sections
      .find(({ kind }) => kind === 'clock')
      ?.name.split(' ')
      .map(Number) ?? [];
  const answer = { nowMs: nowS * 1000, uptimeMs: uptimeS * 1000, sections };
  return sections.flatMap(section => READERS[section.kind]?.(section, answer) ?? []);
}

/** The times of files have whole seconds, and an answer takes a moment to arrive. */
const SLACK_MS = 2000;

/** Returns the restarts of a fresh answer that tasks may have set up. A process must have begun before their end. */
export function madeDuring(
  restarts: readonly ComingRestart[],
  { sinceMs, endedMs = Infinity }: { readonly sinceMs: number; readonly endedMs?: number | undefined },
  nowMs: number,
): readonly ComingRestart[] {
  return restarts.filter(({ kind, ageMs }) => {
    const madeAtMs = nowMs - ageMs;
    return madeAtMs >= sinceMs - SLACK_MS && (kind !== 'process' || madeAtMs <= endedMs + SLACK_MS);
  });
}

const READERS: Readonly<Record<string, (section: Section, answer: HostOutput) => readonly ComingRestart[]>> = {
  jobs: queuedJobs,
  logind: ({ text }) => (text.endsWith('true') ? [{ ...SHUTDOWN, reboots: true }] : []),
  scheduled: scheduledShutdown,
  timers: restartingTimers,
  at: jobOfAt,
  process: leftProcess,
};

const SHUTDOWN = { kind: 'shutdown', what: 'a shutdown that has begun', ageMs: 0 } as const;

/** The stop of any service counts, because etcd may depend on it in a way that systemd does not know. */
function queuedJobs({ text }: Section): readonly ComingRestart[] {
  if (/ shutdown\.target +start/.test(text)) return [{ ...SHUTDOWN, reboots: /(reboot|kexec)\.target/.test(text) }];
  const jobs = text.matchAll(/ (\S+\.service) +(stop|restart|try-restart) /g);
  return [...jobs].map(([, unit, type]) => ({ kind: 'job', what: `the ${type} of ${unit}`, ageMs: 0, reboots: false }));
}

function scheduledShutdown({ name: modifiedS, text }: Section, { nowMs }: HostOutput): readonly ComingRestart[] {
  const { MODE: mode = 'shutdown', USEC: dueUs } = propertiesIn(text);
  // `shutdown -k` only warns the users.
  if (mode.startsWith('dry-')) return [];
  const times = { ageMs: nowMs - Number(modifiedS) * 1000, dueInMs: known(Number(dueUs) / 1000 - nowMs) };
  return [
    { kind: 'shutdown', what: `a scheduled ${mode}`, ...times, reboots: mode === 'reboot', cancel: 'shutdown -c' },
  ];
}

function restartingTimers({ text }: Section, { nowMs, uptimeMs, sections }: HostOutput): readonly ComingRestart[] {
  const unitsIn = (shown = ''): readonly Properties[] => shown.split('\n\n').map(propertiesIn);
  const activeSinceMs = (unit?: Properties): number => Number(unit?.ActiveEnterTimestampMonotonic ?? 0) / 1000;
  const timers = unitsIn(text);
  const triggered = sections.find(({ kind }) => kind === 'triggered')?.text.split('\n\n') ?? [];
  // The timers that a boot starts belong to the site, even if a task has caused that boot.
  const bootedMs = activeSinceMs(timers.find(({ Id }) => Id === 'timers.target'));
  return timers.flatMap(timer => {
    const { Id: name = '', Unit: unit = '', SubState: state = '' } = timer;
    if (!/^(waiting|running)$/.test(state) || activeSinceMs(timer) <= bootedMs) return [];
    const shown = triggered.find(one => propertiesIn(one).Id === unit) ?? '';
    const commands = [...shown.matchAll(/argv\[\]=(.*) ; ignore_errors=/g)].map(([, command = '']) => command);
    const outage = outageBy([`systemctl start ${unit}`, ...commands]);
    if (!outage) return [];
    const waits = [
      durationMs(timer.NextElapseUSecMonotonic ?? '') - uptimeMs,
      Date.parse(timer.NextElapseUSecRealtime?.replace(/^\w+ /, '') ?? '') - nowMs,
    ].filter(ms => ms >= 0);
    const dueInMs = state === 'waiting' ? known(Math.min(...waits)) : undefined;
    const cancel = shellCommand(['systemctl', 'stop', name]);
    return [
      { kind: 'timer', what: `the timer ${name}`, ageMs: uptimeMs - activeSinceMs(timer), dueInMs, cancel, ...outage },
    ];
  });
}

/** The name of a job's file has its queue, its number, and its time in minutes, the last two in hex. */
function jobOfAt({ name, text }: Section, { nowMs }: HostOutput): readonly ComingRestart[] {
  const [, id = '', minutes = '', modifiedS] = /^.(\w{5})(\w{8}) (\d+)$/.exec(name) ?? [];
  const outage = outageBy([text, ...text.split('\n')]);
  if (!outage || id === '') return [];
  const number = Number.parseInt(id, 16);
  const times = { ageMs: nowMs - Number(modifiedS) * 1000, dueInMs: Number.parseInt(minutes, 16) * 60_000 - nowMs };
  return [{ kind: 'timer', what: `the job ${number} of at`, ...times, cancel: `atrm ${number}`, ...outage }];
}

/** A shell may be in the middle of the line that has left it. Any other program counts only if its own words restart. */
function leftProcess({ name, text }: Section, { uptimeMs }: HostOutput): readonly ComingRestart[] {
  const [pid, startTicks] = name.split(' ');
  const outage = outageBy([text]) ?? (/^(\S*\/)?(ba|da|z|k|a|mk)?sh( |$)/.test(text) ? { reboots: false } : undefined);
  if (!outage) return [];
  const ageMs = uptimeMs - Number(startTicks) * TICK_MS;
  return [{ kind: 'process', what: `the background process ${pid}`, ageMs, cancel: `kill ${pid}`, ...outage }];
}

/** Returns undefined if none of the commands names a stop or a restart of etcd or of a host. */
function outageBy(commands: readonly string[]): Pick<ComingRestart, 'reboots'> | undefined {
  const effects = commands.flatMap(command => readJoinedWords(command).effects);
  const outages = effects.filter(effect => effect.kind === 'service');
  return outages.length > 0 ? { reboots: outages.some(({ reboots }) => reboots) } : undefined;
}

const propertiesIn = (text: string): Properties =>
  Object.fromEntries([...text.matchAll(/^(\w+)=(.*)$/gm)].map(([, name, value]) => [name, value]));

const known = (ms: number): number | undefined => (Number.isFinite(ms) ? ms : undefined);

const DAY_MS = 86_400_000;
const UNITS_MS: Readonly<Record<string, number>> = {
  y: 365.25 * DAY_MS,
  month: 30.4375 * DAY_MS,
  w: 7 * DAY_MS,
  d: DAY_MS,
  h: 3_600_000,
  min: 60_000,
  s: 1000,
  ms: 1,
  us: 0.001,
};

/** Parses a time span of systemd, such as `6h 2min 3.5s`. Returns NaN for `infinity`, and for a bare 0. */
function durationMs(span: string): number {
  const parts = span.split(' ').map(part => Number.parseFloat(part) * (UNITS_MS[part.replace(/^[\d.]+/, '')] ?? NaN));
  return parts.reduce((sum, ms) => sum + ms);
}
