// The test driver interface that lets the same scenarios and faults run on both the in-memory cluster and the practice
// cluster.

import type { PlatformName } from '../core/cluster.ts';
import type { StampedEvent } from '../core/event.ts';
import type { Json } from '../core/value.ts';
import type { CommandResult } from '../lab/machine.ts';

export type Inputs = Readonly<Record<string, Json>>;

/** How a run or a typed command has ended. */
export interface RunOutcome {
  readonly exitCode: number;
  /** The error with its hint; empty after a success. */
  readonly said: string;
}

export interface StageRun extends RunOutcome {
  /** The names of the tasks that changed something. */
  readonly changes: readonly string[];
  readonly events: readonly StampedEvent[];
}

export interface Stage {
  readonly platform: PlatformName;
  /** The nodes of the members that the cluster began with. */
  readonly members: readonly string[];
  readonly backupDirectory: string;
  dataDirectory(node: string): string;
  /** The folder from which systemd reads the units of the node. */
  unitFolder(node: string): string;
  peerUrl(node: string): string;

  /** Runs a playbook with `--yes`. */
  run(playbook: string, inputs?: Inputs, allow?: readonly string[]): Promise<StageRun>;

  // These methods inspect and change the cluster without going through quorate.

  exec(host: string, argv: readonly string[]): Promise<CommandResult>;
  /** Writes a file on a host, creating its directory if necessary. */
  writeFile(host: string, path: string, text: string): Promise<void>;
  /** Runs etcdctl against the member on `node`. */
  etcdctl(node: string, words: readonly string[]): Promise<CommandResult>;
  /** Returns the settings of the etcd process on a node, by the names of their flags. */
  settingsOf(node: string): Promise<ReadonlyMap<string, string>>;
  startWriting(): Promise<void>;

  // These methods let time pass.

  pause(seconds: number): Promise<void>;
  /** Lets the platform finish what it has begun. On the practice cluster, time passes by itself. */
  settle(): Promise<void>;

  // These methods inject faults and other events into the cluster.

  /** Switches the node off. On `local`, where hosts are folders, it only stops etcd. */
  takeAway(node: string): Promise<void>;
  bringBack(node: string): Promise<void>;
  setCut(node: string, isCut: boolean): Promise<void>;
  /** Stops etcd so that the platform does not start it again. */
  stop(...nodes: readonly string[]): Promise<void>;
  /** Configures the platform to stop running etcd on the node, without removing its member. */
  retire(node: string): Promise<void>;
  /** Makes the platform run etcd on the node again, undoing `retire`. */
  enlist(node: string): Promise<void>;
  /** Starts etcd on the node of a member that was added and has no data yet. */
  startLearner(node: string): Promise<void>;
  /** Sets a flag of etcd on all members, and restarts them. */
  configure(flag: string, value: string): Promise<void>;
  /** Deletes the node's data, so that the platform starts etcd there without any. */
  loseData(node: string): Promise<void>;
  /** Corrupts the node's database or log, so that the platform starts etcd on damaged data. */
  damage(node: string, part: 'database' | 'log'): Promise<void>;
  /** Fills or frees the node's disk. A full disk makes etcd exit. */
  setFull(node: string, isFull: boolean): Promise<void>;
  /** Changes a value in the database of one member, which does not notice. */
  spoilValue(node: string): Promise<void>;
  /** Gives the member a certificate that has to be renewed. */
  spoilCertificate(node: string): Promise<void>;
  /** Overwrites one key with a megabyte, twenty times or until etcd refuses. */
  fillHistory(): Promise<void>;
  breakApiServer(how: 'hangs' | 'stopped'): Promise<void>;
  /** Replaces etcd 3.4 with a later version on all hosts, without restarting anything. */
  installLaterEtcd(): Promise<void>;
}

export const node = (number: number): string => `node00${number}`;
export const nodesUpTo = (count: number): readonly string[] => Array.from({ length: count }, (_, i) => node(i + 1));

/** The platforms on which quorate starts and stops members. */
export const MANAGED: readonly PlatformName[] = ['bcm', 'systemd', 'kubeadm', 'local'];
/** The platforms on which a unit runs an etcd that is installed on the host. */
export const UNITS: readonly PlatformName[] = ['bcm', 'systemd', 'local'];
/** The platforms whose hosts are machines, which can be off, and have certificates. */
export const MACHINES: readonly PlatformName[] = ['bcm', 'systemd', 'kubeadm'];
