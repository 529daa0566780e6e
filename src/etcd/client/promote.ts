import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { ClusterAccess } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { wait } from '../../host/wait.ts';
import type { Cluster, Member } from '../model/cluster.ts';
import { displayName, votersOf } from '../model/cluster.ts';
import { failureOfChange, leaderEndpoints, membersAfter, runChange, writeThrough } from './change.ts';
import type { Client } from './client.ts';
import { nodeOf } from './find-member.ts';
import { PROMOTE_MAX_LAG, readProgress, whyNotInSync } from './progress.ts';
import { isVoterByLog } from './raft-log.ts';
import { readCluster } from './read-cluster.ts';
import { listMembers } from './reads.ts';

const POLL_MS = 500;
const SYNC_CHECKS = 3;

/**
 * Promotes a learner through the leader, right after checking that it is alive and in sync, and waits until it works as
 * a voter. The server would promote a dead learner, and that cannot be undone without quorum. Throws Failure
 * `task-failed` if it is not in sync or the server refuses, and `not-settled` if it does not become a voter.
 */
export async function promote(host: Host, access: ClusterAccess, id: string): Promise<void> {
  const { client, cluster } = await readCluster(host, access);
  const learner = cluster.members.find(m => m.id === id);
  if (!learner) throw new Failure('task-failed', `there is no member ${id} any more`, { choices: [seeStatus()] });
  if (learner.role === 'voter') return;
  const objection = await whyNotPromotable(client, cluster, learner);
  if (objection !== undefined)
    throw new Failure('task-failed', `${displayName(learner)} is not in sync, so it is not promoted: ${objection}`, {
      note: 'wait for it with the module wait_for_learner first',
    });
  // Never --write-out=json: etcdctl 3.4.23 and 3.5.16 crash then, after the promotion was made.
  const outcome = await runChange(host, client, ['member', 'promote', id], leaderEndpoints(cluster));
  if (outcome.kind !== 'done' && roleAmong(await membersAfter(host, access), id) !== 'voter')
    throw failureOfChange(
      `etcd did not promote ${displayName(learner)}`,
      outcome,
      'run the playbook again: it waits until the learner is in sync before it promotes it',
    );
  await waitUntilVoter(host, access, learner);
}

/**
 * Returns why a learner must not be promoted now, or undefined if it is alive and in sync. It checks several times,
 * because indexes move.
 */
export async function whyNotPromotable(client: Client, cluster: Cluster, learner: Member): Promise<string | undefined> {
  const { reading } = await wait(client.probe, {
    everyMs: POLL_MS,
    async read() {
      const progress = await readProgress(client, cluster, learner);
      if ('why' in progress) return progress.why;
      const lag = whyNotInSync(progress.value, PROMOTE_MAX_LAG);
      return lag === undefined ? undefined : `${displayName(learner)} ${lag}`;
    },
    whyWait: (objection, { number }) => (objection !== undefined && number < SYNC_CHECKS ? {} : undefined),
  });
  return reading;
}

/**
 * Waits until every healthy voter lists the member as a voter and the member itself works as one. One
 * member's list can differ from another's, and from raft's configuration (etcd-io/etcd #18347).
 */
async function waitUntilVoter(host: Host, access: ClusterAccess, member: Member): Promise<void> {
  const { reading: objection } = await wait(host, {
    everyMs: POLL_MS,
    limit: LIMITS.effect,
    hosts: [],
    read: () => whyNoVoter(host, access, member),
    whyWait: text => (text === undefined ? undefined : { progress: { text } }),
  });
  if (objection === undefined) return;
  throw new Failure('not-settled', `${displayName(member)} was promoted, but ${objection}`, {
    choices: [seeStatus('To see the state of the cluster')],
  });
}

async function whyNoVoter(host: Host, access: ClusterAccess, { id }: Member): Promise<string | undefined> {
  const { client, cluster } = await readCluster(host, access);
  const voters = votersOf(cluster.members).filter(m => m.health === 'healthy');
  const lists = await Promise.all(voters.map(v => listMembers(client, { endpoints: v.clientUrls })));
  const denials = voters
    .filter((_, i) => !listsAsVoter(lists[i], id))
    .map(v => `${displayName(v)} does not list it as a voter`);
  const voter = voters.find(v => v.id === id);
  if (!voter) return [...denials, 'it does not answer as a voter'].join(', ');
  if (denials.length > 0) return denials.join(', ');
  const written = await writeThrough(host, client, voter);
  if (written.kind !== 'done') return `nothing can be written through it: ${written.why}`;
  const isVoter = await isVoterByLog(host, nodeOf(host, voter) ?? voter.name, id);
  return isVoter === false ? 'its own log still lists it as a learner' : undefined;
}

const listsAsVoter = (list: Awaited<ReturnType<typeof listMembers>> | undefined, id: string): boolean =>
  list !== undefined && 'value' in list && roleAmong(list.value.members, id) === 'voter';

const roleAmong = (members: readonly Member[], id: string) => members.find(m => m.id === id)?.role;
