// A host: its power, its network, its disk, and systemd, which runs etcd as the unit on that disk says.
import { UNIT_PATH } from '../../../src/lab/standin/cmdaemon/etcd-unit.ts';
import type { Data, InitialCluster } from './database.ts';
import type { Disk } from './disk.ts';
import type { Etcd, EtcdHost, Server, Settings } from './etcd.ts';

export const ETCD_UNIT = 'etcd.service';
const DEFAULT_QUOTA_BYTES = 2 ** 31;
const SEGMENT = '0000000000000000-0000000000000000.wal';

/** Options of etcd or etcdctl, without their dashes. */
export type Flags = ReadonlyMap<string, string>;

export class Machine implements EtcdHost {
  readonly name: string;
  readonly address: string;
  readonly disk: Disk;
  isOn = true;
  isCut = false;
  /** etcd finds no room on its disk. */
  isFull = false;
  /** When etcd last started without data. */
  startedEmptyAtMs: number | undefined;
  /** The version of etcd that the next start runs. */
  installedVersion: string;
  /** The main process of each unit that runs, by its full name. */
  readonly pids = new Map<string, number>();
  readonly enabledUnits = new Set<string>();
  /** Why etcd ended by itself; undefined after a start or a stop. */
  etcdFailure: string | undefined;
  /** With which etcd was last started. */
  etcdCommand: readonly string[] = [];
  etcdStartedAtMs = 0;
  readonly #etcd: Etcd;
  #openPaths: DataPaths | undefined;
  #boots = 0;
  #lastPid = 100;

  constructor(host: { name: string; address: string; version: string }, disk: Disk, etcd: Etcd) {
    this.name = host.name;
    this.address = host.address;
    this.installedVersion = host.version;
    this.disk = disk;
    this.#etcd = etcd;
  }

  get isReachable(): boolean {
    return this.isOn && !this.isCut;
  }

  get bootId(): string {
    const [boots, number] = [this.#boots, this.address.split('.').at(-1)].map(String);
    return `${boots?.padStart(8, '0')}-0000-0000-0000-${number?.padStart(12, '0')}`;
  }

  /** As if it had booted when the clock began. */
  get uptimeMs(): number {
    return this.#etcd.now();
  }

  get server(): Server | undefined {
    return this.#etcd.servers.get(this.name);
  }

  /** The words of `ExecStart` in the file of a unit; undefined if there is no such file. */
  commandOf(unit: string): readonly string[] | undefined {
    const text = this.disk.text(`/etc/systemd/system/${unit}`)?.replaceAll('\\\n', '');
    return text === undefined ? undefined : (/^ExecStart=(.*)$/m.exec(text)?.[1]?.split(/\s+/) ?? []);
  }

  /** What the next start of etcd gets. Of an option that is given twice, the last counts. */
  get etcdFlags(): Flags {
    const words = this.commandOf(ETCD_UNIT)?.slice(1) ?? [];
    return new Map(words.map(word => [word.replace(/^--|=.*/g, ''), word.replace(/^[^=]*=?/, '')]));
  }

  /** The data that etcd would find. */
  get data(): Data | undefined {
    const paths = dataPaths(this.etcdFlags);
    const [wal, db] = [this.disk.find(`${paths.wal}/${SEGMENT}`), this.disk.find(`${paths.snap}/db`)];
    return wal?.kind === 'log' && db?.kind === 'database' ? { log: wal.log, database: db.database } : undefined;
  }

  start(unit: string): void {
    if (this.pids.has(unit)) return;
    this.#lastPid += 1;
    this.pids.set(unit, this.#lastPid);
    if (unit === ETCD_UNIT) this.#startEtcd();
  }

  stop(unit: string): void {
    this.pids.delete(unit);
    if (unit === ETCD_UNIT) this.#etcd.stop(this.name);
  }

  powerOff(): void {
    this.isOn = false;
    this.etcdFailure = undefined;
    for (const unit of this.pids.keys()) this.stop(unit);
  }

  powerOn(): void {
    if (this.isOn) return;
    this.isOn = true;
    this.#boots += 1;
    for (const unit of this.enabledUnits) this.start(unit);
  }

  setCut(isCut: boolean): void {
    if (this.server && this.isCut) this.server.connectedAtMs = this.#etcd.now();
    this.isCut = isCut;
    this.#etcd.settle();
  }

  save(data: Data): void {
    // A process whose files were taken away goes on writing to them, where nobody finds them again.
    if (this.#openPaths && !this.disk.find(this.#openPaths.snap)) return;
    this.#openPaths ??= dataPaths(this.etcdFlags);
    writeData(this.disk, this.#openPaths, data);
  }

  exited(message: string): void {
    this.pids.delete(ETCD_UNIT);
    this.etcdFailure = message;
  }

  #startEtcd(): void {
    const flags = this.etcdFlags;
    const missing = [UNIT_PATH, flags.get('cert-file'), flags.get('key-file')].find(
      path => path && !this.disk.find(path),
    );
    this.etcdFailure = undefined;
    this.etcdStartedAtMs = this.uptimeMs;
    if (missing !== undefined) {
      this.exited(`open ${missing}: no such file or directory`);
      return;
    }
    const { snap, wal } = dataPaths(flags);
    const isGarbage = [`${snap}/db`, `${wal}/${SEGMENT}`].some(path => this.disk.text(path) !== undefined);
    if (this.isFull || isGarbage) {
      this.exited(this.isFull ? 'no space left on device' : 'wal: crc mismatch, or invalid database');
      return;
    }
    if (!this.data) this.startedEmptyAtMs = this.#etcd.now();
    this.etcdCommand = this.commandOf(ETCD_UNIT) ?? [];
    this.#openPaths = undefined;
    this.#etcd.start(this, settingsFrom(flags, this.installedVersion), this.data);
  }
}

function settingsFrom(flags: Flags, version: string): Settings {
  if (flags.has('force-new-cluster')) throw new Error('the in-memory cluster does not model --force-new-cluster');
  const list = (name: string): readonly string[] => flags.get(name)?.split(',') ?? [];
  return {
    name: flags.get('name') ?? 'default',
    version,
    peerUrls: list('initial-advertise-peer-urls'),
    clientUrls: list('advertise-client-urls'),
    initialCluster: initialClusterFrom(flags),
    token: flags.get('initial-cluster-token') ?? 'etcd-cluster',
    joins: flags.get('initial-cluster-state') === 'existing',
    quotaBytes: Number(flags.get('quota-backend-bytes') ?? DEFAULT_QUOTA_BYTES),
  };
}

export function initialClusterFrom(flags: Flags): InitialCluster {
  const members = new Map<string, readonly string[]>();
  for (const pair of flags.get('initial-cluster')?.split(',') ?? []) {
    const [name = '', url = ''] = pair.split('=');
    members.set(name, [...(members.get(name) ?? []), url]);
  }
  return members;
}

/** The directories of the database and of the log. */
interface DataPaths {
  readonly snap: string;
  readonly wal: string;
}

export function dataPaths(flags: Flags): DataPaths {
  const member = `${flags.get('data-dir') ?? '/var/lib/etcd'}/member`;
  return { snap: `${member}/snap`, wal: flags.get('wal-dir') ?? `${member}/wal` };
}

export function writeData(disk: Disk, { snap, wal }: DataPaths, { log, database }: Data): void {
  disk.makeDirectory(snap, 0o700);
  disk.makeDirectory(wal, 0o700);
  disk.write(`${snap}/db`, { kind: 'database', database });
  disk.write(`${wal}/${SEGMENT}`, { kind: 'log', log });
}
