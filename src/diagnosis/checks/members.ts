// Finds out why members are not serving clients.

import { isStarted, votersOf } from '../../etcd/model/cluster.ts';
import { platformOf } from '../../platforms/registry.ts';
import { manualSteps } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { hostUnknown, whyUnexamined } from './absent.ts';
import { certificateObstacles } from './certificates.ts';
import {
  about,
  type Check,
  type ClusterEvidence,
  type ExaminedNode,
  examinedMembers,
  isExamined,
  labelOf,
  nodeOfMember,
  unexamined,
} from './check.ts';
import { differencesOf } from './clues/differences.ts';
import { reinstalled } from './control-plane.ts';
import { lostSettings, maskWithoutData, whatHidesData } from './member/hidden-data.ts';
import { whyNotJoined } from './member/joining.ts';
import { startFindings } from './member/next-start.ts';
import { outOfFiles, pendingRestart, proxyInFront } from './member/process.ts';
import { ignoredLines, quotesFrom } from './member/quotes.ts';
import { isCutOff, whySilent } from './member/running.ts';
import { whyStopped } from './member/stopped.ts';
import { currentSigns, isRepairedSince, obstaclesOn } from './obstacles.ts';
import { misleadingName, unreachableAfterStart } from './peer-url.ts';
import { pastFailures, threats } from './threats.ts';
import { wrongMachine } from './wrong-machine.ts';

export const checkMembers: Check = evidence => ({
  findings: votersOf(evidence.cluster.members).flatMap(member => findingsOf(member, evidence)),
  remarks: examinedMembers(evidence).flatMap(({ member, node }) =>
    member.health === 'healthy' ? pastFailures(node) : [],
  ),
  gaps: unexamined(evidence),
  proof: 'every voter answers, and its unit, disk and data directory are in order',
});

export function findingsOf(member: PlacedMember, evidence: ClusterEvidence): readonly Finding[] {
  const node = nodeOfMember(evidence, member);
  if (evidence.paths?.some(({ memberId, hasEnded }) => hasEnded && memberId === member.id)) return [justEnded(member)];
  const found = member.health === 'healthy' ? threats(member, node, evidence) : whyDown(member, node, evidence);
  return found
    .filter(({ kind }) => kind !== 'etcd-starting' || !isCutOff(member, evidence))
    .map(finding => ({ ...finding, ...about(member) }));
}

const justEnded = (member: PlacedMember): Finding => ({
  kind: 'etcd-starting',
  ...about(member),
  text: `etcd on ${labelOf(member)} ended while it was being examined`,
  hint: 'The next check can read its last words',
  isLast: true,
});

function whyDown(member: PlacedMember, node: NodeState | undefined, evidence: ClusterEvidence): readonly Finding[] {
  const ofJoining = isStarted(member) ? [] : whyNotJoined(member, node, evidence);
  if (ofJoining.length > 0) return ofJoining;
  if (!node) return [hostUnknown(member, evidence)];
  if (!isExamined(node)) return [whyUnexamined(node)];
  const mixUp = wrongMachine(node, evidence);
  if (mixUp) return [mixUp];
  const blank = isStarted(member) ? reinstalled(node) : undefined;
  if (blank) return [blank];
  // Without a process or a unit, the member's data directory is unknown.
  if (!platformOf(evidence.site.cluster).traits.starts_members && !node.report.unit.hasProcess)
    return [{ ...notRunning([node.name]), shared: notRunning }];
  const steps = manualSteps(evidence.site, evidence.overlay);
  const wanted = evidence.isPresumed ? {} : { memberId: member.id, clusterId: evidence.cluster.id };
  const ofStart = startFindings(node, evidence).filter(({ kind }) => kind !== 'data-deleted');
  // If the settings are broken, the location of the member's data is unknown.
  const defect =
    node.report.host?.conditions?.defect === undefined
      ? undefined
      : ofStart.find(({ kind }) => kind === 'option-wrong');
  const hidden =
    defect ??
    lostSettings(member, node, evidence) ??
    whatHidesData(node, wanted, steps) ??
    maskWithoutData(node, steps);
  // Problems of the node come first, because they can be the reason for an obstacle to the start.
  const obstacles = [
    ...obstaclesOn(node, steps).filter(({ kind }) => kind !== 'option-wrong' || hidden?.kind !== 'settings-lost'),
    ...misleadingName(member, node, evidence),
    ...(hidden ? [hidden] : [...ofStart, ...unreachableAfterStart(member, node, evidence)]),
    ...certificateObstacles(node, evidence),
  ].map(finding => ({ evidence: cluesFor(finding, node, evidence), ...finding }));
  const backup = awaitsRestore(node, evidence);
  if (backup) return [...obstacles, backup];
  const loss = hidden ? undefined : lossOf(member, node, evidence);
  // A wrong setting can look like data loss, so show how the member differs from the others before it is replaced.
  if (loss) return [...obstacles, { ...loss, evidence: differencesOf(node, evidence) }];
  // A leader that BCM is stopping permanently keeps running for a few seconds while it tries to hand over leadership.
  const isEnding = node.role === null && node.report.unit.state === 'deactivating';
  // A unit in a crash loop has a process from time to time, but should still count as stopped.
  const isDoomed = ofStart.length > 0 && node.report.unit.state === 'activating';
  if (!node.report.unit.hasProcess || isEnding || isDoomed)
    return [...obstacles, ...whyStopped(node, obstacles, evidence)];
  if (obstacles.length > 0) return obstacles;
  const cause = proxyInFront(member, node) ?? pendingRestart(member, node, evidence) ?? outOfFiles(node);
  return cause ? [cause] : whySilent(member, node, evidence);
}

/**
 * Returns the details that help to remove an obstacle: the error of a unit, or the error of etcd itself and the values
 * of the other members.
 */
function cluesFor(finding: Finding, node: ExaminedNode, evidence: ClusterEvidence): readonly string[] | undefined {
  const { name, report } = node;
  if (finding.kind === 'need-failed') return report.unit.errorsOfNeeds;
  if (!['option-wrong', 'cannot-start', 'settings-lost'].includes(finding.kind)) return undefined;
  // Settings that cannot be loaded differ from those of the others in everything.
  const differences = report.host?.conditions?.defect === undefined ? differencesOf(node, evidence) : [];
  const error = report.failedMs === undefined || isRepairedSince(report) ? undefined : report.lastFailure;
  const quotes = error === undefined || finding.text.includes(error) ? [] : [`${name} logs: ${error}`];
  // A script may have failed to compute a setting just before.
  if (error !== undefined && report.host?.startScript) quotes.push(...quotesFrom(node, line => line !== error));
  if (report.unit.starterSays !== undefined) quotes.push(`on ${name}: ${report.unit.starterSays}`);
  return [...ignoredLines(node), ...quotes, ...differences];
}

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

/**
 * Reports that a member's data are lost or damaged. Only positive evidence counts: a missing write-ahead log, the log
 * of another member, or an error from etcd itself.
 */
function lossOf(
  member: PlacedMember,
  { name, report, damage }: ExaminedNode,
  evidence: ClusterEvidence,
): Finding | undefined {
  const { directory, owner } = report.data;
  const signs = currentSigns(report);
  if (signs.has('corrupt') || damage !== undefined)
    return {
      kind: 'data-corrupt',
      text: `the data of etcd on ${name} are damaged: ${damage ?? report.lastWords ?? ''}`,
    };
  if (!owner && !isStarted(member)) return undefined;
  if (!owner) return { kind: 'data-gone', text: `the data of the member on ${name} are gone from ${directory}` };
  // Both sides log a mismatch of cluster IDs, so the log alone does not show whose data are wrong.
  const isOther = evidence.isPresumed
    ? signs.has('other-cluster') && isOutvoted(owner.clusterId, evidence)
    : owner.memberId !== member.id || owner.clusterId !== evidence.cluster.id;
  if (!isOther && signs.has('data-gone'))
    return {
      kind: 'data-gone',
      text: `${directory} on ${name} lacks data that the member had: it was emptied, or replaced by an older copy`,
    };
  if (isOther || report.data.isSplitOff)
    return {
      kind: 'data-gone',
      text: `${directory} on ${name} has data of another member, or of an earlier membership, so the member can't start`,
    };
  if (!signs.has('removed')) return undefined;
  return {
    kind: 'data-gone',
    text: `etcd on ${name} exits, because it is marked as removed; its data are still there`,
  };
}

/** True if more members have the data of one other cluster than of this one. */
function isOutvoted(clusterId: string, evidence: ClusterEvidence): boolean {
  const ids = examinedMembers(evidence).flatMap(({ node }) => node.report.data.owner?.clusterId ?? []);
  const count = (id: string): number => ids.filter(other => other === id).length;
  return ids.some(id => count(id) > count(clusterId));
}

const notRunning = (nodes: readonly string[]): Finding => ({
  kind: 'etcd-crashes',
  text: `etcd does not run on ${nodes.join(', ')}`,
  hint: 'Check the program that starts it there',
});
