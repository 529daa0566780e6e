import { Failure } from '../core/failure.ts';
import type { Probe, Service } from '../core/host.ts';
import { shellCommand } from '../core/manual-steps.ts';
import type { LogRange, ServiceProcess } from '../core/platform/service.ts';
import { readCommand } from './read-command.ts';
import { processStartMs } from './sections.ts';

/** Implements `Service` for a systemd unit. */
export function systemdUnit(unit: string): Service {
  return {
    readState: host => readState(host, unit),
    readProcess: host => readProcess(host, unit),
    readAgeMs: host => unitAgeMs(host, unit),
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
  const shown = new Map(out.stdout.split('\n').map(line => [line.split('=', 1)[0] ?? '', line.replace(/^[^=]*=/, '')]));
  const number = (property: string): number => Number(shown.get(property) ?? '') || 0;
  return {
    exists: shown.get('LoadState') !== 'not-found',
    state: shown.get('ActiveState') ?? 'unknown',
    detail: shown.get('SubState') ?? '',
    isEnabled: /^(enabled|enabled-runtime|static|alias|indirect|generated)$/.test(shown.get('UnitFileState') ?? ''),
    pid: number('MainPID'),
    restarts: number('NRestarts'),
  };
}

async function readJournal(probe: Probe, unit: string, range: LogRange): Promise<string | undefined> {
  const options =
    'lines' in range ? [`--lines=${range.lines}`, '--no-pager'] : ['--no-pager', `--since=-${range.minutes}min`];
  const out = await probe.read(
    readCommand(['journalctl', `--unit=${unit}`, '--output=cat', ...options], { timeoutMs: 10_000 }),
  );
  return out.code === 0 ? out.stdout : undefined;
}

/**
 * Returns how long a systemd unit has been active with its current main process, by the host's monotonic clocks.
 * Returns 0 if it is inactive or the time is unavailable. Passes on errors from `probe.read`.
 */
async function unitAgeMs(probe: Probe, unit: string): Promise<number> {
  const read = async (...argv: string[]): Promise<string> =>
    (await probe.read(readCommand(argv, { timeoutMs: 5000 }))).stdout;
  const shown = await read(
    'systemctl',
    'show',
    '--property=ActiveState,MainPID,ActiveEnterTimestampMonotonic',
    '--',
    unit,
  );
  const pid = /^MainPID=([1-9]\d*)$/m.exec(shown)?.[1];
  const activeAtUs = /^ActiveEnterTimestampMonotonic=(\d+)$/m.exec(shown)?.[1];
  if (!/^ActiveState=active$/m.test(shown) || pid === undefined || activeAtUs === undefined) return 0;
  const [uptime = '', stat = ''] = (await read('cat', '/proc/uptime', `/proc/${pid}/stat`)).split('\n');
  const startedAtMs = processStartMs(stat);
  // Use the later of the two times, because systemd's clock stops during a suspend, and a process starts before it is
  // ready.
  const ageMs = Number.parseFloat(uptime) * 1000 - Math.max(Number(activeAtUs) / 1000, startedAtMs);
  return ageMs > 0 ? ageMs : 0;
}
