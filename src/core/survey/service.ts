// The sentence with which `status` and the end of a run describe a cluster.
import type { QuorumStatus } from '../guard.ts';

export const WITHOUT_QUORUM = 'clients can neither read nor write: there is no quorum';

/** Says how many more voters of a cluster with a quorum may fail. */
export function describeTolerance({ voters, healthy, spareVoters }: QuorumStatus): string {
  if (spareVoters <= 0) return 'one more failure would stop the cluster';
  return `${spareVoters} of ${voters} voters may ${healthy === voters ? '' : 'still '}fail`;
}

/** Says what the clients of a cluster with a quorum can do, given the kinds of its alarms. */
export function describeService(status: QuorumStatus, alarms: readonly string[] = []): string {
  const service = alarms.length === 0 ? ' and write' : `, but etcd accepts no writes (alarm ${alarms.join(', ')})`;
  return `clients can read${service}; ${describeTolerance(status)}`;
}
