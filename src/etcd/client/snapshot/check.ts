// Checks that a snapshot file is complete, both after it is taken and before it is restored.

import { Failure } from '../../../core/failure.ts';
import type { Out, Probe } from '../../../core/host.ts';
import { mapIn } from '../../../core/value.ts';
import { readBytes, readerOn } from '../../../host/read-bytes.ts';
import { longCachedRead } from '../../../host/read-cache.ts';
import { readCommand, SNAPSHOT_SUMS } from '../../../host/read-command.ts';
import { readHeader } from '../../model/database/bolt.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import { type Client, otherHost } from '../client.ts';
import { numberIn, parseEtcdJson } from '../json.ts';
import { readDatabaseOn } from '../stored-database.ts';
import { CompressedSnapshot, isCompressed, SIGNATURE_BYTES } from './compressed.ts';
import { snapshotHolder } from './copy.ts';
import { findEtcdutl } from './restore-tool.ts';

export interface SnapshotSums {
  /** The file size in bytes. */
  readonly size: number;
  /** The SHA-256 of the database inside the snapshot, in hex. */
  readonly sha256: string;
}

/** Parses the output of SNAPSHOT_SUMS. Throws Failure `task-failed` if the file is not a complete snapshot. */
export function parseSnapshotSums(path: string, sums: string, note: string): SnapshotSums {
  const [bytes = '', sum = '', end = ''] = sums.trim().split(' ');
  const size = Number(bytes);
  const broken = (why: string) => new Failure('task-failed', `${path} is not a complete snapshot: ${why}`, { note });
  // A database's size is a multiple of 512 bytes, and etcd appends its 32-byte SHA-256.
  if (size % 512 !== 32) throw broken(`its size, ${size} bytes, is not that of a database and a checksum`);
  if (sum !== end) throw broken(`the checksum at its end, ${end}, is not that of its content, ${sum}`);
  return { size, sha256: sum };
}

/**
 * Runs a command that reads a whole large file, and caches the result per host and file state. Every write changes the
 * file's ctime.
 */
export async function readOnce(probe: Probe, path: string, argv: readonly string[]): Promise<Out> {
  const state = await probe.read(readCommand(['stat', '-L', '--format=%d %i %s %z', '--', path]));
  if (state.code !== 0) return state;
  return await longCachedRead(probe, 'constant', JSON.stringify([state.stdout, argv]), () =>
    probe.read(readCommand(argv)),
  );
}

/** A file to be restored: a snapshot, or a bare copy of `member/snap/db`. */
export interface CheckedSnapshot extends SnapshotSums {
  readonly hasChecksum: boolean;
}

/**
 * Returns the size and checksum of a snapshot on this host. Throws Failure `task-failed` if it is missing or
 * incomplete, or is a bare database copy and `withoutChecksum` is false.
 */
export async function checkSnapshot(probe: Probe, path: string, withoutChecksum: boolean): Promise<CheckedSnapshot> {
  const read = async (argv: readonly string[]): Promise<string> => {
    const out = await readOnce(probe, path, argv);
    if (out.code === 0) return out.stdout;
    const why = out.stderr.trim().split('\n')[0] || `status ${out.code}`;
    throw new Failure('task-failed', `the snapshot ${path} cannot be read on ${probe.name}: ${why}`, {
      choices: [
        { purpose: 'Check that the shared storage is mounted there', command: `ssh ${probe.name} ls -l ${path}` },
      ],
    });
  };
  const sums = await read(['sh', '-c', SNAPSHOT_SUMS, 'sh', path]);
  const size = Number.parseInt(sums, 10);
  const [, sum, end] = sums.trim().split(' ');
  if (sum !== end && isCompressed(await readBytes(probe, path, 0, SIGNATURE_BYTES)))
    throw new CompressedSnapshot(path, probe.name);
  if (size === 0 || size % 512 !== 0)
    return { ...parseSnapshotSums(path, sums, 'use another snapshot, such as the previous one'), hasChecksum: true };
  if (!withoutChecksum)
    throw new Failure(
      'task-failed',
      `${path} is not a complete snapshot: it has no checksum, like a copy of a database (member/snap/db) or a truncated file`,
      {
        note: 'such a copy may lack the last writes, and damage may go unnoticed. If there is no snapshot: -e without_checksum=true',
      },
    );
  const [sha256 = ''] = /[0-9a-f]{64}/.exec(await read(['sha256sum', '--', path])) ?? [];
  return { size, sha256, hasChecksum: false };
}

/**
 * Checks the snapshot that this host would restore. Throws Failure `task-failed` if its checksum differs from the one
 * found by the first check.
 */
export async function checkSameSnapshot(
  probe: Probe,
  path: string,
  { sha256, withoutChecksum }: { readonly sha256: string | undefined; readonly withoutChecksum: boolean },
): Promise<CheckedSnapshot> {
  const found = await checkSnapshot(await snapshotHolder(probe, path), path, withoutChecksum);
  if (sha256 === undefined || sha256 === found.sha256) return found;
  throw new Failure('task-failed', `${path} is a different file on ${probe.name}: its SHA-256 is ${found.sha256}`, {
    note: 'restore all members from the same file; check that the same storage is mounted there',
  });
}

/** Checks a snapshot on this host, and at the same time that `hosts` would restore the same file. */
export async function checkOnAllHosts(
  probe: Probe,
  hosts: readonly string[],
  path: string,
  withoutChecksum: boolean,
): Promise<CheckedSnapshot> {
  const others = hosts.filter(host => host !== probe.name).map(host => otherHost(probe, host));
  const checkOthers = (sha256: string | undefined): Promise<unknown>[] =>
    others.map(other => checkSameSnapshot(other, path, { sha256, withoutChecksum }));
  const localCheck = checkSnapshot(probe, path, withoutChecksum);
  await Promise.allSettled([localCheck, ...checkOthers(undefined)]);
  // The checksums are cached now, so the comparison reads no file again.
  await Promise.all(checkOthers((await localCheck).sha256));
  return await localCheck;
}

interface Contents {
  readonly revision: number;
  /**
   * The number of keys. Up to etcd 3.5 it is an upper bound, which counts every revision of a key and etcd's own
   * entries.
   */
  readonly keys: number;
  /** The size in bytes that the database itself reports. */
  readonly size: number;
}

/**
 * Returns the revision and the number of keys in a snapshot, or zeros if it cannot be read. Up to etcd 3.5, etcdctl
 * reads it. From 3.6 on only etcdutl does, and etcdctl prints its usage and exits with 0. Without etcdutl, quorate
 * reads a few pages itself, and does not count the keys.
 */
export async function snapshotContents(
  client: Client,
  path: string,
  run: (argv: readonly string[]) => Promise<Out>,
): Promise<Contents> {
  for (const findTool of [async () => client.etcdctl, () => findEtcdutl(client)]) {
    const out = await run([await findTool(), 'snapshot', 'status', path, '--write-out=json']);
    const status = mapIn(parseEtcdJson(out.stdout));
    if (out.code !== 0 || status.totalSize === undefined) continue;
    const revision = numberIn(status.revision);
    // Up to 3.5, `totalKey` also counts etcd's own entries, so it is above 0 even if no key was ever written.
    return { revision, keys: revision === 0 ? 0 : numberIn(status.totalKey), size: numberIn(status.totalSize) };
  }
  return await contentsWithoutTools(client.probe, path);
}

/** Reads the figures from the file's own pages. The keys are not counted. */
export async function contentsWithoutTools(probe: Probe, path: string): Promise<Contents> {
  const database = valueIfRead(await readDatabaseOn(probe, path));
  if (!database) return { revision: 0, keys: 0, size: 0 };
  const { pageBytes, pageCount } = await readHeader(readerOn(probe, path));
  return { revision: database.revision, keys: 0, size: pageBytes * pageCount };
}
