import type { EtcdCluster } from './cluster.ts';

/** A command to run by hand, in a login shell of root on `host`. */
export interface ManualStep {
  readonly host: string;
  readonly command: string;
  /** The condition to wait for before the next step: repeat the command until it succeeds and this is true. */
  readonly until?: string;
}

/** What a module needs to know to describe its work as commands. */
export interface ManualStepContext {
  /** The task's host, or the one it is delegated to. */
  readonly host: string;
  readonly cluster: EtcdCluster;
  /** Hosts that can run etcdctl, healthy voters first; never empty. */
  readonly etcdHosts: readonly string[];
  /** Parameters that are set but whose value is unknown before the run; they are left out. */
  readonly unknown: readonly string[];
}

/** Joins words to a shell command line, quoting where necessary. */
export function shellCommand(words: readonly string[]): string {
  return words.map(word => (/^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", "'\\''")}'`)).join(' ');
}
