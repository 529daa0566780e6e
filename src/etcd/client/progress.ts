import { orNothing } from '../../core/limits/or-nothing.ts';
import { mapIn } from '../../core/value.ts';
import type { Cluster, Member, MemberStatus } from '../model/cluster.ts';
import type { ValueOrReason } from '../model/value-or-reason.ts';
import { type Client, describeFailure, lastLine } from './client.ts';
import { numberIn, parseEtcdJson, textIn } from './json.ts';
import { readStatus } from './reads.ts';
import { readPage } from './status-pages.ts';

/** How far a learner is behind the leader, and whether it is alive, at one moment. */
export interface LearnerProgress {
  /** The number of raft entries by which the learner trails the leader's commit index. */
  readonly lag: number;
  /** The raft index that the learner has reached. It grows as the learner catches up. */
  readonly match: number;
  readonly commit: number;
  /** True if the leader replicates to the learner normally, rather than probing it or sending it a snapshot. */
  readonly replicating: boolean;
  /** True if the learner has just answered `endpoint status`. */
  readonly answers: boolean;
  /**
   * Whether the leader is connected to the learner's peer URL. Undefined if the leader does not report it, or was not
   * asked.
   */
  readonly connected?: boolean | undefined;
  readonly source: 'debug/vars' | 'endpoint status';
}

/**
 * A learner at most this many entries behind is in sync. This allows for the entries in flight under ordinary traffic.
 */
export const PROMOTE_MAX_LAG = 100;

export const inSync = (progress: LearnerProgress, maxLag: number): boolean =>
  whyNotInSync(progress, maxLag) === undefined;

/**
 * Explains why a learner is not ready, as a phrase that follows its name. Returns undefined if it is alive and in sync.
 */
export function whyNotInSync(
  { answers, connected, replicating, lag }: LearnerProgress,
  maxLag: number,
): string | undefined {
  if (!answers) return 'does not answer';
  if (connected === false) return 'has no connection to the leader';
  if (replicating && lag <= maxLag) return undefined;
  const behind = `is ${lag} ${lag === 1 ? 'entry' : 'entries'} behind the leader`;
  return replicating ? behind : `${behind}, which is sending it a snapshot or probing it`;
}

/**
 * Reads a learner's progress from the leader's `raft.status` in `/debug/vars`, using the client's certificates, or else
 * from the indexes that both report. The server's own promotion test, 90 % of the leader's index, does not show whether
 * the learner is alive.
 */
export async function readProgress(
  client: Client,
  cluster: Cluster,
  learner: Member,
): Promise<ValueOrReason<LearnerProgress>> {
  const leader = cluster.members.find(m => m.id === cluster.leaderId);
  if (!leader) return { why: 'there is no leader' };
  const [raftProgress, learnerStatus] = await Promise.all([
    readRaftProgress(client, leader, learner),
    learner.clientUrls.length > 0 ? readStatus(client, learner.clientUrls) : { why: 'it has never started' },
  ]);
  const answers = 'value' in learnerStatus && isItself(learnerStatus.value, cluster, learner);
  if ('value' in raftProgress) {
    // The metrics are long, so they are fetched only if the other checks pass.
    const connected =
      answers && raftProgress.value.replicating ? await readConnected(client, leader, learner) : undefined;
    return {
      value: { ...raftProgress.value, answers, source: 'debug/vars', connected },
    };
  }
  const leaderStatus = await readStatus(client, leader.clientUrls);
  if ('why' in leaderStatus) return { why: `${leader.name}: ${leaderStatus.why}` };
  if (leaderStatus.value.leaderId !== leader.id) return { why: `${leader.name} is not the leader any more` };
  const commit = leaderStatus.value.raftIndex;
  const match = 'value' in learnerStatus ? learnerStatus.value.raftAppliedIndex : 0;
  return {
    value: {
      lag: Math.max(0, commit - match),
      match,
      commit,
      replicating: answers,
      answers,
      source: 'endpoint status',
    },
  };
}

type RaftProgress = Pick<LearnerProgress, 'lag' | 'match' | 'commit' | 'replicating'>;

/** Reads the leader's own account of a follower or a learner. */
export async function readRaftProgress(
  client: Client,
  leader: Member,
  member: Member,
): Promise<ValueOrReason<RaftProgress>> {
  try {
    const out = await readPage(client, leader.clientUrls[0], 'debug/vars');
    if (out.code !== 0) return { why: lastLine(out.stderr) };
    const raft = mapIn(mapIn(parseEtcdJson(out.stdout))['raft.status']);
    const progress = mapIn(mapIn(raft.progress)[member.id]);
    if (raft.raftState !== 'StateLeader' || progress.state === undefined)
      return { why: `${leader.name} does not track it as a follower` };
    const commit = numberIn(raft.commit);
    const match = numberIn(progress.match);
    const replicating = textIn(progress.state) === 'StateReplicate';
    return { value: { lag: Math.max(0, commit - match), match, commit, replicating } };
  } catch (error) {
    return { why: describeFailure(error) };
  }
}

/**
 * Checks the leader's metric `etcd_network_active_peers` for the learner, which may answer clients yet be cut off from
 * its peers.
 */
async function readConnected(client: Client, leader: Member, learner: Member): Promise<boolean | undefined> {
  return await orNothing(async () => {
    const out = await readPage(client, leader.clientUrls[0], 'metrics');
    const peers = out.stdout.matchAll(/^etcd_network_active_peers\{[^}]*Remote="(\w+)"[^}]*\} (\d+)/gm);
    const learnerMetric = [...peers].find(([, id]) => id === learner.id);
    return learnerMetric && learnerMetric[2] !== '0';
  });
}

const isItself = (status: MemberStatus, cluster: Cluster, member: Member): boolean =>
  status.memberId === member.id && status.clusterId === cluster.id;
