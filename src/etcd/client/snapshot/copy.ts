// Copies snapshots between hosts. They may have no shared storage, or different ones: BCM has a separate /cm/shared for
// each distribution and architecture.
import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Host, Probe } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';
import { COPY_IN_PARTS, type CopyStep } from '../../../host/scripts/move-data.ts';
import { describeFailure, lastLine, otherHost } from '../client.ts';

/**
 * Lists the hosts that may hold the cluster's snapshots: first the probe's host, then the members' hosts, then the head
 * node or the local machine.
 */
export function snapshotHosts(probe: Probe): readonly string[] {
  const isSilent = (host: string): number => Number(probe.clusterCache.unresponsive.has(host));
  const control = probe.platform.controlHosts(probe);
  const others = [probe.group(probe.cluster.group), control].flat();
  return [...new Set([probe.name, ...others.toSorted((a, b) => isSilent(a) - isSilent(b))])];
}

/** Returns a probe for the first of `hosts` that has the file, or the given probe if none has it. */
export async function snapshotHolder(probe: Probe, path: string, hosts = snapshotHosts(probe)): Promise<Probe> {
  for (const host of hosts.length > 1 ? hosts : []) {
    const other = otherHost(probe, host);
    const out = await other.read(readCommand(['test', '-f', path])).catch(describeFailure);
    if (typeof out !== 'string' && out.code === 0) return other;
  }
  return probe;
}

/** The chunk size for copying a snapshot, which limits how much of it quorate holds in memory. */
const PART_BYTES = 16 * 2 ** 20;

/** Copies the file to the same path on `host`, unless it is there already. */
export async function fetchSnapshot(
  host: Host,
  path: string,
  size: number,
  hosts = snapshotHosts(host),
): Promise<void> {
  const holder = otherHost(host, (await snapshotHolder(host, path, hosts)).name);
  if (holder.name !== host.name) await copySnapshot({ host: holder, path }, { host, path }, size);
}

interface Place {
  readonly host: Host;
  readonly path: string;
}

/** Copies a file through this machine, because hosts need not reach each other by ssh. */
export async function copySnapshot(
  { host: holder, path }: Place,
  { host, path: dest }: Place,
  size: number,
): Promise<void> {
  const run = async (on: Host, step: CopyStep, ...words: string[]): Promise<string> => {
    const out = await on.run(['sh', '-c', COPY_IN_PARTS, 'copy', step, ...words]);
    if (out.code === 0) return out.stdout.trim();
    throw new Failure(
      'command-failed',
      `${path} cannot be copied from ${holder.name} to ${host.name}: ${lastLine(out.stderr)}`,
      {
        note: `copy it there yourself, or free space on ${on.name}, and run the same command again`,
      },
    );
  };
  // Several hosts fetch the file at the same time, so each needs temporary files of its own, also on the holder.
  const stem = `.${posix.basename(path)}.${encodeURIComponent(host.name)}`;
  const hidden = (beside: string, ending: string): string => posix.join(posix.dirname(beside), `${stem}.${ending}`);
  const [sent, received, whole] = [hidden(path, 'sent'), hidden(dest, 'received'), hidden(dest, 'partial')];
  await run(host, 'begin', whole);
  for (let part = 0; part * PART_BYTES < size; part += 1) {
    host.progress({
      text: `copying the snapshot from ${holder.name} to ${host.name}`,
      fraction: (part * PART_BYTES) / size,
    });
    await run(holder, 'cut', path, sent, String(PART_BYTES), String(part));
    await host.writeFile(received, (await holder.readFile(sent)) ?? new Uint8Array(), 0o600);
    await run(host, 'append', received, whole);
  }
  await run(holder, 'discard', sent);
  await run(host, 'finish', whole, dest);
}
