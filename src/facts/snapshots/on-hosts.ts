// Finds snapshots on remote hosts, including those on a member's local disk, which this machine cannot see.

import { Failure } from '../../core/failure.ts';
import type { Probe, RunOptions } from '../../core/host.ts';
import { Semaphore } from '../../core/limits/parallel.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { describeFailure, lastLine, otherHost } from '../../etcd/client/client.ts';
import { readerOn } from '../../host/read-bytes.ts';
import { readCommand, SNAPSHOT_SUMS } from '../../host/read-command.ts';
import { isTimeout } from '../../host/timeouts.ts';
import type { Snapshot, SnapshotDisks } from './choose.ts';
import { describeSnapshot, mayBeSnapshot, type SnapshotFile } from './describe.ts';

export interface PlacedSnapshot extends Snapshot {
  /** The hosts on which this file is visible. */
  readonly hosts: readonly string[];
}

export interface SnapshotsOnHosts {
  readonly snapshots: readonly PlacedSnapshot[];
  /** The hosts whose snapshots could not be listed, each with the reason. */
  readonly unasked: ReadonlyMap<string, string>;
}

/**
 * The timeout is needed because a shared file system blocks forever if its server is gone. The locale is fixed because
 * messages are parsed.
 */
const OPTIONS = { timeoutMs: LIMITS.otherRead.ms, environment: { LC_ALL: 'C' } };

const SLOWEST_BYTES_PER_MS = 1000;

/** A file takes several reads in a row, which mostly wait for the network. Each host reads this many files at a time. */
const FILES_AT_ONCE = 3;

interface Sighting {
  readonly host: string;
  readonly file: SnapshotFile;
}

/** Lists the snapshots of all clusters on these hosts, reading only a few pages of each that is not `known`. */
export async function snapshotsOn(
  probe: Probe,
  hosts: readonly string[],
  folders: readonly string[],
  known: readonly Snapshot[] = [],
): Promise<SnapshotsOnHosts> {
  const unasked = new Map<string, string>();
  const listings = hosts.map(async host => {
    try {
      return (await filesIn(otherHost(probe, host), folders)).map(file => ({ host, file }));
    } catch (error) {
      unasked.set(host, describeFailure(error));
      return [];
    }
  });
  const sightings = Map.groupBy((await Promise.all(listings)).flat(), ({ file }) => `${file.sizeBytes} ${file.path}`);
  const readers = new Map(hosts.map(host => [host, new Semaphore(FILES_AT_ONCE)]));
  // Describes a file on the first of its hosts that answers.
  const place = async (seen: readonly Sighting[]): Promise<PlacedSnapshot | undefined> => {
    for (const { host, file } of seen) {
      const permit = await readers.get(host)?.acquire();
      try {
        if (unasked.has(host)) continue;
        const snapshot =
          known.find(one => isSameFile(one, file)) ??
          (await describeSnapshot(file, readerOn(otherHost(probe, host), file.path)));
        return snapshot && { ...snapshot, hosts: seen.map(one => one.host).filter(name => !unasked.has(name)) };
      } catch (error) {
        unasked.set(host, describeFailure(error));
      } finally {
        permit?.release();
      }
    }
    return undefined;
  };
  const placed = await Promise.all(sightings.values().map(place));
  return { snapshots: placed.filter(snapshot => snapshot !== undefined), unasked };
}

const isSameFile = (a: SnapshotFile, b: SnapshotFile): boolean =>
  a.path === b.path && a.sizeBytes === b.sizeBytes && a.writtenMs === b.writtenMs;

/** Gives access to the snapshots on the disks of these hosts, which must be known to be reachable. */
export function disksOf(probe: Probe, hosts: readonly string[]): SnapshotDisks {
  let listed: readonly PlacedSnapshot[] = [];
  return {
    async list(folders, known) {
      listed = (await snapshotsOn(probe, hosts, folders, known)).snapshots;
      return listed;
    },
    async whyChecksumFails(snapshot) {
      const [host = probe.name] = listed.find(one => one === snapshot)?.hosts ?? [];
      const timeoutMs = LIMITS.stall.ms + Math.ceil(snapshot.sizeBytes / SLOWEST_BYTES_PER_MS);
      return await whyChecksumFailsOn(otherHost(probe, host), snapshot.path, { timeoutMs }).catch(error => {
        if (isTimeout(error)) throw error;
        return `it can't be read on ${host} (${describeFailure(error)})`;
      });
    },
  };
}

/**
 * Reads the whole snapshot on `host`, and returns why its checksum fails, or undefined if it matches. Throws Failure if
 * it cannot be read.
 */
export async function whyChecksumFailsOn(host: Probe, path: string, options?: RunOptions): Promise<string | undefined> {
  const out = await host.read(readCommand(['sh', '-c', SNAPSHOT_SUMS, 'sh', path], options));
  if (out.code !== 0) throw new Failure('command-failed', lastLine(out.stderr));
  const [, sum, end] = out.stdout.trim().split(' ');
  return sum === end ? undefined : 'its content does not match its checksum';
}

/** Lists the possible snapshot files in a host's folders, skipping folders that do not exist. */
async function filesIn(host: Probe, folders: readonly string[]): Promise<readonly SnapshotFile[]> {
  const conditions = ['-maxdepth', '1', '-type', 'f'];
  const starts = folders.map(folder => (folder.endsWith('/') ? folder : `${folder}/`));
  const argv = ['find', ...starts, ...conditions, '-printf', '%s %T@ %p\\0'];
  const { stdout, stderr } = await host.read(readCommand(argv, OPTIONS));
  const problem = stderr.split('\n').find(line => line !== '' && !line.endsWith('No such file or directory'));
  if (problem !== undefined) throw new Failure('command-failed', problem);
  return stdout.split('\0').flatMap(entry => {
    const [size, seconds, ...words] = entry.split(' ');
    const file = { path: words.join(' '), sizeBytes: Number(size), writtenMs: Number(seconds) * 1000 };
    return mayBeSnapshot(file) ? [file] : [];
  });
}
