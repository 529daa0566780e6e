// Finds problems that would prevent another etcd version from running on a member, without starting it.
import type { Probe } from '../../core/host.ts';
import { readerOn } from '../../host/read-bytes.ts';
import { readCommand } from '../../host/read-command.ts';
import { OLD_DATA } from '../../host/scripts/read-member-data.ts';
import { displayName, type Member } from '../model/cluster.ts';
import { AUTHENTICATION, readAccounts } from '../model/database/accounts.ts';
import { openBolt } from '../model/database/bolt.ts';
import type { EtcdSettings } from '../model/settings.ts';
import { lastLine } from './client.ts';
import { attemptToRead, databaseIn } from './stored-database.ts';

/**
 * Returns the message with which `program` rejects the flags of these settings. With `--version` it only parses them.
 */
export async function flagRejection(
  probe: Probe,
  program: string,
  { flags }: EtcdSettings,
): Promise<string | undefined> {
  const words = [...flags].filter(([name]) => name !== 'version').map(([name, { value }]) => `--${name}=${value}`);
  if (words.length === 0) return undefined;
  const out = await probe.read(readCommand([program, '--version', ...words]));
  if (out.code === 0) return undefined;
  const [complaint = `status ${out.code}`] = out.stderr.split('\n').filter(line => line.trim() !== '');
  return complaint;
}

/** Like `flagRejection`, but adds advice on where to correct the flag. */
export async function flagProblem(probe: Probe, program: string, settings: EtcdSettings): Promise<string | undefined> {
  const complaint = await flagRejection(probe, program, settings);
  if (complaint === undefined) return undefined;
  const [, name] = /(?:not defined: |for flag )-([\w-]+)/.exec(complaint) ?? [];
  const file = settings.flags.get(name ?? '')?.file;
  const flag = name === undefined ? 'that flag' : `--${name}`;
  const place = probe.platform.placeOfSetting(file);
  return `the installed etcd would not start: ${complaint}. First remove or correct ${flag} in ${place}`;
}

/**
 * Explains that etcd's own authentication is on, according to the data of this host's member. etcd 3.4 misreads the
 * passwords that a member with 3.5 replicates.
 */
export async function authenticationProblemFor35(probe: Probe, dataDir: string): Promise<string | undefined> {
  const path = databaseIn(dataDir);
  const accounts = await attemptToRead(path, async () => await readAccounts(await openBolt(readerOn(probe, path))));
  if ('why' in accounts) return `whether authentication is on cannot be checked for 3.5: ${accounts.why}`;
  if (!accounts.value.records.has(AUTHENTICATION)) return undefined;
  return 'authentication is on, with which etcd does not support a rolling update from 3.4 to 3.5. Switch it off with `etcdctl --user root auth disable`, and after the update on again with `etcdctl auth enable`. Users and roles are kept';
}

/** Explains why etcd 3.6 would fail on the data of this host's member. Returns undefined if no problem was found. */
export async function dataProblemFor36(
  probe: Probe,
  { dataDir, walDir }: Pick<EtcdSettings, 'dataDir' | 'walDir'>,
  members: readonly Member[],
): Promise<string | undefined> {
  const ids = members.map(({ id }) => id);
  const out = await probe.read(readCommand(['sh', '-c', OLD_DATA, 'sh', dataDir, walDir, ...ids]));
  if (out.code !== 0) return `its data cannot be checked for 3.6: ${lastLine(out.stderr)}`;
  const lines = out.stdout.split('\n');
  const removed = members.filter(({ id }) => lines.includes(`removed ${id}`)).map(displayName);
  if (removed.length > 0)
    return `its database has ${removed.join(', ')} among the removed members, so 3.6 would reject them and lose the quorum. Restore the cluster from a new snapshot first, with the playbooks snapshot and restore-cluster`;
  if (lines.includes('v2-keys'))
    return 'it has keys of the v2 API, with which 3.6 does not start. Delete them with the v2 API, then restart each member once with --snapshot-count=1';
  if (lastV2Write(out.stdout) > snapshotIndex(out.stdout))
    return 'its write-ahead log has writes of the v2 API, with which 3.6 does not start. Delete all v2 keys, then restart each member once with --snapshot-count=1';
  return undefined;
}

/**
 * Extracts the raft index of the newest snapshot from its file name. etcd replays only the log entries after that
 * index.
 */
function snapshotIndex(printed: string): number {
  return Number.parseInt(/^snapshot [\da-f]{16}-([\da-f]{16})\.snap$/m.exec(printed)?.[1] ?? '0', 16);
}

/** Returns the raft index of the last write through the v2 API, or 0 if there is none. */
function lastV2Write(printed: string): number {
  // Drop the last byte, which is the terminator that grep appends to each match.
  const bytes = (/^v2-write ([\d ]+)$/m.exec(printed)?.[1] ?? '').split(' ').slice(0, -1).map(Number);
  const start = bytes.slice(0, -1).findLastIndex(byte => byte < 0x80) + 1;
  return bytes.slice(start).reduceRight((index, byte) => index * 0x80 + (byte % 0x80), 0);
}
