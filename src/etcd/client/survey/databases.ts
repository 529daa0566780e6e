// Finds the databases that a node has in its data directory, or beside it.
import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';
import { whyScriptFailed } from '../../../host/script-output.ts';
import { LIST_DATABASES } from '../../../host/scripts/read-member-data.ts';
import { databaseIn } from '../stored-database.ts';
import { readInstallation } from './member-data.ts';

export interface DatabaseFile {
  readonly path: string;
  readonly bytes: number;
  readonly modifiedS: number;
  /** False for data that were moved aside. */
  readonly isInPlace: boolean;
}

/**
 * Lists the databases in `DATA_DIR*` of a host, for the data directories of its platform and for `furtherDirs`. Throws Failure
 * if any might be missed.
 */
export async function listDatabases(
  host: Probe,
  furtherDirs: readonly string[] = [],
): Promise<readonly DatabaseFile[]> {
  const ofPlatform = (await host.platform.provisioner?.locateData(host)) ?? [];
  const directories = [...new Set([...ofPlatform, ...furtherDirs].map(directory => posix.resolve('/', directory)))];
  await Promise.all(directories.map(directory => requireReadable(host, directory)));
  const out = await host.read(readCommand(['sh', '-c', LIST_DATABASES, 'sh', ...directories]));
  if (out.code !== 0) throw new Failure('unknown-state', whyScriptFailed(out));
  return [...new Set(out.stdout.split('\0').filter(Boolean))].map(entry => {
    const [bytes, modifiedS, ...words] = entry.split(' ');
    const path = words.join(' ');
    const isInPlace = directories.map(databaseIn).includes(path);
    return { path, bytes: Number(bytes), modifiedS: Number(modifiedS), isInPlace };
  });
}

async function requireReadable(host: Probe, dataDir: string): Promise<void> {
  const found = await readInstallation(host, { dataDir, walDir: posix.join(dataDir, 'member/wal') });
  if ('why' in found) throw new Failure('unknown-state', found.why);
  const { unmounted } = found.value;
  if (unmounted !== undefined) throw new Failure('unknown-state', `${unmounted} is not mounted`);
}
