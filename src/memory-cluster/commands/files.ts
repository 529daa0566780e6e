// Simulates coreutils, find and rsync, with the options that quorate uses.
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import { modeAfter } from '../../modules/files/file-mode.ts';
import { type Disk, type Entry, groupOf } from '../disk.ts';
import { bytesOf, checksumOf, sizeOf } from './bytes.ts';
import { failed, lines, type Options, optionsOf, type Program, type Shell, succeedsIf, unknown } from './program.ts';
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
    G: groupOf(entry),
    u: 0,
    g: 0,
    T: 'ext2/ext3',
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
  if (operator === '-w') return succeedsIf(entry !== undefined && !machine.disk.isSquashed(path));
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
  for (const path of paths) {
    const entry = disk.get(path);
    const after = modeAfter(mode, { mode: entry.mode.toString(8), isDirectory: entry.kind === 'directory' });
    disk.set(path, { ...entry, mode: Number.parseInt(after, 8) });
  }
  return '';
};

const pathsBelow = (disk: Disk, path: string): readonly string[] =>
  [...disk.below(path).keys()].map(name => posix.join(path, name));

const chown: Program = (words, { machine: { disk } }) => {
  const { flags, operands } = optionsOf(words, 'R H');
  const [owners = '', ...paths] = operands;
  const [owner, group] = owners.split(':');
  for (const path of flags.has('R') ? paths.flatMap(one => [one, ...pathsBelow(disk, one)]) : paths) {
    const entry = disk.get(path);
    if (disk.isSquashed(path)) return failed(1, `chown: changing ownership of '${path}': Operation not permitted`);
    disk.set(path, {
      ...entry,
      owner: owner || entry.owner,
      group: group === undefined ? groupOf(entry) : group || owner,
    });
  }
  return '';
};

const cp: Program = (words, { machine: { disk } }) => {
  const [from = '', to, more] = optionsOf(words, 'a p r R').operands;
  if (to === undefined || more !== undefined) return unknown('number of paths');
  disk.copy(from, disk.find(to)?.kind === 'directory' ? posix.join(to, posix.basename(from)) : to);
  return '';
};

const install: Program = (words, { machine: { disk }, cluster }) => {
  const { flags, operands } = optionsOf(words, 'd T m= o=');
  const mode = Number.parseInt(flags.get('m') ?? '755', 8);
  const owner = flags.get('o') ?? 'root';
  const [from = '', to = ''] = operands;
  if (flags.has('d')) for (const path of operands) disk.makeDirectory(path, mode, owner);
  else disk.set(to, { ...disk.get(from), mode, owner, group: undefined, modifiedAtMs: cluster.clock.now() });
  return '';
};

const touch: Program = (words, { machine: { disk }, cluster }) => {
  for (const path of optionsOf(words, '').operands) {
    const entry = disk.find(path);
    if (entry) disk.set(path, { ...entry, modifiedAtMs: cluster.clock.now() });
    else disk.writeText(path, '');
  }
  return '';
};

const mktemp: Program = (words, { machine: { disk } }) => {
  const folder = words.find(word => word.startsWith('--tmpdir='))?.slice('--tmpdir='.length) ?? '/tmp';
  const number = String(disk.names(folder).length).padStart(8, '0');
  const path = posix.join(folder, words.at(-1)?.replace('XXXXXXXX', number) ?? '');
  if (words.includes('--directory')) disk.makeDirectory(path, 0o700);
  else disk.writeText(path, '', 0o600);
  return `${path}\n`;
};

const readlink: Program = words => {
  const { flags, operands } = optionsOf(words, 'n f m');
  // There are no links, and only `-f` and `-m` accept a path that is not one.
  if (!flags.has('f') && !flags.has('m')) return failed(1);
  return operands.map(path => `${posix.resolve('/root', path)}${flags.has('n') ? '' : '\n'}`).join('');
};

/** Simulates the calls of find with which the modules `file` and `copy` list or change everything below a folder. */
async function findBelow(folder: string, expression: readonly string[], { machine, run }: Shell) {
  const entries = [...machine.disk.below(folder)];
  const typeOf = ({ kind }: Entry): string => (kind === 'directory' ? 'd' : 'f');
  const text = expression.join(' ');
  if (text.startsWith('-type l ')) return '';
  if (text === '-printf %m %y %u %U %g %G\\n')
    return lines(entries.map(([, one]) => `${one.mode.toString(8)} ${typeOf(one)} ${one.owner} 0 ${groupOf(one)} 0`));
  if (text === '-printf %y %m\\0%P\\0%l\\0')
    return entries.map(([name, one]) => `${typeOf(one)} ${one.mode.toString(8)}\0${name}\0\0`).join('');
  if (!text.startsWith('! -type l -exec ')) return unknown('expression');
  const command = expression.slice(expression.indexOf('-exec') + 1, expression.indexOf('{}'));
  return await run([...command, ...pathsBelow(machine.disk, folder)]);
}

/** Lists the files in folders, with their sizes and times. */
function findFiles(disk: Disk, folders: readonly string[]): string {
  const paths = folders.flatMap(folder => (disk.find(folder) ? disk.names(folder).map(name => folder + name) : []));
  const files = paths.filter(path => disk.get(path).kind !== 'directory');
  return files.map(path => `${sizeOf(disk.get(path))} ${disk.get(path).modifiedAtMs / 1000} ${path}\0`).join('');
}

const find: Program = (words, shell) => {
  const { machine, cluster } = shell;
  const { disk } = machine;
  const text = words.join(' ');
  const [, from, to] = /^-H (\S+) -mindepth 1 -maxdepth 1 -exec mv -t (\S+) -- \{\} \+$/.exec(text) ?? [];
  if (from && to) {
    for (const name of disk.names(from)) disk.move(`${from}/${name}`, `${to}/${name}`);
    return '';
  }
  const [, directory, prefix = '', minutes = Number.POSITIVE_INFINITY] =
    /^(\S+) -maxdepth 1 -name (\S+?)(?:\*|(?:\[0-9\]){14})(?: -mmin -(\d+))?$/.exec(text) ?? [];
  if (directory) {
    const paths = disk.names(directory).flatMap(name => (name.startsWith(prefix) ? [`${directory}/${name}`] : []));
    return lines(paths.filter(path => cluster.clock.now() - disk.get(path).modifiedAtMs < Number(minutes) * 60_000));
  }
  const [, tree] = /^(\S+) ! -type d -print -quit$/.exec(text) ?? [];
  if (tree)
    return lines([...disk.below(tree)].flatMap(([path, { kind }]) => (kind === 'directory' ? [] : [path])).slice(0, 1));
  if (text.includes('-type f -printf')) return findFiles(disk, words.slice(0, words.indexOf('-maxdepth')));
  const [, folder = '', start] = /^(\S+) -maxdepth 1 -type f -name (\S+)\[0-9\]\*$/.exec(text) ?? [];
  if (start) return lines(disk.names(folder).flatMap(name => (name.startsWith(start) ? [`${folder}/${name}`] : [])));
  const depthAt = words.indexOf('-mindepth');
  if (depthAt > 0) return findBelow(words[depthAt - 1] ?? '', words.slice(depthAt + 2), shell);
  if (/^-H \S+ -type l /.test(text)) return '';
  // The model's systemd notices new drop-ins by itself, so the search for them need not find any.
  return text.includes('-name *.conf') ? failed(1) : unknown('expression');
};

const RSYNC_OPTIONS =
  'archive hard-links acls xattrs delete sparse checksum dry-run itemize-changes info= no-inc-recursive exclude=';

const isCopyOf = (source: Entry, copy: Entry | undefined): boolean =>
  isDeepStrictEqual(source, { ...copy, createdAtMs: source.createdAtMs });

/** Returns the entries of a directory that rsync looks at. `--exclude` can name one subdirectory, as `/member/wal/`. */
function entriesToSync(disk: Disk, directory: string, excluded: string | undefined): ReadonlyMap<string, Entry> {
  const entries = disk.below(directory);
  if (excluded === undefined) return entries;
  if (!/^\/[^*?[]+\/$/.test(excluded)) unknown(`pattern ${excluded}`);
  return new Map([...entries].filter(([name]) => !`/${name}/`.startsWith(excluded)));
}

const rsync: Program = (words, { machine: { disk } }) => {
  const { flags, operands } = optionsOf(words, RSYNC_OPTIONS);
  const [from = '', to = ''] = operands;
  const source = entriesToSync(disk, from, flags.get('exclude'));
  const target = disk.find(to) ? entriesToSync(disk, to, flags.get('exclude')) : new Map<string, Entry>();
  const surplus = flags.has('delete') ? [...target.keys()].filter(name => !source.has(name)) : [];
  if (flags.has('dry-run')) {
    const differing = [...source].filter(([name, entry]) => !isCopyOf(entry, target.get(name)));
    return lines([...surplus.map(name => `*deleting   ${name}`), ...differing.map(([name]) => `>fcst...... ${name}`)]);
  }
  for (const name of surplus) disk.remove(`${to}/${name}`);
  disk.set(to, disk.get(from));
  for (const [name, entry] of source) disk.set(`${to}/${name}`, entry);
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
  touch,
  cp,
  install,
  mktemp,
  readlink,
  chown,
  df: forEachPath('output= block-size=', (disk, path) => disk.get(path) && `Avail\n${disk.freeMb}`),
  du: forEachPath('s k', (disk, path) => disk.find(path) && `20\t${path}`),
  mkdir: forEachPath('p m=', (disk, path, flags) =>
    disk.makeDirectory(path, Number.parseInt(flags.get('m') ?? '755', 8)),
  ),
  rm: forEachPath('r f one-file-system', (disk, path) => disk.remove(path)),
  sha1sum: forEachPath('', (disk, path) => `${checksumOf(disk.get(path), 'sha1')}  ${path}`),
  sha256sum: forEachPath('', (disk, path) => `${checksumOf(disk.get(path))}  ${path}`),
  stat: forEachPath('L file-system format=', (disk, path, flags) =>
    formatStatus(flags.get('format') ?? '', disk, path),
  ),
};
