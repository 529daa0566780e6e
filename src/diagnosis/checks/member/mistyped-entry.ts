// If a new member can't join and its entry differs from its node, the entry is the suspect: a person has typed it.
import { isStarted } from '../../../etcd/model/cluster.ts';
import { readNode } from '../../../etcd/model/preconditions/node-states.ts';
import type { PlacedMember } from '../../situation.ts';
import type { ClusterEvidence } from '../check.ts';
import { startingStateOf } from './starting-state.ts';

/** Describes how the peer URL of a member that never started differs from that of its node. */
export function mistypedEntry(member: PlacedMember, evidence: ClusterEvidence): string | undefined {
  if (isStarted(member)) return undefined;
  const state = startingStateOf(evidence);
  const { nodes, peer_urls: urls } = state.site;
  const listed = member.peerUrls.join(', ');
  if (member.node !== undefined) {
    if (readNode(member.node, state).peerUrl !== 'wrong') return undefined;
    return `${member.node} was added with the peer URL ${listed}, but its own is ${urls[member.node]}`;
  }
  const [meant, ...others] = nodes.filter(node => readNode(node, state).entry === 'none');
  if (meant === undefined || others.length > 0) return undefined;
  return `a member was added with the peer URL ${listed}, which no node has, while ${meant} is set up to join${urls[meant] ? ` at ${urls[meant]}` : ''}`;
}
