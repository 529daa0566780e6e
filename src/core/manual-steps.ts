import type { EtcdCluster } from './cluster.ts';
import type { Store } from './survey/cluster-cache.ts';

/** A command to run by hand, in a login shell of root on `host`. */
export interface ManualStep {
  readonly host: string;
  readonly command: string;
  /** The condition to wait for before the next step: repeat the command until it succeeds and this is true. */
  readonly until?: string;
  /** Set by a plan if the step belongs to a fallback, which is carried out only under this condition. */
  readonly onlyIf?: string;
}

/** The context that a module needs to describe its work as manual commands. */
export interface ManualStepContext {
  /** The task's host, or the one it is delegated to. */
  readonly host: string;
  readonly cluster: EtcdCluster;
  /** Hosts that can run etcdctl, healthy voters first; never empty. */
  readonly etcdHosts: readonly string[];
  /** Parameters that are set but whose value is unknown before the run; they are left out. */
  readonly unknown: readonly string[];
}

/** Quotes a string, if necessary, as one word for a POSIX shell. `newline` replaces each newline inside the quotes. */
export function shellQuote(word: string, newline = '\n'): string {
  if (/^[\w@%+=:,./-]+$/.test(word)) return word;
  return `'${word.replaceAll("'", String.raw`'\''`).replaceAll('\n', () => newline)}'`;
}

/** Joins words to a shell command line. */
export const shellCommand = (words: readonly string[]): string => words.map(word => shellQuote(word)).join(' ');

export const loadModuleCommand = (module: string): string => shellCommand(['module', 'load', module]);

/**
 * Returns the command that runs a shell line on a node. ssh passes its arguments through a second shell, so a line with
 * special characters is quoted twice.
 */
export function onNode(
  { name, isLocal }: { readonly name: string; readonly isLocal?: boolean | undefined },
  line: string,
): string {
  if (isLocal) return line;
  return /^[\w ./=,-]+$/.test(line) ? `${shellCommand(['ssh', name])} ${line}` : shellCommand(['ssh', name, line]);
}

/** For each host that lacks etcd's environment module, a command that sets up the same environment for etcdctl. */
export const moduleSubstitutes: Store<Map<string, string>> = () => new Map();
