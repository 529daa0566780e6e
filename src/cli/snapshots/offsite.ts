// The off-site copies that `quorate snapshots` lists.
import { Cancelled, Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { describeFailure, otherHost } from '../../etcd/client/client.ts';
import { listCopies, type OffsiteCopy } from '../../etcd/client/offsite/copies.ts';
import { rcloneConfigOf, readScheduleOptions } from '../../etcd/client/offsite/schedule-files.ts';
import { exit, type Io } from '../io.ts';
import { printFailure } from '../print-diagnostics.ts';
import { renderCopies, styleFor } from './render.ts';
import { onThisMachine } from './this-machine.ts';

/**
 * Lists the copies of the cluster's schedule, through the first of `hosts` that has one with a remote. A remote that
 * cannot be listed is added to `unasked`.
 */
export async function scheduledCopies(
  probe: Probe,
  hosts: readonly string[],
  unasked: Map<string, string>,
): Promise<readonly OffsiteCopy[]> {
  for (const host of hosts.map(name => otherHost(probe, name))) {
    const remote = (await orNothing(() => readScheduleOptions(host)))?.get('remote');
    if (!remote) continue;
    try {
      const copies = await listCopies(host, remote, { configuration: rcloneConfigOf(host) });
      return copies.filter(({ cluster }) => cluster === probe.cluster.name);
    } catch (error) {
      unasked.set(remote, describeFailure(error));
      break;
    }
  }
  return [];
}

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
    if (json) io.out.write(`${JSON.stringify(copies, undefined, 2)}\n`);
    else io.out.write(copies.length > 0 ? renderCopies(copies, styleFor(io)) : `there is no copy in ${remote}\n`);
    return exit.done;
  } catch (error) {
    if (!(error instanceof Failure) || error instanceof Cancelled) throw error;
    printFailure(io, error);
    return error.code === 'invalid-value' ? exit.usage : exit.unreachable;
  }
}
