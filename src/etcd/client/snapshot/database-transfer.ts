// Tracks the transfer of the leader's whole database to a member that is new or far behind. Until the transfer ends,
// the member is not ready and its raft index does not advance; only a temporary file grows.

import type { Probe, Progress } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { bytesIn, transferProgress } from '../../../host/transfer.ts';
import type { Cluster } from '../../model/cluster.ts';

export class DatabaseTransfer {
  /** When the received size last reached a new maximum. A transfer that keeps restarting does not count as progress. */
  movedMs: number | undefined;
  #maxBytes = 0;
  #first: { readonly atMs: number; readonly bytes: number } | undefined;

  /**
   * Reports the progress of the transfer from the temporary files in the data directory. Returns undefined if nothing
   * is arriving or the host cannot be read. `total` may be 0.
   */
  async follow(node: Probe, dataDir: string, total: number): Promise<Progress | undefined> {
    const bytes = await orNothing(() => bytesIn(node, `${dataDir}/member/snap`, 'tmp'));
    if (bytes === undefined || bytes === 0) return undefined;
    const nowMs = node.clock.now();
    if (bytes > this.#maxBytes) [this.movedMs, this.#maxBytes] = [nowMs, bytes];
    this.#first ??= { atMs: nowMs, bytes };
    // Estimate how long all bytes received so far took, from the rate observed since the first check.
    const seen = bytes - this.#first.bytes;
    const elapsedMs = seen > 0 ? ((nowMs - this.#first.atMs) * bytes) / seen : 0;
    return transferProgress({ what: `${node.name} receives the database`, total }, bytes, elapsedMs);
  }
}

export const leaderBytes = ({ members, leaderId }: Cluster): number =>
  members.find(({ id }) => id === leaderId)?.status?.dbSizeBytes ?? 0;
