import { votersOf } from '../../etcd/model/cluster.ts';
import { RECENT_MS } from '../../facts/host/log/node-log.ts';
import { platformOf } from '../../platforms/registry.ts';
import { seeLog } from '../commands.ts';
import type { Finding } from '../finding.ts';
import { timeOf } from '../words.ts';
import type { ClusterEvidence, ExaminedNode } from './check.ts';
import { suspectsOf } from './clues/leads.ts';

/**
 * This many failures in ten minutes indicate a real problem. A new member fails up to three times before BCM has issued
 * its certificate.
 */
export const MANY_FAILURES = 3;
/** A member that has run for this long since its failures has probably been put right. */
const STEADY_MS = 60_000;

export function bootstrapsAlone(node: ExaminedNode, { site, cluster }: ClusterEvidence): Finding | undefined {
  const { name, report, nextStart } = node;
  if (report.foundsAlone === undefined || nextStart?.obstacles.length) return undefined;
  // kubeadm writes a single-member --initial-cluster at every upgrade, so the warning would be permanent there.
  // Instead, the guard refuses an unsafe start.
  const { local_api_servers, writes_settings } = platformOf(site.cluster).traits;
  if (local_api_servers || votersOf(cluster.members).length < 2) return undefined;
  return {
    kind: 'founds-alone',
    text: `if etcd on ${name} ever starts without its data, it bootstraps a cluster of its own, because its --initial-cluster names no other member`,
    note: writes_settings
      ? 'The platform lists the nodes that have the role of etcd, so this ends when the other voters have it'
      : `Set --initial-cluster-state to existing in ${report.foundsAlone} on ${name}. That needs no restart`,
  };
}

/**
 * Reports a member that may fail again. Failed starts no longer matter once a start has succeeded, so only the failures
 * of a serving process count. One is enough if its error refers to a difference that the member still has.
 */
export function instabilityFinding(node: ExaminedNode, evidence: ClusterEvidence): readonly Finding[] {
  const { recentInterruptions, recentFailures, lastFailure = 'its log does not show why', clockMs, unit } = node.report;
  const isFlapping = recentInterruptions >= MANY_FAILURES && clockMs - unit.sinceMs < STEADY_MS;
  const hasLastingCause = recentInterruptions > 0 && suspectsOf(node, evidence).some(one => one.mention !== 'none');
  if (!isFlapping && !hasLastingCause) return [];
  const purpose = hasLastingCause
    ? undefined
    : 'This warning ends when it has run for a minute. Otherwise, find out what terminates it';
  const text = `etcd on ${node.name} runs, but failed ${recentFailures === 1 ? 'once' : `${recentFailures} times`} in the last ten minutes: ${lastFailure}`;
  return [{ kind: 'etcd-unsteady', text, choices: [seeLog(node, evidence.site, purpose)], suspects: 'member' }];
}

export function pastFailures({ name, report }: ExaminedNode): readonly string[] {
  if (report.recentFailures <= MANY_FAILURES) return [];
  const end = timeOf((report.lastFailureMs ?? report.unit.sinceMs) + RECENT_MS + 60_000);
  return [
    `etcd on ${name} failed ${report.recentFailures} times before its last start; this note will be gone by ${end}`,
  ];
}
