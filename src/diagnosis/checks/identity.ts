// A cluster that has lost everything comes back empty, often with the same IDs, and looks healthy. Only the age of its
// data and the records of its past show the loss.

import { offer } from '../../core/commands/choice.ts';
import type { RecordedLoss } from '../../core/survey/cluster-memory.ts';
import { IDENTITY_KEY } from '../../etcd/client/survey/identity.ts';
import { revisionOf, votersOf } from '../../etcd/model/cluster.ts';
import { quorumOf } from '../../etcd/model/quorum-status.ts';
import { EMPTY_REVISION } from '../../etcd/model/survey/clusters.ts';
import { describeOlderData } from '../../facts/older-data.ts';
import { ACCEPT } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { EarlierObservation } from '../situation.ts';
import { timeOf } from '../words.ts';
import { type Check, type ClusterEvidence, examinedMembers, WITHOUT_QUORUM } from './check.ts';
import { isSplitOpen } from './split/histories.ts';
import { refoundingIn } from './started-empty.ts';

export const checkIdentity: Check = ({ cluster, nodes, sightings = [], olderData }) => {
  const proof = `the same cluster as before; its revision, ${revisionOf(cluster)}, has not gone back`;
  if (!cluster.linearizable) return { gaps: [WITHOUT_QUORUM], proof };
  const gaps = sightings.length === 0 ? ['this cluster has no earlier record to compare with'] : [];
  if (olderData?.unsearched)
    gaps.push(`the search for older data has left out ${olderData.unsearched} of the other nodes and copies`);
  for (const { name, peersWithoutData: peers } of nodes)
    if (peers && 'why' in peers)
      gaps.push(`the data on ${name} could not be compared with the cluster's: ${peers.why}`);
  return { gaps, proof };
};

export function resetCluster(evidence: ClusterEvidence): Finding | undefined {
  const loss = lossOf(evidence);
  if (!loss) return undefined;
  const caches = evidence.apiServers?.length
    ? ', restart every API server that ran before it, because its cache still has the newer objects, and then'
    : '';
  const choices = [offer(`If this is as intended, such as after a restore by hand${caches}`, ACCEPT)];
  return {
    kind: 'cluster-reset',
    text: loss.text,
    choices,
    evidence: evidence.olderData?.found.map(describeOlderData),
  };
}

/** Returns the data loss that the current evidence shows, or else a recorded loss that has not been repaired. */
export function lossOf(evidence: ClusterEvidence): RecordedLoss | undefined {
  const { loss: recorded, nowMs } = evidence;
  if (isSplitOpen(evidence)) return recorded;
  const found = refoundingLoss(evidence) ?? (evidence.cluster.linearizable ? lossBySightings(evidence) : undefined);
  if (found) return { ...found, atMs: recorded?.atMs ?? nowMs, foundedMs: found.foundedMs ?? recorded?.foundedMs };
  return recorded && !isRepaired(recorded, evidence) ? recorded : undefined;
}

type Loss = Omit<RecordedLoss, 'atMs'>;

const describe = ({ source, revision, atMs }: EarlierObservation): string =>
  `${source} had revision ${revision} at ${timeOf(atMs)}`;

const highestFirst = (a: EarlierObservation, b: EarlierObservation): number => b.revision - a.revision;

function refoundingLoss(evidence: ClusterEvidence): Loss | undefined {
  const refounding = refoundingIn(evidence);
  if (!refounding?.isProven || refounding.foundedMs === undefined) return undefined;
  const { foundedMs } = refounding;
  const { cluster, sightings = [] } = evidence;
  const [seen] = sightings
    .filter(({ revision, atMs }) => revision > EMPTY_REVISION && atMs < foundedMs)
    .toSorted(highestFirst);
  const present = cluster.linearizable ? `, and is at revision ${revisionOf(cluster)}` : '';
  const gone = `the data of the cluster are gone: it began empty at ${timeOf(foundedMs)}${present}`;
  return { kind: 'replaced', text: seen ? `${gone}; ${describe(seen)}` : gone, foundedMs };
}

function lossBySightings({ cluster, sightings = [], identity }: ClusterEvidence): Loss | undefined {
  const revision = revisionOf(cluster);
  const [ahead] = sightings.filter(seen => seen.revision > revision).toSorted(highestFirst);
  const other = sightings.find(({ clusterId = cluster.id }) => clusterId !== cluster.id);
  // An identity that was recorded before a restore is meaningless afterwards.
  const hasOtherIdentity =
    identity?.continuity === 'other' && sightings.some(({ clusterId }) => clusterId === cluster.id);
  const kind = other || hasOtherIdentity ? 'replaced' : 'rolled-back';
  if (ahead) return { kind, text: `the cluster has lost data: it is at revision ${revision}, but ${describe(ahead)}` };
  if (other) {
    const text = `this is another cluster: its ID is ${cluster.id}, but ${other.source} saw ${other.clusterId} at ${timeOf(other.atMs)}`;
    return { kind, text };
  }
  if (!hasOtherIdentity) return undefined;
  return {
    kind,
    text: `the cluster has other data than before: its history never had the ${IDENTITY_KEY} that was recorded`,
  };
}

/**
 * True if a recorded data loss has been repaired. A revision that merely catches up does not count; replaced data count
 * as recovered if their identity or age shows that they are the originals.
 */
function isRepaired({ kind, foundedMs }: RecordedLoss, evidence: ClusterEvidence): boolean {
  if (kind === 'rolled-back') return false;
  const { cluster, identity, sightings = [] } = evidence;
  if (identity?.continuity === 'same') return true;
  const beforeMs = foundedMs ?? Math.min(...sightings.map(({ atMs }) => atMs));
  const old = examinedMembers(evidence).filter(({ node }) => (node.report.data.createdMs ?? beforeMs) < beforeMs);
  return old.length >= quorumOf(votersOf(cluster.members).length);
}
