import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';

/** The modification time of a file, such as `2026-04-01 08:30:00 UTC`; '' if it does not exist. */
export async function modifiedAt(probe: Probe, path: string): Promise<string> {
  const out = await probe.read(readCommand(['stat', '--format=%Y', '--', path]));
  const seconds = Number.parseInt(out.stdout, 10);
  if (out.code !== 0 || !Number.isFinite(seconds)) return '';
  return `${new Date(seconds * 1000).toISOString().slice(0, 19).replace('T', ' ')} UTC`;
}
