import { Cancelled } from '../core/failure.ts';
import type { RunCommandOptions } from '../core/run-options.ts';
import type { Io } from './io.ts';

/** Returns true if there is a terminal to ask questions at. */
export function canAsk(io: Io): boolean {
  return io.input.isTTY && io.out.isTTY;
}

/**
 * Returns the `Io` through which a change is confirmed. If a person has redirected the output, as with `| tee`, it
 * writes to the terminal instead. With `--yes` or `--json`, a redirection means that a script is calling.
 */
export function forConfirmation(io: Io, { yes, json }: Pick<RunCommandOptions, 'yes' | 'json'>): Io {
  if (io.out.isTTY || yes || json || !io.input.isTTY) return io;
  return { ...io, out: io.openTerminal?.() ?? io.out };
}

/**
 * Asks for a line at the terminal; returns undefined without one. The input of a `secret` is not shown. Throws
 * `Cancelled` when `stop` fires, at Ctrl-C, and at the end of the input (Ctrl-D).
 */
export async function ask(
  io: Io,
  text: string,
  { secret = false, stop }: { secret?: boolean; stop?: AbortSignal } = {},
): Promise<string | undefined> {
  if (!canAsk(io)) return undefined;
  if (stop?.aborted) throw new Cancelled('interrupted before the prompt');
  const { Writable } = process.getBuiltinModule('node:stream');
  const { createInterface } = process.getBuiltinModule('node:readline/promises');
  const output = new Writable({
    write(chunk, _encoding, done) {
      if (!secret) io.out.write(String(chunk));
      done();
    },
  });
  // In terminal mode, readline echoes the input itself, to a stream that discards it.
  const lines = createInterface({ input: io.input, output, terminal: secret });
  // Print the question only now: anything typed earlier would be visible.
  if (secret) io.out.write(text);
  const ended = new AbortController();
  lines.once('SIGINT', () => ended.abort());
  lines.once('close', () => ended.abort());
  lines.once('error', () => ended.abort());
  try {
    return await lines.question(secret ? '' : text, {
      signal: AbortSignal.any([ended.signal, ...(stop ? [stop] : [])]),
    });
  } catch (error) {
    if (stop?.aborted || ended.signal.aborted) throw new Cancelled('interrupted at the prompt');
    throw error;
  } finally {
    lines.close();
    if (secret) io.out.write('\n');
  }
}
