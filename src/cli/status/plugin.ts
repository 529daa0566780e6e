// Makes the status check behave as a Nagios plugin: it answers in time, and reports UNKNOWN if the plugin itself fails.
import { Failure, messageOf } from '../../core/failure.ts';
import { within } from '../../core/limits/within.ts';
import { exit, type Io } from '../../io/io.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { nagiosResult } from './monitoring.ts';

/** The default time limit. It is below the 60 s after which Nagios, Icinga and Checkmk kill a check. */
const DEFAULT_LIMIT_S = 50;

/**
 * Runs `check`, which prints the Nagios status line and returns the exit code. If it throws or times out, prints an
 * UNKNOWN line instead.
 */
export async function runAsPlugin(
  io: Io,
  limitS: number | undefined,
  check: (io: Io, over: AbortSignal) => Promise<number>,
): Promise<number> {
  const seconds = limitS ?? DEFAULT_LIMIT_S;
  const over = new AbortController();
  const unknown = (why: string): number => {
    const { line, code } = nagiosResult('UNKNOWN', withVisibleText(why));
    io.out.write(line);
    return code;
  };
  let hasPrinted = false;
  const write = (text: string): void => {
    hasPrinted = true;
    if (!over.signal.aborted) io.out.write(text);
  };
  try {
    const checking = check({ ...io, out: { ...io.out, write } }, over.signal);
    const code = await within({ clock: io.clock }, seconds * 1000, checking);
    // Once the check has printed its result, it only has to close its connections, so let it finish.
    if (hasPrinted) return await checking;
    if (code === undefined) return unknown(`the check did not end within ${seconds} s`);
    return code === exit.interrupted ? unknown('the check was interrupted') : code;
  } catch (error) {
    if (error instanceof Error && !(error instanceof Failure)) io.err.write(`${error.stack}\n`);
    return unknown(`quorate failed: ${messageOf(error)}`);
  } finally {
    over.abort();
  }
}
