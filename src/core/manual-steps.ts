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

/** The node on which a person is to type a command: one that `status` has examined, or the probe of a task. */
export interface AdvisedNode {
  readonly name: string;
  /** True for the machine that quorate runs on. */
  readonly isLocal?: boolean | undefined;
  /** On the platform `local`, the folder that stands for the host. */
  readonly folder?: string | undefined;
  setting?(name: string): string | undefined;
}

/** Lets a line use the programs of a host that is a folder, because those of this machine would reach its own etcd. */
export function inFolder(folder: string, line: string): string {
  return line.replace(/(?<=^|[;&|!] )(?:systemctl|journalctl)(?= )/g, name => shellCommand([`${folder}/bin/${name}`]));
}

/**
 * Returns the command that runs a shell line on a node. ssh passes its arguments through a second shell, so a line with
 * special characters is quoted twice.
 */
export function onNode(node: AdvisedNode, line: string): string {
  const { name, isLocal, folder = node.setting?.('quorate_folder') } = node;
  if (folder !== undefined) return inFolder(folder, line);
  if (isLocal) return line;
  return /^[\w ./=,-]+$/.test(line) ? `${shellCommand(['ssh', name])} ${line}` : shellCommand(['ssh', name, line]);
}

/** For each host that lacks etcd's environment module, a command that sets up the same environment for etcdctl. */
export const moduleSubstitutes: Store<Map<string, string>> = () => new Map();
