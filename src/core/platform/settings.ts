// The settings of etcd on a host, as every platform reports them. `etcd/model/settings.ts` interprets them.

/**
 * A value and the file that defines it. The file is undefined if the value survives only in a process or in systemd's
 * memory.
 */
export interface SourcedValue {
  readonly value: string;
  readonly file: string | undefined;
}

export interface Setting extends SourcedValue {
  readonly form: 'flag' | 'variable' | 'config-file';
  /** A flag that is on, as it is written, unless that is just `--NAME`. cmsh removes an option only by its exact text. */
  readonly word?: string;
}

export interface ShadowedVariable {
  readonly variable: string;
  readonly flag: string;
  /** The file in which the variable is set. */
  readonly file: string | undefined;
}

export interface CertificateFiles {
  readonly cert: string | undefined;
  readonly key: string | undefined;
  readonly authority: string | undefined;
}

/**
 * The effective settings for one start of etcd. Paths are absolute, and etcd's defaults are filled in everywhere except
 * in `values`.
 */
export interface EtcdSettings {
  /** The etcd binary. Undefined if the command line contains no program called etcd. */
  readonly program: string | undefined;
  /** All explicitly set options, keyed by the flag name without its leading dashes. */
  readonly values: ReadonlyMap<string, Setting>;
  /** The settings on the command line. etcd parses them even if a configuration file replaces them. */
  readonly flags: ReadonlyMap<string, Setting>;
  /**
   * The environment variables whose option is also set by a flag. etcd refuses to start if there is such a variable,
   * even an empty one.
   */
  readonly shadowed: readonly ShadowedVariable[];
  readonly name: string;
  readonly dataDir: string;
  /** The WAL directory. It is `member/wal` in the data directory, unless `--wal-dir` is set. */
  readonly walDir: string;
  /** The peer URLs that the member advertises. */
  readonly peerUrls: readonly string[];
  readonly clientUrls: readonly string[];
  /** The certificate that etcd presents to clients. */
  readonly serverCertificate: CertificateFiles;
  readonly peerCertificate: CertificateFiles;
  /**
   * The certificates that etcd presents when it acts as a client. If they are set, `serverCertificate` and
   * `peerCertificate` may be valid for server use only.
   */
  readonly clientCertificate: CertificateFiles;
  readonly peerClientCertificate: CertificateFiles;
}

/** The conditions under which the platform starts etcd, besides etcd's own settings. */
export interface StartConditions {
  /** The ID of the running process; 0 if there is none. */
  readonly pid: number;
  /** The user and group of the process. An empty name stands for the default. */
  readonly user: string;
  readonly group: string;
  /**
   * False if starting etcd first creates files or changes access to them, so their current state does not show whether
   * it can start.
   */
  readonly usesFilesAsTheyAre: boolean;
  /** Limits and other properties, by the platform's names for them, such as `LimitNOFILE` or `image`. */
  readonly properties: ReadonlyMap<string, string>;
  /** All files from which settings are read, including optional ones that do not exist. */
  readonly settingsFiles: readonly string[];
  /** Describes the problem if a settings file is missing, is malformed or contradicts itself. */
  readonly defect: string | undefined;
  /** Describes a command of the unit that removes the member or deletes its data at every restart. */
  readonly harmfulHook?: string | undefined;
  /** The name of a stopped unit that must be running for etcd to be started. */
  readonly stoppedStarter?: string | undefined;
  /** True if the platform has set up nothing on the host, as after a reinstallation. */
  readonly isBlank?: boolean | undefined;
  /** The client URLs that the annotation of a pod gives to kubeadm. */
  readonly annotatedUrls?: string | undefined;
}

/** Describes how etcd is set up on one host: its unit, its processes and their settings. */
export interface HostSettings {
  readonly unit: {
    readonly load: 'loaded' | 'masked' | 'missing';
    /** systemd's ActiveState: `active`, `activating`, `inactive`, `failed` … */
    readonly state: string;
    /** The unit file. For a masked unit, this is the file that unmasking would reveal. */
    readonly file: string | undefined;
  };
  /**
   * The settings of the running etcd that the platform manages, which is a process that belongs to the unit or uses its
   * data directory. On a host without a unit, and on the platform `external`, any etcd process qualifies.
   */
  readonly running: EtcdSettings | undefined;
  /** All other etcd processes of the host, such as kubespray's `etcd-events`. */
  readonly others: readonly EtcdSettings[];
  /**
   * The settings that `systemctl start` would use (after unmasking, for a masked unit). Undefined if there is no unit.
   */
  readonly nextStart: EtcdSettings | undefined;
  /**
   * The settings that a start would use after `systemctl daemon-reload`, which BCM or a reboot may trigger at any time.
   */
  readonly afterReload: EtcdSettings | undefined;
  /** The program of the unit, if it is a script. */
  readonly startScript?: string | undefined;
  /** The program of the unit, if it starts etcd in a container, as with kubespray's deployment type `docker`. */
  readonly containerLauncher?: string | undefined;
  readonly conditions?: StartConditions | undefined;
  readonly machineId?: string | undefined;
  /** The unit file, its drop-ins in systemd's order, and the files of settings that they name. */
  readonly files: readonly { readonly kind: 'unit' | 'environment' | 'config'; readonly path: string }[];
  /** Files that may hold settings and that the user may not read. */
  readonly unreadable: readonly string[];
}
