// The rules about clusters whose head node decides where etcd runs, as that of BCM does with its overlays.

import { offer } from '../../../core/commands/choice.ts';
import { formatCommand, STATUS } from '../../../core/commands/next-command.ts';
import { onNode, shellCommand } from '../../../core/manual-steps.ts';
import { strayCategoryOf } from '../../../etcd/model/preconditions/roles.ts';
import { parseOptions } from '../../../etcd/model/settings.ts';
import { platformOf } from '../../../platforms/registry.ts';
import type { ClusterEvidence, ExaminedNode } from '../../checks/check.ts';
import { holdsCopyOfAnother } from '../../checks/member/lost-data.ts';
import { startingStateOf } from '../../checks/member/starting-state.ts';
import { describeState, stateOf } from '../../checks/node-states.ts';
import { manualSteps } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { MemberCopy } from '../../situation.ts';
import { LAST_RESORTS, serving, stopped } from '../member-rows.ts';
import { type ClusterRule, isDown, onHost } from '../rule.ts';

export const DAEMON_DOWN: ClusterRule = {
  id: 'runs/platform',
  finds: {
    'platform-down':
      "BCM's CMDaemon does not answer. The members that were seen last are examined instead. Without root, that is the likely cause.",
  },
  needs: ['platformProblem'],
  find({ platformProblem, site, withoutRoot }) {
    if (platformProblem === undefined) return undefined;
    const { name = 'the platform', ...repair } = manualSteps(site).daemon ?? {};
    if (withoutRoot)
      return {
        kind: 'platform-down',
        text: `quorate needs root here, because ${name} does not answer this user: ${platformProblem}`,
        command: `sudo -i ${formatCommand(STATUS, site)}`,
        isLast: true,
      };
    const text = `${name} does not answer, so no playbook can run, and the nodes are the last known ones: ${platformProblem}`;
    return { kind: 'platform-down', text, ...repair };
  },
};

export const CONTACT_LOST: ClusterRule = {
  id: 'runs/contact',
  finds: { 'contact-lost': 'BCM lists a node as DOWN that answers over ssh.' },
  find: ({ nodes }) =>
    nodes
      .filter(({ deviceStatus, report }) => deviceStatus === 'DOWN' && report)
      .map(node => ({
        kind: 'contact-lost',
        node: node.name,
        text: `BCM has lost contact with ${node.name}, and cannot start or stop etcd there: the node answers over ssh, but is listed as DOWN`,
        choices: [offer('Unless it has just booted, check its CMDaemon', onNode(node, 'systemctl status cmd'))],
      })),
};

export const ROLE_ON_CATEGORY: ClusterRule = {
  id: 'membership/category',
  finds: { 'role-on-category': 'A category gives the role that runs etcd to nodes on which no member has joined.' },
  needs: ['role'],
  explains: { kinds: ['cluster-apart', 'removed-member-runs', 'option-wrong', 'cannot-start'] },
  find(evidence) {
    const state = startingStateOf(evidence);
    const [stray] = state.site.bound_nodes.flatMap(node => strayCategoryOf(node, state) ?? []);
    if (!stray) return undefined;
    const note = "Take the role off the category. A new member gets it from the learners' overlay";
    return {
      kind: 'role-on-category',
      text: stray.text,
      concerns: stray.nodes,
      command: stray.command,
      note,
      isLast: true,
    };
  },
};

export const AWAITS_RESTORE = onHost({
  id: 'member/awaits-restore',
  finds: { 'awaits-restore': 'A member was stopped and copied, as by `backup-member`, and the copy is not stale.' },
  needs: ['stoppedForBackup', 'role'],
  explains: { rules: ['member/loss', 'member/stopped', ...LAST_RESORTS] },
  applies: isDown,
  find: ({ node, evidence }) => awaitsRestore(node, evidence),
});

export const OVERLAY_EMPTIED = stopped({
  id: 'member/stopped/state/no-role',
  finds: {
    'overlay-emptied':
      'A member is stopped because its node has lost the role that runs etcd, and there is no quorum or no up-to-date unit.',
  },
  needs: ['role'],
  explains: { rules: ['member/stopped'] },
  applies: ({ node, evidence }) =>
    node.role === null && !(evidence.cluster.linearizable && hasCurrentUnit(node, evidence)),
  find: ({ node, evidence }) => ({
    kind: 'overlay-emptied',
    text: `etcd is stopped on ${node.name}, because ${manualSteps(evidence.site).notConfigured} there`,
  }),
});

/** True if `start-member` can start the unit that BCM has left behind, because it has the members' present options. */
function hasCurrentUnit({ report }: ExaminedNode, { description }: ClusterEvidence): boolean {
  const values = report.host?.nextStart?.values;
  const isSet = ([name, value]: [string, string]): boolean => !values || values.get(name)?.value === value;
  return (
    report.unit.exists &&
    parseOptions(description?.options ?? [])
      .entries()
      .every(isSet)
  );
}

export const OUTSIDE_OVERLAY = serving({
  id: 'serving/no-role',
  finds: {
    'outside-overlay':
      "A voter serves, but its node lacks the role that runs etcd, or has it from the learners' or a trial overlay.",
  },
  needs: ['role'],
  applies: ({ node, evidence }) => node.role !== undefined && stateOf(node, evidence).toVoter.includes('give-role'),
  find: ({ node, evidence }) => ({ kind: 'outside-overlay', text: describeState(node, evidence) }),
});

export const COPY_NOT_PUT_BACK: ClusterRule = {
  id: 'member/copy',
  finds: {
    'awaits-restore':
      "There is no quorum, and one of at most two members is empty, but has a copy from section 7.1 of the vendor's article.",
  },
  explains: { rules: ['member/joining', 'member/loss', 'member/stopped', ...LAST_RESORTS] },
  applies: ({ cluster }) => !cluster.linearizable,
  find: evidence => (evidence.memberCopies ?? []).flatMap(copy => copyToPutBack(copy, evidence) ?? []),
};

/**
 * An outdated copy does no harm beside one other voter, which has every write. For a single member, nothing may be known
 * to be newer.
 */
function copyToPutBack(copy: MemberCopy, evidence: ClusterEvidence): Finding | undefined {
  const { cluster, nodes, description, backups, sightings = [] } = evidence;
  const { node, directory, revision, memberIds } = copy;
  const member = cluster.members.find(one => one.node === node);
  const others = cluster.members.filter(one => one !== member);
  const newest = Math.max(backups?.newest?.revision ?? 0, ...sightings.map(seen => seen.revision));
  const isAlone = others.length === 0 && memberIds.length === 1 && revision >= newest;
  const isSecond = cluster.members.length === 2 && member && cluster.members.every(({ id }) => memberIds.includes(id));
  if (!description || !(isAlone || isSecond)) return undefined;
  const host = nodes.find(one => one.name === node) ?? { name: node, role: null };
  const data = nodes.find(one => one.name === node)?.report?.data;
  // On shared storage, the other member's data would be its own files, and not a copy of them.
  if (data?.owner && !(member && holdsCopyOfAnother(member, evidence))) return undefined;
  const rsync = (name: string, target: string): string =>
    onNode(host, shellCommand(['rsync', '--archive', `${directory}/${name}/`, `${target}/`]));
  const putBack = `${rsync(copy.isNested ? 'etcd/etcd' : 'etcd', description.data_dir)} && ${rsync('etc', description.certificate_dir)}`;
  const aside = shellCommand(['mv', `${description.data_dir}/member`, `${description.data_dir}.of-another-member`]);
  const commands = data?.owner ? `${onNode(host, aside)} && ${putBack}` : putBack;
  return {
    kind: 'awaits-restore',
    node,
    memberId: member?.id,
    text: `${node} has ${data?.owner ? "another member's" : 'no'} data, but ${directory} has a copy of its member at revision ${revision}`,
    command: host.role ? manualSteps(evidence.site).stop(host) : commands,
    note: host.role ? 'First keep BCM from starting etcd there' : 'Finish your work on the node first',
    isLast: true,
  };
}

function awaitsRestore({ name, role }: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  const backup = evidence.stoppedForBackup?.find(({ node }) => node === name);
  const copy = evidence.memberCopies?.find(({ node }) => node === name);
  // The record of the run decides only if the copy could not be read.
  const isRestorable = copy ? copy.whyStale === undefined : backup !== undefined;
  if (!isRestorable || role !== null || !evidence.cluster.linearizable) return undefined;
  return {
    kind: 'awaits-restore',
    text: `the member on ${name} was stopped for a backup, and has not been restored yet`,
    command: {
      playbook: 'restore-member',
      inputs: { node: name, copies_dir: backup?.copiesDir },
      allow: ['voters-down'],
    },
    note: `Finish your work on the node first. When the member returns, ${platformOf(evidence.site.cluster).starter} restarts the other voters: etcd is down for some seconds`,
  };
}
