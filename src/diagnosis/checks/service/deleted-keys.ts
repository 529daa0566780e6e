// Notices that a range of keys was deleted, which leaves the members healthy and in agreement.

import { formatCommand } from '../../../core/commands/next-command.ts';
import type { Finding } from '../../finding.ts';
import { timeOf } from '../../words.ts';
import type { ClusterEvidence } from '../check.ts';

/** The ranges must have held this many keys, and this share of all. */
const LEAST_KEYS = 10;
const LEAST_SHARE = 0.05;

/**
 * Reports that more keys are gone than single deletions and expired leases explain. Kubernetes never deletes a range,
 * so for its clusters that is a warning. Other applications may do it routinely.
 */
export function deletedKeys({ metrics, lastHealthy, apiServers = [], site }: ClusterEvidence): {
  readonly findings: readonly Finding[];
  readonly remarks?: readonly string[];
} {
  // A member that has copied the leader's data has not counted the deletions that it missed.
  const losses = [...(metrics?.values() ?? [])].flatMap(({ keyLoss, hasCopied }) =>
    keyLoss && !hasCopied ? [keyLoss] : [],
  );
  const loss = losses.find(
    ({ before, lost, deletions }) => lost - deletions >= Math.max(LEAST_KEYS, before * LEAST_SHARE),
  );
  if (!loss || !lastHealthy) return { findings: [] };
  const since = `since the last healthy check (${timeOf(lastHealthy.atMs)})`;
  const text = `a client has deleted a range of keys: ${since}, ${loss.lost} of ${loss.before} keys are gone`;
  if (apiServers.length === 0) {
    const restore = formatCommand({ playbook: 'restore-keys', inputs: { prefix: 'PREFIX' } }, site);
    return { findings: [], remarks: [`${text}. If that was a mistake, put them back from a snapshot: ${restore}`] };
  }
  const evidence = [
    'Kubernetes deletes only single keys, so this was probably `etcdctl del` with --prefix or --from-key',
  ];
  return { findings: [{ kind: 'keys-deleted', text, evidence }] };
}
