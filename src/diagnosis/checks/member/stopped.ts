// Explains why the etcd of a member does not run, although its data are there.

import type { Finding } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import type { ClusterEvidence, ExaminedNode } from '../check.ts';
import { labelOf } from '../check.ts';
import { differencesOf } from '../clues/differences.ts';
import type { Lead } from '../clues/leads.ts';
import { leadsInMember } from '../clues/leads.ts';
import { isRepairedSince } from '../obstacles.ts';
import { MANY_FAILURES } from '../threats.ts';
import { obstaclesToStart } from './next-start.ts';
import { restartCommand } from './process.ts';
import { isInCrashLoop } from './running.ts';

export function isStopped(node: ExaminedNode, evidence: ClusterEvidence): boolean {
  const { state, hasProcess } = node.report.unit;
  // A leader that BCM is stopping permanently keeps running for a few seconds while it tries to hand over leadership.
  const isEnding = node.role === null && state === 'deactivating';
  // A unit in a crash loop has a process from time to time, but should still count as stopped.
  const isDoomed = state === 'activating' && (node.damage !== undefined || obstaclesToStart(node, evidence).length > 0);
  return !hasProcess || isEnding || isDoomed;
}

/** True if the last start has failed, and nothing suggests that the next one would succeed. */
export function hasFailed(node: ExaminedNode, evidence: ClusterEvidence): boolean {
  const { report } = node;
  const { lastExit, state, isPreparing, starterSays } = report.unit;
  if (starterSays !== undefined) return true;
  if (report.data.wasTurnedAway) return false;
  if ((lastExit === 'signal 9' && report.recentFailures < MANY_FAILURES) || isRepairedSince(report)) return false;
  // When systemd ends etcd, as after a timeout, the exit looks like that of a deliberate stop.
  if (report.failedMs !== undefined && isInCrashLoop(node, evidence)) return true;
  // While systemd runs the commands before etcd again, the unit does not show how the last attempt ended.
  if (isPreparing && report.recentFailures > 0 && !report.hasRecovered) return true;
  // If the start failed during the examination, only the log shows it.
  return lastExit === undefined ? report.failedMs !== undefined && state === 'activating' : !CLEAN_EXITS.has(lastExit);
}

export function plainStop(node: ExaminedNode, evidence: ClusterEvidence): Finding {
  const { lastExit, state } = node.report.unit;
  const details = state === 'inactive' ? whyNotRestarted(node) : differencesOf(node, evidence);
  return {
    ...stopped([node.name], lastExit),
    evidence: details,
    shared: stopped,
    command: directStart(node, evidence),
  };
}

/** If the platform is trying to start etcd and logs no error, a difference from the other members is the only clue. */
const leadsOfLaunch = (node: ExaminedNode, evidence: ClusterEvidence): readonly Lead[] =>
  node.report.unit.state === 'activating' ? leadsInMember(node, evidence) : [];

const isOverdue = ({ report }: ExaminedNode): boolean => report.clockMs - report.changedMs > LAUNCH_MS;

export function doesNotComeUp(node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  if (!isOverdue(node) || leadsOfLaunch(node, evidence).length === 0) return undefined;
  const text = `etcd on ${node.name} does not come up, although it is set to run`;
  return { kind: 'etcd-crashes', text, suspects: 'member' };
}

export function justEnded(member: PlacedMember, { paths }: ClusterEvidence): Finding | undefined {
  if (!paths?.some(({ memberId, hasEnded }) => hasEnded && memberId === member.id)) return undefined;
  return {
    kind: 'etcd-starting',
    text: `etcd on ${labelOf(member)} ended while it was being examined`,
    note: 'The next check can read its last words',
    isLast: true,
  };
}

export function notRunning({ name }: ExaminedNode): Finding {
  const shared = (nodes: readonly string[]) => ({
    text: `etcd does not run on ${nodes.join(', ')}`,
    note: 'Check the program that starts it there',
  });
  return { kind: 'etcd-crashes', ...shared([name]), shared };
}

/**
 * The guard refuses to start an etcd whose data directory only a script knows, because that looks like a new cluster.
 * While the others have a quorum and the member's data are in the usual place, the user may start it directly.
 */
function directStart(node: ExaminedNode, { cluster, site }: ClusterEvidence): string | undefined {
  const { host, settings, data } = node.report;
  const isHidden = host?.startScript !== undefined && !settings.has('data-dir');
  return isHidden && cluster.linearizable && data.owner?.clusterId === cluster.id
    ? restartCommand(node, site)
    : undefined;
}

/** The platform is about to try the new settings by itself, and a run would only wait for the same start. */
export function pendingLaunchFinding(node: ExaminedNode, evidence: ClusterEvidence): Finding | undefined {
  if (isOverdue(node) || !leadsOfLaunch(node, evidence).some(({ isRecent }) => isRecent)) return undefined;
  return {
    kind: 'etcd-starting',
    text: `etcd on ${node.name} has not started yet with its changed settings`,
    evidence: differencesOf(node, evidence),
    note: 'That can take a minute. Then quorate status shows whether they work',
  };
}

/** The signals that systemd counts as a clean end, besides SIGTERM, with which it stops a unit itself. */
const CLEAN_SIGNALS: ReadonlyMap<string, string> = new Map([
  ['signal 1', 'SIGHUP'],
  ['signal 2', 'SIGINT'],
  ['signal 13', 'SIGPIPE'],
]);

const CLEAN_EXITS: ReadonlySet<string> = new Set(['exit status 0', 'signal 15', ...CLEAN_SIGNALS.keys()]);

function whyNotRestarted({ name, report }: ExaminedNode): readonly string[] | undefined {
  const signal = CLEAN_SIGNALS.get(report.unit.lastExit ?? '');
  if (signal !== undefined && report.traits.get('Restart') !== 'always')
    return [`${signal} ended etcd on ${name}. After that signal, systemd starts it again only with Restart=always`];
  const ties = [...report.traits].filter(([trait, units]) => STOPS_WITH.includes(trait) && units.includes('.service'));
  if (ties.length === 0) return undefined;
  return [
    `because of ${ties.map(tie => tie.join('=')).join(' and ')}, systemd on ${name} stops etcd with that unit, and does not start it with that again; Wants= has no such effect`,
  ];
}

const STOPS_WITH: readonly string[] = ['Requires', 'BindsTo', 'PartOf'];

/**
 * How long a platform may take to launch etcd after its files have changed. The kubelet first waits for more than half a
 * minute for the API server on its node, which needs that etcd.
 */
export const LAUNCH_MS = 60_000;

const stopped = (nodes: readonly string[], lastExit?: string): Finding => ({
  kind: 'etcd-stopped',
  text: `etcd on ${nodes.join(', ')} is stopped${lastExit ? ` (${lastExit})` : ''}; its data are there, and no obstacle to a start was found`,
});
