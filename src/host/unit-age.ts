import type { Probe } from '../core/host.ts';
import { readCommand } from './read-command.ts';

/** The unit of times in /proc/PID/stat, on every architecture that etcd runs on. */
const TICK_MS = 10;
/** The place of `starttime` among the fields after the name of the program. */
const START_FIELD = 19;

/**
 * For how long a systemd unit has been active with its present main process, by the host's own monotonic clocks. 0 if it is not active, or
 * if the host does not tell. Throws as `probe.read` does.
 */
export async function unitAgeMs(probe: Probe, unit: string): Promise<number> {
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
  const startedAtMs = Number(stat.slice(stat.lastIndexOf(')') + 2).split(' ')[START_FIELD]) * TICK_MS;
  // systemd's clock stands still while a machine is suspended, and the start of the process comes before it is ready.
  const ageMs = Number.parseFloat(uptime) * 1000 - Math.max(Number(activeAtUs) / 1000, startedAtMs);
  return ageMs > 0 ? ageMs : 0;
}
