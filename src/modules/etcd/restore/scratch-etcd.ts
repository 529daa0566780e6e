// Runs the scripts that start a scratch etcd on a snapshot.
import { Failure } from '../../../core/failure.ts';
import type { Out } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { NEEDS_LOGIN } from '../../../etcd/client/ask-hosts.ts';
import { lastLine, openClient } from '../../../etcd/client/client.ts';
import { loginVariables } from '../../../etcd/client/host-access.ts';
import { readSettings } from '../../../etcd/client/read-settings.ts';
import { findRestoreTool } from '../../../etcd/client/snapshot/restore-tool.ts';
import { WITHOUT_PROXY } from '../../../host/read-command.ts';
import { SCRATCH, SNAPSHOT_FAILS } from '../../../host/scripts/snapshots.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { type OpenSnapshot, unusableSnapshotFailure } from '../snapshots/snapshot-source.ts';
import { restoreWords } from './restore-command.ts';

/**
 * Extra disk space to require, for the scratch etcd's write-ahead log and so that a member on the same disk does not
 * run out.
 */
const RESERVE_KIB = 256 * 1024;

/** The time limit in case the scratch etcd hangs without serving or exiting. */
const TIMEOUT_MS = 60 * 60 * 1000;

interface ScratchJob {
  /** The command line up to the script. */
  readonly command: readonly string[];
  readonly parent: string;
  readonly environment?: Readonly<Record<string, string>>;
  /** The word for the work in an error message, such as `tested`. */
  readonly done: string;
}

/** Runs a script on the snapshot's host. Throws Failure `task-failed` unless it succeeds. */
export async function runOnScratchEtcd({ host, name, path, size }: OpenSnapshot, job: ScratchJob): Promise<Out> {
  const platform = platformOf(host.cluster);
  const client = await orNothing(() => openClient(host, host.cluster.access));
  const etcdctl = client?.etcdctl ?? platform.spareEtcdctl;
  // Use the etcd program that a real restore would start. A unit that no member uses does not identify that program.
  const ofMember = client && (await platform.findEtcd(host, await readSettings(host)));
  const etcd = ofMember ?? etcdctl.replace(/etcdctl$/, 'etcd');
  const tool = await findRestoreTool(host, { endpoints: [], etcdctl });
  const { name: member, peerUrl, dataDir } = SCRATCH;
  const restore = restoreWords(
    { snapshot: path, name: member, members: [`${member}=${peerUrl}`], token: member, bump_revision: 0 },
    { peerUrls: [peerUrl], dataDir, hasChecksum: true },
  );
  const neededKib = Math.ceil((2 * size) / 1024) + RESERVE_KIB;
  const out = await host.run(
    [...job.command, 'sh', job.parent, String(neededKib), etcd, etcdctl, tool.path, ...restore],
    {
      environment: { ...WITHOUT_PROXY, ...loginVariables(host), ...job.environment },
      timeoutMs: TIMEOUT_MS,
    },
  );
  if (out.code === 0) return out;
  const why = lastLine(out.stderr);
  if (out.code === SNAPSHOT_FAILS)
    throw unusableSnapshotFailure(name, `${name} cannot be restored on ${host.name}: ${why}`);
  throw new Failure('task-failed', `${name} could not be ${job.done} on ${host.name}: ${why}`, { note: noteFor(why) });
}

function noteFor(why: string): string {
  if (NEEDS_LOGIN.test(why)) return 'set etcdctl_user and etcdctl_password for the group etcd in the inventory';
  return 'for another place, set `node` or `scratch_dir`';
}
