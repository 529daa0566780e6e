// How systemd turns a unit into the command line and environment of a process: systemd.service(5), systemd.exec(5).
import { posix } from 'node:path';
import type { Launch, Sourced } from '../../etcd/model/settings.ts';

/** A unit's definition of its process, before environment files are read and variables are expanded. */
export interface Service {
  readonly command: readonly Sourced[];
  readonly environment: ReadonlyMap<string, Sourced>;
  /** The paths or glob patterns from `EnvironmentFile=`. */
  readonly environmentFiles: readonly string[];
  /** `NAME` or `NAME=VALUE`, from `UnsetEnvironment=`. */
  readonly unset: readonly string[];
  readonly workingDirectory: string;
}

/** The host properties needed to expand a unit's specifiers, such as `%H`. */
export interface UnitHost {
  readonly hostname: string;
  /** The host's machine ID. If it is unknown, `%m` is left unexpanded. */
  readonly machineId?: string | undefined;
}

/** Returns the values of `%H` and the like for a system unit, by letter: systemd.unit(5). */
export function specifiersOf(unit: string, { hostname, machineId }: UnitHost): Readonly<Record<string, string>> {
  const name = unit.replace(/\.service$/, '');
  const [prefix = name, instance = ''] = name.split('@');
  return {
    C: '/var/cache',
    D: '/usr/share',
    E: '/etc',
    g: 'root',
    G: '0',
    h: '/root',
    H: hostname,
    i: instance,
    j: prefix.replace(/^.*-/, ''),
    l: hostname.replace(/\..*/, ''),
    L: '/var/log',
    m: machineId || '%m',
    n: `${name}.service`,
    N: name,
    p: prefix,
    P: prefix.replaceAll('-', '/'),
    S: '/var/lib',
    t: '/run',
    T: '/tmp',
    u: 'root',
    U: '0',
    V: '/var/tmp',
  };
}

/**
 * The directives for directories that systemd creates, each with the variable that it sets and the parent directory.
 */
const MANAGED_DIRECTORIES = [
  { directive: 'StateDirectory', variable: 'STATE_DIRECTORY', parent: '/var/lib' },
  { directive: 'RuntimeDirectory', variable: 'RUNTIME_DIRECTORY', parent: '/run' },
  { directive: 'CacheDirectory', variable: 'CACHE_DIRECTORY', parent: '/var/cache' },
  { directive: 'LogsDirectory', variable: 'LOGS_DIRECTORY', parent: '/var/log' },
  { directive: 'ConfigurationDirectory', variable: 'CONFIGURATION_DIRECTORY', parent: '/etc' },
];

/**
 * Returns the variables that systemd sets for the directories it manages. `valuesOf` returns the values of a directive.
 * A `:link` suffix on a name is ignored.
 */
function directoryVariables(valuesOf: (directive: string) => readonly string[]): readonly [string, Sourced][] {
  return MANAGED_DIRECTORIES.flatMap(({ directive, variable, parent }): [string, Sourced][] => {
    const paths = valuesOf(directive)
      .flatMap(splitWords)
      .map(name => posix.join(parent, name.replace(/:.*/, '')));
    return paths.length === 0 ? [] : [[variable, { value: paths.join(':'), file: undefined }]];
  });
}

/** The service that systemd has loaded, from the properties that `systemctl show` prints. */
export function loadedService(properties: string): Service {
  const all = (name: string): readonly string[] =>
    properties.split('\n').flatMap(line => (line.startsWith(`${name}=`) ? [line.slice(name.length + 1)] : []));
  // `systemctl show` drops the unit's quotes, so a value with a space is split into several words.
  const command = /argv\[\]=(.*?) ; ignore_errors=/.exec(all('ExecStart').at(-1) ?? '')?.[1] ?? '';
  return {
    command: splitWords(command).map(value => ({ value, file: undefined })),
    environment: new Map([
      ...directoryVariables(all),
      ...assignments(all('Environment').flatMap(splitWords), undefined),
    ]),
    unset: all('UnsetEnvironment').flatMap(splitWords),
    // systemd 219 prints the name in the singular.
    environmentFiles: [...all('EnvironmentFiles'), ...all('EnvironmentFile')].map(entry =>
      entry.replace(/ \(ignore_errors=.*$/, ''),
    ),
    workingDirectory: all('WorkingDirectory').at(-1)?.replace(/^[-!]/, '') ?? '',
  };
}

/** Sorts drop-ins by file name, as systemd does. If two have the same name, the first in the search path wins. */
export function orderDropIns(dropIns: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const byName = Map.groupBy(dropIns, ([path]) => posix.basename(path));
  return new Map([...byName.keys()].sort().flatMap(name => byName.get(name)?.slice(0, 1) ?? []));
}

/** Returns the text of the sections `[Service]`. systemd ignores the directives of a service anywhere else. */
function serviceSections(text: string): string {
  const parts = text.split(/^\uFEFF?[ \t]*\[(\w+)\][ \t\r]*$/m);
  return parts.filter((_, at) => at % 2 === 0 && parts[at - 1] === 'Service').join('\n');
}

/**
 * Parses the service definition from a unit file and its drop-ins. `specifiers` maps the letters of specifiers such as
 * `%H` to their values.
 */
export function writtenService(
  files: ReadonlyMap<string, string>,
  specifiers: Readonly<Record<string, string>>,
): Service {
  const directives = [...files].flatMap(([file, text]) =>
    [...serviceSections(joinLines(text)).matchAll(/^[ \t]*(\w+)[ \t]*=(.*)$/gm)].map(([, name, value = '']) => ({
      name,
      file,
      value: value.trim().replace(/%(.)/g, (whole, letter: string) => ({ ...specifiers, '%': '%' })[letter] ?? whole),
    })),
  );
  /** Returns the values of a directive. As in systemd, an empty value discards all earlier ones. */
  const all = (wanted: string): readonly Sourced[] => {
    const found = directives.filter(({ name }) => name === wanted);
    return found.slice(found.findLastIndex(({ value }) => value === '') + 1);
  };
  const valuesOf = (directive: string): readonly string[] => all(directive).map(({ value }) => value);
  const start = all('ExecStart').at(-1);
  // Split the script of `sh -c` into words too, to match the way that systemd shows it.
  const words = splitWords(start?.value.replace(/^[-@:+!]+/, '') ?? '').flatMap((word, at, others) =>
    others[at - 1] === '-c' ? splitWords(word) : [word],
  );
  return {
    command: words.map(value => ({ value, file: start?.file })),
    environment: new Map([
      ...directoryVariables(valuesOf),
      ...all('Environment').flatMap(({ value, file }) => [...assignments(splitWords(value), file)]),
    ]),
    unset: valuesOf('UnsetEnvironment').flatMap(splitWords),
    environmentFiles: all('EnvironmentFile').map(({ value }) => value.replace(/^-/, '')),
    workingDirectory: all('WorkingDirectory').at(-1)?.value.replace(/^-/, '') ?? '',
  };
}

/**
 * Applies the environment files, which override `Environment=`, and expands the variables in the command. `files` maps
 * paths to file contents.
 */
export function launchOf(service: Service, files: ReadonlyMap<string, string>): Launch {
  const fromFiles = service.environmentFiles.flatMap(pattern =>
    [...files]
      .filter(([path]) => posix.matchesGlob(path, pattern))
      .flatMap(([path, text]) => [...variablesInFile(text, path)]),
  );
  const environment = new Map([...service.environment, ...fromFiles]);
  for (const [name, { value }] of environment)
    if (service.unset.includes(name) || service.unset.includes(`${name}=${value}`)) environment.delete(name);
  const words = service.command.flatMap(word => expand(word, environment));
  return { words, environment, workingDirectory: service.workingDirectory };
}

/** Parses `NAME=VALUE` strings. */
export function assignments(texts: readonly string[], file: string | undefined): ReadonlyMap<string, Sourced> {
  return new Map(
    texts.flatMap((text): [string, Sourced][] => {
      const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? [];
      return name === undefined ? [] : [[name, { value, file }]];
    }),
  );
}

const QUOTED = String.raw`"(?:[^"\\]|\\[^])*"|'[^']*'`;

/**
 * Matches an assignment in an environment file. Quotes are special only at the start of the value or right after
 * another quoted part.
 */
const ASSIGNMENT = new RegExp(
  String.raw`^[ \t]*(\w+)[ \t]*=[ \t]*((?:(?:${QUOTED})[ \t]*)*)((?:[^\\\n]|\\[^])*)`,
  'gm',
);

/** Parses an environment file. Unlike in a unit, a trailing backslash joins two lines without adding a space. */
function variablesInFile(text: string, file: string): ReadonlyMap<string, Sourced> {
  return new Map(
    [...text.replaceAll('\r\n', '\n').matchAll(ASSIGNMENT)].map(([, name = '', quoted = '', bare = '']) => {
      const parts = (quoted.match(new RegExp(QUOTED, 'g')) ?? []).map(unquote);
      return [name, { value: parts.join('') + bare.trimEnd().replace(/\\\n|\\(.)/g, '$1'), file }];
    }),
  );
}

function unquote(quoted: string): string {
  const inside = quoted.slice(1, -1);
  return quoted.startsWith("'") ? inside : inside.replace(/\\\n|\\(["\\$`])/g, '$1');
}

/**
 * Expands variables as systemd does: a standalone `$NAME` becomes any number of words, and `${NAME}` is replaced within
 * one word.
 */
function expand(word: Sourced, environment: Launch['environment']): readonly Sourced[] {
  const [, bare, braced] = /^\$(?:(\w+)|\{(\w+)\})$/.exec(word.value) ?? [];
  const whole = environment.get(bare ?? braced ?? '');
  if (bare !== undefined) return splitWords(whole?.value ?? '').map(value => ({ value, file: whole?.file }));
  if (whole) return [whole];
  const value = word.value.replace(/\$\$|\$\{(\w+)\}/g, (_, name: string | undefined) =>
    name === undefined ? '$' : (environment.get(name)?.value ?? ''),
  );
  return [{ value, file: word.file }];
}

/** Removes comments and joins continued lines. A backslash that is escaped by another does not continue its line. */
const joinLines = (text: string): string =>
  text.replace(/^[ \t]*[#;].*\n?/gm, '').replace(/(\\\\)|\\\r?\n/g, (_, escaped?: string) => escaped ?? ' ');

function splitWords(text: string): string[] {
  const words = text.match(/(?:"(?:[^"\\]|\\.)*"|'[^']*'|\\.|\S)+/g) ?? [];
  return words.map(word =>
    word.replace(
      /"((?:[^"\\]|\\.)*)"|'([^']*)'|\\(.)/g,
      (_, double?: string, single?: string, escaped?: string) =>
        double?.replace(/\\(.)/g, '$1') ?? single ?? escaped ?? '',
    ),
  );
}
