import type { Form } from './ansible/forms.ts';
import type { Clusters, EtcdCluster } from './cluster.ts';
import type { Caller } from './commands/next-command.ts';
import type { Risk, RiskOf } from './events/risks.ts';
import type { InventoryHost } from './inventory.ts';
import type { Configuration, Consequences } from './platform/configuration.ts';
import type { ReadGroup, RoleEdit } from './platform/node-selection.ts';
import type { BootObstacle, ServiceEvent, UnfinishedBoot } from './platform/provisioning.ts';
import type { LogRange, ServiceCommands, ServiceProcess } from './platform/service.ts';
import type { HostSettings } from './platform/settings.ts';
import type { ProcessStart } from './platform/starting.ts';
import type { ClusterCache, ReadPolicy } from './survey/cluster-cache.ts';
import type { SnapshotEvidence } from './survey/evidence.ts';

/** The result of a command. Output is UTF-8 text; `code` is the exit status, 128 + n if signal n ended it. */
export interface Out {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
  readonly durationMs: number;
}

export interface RunOptions {
  /**
   * The command's input: passed on stdin, or in a file with mode 0600 whose path replaces the argument `INPUT_FILE`.
   */
  readonly input?: string;
  /**
   * After this time the command's whole process group is killed and `run` throws Failure `timed-out`. Default: the
   * task's timeout.
   */
  readonly timeoutMs?: number;
  /** Kills the command's process group when it fires; `run` then throws `Cancelled`. */
  readonly stop?: AbortSignal;
  /** The command removes temporary files, so it also runs after an interruption. It needs `timeoutMs`. */
  readonly cleansUp?: true;
  readonly cwd?: string;
  /** Shows the last printed line as progress while the command runs. */
  readonly showsOutput?: true;
  /**
   * Keeps the command in the session of the connection, so that processes of earlier commands can join its process
   * group.
   */
  readonly sharesSession?: true;
  /** Added to the environment, which is otherwise the session's without `ETCDCTL_*` and with `LC_ALL=C`. */
  readonly environment?: Readonly<Record<string, string>>;
}

declare const readOnly: unique symbol;

/** A command that is known to change nothing. Only `readCommand` creates it, so a probe cannot run anything else. */
export interface ReadCommand extends RunOptions {
  readonly argv: readonly string[];
  readonly [readOnly]: true;
}

/**
 * Matches the variable names that a shell can export. Other names need `env`, whose command line would reveal the
 * values to everybody on the host.
 */
export const VARIABLE_NAME = /^[A-Za-z_][A-Za-z0-9_]*$/;

/** In an argv: replaced by the path of a temporary file (mode 0600, deleted with the job) that contains `input`. */
export const INPUT_FILE = '\u0001input-file';

export interface Clock {
  /** Set if the clock follows real time, so that libraries may wait with their own timers. */
  readonly isReal?: true;
  /** Milliseconds since the epoch. */
  now(): number;
  /** Resolves after `ms`, or rejects with `Cancelled` as soon as the signal fires. */
  sleep(ms: number, signal: AbortSignal): Promise<void>;
}

/** A live description of what a module is waiting for, such as "node002 is 812 revisions behind". */
export interface Progress {
  /** True if the text is a line that a command has printed. */
  readonly isOutput?: true;
  readonly text: string;
  /** The completed fraction, from 0 to 1; absent if unknown. */
  readonly fraction?: number;
  /** The longest time that the module waits for this; absent if there is no such limit. */
  readonly limitMs?: number;
}

/** A file or directory on the machine that runs quorate. */
export interface LocalFile {
  /** The path at which it was found. */
  readonly path: string;
  /** The file's contents. Empty for a directory. */
  readonly bytes: Uint8Array;
  /** For a directory, all files and directories below it, with paths relative to it. */
  readonly entries?: readonly LocalFile[];
  /** The file's permissions in octal. */
  readonly mode?: string;
  /** Set if the file is not readable by every user of this machine. */
  readonly private?: true;
}

/**
 * The local files that a task refers to, keyed by the path of the parameter, such as `src` or `body/photo/filename`
 * (see `Module.localFiles`).
 */
export type LocalFiles = ReadonlyMap<string, LocalFile>;

/** The directories in which a member keeps its data. */
export interface DataPaths {
  readonly dataDir: string;
  readonly walDir: string;
}

/** The host that a task is for, and how it is reached. */
export interface TaskHost extends InventoryHost {
  /** Set if the task has `delegate_to`, even if that names this same host. */
  readonly isDelegated?: true;
}

/** Options for a module's access to another host. With `becomes: false`, the task's `become` is not applied there. */
export interface PeerOptions {
  readonly becomes: false;
}

/**
 * Read-only access to a host. All methods throw `Unreachable`, `AnswerLost`, `Cancelled` or `Failure` `timed-out`; a
 * command that fails returns a `code` other than 0.
 */
export interface Probe {
  readonly name: string;
  readonly signal: AbortSignal;
  readonly clock: Clock;
  /**
   * The host that the task is for. With `delegate_to`, it usually differs from the probed host. Absent only in tests.
   */
  readonly taskHost?: TaskHost;
  /** The information that the task's parameters lose as JSON, such as the decimal point of `8.0`. */
  readonly paramsForm?: Form;
  /** True if the user has chosen the value of this parameter, and false if it is a default or a shipped step's own. */
  isChosenByUser?(parameter: string): boolean;
  /** True in check mode and in the dry run before a run: nothing changes, so there is no need to wait for effects. */
  readonly check: boolean;
  /** True in the dry run before a run, once it has skipped a change. The run will then repeat the task. */
  readonly leavesWaitsToRun?: boolean;
  /** True with `--diff`, in which case each change must include the full contents before and after. */
  readonly diff?: true;
  /** True in a simulation: the hosts never change, so nothing needs to be read twice. */
  readonly frozen?: true;
  /**
   * True in a simulation and in the dry run before it, whose cached output the simulation can reuse only for identical
   * commands.
   */
  readonly keepsAnswers?: true;
  /** Decides which cached results the probe may reuse. The default is `anew`. */
  readonly readPolicy?: ReadPolicy;
  /** Set if `read` and `readFile` may return cached results. `direct` is the same probe without the cache. */
  readonly reuse?: { readonly direct: Probe; readonly takesDryRun: boolean };
  /** In check mode: the risks of all earlier changes that a real run would have made, in order. Empty in a real run. */
  readonly assumed: readonly Risk[];
  /** The facts that earlier tasks of the run have proved. */
  readonly evidence?: readonly SnapshotEvidence[];
  read(command: ReadCommand): Promise<Out>;
  /** Reads a file. Returns undefined if it does not exist. */
  readFile(path: string): Promise<Uint8Array | undefined>;
  /** Returns a probe for another inventory host. Throws Failure `no-hosts` if no host has this name. */
  peer(host: string, options?: PeerOptions): Probe;
  /** The hosts of an inventory group, in its order; empty if there is no such group. */
  group(name: string): readonly string[];
  /** The inventory host that has this name, or else this address. */
  hostAt(nameOrAddress: string): string | undefined;
  /**
   * Fetches the hosts' additional addresses from the platform, even for hosts that are powered off, so that `hostAt`
   * can resolve them. With `hosts`, the others may be left out.
   */
  learnAddresses?(hosts?: readonly string[]): Promise<void>;
  /** Returns the directories in which a member on `host` would keep its data, or undefined if they are unknown. */
  dataPathsOn?(host: string): Promise<DataPaths | undefined>;
  progress(progress: Progress): void;
  /**
   * Returns true if a string contains a value that is masked in the output. If this method is absent, nothing is
   * masked.
   */
  holdsSecret?(text: string): boolean;
  /** Caches, for each host, a value that cannot change during the run. Built-in code uses `longCachedRead` instead. */
  memo<T>(key: string, compute: () => Promise<T>): Promise<T>;
  /** The etcd cluster that the current command targets. */
  readonly cluster: EtcdCluster;
  /** All clusters of the site, including `cluster`. */
  readonly clusters: Clusters;
  /** The platform that runs `cluster`. */
  readonly platform: MemberPlatform;
  /** How the user called quorate, for the commands that a module suggests. */
  readonly caller?: Caller | undefined;
  readonly clusterCache: ClusterCache;
  readonly files: LocalFiles;
  /**
   * Resolves a path on the machine that runs quorate. A relative path is resolved against the first of the task's
   * folders that contains it (such as its role's `files/`), or else against the playbook's folder.
   */
  localPath(path: string): string;
  /**
   * Returns a variable that configures Ansible's modules, such as `ansible_python_interpreter`, if its value is a
   * string.
   */
  setting(name: string): string | undefined;
}

/** Access to a host that may change it. Only `apply` gets one. */
export interface Host extends Probe {
  run(argv: readonly string[], options?: RunOptions): Promise<Out>;
  /** Writes atomically: temporary file in the same directory, fsync, rename. `mode` as in 0o600. */
  writeFile(path: string, bytes: Uint8Array, mode: number): Promise<void>;
  peer(host: string, options?: PeerOptions): Host;
}

/** Matches a private key in PEM format (RFC 7468), which counts as secret without being declared so. */
export const PRIVATE_KEY = /-----BEGIN [A-Z ]*PRIVATE KEY-----/;

/** A program that a host keeps running, such as a unit of systemd. All methods throw what `Probe.read` throws. */
export interface Service {
  /** Reads only `ServiceProcess.state`. */
  readState(host: Probe): Promise<string>;
  /** Reads the state of the service's process. Throws Failure `command-failed` if the host cannot report it. */
  readProcess(host: Probe): Promise<ServiceProcess>;
  /**
   * Reads how long the current process has been active, by the host's own clock. Returns 0 if it is inactive or its age
   * is unknown.
   */
  readAgeMs(host: Probe): Promise<number>;
  /** Reads how far the current process has got with its start. Returns undefined if there is no process. */
  readStart?(host: Probe): Promise<ProcessStart | undefined>;
  /** Reads the messages of the log, without times; undefined if it cannot be read. */
  readLog(host: Probe, range: LogRange): Promise<string | undefined>;
  /** The systemd unit that starts the service, if the service is not a unit itself. */
  readonly supervisor?: string;
  readonly commands: ServiceCommands;
}

/** The subset of `Platform` that the etcd client and the guards use. Every probe carries the one for its cluster. */
export interface MemberPlatform {
  /**
   * The etcd service on a host. It provides the process state, the log, and the commands that an operator would type.
   */
  readonly etcd: Service;
  /**
   * Reads whether etcd is set up on a host, its running settings, and the settings for its next start. `unit` selects a
   * systemd unit other than `etcd`. Throws Failure `unknown-state` if the host does not report them.
   */
  readSettings(host: Probe, unit?: string): Promise<HostSettings>;
  /**
   * Reads which member owns the data in these directories. Returns the lines that `etcd/client/survey/member-data.ts`
   * parses.
   */
  readMemberData(host: Probe, paths: DataPaths): Promise<string>;
  /**
   * Returns the etcd program that the next start would use, so that it can be run standalone; undefined if none is set
   * up. Throws Failure if it cannot be run standalone.
   */
  findEtcd(host: Probe, settings: HostSettings): Promise<string | undefined>;
  /**
   * Returns the path of the etcdctl that matches the etcd binary `program`. `program` is undefined if the host has no
   * etcd.
   */
  findEtcdctl(host: Probe, program: string | undefined): Promise<string>;
  /** Set on a platform whose hosts have etcd's programs only in a container image. */
  readonly imagePrograms?: {
    /** Returns the path of a program of the member's image, or undefined if it is unavailable. */
    find(host: Probe, name: string): Promise<string | undefined>;
    /** Explains why neither the image nor the host would provide a program while the member is stopped. */
    whyUnavailable(host: Probe, name: string): Promise<string | undefined>;
    howToProvide(name: string): string;
  };
  /** The unit that must be enabled for etcd to start at boot. Undefined if the platform handles this itself. */
  readonly bootUnit?: string | undefined;
  /** Set if the platform installs its nodes from an image, and deletes files that are not in the image. */
  readonly provisioner?: Provisioner | undefined;
  /** True if the platform issues a new certificate to a member that starts without one. */
  readonly reissuesCertificates?: true;
  /** False if the platform's hosts cannot have an environment module for etcd, so quorate does not search for one. */
  readonly mayHaveModules: boolean;
  /** Describes where an operator should change a setting that is stored in `file`. */
  placeOfSetting(file: string | undefined): string;
  /** Returns the hosts that control the cluster and may keep snapshots: the head node, or else this machine. */
  controlHosts(probe: Probe): readonly string[];
  /** The directory that the platform's head node shares with the nodes. */
  readonly sharedStorage?: string;
  /** Set if the platform starts a stopped etcd again. */
  readonly revertsStops?: {
    /** The module whose stops last. */
    readonly exceptBy: string;
    /** The commands whose stops last. */
    readonly exceptCommand: RegExp;
    /** The commands after which the platform cannot start etcd. */
    readonly disarmedBy: RegExp;
    readonly effect: string;
    readonly advice: string;
  };
  /** The default of the input `backup_dir` for a cluster that has no directories of its own. */
  readonly backupDirectory: string;
}

/** The part of a platform that installs its nodes. */
export interface Provisioner {
  /** Names the events that delete files, as the subject of a sentence. */
  readonly deletion: string;
  /** The etcdctl that the image has, even on a node that was never a member. */
  readonly etcdctl: string;
  /** Explains why a path on a host may be deleted by those events. Returns undefined if it is safe. */
  whyMayDelete(host: Probe, path: string): Promise<string | undefined>;
  /** Says how the site can protect a directory from those events, as an imperative clause. */
  howToKeep(directory: string): string;
  /** Finds what would keep a member from surviving a reboot. Throws Failure if that cannot be read. */
  findBootObstacles(host: Probe): Promise<readonly BootObstacle[]>;
  /** True if no boot deletes a node's data unasked, even without its role. Throws Failure if that cannot be read. */
  keepsDataAtBoot(probe: Probe, node: string): Promise<boolean>;
  /** Returns the data directories that a host has if it is a member. Throws Failure if they cannot be found there now. */
  locateData(host: Probe): Promise<readonly string[]>;
  /** Returns a function that lists the nodes of a category, or of another group of the platform. */
  groupReader(probe: Probe): ReadGroup;
  /** Returns undefined if the platform counts a host as up, or does not install it. */
  whyNotUp(host: Probe): Promise<UnfinishedBoot | undefined>;
  /** Switches a node on. Resolves to the reason if that is not possible. */
  switchOn(host: Host, node: string): Promise<string | undefined>;
  readonly serviceLog?: ServiceLog;
  readonly configuration?: ConfigurationSource;
}

/** The configuration from which a platform runs etcd, and which a user's task may change unseen. */
export interface ConfigurationSource {
  /** Matches a word of a command that calls the platform's client. */
  readonly client: RegExp;
  /** The modules that change the configuration, and declare what follows from that. */
  readonly modules: readonly string[];
  /** Also reads the objects of an `earlier` reading. Returns undefined without the client, and throws Failure if that fails. */
  read(probe: Probe, earlier?: Configuration): Promise<Configuration | undefined>;
  consequencesOf(probe: Probe, before: Configuration, after: Configuration): Promise<readonly Consequences[]>;
  /** Returns the hosts on which etcd goes down after an edit of its role, or undefined if there are none. */
  outageOfEdit(
    probe: Probe,
    edit: RoleEdit,
    nodes: Readonly<Record<'edited' | 'holders', ReadonlySet<string>>>,
  ): Promise<Pick<RiskOf<'service'>, 'hosts' | 'mayRestart'> | undefined>;
  /** Reads how long after a commit the platform may still act on it. */
  readReactionMs(head: Probe): Promise<number>;
  /** Returns undefined if no single command can restore the configuration. */
  commandToPutBack(before: Configuration, after: Configuration): string | undefined;
}

/** The log in which a platform notes that it has started or stopped a service. */
export interface ServiceLog {
  /** The name of the platform, for messages. */
  readonly owner: string;
  /** The modules that make the platform start or stop etcd. */
  readonly modules: readonly string[];
  /** Returns the entries since a time, oldest first. Throws Failure if they cannot be read. */
  read(head: Probe, sinceMs: number): Promise<readonly ServiceEvent[]>;
  /** Reads how long the platform may take to act on a commit. */
  readReactionMs(head: Probe): Promise<number>;
}
