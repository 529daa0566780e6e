import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { FILE_BYTES, readCommand } from './read-command.ts';

/** A part of a file on a host; shorter than `length` where the file ends. Throws Failure `command-failed` if it can't be opened. */
export async function readBytes(
  probe: Probe,
  path: string,
  position: number,
  length: number,
): Promise<Buffer<ArrayBuffer>> {
  const argv = ['sh', '-c', FILE_BYTES, 'sh', path, String(position), String(length)];
  const { stdout, stderr } = await probe.read(readCommand(argv, { timeoutMs: 20_000, environment: { LC_ALL: 'C' } }));
  if (stdout === '' && /failed to open/.test(stderr)) throw new Failure('command-failed', stderr.trim());
  return Buffer.from(stdout, 'base64');
}
