// A task's `name` can be that of a member or that of its node. The two differ on many sites.

import type { Probe } from '../../core/host.ts';
import { hostOfMember } from '../../core/survey/placement.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { isStarted, type Member } from '../../etcd/model/cluster.ts';
import { mayBeNamedLater } from '../common/missing-learner.ts';
import type { WantedMember } from './membership-change.ts';

/** Returns the task's request, with the member's own name in place of the name of its node. */
export function resolveWantedMember(probe: Probe, members: readonly Member[], task: WantedMember): WantedMember {
  const { name, peer_url: peerUrl, state } = task;
  if (name === undefined) return task;
  const isUrlOnNode = peerUrl !== undefined && hostOfMember(probe, '', [peerUrl]) === name;
  const asGiven = { ...task, isUrlOnNode, mayBeNamedLater: mayBeNamedLater(probe, members, task) };

  // A member's name comes before a node's, unless the peer URL shows that the node is meant.
  if (!isUrlOnNode && members.some(member => member.name === name)) return asGiven;

  // The node may have no member, or one that has never started and so has no name yet.
  const nameOnNode = members.find(member => nodeOf(probe, member) === name)?.name;
  if (!nameOnNode) {
    // Check mode has skipped the start that gives a learner its name.
    const isAboutToStart = probe.check && state === 'voter' && asGiven.mayBeNamedLater;
    const [url] = members.find(member => member.role === 'learner' && !isStarted(member))?.peerUrls ?? [];
    return isAboutToStart && url !== undefined ? { ...asGiven, peer_url: url } : asGiven;
  }

  // A learner that was started with another host's name may be removed, but is neither accepted nor promoted.
  if (state !== 'absent' && isLearnerNamedAfterHost(probe, members, nameOnNode)) return asGiven;

  return { ...asGiven, name: nameOnNode };
}

/**
 * True if a learner has the name of an inventory host. It is false if the member on that host has another name, because
 * the site then does not name members after their hosts.
 */
function isLearnerNamedAfterHost(probe: Probe, members: readonly Member[], name: string): boolean {
  if (!members.some(member => member.name === name && member.role === 'learner')) return false;
  if (!probe.group('all').includes(name)) return false;
  return members.filter(member => nodeOf(probe, member) === name).every(member => member.name === name);
}
