import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { PART_BYTES, readBytes } from './read-bytes.ts';

/**
 * Reads the lines of a file of any size on a host, in parts. Throws Failure `command-failed` if fewer than `sizeBytes`
 * can be read.
 */
export async function* readLines(probe: Probe, path: string, sizeBytes: number): AsyncIterable<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for (let position = 0; position < sizeBytes; position += PART_BYTES) {
    probe.progress({ text: `reading ${path} on ${probe.name}`, fraction: position / sizeBytes });
    const length = Math.min(PART_BYTES, sizeBytes - position);
    const bytes = await readBytes(probe, path, position, length);
    if (bytes.length < length)
      throw new Failure('command-failed', `${path} on ${probe.name} cannot be read to its end`);
    const lines = (rest + decoder.decode(bytes, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield* lines;
  }
  if (rest !== '') yield rest;
}
