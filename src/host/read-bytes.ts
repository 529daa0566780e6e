import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { FILE_BYTES, readCommand } from './read-command.ts';
import { scriptOutput } from './script-output.ts';

/** The output of a command is limited, and a host keeps the answers to its last 32 commands in memory. */
export const PART_BYTES = 2 ** 20;

/**
 * Reads part of a file on a host. The result is shorter than `length` if the file ends first. Throws Failure
 * `command-failed` if the file cannot be opened.
 */
export async function readBytes(
  probe: Probe,
  path: string,
  position: number,
  length: number,
): Promise<Buffer<ArrayBuffer>> {
  if (length > PART_BYTES) {
    const parts: Buffer[] = [];
    for (let done = 0; done < length; done += PART_BYTES)
      parts.push(await readBytes(probe, path, position + done, Math.min(PART_BYTES, length - done)));
    return Buffer.concat(parts);
  }
  const argv = ['sh', '-c', FILE_BYTES, 'sh', path, String(position), String(length)];
  const out = await probe.read(readCommand(argv, { timeoutMs: 20_000, environment: { LC_ALL: 'C' } }));
  if (out.stdout === '' && /failed to open|not found/.test(out.stderr))
    throw new Failure('command-failed', out.stderr.trim());
  return Buffer.from(scriptOutput(out, path), 'base64');
}

/** The minimum read size is two database pages, so that one command fetches both header pages. */
const BLOCK_BYTES = 8192;

/** Reads parts of one file on a host, in blocks. */
export function readerOn(probe: Probe, path: string): (position: number, length: number) => Promise<Buffer> {
  let last = { start: 0, bytes: Buffer.alloc(0) };
  return async (position, length) => {
    const isCached = position >= last.start && position + length <= last.start + last.bytes.length;
    const block = isCached
      ? last
      : { start: position, bytes: await readBytes(probe, path, position, Math.max(length, BLOCK_BYTES)) };
    last = block;
    return block.bytes.subarray(position - block.start, position - block.start + length);
  };
}
