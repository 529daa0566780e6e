// Storage whose server is gone blocks every access for ever, so a second command has to find out that it hangs.
import { runAgain } from '../core/commands/choice.ts';
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { rethrowUnlessFailure } from '../core/limits/or-nothing.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { within } from '../core/limits/within.ts';
import { shellCommand } from '../core/manual-steps.ts';
import { NOT_NEEDED } from '../core/timer.ts';
import { readCommand } from './read-command.ts';
import { patienceMs } from './stalls.ts';

const CHECK_EVERY_MS = 5000;

/** The place on a host's own disk that is suggested instead of storage that hangs. */
const LOCAL_PARENT = '/var/spool/quorate';

/** A directory that may be on shared storage. */
export interface StorageFolder {
  readonly path: string;
  /** The input of the playbook that chooses it. */
  readonly input?: string;
  /** Set if a directory on the nodes' own disks would not do. These options make the run do without the directory. */
  readonly avoidedBy?: string;
}

export class StorageHangs extends Failure {
  constructor(host: string, { path, input, avoidedBy }: StorageFolder) {
    const check = { purpose: 'Check its server and its mount', command: shellCommand(['ssh', host, 'findmnt']) };
    const local = `give ${input} a directory on the nodes' own disks, and copy its files elsewhere afterwards`;
    const remedy = avoidedBy === undefined ? local : `use ${avoidedBy}`;
    const options = input && (avoidedBy ?? `-e ${input}=${LOCAL_PARENT}/${input.replace(/_dir$/, '')}`);
    super('stalled', `the storage of ${path} does not answer on ${host}`, {
      note: options && `to go on without it, ${remedy}`,
      choices: options ? [check, runAgain(options)] : [check],
    });
  }
}

/** Unlike a file's attributes, the figures of a file system never come from the cache of its client. */
export const storageTest = (...paths: readonly string[]): readonly string[] => [
  'stat',
  '--file-system',
  '--format=%T',
  '--',
  ...paths,
];

/** True if a host answers, but its storage of `path` does not in time. The path need not exist. */
export async function doesStorageHang(host: Probe, path: string, usualLimitMs: number): Promise<boolean> {
  const limitMs = usualLimitMs + patienceMs(host.clusterCache);
  const isAnswered = async (argv: readonly string[]): Promise<boolean> => {
    // A process that waits for its storage may survive its own time limit.
    const reading = host.read(readCommand(argv, { timeoutMs: limitMs })).catch(rethrowUnlessFailure);
    return (await within(host, limitMs + LIMITS.read.ms, reading)) !== undefined;
  };
  const askedMs = host.clock.now();
  if (await isAnswered(storageTest(path))) return false;
  return host.clock.now() - askedMs >= limitMs && (await isAnswered(['true']));
}

/** Runs `work`, which must stop when its signal fires. Throws `StorageHangs` if a folder stops answering meanwhile. */
export async function whileStorageAnswers<T>(
  host: Probe,
  folders: readonly StorageFolder[],
  work: (stop: AbortSignal) => Promise<T>,
): Promise<T> {
  const [ended, givenUp] = [new AbortController(), new AbortController()];
  let hanging: StorageFolder | undefined;
  const watch = async (): Promise<void> => {
    for (;;) {
      await host.clock.sleep(CHECK_EVERY_MS, ended.signal);
      for (const folder of folders)
        if (await doesStorageHang(host, folder.path, LIMITS.storageInTask.ms)) {
          hanging = folder;
          return givenUp.abort();
        }
    }
  };
  // The watch is cancelled when the work ends, and the work reports an interruption itself.
  watch().catch(() => undefined);
  try {
    return await work(givenUp.signal);
  } catch (error) {
    throw hanging && error instanceof Failure ? new StorageHangs(host.name, hanging) : error;
  } finally {
    ended.abort(NOT_NEEDED);
  }
}
