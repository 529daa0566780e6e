// Builds the data of a new member in a temporary directory inside its data directory. An etcd that runs there ignores
// it.
import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Host, Probe } from '../../../core/host.ts';
import { accessOf } from '../../../etcd/client/access.ts';
import { readSettings } from '../../../etcd/client/read-settings.ts';
import { checkSameSnapshot } from '../../../etcd/client/snapshot/check.ts';
import { fetchSnapshot } from '../../../etcd/client/snapshot/copy.ts';
import { BUMP_VERSIONS, findRestoreTool } from '../../../etcd/client/snapshot/restore-tool.ts';
import { readCommand } from '../../../host/read-command.ts';
import { readAccess } from '../../../host/read-file.ts';
import { bytesIn, watchTransfer } from '../../../host/transfer.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { type Listing, list } from '../../common/directory-listing.ts';
import { runChecked } from '../../common/run-checked.ts';
import { identityIn, type NewMember, newIdentity } from './new-member.ts';
import { restoreWords } from './restore-command.ts';
import { TEMPORARY } from './restore-target.ts';

/** The snapshot as read on a host, and the program that restores it there. */
export interface RestoreSource {
  readonly tool: string;
  readonly hasChecksum: boolean;
  readonly sha256: string;
  /** The size of the snapshot in bytes. */
  readonly size: number;
}

/**
 * Verifies the snapshot and finds the program that restores it. Throws Failure `task-failed` if the snapshot is not the
 * expected one, or if the host cannot restore it with the requested options.
 */
export async function checkSource(probe: Probe, given: NewMember): Promise<RestoreSource> {
  const { snapshot, sha256, without_checksum: withoutChecksum } = given;
  const checked = await checkSameSnapshot(probe, snapshot, { sha256, withoutChecksum });
  const tool = await findRestoreTool(probe, accessOf(probe, given));
  if (given.bump_revision > 0 && !tool.canBump)
    throw new Failure('task-failed', `etcd ${tool.version} on ${probe.name} cannot bump the revision`, {
      note: `only ${BUMP_VERSIONS} can; leave out bump_revision for all members, and restart the watchers afterwards`,
    });
  return { ...checked, tool: tool.path };
}

/**
 * Builds the new member's data, replacing any earlier attempt. On failure it frees the disk space, which a running
 * member may need.
 */
export async function buildData(
  host: Host,
  given: NewMember,
  { tool, hasChecksum, size }: RestoreSource,
): Promise<void> {
  await fetchSnapshot(host, given.snapshot, size);
  const { dest, ids, peerUrls } = newIdentity(given);
  const fresh = `${dest}/${TEMPORARY}`;
  await runChecked(host, ['mkdir', '-p', '-m', '0700', '--', dest]);
  // etcdctl refuses a directory that exists.
  await discardData(host, dest);
  const words = restoreWords(given, { peerUrls, dataDir: fresh, hasChecksum });
  const transfer = {
    what: `restoring the snapshot on ${host.name}`,
    // etcd removes the snapshot's trailing checksum, so the database is slightly smaller.
    total: size - (size % 512),
    measure: () => bytesIn(host, `${fresh}/member/snap`, 'db'),
  };
  const restored = await watchTransfer(host, transfer, stop => host.run([tool, ...words], { stop }));
  if (restored.code !== 0) {
    await discardData(host, dest);
    const why = restored.stderr.trim().split('\n').at(-1) || `status ${restored.code}`;
    throw new Failure('command-failed', `the snapshot could not be restored on ${host.name}: ${why}`, {
      note: 'the old data were not changed',
      choices: [{ purpose: 'Check the disk space', command: `ssh ${host.name} df -h ${dest}` }],
    });
  }
  const made = await identityIn(host, fresh, await list(host, fresh), undefined);
  if (made?.clusterId !== ids.cluster || made.memberId !== ids.member) {
    const what = made ? `it is ${made.memberId} of ${made.clusterId}` : 'its log cannot be read';
    throw new Failure('task-failed', `the restored data on ${host.name} have an unexpected identity: ${what}`, {
      note: 'the old data were not changed',
      choices: [seeStatus('Check the version of etcdctl')],
    });
  }
}

/**
 * Gives a data directory of root to the user that etcd will run as, from which the restored data get their owner. A
 * platform that writes the unit does so only as it starts the member. Until then, the node's account `etcd` is assumed,
 * which does no harm to an etcd that runs as root.
 */
export async function giveToEtcd(host: Host, dest: string): Promise<void> {
  if (!platformOf(host.cluster).traits.writes_settings) return;
  const { conditions, nextStart } = await readSettings(host);
  const user = nextStart?.values.has('initial-cluster') ? conditions?.user : 'etcd';
  if (!user || !(await readAccess(host, dest))?.owner.startsWith('root:')) return;
  if ((await host.read(readCommand(['id', '-u', user]))).code === 0)
    await runChecked(host, ['chown', '--', user, dest]);
}

export const discardCommand = (dest: string): readonly string[] => ['rm', '-rf', '--', `${dest}/${TEMPORARY}`];

export async function discardData(host: Host, dest: string): Promise<void> {
  await runChecked(host, discardCommand(dest));
}

/**
 * This file is written last, so it proves that the data is complete. It records the snapshot that the data came from.
 */
const MARKER = `${TEMPORARY}/prepared`;

function markerText(given: NewMember, { sha256 }: RestoreSource): string {
  const { ids } = newIdentity(given);
  return `member ${ids.member} of the cluster ${ids.cluster}, from ${sha256}, bumped by ${given.bump_revision}\n`;
}

export async function markPrepared(host: Host, given: NewMember, source: RestoreSource): Promise<void> {
  const text = new TextEncoder().encode(markerText(given, source));
  await host.writeFile(`${newIdentity(given).dest}/${MARKER}`, text, 0o600);
}

/**
 * True if the member's data was already built from this snapshot with these settings, and no part of it has been moved
 * since. `data` is the listing of the data directory.
 */
export async function isPrepared(
  probe: Probe,
  given: NewMember,
  source: RestoreSource,
  data: Listing,
): Promise<boolean> {
  const parts = [MARKER, `${TEMPORARY}/member/snap/db`, `${TEMPORARY}/member/wal/`];
  if (!parts.every(part => data.entries.includes(part))) return false;
  const marker = await probe.readFile(`${newIdentity(given).dest}/${MARKER}`);
  return new TextDecoder().decode(marker) === markerText(given, source);
}
