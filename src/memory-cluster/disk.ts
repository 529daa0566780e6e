// Simulates a host's file system. It has no links.
import { posix } from 'node:path';
import type { Database, Log } from './database.ts';

/** The content of a simulated file or directory. A snapshot is a database with a checksum at its end. */
export type Content =
  | { readonly kind: 'directory' }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'log'; readonly log: Log }
  | { readonly kind: 'database' | 'snapshot'; readonly database: Database };

export type Entry = Content & {
  readonly mode: number;
  readonly owner: string;
  /** By default, the group has the same name as the owner. */
  readonly group?: string | undefined;
  readonly modifiedAtMs: number;
  /** A change or a move keeps this time, and a copy gets a new one. */
  readonly createdAtMs: number;
};

export const groupOf = ({ group, owner }: Entry): string => group ?? owner;

export class NoSuchFile extends Error {
  constructor(path: string) {
    super(`cannot access '${path}': No such file or directory`);
  }
}

/** The files that all hosts see: those whose paths begin with `prefix`. */
export interface SharedStorage {
  readonly prefix: string;
  readonly entries: Map<string, Entry>;
}

/** A separately mounted file system. */
interface Mount {
  isMounted: boolean;
  /**
   * The hidden entries by relative path: those of the file system if it is not mounted, and otherwise those beneath it.
   */
  hidden: ReadonlyMap<string, Entry>;
}

/** Removes repeated and trailing slashes. Every access needs this, and nearly all paths have none. */
function plain(path: string): string {
  if (!path.includes('//') && !path.endsWith('/')) return path;
  return path.replace(/\/+/g, '/').replace(/(.)\/$/, '$1');
}

export class Disk {
  /** True if shared storage is exported to this host with root_squash. */
  squashesRoot = false;
  /** False if the shared storage is not mounted, so that its paths lead to the host's own disk. */
  hasSharedStorage = true;
  /** The free space that `df` reports. */
  freeMb = 40_000;
  /** Returns the file that a process has open under a path in /proc. */
  findOpenFile: (path: string) => Entry | undefined = () => undefined;
  readonly #own = new Map<string, Entry>();
  readonly #shared: SharedStorage;
  readonly #mounts = new Map<string, Mount>();
  readonly #now: () => number;

  constructor(shared: SharedStorage, now: () => number) {
    this.#shared = shared;
    this.#now = now;
    this.wipe();
  }

  /** Resets the disk to the state of a fresh installation. */
  wipe(): void {
    this.#own.clear();
    this.#mounts.clear();
    this.hasSharedStorage = true;
    for (const path of ['/etc/systemd/system', '/usr/local/sbin', '/cm/shared', '/tmp']) this.makeDirectory(path);
    this.makeDirectory('/var/lib/etcd', 0o700);
  }

  find(path: string): Entry | undefined {
    const name = plain(path);
    return this.#entriesFor(name).get(name) ?? this.findOpenFile(name);
  }

  /** Returns the entry at a path. Like all methods that need an existing path, it throws `NoSuchFile` otherwise. */
  get(path: string): Entry {
    const entry = this.find(path);
    if (!entry) throw new NoSuchFile(path);
    return entry;
  }

  isShared(path: string): boolean {
    return this.hasSharedStorage && path.startsWith(this.#shared.prefix);
  }

  isSquashed(path: string): boolean {
    return this.squashesRoot && this.isShared(path);
  }

  ownerOf(path: string): string {
    return this.isSquashed(path) ? 'nobody' : this.get(path).owner;
  }

  /** Sets the owner recursively. */
  setOwner(path: string, owner: string): void {
    this.set(path, { ...this.get(path), owner });
    for (const [name, entry] of this.below(path)) this.set(`${path}/${name}`, { ...entry, owner });
  }

  text(path: string): string | undefined {
    const entry = this.find(path);
    return entry?.kind === 'text' ? entry.text : undefined;
  }

  write(path: string, content: Content, mode = 0o600, owner = 'root'): void {
    this.set(path, { ...content, mode, owner, modifiedAtMs: this.#now(), createdAtMs: this.#now() });
  }

  /** Writes a text file, creating its parent directories. */
  writeText(path: string, text: string, mode = 0o644, owner = 'root'): void {
    this.makeDirectory(posix.dirname(path));
    this.write(path, { kind: 'text', text }, mode, owner);
  }

  /** Creates or changes a file. */
  set(path: string, entry: Entry): void {
    this.#put(path, { ...entry, createdAtMs: this.find(path)?.createdAtMs ?? this.#now() });
  }

  #put(path: string, entry: Entry): void {
    const name = plain(path);
    if (name !== '/') this.get(posix.dirname(name));
    this.#entriesFor(name).set(name, entry);
  }

  /** Creates a directory and its parents. An existing directory keeps its mode. */
  makeDirectory(path: string, mode = 0o755, owner = 'root'): void {
    if (this.find(path)) return;
    if (path !== '/') this.makeDirectory(posix.dirname(path), 0o755, owner);
    this.write(path, { kind: 'directory' }, mode, owner);
  }

  /** Everything in a directory, at any depth, by relative path; parents come first. */
  below(path: string): ReadonlyMap<string, Entry> {
    this.get(path);
    const prefix = plain(path).replace(/\/?$/, '/');
    const inside = [...this.#entriesFor(prefix)].filter(([name]) => name.startsWith(prefix) && name !== prefix);
    return new Map(
      inside.sort(([a], [b]) => (a < b ? -1 : 1)).map(([name, entry]) => [name.slice(prefix.length), entry]),
    );
  }

  names(path: string): readonly string[] {
    return [...this.below(path).keys()].filter(name => !name.includes('/'));
  }

  /** Removes a path recursively, if it exists. */
  remove(path: string): void {
    if (!this.find(path)) return;
    const paths = [...this.below(path).keys()].map(name => `${path}/${name}`);
    for (const name of [path, ...paths].map(plain)) this.#entriesFor(name).delete(name);
  }

  /** Copies recursively, preserving modes and times of change. Files that exist only in `to` are kept. */
  copy(from: string, to: string): void {
    this.set(to, this.get(from));
    for (const [name, entry] of this.below(from)) this.set(`${to}/${name}`, entry);
  }

  move(from: string, to: string): void {
    this.#put(to, this.get(from));
    for (const [name, entry] of this.below(from)) this.#put(`${to}/${name}`, entry);
    this.remove(from);
  }

  /** The mount points that /etc/fstab lists, and whether each is mounted. */
  get mountPoints(): ReadonlyMap<string, boolean> {
    return new Map([...this.#mounts].map(([path, { isMounted }]) => [path, isMounted]));
  }

  /** Returns the mount point of a file system that should hold the path, but is not mounted. */
  unmountedAbove(path: string): string | undefined {
    const points = [...this.mountPoints, [plain(this.#shared.prefix), this.hasSharedStorage] as const];
    return points.find(([point, isMounted]) => !isMounted && path.startsWith(`${point}/`))?.[0];
  }

  /**
   * Mounts or unmounts a directory, which is a mount point from then on. Files written while it is unmounted are hidden
   * by the next mount.
   */
  setMounted(path: string, isMounted: boolean): void {
    const mount = this.#mounts.get(path) ?? { isMounted: true, hidden: new Map() };
    if (mount.isMounted === isMounted) return;
    this.#mounts.set(path, { isMounted, hidden: this.below(path) });
    this.empty(path);
    for (const [name, entry] of mount.hidden) this.#put(`${path}/${name}`, entry);
  }

  /** Removes the contents of a directory. */
  empty(path: string): void {
    for (const name of this.names(path)) this.remove(`${path}/${name}`);
  }

  /** Lists all files, including those that a mount hides and those on an unmounted file system. */
  allFiles(): readonly { path: string; entry: Entry; isHidden: boolean }[] {
    const visible = [...this.#own, ...this.#shared.entries].map(([path, entry]) => ({ path, entry, isHidden: false }));
    const hidden = [...this.#mounts].flatMap(([point, mount]) =>
      [...mount.hidden].map(([name, entry]) => ({ path: `${point}/${name}`, entry, isHidden: true })),
    );
    return [...visible, ...hidden];
  }

  #entriesFor(path: string): Map<string, Entry> {
    return this.isShared(path) ? this.#shared.entries : this.#own;
  }
}
