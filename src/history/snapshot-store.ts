// Gives access to the snapshots, and keeps for a day what was costly to learn about files that have not changed since.

import { join } from 'node:path/posix';
import { mapIn, parseJson } from '../core/value.ts';
import { numberIn, textIn, textsIn } from '../etcd/client/json.ts';
import { REPLACED } from '../etcd/model/copies/replaced.ts';
import type { Snapshot, SnapshotDisks, SnapshotStore } from '../facts/snapshots/choose.ts';
import { listSnapshotFiles, whyChecksumFails } from '../facts/snapshots/files.ts';
import type { Io } from '../io/io.ts';
import { readState, writeState } from './cluster-memory.ts';

/** Snapshots up to this size are verified at every status check. Larger ones are verified once a day. */
const ALWAYS_VERIFIED_BYTES = 32 * 1024 * 1024;
const DAY_MS = 86_400_000;

const VERIFIED = 'verified-snapshots';
/** The number is the version of the lines' format. */
const DESCRIBED = 'described-snapshots-1';

const THIS_MACHINE: SnapshotDisks = { list: listSnapshotFiles, whyChecksumFails };

export function snapshotStore(
  io: Io,
  folders: readonly string[],
  shared: string | undefined,
  disks = THIS_MACHINE,
): SnapshotStore | undefined {
  if (folders.length === 0) return undefined;
  const searched = folders.flatMap(folder => [folder, join(folder, REPLACED)]);
  return {
    folders,
    sharedStorage: shared && folders.at(-1)?.startsWith(`${shared}/`) ? shared : undefined,
    list: () => (disks === THIS_MACHINE ? disks.list(searched) : listOnHosts(io, disks, searched)),
    verify: snapshot => verify(io, disks, snapshot),
    isSlowToVerify: async snapshot =>
      snapshot.sizeBytes > ALWAYS_VERIFIED_BYTES && !(await linesOfToday(io, VERIFIED)).includes(identityOf(snapshot)),
  };
}

/** Describing a snapshot on a host takes several commands, and a schedule leaves dozens of them. */
async function listOnHosts(io: Io, disks: SnapshotDisks, folders: readonly string[]): Promise<readonly Snapshot[]> {
  const lines = await linesOfToday(io, DESCRIBED);
  const listed = await disks.list(folders, lines.flatMap(snapshotIn));
  const added = listed
    .flatMap(one => (one.damage === undefined ? lineOf(one) : []))
    .filter(one => !lines.includes(one));
  if (added.length > 0) await keepForToday(io, DESCRIBED, [...lines, ...added]);
  return listed;
}

async function verify(io: Io, disks: SnapshotDisks, snapshot: Snapshot): Promise<string | undefined> {
  if (snapshot.sizeBytes <= ALWAYS_VERIFIED_BYTES) return await disks.whyChecksumFails(snapshot);
  const line = identityOf(snapshot);
  const verified = await linesOfToday(io, VERIFIED);
  if (verified.includes(line)) return undefined;
  const why = await disks.whyChecksumFails(snapshot);
  if (why === undefined) await keepForToday(io, VERIFIED, [...verified, line]);
  return why;
}

const identityOf = ({ path, sizeBytes, writtenMs }: Snapshot): string => JSON.stringify([path, sizeBytes, writtenMs]);

const today = (io: Io): string => `${Math.floor(io.clock.now() / DAY_MS)} `;

async function linesOfToday(io: Io, file: string): Promise<readonly string[]> {
  const prefix = today(io);
  const lines = (await readState(io, file)).split('\n');
  return lines.flatMap(line => (line.startsWith(prefix) ? line.slice(prefix.length) : []));
}

const keepForToday = (io: Io, file: string, lines: readonly string[]): Promise<unknown> =>
  writeState(io, file, lines.map(line => today(io) + line).join('\n'));

const lineOf = ({ path, sizeBytes, writtenMs, takenMs, revision, memberIds, peerUrls }: Snapshot): string =>
  JSON.stringify({ path, sizeBytes, writtenMs, takenMs, revision, memberIds, peerUrls });

function snapshotIn(line: string): readonly Snapshot[] {
  const stored = parseJson(line);
  if (stored === undefined) return [];
  const { path, sizeBytes, writtenMs, takenMs, revision, memberIds, peerUrls } = mapIn(stored);
  return [
    {
      path: textIn(path),
      sizeBytes: numberIn(sizeBytes),
      writtenMs: numberIn(writtenMs),
      takenMs: numberIn(takenMs),
      revision: numberIn(revision),
      memberIds: textsIn(memberIds),
      peerUrls: textsIn(peerUrls),
    },
  ];
}
