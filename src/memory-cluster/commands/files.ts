// Simulates coreutils, find and rsync, with the options that quorate uses.
import { posix } from 'node:path';
import type { Disk, Entry } from '../disk.ts';
import { bytesOf, checksumOf, sizeOf } from './bytes.ts';
import { failed, lines, type Options, optionsOf, type Program, succeedsIf, unknown } from './program.ts';
import { hasEtcdutl } from './snapshots.ts';

/** Builds a simulated program that applies `action` to each of its path operands. */
function forEachPath(known: string, action: (disk: Disk, path: string, flags: Options['flags']) => unknown): Program {
  return (words, { machine }) => {
    const { flags, operands } = optionsOf(words, known);
    const printed = operands.map(path => action(machine.disk, path, flags));
    return lines(printed.filter(text => typeof text === 'string'));
  };
}

const ls: Program = (words, { machine: { disk } }) => {
  const { flags, operands } = optionsOf(words, 'A 1 n R p t s block-size=');
  const [path = ''] = operands;
  const list = (directory: string): string => {
    const entries = disk.names(directory).map(name => ({ name, entry: disk.get(`${directory}/${name}`) }));
    if (flags.has('t')) entries.sort((a, b) => b.entry.modifiedAtMs - a.entry.modifiedAtMs);
    const shown = entries.map(({ name, entry }) => {
      if (flags.has('n')) return `-rw------- 1 0 0 ${sizeOf(entry)} Jan  1 00:00 ${name}`;
      const size = flags.has('s') ? `${sizeOf(entry)} ` : '';
      return `${size}${name}${flags.has('p') && entry.kind === 'directory' ? '/' : ''}`;
    });
    return lines(shown);
  };
  if (!flags.has('R')) return list(path);
  const inner = [...disk.below(path)].filter(([, { kind }]) => kind === 'directory');
  return [path, ...inner.map(([name]) => posix.join(path, name))].map(one => `${one}:\n${list(one)}`).join('\n');
};

function formatStatus(format: string, disk: Disk, path: string): string {
  const entry = disk.get(path);
  const isDirectory = entry.kind === 'directory';
  const seconds = Math.floor(entry.modifiedAtMs / 1000);
  const fields: Readonly<Record<string, string | number>> = {
    a: entry.mode.toString(8),
    f: ((isDirectory ? 0o40000 : 0o100000) | entry.mode).toString(16),
    F: isDirectory ? 'directory' : 'regular file',
    s: sizeOf(entry),
    X: seconds,
    Y: seconds,
    Z: seconds,
    U: disk.ownerOf(path),
    G: entry.owner,
    u: 0,
    g: 0,
    i: 1,
    d: 1,
    h: 1,
    z: entry.modifiedAtMs,
  };
  return format.replace(/%(.)/g, (_, letter: string) => String(fields[letter] ?? unknown(`field %${letter}`)));
}

const test: Program = ([operator, path = ''], { machine }) => {
  const entry = machine.disk.find(path);
  if (operator === '-x' && path.endsWith('/etcdutl')) return succeedsIf(hasEtcdutl(machine));
  if (path.startsWith('/proc/')) return succeedsIf([...machine.pids.values()].some(pid => path === `/proc/${pid}`));
  if (operator === '-f') return succeedsIf(entry !== undefined && entry.kind !== 'directory');
  if (operator === '-d') return succeedsIf(entry?.kind === 'directory');
  return ['-e', '-s', '-x'].includes(operator ?? '') ? succeedsIf(entry !== undefined) : unknown('operator');
};

const mv: Program = (words, { machine: { disk } }) => {
  const [from = '', to = ''] = optionsOf(words, 'T backup=').operands;
  if (disk.find(to)?.kind === 'directory') unknown('move to a directory');
  disk.move(from, to);
  return '';
};

const chmod: Program = (words, { machine: { disk } }) => {
  const [mode = '', ...paths] = optionsOf(words, '').operands;
  for (const path of paths) disk.set(path, { ...disk.get(path), mode: Number.parseInt(mode, 8) });
  return '';
};

const chown: Program = (words, { machine: { disk } }) => {
  const { flags, operands } = optionsOf(words, 'R H');
  const [owners = '', path = ''] = operands;
  const owner = owners.split(':')[0] || disk.get(path).owner;
  if (disk.isSquashed(path)) return failed(1, `chown: changing ownership of '${path}': Operation not permitted`);
  if (flags.has('R')) disk.setOwner(path, owner);
  else disk.set(path, { ...disk.get(path), owner });
  return '';
};

/** Lists the files in folders, with their sizes and times. */
function findFiles(disk: Disk, folders: readonly string[]): string {
  const paths = folders.flatMap(folder => (disk.find(folder) ? disk.names(folder).map(name => folder + name) : []));
  const files = paths.filter(path => disk.get(path).kind !== 'directory');
  return files.map(path => `${sizeOf(disk.get(path))} ${disk.get(path).modifiedAtMs / 1000} ${path}\0`).join('');
}

const find: Program = (words, { machine: { disk }, cluster }) => {
  const text = words.join(' ');
  const [, from, to] = /^-H (\S+) -mindepth 1 -maxdepth 1 -exec mv -t (\S+) -- \{\} \+$/.exec(text) ?? [];
  if (from && to) {
    for (const name of disk.names(from)) disk.move(`${from}/${name}`, `${to}/${name}`);
    return '';
  }
  const [, directory, prefix = '', minutes] =
    /^(\S+) -maxdepth 1 -name (\S+?)(?:\*|(?:\[0-9\]){14}) -mmin -(\d+)$/.exec(text) ?? [];
  if (directory) {
    const paths = disk.names(directory).flatMap(name => (name.startsWith(prefix) ? [`${directory}/${name}`] : []));
    return lines(paths.filter(path => cluster.clock.now() - disk.get(path).modifiedAtMs < Number(minutes) * 60_000));
  }
  if (text.includes('-type f -printf')) return findFiles(disk, words.slice(0, words.indexOf('-maxdepth')));
  const [, folder = '', start] = /^(\S+) -maxdepth 1 -type f -name (\S+)\[0-9\]\*$/.exec(text) ?? [];
  if (start) return lines(disk.names(folder).flatMap(name => (name.startsWith(start) ? [`${folder}/${name}`] : [])));
  // No unit has drop-ins.
  return text.includes('-name *.conf') ? failed(1) : unknown('expression');
};

const RSYNC_OPTIONS =
  'archive hard-links acls xattrs delete sparse checksum dry-run itemize-changes info= no-inc-recursive';

const rsync: Program = (words, { machine: { disk } }) => {
  const { flags, operands } = optionsOf(words, RSYNC_OPTIONS);
  const [from = '', to = ''] = operands;
  const source = disk.below(from);
  const target = disk.find(to) ? disk.below(to) : new Map<string, Entry>();
  const surplus = flags.has('delete') ? [...target.keys()].filter(name => !source.has(name)) : [];
  if (flags.has('dry-run')) {
    const differing = [...source].filter(([name, entry]) => target.get(name) !== entry);
    return lines([...surplus.map(name => `*deleting   ${name}`), ...differing.map(([name]) => `>fcst...... ${name}`)]);
  }
  for (const name of surplus) disk.remove(`${to}/${name}`);
  disk.copy(from, to);
  return '';
};

const cat: Program = (words, { machine }) => {
  const [path = ''] = optionsOf(words, '').operands;
  if (path === '/proc/uptime')
    return `${machine.uptimeMs / 1000} 0\n1 (etcd) S ${'0 '.repeat(18)}${Math.floor(machine.etcdStartedAtMs / 10)} 0\n`;
  if (path === '/proc/sys/kernel/random/boot_id') return `${machine.bootId}\n`;
  if (path === '/proc/locks') return machine.server ? '1: FLOCK  ADVISORY  WRITE 111 00:01:1 0 EOF\n' : '';
  return bytesOf(machine.disk.get(path)).toString();
};

export const filePrograms: Readonly<Record<string, Program>> = {
  cat,
  chmod,
  find,
  ls,
  mv,
  rsync,
  test,
  touch: forEachPath('', (disk, path) => disk.writeText(path, '')),
  chown,
  df: forEachPath('output= block-size=', (disk, path) => disk.get(path) && `Avail\n${disk.freeMb}`),
  du: forEachPath('s k', (disk, path) => disk.find(path) && `20\t${path}`),
  install: forEachPath('d m= o=', (disk, path, flags) =>
    disk.makeDirectory(path, Number.parseInt(flags.get('m') ?? '755', 8), flags.get('o')),
  ),
  mkdir: forEachPath('p m=', (disk, path, flags) =>
    disk.makeDirectory(path, Number.parseInt(flags.get('m') ?? '755', 8)),
  ),
  readlink: forEachPath('m', (_, path) => posix.resolve(path)),
  rm: forEachPath('r f', (disk, path) => disk.remove(path)),
  sha1sum: forEachPath('', (disk, path) => `${checksumOf(disk.get(path), 'sha1')}  ${path}`),
  sha256sum: forEachPath('', (disk, path) => `${checksumOf(disk.get(path))}  ${path}`),
  stat: forEachPath('L format=', (disk, path, flags) => formatStatus(flags.get('format') ?? '', disk, path)),
};
