import { isProcedure, refusalOf } from '../../etcd/model/preconditions/procedures.ts';
import type { StartingState } from '../../etcd/model/preconditions/situation.ts';
import { assessChange } from '../../etcd/model/quorum-impact.ts';
import { USUAL_PLATFORM, whyUnsupported } from '../../platforms/registry.ts';
import type { ClusterEvidence } from '../checks/check.ts';
import { describeUnread } from '../facts.ts';
import { effectOf, nodesOf } from '../finding.ts';
import type { ClusterFact, HostFact } from '../situation.ts';
import type { Proposal } from './remedy.ts';
import { memberOf, type PlanState } from './state.ts';

/** Explains why the playbook or the guard would refuse a step in the given state, or why the step would do harm. */
export function whyRefused(proposal: Proposal, state: PlanState, evidence: ClusterEvidence): string | undefined {
  return (
    byMissingFacts(proposal, evidence) ??
    byPlaybook(proposal, state, evidence) ??
    byGuard(proposal, state) ??
    byRestart(proposal, state)
  );
}

const GIVING_UP = ['remove-member', 'replace-failed-member', 'cancel-add', 'restore-cluster'];

/** Any of these facts could show that a member or its data need not be given up. */
const DECISIVE: readonly (ClusterFact | HostFact)[] = [
  ...(['cluster', 'storedCluster', 'strangers', 'undecided', 'lastHosts', 'hashes', 'dispute', 'metrics'] as const),
  ...(['sightings', 'settledMs', 'loss', 'identity', 'backups', 'survivorSnapshots', 'unfinishedRun', 'lock'] as const),
  ...(['machine', 'settings', 'unit', 'data', 'role', 'status', 'revision', 'database', 'clockOffsetMs'] as const),
  ...(['isSlow', 'loginProblem', 'deviceStatus', 'silentHosts', 'stoppedForBackup', 'spares', 'cannotAsk'] as const),
];

function byMissingFacts({ run, checkedAs }: Proposal, evidence: ClusterEvidence): string | undefined {
  if (!GIVING_UP.includes((run ?? checkedAs)?.playbook ?? '')) return undefined;
  return describeUnread(DECISIVE, evidence);
}

/** Returns the reason why the playbook would refuse the step, using the playbook's own preconditions. */
function byPlaybook(proposal: Proposal, state: PlanState, evidence: ClusterEvidence): string | undefined {
  const run = proposal.run ?? proposal.checkedAs;
  if (!run || !isProcedure(run.playbook)) return undefined;
  const unsupported = whyUnsupported(run.playbook, evidence.site.cluster?.platform ?? USUAL_PLATFORM);
  if (unsupported !== undefined) return unsupported;
  const text = (name: string): string => String(run.inputs?.[name] || '');
  const inputs = {
    node: text('node'),
    id: text('id'),
    replacement: text('replacement'),
    to: text('to'),
    nodes: (text('nodes') || text('node')).split(',').filter(Boolean),
    despite_data: run.inputs?.despite_data === true,
  };
  return refusalOf(run.playbook, inputs, situationIn(state, evidence))?.reason;
}

/**
 * Builds the state against which preconditions are checked. Without a description from the platform, its configuration
 * is assumed to match the current members.
 */
function situationIn(
  { cluster, spares }: PlanState,
  { description, nodes, hashes, overlay = '' }: ClusterEvidence,
): StartingState {
  const members = cluster.members.map(member => {
    const planned = member.peerUrls.length === 0 ? description?.peer_urls[member.node ?? ''] : undefined;
    // A refusal may name a member, and a name that the member chose itself must never appear in a hint.
    const name = member.name && (member.node ?? member.id);
    return { ...member, name, peerUrls: planned === undefined ? member.peerUrls : [planned] };
  });
  const placed = nodesOf(members);
  const urls = members.flatMap(({ node, peerUrls: [url] }) =>
    node === undefined || url === undefined ? [] : [[node, url]],
  );
  const bound = nodes.filter(({ role }) => role && role.from !== 'overlay').map(({ name }) => name);
  return {
    ...cluster,
    members,
    hashes,
    site: {
      overlay,
      peer_urls: description?.peer_urls ?? Object.fromEntries(urls),
      nodes: placed,
      configured_nodes: placed,
      joining_nodes: [],
      free_nodes: spares,
      taken_nodes: description?.taken_nodes ?? [],
      bound_nodes: description?.bound_nodes ?? bound,
    },
  };
}

function byGuard({ change, run }: Proposal, { cluster }: PlanState): string | undefined {
  if (!change) return undefined;
  // Every shipped playbook takes a snapshot first.
  const { kind, reason } = assessChange(cluster.members, change, { snapshotFresh: true });
  if (!cluster.linearizable) return 'there is no quorum';
  if (kind === 'refused') return `the guard would refuse it (${reason})`;
  const touchesHealthy = cluster.members.some(
    ({ id, health }) => 'ids' in change && change.ids.includes(id) && health === 'healthy',
  );
  const alarms = cluster.alarms.filter(
    alarm => change.kind === 'add-learner' || (touchesHealthy && alarm.kind !== 'NOSPACE'),
  );
  return alarms.length > 0 && !run?.allow?.includes('alarm') ? `the alarm ${alarms[0]?.kind} is active` : undefined;
}

/**
 * Refuses a step that restarts the voters if a running member would not start again. That member must be repaired
 * first.
 */
function byRestart({ restartsVoters, cures }: Proposal, state: PlanState): string | undefined {
  const threats = state.open.filter(finding => effectOf(finding) !== undefined || finding.kind === 'data-deleted');
  const threat = threats.find(finding => !cures.includes(finding) && memberOf(state, finding)?.health === 'healthy');
  return restartsVoters && threat ? `it restarts the voters, but ${threat.text}` : undefined;
}
