// Simulates the snapshot commands that work on files. etcdctl has them up to 3.5, and etcdutl since 3.5.
import { compareVersions } from '../../language/runtime/version.ts';
import { type Database, foundingLog } from '../database.ts';
import type { Machine } from '../machine.ts';
import { dataPaths, type Flags, initialClusterFrom, writeData } from '../settings.ts';
import { sizeOf } from './bytes.ts';
import { type Exit, failed, optionsOf, type Program, type Shell, unknown } from './program.ts';

export const RESTORE_OPTIONS =
  'name= initial-cluster= initial-cluster-token= initial-advertise-peer-urls= data-dir= wal-dir= skip-hash-check bump-revision= mark-compacted';

export function isAtLeast(version: string, least: string): boolean {
  return compareVersions(version, least) >= 0;
}

export const hasEtcdutl = ({ installedVersion }: Machine): boolean => isAtLeast(installedVersion, '3.5');

export const etcdutl: Program = (words, shell) => {
  if (!hasEtcdutl(shell.machine)) return failed(127, 'etcdutl: No such file or directory');
  if (words[0] === 'version') return `etcdutl version: ${shell.machine.installedVersion}\n`;
  const { flags, operands } = optionsOf(words, `write-out= ${RESTORE_OPTIONS}`);
  return snapshotTool(operands, flags, shell);
};

export function snapshotTool([, verb, path = '']: readonly string[], flags: Flags, { machine }: Shell): string | Exit {
  const file = machine.disk.get(path);
  if (!('database' in file)) return failed(1, 'Error: invalid database');
  const { revision, keys } = file.database;
  if (verb === 'status')
    return `${JSON.stringify({ hash: 1, revision, totalKey: keys.size, totalSize: sizeOf(file) })}\n`;
  if (verb !== 'restore') unknown('command');
  if (file.kind !== 'snapshot' && !flags.has('skip-hash-check'))
    return failed(1, 'Error: snapshot missing hash but --skip-hash-check=false');
  const directory = flags.get('data-dir') ?? '';
  if (machine.disk.find(directory)) return failed(1, `Error: data-dir "${directory}" exists`);
  const log = foundingLog(flags.get('name') ?? '', initialClusterFrom(flags), flags.get('initial-cluster-token') ?? '');
  const database = { ...bumped(file.database, flags), members: log.members };
  writeData(machine.disk, dataPaths(flags), { log: { ...log, isRestored: true }, database });
  return '';
}

function bumped(database: Database, flags: Flags): Database {
  const revision = database.revision + Number(flags.get('bump-revision') ?? 0);
  return { ...database, revision, ...(flags.has('mark-compacted') && { compactedAt: revision, bumpedTo: revision }) };
}
