import type { Probe } from '../core/host.ts';
import { readCommand } from './read-command.ts';

/** Sizes are only for information, so nobody waits for them any longer. */
const MEASURE_MS = 5_000;

/** The bytes that each of `paths` takes on the disk. A path that does not exist is left out. */
export async function diskUsage(probe: Probe, paths: readonly string[]): Promise<ReadonlyMap<string, number>> {
  if (paths.length === 0) return new Map();
  const { stdout } = await probe.read(readCommand(['du', '-s', '-k', '--', ...paths], { timeoutMs: MEASURE_MS }));
  return new Map([...stdout.matchAll(/^(\d+)\t(.+)$/gm)].map(([, kib, path = '']) => [path, Number(kib) * 1024]));
}
