import type { Clock } from '../../core/host.ts';

/**
 * The interval at which a running job's output is polled. A job that finishes sooner shows its output only at the end.
 */
const EVERY_MS = 2_000;
/** How many bytes are read from the end of each stream. */
const TAIL_BYTES = 2_000;

/** Builds the shell command that reads the end of a running job's output. The driver defines `$base`. */
export function tailCommand(id: string): string {
  return `exec tail -q -c ${TAIL_BYTES} "$base/${id}.out" "$base/${id}.err"`;
}

/** Returns the last complete line. A partial line could contain part of a secret, which would not be masked. */
export function lastWholeLine(tail: string): string | undefined {
  const lines = tail.split(/[\r\n]/);
  const from = Buffer.byteLength(tail) < TAIL_BYTES ? 0 : 1;
  return lines.slice(from, -1).findLast(line => line.trim() !== '');
}

/** Reports the last output line of a long job whenever it changes, until `over` fires. Never throws. */
export async function followOutput(
  read: () => Promise<string>,
  onLine: (line: string) => void,
  { clock, over }: { readonly clock: Clock; readonly over: AbortSignal },
): Promise<void> {
  let lastReported: string | undefined;
  try {
    for (;;) {
      await clock.sleep(EVERY_MS, over);
      const line = lastWholeLine(await read());
      if (line === undefined || line === lastReported || over.aborted) continue;
      lastReported = line;
      onLine(line);
    }
  } catch {
    // The job has ended, or its host is unreachable. The job's result contains all of its output anyway.
  }
}
