// How systemd turns a unit into the command line and environment of a process: systemd.service(5), systemd.exec(5).
import { posix } from 'node:path';
import type { Launch, Sourced } from './settings.ts';

/** What a unit says about its process, before environment files are read and variables are expanded. */
export interface Service {
  readonly command: readonly Sourced[];
  readonly environment: ReadonlyMap<string, Sourced>;
  /** Paths or patterns. */
  readonly environmentFiles: readonly string[];
  readonly workingDirectory: string;
}

/** The service that systemd has loaded, from the properties that `systemctl show` prints. */
export function loadedService(properties: string): Service {
  const all = (name: string): readonly string[] =>
    properties.split('\n').flatMap(line => (line.startsWith(`${name}=`) ? [line.slice(name.length + 1)] : []));
  // The quotes of the unit are lost here, so a value with a blank falls apart.
  const command = /argv\[\]=(.*?) ; ignore_errors=/.exec(all('ExecStart').at(-1) ?? '')?.[1] ?? '';
  return {
    command: splitWords(command).map(value => ({ value, file: undefined })),
    environment: assignments(all('Environment').flatMap(splitWords), undefined),
    // systemd 219 prints the name in the singular.
    environmentFiles: [...all('EnvironmentFiles'), ...all('EnvironmentFile')].map(entry =>
      entry.replace(/ \(ignore_errors=.*$/, ''),
    ),
    workingDirectory: all('WorkingDirectory').at(-1)?.replace(/^[-!]/, '') ?? '',
  };
}

/** The drop-ins that count, in systemd's order: by name; of two with one name, the first of the search path. */
export function orderDropIns(dropIns: ReadonlyMap<string, string>): ReadonlyMap<string, string> {
  const byName = Map.groupBy(dropIns, ([path]) => posix.basename(path));
  return new Map([...byName.keys()].sort().flatMap(name => byName.get(name)?.slice(0, 1) ?? []));
}

/** The service that a unit file and its drop-ins describe. `specifiers`: the values of `%H` and the like, by letter. */
export function writtenService(
  files: ReadonlyMap<string, string>,
  specifiers: Readonly<Record<string, string>>,
): Service {
  const directives = [...files].flatMap(([file, text]) =>
    [...joinLines(text).matchAll(/^[ \t]*(\w+)[ \t]*=(.*)$/gm)].map(([, name, value = '']) => ({
      name,
      file,
      value: value.trim().replace(/%(.)/g, (whole, letter: string) => ({ ...specifiers, '%': '%' })[letter] ?? whole),
    })),
  );
  /** An empty value resets what came before. */
  const all = (wanted: string): readonly Sourced[] => {
    const found = directives.filter(({ name }) => name === wanted);
    return found.slice(found.findLastIndex(({ value }) => value === '') + 1);
  };
  const start = all('ExecStart').at(-1);
  // systemd shows the script of `sh -c` as several words, and so does the second split.
  const words = splitWords(start?.value.replace(/^[-@:+!]+/, '') ?? '').flatMap((word, at, others) =>
    others[at - 1] === '-c' ? splitWords(word) : [word],
  );
  return {
    command: words.map(value => ({ value, file: start?.file })),
    environment: new Map(all('Environment').flatMap(({ value, file }) => [...assignments(splitWords(value), file)])),
    environmentFiles: all('EnvironmentFile').map(({ value }) => value.replace(/^-/, '')),
    workingDirectory: all('WorkingDirectory').at(-1)?.value.replace(/^-/, '') ?? '',
  };
}

/** Reads the environment files, which win over `Environment=`, and expands the variables in the command. `files`: texts by path. */
export function launchOf(service: Service, files: ReadonlyMap<string, string>): Launch {
  const fromFiles = service.environmentFiles.flatMap(pattern =>
    [...files].filter(([path]) => matches(path, pattern)).flatMap(([path, text]) => [...variablesInFile(text, path)]),
  );
  const environment = new Map([...service.environment, ...fromFiles]);
  const words = service.command.flatMap(word => expand(word, environment));
  return { words, environment, workingDirectory: service.workingDirectory };
}

/** `NAME=VALUE` texts. */
export function assignments(texts: readonly string[], file: string | undefined): ReadonlyMap<string, Sourced> {
  return new Map(
    texts.flatMap((text): [string, Sourced][] => {
      const [, name, value = ''] = /^(\w+)=(.*)$/s.exec(text) ?? [];
      return name === undefined ? [] : [[name, { value, file }]];
    }),
  );
}

function variablesInFile(text: string, file: string): ReadonlyMap<string, Sourced> {
  const found = joinLines(text).matchAll(/^[ \t]*(\w+)[ \t]*=[ \t]*(?:"((?:[^"\\]|\\.)*)"|'([^']*)'|(.*))/gm);
  return new Map(
    [...found].map(([, name = '', double, single, bare = '']) => [
      name,
      { value: double?.replace(/\\(["\\$`])/g, '$1') ?? single ?? bare.trim(), file },
    ]),
  );
}

/** `$NAME` as a word becomes any number of words; `${NAME}` is replaced within one. */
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

const joinLines = (text: string): string => text.replace(/^[ \t]*[#;].*\n?/gm, '').replace(/\\\r?\n/g, ' ');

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

function matches(path: string, pattern: string): boolean {
  const expression = pattern
    .replace(/[.+^${}()|\\[\]]/g, '\\$&')
    .replaceAll('*', '[^/]*')
    .replaceAll('?', '[^/]');
  return new RegExp(`^${expression}$`).test(path);
}
