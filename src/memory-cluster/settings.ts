// Simulates how etcd reads its flags, variables and configuration file, and where it keeps its data.

import { parse } from 'yaml';
import { memoize } from '../core/cache/memoize.ts';
import { normalValue } from '../etcd/model/flags.ts';
import type { Data, InitialCluster } from './database.ts';
import type { Disk } from './disk.ts';
import type { Settings } from './etcd.ts';
import type { Flags } from './flags.ts';
import type { Launch } from './units.ts';

const DEFAULT_QUOTA_BYTES = 2 ** 31;
const SEGMENT = '0000000000000000-0000000000000000.wal';

export type { Flags };

/**
 * Returns etcd's effective settings. A configuration file replaces all flags and variables. If a flag is given twice,
 * the last value wins.
 */
export function flagsOf({ argv, environment }: Launch, disk: Pick<Disk, 'text'>): Flags {
  const flags = new Map<string, string>();
  for (const [name, value] of environment)
    if (name.startsWith('ETCD_') && value !== '') flags.set(name.slice(5).toLowerCase().replaceAll('_', '-'), value);
  for (const [at, word] of argv.entries()) {
    const [, name, value] = /^--([\w-]+)(?:=(.*))?$/.exec(word) ?? [];
    const next = argv[at + 1] ?? '--';
    if (name !== undefined) flags.set(name, value ?? (next.startsWith('--') ? 'true' : next));
  }
  const file = flags.get('config-file');
  return file === undefined ? flags : new Map([...flagsInFile(disk.text(file) ?? ''), ['config-file', file]]);
}

/** Caches parsed configuration files, because parsing YAML is the slowest part of a simulated start. */
const flagsInFile = memoize((text): Flags => {
  const { 'client-transport-security': client, 'peer-transport-security': peer, ...general } = parse(text) ?? {};
  const entries = (section: object | undefined, prefix: string): [string, string][] =>
    Object.entries(section ?? {}).map(([name, value]) => [prefix + name, String(value)]);
  return new Map([...entries(general, ''), ...entries(client, ''), ...entries(peer, 'peer-')]);
});

export function settingsFrom(flags: Flags, version: string): Settings {
  const urls = (name: string, port: number): readonly string[] =>
    (flags.get(name) ?? `http://localhost:${port}`).split(',');
  const name = flags.get('name') ?? 'default';
  const peerUrls = urls('initial-advertise-peer-urls', 2380);
  return {
    name,
    version,
    peerUrls,
    clientUrls: urls('advertise-client-urls', 2379),
    listenUrls: [...urls('listen-client-urls', 2379), ...urls('listen-peer-urls', 2380)],
    initialCluster: flags.has('initial-cluster') ? initialClusterFrom(flags) : new Map([[name, peerUrls]]),
    token: flags.get('initial-cluster-token') ?? 'etcd-cluster',
    joins: flags.get('initial-cluster-state') === 'existing',
    forcesNewCluster: normalValue('force-new-cluster', flags.get('force-new-cluster') ?? '') === 'true',
    quotaBytes: quotaFrom(flags),
  };
}

/** A quota of 0 means the default, and a negative one means that there is none. */
function quotaFrom(flags: Flags): number {
  const bytes = Number(flags.get('quota-backend-bytes') ?? 0);
  return bytes < 0 ? Number.MAX_SAFE_INTEGER : bytes || DEFAULT_QUOTA_BYTES;
}

export function initialClusterFrom(flags: Flags): InitialCluster {
  const members = new Map<string, readonly string[]>();
  for (const pair of flags.get('initial-cluster')?.split(',') ?? []) {
    const [name = '', url = ''] = pair.split('=');
    members.set(name, [...(members.get(name) ?? []), url]);
  }
  return members;
}

/** The data directory, and the directories of the database and of the log. */
export interface DataPaths {
  readonly directory: string;
  readonly snap: string;
  readonly wal: string;
}

export function dataPaths(flags: Flags): DataPaths {
  const directory = flags.get('data-dir') ?? '/var/lib/etcd';
  return { directory, snap: `${directory}/member/snap`, wal: flags.get('wal-dir') ?? `${directory}/member/wal` };
}

export function readData(disk: Disk, { snap, wal }: DataPaths): Data | undefined {
  const [segment, db] = [disk.find(`${wal}/${SEGMENT}`), disk.find(`${snap}/db`)];
  return segment?.kind === 'log' && db?.kind === 'database' ? { log: segment.log, database: db.database } : undefined;
}

export function hasDamagedData(disk: Disk, { snap, wal }: DataPaths): boolean {
  return [`${snap}/db`, `${wal}/${SEGMENT}`].some(path => disk.text(path) !== undefined);
}

export function writeData(disk: Disk, { snap, wal }: DataPaths, { log, database }: Data, owner = 'root'): void {
  disk.makeDirectory(snap, 0o700, owner);
  disk.makeDirectory(wal, 0o700, owner);
  disk.write(`${snap}/db`, { kind: 'database', database }, 0o600, owner);
  disk.write(`${wal}/${SEGMENT}`, { kind: 'log', log }, 0o600, owner);
}
