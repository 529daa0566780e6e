// The remedy for an etcd that is too old. The steps that add a member are refused until it has been applied.

import { joinAdvice } from '../../core/commands/advice.ts';
import { votersOf } from '../../etcd/model/cluster.ts';
import { OLDEST_FOR_ADDITIONS, versionBelow } from '../../etcd/model/version.ts';
import { supports } from '../../platforms/registry.ts';
import { type ClusterEvidence, nodeOfMember } from '../checks/check.ts';
import { actionFor } from '../finding.ts';
import type { PlacedMember } from '../situation.ts';
import type { Remedy } from './remedy.ts';
import { withMembers } from './state.ts';

export const updateEtcd: Remedy = {
  cures: ['version-old'],
  propose(finding, { cluster: { members }, open }, evidence) {
    if (votersOf(members).some(({ health }) => health !== 'healthy')) return undefined;
    const isInstalled = members.every(member => hasNewerEtcd(member, evidence));
    const canRun = isInstalled && supports(evidence.site.cluster, 'update-etcd');
    return {
      action: actionFor(finding.kind, []),
      run: canRun ? { playbook: 'update-etcd' } : undefined,
      ...joinAdvice(canRun ? 'A newer etcd is installed. The members are restarted with it, one at a time' : finding),
      cures: [finding, ...open.filter(({ kind }) => kind === 'versions-differ')],
      effect: now => withMembers(now, now.cluster.members.map(afterUpdate)),
    };
  },
};

/** True if the next start of the member would run a version with which members can be added. */
function hasNewerEtcd(member: PlacedMember, evidence: ClusterEvidence): boolean {
  const version = nodeOfMember(evidence, member)?.installedVersion ?? member.status?.version;
  return version !== undefined && versionBelow(OLDEST_FOR_ADDITIONS, [version]) === undefined;
}

const afterUpdate = (member: PlacedMember): PlacedMember => ({
  ...member,
  status: member.status && { ...member.status, version: OLDEST_FOR_ADDITIONS },
});
