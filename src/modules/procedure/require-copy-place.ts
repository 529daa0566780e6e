// The precondition of the procedures that stop a member and copy its data: the copy must have a sound place.
import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { onNode, shellCommand } from '../../core/manual-steps.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { refusal, run } from '../../etcd/model/preconditions/situation.ts';
import { notMountedFailure, readCopyPlace } from '../../facts/copy-place.ts';
import { failureOf, type SiteParameter } from './situation.ts';

interface Copy {
  readonly node: string;
  readonly copiesDir: string;
  readonly backupDir: string;
  readonly databaseBytes: number;
  /** The present boot of the node, if the procedure reinstalls it. */
  readonly wipedBoot: string | undefined;
}

const OTHER_STORAGE = 'give other storage with -e copies_dir=DIRECTORY';

/** Throws Failure if the storage is not mounted, is too small, or is about to be wiped. */
export async function requireCopyPlace(probe: Probe, copy: Copy, site: SiteParameter): Promise<void> {
  const { node, copiesDir, wipedBoot } = copy;
  const host = otherHost(probe, node);
  const directory = posix.join(copiesDir, node);
  const { unmounted, isOnOwnDisk, lackOfRoom } = await readCopyPlace(host, {
    directory,
    sources: [site.data_dirs?.[node] ?? '', site.wal_dirs?.[node] ?? ''].filter(path => path !== ''),
    snapshot: { directory: copy.backupDir, bytes: copy.databaseBytes },
  });
  if (unmounted !== undefined) throw notMountedFailure(host, directory, unmounted);
  if (isOnOwnDisk && wipedBoot !== undefined) {
    const reason = `${copiesDir} is on the own disks of ${node}, so the reinstallation would wipe the copy. Give shared storage with -e copies_dir=DIRECTORY`;
    const withoutCopy = run('To reinstall it without a copy', 'replace-online-member', { node, boot: wipedBoot });
    throw failureOf(refusal(reason, withoutCopy), site);
  }
  // The copy of a member that an earlier run has stopped may be complete already.
  if (lackOfRoom !== undefined && site.configured_nodes.includes(node)) {
    const usage = onNode(host, shellCommand(['df', '-h']));
    throw new Failure('task-failed', `the data of ${node} cannot be copied, because ${lackOfRoom}`, {
      note: `free some space there, or ${OTHER_STORAGE}`,
      choices: [{ purpose: 'To see the file systems', command: usage }],
    });
  }
}
