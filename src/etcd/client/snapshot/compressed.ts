// Snapshots in gzip or zip, as k3s, RKE and many jobs of cron save them.
import { posix } from 'node:path';
import { Failure } from '../../../core/failure.ts';
import type { Host } from '../../../core/host.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { UNPACK_SNAPSHOT } from '../../../host/scripts/snapshots.ts';
import { lastLine } from '../client.ts';
import { withScratch } from './scratch.ts';

export const SIGNATURE_BYTES = 4;

/** True if a file that begins with these bytes is a gzip file or a zip archive. */
export const isCompressed = (start: Buffer): boolean => /^(1f8b08|504b0304)/.test(start.toString('hex'));

/** A snapshot is compressed, and the caller needs the file itself. */
export class CompressedSnapshot extends Failure {
  constructor(path: string, host: string) {
    super('task-failed', `${path} is compressed`, {
      choices: [
        {
          purpose: `Unpack it on ${host}, and name the new file`,
          command: `gzip -dc < ${shellCommand([path])} > ${shellCommand([`${path}.db`])}`,
        },
      ],
    });
  }
}

/** Four times the largest database that etcd recommends. A small archive could otherwise fill any disk. */
const MAX_UNPACKED_BYTES = 32 * 2 ** 30;

/** Runs `work` with the path of a temporary, unpacked copy of a file. Throws Failure `task-failed`. */
export function withUnpacked<T>(
  host: Pick<Host, 'name' | 'run' | 'progress'>,
  { path, parent }: { readonly path: string; readonly parent: string },
  work: (unpacked: string) => Promise<T>,
): Promise<T> {
  return withScratch(host, { parent, bytes: 0 }, async directory => {
    const unpacked = posix.join(directory, 'snapshot');
    host.progress({ text: `unpacking ${path}` });
    const out = await host.run(['sh', '-c', UNPACK_SNAPSHOT, 'sh', path, unpacked, String(MAX_UNPACKED_BYTES)]);
    if (out.code === 0) return await work(unpacked);
    throw new Failure('task-failed', `${path} cannot be unpacked on ${host.name}: ${lastLine(out.stderr)}`, {
      note: 'unpack it yourself, and name the snapshot in it',
    });
  });
}
