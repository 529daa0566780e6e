import type { CertificateFiles, HostSettings, Setting } from '../../etcd/model/settings.ts';
import type { DataOwner } from '../../etcd/model/wal.ts';
import { startsAtBoot } from '../../host/boot.ts';
import type { Certificate } from '../certificate.ts';
import type { Listener } from './listeners.ts';
import type { NodeLog } from './log/node-log.ts';
import type { Surroundings } from './surroundings.ts';

export interface FileSystem {
  readonly sizeBytes: number;
  readonly freeBytes: number;
  readonly freeInodes: number;
  readonly mountPoint?: string | undefined;
  /** Another mount of the same file system, if `mountPoint` shows only a folder of that one. */
  readonly outerMount?: string | undefined;
  readonly type?: string | undefined;
}

/** The results of examining a node. Times are by the node's clock, in ms since the epoch. */
export interface NodeReport extends NodeLog {
  readonly clockMs: number;
  /** The programs that the host lacks, and without which the examination leaves something out. */
  readonly missingPrograms?: readonly string[] | undefined;
  /** The etcd settings used to examine the node. They may contain secrets. */
  readonly host?: HostSettings;
  readonly unit: {
    /** The error with which the reading of the unit's log has failed. */
    readonly logError?: string | undefined;
    /** False if there is no etcd.service, because BCM never started etcd here or has removed the unit. */
    readonly exists: boolean;
    /**
     * True if the unit is masked and cannot be started. The reported settings and data are then those that it would use
     * if it were unmasked.
     */
    readonly masked: boolean;
    /**
     * The file that defines how etcd is started, if there is one. For a masked unit, this is the file that unmasking
     * would reveal.
     */
    readonly file?: string | undefined;
    /** The drop-in files that override the unit's data directory. */
    readonly dropIns: readonly string[];
    /** The paths of copies of etcd's static pod manifest, which the kubelet may run instead of the original. */
    readonly copies?: readonly string[];
    /** Whether the unit that starts etcd is `enabled`, `disabled` and so on. */
    readonly atBoot?: string | undefined;
    /** True if the unit's files have changed since systemd loaded them. */
    readonly needsReload?: boolean;
    /** The reason why etcd's supervisor is not starting it, if the supervisor's log or settings show one. */
    readonly starterSays?: string | undefined;
    /** True if the supervisor itself keeps failing, and systemd is about to start it again. */
    readonly isStarterCrashing?: boolean;
    /** True if systemd cannot load the unit of the supervisor. */
    readonly isStarterRefused?: boolean;
    /** The failed units that etcd's unit depends on. */
    readonly failedNeeds: readonly string[];
    /** The lines of the unit's files that systemd ignores, in its words. */
    readonly defects?: readonly string[];
    /** The running units that conflict with etcd's unit, so that systemd stops one when it starts the other. */
    readonly rivals?: readonly string[];
    /** The units that systemd is still starting, while the start of etcd waits in its queue. */
    readonly awaited?: readonly string[];
    /** The units in an ordering cycle that includes etcd. They are read only if etcd has not run since the boot. */
    readonly cycle?: readonly string[];
    /** True while systemd runs a command of the unit that comes before etcd. */
    readonly isPreparing?: boolean;
    /** True while systemd runs a command of the unit that comes after the start of etcd. */
    readonly isFinishing?: boolean;
    /** The latest error of each unit that etcd needs and that does not run, with the name of that unit. */
    readonly errorsOfNeeds?: readonly string[];
    /** The unit's state according to systemd, such as `active`, `activating`, `inactive` or `failed`. */
    readonly state: string;
    /** True if an etcd process exists. It is false while systemd waits to restart etcd. */
    readonly hasProcess: boolean;
    /** True if the program of etcd exists and is executable. */
    readonly hasProgram?: boolean;
    /** How etcd last exited, such as `exit status 1` or `signal 9`. Absent if it is running or has never run. */
    readonly lastExit?: string | undefined;
    /** How long the previous container ran, if it got a signal within minutes and without a change of its manifest. */
    readonly endedAfterMs?: number | undefined;
    /** The time at which the unit entered its current state. */
    readonly sinceMs: number;
  };
  readonly hostName?: string | undefined;
  /** All network addresses of the node. */
  readonly addresses: readonly string[];
  readonly hardwareAddresses?: readonly string[];
  readonly isLoopbackDown?: boolean;
  readonly listeners: readonly Listener[];
  /**
   * The programs that listen on the node or hold a port that etcd failed to get, keyed by address and port. They are collected only while etcd is not serving.
   */
  readonly portUsers?: ReadonlyMap<string, string>;
  readonly mountPoints: readonly string[];
  /**
   * The properties that members usually share, keyed by a readable name: settings, drop-ins, limits, the program and
   * file owners.
   */
  readonly traits: ReadonlyMap<string, string>;
  readonly surroundings?: Surroundings;
  /** The paths that the latest errors name, each with a phrase such as "does not exist". */
  readonly namedPaths?: ReadonlyMap<string, string>;
  /** When the node booted, or its unit, settings, program, certificates or data last changed. */
  readonly changedMs: number;
  /** The configuration files of the whole node that were written last, each with the time of that write. */
  readonly newestFiles?: ReadonlyMap<string, number>;
  /** The newest databases in directories near the data directory, each with the time of its last write. */
  readonly nearbyDatabases?: ReadonlyMap<string, number>;
  /** Selected etcd settings, keyed by the flag name without leading dashes, such as `name` and `data-dir`. */
  readonly settings: ReadonlyMap<string, string>;
  /** The setting that would force etcd to bootstrap a new cluster at its next start. */
  readonly forcesNewCluster?: Setting | undefined;
  /** The certificate files that etcd uses to connect to other members. */
  readonly peerFiles?: CertificateFiles | undefined;
  /** The path of etcd's settings file, set only if a start without data would bootstrap a single-member cluster. */
  readonly foundsAlone?: string | undefined;
  readonly data: {
    readonly directory: string;
    readonly exists: boolean;
    readonly writable: boolean;
    /** True if the login may not read the directory. Nothing else is then known of the data. */
    readonly isDenied?: true | undefined;
    /** The path of the last segment of the write-ahead log. */
    readonly segment?: string | undefined;
    /** The member and cluster that own the data. Absent if there is no readable write-ahead log. */
    readonly owner?: DataOwner | undefined;
    /** Other directories that contain member data, each with the owner of those data. */
    readonly elsewhere: ReadonlyMap<string, DataOwner>;
    /** The mount point of the data directory's file system, if it should be mounted but is not. */
    readonly unmounted?: string | undefined;
    /** A mount that covers a write-ahead log, with the owner of that log and the time of its last write. */
    readonly covered?:
      | { readonly mountPoint: string; readonly writtenMs: number; readonly owner?: DataOwner | undefined }
      | undefined;
    /** The size of the newest Raft snapshot, which holds the membership and all keys of the v2 store. */
    readonly raftSnapshotBytes?: number | undefined;
    /** A folder in the data directory that has the layout of a data directory itself. */
    readonly nested?: string | undefined;
    /** Identifies the history of the data; see `Origin`. */
    readonly historyMs?: number | undefined;
    readonly isRestored?: boolean | undefined;
    /** The earliest time at which the data are known to have existed. */
    readonly createdMs?: number | undefined;
    /** True if etcd created these data from scratch, as one of the initial members of a new cluster. */
    readonly isFounder: boolean;
    /** True if the data have the IDs of the cluster, and yet another history. Only a comparison of the nodes shows that. */
    readonly isSplitOff?: true;
    /** True if a member that has split off has made this one exit, by answering that it was removed. */
    readonly wasTurnedAway?: boolean;
    /** The time of the last write to the database, or 0 if there is no database. */
    readonly writtenMs: number;
  };
  /** The file system of the data or of the write-ahead log, whichever has less room. */
  readonly disk: FileSystem;
  /** The other file systems that the platform needs for a start of etcd, and that are full. */
  readonly fullDisks?: readonly FileSystem[];
  /** etcd's server certificate. It is null if the file is missing or unreadable, and absent if none is configured. */
  readonly certificate?: Certificate | null | undefined;
  /**
   * etcd's peer certificate. It is null if the file is missing or unreadable, and absent if none is configured or it
   * uses the server certificate's files.
   */
  readonly peerCertificate?: Certificate | null | undefined;
}

/**
 * True if a node that is not a member still runs etcd, is about to start it, or will try to rejoin the cluster at the
 * next boot.
 */
export function isLeftOver({ unit, data }: NodeReport, cluster: { readonly id: string } | undefined): boolean {
  if (unit.hasProcess || unit.state === 'activating') return true;
  return (
    startsAtBoot(unit.atBoot) === true &&
    cluster !== undefined &&
    (data.isSplitOff ?? data.owner?.clusterId === cluster.id)
  );
}

/**
 * Matches the settings that are left out of comparisons, because they are meant to differ between members, apply only
 * to the first start, or may be secret.
 */
export const OWN_SETTING = /^(name|initial-cluster.*|auth-token|discovery.*)$|password|secret/;

export const OTHER_COMMAND_FAILED = 'another command of its unit has failed';

/** Returns the addresses or host names at which other members reach this member. */
export function hostsOf({ address }: { readonly address: string }, { settings }: NodeReport): readonly string[] {
  const urls = settings.get('initial-advertise-peer-urls')?.split(',') ?? [];
  const hosts = urls.flatMap(url => URL.parse(url)?.hostname ?? []);
  return hosts.length > 0 ? hosts : [address];
}
