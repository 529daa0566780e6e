import { posix } from 'node:path';
import { listOf, stringType } from '../../types/types.ts';
import type { Call } from '../call.ts';
import type { FilterSpec } from '../signature.ts';

/** Expands a leading `~` to the home directory of the user who started quorate. */
export function expandHome(path: string, call: Call): string {
  return path.replace(/^~(?=\/|$)/, () => call.machine().env('HOME') ?? '~');
}

/** Expands `$NAME` and `${NAME}`, leaving unset variables as written. */
function expandVariables(text: string, call: Call): string {
  return text.replace(/\$(?:(\w+)|\{(\w+)\})/g, (all: string, name?: string, braced?: string) => {
    return call.machine().env(name ?? braced ?? '', true) ?? all;
  });
}

/** The filters that read from the machine that runs quorate. */
export const localFileFilters: readonly FilterSpec[] = [
  {
    name: 'expanduser',
    summary: 'The path with the home directory in place of `~`.',
    examples: [{ expression: "'/etc/etcd' | expanduser", value: '/etc/etcd' }],
    input: stringType,
    parameters: [],
    usesMachine: call => call.text().startsWith('~'),
    returns: () => stringType,
    apply: call => expandHome(call.text(), call),
  },
  {
    name: 'expandvars',
    summary: 'The string with the values of environment variables in place of `$NAME`.',
    examples: [{ expression: "'/etc/etcd' | expandvars", value: '/etc/etcd' }],
    input: stringType,
    parameters: [],
    usesMachine: call => call.text().includes('$'),
    returns: () => stringType,
    apply: call => expandVariables(call.text(), call),
  },
  {
    name: 'realpath',
    summary: 'The path on the machine that runs quorate, with symbolic links resolved.',
    examples: [{ expression: "'/' | realpath", value: '/' }],
    input: stringType,
    parameters: [],
    usesMachine: call => call.text() !== '/',
    returns: () => stringType,
    apply: call =>
      call.text() === '/' ? '/' : (call.machine().look(call.text())?.realPath ?? posix.resolve('/', call.text())),
  },
  {
    name: 'fileglob',
    summary: 'The files that match a pattern such as `/etc/etcd/*.yml`, on the machine that runs quorate.',
    examples: [{ expression: "'' | fileglob", value: [] }],
    input: stringType,
    parameters: [],
    usesMachine: call => call.text() !== '',
    returns: () => listOf(stringType),
    apply: call => (call.text() === '' ? [] : call.machine().glob(call.text())),
  },
];
