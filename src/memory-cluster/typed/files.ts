// Simulates the file commands as users type them: with relative paths, and with the options of the vendor's article.
import { posix } from 'node:path';
import { partsOf, strftime } from '../../language/runtime/python/date-format.ts';
import { sizeOf } from '../commands/bytes.ts';
import { lines } from '../commands/program.ts';
import { type Entry, groupOf } from '../disk.ts';
import { inModel, linesOf, successWith, type Terminal, type TypedProgram } from './terminal.ts';

export const absolutePath = (path: string, { job }: Terminal): string => posix.resolve(job.cwd ?? '/root', path);

/** Runs a program whose operands are paths. The model has only absolute ones, and rejects options that it lacks. */
const withPaths: TypedProgram = (words, terminal, program) => {
  const modeAt = /ch(?:mod|own)$/.test(program) ? words.findIndex(word => !word.startsWith('-')) : -1;
  const isRelative = (word: string, at: number): boolean =>
    !/^[-/]/.test(word) && at !== modeAt && words[at - 1] !== '-m';
  const resolved = words.map((word, at) => (isRelative(word, at) ? absolutePath(word, terminal) : word));
  return inModel(terminal, [program, ...resolved]);
};

const ls: TypedProgram = async (words, terminal, program) => {
  const [options = '', operand = '.', ...others] = words;
  if (!/^-(?:l|al|la)$/.test(options) || others.length > 0) return await withPaths(words, terminal, program);
  const { disk } = terminal.machine;
  const path = absolutePath(operand, terminal);
  const listed = await inModel(terminal, [program, path]);
  if (listed?.code !== 0) return listed;
  if (disk.get(path).kind !== 'directory') return successWith(lines([longLine(operand, disk.get(path))]));
  const names = ['.', '..', ...linesOf(listed.stdout)].filter(name => options !== '-l' || !name.startsWith('.'));
  const entries = names.map(name => ({ name, entry: disk.find(posix.join(path, name)) ?? disk.get(path) }));
  const kibibytes = entries.reduce((sum, { entry }) => sum + 4 * Math.ceil(bytesIn(entry) / 4096), 0);
  return successWith(lines([`total ${kibibytes}`, ...entries.map(({ name, entry }) => longLine(name, entry))]));
};

const bytesIn = (entry: Entry): number => (entry.kind === 'directory' ? 4096 : sizeOf(entry));

function longLine(name: string, entry: Entry): string {
  const permissions = [...'rwxrwxrwx'].map((letter, at) => (entry.mode & (0o400 >> at) ? letter : '-')).join('');
  const head = entry.kind === 'directory' ? `d${permissions} 2` : `-${permissions} 1`;
  const time = strftime('%b %e %H:%M', partsOf(entry.modifiedAtMs, true));
  return `${head} ${entry.owner} ${groupOf(entry)} ${bytesIn(entry)} ${time} ${name}`;
}

/** Accepts `-a` with the short options that change only what is printed. The list of files and the totals are left out. */
const rsync: TypedProgram = (words, terminal, program) => {
  const options = words.filter(word => word.startsWith('-'));
  const [source, destination, ...others] = words.filter(word => !word.startsWith('-'));
  if (source === undefined || destination === undefined || others.length > 0) return undefined;
  if (/^[^/]*:/.test(source) || /^[^/]*:/.test(destination)) return undefined;
  const [from, to] = [absolutePath(source, terminal), absolutePath(destination, terminal)];
  const { disk } = terminal.machine;
  // Without a slash at its end, the source itself is copied into the destination, and not its contents.
  const goesInside = !source.endsWith('/') && [from, to].some(path => disk.find(path)?.kind === 'directory');
  if (goesInside && disk.find(posix.dirname(to))) disk.makeDirectory(to);
  const target = goesInside ? posix.join(to, posix.basename(from)) : to;
  const long = options.map(option => (/^-[rPv]*a[rPv]*$/.test(option) ? '--archive' : option));
  return inModel(terminal, [program, ...long, from, target]);
};

const PLAIN_PROGRAMS = 'cat chmod chown cp mkdir mv rm sha1sum sha256sum stat test touch'.split(' ');

export const typedFilePrograms: Readonly<Record<string, TypedProgram>> = {
  ...Object.fromEntries(PLAIN_PROGRAMS.map(name => [name, withPaths])),
  ls,
  rsync,
};
