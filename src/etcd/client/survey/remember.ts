// Records the cluster that a run has read. Detecting data loss takes all the checks of `status`, so a run never
// overwrites the evidence for it.
import { isDeepStrictEqual } from 'node:util';
import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Probe } from '../../../core/host.ts';
import type { SeenMembers } from '../../../core/survey/cluster-cache.ts';
import type { KnownCluster } from '../../../core/survey/cluster-memory.ts';
import { type Cluster, isUnstartedVoter, type Member, revisionOf } from '../../model/cluster.ts';
import { hasLostQuorumOf, hostsToRecord, learnerHostsAfter } from '../../model/histories/unsaved.ts';
import { lastingShutdowns } from '../../model/shutdowns.ts';
import { cacheKey } from '../client.ts';
import { nodeOf, withPlacedMembers } from '../find-member.ts';
import { memoryOf } from './evidence.ts';

/** Records a cluster for the rest of this process and, if that is safe, for later commands. */
export async function rememberCluster(probe: Probe, access: ClusterAccess, cluster: Cluster): Promise<void> {
  const { members, clusterIds } = probe.clusterCache;
  const before = members.get(cacheKey(access));
  const now: SeenMembers = {
    clusterId: cluster.id,
    memberIds: cluster.members.map(({ id }) => id),
    hosts: cluster.members.flatMap(member => nodeOf(probe, member) ?? []),
    atMs: probe.clock.now(),
  };
  clusterIds.set(JSON.stringify(access), cluster.id);
  const memory = memoryOf(probe, access);
  // A task may name a host in `via` in order to find out whether it belongs to another cluster. Such a cluster
  // takes the place of the known one only if a restore has created it.
  const isUnchecked = access.via?.length === 1;
  const mayBeForeign = isUnchecked && before !== undefined && before.clusterId !== cluster.id;
  if (!mayBeForeign || (await memory?.read())?.restore?.clusterId === cluster.id) members.set(cacheKey(access), now);

  if (!memory || probe.check || !cluster.linearizable) return;
  const known = await memory.read();
  const hosts = now.hosts.map(name => ({ name, address: probe.peer(name).setting('ansible_host') ?? name }));
  const seen = { clusterId: cluster.id, revision: revisionOf(cluster), atMs: now.atMs };
  const placed = withPlacedMembers(cluster, probe);
  const [learnerHosts, shutdowns] = [learnerHostsAfter(placed, known), lastingShutdowns(known, placed, now.atMs)];
  const hasNews = !isDeepStrictEqual([learnerHosts, shutdowns], [known.learnerHosts, known.shutdowns]);
  if (hasNews && !mayBeForeign) await memory.update({ learnerHosts, shutdowns });
  const isFirst = known.seen.clusterId === '' && !isUnchecked;
  if (isFirst || isNewlyRestored(known, cluster))
    await memory.update({ seen, memberIds: now.memberIds, hosts, identity: undefined, loss: undefined });
  else if (continuesRecord(cluster, known)) {
    const current = { memberIds: now.memberIds, hosts: hostsToRecord(placed, hosts, known) };
    if (!isDeepStrictEqual(current, { memberIds: known.memberIds, hosts: known.hosts })) await memory.update(current);
  }
}

/** Takes a member off the record after a quorum has removed it. If it was one of two, no later reading could show that. */
export async function forgetMember(probe: Probe, access: ClusterAccess, cluster: Cluster, member: Member) {
  const memory = memoryOf(probe, access);
  const known = await memory?.read();
  if (!known || !continuesRecord(cluster, known)) return;
  await memory?.update({
    memberIds: known.memberIds.filter(id => id !== member.id),
    hosts: known.hosts.filter(({ name }) => name !== nodeOf(probe, member)),
  });
}

const isNewlyRestored = ({ restore, seen }: KnownCluster, { id }: Cluster): boolean =>
  restore?.clusterId === id && seen.clusterId !== id;

/**
 * True if the cluster is the recorded one, and a quorum may have made each change of its members. A forced survivor keeps the
 * cluster's ID, and so does a cluster that was started empty or restored with the old settings.
 */
function continuesRecord(cluster: Cluster, known: KnownCluster): boolean {
  const { seen, memberIds } = known;
  if (seen.clusterId !== cluster.id || revisionOf(cluster) < seen.revision) return false;
  const hasUnstartedFounder = cluster.members.some(one => isUnstartedVoter(one) && memberIds.includes(one.id));
  const dropsMembers = memberIds.some(id => !cluster.members.some(member => member.id === id));
  return !hasLostQuorumOf(known, cluster) && !(hasUnstartedFounder && dropsMembers);
}
