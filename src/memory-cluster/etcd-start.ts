// The reasons for which etcd exits at its start, before it has opened its data.
import { posix } from 'node:path';
import { type Disk, groupOf } from './disk.ts';
import { whyRejected, whyShadowed } from './flags.ts';
import { dataPaths, type Flags, flagsOf } from './settings.ts';
import { accessTo } from './unit-start.ts';
import { launchOf, type Unit, valuesOf } from './units.ts';

const FILE_FLAGS = 'config-file cert-file key-file trusted-ca-file peer-cert-file peer-key-file peer-trusted-ca-file';

export function whyEtcdExits(unit: Unit, disk: Disk): string | undefined {
  const launch = launchOf(unit, disk);
  const flags = flagsOf(launch, disk);
  const files = FILE_FLAGS.split(' ').flatMap(name => flags.get(name) || []);
  const unreadable = files.map(path => whyUnreadable(path, unit, disk)).find(Boolean);
  if (unreadable !== undefined) return unreadable;
  // The options of a wrapper, such as `nice`, are not etcd's.
  const ownWords = posix.basename(launch.argv[0] ?? '') === 'etcd' ? launch.argv : [];
  const rejected = whyRejected(flags, ownWords) ?? (flags.has('config-file') ? undefined : whyShadowed(launch));
  if (rejected !== undefined) return `error verifying flags, ${rejected}`;
  const [taken] = flags.get('listen-metrics-urls')?.match(/[\d.]{7,15}:23(79|80)\b/) ?? [];
  if (taken !== undefined) return `listen tcp ${taken}: bind: address already in use`;
  return whyUnwritable(flags, unit, disk);
}

function whyUnreadable(path: string, unit: Unit, disk: Disk): string | undefined {
  const file = disk.find(path);
  if (!file) return `open ${path}: no such file or directory`;
  const group = valuesOf(unit, 'Group').at(-1) ?? unit.user;
  const isForGroup = groupOf(file) === group && (file.mode & 0o040) !== 0;
  const isPermitted = unit.user === 'root' || file.owner === unit.user || isForGroup || (file.mode & 0o004) !== 0;
  return isPermitted && accessTo(path, unit) !== 'none' ? undefined : `open ${path}: permission denied`;
}

function whyUnwritable(flags: Flags, unit: Unit, disk: Disk): string | undefined {
  const paths = dataPaths(flags);
  const problem = (why: string): string => `cannot access data directory: open ${paths.directory}/.touch: ${why}`;
  const accesses = [paths.directory, paths.wal].map(path => accessTo(path, unit));
  if (accesses.includes('none')) return problem('permission denied');
  if (accesses.includes('read')) return problem('read-only file system');
  const directory = disk.find(paths.directory) ?? disk.find(posix.dirname(paths.directory));
  const owners = [directory, disk.find(`${paths.snap}/db`)].flatMap(entry => entry?.owner ?? []);
  return unit.user !== 'root' && owners.some(owner => owner !== unit.user) ? problem('permission denied') : undefined;
}
