// Gives signals and the loss of output their meaning.
import { afterInBackground } from '../core/timer.ts';
import type { Interrupts } from '../io/io.ts';

/** A hang-up also ends the reader of a pipe, and the failed write can be noticed this much earlier than the signal. */
const HANG_UP_DELAY_MS = 200;

const stop = new AbortController();
const abort = new AbortController();
const hangUp = new AbortController();
let outlivesTerminal = false;
let isOutputLost = false;
let hasFailedWrite = false;

function onSignal(): void {
  (stop.signal.aborted ? abort : stop).abort();
}

/** A hang-up can be noticed several times, which does not mean a second Ctrl-C. */
function onHangUp(): void {
  hangUp.abort();
  if (!outlivesTerminal) stop.abort();
}

function onClosedPipe(): void {
  if (!outlivesTerminal) stop.abort();
  else afterInBackground(HANG_UP_DELAY_MS, () => setImmediate(stopUnlessHungUp));
}

/** A full disk stops a run as a closed pipe does. But the output is lost by accident, so the command fails. */
function onFailedWrite(error: Error): void {
  if (hasFailedWrite) return;
  hasFailedWrite = true;
  process.stderr.write(`quorate: the output cannot be written: ${error.message}\n`);
  process.once('exit', () => {
    process.exitCode ||= 4;
  });
  stop.abort();
}

function stopUnlessHungUp(): void {
  if (!hangUp.signal.aborted) stop.abort();
}

/** Call this before anything is written. */
export function watchTerminal(): void {
  // Node forgets that `nohup` has ignored the signal, so bin/quorate passes that on.
  outlivesTerminal = process.env.QUORATE_NOHUP !== undefined;
  delete process.env.QUORATE_NOHUP;
  if (outlivesTerminal) process.on('SIGHUP', onHangUp);
  // A reader that ends early (`quorate doc | head`) or a terminal that closes is not an error.
  for (const stream of [process.stdout, process.stderr])
    stream.on('error', (error: NodeJS.ErrnoException) => {
      isOutputLost ||= stream === process.stdout;
      if (error.code === 'EIO') onHangUp();
      else if (error.code === 'EPIPE') onClosedPipe();
      else onFailedWrite(error);
    });
}

export function catchInterrupts(): Interrupts {
  if (!process.listeners('SIGINT').includes(onSignal))
    process.on('SIGINT', onSignal).on('SIGTERM', onSignal).on('SIGHUP', onHangUp);
  return {
    stop: stop.signal,
    abort: abort.signal,
    hangUp: hangUp.signal,
    outliveTerminal() {
      outlivesTerminal = true;
    },
    // A stream reports a failed write only after the call has returned.
    isOutputLost: () => new Promise(resolve => setImmediate(() => resolve(isOutputLost))),
  };
}
