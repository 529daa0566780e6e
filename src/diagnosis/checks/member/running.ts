// Explains why a member does not participate in the cluster although its etcd is running.

import { onNode } from '../../../core/manual-steps.ts';
import { votersOf } from '../../../etcd/model/cluster.ts';
import { quorumOf } from '../../../etcd/model/quorum-status.ts';
import { OTHER_COMMAND_FAILED } from '../../../facts/host/node-report.ts';
import { REFUSES_POD } from '../../../host/scripts/kubelet-refusal.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { afterRefusal, etcdCommands, runCommand } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import { endsOf, faultsOf } from '../../paths/faults.ts';
import type { PlacedMember } from '../../situation.ts';
import { type ClusterEvidence, type ExaminedNode, labelOf, nodeOfMember, silentLeader } from '../check.ts';
import { leadsOf } from '../clues/leads.ts';
import { withSuspects } from '../clues/suspects.ts';
import { whyUnreachable } from '../network/clients.ts';
import { cutFromLeader } from '../network/links.ts';
import { wrongPeerUrl } from '../peer-url.ts';
import { loadOn, REDUCE_LOAD, starvation } from '../service/load.ts';
import { MANY_FAILURES } from '../threats.ts';
import { isBeforeEtcd, restartCommand } from './process.ts';
import { ignoredLines, lossyNetwork, quotesAbout, quotesFrom } from './quotes.ts';

/** How long etcd may be unresponsive after a start before it counts as hanging. */
const STARTING_MS = 30_000;
/** How long a script may take to launch etcd. */
const SCRIPT_MS = 5000;

/** Explains why a member does not respond although no fault was found on its node. */
export function whySilent(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  const { name, report } = node;
  const { unit, clockMs } = report;
  const { cluster } = evidence;
  if (report.isShuttingDown)
    return [
      {
        kind: 'etcd-starting',
        text: `etcd on ${name} got a signal, and is shutting down`,
        hint: 'That takes some seconds',
      },
    ];
  if (isBeforeEtcd(node) && clockMs - unit.sinceMs >= SCRIPT_MS) return [stuckInScript(node, evidence)];
  const cause = wrongPeerUrl(member, node) ?? cutFromLeader(member, evidence);
  if (cause) return [cause];
  if (isCutOff(member, evidence) || whyUnreachable(member, evidence)) return [];
  const isStarting = clockMs - unit.sinceMs < STARTING_MS;
  // In a crash loop, etcd always seems to have just started.
  if (isStarting && isInCrashLoop(node, evidence)) return [crashes(node, evidence)];
  // After a start, etcd answers no requests until it has found a leader.
  if (!cluster.linearizable && (isStarting || unit.state !== 'active' || evidence.cannotAsk)) return [];
  // A pod does not report whether it is ready, but it can only be waiting while too few voters run.
  if (!cluster.linearizable && doTooFewRun(evidence) && !node.nextStart?.facts.isSuspended) return [];
  if (isStarting)
    return [{ kind: 'etcd-starting', text: `etcd on ${name} has just started`, hint: 'Wait until it answers' }];

  return [member.id === silentLeader(evidence)?.id ? busyLeader(member, evidence) : whyStuck(member, node, evidence)];
}

/** True if the check of the links reports a broken path to or from the member. No wait or restart would help it then. */
export const isCutOff = ({ node = '' }: PlacedMember, evidence: ClusterEvidence): boolean =>
  faultsOf('peer', evidence).some(({ path }) => endsOf(path, evidence).includes(node));

function stuckInScript(node: ExaminedNode, evidence: ClusterEvidence): Finding {
  const { site } = evidence;
  const finding: Finding = {
    kind: 'etcd-stalled',
    text: `the unit on ${node.name} runs ${node.report.host?.startScript}, which has not started etcd`,
    evidence: quotesFrom(node),
    hint: `Its log may show what it waits for: ${onNode(node, etcdCommands(site).log)}. Once that is removed: ${restartCommand(node, site)}`,
  };
  return withSuspects(finding, node, evidence);
}

const busyLeader = (member: PlacedMember, evidence: ClusterEvidence): Finding => ({
  kind: 'etcd-stalled',
  text: `etcd on ${labelOf(member)} leads the cluster, but does not answer its own clients in time`,
  evidence: loadOn(member, evidence),
  hint:
    starvation(member, evidence) ??
    `A guess is that it or its network is overloaded. ${REDUCE_LOAD}. If nothing is busy, restart it: ${runCommand(evidence.site, 'start-member', { node: member.node })}`,
});

function doTooFewRun(evidence: ClusterEvidence): boolean {
  const voters = votersOf(evidence.cluster.members);
  const running = voters.filter(voter => voter.status || nodeOfMember(evidence, voter)?.report?.unit.hasProcess);
  return running.length < quorumOf(voters.length);
}

/** Decides whether a restart can help a member that has had time to start and does not answer. */
function whyStuck(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): Finding {
  const { name, report } = node;
  const { site } = evidence;
  const starved = starvation(member, evidence);
  const lastLine = report.unit.state === 'activating' && report.complaints.length === 0 ? report.lastWords : undefined;
  const quotes = [
    ...(lastLine ? [`on ${name}, its start has not got past this line: ${lastLine}`] : []),
    ...quotesAbout(member, node, evidence),
    ...(starved ? loadOn(member, evidence) : []),
  ];
  const isSuspended = node.nextStart?.facts.isSuspended === true;
  const answersPeers = evidence.paths?.some(
    path => path.user === 'peer' && path.memberId === member.id && path.end === 'open',
  );
  const leads = leadsOf(node, evidence);
  const hasOwnCause = report.unit.state === 'activating' || (answersPeers && report.complaints.length > 0);
  if (!isSuspended && (hasOwnCause || starved || leads.some(({ place }) => place !== 'host'))) {
    const stalled: Finding = {
      kind: 'etcd-stalled',
      text: `etcd on ${name} runs, but does not take part in the cluster`,
      evidence: quotes,
      hint:
        starved ??
        (lastLine ? undefined : lossyNetwork(member, node, evidence)) ??
        `A restart alone is unlikely to help. Its log may show the cause: ${onNode(node, etcdCommands(site).log)}. Once that is removed: ${restartCommand(node, site)}`,
    };
    return withSuspects(stalled, node, evidence);
  }
  // Without a member list, suggest a direct restart: the start-member playbook restarts only a member that the others
  // list as unhealthy.
  const command = evidence.isPresumed ? restartCommand(node, site) : undefined;
  const text = `etcd on ${name} runs, but does not answer${isSuspended ? ': a signal has suspended its process' : ''}`;
  return { kind: 'etcd-hangs', text, evidence: quotes, command };
}

/**
 * True if etcd keeps failing although the cluster has a quorum. Without a quorum, repeated failures prove nothing,
 * because each start waits for the other members until it times out.
 */
export function isInCrashLoop({ report }: ExaminedNode, { cluster }: ClusterEvidence): boolean {
  return report.recentFailures > MANY_FAILURES && !report.hasRecovered && cluster.linearizable;
}

/** Reports a crash that no check explains, with log lines and differences from the other members as clues. */
export function crashes(node: ExaminedNode, evidence: ClusterEvidence): Finding {
  const { name, report } = node;
  const { site } = evidence;
  const { recentFailures, lastFailure, lastWords, unit } = report;
  const how = recentFailures > 1 ? 'keeps failing' : 'failed at its last start';
  // The next start may have begun during the examination, and its first lines explain nothing.
  const hasStartedAgain = unit.hasProcess || (report.failedMs === undefined && lastFailure !== undefined);
  const own = hasStartedAgain ? lastFailure : (lastWords ?? lastFailure);
  const words = unit.starterSays ?? own ?? 'its log does not show why';
  const lines = [...ignoredLines(node)];
  if (unit.lastExit !== undefined) lines.push(`the process on ${name} ended: ${unit.lastExit}`);
  // The supervisor's error may be a passing one, so it must not hide that of etcd.
  if (own !== undefined && own !== words && report.failedMs !== undefined) lines.push(`${name} logs: ${own}`);
  // If the last start did not get as far as etcd, its log is about an earlier one.
  if (words === own) lines.push(...quotesFrom(node, line => line !== words).slice(0, 2));
  const { bootUnit } = platformOf(site.cluster);
  const speaker = words.startsWith('containerd reports') ? 'containerd' : bootUnit;
  const log = unit.starterSays && speaker ? `journalctl -u ${speaker} -n 50` : etcdCommands(site).log;
  const start =
    unit.state === 'failed'
      ? [`systemd has given up, so once the cause is gone: ${runCommand(site, 'start-member', { node: name })}`]
      : [];
  const refusal = words.startsWith(REFUSES_POD) ? [afterRefusal(node)] : [];
  const hint = [
    ...failingCommand(node),
    ...unfitImage(node, words),
    ...refusal,
    `Its log has more: ${onNode(node, log)}`,
    ...start,
  ].join('. ');
  const text = `etcd on ${name} ${how}: ${words}`;
  return withSuspects({ kind: 'etcd-crashes', text, evidence: lines, hint }, node, evidence);
}

/** The runtime writes this error into the pod's log if the kernel cannot run the program. */
function unfitImage({ name, report }: ExaminedNode, words: string): readonly string[] {
  const image = report.traits.get('image');
  if (image === undefined || !/^exec \S+: /.test(words)) return [];
  return [
    `That program is in the image ${image}, so the copy on ${name} is damaged or made for another processor. Remove the image and its containers there, and pull or load it again`,
  ];
}

/** Names the other commands of the unit, if the start has failed outside etcd. */
function failingCommand({ report: { unit, traits } }: ExaminedNode): readonly string[] {
  const commands = [...traits].filter(([name]) => /^ExecStart(Pre|Post)$/.test(name)).map(pair => pair.join('='));
  if (commands.length === 0 || !(unit.isPreparing || unit.lastExit === OTHER_COMMAND_FAILED)) return [];
  return [`Its unit also runs ${commands.join(' and ')}, and a guess is that this fails instead of etcd`];
}
