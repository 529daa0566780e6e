import prettyMilliseconds from 'pretty-ms';
import { Failure } from '../core/failure.ts';
import type { Probe, Progress } from '../core/host.ts';
import { LIMITS } from '../core/limits/site-limits.ts';
import { readCommand } from './read-command.ts';

const POLL_MS = 1000;
const FIRST_BYTES_MS = 3000;

export interface Transfer {
  /** The label shown with the progress, such as `taking a snapshot on node001`. */
  readonly what: string;
  /** The expected bytes; 0 if unknown. */
  readonly total: number;
  /** Returns the number of bytes that have arrived so far. It must have a time limit of its own. */
  measure(): Promise<number>;
  /** Called once if nothing has arrived after a few seconds. Returns the failure if nothing ever will. */
  findObstacle?(): Promise<Failure | undefined>;
}

/** Formats the progress of a transfer as `LABEL: 120 of 800 MB, 34s left`. */
export function transferProgress(
  { what, total }: Omit<Transfer, 'measure'>,
  bytes: number,
  elapsedMs: number,
): Progress {
  const megabytes = (count: number): number => Math.round(count / 1e6);
  if (bytes >= total) return { text: `${what}: ${megabytes(bytes)} MB` };
  const leftMs = Math.ceil((elapsedMs * (total - bytes)) / bytes / 1000) * 1000;
  const left = bytes > 0 && leftMs > 0 ? `, ${prettyMilliseconds(leftMs, { unitCount: 2 })} left` : '';
  return { text: `${what}: ${megabytes(bytes)} of ${megabytes(total)} MB${left}`, fraction: bytes / total };
}

/**
 * Runs `work` and reports its progress. `work` must stop when its signal fires. Throws Failure `stalled` if expected
 * data fail to arrive for five minutes. A measurement that fails counts as no progress.
 */
export async function watchTransfer<T>(
  probe: Probe,
  transfer: Transfer,
  work: (stop: AbortSignal) => Promise<T>,
): Promise<T> {
  const [ended, stalled] = [new AbortController(), new AbortController()];
  probe.progress({ text: transfer.what });
  untilStalled(probe, transfer, ended.signal).then(
    obstacle => stalled.abort(obstacle),
    () => undefined,
  );
  try {
    return await work(stalled.signal);
  } catch (error) {
    if (!(stalled.signal.aborted && error instanceof Failure)) throw error;
    if (stalled.signal.reason instanceof Failure) throw stalled.signal.reason;
    throw new Failure('stalled', `${transfer.what} has made no progress for ${LIMITS.stall.ms / 1000} s`, {
      note: `check the storage and the network of ${probe.name}, then run the playbook again`,
    });
  } finally {
    ended.abort();
  }
}

/** Reports progress and resolves once the transfer has stalled, with the cause if that is known. Rejects when `ended` fires. */
async function untilStalled(
  { clock, progress }: Probe,
  transfer: Transfer,
  ended: AbortSignal,
): Promise<Failure | undefined> {
  const startMs = clock.now();
  let [maxBytes, movedMs] = [0, startMs];
  let hasCheckedObstacle = false;
  for (let waitMs = 0; clock.now() - movedMs < LIMITS.stall.ms; waitMs = POLL_MS) {
    await clock.sleep(waitMs, ended);
    const bytes = await transfer.measure().catch(() => undefined);
    ended.throwIfAborted();
    if (bytes === undefined) continue;
    // Work after the last byte, such as computing a checksum, shows no progress.
    if (bytes > maxBytes || maxBytes >= transfer.total) movedMs = clock.now();
    maxBytes = Math.max(maxBytes, bytes);
    progress(transferProgress(transfer, maxBytes, clock.now() - startMs));
    if (hasCheckedObstacle || maxBytes > 0 || clock.now() - startMs < FIRST_BYTES_MS) continue;
    hasCheckedObstacle = true;
    const obstacle = await transfer.findObstacle?.().catch(() => undefined);
    ended.throwIfAborted();
    if (obstacle) return obstacle;
  }
  return undefined;
}

/** Returns the total size of the files in a directory whose names begin with `prefix`, or 0 if there are none. */
export async function bytesIn(probe: Probe, directory: string, prefix: string): Promise<number> {
  const { stdout } = await probe.read(
    readCommand(['ls', '-A', '-n', '--', directory], { timeoutMs: LIMITS.otherRead.ms }),
  );
  const files = stdout.split('\n').map(line => line.split(/ +/));
  return files.reduce((sum, [, , , , size, , , , name]) => sum + (name?.startsWith(prefix) ? Number(size) : 0), 0);
}
