// Finds the learner among the members, and reads its replication progress.

import { Failure } from '../../core/failure.ts';
import type { Probe, Progress } from '../../core/host.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { findMember, memberName } from '../../etcd/client/find-member.ts';
import { inSync, type LearnerProgress, readProgress, whyNotInSync } from '../../etcd/client/progress.ts';
import { type ClusterView, readCluster } from '../../etcd/client/read-cluster.ts';
import { displayName, isStarted, type ObservedMember } from '../../etcd/model/cluster.ts';
import { mayBeNamedLater, notAMember } from '../common/missing-learner.ts';
import type { Params } from './schema.ts';

export const NEEDS_LEARNER = 'wait_for_learner needs `name` or `peer_url`';
const NO_VOTER_SERVES = 'no voter serves';

interface LearnerView extends ClusterView {
  readonly member: ObservedMember;
}

export interface Reading {
  /** Absent if the cluster has no quorum, or cannot name the learner yet. */
  readonly found?: LearnerView;
  readonly replication?: LearnerProgress;
  /** The number of readings in a row that have found the learner in sync. */
  readonly inARow: number;
  readonly statusLine: Progress;
}

export async function readLearner(probe: Probe, given: Params, last: Reading | undefined): Promise<Reading> {
  // List the members again only if the leader stops reporting the progress of this learner.
  const isFollowed = last?.replication?.answers === true && last.replication.source === 'debug/vars';
  const found = (isFollowed && last.found) || (await findLearner(probe, given));
  if ('why' in found) return { inARow: 0, statusLine: { text: found.why } };

  const { client, cluster, member } = found;
  const describe = (state: string): string =>
    displayName(member) + (isStarted(member) ? state : ' has not started yet');
  if (member.role === 'voter' || probe.assumed.length > 0)
    return { found, inARow: 0, statusLine: { text: describe(' is a voter and is not healthy') } };
  const progressResult = await readProgress(client, cluster, member);
  if ('why' in progressResult) return { found, inARow: 0, statusLine: { text: describe(`: ${progressResult.why}`) } };

  const replication = progressResult.value;
  const { lag, match, commit } = replication;
  const inARow = inSync(replication, given.max_lag) ? (last?.inARow ?? 0) + 1 : 0;
  const seen = inARow > 0 ? ` (seen ${inARow} of ${given.polls} times)` : '';
  const state = whyNotInSync(replication, Infinity) ?? `is ${lag} ${lag === 1 ? 'entry' : 'entries'} behind${seen}`;
  const fraction = commit > 0 ? Math.min(1, match / commit) : 0;
  return { found, replication, inARow, statusLine: { text: describe(` ${state}`), fraction } };
}

async function findLearner(probe: Probe, given: Params): Promise<LearnerView | { readonly why: string }> {
  let seen: ClusterView;
  try {
    seen = await readCluster(probe, accessOf(probe, given));
  } catch (error) {
    // A loss of quorum may be temporary, because BCM restarts the voters when an overlay gains a node.
    if (error instanceof Failure && error.code === 'no-quorum') return { why: `${NO_VOTER_SERVES}: ${error.message}` };
    throw error;
  }
  const { members, linearizable } = seen.cluster;
  if (!linearizable && probe.assumed.length === 0) return { why: NO_VOTER_SERVES };
  const member = findMember(
    members,
    withoutUndefined({
      name: given.name === undefined ? undefined : memberName(probe, members, given.name),
      peerUrl: given.peer_url,
    }),
  );
  if (member) return { ...seen, member };
  // A member that never started has no name yet.
  const unstarted = members.find(m => m.role === 'learner' && !isStarted(m));
  if (given.peer_url === undefined && unstarted) {
    // In check mode, assume that it starts.
    if (probe.assumed.length > 0) return { ...seen, member: { ...unstarted, name: given.name ?? '' } };
    return { why: `${given.name} has not started yet` };
  }
  const wanted = given.name ?? given.peer_url;
  throw notAMember(
    wanted === undefined ? NEEDS_LEARNER : `${wanted} is not a member`,
    mayBeNamedLater(probe, members, given),
  );
}
