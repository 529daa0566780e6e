// Explains why a member does not participate in the cluster although its etcd is running.

import { joinAdvice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { onNode } from '../../../core/manual-steps.ts';
import { isStarting } from '../../../core/platform/starting.ts';
import { votersOf } from '../../../etcd/model/cluster.ts';
import { quorumOf } from '../../../etcd/model/quorum-status.ts';
import { OTHER_COMMAND_FAILED } from '../../../facts/host/node-report.ts';
import { REFUSES_POD } from '../../../host/scripts/kubelet-refusal.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { afterRefusal, etcdCommands, seeLog } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import { answersOtherClients, type ClusterEvidence, type ExaminedNode, labelOf, nodeOfMember } from '../check.ts';
import { leadsOf } from '../clues/leads.ts';
import { loadOn, REDUCE_LOAD, starvation } from '../service/load.ts';
import { MANY_FAILURES } from '../threats.ts';
import { isBeforeEtcd, restartCommand } from './process.ts';
import { ignoredLines, lossyNetwork, quotesAbout, quotesFrom } from './quotes.ts';

/** This much time can lie between the request to a member and the examination of its host. */
const JUST_READY_MS = 30_000;
/** How long a script may take to launch etcd. */
const SCRIPT_MS = 5000;

export function shuttingDown({ name, report }: ExaminedNode): Finding | undefined {
  if (!report.isShuttingDown) return undefined;
  const text = `etcd on ${name} got a signal, and is shutting down`;
  return { kind: 'etcd-starting', text, note: 'That takes some seconds' };
}

/** True if the member is starting, or has finished its start so recently that it may have been asked before that. */
export function isComingUp({ report: { clockMs, unit, isBeforeReady }, nextStart }: ExaminedNode): boolean {
  const start = { ageMs: clockMs - unit.sinceMs, isReady: unit.state !== 'activating' && !isBeforeReady };
  return start.ageMs < JUST_READY_MS || (isStarting(start) && !nextStart?.facts.isSuspended);
}

export function stillStarting({ name, report }: ExaminedNode): Finding {
  const ageMs = report.clockMs - report.unit.sinceMs;
  const state = ageMs < JUST_READY_MS ? 'has just started' : `has been starting for ${Math.round(ageMs / 1000)} s`;
  const note = 'Wait until it answers. With a large database, that can take minutes';
  return { kind: 'etcd-starting', text: `etcd on ${name} ${state}`, note };
}

/** True if the member may only be waiting for the others. After a start, etcd answers nobody until it has a leader. */
export function awaitsQuorum(node: ExaminedNode, evidence: ClusterEvidence): boolean {
  if (evidence.cluster.linearizable) return false;
  if (isComingUp(node) || node.report.unit.state !== 'active' || evidence.cannotAsk) return true;
  // A pod does not report whether it is ready, but it can only be waiting while too few voters run.
  return doTooFewRun(evidence) && !node.nextStart?.facts.isSuspended;
}

export function stuckInScript(node: ExaminedNode, { site }: ClusterEvidence): Finding | undefined {
  const { clockMs, unit, host } = node.report;
  if (!isBeforeEtcd(node) || clockMs - unit.sinceMs < SCRIPT_MS) return undefined;
  return {
    kind: 'etcd-stalled',
    text: `the unit on ${node.name} runs ${host?.startScript}, which has not started etcd`,
    evidence: quotesFrom(node),
    choices: [
      seeLog(node, site, 'Its log may show what it waits for'),
      offer('Once that is removed', restartCommand(node, site)),
    ],
    suspects: 'member',
  };
}

export function busyLeader(member: PlacedMember, evidence: ClusterEvidence): Finding {
  const starved = starvation(member, evidence);
  const restart = offer('If nothing is busy, restart it', { playbook: 'start-member', inputs: { node: member.node } });
  return {
    kind: 'etcd-stalled',
    text: `etcd on ${labelOf(member)} leads the cluster, but does not answer its own clients in time`,
    evidence: loadOn(member, evidence),
    guess: starved ? undefined : 'it or its network is overloaded',
    ...(starved ?? joinAdvice(REDUCE_LOAD, { choices: [restart] })),
  };
}

function doTooFewRun(evidence: ClusterEvidence): boolean {
  const voters = votersOf(evidence.cluster.members);
  const running = voters.filter(voter => voter.status || nodeOfMember(evidence, voter)?.report?.unit.hasProcess);
  return running.length < quorumOf(voters.length);
}

/** Decides whether a restart can help a member that has had time to start and does not answer. */
export function whyStuck(member: PlacedMember, node: ExaminedNode, evidence: ClusterEvidence): Finding {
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
    return {
      kind: 'etcd-stalled',
      text: `etcd on ${name} runs, but does not take part in the cluster`,
      evidence: quotes,
      guess: starved || lastLine ? undefined : lossyNetwork(member, node, evidence),
      suspects: starved ? undefined : 'member',
      ...(starved ?? {
        note: 'A restart alone is unlikely to help',
        choices: [
          seeLog(node, site, 'Its log may show the cause'),
          offer('Once that is removed', restartCommand(node, site)),
        ],
      }),
    };
  }
  if (!isSuspended && answersOtherClients(member, evidence)) {
    return {
      kind: 'etcd-stalled',
      text: `etcd on ${name} answers at its client URL, but etcdctl has got no status from it`,
      evidence: quotes,
      note: 'Check again',
      choices: [seeLog(node, site, 'If that stays so, its log may show why')],
    };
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
  const choices = [offer('Its log has more', onNode(node, log))];
  if (unit.state === 'failed')
    choices.push(
      offer('systemd has given up, so once the cause is gone', { playbook: 'start-member', inputs: { node: name } }),
    );
  const advice = joinAdvice(words.startsWith(REFUSES_POD) ? afterRefusal(node) : undefined, { choices });
  const text = `etcd on ${name} ${how}: ${words}`;
  return { kind: 'etcd-crashes', text, evidence: lines, ...advice, guess: failingCommand(node), suspects: 'member' };
}

/** Names the other commands of the unit, if the start has failed outside etcd. */
function failingCommand({ report: { unit, traits } }: ExaminedNode): string | undefined {
  const commands = [...traits].filter(([name]) => /^ExecStart(Pre|Post)$/.test(name)).map(pair => pair.join('='));
  if (commands.length === 0 || !(unit.isPreparing || unit.lastExit === OTHER_COMMAND_FAILED)) return undefined;
  return `${commands.join(' or ')} in its unit fails instead of etcd`;
}
