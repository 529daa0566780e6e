// Explains why the etcd of a member does not run, although its data are there.

import { manualSteps } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { ClusterEvidence, ExaminedNode } from '../check.ts';
import { differencesOf } from '../clues/differences.ts';
import { leadsInMember } from '../clues/leads.ts';
import { withSuspects } from '../clues/suspects.ts';
import { hasAddressBack, isRepairedSince } from '../obstacles.ts';
import { endedEarly, MANY_FAILURES } from '../threats.ts';
import { restartCommand } from './process.ts';
import { crashes, isInCrashLoop } from './running.ts';

export function whyStopped(
  node: ExaminedNode,
  obstacles: readonly Finding[],
  evidence: ClusterEvidence,
): readonly Finding[] {
  const { name, report, role } = node;
  const { masked, lastExit } = report.unit;
  // When systemd ends etcd, as after a timeout, the exit looks like that of a deliberate stop.
  const keepsBeingEnded = report.failedMs !== undefined && isInCrashLoop(node, evidence);
  // While systemd runs the commands before etcd again, the unit does not show how the last attempt ended.
  const isTryingAgain = report.unit.isPreparing === true && report.recentFailures > 0 && !report.hasRecovered;
  // If the start failed during the examination, only the log shows it.
  const hasBadExit =
    lastExit === undefined
      ? report.failedMs !== undefined && report.unit.state === 'activating'
      : !isCleanExit(lastExit);
  const hasFailed = keepsBeingEnded || isTryingAgain || hasBadExit;
  const wasKilledOnce = lastExit === 'signal 9' && report.recentFailures < MANY_FAILURES;
  const stillFails = (hasFailed && !wasKilledOnce && !isRepairedSince(report)) || report.unit.starterSays !== undefined;
  const isUnexplained = obstacles.length === 0 && stillFails;
  const ended = obstacles.length === 0 ? endedEarly('etcd-crashes', node, evidence) : [];
  const causes = isUnexplained && !masked ? [crashes(node, evidence)] : ended;
  const implied = obstacles.length + causes.length > 0 && { isImplied: true as const };
  if (role === null && !evidence.cluster.linearizable) return [...causes, { ...outside(name, evidence), ...implied }];
  if (masked && obstacles.some(({ kind }) => kind === 'unit-missing')) return [];
  if (masked)
    return [
      {
        kind: 'unit-masked',
        text: `etcd on ${name} is stopped and can't be started, because its unit is masked; its data are there`,
      },
    ];
  const stop = { ...stopped([name], lastExit), shared: stopped, command: directStart(node, evidence) };
  if (implied) return [...causes, { ...stop, ...implied }];
  if (report.unit.state === 'inactive') return [{ ...stop, evidence: whyNotRestarted(node) }];
  // If the platform is trying to start etcd and logs no error, a difference from the other members is the only clue.
  const leads = report.unit.state === 'activating' ? leadsInMember(node, evidence) : [];
  const isOverdue = report.clockMs - report.changedMs > LAUNCH_MS;
  if (!isOverdue && leads.some(({ isRecent }) => isRecent)) return [launching(node, evidence)];
  if (!isOverdue || leads.length === 0)
    return [{ ...stop, evidence: [...lateAddress(node), ...differencesOf(node, evidence)] }];
  const text = `etcd on ${name} does not come up, although it is set to run`;
  return [withSuspects({ kind: 'etcd-crashes', text }, node, evidence), { ...stop, isImplied: true }];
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
const launching = (node: ExaminedNode, evidence: ClusterEvidence): Finding => ({
  kind: 'etcd-starting',
  text: `etcd on ${node.name} has not started yet with its changed settings`,
  evidence: differencesOf(node, evidence),
  hint: 'That can take a minute. Then quorate status shows whether they work',
});

/** The signals that systemd counts as a clean end, besides SIGTERM, with which it stops a unit itself. */
const CLEAN_SIGNALS: ReadonlyMap<string, string> = new Map([
  ['signal 1', 'SIGHUP'],
  ['signal 2', 'SIGINT'],
  ['signal 13', 'SIGPIPE'],
]);

const isCleanExit = (exit: string): boolean => ['exit status 0', 'signal 15'].includes(exit) || CLEAN_SIGNALS.has(exit);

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

function lateAddress({ name, report }: ExaminedNode): readonly string[] {
  if (!hasAddressBack(report)) return [];
  return [
    `etcd on ${name} failed because the node lacked its address, which it has now; at boot, the unit should wait for network-online.target`,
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

const outside = (node: string, { site }: ClusterEvidence): Finding => ({
  kind: 'overlay-emptied',
  text: `etcd is stopped on ${node}, because ${manualSteps(site).notConfigured} there`,
});
