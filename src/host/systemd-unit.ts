import { Failure } from '../core/failure.ts';
import type { Probe, Service } from '../core/host.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { shellCommand } from '../core/manual-steps.ts';
import type { LogRange, ServiceProcess } from '../core/platform/service.ts';
import type { ProcessStart } from '../core/platform/starting.ts';
import { readCommand } from './read-command.ts';
import { processStartMs } from './sections.ts';
import { startByLog } from './start-watch.ts';

/** Implements `Service` for a systemd unit. */
export function systemdUnit(unit: string): Service {
  return {
    readState: host => readState(host, unit),
    readProcess: host => readProcess(host, unit),
    readAgeMs: host => unitAgeMs(host, unit),
    readStart: host => readStart(host, unit),
    readLog: (host, range) => readJournal(host, unit, range),
    commands: {
      status: shellCommand(['systemctl', 'status', unit]),
      isActive: shellCommand(['systemctl', 'is-active', '--quiet', unit]),
      log: shellCommand(['journalctl', '-u', unit, '-n', '50']),
      settings: shellCommand(['systemctl', 'cat', unit]),
      restart: shellCommand(['systemctl', 'restart', '--no-block', unit]),
      forgetFailures: shellCommand(['systemctl', 'reset-failed', unit]),
    },
  };
}

async function readState(probe: Probe, unit: string): Promise<string> {
  const out = await probe.read(readCommand(['systemctl', 'show', '--property=ActiveState', '--', unit]));
  return /^ActiveState=(.*)$/m.exec(out.stdout)?.[1] ?? 'unknown';
}

const PROPERTIES = 'LoadState,ActiveState,SubState,MainPID,NRestarts,UnitFileState,Result';

async function readProcess(probe: Probe, unit: string): Promise<ServiceProcess> {
  const out = await probe.read(readCommand(['systemctl', 'show', `--property=${PROPERTIES}`, '--', unit]));
  if (out.code !== 0)
    throw new Failure('command-failed', `systemctl on ${probe.name}: ${out.stderr.trim() || `status ${out.code}`}`);
  const properties = propertiesIn(out.stdout);
  const number = (property: string): number => Number(properties.get(property) ?? '') || 0;
  return {
    exists: properties.get('LoadState') !== 'not-found',
    state: properties.get('ActiveState') ?? 'unknown',
    detail: properties.get('SubState') ?? '',
    isEnabled: /^(enabled|static|alias|indirect|generated)$/.test(properties.get('UnitFileState') ?? ''),
    pid: number('MainPID'),
    restarts: number('NRestarts'),
  };
}

const propertiesIn = (text: string): ReadonlyMap<string, string> =>
  new Map(text.split('\n').map(line => [line.split('=', 1)[0] ?? '', line.replace(/^[^=]*=/, '')]));

export const START_PROPERTIES = 'Type,ActiveState,MainPID,InactiveExitTimestampMonotonic,ActiveEnterTimestampMonotonic';

async function readStart(probe: Probe, unit: string): Promise<ProcessStart | undefined> {
  const properties = propertiesIn(await show(probe, unit, START_PROPERTIES));
  const pid = Number(properties.get('MainPID'));
  if (!(pid > 0)) return undefined;
  const { uptimeMs, startedAtMs } = await readProcessTimes(probe, pid);
  const ageMs = uptimeMs - startedAtMs;
  // The process has ended since systemd named it.
  if (Number.isNaN(ageMs)) return undefined;
  if (properties.get('Type') !== 'notify') return await startByLog(probe, systemdUnit(unit), ageMs);
  if (properties.get('ActiveState') === 'activating') return { ageMs, isReady: false };
  const timeMs = (event: string): number => Number(properties.get(`${event}TimestampMonotonic`)) / 1000;
  const tookMs = timeMs('ActiveEnter') - timeMs('InactiveExit');
  return { ageMs, isReady: true, tookMs: tookMs >= 0 ? tookMs : undefined };
}

async function readProcessTimes(probe: Probe, pid: number): Promise<{ uptimeMs: number; startedAtMs: number }> {
  const [uptime = '', stat = ''] = (await outputOf(probe, 'cat', '/proc/uptime', `/proc/${pid}/stat`)).split('\n');
  return { uptimeMs: Number.parseFloat(uptime) * 1000, startedAtMs: processStartMs(stat) };
}

async function outputOf(probe: Probe, ...argv: readonly string[]): Promise<string> {
  return (await probe.read(readCommand(argv, { timeoutMs: LIMITS.read.ms }))).stdout;
}

const show = (probe: Probe, unit: string, properties: string): Promise<string> =>
  outputOf(probe, 'systemctl', 'show', `--property=${properties}`, '--', unit);

async function readJournal(probe: Probe, unit: string, range: LogRange): Promise<string | undefined> {
  const options =
    'lines' in range ? [`--lines=${range.lines}`, '--no-pager'] : ['--no-pager', `--since=-${range.minutes}min`];
  const out = await probe.read(
    readCommand(['journalctl', `--unit=${unit}`, '--output=cat', ...options], { timeoutMs: LIMITS.read.ms }),
  );
  return out.code === 0 ? out.stdout : undefined;
}

/**
 * Returns how long a systemd unit has been active with its current main process, by the host's monotonic clocks.
 * Returns 0 if it is inactive or the time is unavailable. Passes on errors from `probe.read`.
 */
async function unitAgeMs(probe: Probe, unit: string): Promise<number> {
  const properties = await show(probe, unit, 'ActiveState,MainPID,ActiveEnterTimestampMonotonic');
  const pid = /^MainPID=([1-9]\d*)$/m.exec(properties)?.[1];
  const activeAtUs = /^ActiveEnterTimestampMonotonic=(\d+)$/m.exec(properties)?.[1];
  if (!/^ActiveState=active$/m.test(properties) || pid === undefined || activeAtUs === undefined) return 0;
  const { uptimeMs, startedAtMs } = await readProcessTimes(probe, Number(pid));
  // Use the later of the two times, because systemd's clock stops during a suspend, and a process starts before it is
  // ready.
  const ageMs = uptimeMs - Math.max(Number(activeAtUs) / 1000, startedAtMs);
  return Math.max(ageMs || 0, 0);
}
