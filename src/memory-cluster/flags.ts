// The messages with which the in-memory etcd rejects its settings.
import { isFlag, valuesOf } from '../etcd/model/flags.ts';
import type { Launch } from './units.ts';

/** Options of etcd or etcdctl, without their dashes. */
export type Flags = ReadonlyMap<string, string>;

const namesIn = (argv: readonly string[]): readonly string[] =>
  argv.flatMap(word => /^--([\w-]+)/.exec(word)?.[1] ?? []);

/** Returns the message with which etcd rejects the name or the form of a flag, even with `--version`. */
export function whyUnparsed(flags: Flags, argv: readonly string[]): string | undefined {
  const unknown = namesIn(argv).find(name => !isFlag(name));
  if (unknown) return `flag provided but not defined: -${unknown}`;
  const [name, value] = [...flags].find(([one, text]) => text !== '' && valuesOf(one)?.test(text) === false) ?? [];
  return name === undefined ? undefined : `invalid value "${value}" for flag -${name}: parse error`;
}

/**
 * Returns the message with which etcd rejects these settings. An unknown name is an error only on the command line,
 * `argv`.
 */
export function whyRejected(flags: Flags, argv: readonly string[]): string | undefined {
  const unparsed = whyUnparsed(flags, argv);
  if (unparsed !== undefined) return unparsed;
  const [heartbeat, election] = [flags.get('heartbeat-interval') ?? 100, flags.get('election-timeout') ?? 1000];
  if (Number(election) > 50_000)
    return `--election-timeout[${election}ms] is too long, and should be set less than 50000ms`;
  if (5 * Number(heartbeat) <= Number(election)) return undefined;
  return `--election-timeout[${election}ms] should be at least as 5 times as --heartbeat-interval[${heartbeat}ms]`;
}

/** Returns the message with which etcd rejects a setting that is given both as a flag and as a variable. */
export function whyShadowed({ argv, environment }: Launch): string | undefined {
  const variables = namesIn(argv).map(name => `ETCD_${name.toUpperCase().replaceAll('-', '_')}`);
  const shadowed = variables.find(variable => environment.get(variable));
  return shadowed && `conflicting environment variable "${shadowed}" is shadowed by corresponding command-line flag`;
}
