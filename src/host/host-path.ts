import type { Probe } from '../core/host.ts';
import type { Module } from '../core/module.ts';
import { parametersOf } from '../core/parameters/convert.ts';
import type { Json } from '../core/value.ts';
import { longCachedRead } from './read-cache.ts';
import { readCommand } from './read-command.ts';

type Params = Readonly<Record<string, Json>>;

/** Applies `absolutePath` to each parameter that is a path on the host (`x-quorate-path`). */
export async function withAbsolutePaths(module: Pick<Module, 'params'>, params: Params, probe: Probe): Promise<Params> {
  const parameters = parametersOf(module);
  const absolute: Record<string, Json> = { ...params };
  for (const [name, value] of Object.entries(params)) {
    if (typeof value === 'string' && parameters[name]?.['x-quorate-path']) {
      absolute[name] = await absolutePath(value, probe);
    }
  }
  return absolute;
}

/**
 * Makes a path absolute on the host, as Ansible does. It expands `~` and `$NAME`, resolves a relative path against the
 * working directory, and keeps a trailing slash.
 */
export async function absolutePath(path: string, probe: Probe): Promise<string> {
  const expanded = await expandWord(path, probe);
  const start = expanded.startsWith('/') ? '' : `${await outputOf(['pwd'], probe)}/`;
  return await withoutParents(`${start}${expanded}`.replace(/(^|\/)(\.\/)+/g, '$1').replace(/\/\.$/, '/'), probe);
}

const VARIABLE = /\$(?:\{(\w+)\}|(\w+))/g;

/**
 * Expands a leading `~` and each `$NAME` in a word. Unset variables are left unchanged. `variables` are added to the
 * environment.
 */
export async function expandWord(
  word: string,
  probe: Probe,
  variables: Readonly<Record<string, string>> = {},
): Promise<string> {
  const values = new Map(Object.entries(variables));
  for (const [, braced, plain = ''] of word.matchAll(VARIABLE)) {
    const name = braced ?? plain;
    const value = values.get(name) ?? (await outputOf(['printenv', name], probe));
    if (value !== undefined) values.set(name, value);
  }
  const expanded = word.replaceAll(VARIABLE, (written, braced, plain) => values.get(braced ?? plain) ?? written);
  const [tilde, user = ''] = /^~([\w.-]*)(?=\/|$)/.exec(expanded) ?? [];
  if (tilde === undefined) return expanded;
  const home =
    user === '' ? (values.get('HOME') ?? (await outputOf(['printenv', 'HOME'], probe))) : await homeOf(user, probe);
  return home === undefined ? expanded : home + expanded.slice(tilde.length);
}

async function homeOf(user: string, probe: Probe): Promise<string | undefined> {
  const entry = await outputOf(['getent', 'passwd', user], probe);
  return entry?.split(':')[5];
}

/** Resolves `..` on the host, because it may follow a symbolic link. */
async function withoutParents(path: string, probe: Probe): Promise<string> {
  const [head] = /^.*\/\.\.(?=\/|$)/.exec(path) ?? [];
  if (head === undefined) return path;
  const real = await outputOf(['readlink', '-n', '-m', '--', head], probe);
  return `${real === '/' ? '' : (real ?? head)}${path.slice(head.length)}` || '/';
}

/** Returns a command's output without the final newline, or undefined if it fails. */
async function outputOf(argv: readonly string[], probe: Probe): Promise<string | undefined> {
  const read = async (): Promise<string | undefined> => {
    const { code, stdout } = await probe.read(readCommand(argv));
    return code === 0 ? stdout.replace(/\n$/, '') : undefined;
  };
  // Only the working directory and the environment are cached, because links and users can change during the run.
  return ['pwd', 'printenv'].includes(argv[0] ?? '')
    ? await longCachedRead(probe, 'constant', argv.join('\0'), read)
    : await read();
}
