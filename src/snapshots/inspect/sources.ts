// Decides what an argument of `quorate inspect` means, and reads it. Only a snapshot on a host needs an inventory.

import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { writeAdvice } from '../../core/commands/advice.ts';
import type { Caller } from '../../core/commands/next-command.ts';
import { Cancelled, Failure } from '../../core/failure.ts';
import { visibleLine } from '../../core/visible.ts';
import { REMOTE } from '../../etcd/client/offsite/copies.ts';
import { findCopy, isOffsite, mayBeRemote, openCopy } from '../../etcd/client/offsite/open.ts';
import { withUnpacked } from '../../etcd/client/snapshot/compressed.ts';
import { unlessDamaged } from '../../etcd/client/snapshot/pages.ts';
import { withScratch } from '../../etcd/client/snapshot/scratch.ts';
import { LocalStorage } from '../../history/storage/local-storage.ts';
import { StorageHangs } from '../../host/storage.ts';
import { callerOf } from '../../io/command-line.ts';
import type { Io } from '../../io/io.ts';
import type { SiteOptions, StatusSite } from '../../project/site.ts';
import { unlessInUse } from './in-use.ts';
import { isCompressedFile, readLocalFile } from './local-file.ts';
import type { Reader, Watcher } from './reader.ts';

export interface SourceOptions extends SiteOptions {
  readonly offsiteKey?: string;
  readonly scratchDir: string;
}

/** The inventory cannot be used, and the reasons have been printed. */
export class NoSite extends Error {}

const LIVE = 'live';

export class Sources {
  readonly #io: Io;
  readonly #options: SourceOptions;
  readonly #watcher: Watcher;

  constructor(io: Io, options: SourceOptions, watcher: Watcher) {
    this.#io = io;
    this.#options = options;
    this.#watcher = watcher;
  }

  /** The options that a suggested command repeats. */
  get caller(): Caller {
    const name = this.#options.etcdCluster;
    return { ...callerOf(this.#options), cluster: name === undefined ? undefined : { name, isDefault: false } };
  }

  /** Throws Failure if the snapshot cannot be found or is damaged, and `NoSite`. */
  async read<T>(source: string, reader: Reader<T>): Promise<T> {
    try {
      return await this.#open(source, (file, origin) =>
        unlessDamaged(origin.name, () => unlessInUse(file, origin, reader)),
      );
    } catch (error) {
      if (!(error instanceof Failure) || error instanceof Cancelled || error.hint === undefined) throw error;
      if (error.code === 'file-not-found' && REMOTE.test(source)) throw mayBeRemote(source);
      throw new Failure(error.code, error.message, writeAdvice(error, this.caller));
    }
  }

  async #open<T>(source: string, read: Reader<T>): Promise<T> {
    const [io, watcher] = [this.#io, this.#watcher];
    const path = resolve(io.cwd, source);
    if (!(await new LocalStorage(io).answers(path))) throw new StorageHangs('localhost', { path });
    const isHere = source !== LIVE && existsSync(path);
    const named = isHere ? path : source;
    if (isOffsite(named, this.#options.offsiteKey ?? '')) return await this.#openCopy(named, read);
    if (isHere && isCompressedFile(path, source)) return await this.#unpack(path, source, read);
    if (isHere) return await readLocalFile(path, source, watcher, read);
    const site = await this.#loadSite(source);
    const { readLive, readOnHost } = await import('./on-hosts.ts');
    if (source === LIVE) return await readLive(io, site, this.#options.scratchDir, watcher, read);
    return await readOnHost(io, site, { name: source, parent: this.#options.scratchDir }, watcher, read);
  }

  async #unpack<T>(path: string, name: string, read: Reader<T>): Promise<T> {
    const parent = resolve(this.#io.cwd, this.#options.scratchDir);
    const { onThisMachine } = await import('../this-machine.ts');
    return await onThisMachine(this.#io, this.#watcher, here =>
      withUnpacked(here, { path, parent }, unpacked => readLocalFile(unpacked, name, this.#watcher, read)),
    );
  }

  async #openCopy<T>(source: string, read: Reader<T>): Promise<T> {
    const { offsiteKey, scratchDir } = this.#options;
    const { cwd } = this.#io;
    const { onThisMachine } = await import('../this-machine.ts');
    return await onThisMachine(this.#io, this.#watcher, async here => {
      const { path: copy, passedOver } = await findCopy(here, source);
      if (passedOver !== undefined) this.#io.err.write(`quorate: ${visibleLine(passedOver)}\n`);
      return await withScratch(here, { parent: resolve(cwd, scratchDir), bytes: 0 }, async directory => {
        const path = join(directory, 'snapshot');
        await openCopy(here, copy, offsiteKey === undefined ? '' : resolve(cwd, offsiteKey), path);
        return await readLocalFile(path, copy, this.#watcher, read);
      });
    });
  }

  async #loadSite(source: string): Promise<StatusSite> {
    const [{ loadSite }, { printDiagnostics }] = await Promise.all([
      import('../../project/site.ts'),
      import('../../io/print-diagnostics.ts'),
    ]);
    const { site, diagnostics } = await loadSite(this.#io, this.#options, this.#watcher.stop);
    if (!site && source !== LIVE && this.#options.inventory === undefined)
      throw new Failure('file-not-found', `there is no file ${source} on this machine`, {
        note: 'to look for it on the hosts of a cluster, name an inventory with -i FILE',
      });
    await printDiagnostics(this.#io, diagnostics);
    if (!site) throw new NoSite();
    return site;
  }
}
