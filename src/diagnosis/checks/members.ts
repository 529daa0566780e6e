// Why members do not serve.

import { isStarted, votersOf } from '../../etcd/model/cluster.ts';
import { platformOf } from '../../platforms/registry.ts';
import { etcdCommands, manualSteps, onNode } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { hostUnknown, neverStarted, whyUnexamined } from './absent.ts';
import { certificateObstacles } from './certificates.ts';
import {
  about,
  type Check,
  type Evidence,
  type ExaminedNode,
  examinedMembers,
  isExamined,
  nodeOfMember,
  unexamined,
} from './check.ts';
import { differences } from './compare.ts';
import { whyCutOff } from './links.ts';
import { currentSigns, isRepairedSince, obstaclesOn, whatHidesData } from './obstacles.ts';
import { wrongPeerUrl } from './peer-url.ts';
import { MANY_FAILURES, threats } from './threats.ts';

/** How long a start may take before etcd that does not answer counts as hanging. */
const STARTING_MS = 30_000;

export const checkMembers: Check = evidence => ({
  findings: votersOf(evidence.cluster.members).flatMap(member => findingsOf(member, evidence)),
  gaps: unexamined(evidence),
  proof: 'every voter answers, and its unit, disk and data directory are in order',
});

export function findingsOf(member: PlacedMember, evidence: Evidence): readonly Finding[] {
  const node = nodeOfMember(evidence, member);
  const found = member.health === 'healthy' ? threats(member, node, evidence) : whyDown(member, node, evidence);
  return found.map(finding => ({ ...finding, ...about(member) }));
}

function whyDown(member: PlacedMember, node: NodeState | undefined, evidence: Evidence): readonly Finding[] {
  if (!isStarted(member) && !node?.report?.unit.hasProcess) return neverStarted(member, node, evidence);
  if (!node) return [hostUnknown(member, evidence)];
  if (!isExamined(node)) return [whyUnexamined(node)];
  // Without a process or a unit, nothing says where its data should be.
  if (!platformOf(evidence.site.cluster).traits.starts_members && !node.report.unit.hasProcess)
    return [{ ...notRunning([node.name]), shared: notRunning }];
  const steps = manualSteps(evidence.site, evidence.overlay);
  const wanted = evidence.isPresumed ? {} : { memberId: member.id, clusterId: evidence.cluster.id };
  const hidden = whatHidesData(node, wanted, steps);
  const obstacles = [...(hidden ? [hidden] : []), ...obstaclesOn(node, steps), ...certificateObstacles(node, evidence)];
  const backup = awaitsRestore(node, evidence);
  if (backup) return [...obstacles, backup];
  const loss = hidden ? undefined : lossOf(member, node, evidence);
  if (loss) return [...obstacles, loss];
  // A leader that BCM stops for good tries to hand over for some seconds.
  const isEnding = node.role === null && node.report.unit.state === 'deactivating';
  if (!node.report.unit.hasProcess || isEnding) return [...obstacles, ...whyStopped(node, obstacles, evidence)];
  return obstacles.length > 0 ? obstacles : whySilent(member, node, evidence);
}

function awaitsRestore({ name, role }: ExaminedNode, evidence: Evidence): Finding | undefined {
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
    hint: 'Finish your work on the node first. BCM restarts the other voters for this: etcd is down for some seconds',
  };
}

/** Only positive evidence counts: no log where it should be, a log of somebody else, or etcd's own word. */
function lossOf(member: PlacedMember, { name, report }: ExaminedNode, evidence: Evidence): Finding | undefined {
  const { directory, owner } = report.data;
  const signs = currentSigns(report);
  if (signs.has('corrupt'))
    return { kind: 'data-corrupt', text: `the data of etcd on ${name} are damaged: ${report.lastWords ?? ''}` };
  if (!owner && !isStarted(member)) return undefined;
  if (!owner) return { kind: 'data-gone', text: `the data of the member on ${name} are gone from ${directory}` };
  const isOther = !evidence.isPresumed && (owner.memberId !== member.id || owner.clusterId !== evidence.cluster.id);
  if (isOther || signs.has('data-gone') || signs.has('other-cluster'))
    return {
      kind: 'data-gone',
      text: `${directory} on ${name} has data of another member, or of an earlier membership, so the member can't start`,
    };
  if (!signs.has('removed')) return undefined;
  return { kind: 'data-gone', text: `etcd on ${name} ends, because it is marked as removed; its data are still there` };
}

function whyStopped(node: ExaminedNode, obstacles: readonly Finding[], evidence: Evidence): readonly Finding[] {
  const { name, report, role } = node;
  const { masked, lastExit } = report.unit;
  const hasFailed = lastExit !== undefined && !/^(exit status 0|signal 15)$/.test(lastExit);
  const wasKilledOnce = lastExit === 'signal 9' && report.recentFailures < MANY_FAILURES;
  const isUnexplained = obstacles.length === 0 && hasFailed && !wasKilledOnce && !isRepairedSince(report);
  const causes = isUnexplained && !masked ? [crashes(node, evidence)] : [];
  const implied = obstacles.length + causes.length > 0 && { isImplied: true as const };
  if (role === null && !evidence.cluster.linearizable)
    return [...causes, { ...outside([name]), shared: outside, ...implied }];
  if (masked)
    return [
      {
        kind: 'unit-masked',
        text: `etcd on ${name} is stopped and can't be started, because its unit is masked; its data are there`,
      },
    ];
  return [...causes, { ...stopped([name], lastExit), shared: stopped, ...implied }];
}

const stopped = (nodes: readonly string[], lastExit?: string): Finding => ({
  kind: 'etcd-stopped',
  text: `etcd on ${nodes.join(', ')} is stopped${lastExit ? ` (${lastExit})` : ''}; its data are there, and nothing prevents it from starting`,
});

const notRunning = (nodes: readonly string[]): Finding => ({
  kind: 'etcd-crashes',
  text: `etcd does not run on ${nodes.join(', ')}`,
  hint: 'Look at whatever starts it there',
});

const outside = (nodes: readonly string[]): Finding => ({
  kind: 'overlay-emptied',
  text: `etcd is stopped on ${nodes.join(', ')}, because no configuration overlay makes BCM run it there`,
});

/** A failure that no check explains: the log and the comparison with the healthy members lead a person to it. */
function crashes(node: ExaminedNode, evidence: Evidence): Finding {
  const { name, report } = node;
  const healthy = examinedMembers(evidence).filter(({ member }) => member.health === 'healthy');
  const how = report.recentFailures > 1 ? `${report.recentFailures} times in ten minutes` : 'at its last start';
  const found = differences(
    node,
    healthy.map(one => one.node),
  );
  return {
    kind: 'etcd-crashes',
    text: `etcd on ${name} failed ${how}: ${report.lastWords ?? report.unit.lastExit ?? 'its log does not say why'}`,
    evidence: found.length > 0 || healthy.length === 0 ? found : ['it is set up like the healthy members'],
    hint: `Nothing shows that its data are damaged. Remove the cause; its log has more: ${onNode(node, etcdCommands(evidence.site).log)}`,
  };
}

/** It runs, and nothing is wrong to be seen on its node. */
function whySilent(member: PlacedMember, node: ExaminedNode, evidence: Evidence): readonly Finding[] {
  const { name, report } = node;
  const { unit, clockMs, recentFailures } = report;
  const isStarting = clockMs - unit.sinceMs < STARTING_MS;
  // Started again and again, it always seems to have just started.
  if (isStarting && recentFailures > MANY_FAILURES && evidence.cluster.linearizable) return [crashes(node, evidence)];
  const cause = wrongPeerUrl(member, node) ?? whyCutOff(member, node, evidence);
  if (cause) return [cause];
  // Until it has found a leader once, it answers nobody.
  if (!evidence.cluster.linearizable && (isStarting || unit.state !== 'active' || evidence.cannotAsk)) return [];
  if (isStarting)
    return [{ kind: 'etcd-starting', text: `etcd on ${name} has just started`, hint: 'Wait until it answers' }];
  // start-member restarts only what the others list as unhealthy.
  const command = evidence.isPresumed ? onNode(node, etcdCommands(evidence.site).restart) : undefined;
  return [{ kind: 'etcd-hangs', text: `etcd on ${name} runs, but does not answer`, command }];
}
