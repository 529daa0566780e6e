// The remedy for a single member whose files were deleted while it runs. No other member has its data, so the only way
// to get them back onto its disk is a restore from the database that the process still has open.

import { onNode, shellCommand } from '../../core/manual-steps.ts';
import { MANIFEST, STOPPED_MANIFEST, UNIT } from '../../host/scripts/find-api-server.ts';
import { type ClusterEvidence, examinedMembers, nodeNamed } from '../checks/check.ts';
import { lossOf } from '../checks/identity.ts';
import { type Proposal, prepare, type Remedy } from './remedy.ts';
import { proposeSnapshot, restore } from './restore.ts';
import type { PlanState } from './state.ts';

export const rescueOpenDatabase: Remedy = {
  cures: ['data-deleted'],
  propose({ kind }, state, evidence) {
    const { cluster, backups, firstSeen, olderData } = evidence;
    const node = examinedMembers(evidence)[0]?.node;
    // A restore of data that have replaced the user's would hide that loss.
    if (!node || cluster.members.length > 1 || lossOf(evidence) || olderData?.found.length) return undefined;
    if (state.savedFrom !== undefined) return restore(undefined, state, evidence);
    const snapshot = backups?.newest;
    if (snapshot && node.surplus?.kind === 'none') return restore(snapshot, state, evidence);
    const isOvertaken = snapshot && firstSeen?.some(seen => seen.kind === kind && seen.atMs <= snapshot.writtenMs);
    const stopping = isOvertaken ? stopApiServers(state, evidence) : undefined;
    const note = `Don't stop etcd, which has the only copy open. Save its data. The restore needs a snapshot with all writes, so if clients go on writing, stop them and save the data again`;
    return stopping ?? { ...proposeSnapshot(node.name, state, evidence), note };
  },
};

function stopApiServers(state: PlanState, evidence: ClusterEvidence): Proposal | undefined {
  const commands = (evidence.apiServers ?? [])
    .filter(({ isRunning }) => isRunning)
    .map(({ host, podPid }) => {
      const words = podPid === undefined ? ['systemctl', 'stop', UNIT] : ['mv', MANIFEST, STOPPED_MANIFEST];
      return onNode(nodeNamed(host, evidence), shellCommand(words));
    });
  if (commands.length === 0) return undefined;
  return prepare('API servers stopped', state, {
    action: 'stop the API servers',
    note: `Don't stop etcd. Clients have written since the last snapshot, so stop the API servers before the next one. The restore starts them again`,
    command: commands.join(' && '),
  });
}
