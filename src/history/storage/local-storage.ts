// Node cannot cancel a call that waits for storage, nor exit while there is one. So a child process tests remote storage
// before this process touches it, and another one watches it from then on. Local disks need neither.
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { pid } from 'node:process';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { type Waiter, within } from '../../core/limits/within.ts';
import { visibleLine } from '../../core/visible.ts';
import { loadScript } from '../../host/scripts/load.ts';
import { storageTest } from '../../host/storage.ts';
import { remoteMountOf } from './mounts.ts';

/** The storage that one command uses on this machine. The command must call `close`. */
export class LocalStorage {
  readonly #waiter: Waiter;
  readonly #hanging = new Set<string>();
  readonly #watchdogs = new Map<string, ChildProcess>();

  constructor(waiter: Waiter) {
    this.#waiter = waiter;
  }

  /** The mount points that have not answered. */
  get hanging(): readonly string[] {
    return [...this.#hanging];
  }

  /** False if the storage of an absolute path hangs. The path need not exist. */
  async answers(path: string): Promise<boolean> {
    const mount = remoteMountOf(path);
    if (mount === undefined) return true;
    if (this.#hanging.has(mount)) return false;
    const [program = '', ...words] = storageTest(mount, path);
    const test = spawn(program, words, { stdio: 'ignore', cwd: '/' });
    test.unref();
    const ended = await within(this.#waiter, LIMITS.storage.ms, once(test, 'exit')).finally(() => test.kill('SIGKILL'));
    if (!ended) this.#hanging.add(mount);
    return ended !== undefined;
  }

  /** Returns the paths that can be used, and watches their storage from now on. */
  async use(paths: readonly string[]): Promise<readonly string[]> {
    const answers = await Promise.all(paths.map(path => this.answers(path)));
    const usable = paths.filter((_, at) => answers[at]);
    for (const path of usable) this.#watch(path);
    return usable;
  }

  /** From now on, storage that hangs ends the process only if a person asks for that. */
  outlastHangs(): void {
    for (const watchdog of this.#watchdogs.values()) watchdog.kill('SIGUSR1');
  }

  /** Stops watching, and forgets what has not answered. */
  close(): void {
    this.#hanging.clear();
    for (const watchdog of this.#watchdogs.values()) watchdog.kill('SIGUSR2');
    this.#watchdogs.clear();
  }

  #watch(path: string): void {
    const mount = remoteMountOf(path);
    if (mount === undefined || this.#watchdogs.has(mount)) return;
    const cause = `quorate: the storage ${visibleLine(mount)} has stopped answering`;
    const killed = `${cause}, so this process is killed\n  → quorate status works without it. A run can be resumed when the storage is back`;
    const waiting = `${cause}. The run goes on when it is back\n  → to end the run where it is, press Ctrl-C twice, or: kill -9 ${pid}`;
    const words = [String(pid), mount, String(LIMITS.storageInUse.ms / 1000), killed, waiting];
    const watchdog = spawn('sh', ['-c', loadScript('watch-storage'), 'watch-storage', ...words], {
      // A pipe that a child gets as a standard stream becomes blocking for this process too.
      stdio: ['ignore', 'ignore', 'ignore', 2],
      cwd: '/',
    });
    watchdog.unref();
    this.#watchdogs.set(mount, watchdog);
  }
}
