import { Cancelled, Failure } from '../../core/failure.ts';
import { listCopies } from '../../etcd/client/offsite/copies.ts';
import { exit, type Io, printJson } from '../../io/io.ts';
import { printFailure } from '../../io/print-diagnostics.ts';
import { onThisMachine } from '../../snapshots/this-machine.ts';
import { renderCopies, styleFor } from './render-listing.ts';

/** Implements `quorate snapshots --remote`, which uses this machine's rclone. */
export async function listRemote(
  io: Io,
  remote: string,
  { etcdCluster, json }: { readonly etcdCluster?: string; readonly json?: true },
  stop: AbortSignal,
): Promise<number> {
  try {
    const all = await onThisMachine(io, { stop, progress: () => undefined }, here => listCopies(here, remote));
    const copies = all.filter(({ cluster }) => etcdCluster === undefined || cluster === etcdCluster);
    if (json) printJson(io, copies);
    else io.out.write(copies.length > 0 ? renderCopies(copies, styleFor(io)) : `there is no copy in ${remote}\n`);
    return exit.done;
  } catch (error) {
    if (!(error instanceof Failure) || error instanceof Cancelled) throw error;
    printFailure(io, error);
    return error.code === 'invalid-value' ? exit.usage : exit.unreachable;
  }
}
