// The files of a host. They have no links, and all belong to root, unless shared storage squashes it.
import { posix } from 'node:path';
import type { Database, Log } from './database.ts';

/** A snapshot is a database with a checksum at its end. */
export type Content =
  | { readonly kind: 'directory' }
  | { readonly kind: 'text'; readonly text: string }
  | { readonly kind: 'log'; readonly log: Log }
  | { readonly kind: 'database' | 'snapshot'; readonly database: Database };

export type Entry = Content & { readonly mode: number; readonly modifiedAtMs: number };

export class NoSuchFile extends Error {
  constructor(path: string) {
    super(`cannot access '${path}': No such file or directory`);
  }
}

/** Mounted on every host. */
const SHARED = '/cm/shared/';

const plain = (path: string): string => path.replace(/\/+/g, '/').replace(/(.)\/$/, '$1');

export class Disk {
  /** True if shared storage is exported to this host with root_squash. */
  squashesRoot = false;
  readonly #own = new Map<string, Entry>();
  readonly #shared: Map<string, Entry>;
  readonly #now: () => number;

  constructor(shared: Map<string, Entry>, now: () => number) {
    this.#shared = shared;
    this.#now = now;
    this.wipe();
  }

  /** Leaves what a new installation has. */
  wipe(): void {
    this.#own.clear();
    for (const path of ['/etc/systemd/system', '/usr/local/sbin', '/cm/shared', '/tmp']) this.makeDirectory(path);
    this.makeDirectory('/var/lib/etcd', 0o700);
  }

  find(path: string): Entry | undefined {
    const name = plain(path);
    return this.#entriesFor(name).get(name);
  }

  /** Throws `NoSuchFile`, as all methods do that need something to exist. */
  get(path: string): Entry {
    const entry = this.find(path);
    if (!entry) throw new NoSuchFile(path);
    return entry;
  }

  ownerOf(path: string): 'root' | 'nobody' {
    return this.squashesRoot && path.startsWith(SHARED) ? 'nobody' : 'root';
  }

  text(path: string): string | undefined {
    const entry = this.find(path);
    return entry?.kind === 'text' ? entry.text : undefined;
  }

  write(path: string, content: Content, mode = 0o600): void {
    this.set(path, { ...content, mode, modifiedAtMs: this.#now() });
  }

  set(path: string, entry: Entry): void {
    const name = plain(path);
    if (name !== '/') this.get(posix.dirname(name));
    this.#entriesFor(name).set(name, entry);
  }

  /** With its parents. One that exists keeps its mode. */
  makeDirectory(path: string, mode = 0o755): void {
    if (this.find(path)) return;
    if (path !== '/') this.makeDirectory(posix.dirname(path));
    this.write(path, { kind: 'directory' }, mode);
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

  /** With its contents; it need not exist. */
  remove(path: string): void {
    if (!this.find(path)) return;
    const paths = [...this.below(path).keys()].map(name => `${path}/${name}`);
    for (const name of [path, ...paths].map(plain)) this.#entriesFor(name).delete(name);
  }

  /** Keeps modes and times, and what only `to` has. */
  copy(from: string, to: string): void {
    this.set(to, this.get(from));
    for (const [name, entry] of this.below(from)) this.set(`${to}/${name}`, entry);
  }

  move(from: string, to: string): void {
    this.copy(from, to);
    this.remove(from);
  }

  #entriesFor(path: string): Map<string, Entry> {
    return path.startsWith(SHARED) ? this.#shared : this.#own;
  }
}
