// Gives a module the snapshot that its parameters name, whether it is on a host or off the site.

import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { type Static, Type } from '../../../core/schema.ts';
import { countOf } from '../../../core/units/count-of.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { type CopiedFiles, findCopy, isOffsite, openCopy } from '../../../etcd/client/offsite/open.ts';
import { type CheckedSnapshot, checkSnapshot } from '../../../etcd/client/snapshot/check.ts';
import { CompressedSnapshot, withUnpacked } from '../../../etcd/client/snapshot/compressed.ts';
import { copySnapshot } from '../../../etcd/client/snapshot/copy.ts';
import { withScratch } from '../../../etcd/client/snapshot/scratch.ts';
import { absolutePath } from '../../../host/host-path.ts';
import { PATH } from '../../common/paths.ts';
import { describeTime } from '../written-at.ts';
import { chooseSnapshot } from './choose-snapshot.ts';

export const sourceParams = Type.Object({
  snapshot: Type.String({
    pattern: '^[^\\n\\r]*$',
    default: '',
    description:
      "A path, the name of a file in `directory`, or an off-site copy. Default: the newest snapshot of the cluster's data.",
  }),
  directory: Type.String({ ...PATH, description: 'The directory of snapshots.' }),
  offsite_key: Type.String({ default: '', description: 'The file with the private key of age.' }),
  scratch_dir: Type.String({ ...PATH, default: '/var/tmp', description: 'The directory for temporary files.' }),
});

export const passedOverField = Type.String({
  description: 'Why a later copy was not chosen; empty if there is none.',
});

export type Source = Static<typeof sourceParams>;

/** A verified snapshot that a host can read. */
export interface OpenSnapshot extends CheckedSnapshot {
  /** Its lasting place, which `snapshot` accepts. */
  readonly name: string;
  /** When it was taken, as `describeTime` words that. */
  readonly time: string;
  readonly host: Host;
  readonly path: string;
  /** The other files of an off-site copy. */
  readonly files?: CopiedFiles | undefined;
  /** Explains why later copies were not chosen, if there are any. */
  readonly passedOver?: string | undefined;
}

/** Returns the lines with which a plan shows the copy that it uses. */
export function linesAbout(
  { name, time, passedOver }: Pick<OpenSnapshot, 'name' | 'time' | 'passedOver'>,
  { revision, keyCount }: { readonly revision: number; readonly keyCount: number },
): string[] {
  const line = `${name} was ${time}, and has ${countOf(keyCount, 'key')} at revision ${revision}`;
  return passedOver === undefined ? [line] : [line, passedOver];
}

type Work<T> = (snapshot: OpenSnapshot) => Promise<T>;

/** The head node, or else this machine. The key of the off-site copies is needed only there. */
export const controlHostOf = (host: Host): Host => otherHost(host, host.platform.controlHosts(host)[0] ?? host.name);

/** Runs `work` with the snapshot on the first of `hosts` that has it, or with an off-site copy on the control host. */
export async function withSnapshot<T>(from: Host, source: Source, hosts: readonly string[], work: Work<T>): Promise<T> {
  if (isOffsite(source.snapshot, source.offsite_key)) return await withCopy(from, source, work);
  const { path, node, passedOver } = await chooseSnapshot(from, source, hosts);
  const place = { name: path, host: otherHost(from, node), path, passedOver };
  const snapshot = await verified(place).catch((error: unknown) => {
    if (error instanceof CompressedSnapshot) return undefined;
    throw error;
  });
  if (snapshot) return await work(snapshot);
  return await withUnpacked(place.host, { path, parent: source.scratch_dir }, async unpacked =>
    work(await verified({ ...place, path: unpacked })),
  );
}

/** Runs `work` with a decrypted off-site copy, and removes that afterwards. */
export async function withCopy<T>(from: Host, source: Omit<Source, 'directory'>, work: Work<T>): Promise<T> {
  const host = controlHostOf(from);
  const { path: name, passedOver } = await findCopy(host, source.snapshot);
  const key = source.offsite_key && (await absolutePath(source.offsite_key, host));
  return await withScratch(host, { parent: source.scratch_dir, bytes: 0 }, async directory => {
    const path = posix.join(directory, 'snapshot');
    const files = await openCopy(host, name, key, path);
    return await work(await verified({ name, host, path, files, passedOver }));
  });
}

/** Runs `work` with the snapshot on `host`, which gets a temporary copy if it has none. */
export async function withSnapshotOn<T>(host: Host, snapshot: OpenSnapshot, parent: string, work: Work<T>): Promise<T> {
  if (snapshot.host.name === host.name) return await work(snapshot);
  return await withScratch(host, { parent, bytes: snapshot.size }, async directory => {
    const place = { host, path: posix.join(directory, 'snapshot') };
    await copySnapshot(snapshot, place, snapshot.size);
    return await work({ ...snapshot, ...place });
  });
}

async function verified(place: Omit<OpenSnapshot, keyof CheckedSnapshot | 'time'>): Promise<OpenSnapshot> {
  const { name, host, path } = place;
  host.progress({ text: `verifying ${name} on ${host.name}` });
  try {
    return { ...place, ...(await checkSnapshot(host, path, false)), time: await describeTime(host, name) };
  } catch (error) {
    if (!(error instanceof Failure) || error instanceof CompressedSnapshot || error.code !== 'task-failed') throw error;
    throw unusableSnapshotFailure(name, error.message.replace(path, name));
  }
}

/**
 * Builds the failure for an unusable snapshot. Its result includes the path, so that `quorate snapshots` can find the
 * failed check in the journal.
 */
export function unusableSnapshotFailure(path: string, message: string): Failure {
  return new Failure('task-failed', message, {
    choices: [{ purpose: 'To see the other snapshots', command: { report: 'snapshots' }, replacesRun: true }],
    result: { path },
  });
}
