// The rules about clusters whose head node decides where etcd runs, as that of BCM does with its overlays.

import { platformOf } from '../../../platforms/registry.ts';
import type { ClusterEvidence, ExaminedNode } from '../../checks/check.ts';
import { manualSteps } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import { LAST_RESORTS, serving, stopped } from '../member-rows.ts';
import { type ClusterRule, isDown, onHost } from '../rule.ts';

export const DAEMON_DOWN: ClusterRule = {
  id: 'runs/platform',
  check: 'runs',
  kinds: ['platform-down'],
  when: "BCM's CMDaemon does not answer. The members that were seen last are examined instead.",
  needs: ['platformProblem'],
  find({ platformProblem, site }) {
    if (platformProblem === undefined) return undefined;
    const { name = 'the platform', command, hint } = manualSteps(site).daemon ?? {};
    const text = `${name} does not answer, so no playbook can run, and the nodes are the last known ones: ${platformProblem}`;
    return { kind: 'platform-down', text, command, hint };
  },
};

export const AWAITS_RESTORE = onHost({
  id: 'member/awaits-restore',
  check: 'members',
  kinds: ['awaits-restore'],
  when: '`backup-member` has stopped the member, and `restore-member` has not brought it back yet.',
  needs: ['stoppedForBackup', 'role'],
  explains: { rules: ['member/loss', 'member/stopped', ...LAST_RESORTS] },
  applies: isDown,
  find: ({ node, evidence }) => awaitsRestore(node, evidence),
});

export const OVERLAY_EMPTIED = stopped({
  id: 'member/stopped/state/no-role',
  kinds: ['overlay-emptied'],
  when: 'There is no quorum, and a member is stopped because its node has lost the role that runs etcd.',
  needs: ['role'],
  explains: { rules: ['member/stopped'] },
  applies: ({ node, evidence }) => node.role === null && !evidence.cluster.linearizable,
  find: ({ node, evidence }) => ({
    kind: 'overlay-emptied',
    text: `etcd is stopped on ${node.name}, because ${manualSteps(evidence.site).notConfigured} there`,
  }),
});

export const OUTSIDE_OVERLAY = serving({
  id: 'serving/no-role',
  kinds: ['outside-overlay'],
  when: 'A member serves, but its node lacks the role that runs etcd.',
  needs: ['role'],
  applies: ({ node }) => node.role === null,
  find: ({ node, evidence }) => ({
    kind: 'outside-overlay',
    text: `${manualSteps(evidence.site).notConfigured} on ${node.name}, so it won't start after a reboot`,
  }),
});

function awaitsRestore({ name, role }: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const backup = evidence.stoppedForBackup?.find(({ node }) => node === name);
  if (!backup || role !== null || !evidence.cluster.linearizable) return undefined;
  return {
    kind: 'awaits-restore',
    text: `backup-member stopped the member on ${name}, and it has not been restored yet`,
    command: {
      playbook: 'restore-member',
      inputs: { node: name, copies_dir: backup.copiesDir },
      allow: ['voters-down'],
    },
    hint: `Finish your work on the node first. For this, ${platformOf(evidence.site.cluster).starter} restarts the other voters: etcd is down for some seconds`,
  };
}
