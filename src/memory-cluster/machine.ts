// Simulates a host: its power, network and disk, and a systemd that runs etcd according to the unit on that disk.
import { posix } from 'node:path';
import { isDeepStrictEqual } from 'node:util';
import type { ScriptName } from '../host/scripts/named-script.ts';
import type { ClusterClock } from './clock.ts';
import type { Data } from './database.ts';
import { Disk, type Entry } from './disk.ts';
import type { Etcd, EtcdHost, Server } from './etcd.ts';
import { whyEtcdExits } from './etcd-start.ts';
import { readPodAsUnit } from './kubeadm/pods.ts';
import {
  type DataPaths,
  dataPaths,
  type Flags,
  flagsOf,
  hasDamagedData,
  readData,
  settingsFrom,
  writeData,
} from './settings.ts';
import { whyBadSetting, whyNotSpawned } from './unit-start.ts';
import { type Launch, launchOf, readUnit, type Unit } from './units.ts';

export const ETCD_UNIT = 'etcd.service';
const UNIT_FOLDERS = ['/etc/systemd/system', '/usr/lib/systemd/system'];
const JOURNAL_LINES = 60;

/**
 * The behaviour of quorate's login to a running host, which does not affect etcd.
 * - `root`: the login works normally.
 * - `hangs`: the login succeeds, but no command ever ends.
 * - `refused`: ssh reports "Permission denied".
 * - `unprivileged`: the user is not root, and can read only world-readable files.
 */
export type Login = 'root' | 'hangs' | 'refused' | 'unprivileged';

/**
 * Evidence that a host does not give. The name of a script or of a program means that it fails there.
 * - `creation-times`: `stat` has none, as before coreutils 8.31.
 * - `lasting-journal`: the journal is kept in memory, as on RHEL and SLES.
 * - `first-segment`: etcd has deleted the beginning of its write-ahead log.
 * - `module`: there is no environment module for etcd.
 */
export type MissingEvidence =
  'creation-times' | 'lasting-journal' | 'first-segment' | 'module' | 'curl' | 'openssl' | 'journalctl' | ScriptName;

export interface HostSpec {
  readonly name: string;
  readonly address: string;
  /** The version of etcd on the host. */
  readonly version: string;
  /** Set for a host of the platform `local`, which is only a folder. */
  readonly folder?: string | undefined;
  /** The unit that runs etcd, if it is not etcd.service. */
  readonly etcdUnit?: string | undefined;
  /** True if etcd and the API server are static pods. */
  readonly runsPods?: boolean | undefined;
}

/** A line in the journal of etcd's unit. */
export interface JournalEntry {
  readonly atMs: number;
  readonly source: 'systemd' | 'etcd';
  readonly text: string;
}

/** The file in which logind announces a shutdown. */
export const SCHEDULED_SHUTDOWN = '/run/systemd/shutdown/scheduled';

/** A command that a timer of systemd or a background process is going to run. */
export interface DelayedCommand {
  readonly by: 'timer' | 'process';
  readonly command: string;
  readonly madeAtMs: number;
  readonly dueAtMs: number;
}

export class Machine implements EtcdHost {
  readonly name: string;
  readonly address: string;
  readonly folder: string | undefined;
  readonly etcdUnit: string;
  readonly unitFolders: readonly string[];
  readonly disk: Disk;
  isOn = true;
  isCut = false;
  login: Login = 'root';
  /** True while the machine refuses connections to sshd, which lasts at most until its next boot. */
  isSshdDown = false;
  /** The system that answers ssh while BCM's installer runs, which lasts at most until the next boot. */
  installer: Machine | undefined;
  /** True for such a system. */
  isInstaller = false;
  /** True if the disk has no space left for etcd. */
  isFull = false;
  /** True if the firewall rejects connections to etcd's client port. The peer port is in `Etcd.closedPeerPorts`. */
  isClientPortClosed = false;
  /** False on a site that has lifted systemd's limit, because its members need longer. */
  limitsStarts = true;
  readonly lacks = new Set<MissingEvidence>();
  /** The version of etcd that the next start runs. */
  installedVersion: string;
  readonly users = new Set(['root']);
  /** The main process of each unit that runs, by its full name. */
  readonly pids = new Map<string, number>();
  /** When each process was started, by its ID. */
  readonly startTimesMs = new Map<number, number>();
  readonly enabledUnits = new Set<string>();
  /** A boot ends them. */
  readonly delayedCommands = new Set<DelayedCommand>();
  /** The reason why etcd exited by itself. It is cleared at each start. */
  etcdFailure: string | undefined;
  /** The arguments and environment with which etcd was last started. */
  etcdLaunch: Launch = { argv: [], environment: new Map() };
  /** The settings with which etcd was last started. */
  runningFlags: Flags = new Map();
  /** The units whose running process was started while systemd had not loaded the last change of their files. */
  readonly staleStarts = new Set<string>();
  etcdStartedAtMs = 0;
  /** How often systemd has restarted etcd by itself since it was last told to start it. */
  restarts = 0;
  /** True while systemd waits to start etcd again. */
  isRestarting = false;
  journal: readonly JournalEntry[] = [];
  /** The members that etcd has named in the journal, which outlives its data. */
  loggedMembers: Data['log']['members'] = [];
  readonly #runsPods: boolean;
  readonly #etcd: Etcd;
  readonly #clock: ClusterClock;
  readonly #loadedUnits = new Map<string, Unit>();
  #openPaths: DataPaths | undefined;
  #boots = 0;
  #lastPid = 100;
  #lastEtcdPid: number | undefined;

  constructor(host: HostSpec, disk: Disk, etcd: Etcd, clock: ClusterClock) {
    this.name = host.name;
    this.address = host.address;
    this.folder = host.folder;
    this.etcdUnit = host.etcdUnit ?? ETCD_UNIT;
    this.unitFolders = host.folder === undefined ? UNIT_FOLDERS : [`${host.folder}/units`];
    this.installedVersion = host.version;
    this.disk = disk;
    this.#runsPods = host.runsPods ?? false;
    this.#etcd = etcd;
    this.#clock = clock;
    disk.findOpenFile = path => this.#findOpenFile(path);
  }

  get isReachable(): boolean {
    return this.isOn && !this.isCut;
  }

  /** The output of `uname -n`. A host that is only a folder reports the name of the underlying machine. */
  get hostname(): string {
    return this.folder === undefined ? this.name : 'headnode';
  }

  get bootId(): string {
    const [boots, number] = [this.#boots, this.address.split('.').at(-1)].map(String);
    return `${boots?.padStart(8, '0')}-0000-0000-0000-${number?.padStart(12, '0')}`;
  }

  /** The uptime, as if the machine had booted when the simulated clock started. */
  get uptimeMs(): number {
    return this.#clock.now();
  }

  get server(): Server | undefined {
    return this.#etcd.servers.get(this.name);
  }

  /**
   * Returns the unit as systemd has loaded it, or undefined if there is none. Changes to its files take effect after
   * `reloadUnits`.
   */
  unit(name: string): Unit | undefined {
    const pod = this.#runsPods && readPodAsUnit(this.disk, name);
    if (pod) return pod;
    const unit = this.#loadedUnits.get(name) ?? this.writtenUnit(name);
    if (unit && this.folder === undefined) this.#loadedUnits.set(name, unit);
    return unit;
  }

  /** Returns the unit as its files describe it now. */
  writtenUnit(name: string): Unit | undefined {
    return readUnit(this.disk, this.unitFolders, name, this.hostname);
  }

  /** True if the files of a unit have changed since systemd loaded it. */
  needsReload(name: string): boolean {
    const loaded = this.#loadedUnits.get(name);
    return loaded !== undefined && !isDeepStrictEqual(loaded, this.writtenUnit(name));
  }

  /** Loads the units that are in use again. systemd reads the files of any other unit when that is next needed. */
  reloadUnits(): void {
    this.#loadedUnits.clear();
    for (const name of [...this.pids.keys(), ...this.enabledUnits]) this.unit(name);
  }

  /** The settings for the next start of etcd. */
  get etcdFlags(): Flags {
    const unit = this.unit(this.etcdUnit);
    return unit ? flagsOf(launchOf(unit, this.disk), this.disk) : new Map();
  }

  /** The directory in which the next start of etcd looks for its data. */
  get dataPaths(): DataPaths {
    return dataPaths(this.etcdFlags);
  }

  /** The data that etcd would load from disk at its next start. */
  get data(): Data | undefined {
    return readData(this.disk, this.dataPaths);
  }

  /** The path under which the database of the running etcd can be read, even after it was deleted. */
  get openDatabase(): string {
    return `/proc/${this.pids.get(this.etcdUnit)}/fd/9`;
  }

  #findOpenFile(path: string): Entry | undefined {
    if (!path.startsWith('/proc/') || path !== this.openDatabase || !this.server) return undefined;
    const times = { createdAtMs: this.etcdStartedAtMs, modifiedAtMs: this.#clock.now() };
    return { kind: 'database', database: this.server.data.database, mode: 0o600, owner: 'root', ...times };
  }

  /** False if the login lacks the permission for the path or for one of its directories. */
  mayRead(path: string): boolean {
    if (this.login !== 'unprivileged' || path === '/') return true;
    return ((this.disk.find(path)?.mode ?? 0o4) & 0o4) !== 0 && this.mayRead(posix.dirname(path));
  }

  start(unit = this.etcdUnit): void {
    if (this.pids.has(unit)) return;
    if (this.needsReload(unit)) this.staleStarts.add(unit);
    else this.staleStarts.delete(unit);
    this.#lastPid += 1;
    this.pids.set(unit, this.#lastPid);
    this.startTimesMs.set(this.#lastPid, this.#clock.now());
    if (unit === this.etcdUnit) this.#startEtcd();
  }

  stop(unit = this.etcdUnit): void {
    this.pids.delete(unit);
    if (unit !== this.etcdUnit) return;
    this.isRestarting = false;
    this.restarts = 0;
    this.#etcd.stop(this.name);
  }

  powerOff(): void {
    this.#needsHardware('be switched off');
    this.isOn = false;
    this.delayedCommands.clear();
    this.disk.remove(SCHEDULED_SHUTDOWN);
    this.etcdFailure = undefined;
    for (const unit of [this.etcdUnit, ...this.pids.keys()]) this.stop(unit);
  }

  powerOn(): void {
    if (this.isOn) return;
    this.isOn = true;
    this.isSshdDown = false;
    this.installer = undefined;
    this.#boots += 1;
    if (this.lacks.has('lasting-journal')) this.clearJournal();
    this.reloadUnits();
    for (const unit of this.enabledUnits) if (this.unit(unit)) this.start(unit);
  }

  /** Gives logins another root, which has neither units nor data. */
  enterInstaller(): void {
    const { name, address, installedVersion: version } = this;
    const disk = new Disk({ prefix: '/cm/shared', entries: new Map() }, () => this.#clock.now());
    this.installer = new Machine({ name, address, version }, disk, this.#etcd, this.#clock);
    this.installer.isInstaller = true;
    this.installer.#boots = this.#boots;
  }

  clearJournal(): void {
    this.journal = [];
    this.loggedMembers = [];
  }

  setCut(isCut: boolean): void {
    if (isCut) this.#needsHardware('be cut off');
    if (this.server && this.isCut) this.server.connectedAtMs = this.#clock.now();
    this.isCut = isCut;
    this.#etcd.settle();
  }

  save(data: Data): void {
    this.loggedMembers = data.log.members;
    // A process whose files were removed keeps writing to the open files, so those writes are lost.
    if (this.#openPaths && !this.disk.find(`${this.#openPaths.snap}/db`)) return;
    this.#openPaths ??= this.dataPaths;
    writeData(this.disk, this.#openPaths, data, this.unit(this.etcdUnit)?.user);
  }

  exited(message: string): void {
    const pid = this.pids.get(this.etcdUnit);
    this.pids.delete(this.etcdUnit);
    this.etcdFailure = message;
    this.#log('etcd', message);
    this.#log('systemd', `${this.etcdUnit}: Failed with result 'exit-code'.`);
    const unit = this.unit(this.etcdUnit);
    if (unit?.restart !== 'always') return;
    this.isRestarting = true;
    this.#clock.after(unit.restartMs, () => {
      if (!this.isRestarting || this.#lastEtcdPid !== pid) return;
      this.restarts += 1;
      this.start();
    });
  }

  #needsHardware(what: string): void {
    if (this.folder !== undefined) throw new Error(`${this.name} is a folder, which cannot ${what}`);
  }

  #log(source: JournalEntry['source'], text: string): void {
    // The process manager of `local` keeps only what etcd prints.
    if (source === 'systemd' && this.folder !== undefined) return;
    this.journal = [...this.journal.slice(1 - JOURNAL_LINES), { atMs: this.#clock.now(), source, text }];
  }

  #startEtcd(): void {
    const unit = this.unit(this.etcdUnit);
    const flags = this.etcdFlags;
    this.#lastEtcdPid = this.#lastPid;
    this.etcdFailure = undefined;
    this.isRestarting = false;
    this.etcdStartedAtMs = this.uptimeMs;
    this.#log('systemd', `Starting ${this.etcdUnit}...`);
    const obstacle = unit && this.#obstacleTo(unit, flags);
    if (!unit || obstacle) {
      this.exited(obstacle ?? `open ${this.etcdUnit}: no such file or directory`);
      return;
    }
    this.etcdLaunch = launchOf(unit, this.disk);
    this.runningFlags = flags;
    this.#openPaths = undefined;
    this.#etcd.start(this, settingsFrom(flags, this.installedVersion), this.data);
    if (unit.type === 'notify' && Number.isFinite(unit.startTimeoutMs)) this.#limitStart(unit.startTimeoutMs);
  }

  /** Returns the error, if any, with which the start fails before etcd joins its cluster. */
  #obstacleTo(unit: Unit, flags: Flags): string | undefined {
    const obstacle = whyBadSetting(unit) ?? whyNotSpawned(unit, this) ?? whyEtcdExits(unit, this.disk);
    if (obstacle !== undefined) return obstacle;
    if (this.isFull) return 'no space left on device';
    return hasDamagedData(this.disk, dataPaths(flags)) ? 'wal: crc mismatch, or invalid database' : undefined;
  }

  /** Enforces the unit's start timeout. etcd notifies systemd that it is ready only once it has a leader. */
  #limitStart(timeoutMs: number): void {
    const { server } = this;
    if (server?.isReady !== false || !this.limitsStarts) return;
    this.#clock.after(timeoutMs, () => {
      if (this.server !== server || server.isReady) return;
      this.#etcd.stop(this.name);
      this.exited('received signal; shutting down');
    });
  }
}
