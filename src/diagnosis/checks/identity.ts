// A cluster that has lost everything comes back empty, often with the same IDs, and looks healthy. Only what is remembered of it tells.
import { statusCommand } from '../commands.ts';
import type { Finding } from '../finding.ts';
import type { PlacedCluster } from '../situation.ts';
import { timeOf } from '../words.ts';
import { type Check, type Evidence, examinedMembers, WITHOUT_QUORUM } from './check.ts';
import { CLOCK_LIMIT_MS } from './clocks.ts';
import { isFounder } from './started-empty.ts';

export const revisionOf = ({ id, members }: PlacedCluster): number =>
  Math.max(0, ...members.flatMap(({ status }) => (status?.clusterId === id ? status.revision : [])));

export const checkIdentity: Check = evidence => {
  const { cluster, sightings = [] } = evidence;
  const proof = `the same cluster as before; its revision, ${revisionOf(cluster)}, has not gone back`;
  if (!cluster.linearizable) return { findings: [], gaps: [WITHOUT_QUORUM], proof };
  if (sightings.length === 0) return { findings: [], gaps: ['nothing is recorded of this cluster yet'], proof };
  const text = whatChanged(evidence);
  const finding: Finding = {
    kind: 'cluster-reset',
    text: text ?? '',
    hint: `If this is as intended, such as after a restore by hand: ${statusCommand(evidence.site, '--accept')}`,
  };
  return { findings: text === undefined ? [] : [finding], proof };
};

function whatChanged(evidence: Evidence): string | undefined {
  const { cluster, sightings = [] } = evidence;
  const revision = revisionOf(cluster);
  const ahead = sightings.filter(seen => seen.revision > revision).toSorted((a, b) => b.revision - a.revision);
  // Clients may have written more to the new cluster than the old one ever had.
  const foundedMs = foundedAt(evidence);
  const earlier = sightings.filter(seen => seen.revision > 1 && seen.atMs < (foundedMs ?? 0));
  const other = sightings.find(({ clusterId = cluster.id }) => clusterId !== cluster.id);
  const seen = ahead[0] ?? earlier[0] ?? other;
  if (!seen) return undefined;
  const before = `${seen.source} had revision ${seen.revision} at ${timeOf(seen.atMs)}`;
  if (foundedMs !== undefined && seen.atMs < foundedMs)
    return `the data of the cluster are gone: it began empty at ${timeOf(foundedMs)}, and is at revision ${revision}; ${before}`;
  if (ahead.length > 0) return `the cluster has lost data: it is at revision ${revision}, but ${before}`;
  return `this is another cluster: its ID is ${cluster.id}, but ${seen.source} saw ${seen.clusterId} at ${timeOf(seen.atMs)}`;
}

/** When the members began with nothing; undefined if any has older data, or may have. */
function foundedAt(evidence: Evidence): number | undefined {
  const members = examinedMembers(evidence);
  const areAllNew =
    members.length === evidence.cluster.members.length && members.every(({ node }) => isFounder(node.report));
  const areOnTime = members.every(({ node }) => Math.abs(node.clockOffsetMs) < CLOCK_LIMIT_MS);
  const times = members.map(({ node }) => node.report.data.createdMs ?? 0);
  return areAllNew && areOnTime ? Math.min(...times) : undefined;
}
