import { votersOf } from '../../etcd/model/cluster.ts';
import { RECENT_MS } from '../../facts/host/log/node-log.ts';
import { platformOf } from '../../platforms/registry.ts';
import { etcdCommands, manualSteps, onNode } from '../commands.ts';
import { effectOf, type Finding, type FindingKind } from '../finding.ts';
import type { NodeState, PlacedMember } from '../situation.ts';
import { ageOf, timeOf } from '../words.ts';
import { certificateObstacles } from './certificates.ts';
import { type ClusterEvidence, type ExaminedNode, isExamined } from './check.ts';
import { suspectsOf } from './clues/leads.ts';
import { withSuspects } from './clues/suspects.ts';
import { outOfFiles, outsidePod, outsideUnit, pendingRestart } from './member/process.ts';
import { obstaclesOn } from './obstacles.ts';
import { wrongPeerUrl } from './peer-url.ts';

/**
 * This many failures in ten minutes indicate a real problem. A new member fails up to three times before BCM has issued
 * its certificate.
 */
export const MANY_FAILURES = 3;
/** A member that has run for this long since its failures has probably been put right. */
const STEADY_MS = 60_000;

/** Returns the problems that could make a currently healthy member fail, or keep it from coming back after a reboot. */
export function threats(
  member: PlacedMember,
  node: NodeState | undefined,
  evidence: ClusterEvidence,
): readonly Finding[] {
  if (!isExamined(node)) return [];
  const { name, role, report } = node;
  const { unit } = report;
  const found = [
    ...obstaclesOn(node, manualSteps(evidence.site, evidence.overlay)),
    ...certificateObstacles(node, evidence),
    wrongPeerUrl(member, node),
    pendingRestart(member, node, evidence),
    outOfFiles(node),
    outsideUnit(node),
    outsidePod(node),
  ].filter(one => one !== undefined);
  if (unit.masked)
    found.push({
      kind: 'unit-masked',
      text: `etcd on ${name} runs, but its unit is masked: once it stops, it can't be started again`,
    });
  if (!found.some(effectOf))
    found.push(
      ...unsteadiness(node, evidence),
      ...unfinishedStart(node, evidence),
      ...regularRestarts(node),
      ...endedEarly('etcd-unsteady', node, evidence),
    );
  // kubeadm writes a single-member --initial-cluster at every upgrade, so the warning would be permanent there.
  // Instead, the guard refuses an unsafe start.
  const isUsual = platformOf(evidence.site.cluster).traits.local_api_servers;
  const canStart = !node.nextStart?.obstacles.length;
  if (report.foundsAlone !== undefined && canStart && !isUsual && votersOf(evidence.cluster.members).length > 1)
    found.push({
      kind: 'founds-alone',
      text: `if etcd on ${name} ever starts without its data, it bootstraps a cluster of its own, because its --initial-cluster names no other member`,
      hint: `Set --initial-cluster-state to existing in ${report.foundsAlone} on ${name}. That needs no restart`,
    });
  if (role === null)
    found.push({
      kind: 'outside-overlay',
      text: `${manualSteps(evidence.site).notConfigured} on ${name}, so it won't start after a reboot`,
    });
  return found;
}

/**
 * Reports a member that may fail again. Failed starts no longer matter once a start has succeeded, so only the failures
 * of a serving process count. One is enough if its error refers to a difference that the member still has.
 */
function unsteadiness(node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  const { recentInterruptions, recentFailures, lastFailure = 'its log does not show why', clockMs, unit } = node.report;
  const isFlapping = recentInterruptions >= MANY_FAILURES && clockMs - unit.sinceMs < STEADY_MS;
  const hasLastingCause = recentInterruptions > 0 && suspectsOf(node, evidence).some(one => one.mention !== 'none');
  if (!isFlapping && !hasLastingCause) return [];
  const log = onNode(node, etcdCommands(evidence.site).log);
  const finding: Finding = {
    kind: 'etcd-unsteady',
    text: `etcd on ${node.name} runs, but failed ${recentFailures === 1 ? 'once' : `${recentFailures} times`} in the last ten minutes: ${lastFailure}`,
    hint: hasLastingCause
      ? `Its log has more: ${log}`
      : `This warning ends when it has run for a minute. Otherwise, find out what terminates it: ${log}`,
  };
  return [withSuspects(finding, node, evidence)];
}

/** A command that only waits for etcd needs no longer than this, once the member serves. */
const FINISHING_MS = 15_000;

function unfinishedStart(node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  const { unit, clockMs } = node.report;
  if (!unit.isFinishing || clockMs - unit.sinceMs < FINISHING_MS) return [];
  const finding: Finding = {
    kind: 'etcd-unsteady',
    text: `etcd on ${node.name} serves, but its unit has not finished starting, and systemd ends it if that times out`,
    hint: `Its ExecStartPost still runs. Once that is corrected, the next start settles it. Its log has more: ${onNode(node, etcdCommands(evidence.site).log)}`,
  };
  return [withSuspects(finding, node, evidence)];
}

/** A site may restart its members on purpose, but not this often. */
function regularRestarts(node: ExaminedNode): readonly Finding[] {
  const { restartPeriodMs } = node.report;
  if (restartPeriodMs === undefined || restartPeriodMs > RECENT_MS) return [];
  const search = onNode(node, 'journalctl --since=-15min | grep -B 8 "Stopping etcd" | tail -n 20');
  return [
    {
      kind: 'etcd-unsteady',
      text: `something restarts etcd on ${node.name} every ${ageOf(restartPeriodMs)}`,
      hint: `A guess is a timer, a cron job or a watchdog. To see what ran just before: ${search}. This warning ends once the restarts do`,
    },
  ];
}

/** Reports a container that the kubelet seems to have ended. */
export function endedEarly(kind: FindingKind, node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  const { unit, traits } = node.report;
  if (unit.endedAfterMs === undefined || unit.endedAfterMs < soonestKillMs(traits)) return [];
  const probes = [...traits].filter(([trait]) =>
    /^(liveness|startup)Probe\.(exec|httpGet|tcpSocket|grpc|timeout)/.test(trait),
  );
  const finding: Finding = {
    kind,
    text: `the container of etcd on ${node.name} was ended after ${ageOf(unit.endedAfterMs)}, although its manifest did not change`,
    evidence: [`on ${node.name}: ${probes.map(probe => probe.join('=')).join(', ') || 'the pod has no probe'}`],
    hint: 'A guess is that its livenessProbe or startupProbe fails, which the events in `kubectl describe pod` would confirm. If somebody stopped it, this ends once it has run twice as long, and in ten minutes at most',
  };
  return [withSuspects(finding, node, evidence)];
}

/** Returns how long the kubelet lets a container run at least, even if its probes fail from the start. */
function soonestKillMs(traits: ReadonlyMap<string, string>): number {
  const probes = ['livenessProbe', 'startupProbe'].filter(probe =>
    [...traits.keys()].some(key => key.startsWith(probe)),
  );
  const seconds = probes.map(probe => {
    const field = (name: string, usual: number): number => Number(traits.get(`${probe}.${name}`)) || usual;
    return field('initialDelaySeconds', 0) + (field('failureThreshold', 3) - 1) * field('periodSeconds', 10);
  });
  return seconds.length > 0 ? Math.min(...seconds) * 1000 : 0;
}

export function pastFailures({ name, report }: ExaminedNode): readonly string[] {
  if (report.recentFailures <= MANY_FAILURES) return [];
  const end = timeOf((report.lastFailureMs ?? report.unit.sinceMs) + RECENT_MS + 60_000);
  return [
    `etcd on ${name} failed ${report.recentFailures} times before its last start; this note will be gone by ${end}`,
  ];
}
