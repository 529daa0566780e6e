// Parses systemd units, as far as the in-memory installations and quorate's edits to them require (systemd.service(5),
// systemd.exec(5)). Using quorate's own parser here would hide that parser's bugs.
import { posix } from 'node:path';
import type { Disk } from './disk.ts';

/** One assignment in a unit or drop-in. */
export interface Directive {
  /** The name of its section, or '' if it stands before the first one. */
  readonly section: string;
  readonly name: string;
  readonly value: string;
}

export interface Unit {
  readonly path: string;
  readonly dropIns: readonly string[];
  /** The assignments of all its files, in the order in which they apply. */
  readonly directives: readonly Directive[];
  /** The words of `ExecStart`, before variables are expanded. */
  readonly command: readonly string[];
  /** The unit's environment variables, each in the form `NAME=VALUE`. */
  readonly environment: readonly string[];
  readonly environmentFiles: readonly string[];
  readonly type: string;
  readonly user: string;
  readonly restart: string;
  readonly restartMs: number;
  readonly startTimeoutMs: number;
}

/** The arguments and the environment with which a process is started. */
export interface Launch {
  readonly argv: readonly string[];
  readonly environment: ReadonlyMap<string, string>;
}

export const wordsOf = (text: string): readonly string[] =>
  text.match(/(?:"[^"]*"|'[^']*'|\S)+/g)?.map(word => word.replace(/"([^"]*)"|'([^']*)'/g, '$1$2')) ?? [];

const UNITS_MS: Readonly<Record<string, number>> = { ms: 1, m: 60_000, min: 60_000, h: 3_600_000 };

function milliseconds(span: string): number {
  if (span === 'infinity') return Number.POSITIVE_INFINITY;
  const parts = [...span.matchAll(/([\d.]+)\s*([a-z]*)/g)];
  return parts.reduce((sum, [, count, unit = '']) => sum + Number(count) * (UNITS_MS[unit] ?? 1000), 0);
}

function directivesIn(text: string): readonly Directive[] {
  const directives: Directive[] = [];
  let section = '';
  for (const line of text
    .replace(/^[ \t]*[#;].*\n/gm, '')
    .replaceAll('\\\n', ' ')
    .split('\n')) {
    section = /^\s*\[(.*)\]\s*$/.exec(line)?.[1] ?? section;
    const [, name, value = ''] = /^\s*([\w-]+)\s*=(.*)$/.exec(line) ?? [];
    if (name !== undefined) directives.push({ section, name, value: value.trim() });
  }
  return directives;
}

/** Returns the values of a directive of the section `[Service]`. An empty value discards the earlier ones. */
export function valuesOf({ directives }: Pick<Unit, 'directives'>, name: string): readonly string[] {
  const values = directives.filter(one => one.section === 'Service' && one.name === name).map(({ value }) => value);
  return values.slice(values.lastIndexOf('') + 1);
}

/** Splits a command of a unit into its prefix, such as `-` to ignore a failure, and its words. */
export function commandOf(line: string): { readonly prefix: string; readonly words: readonly string[] } {
  const [prefix = ''] = /^[-+!:@]*/.exec(line) ?? [];
  return { prefix, words: wordsOf(line.slice(prefix.length)) };
}

/** Drop-ins apply in the order of their names. Of two with the same name, only the one in the first folder counts. */
function dropInsOf(disk: Disk, folders: readonly string[], name: string): readonly string[] {
  const paths = new Map<string, string>();
  for (const folder of folders.map(one => `${one}/${name}.d`).toReversed())
    for (const file of disk.find(folder) ? disk.names(folder) : []) paths.set(file, `${folder}/${file}`);
  const files = [...paths.keys()].filter(file => file.endsWith('.conf'));
  return files.sort().flatMap(file => paths.get(file) ?? []);
}

/** Reads a unit with its drop-ins. Returns undefined if none of the folders has the unit. */
export function readUnit(disk: Disk, folders: readonly string[], name: string, hostname: string): Unit | undefined {
  const path = folders.map(folder => `${folder}/${name}`).find(file => disk.text(file));
  if (path === undefined) return undefined;
  const dropIns = dropInsOf(disk, folders, name);
  const directives = [path, ...dropIns].flatMap(file =>
    directivesIn((disk.text(file) ?? '').replaceAll('%H', hostname).replaceAll('%p', posix.basename(name, '.service'))),
  );
  const all = (directive: string): readonly string[] => valuesOf({ directives }, directive);
  const last = (directive: string, fallback: string): string => all(directive).at(-1) ?? fallback;
  return {
    path,
    dropIns,
    directives,
    command: commandOf(last('ExecStart', '')).words,
    environment: all('Environment').flatMap(wordsOf),
    environmentFiles: all('EnvironmentFile').map(file => file.replace(/^-/, '')),
    type: last('Type', 'simple'),
    user: last('User', 'root'),
    restart: last('Restart', 'no'),
    restartMs: milliseconds(last('RestartSec', '0.1')),
    startTimeoutMs: milliseconds(last('TimeoutStartSec', '90')) || Number.POSITIVE_INFINITY,
  };
}

/**
 * Returns the arguments and environment that a unit starts with. Environment files are read at every start, and
 * override `Environment=`.
 */
export function launchOf(unit: Unit, disk: Disk): Launch {
  const script = startScriptOf(unit, disk) ?? '';
  const sourced = script.matchAll(/^\. (\S+)$/gm).map(([, file = '']) => file);
  const [, executed] = /^exec (.+)$/m.exec(script) ?? [];
  const files = [...unit.environmentFiles, ...sourced];
  const lines = [...unit.environment, ...files.flatMap(file => disk.text(file)?.split('\n') ?? [])];
  const environment = new Map<string, string>();
  for (const line of lines) {
    const [, name, , value = ''] = /^(\w+)\s*=\s*(["']?)(.*)\2$/.exec(line.trim()) ?? [];
    if (name !== undefined) environment.set(name, value);
  }
  const expand = (word: string): readonly string[] => {
    if (/^\$\w+$/.test(word)) return wordsOf(environment.get(word.slice(1)) ?? '');
    return [word.replace(/\$\{(\w+)\}/g, (_, name) => environment.get(name) ?? '')];
  };
  return { argv: (executed === undefined ? unit.command : wordsOf(executed)).flatMap(expand), environment };
}

/** Returns the text of the unit's program, if that is a script. The model knows its lines `. FILE` and `exec COMMAND`. */
export function startScriptOf({ command: [program = ''] }: Unit, disk: Disk): string | undefined {
  const text = disk.text(program);
  return text?.startsWith('#!') ? text : undefined;
}
