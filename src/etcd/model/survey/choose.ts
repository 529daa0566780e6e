// Decides which of the clusters on the hosts is the user's.
import { type History, keptHistory, undecidedHistories } from '../histories/decide.ts';
import { type FoundCluster, isEmpty } from './clusters.ts';

/** The cluster as it was last observed, by this command or an earlier one. */
export interface EarlierReading {
  readonly clusterId: string;
  readonly memberIds: readonly string[];
  readonly hosts: readonly string[];
  /** True if something had been written to the cluster. */
  readonly hadData: boolean;
  /** True if the user has chosen this cluster. */
  readonly isAccepted: boolean;
}

export interface RestoreEvidence {
  readonly clusterId: string;
  readonly atMs: number;
  readonly isFinished: boolean;
}

export interface ChoiceEvidence {
  readonly restores: readonly RestoreEvidence[];
  readonly earlier: EarlierReading | undefined;
  /** The hosts that could not be read, and so may have a member of any cluster. */
  readonly unreadableHosts: readonly string[];
  /** The clusters that are histories of the same data, if there are several. */
  readonly histories?: readonly History[];
}

export type Choice =
  | { readonly kind: 'chosen'; readonly cluster: FoundCluster }
  /** None of the clusters that were found is the user's. */
  | { readonly kind: 'none' }
  | { readonly kind: 'undecided'; readonly candidates: readonly FoundCluster[] };

/** Between histories of the user's data, only the administrator's choice counts, whichever of them was seen last. */
export function chooseCluster(found: readonly FoundCluster[], evidence: ChoiceEvidence): Choice {
  const { histories = [] } = evidence;
  const choice = chooseByRecords(found, evidence);
  const isUnrelated = choice.kind === 'chosen' && !histories.some(({ cluster }) => cluster === choice.cluster);
  if (histories.length === 0 || isUnrelated) return choice;
  const kept = keptHistory(histories);
  if (kept) return { kind: 'chosen', cluster: kept.cluster };
  return { kind: 'undecided', candidates: undecidedHistories(histories).map(({ cluster }) => cluster) };
}

/** The evidence from strongest to weakest: the record of a restore, earlier observations, the data, and the inventory. */
function chooseByRecords(found: readonly FoundCluster[], evidence: ChoiceEvidence): Choice {
  const restored = lastRestored(found, evidence.restores);
  if (restored.length > 0) return strongestOf(restored);
  const { earlier, unreadableHosts } = evidence;
  if (earlier) return chooseSuccessor(earlier, found);
  const configured = found.filter(cluster => !cluster.isUnconfigured);
  const mayHaveOthers = configured.length > 0 || unreadableHosts.length > 0;
  const plausible = mayHaveOthers ? configured : found;
  const withData = plausible.filter(cluster => !isEmpty(cluster));
  return strongestOf(withData.length > 0 ? withData : plausible);
}

/**
 * Returns the clusters created by the latest restore. An interrupted restore may have been abandoned, so it counts only
 * if its cluster serves clients.
 */
function lastRestored(found: readonly FoundCluster[], restores: readonly RestoreEvidence[]): readonly FoundCluster[] {
  const madeBy = ({ clusterId, isFinished }: RestoreEvidence): readonly FoundCluster[] =>
    found.filter(({ id, servingHosts }) => id === clusterId && (isFinished || servingHosts.length > 0));
  const newestFirst = restores.toSorted((a, b) => b.atMs - a.atMs);
  return newestFirst.map(madeBy).find(clusters => clusters.length > 0) ?? [];
}

/**
 * Members that have lost their data form an empty cluster with the old ID. If another cluster on the same hosts has
 * data, it may be a restore by hand or belong to somebody else, so the user decides.
 */
function chooseSuccessor(earlier: EarlierReading, found: readonly FoundCluster[]): Choice {
  const successors = successorsOf(earlier, found);
  const withData = found.filter(one => !isEmpty(one) && one.hosts.some(host => earlier.hosts.includes(host)));
  const isEmptied = earlier.hadData && successors.length > 0 && successors.every(isEmpty);
  return isEmptied && withData.length > 0
    ? { kind: 'undecided', candidates: [...withData, ...successors] }
    : strongestOf(successors);
}

/**
 * Returns the clusters that could be the one observed earlier. A cluster that serves on most of the old hosts counts as
 * its replacement, as after a manual restore. `status` then reports whether data were lost.
 */
function successorsOf(earlier: EarlierReading, found: readonly FoundCluster[]): readonly FoundCluster[] {
  const sharedHosts = (hosts: readonly string[]): number => hosts.filter(host => earlier.hosts.includes(host)).length;
  const withItsId = found.filter(
    ({ id, hosts, isUnconfigured }) => id === earlier.clusterId && (!isUnconfigured || sharedHosts(hosts) > 0),
  );
  const serving = withItsId.filter(({ servingHosts }) => servingHosts.length > 0);
  if (serving.length > 0) return withMembersOf(earlier, serving);
  const inItsPlace = found.filter(({ servingHosts }) => sharedHosts(servingHosts) * 2 > earlier.hosts.length);
  if (inItsPlace.length > 0) return inItsPlace;
  return withItsId.length > 0 ? withItsId : found.filter(({ hosts }) => sharedHosts(hosts) > 0);
}

/**
 * Narrows down clusters with the same ID by comparing their members with the earlier observation, allowing for members
 * added since.
 */
function withMembersOf(earlier: EarlierReading, clusters: readonly FoundCluster[]): readonly FoundCluster[] {
  const unchanged = clusters.filter(({ memberIds }) => similarity(memberIds, earlier.memberIds) === 1);
  if (earlier.isAccepted && unchanged.length > 0) return unchanged;
  const complete = clusters.filter(({ memberIds }) => earlier.memberIds.every(id => memberIds.includes(id)));
  return complete.length > 0 ? complete : clusters;
}

/**
 * Returns the overlap of two member lists, from 0 to 1: the size of their intersection divided by that of their union.
 */
export function similarity(a: readonly string[], b: readonly string[]): number {
  const all = new Set([...a, ...b]);
  return all.size === 0 ? 0 : new Set(a).intersection(new Set(b)).size / all.size;
}

function strongestOf(candidates: readonly FoundCluster[]): Choice {
  if (candidates.length === 0) return { kind: 'none' };
  const cluster = candidates.find(one => candidates.every(other => other === one || outweighs(one, other)));
  return cluster ? { kind: 'chosen', cluster } : { kind: 'undecided', candidates };
}

/**
 * True if cluster `a` is the user's rather than `b`. A cluster with data is never given up for a younger one, for one
 * that is behind it, or because its revision could not be read.
 */
function outweighs(a: FoundCluster, b: FoundCluster): boolean {
  if (a.revision === undefined || b.revision === undefined || a.revision < b.revision) return false;
  const service = Math.sign(a.servingHosts.length) - Math.sign(b.servingHosts.length);
  const [isYounger, isOlder] = [isBootstrappedAfter(a, b), isBootstrappedAfter(b, a)];
  if (isYounger && !isEmpty(b)) return false;
  // A cluster that was founded with the address of a running member of an older one is a failed attempt to join it.
  const sharesAddress = a.peerUrls?.some(url => b.peerUrls?.includes(url));
  if (isOlder && sharesAddress && a.isRunning && (service >= 0 || b.beganEmpty)) return true;
  if (a.id !== b.id) return service > 0;
  // One of two clusters with the same ID and no common past has begun empty. Its times may be unknown.
  const hosts = a.hosts.length - b.hosts.length;
  return hosts >= 0 && service >= 0 && hosts + service > 0;
}

/** The members of one cluster get their data directories within this time of each other, or join it later. */
const BOOTSTRAP_WINDOW_MS = 10_000;

function isBootstrappedAfter(a: FoundCluster, b: FoundCluster): boolean {
  if (a.createdMs === undefined || b.createdMs === undefined) return false;
  return a.createdMs > b.createdMs + BOOTSTRAP_WINDOW_MS && (a.id !== b.id || a.beganEmpty === true);
}
