// One call of etcdctl as a user types it, and the questions that it puts to the model.
import type { Exit } from '../../commands/program.ts';
import { isAtLeast } from '../../commands/snapshots.ts';
import { inModel, type Terminal, UnknownCommand } from '../terminal.ts';

/** The options that every command has, and that variables such as ETCDCTL_ENDPOINTS can set. */
export const GLOBAL_OPTIONS = ['endpoints', 'cacert', 'cert', 'key', 'write-out', 'command-timeout', 'dial-timeout'];

const VALUE_OPTIONS = new Set([
  ...GLOBAL_OPTIONS,
  ...'peer-urls rev limit lease consistency name data-dir wal-dir bump-revision'.split(' '),
  ...'initial-cluster initial-cluster-token initial-advertise-peer-urls'.split(' '),
]);

export const variableOf = (option: string): string => `ETCDCTL_${option.toUpperCase().replaceAll('-', '_')}`;

/** Spells out `-w`, the only short option that the model knows. */
const inLongForm = (word: string): string => (word === '-w' ? '--write-out' : word.replace(/^-w=?/, '--write-out='));

export class Call {
  readonly terminal: Terminal;
  /** The command's name and its operands. */
  readonly words: readonly string[];
  /** The options on the command line. One without a value maps to ''. */
  readonly flags: ReadonlyMap<string, string>;
  readonly #argv: readonly [program: string, ...words: string[]];

  constructor(terminal: Terminal, program: string, typed: readonly string[]) {
    this.terminal = terminal;
    this.#argv = [program, ...typed];
    const words: string[] = [];
    const flags = new Map<string, string>();
    const rest = [...typed];
    for (let word = rest.shift(); word !== undefined; word = rest.shift()) {
      const [, name, value] = /^--?([^=]+)(?:=(.*))?$/s.exec(inLongForm(word)) ?? [];
      if (word === '--') words.push(...rest.splice(0));
      else if (name === undefined) words.push(word);
      else if (VALUE_OPTIONS.has(name)) flags.set(name, value ?? rest.shift() ?? '');
      else if (value !== 'false') flags.set(name, '');
    }
    this.words = words;
    this.flags = flags;
  }

  /** Returns a global option from the command line or the environment. */
  setting(option: string): string | undefined {
    return this.flags.get(option) ?? (this.terminal.job.environment?.[variableOf(option)] || undefined);
  }

  get format(): string {
    return this.setting('write-out') ?? 'simple';
  }

  get endpoints(): readonly string[] {
    return (this.setting('endpoints') ?? '127.0.0.1:2379').split(',');
  }

  isAtLeast(version: string): boolean {
    return isAtLeast(this.terminal.machine.installedVersion, version);
  }

  /** Sends a request with the user's own options to the model. Throws `UnknownCommand` if the model lacks it. */
  request(words: readonly string[], endpoints = this.endpoints): Promise<Exit> {
    const own = [...this.flags].filter(([name]) => name !== 'cluster' && !GLOBAL_OPTIONS.includes(name));
    return this.ask(words, endpoints, own);
  }

  /** Like `request`, for a question that etcdctl asks on its own. The model answers with JSON. */
  async ask(
    words: readonly string[],
    endpoints = this.endpoints,
    options: readonly [string, string][] = [],
  ): Promise<Exit> {
    const scheme = this.setting('cacert') === undefined ? 'http' : 'https';
    const urls = endpoints.map(endpoint => (endpoint.includes('://') ? endpoint : `${scheme}://${endpoint}`));
    const global = [...this.flags].filter(([name]) => GLOBAL_OPTIONS.includes(name));
    const all = new Map([...global, ...options, ['endpoints', urls.join()], ['write-out', 'json']]);
    const flags = [...all].map(([name, value]) => (VALUE_OPTIONS.has(name) ? `--${name}=${value}` : `--${name}`));
    const exit = await inModel(this.terminal, [this.#argv[0], ...flags, '--', ...words]);
    if (!exit) throw new UnknownCommand(this.terminal.machine.name, this.#argv);
    return exit;
  }
}

/** A command of etcdctl that the in-memory hosts know. */
export interface Command {
  /** The numbers of operands that it takes. The default is none. */
  readonly operands?: readonly number[];
  /** Its options besides the global ones, separated by spaces. */
  readonly options?: string;
  /** True if it prints a table with `--write-out=table`. */
  readonly hasTable?: true;
  /** Returns undefined if its output would have to be made up. */
  run(call: Call, operands: readonly string[]): Promise<Exit | undefined>;
}
