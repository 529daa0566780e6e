import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { WITHOUT_PROXY } from '../../../host/read-command.ts';
import { COPY_DATABASE, SAVE_SNAPSHOT } from '../../../host/scripts/move-data.ts';
import { SHARED_STORAGE } from '../../../host/scripts/snapshots.ts';
import { bytesIn, watchTransfer } from '../../../host/transfer.ts';
import type { Client } from '../client.ts';
import { etcdctlArgv, lastLine } from '../client.ts';
import { readSettings } from '../read-settings.ts';
import { findDeletedDatabase } from '../restart/next-start.ts';
import { databaseIn } from '../stored-database.ts';
import { dataPathsIn } from '../survey/member-data.ts';
import { parseSnapshotSums, snapshotContents } from './check.ts';

/** The source of a snapshot: the client URL of a member, or the database file of one that cannot send it. */
type SnapshotSource = { readonly endpoint: string } | { readonly database: string };

export interface SavedSnapshot {
  readonly path: string;
  /** The file size in bytes. */
  readonly size: number;
  /** The snapshot's revision, or 0 if no tool on the host can read it. */
  readonly revision: number;
  /** The SHA-256 of the database inside the snapshot, in hex. */
  readonly sha256: string;
  /**
   * The mount point of a file system that should hold the snapshot but is not mounted, which leaves the file on the
   * host's own disk. Normally empty.
   */
  readonly unmounted: string;
}

/**
 * Saves a member's snapshot on `host`, and gives it its final name only after verifying it. `bytes` is the expected
 * size, or 0. Throws Failure `command-failed` if a command fails, `stalled` if no data arrives, and `task-failed` if
 * the file is incomplete. A failure leaves nothing behind.
 */
export async function saveSnapshot(
  host: Host,
  client: Client,
  options: { readonly from: SnapshotSource; readonly bytes: number; readonly directory: string; readonly name: string },
): Promise<SavedSnapshot> {
  const directory = options.directory.replace(/(?<!\/)\/+$/, '');
  const save =
    'endpoint' in options.from
      ? etcdctlArgv(client, ['snapshot', 'save'], { endpoints: [options.from.endpoint] })
      : ['bash', '-c', COPY_DATABASE, 'bash', options.from.database];
  const transfer = {
    what: `taking a snapshot on ${host.name}`,
    total: options.bytes,
    // An incomplete snapshot has a name that begins with a dot.
    measure: () => bytesIn(host, directory, `.${options.name}.`),
    findObstacle: async () => ('endpoint' in options.from ? await failureIfDeleted(host) : undefined),
  };
  const out = await watchTransfer(host, transfer, stop =>
    host.run(['sh', '-c', SAVE_SNAPSHOT, 'sh', directory, options.name, ...save], {
      stop,
      environment: { ...WITHOUT_PROXY, ...client.login, SNAPSHOT_BYTES: String(options.bytes) },
    }),
  );
  const [sums = '', path = '', point = ''] = out.stdout.split('\n');
  if (out.code !== 0)
    throw new Failure('command-failed', `no snapshot could be taken on ${host.name}: ${lastLine(out.stderr)}`, {
      note: 'you can give another directory with -e backup_dir=DIRECTORY',
      choices: [
        {
          purpose: `Check that ${directory} exists, is writable and has free space`,
          command: `ssh ${host.name} df -h ${directory}`,
        },
      ],
    });
  const measured = parseSnapshotSums(
    `${directory}/${options.name}`,
    sums,
    'check the free space on that file system: df -h; then run the playbook again',
  );
  const { revision } = await snapshotContents(client, path, argv => host.run(argv));
  const isExportedHere = point === SHARED_STORAGE && host.group('headnode').includes(host.name);
  return { path, revision, ...measured, unmounted: isExportedHere ? '' : point };
}

/** etcd opens its database anew for a snapshot. If the file was deleted, it neither sends anything nor reports an error. */
async function failureIfDeleted(host: Host): Promise<Failure | undefined> {
  if ((await findDeletedDatabase(host)) === undefined) return undefined;
  const path = databaseIn(dataPathsIn((await readSettings(host)).running).dataDir);
  const next = { playbook: 'snapshot-without-quorum', inputs: { node: host.name } };
  return new Failure(
    'task-failed',
    `etcd on ${host.name} cannot send a snapshot, because its database ${path} was deleted`,
    {
      note: 'do not stop etcd, which has the only copy open',
      choices: [{ purpose: 'Save that file', command: next, replacesRun: true }],
    },
  );
}
