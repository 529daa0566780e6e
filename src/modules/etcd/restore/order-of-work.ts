// Decides whether a restore builds the new data before or after it stops the old cluster.
import type { Probe } from '../../../core/host.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { megabytesFor } from '../../../facts/disk-room.ts';
import { freeMegabytes } from '../../../host/disk-usage.ts';
import { dataDirOf, type Params, type Result } from './restore-plan-schema.ts';

type Order = Pick<Result, 'builds_ahead' | 'order_note'>;

export const STOP_FIRST: Order = { builds_ahead: false, order_note: '' };

/**
 * Chooses to build ahead only if no running member would run out of disk space. Besides space for the new data, a
 * member needs space for its next log files, and for a database copy from a defragmentation or from its leader.
 */
export async function orderOfWork(probe: Probe, { nodes, cluster, site, snapshot }: Params): Promise<Order> {
  if (cluster.quorum_status.spare_voters < 0) return STOP_FIRST;
  const shortages = cluster.members
    .filter(({ node }) => nodes.includes(node))
    .map(async ({ node, db_size = 0 }) => {
      const needed = megabytesFor(2 * (snapshot.size ?? 0)) + megabytesFor(db_size);
      const free = await freeMegabytes(otherHost(probe, node), dataDirOf(site, node));
      return free < needed ? [`${node} has ${free} of ${needed} MB free`] : [];
    });
  const lacking = (await Promise.all(shortages)).flat().toSorted();
  if (lacking.length === 0) return { builds_ahead: true, order_note: '' };
  return { builds_ahead: false, order_note: `etcd stops before the new data are built, because ${lacking.join(', ')}` };
}
