// A member whose database exceeds its own quota raises NOSPACE for the whole cluster, even if it is only a learner.
import type { Refusal } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { nodeOf } from '../client/find-member.ts';
import { readCluster } from '../client/read-cluster.ts';
import { type Cluster, isStarted } from '../model/cluster.ts';
import { MUST_AGREE } from '../model/must-agree.ts';
import { unseenRefusal } from './hosts.ts';

const QUOTA = '--quota-backend-bytes';

/** Refuses to start a new member on `host` if the database that it will receive does not fit into `quota`. */
export async function quotaRefusals(
  probe: Probe,
  host: string,
  quota: string | undefined,
): Promise<readonly Refusal[]> {
  // 0 stands for the default, and a negative value turns the quota off.
  const quotaBytes = Number(quota) || Number(MUST_AGREE.get(QUOTA));
  if (quotaBytes < 0) return [];
  try {
    return refusalsIn((await readCluster(probe, probe.cluster.access)).cluster, probe, host, quotaBytes);
  } catch (error) {
    rethrowUnlessFailure(error);
    // No member can join a cluster that does not list its members.
    if (error.code !== 'unknown-state') return [];
    return [unseenRefusal(`the database fits into the quota of ${host}`, { why: error.message })];
  }
}

function refusalsIn(
  { members, leaderId }: Cluster,
  probe: Probe,
  host: string,
  quotaBytes: number,
): readonly Refusal[] {
  const isNew = members.some(one => nodeOf(probe, one) === host && (one.role === 'learner' || !isStarted(one)));
  const sizeBytes = members.find(({ id }) => id === leaderId)?.status?.dbSizeBytes ?? 0;
  if (!isNew || sizeBytes < quotaBytes) return [];
  return [
    {
      name: 'small-quota',
      reason: `etcd on ${host} would start with a quota of ${quotaBytes} bytes, but the database has ${sizeBytes}, so it would stop all writes to the cluster`,
      note: `give it the ${QUOTA} of the voters, as the shipped playbook add-member does`,
    },
  ];
}
