// A majority that has started without data forms a new cluster with the old IDs. A member that still has the old data
// can neither lead nor follow it, and is overwritten if it tries.

import { shellCommand } from '../../core/manual-steps.ts';
import type { RecordedLoss } from '../../core/survey/cluster-memory.ts';
import { CLOCK_LIMIT_MS } from '../../etcd/client/survey/member-data.ts';
import { revisionOf, votersOf } from '../../etcd/model/cluster.ts';
import { losingHosts } from '../../etcd/model/histories/decide.ts';
import { quorumOf } from '../../etcd/model/quorum-status.ts';
import { EMPTY_REVISION } from '../../etcd/model/survey/clusters.ts';
import {
  describeUndated,
  findRefounding,
  type HostData,
  isOfRefounding,
  type Refounding,
  withComparisons,
} from '../../etcd/model/survey/refounding.ts';
import { manualSteps, onNode } from '../commands.ts';
import { effectOf, type Finding, type FindingKind } from '../finding.ts';
import type { NodeState } from '../situation.ts';
import { whyUnexamined } from './absent.ts';
import { type ClusterEvidence, isExamined } from './check.ts';

const memberOn = (node: string, { cluster }: ClusterEvidence) => cluster.members.find(member => member.node === node);

/** Returns the revision of the data on a node, or 0 if it is unknown. */
export function revisionOn(node: string, evidence: ClusterEvidence): number {
  const stored = evidence.nodes.find(({ name }) => name === node)?.revision ?? 0;
  return memberOn(node, evidence)?.status?.revision ?? Math.max(0, stored);
}

export function refoundingIn(evidence: ClusterEvidence): Refounding | undefined {
  const { cluster, sightings = [], settledMs = 0, loss, histories } = evidence;
  const nodes = evidence.nodes.filter(({ name }) => !losingHosts(histories).includes(name));
  const withData = sightings.filter(({ revision }) => revision > EMPTY_REVISION).map(({ atMs }) => atMs);
  // Once it is recorded that the cluster was founded again, that stays proven even if the member with the old data
  // writes again.
  const recorded = loss?.foundedMs === undefined ? [] : [loss.foundedMs - 1];
  const past = { sightingsMs: [...withData, ...recorded], settledMs };
  const hosts = nodes
    .filter(node => !isStrayFounder(node, evidence))
    .map(node => ({ ...hostData(node), isAhead: isAhead(node, evidence) }));
  const lacking = new Map(
    nodes.flatMap(({ name, peersWithoutData: peers }) => (peers && 'value' in peers ? [[name, peers.value]] : [])),
  );
  const byAge = findRefounding(hosts, votersOf(cluster.members).length, past);
  return withComparisons(restoredBesideFounders(nodes, evidence) ?? byAge, lacking);
}

/**
 * Detects that a snapshot was restored on a minority of the members, while the others began empty. All then have the same IDs
 * and about the same age. An `--accept` does not settle this, because the members still have different data.
 */
function restoredBesideFounders(nodes: readonly NodeState[], evidence: ClusterEvidence): Refounding | undefined {
  const { id, members } = evidence.cluster;
  const holders = nodes.filter(isExamined).filter(({ report }) => report.data.owner?.clusterId === id);
  const founders = holders.filter(({ report }) => report.data.isFounder);
  if (founders.length < quorumOf(votersOf(members).length)) return undefined;
  const restored = holders.filter(({ report }) => report.data.isRestored);
  const refounding = {
    founders: founders.map(({ name }) => name),
    foundedMs: Math.min(...founders.map(({ report }) => report.data.createdMs ?? evidence.nowMs)),
    survivors: restored.map(({ name }) => name),
    unreadable: nodes.filter(({ report }) => !report).map(({ name }) => name),
    isProven: true,
  };
  return intactSurvivors(refounding, evidence).length > 0 ? refounding : undefined;
}

/**
 * True for a node that has started empty beside the cluster, and not in place of it: it has no vote there, or the
 * cluster serves from older data.
 */
function isStrayFounder({ name, report }: NodeState, evidence: ClusterEvidence): boolean {
  const { cluster, nodes } = evidence;
  if (!report?.data.isFounder) return false;
  if (memberOn(name, evidence)?.role === 'learner') return true;
  const { owner, createdMs = 0 } = report.data;
  if (!cluster.linearizable || (owner?.clusterId === cluster.id && memberOn(name, evidence))) return false;
  const serving = nodes.filter(node => memberOn(node.name, evidence)?.health === 'healthy');
  return serving.some(node => (node.report?.data.createdMs ?? 0) < createdMs);
}

/** A database that is still being written may only be ahead because it was read after the cluster. */
const AT_REST_MS = 10_000;

function isAhead({ name, report, database }: NodeState, evidence: ClusterEvidence): boolean {
  const { cluster } = evidence;
  if (!report || !database || !cluster.linearizable || memberOn(name, evidence)?.health === 'healthy') return false;
  return database.revision > revisionOf(cluster) && report.clockMs - report.data.writtenMs > AT_REST_MS;
}

function hostData({ name, report, revision, clockOffsetMs }: NodeState): HostData {
  if (!report) return { name, data: { why: 'it was not examined' }, holdsNothing: false };
  const { owner, createdMs, writtenMs, isFounder } = report.data;
  const isOnTime = Math.abs(clockOffsetMs) < CLOCK_LIMIT_MS;
  const value = owner && isOnTime ? { ...owner, createdMs, writtenMs: writtenMs || undefined, isFounder } : undefined;
  return { name, data: { value }, holdsNothing: revision !== undefined && revision >= 0 && revision <= EMPTY_REVISION };
}

/** True if a node still holds the data of the new, empty cluster that was recorded as replacing the original one. */
export const hasFoundersData = ({ report }: NodeState, loss: RecordedLoss | undefined): boolean =>
  isOfRefounding(report?.data, loss?.foundedMs);

/**
 * Marks data from the accidentally founded cluster as belonging to another cluster. If their member were started, it
 * could win an election with them.
 */
export function withoutFoundersData(nodes: readonly NodeState[], loss: RecordedLoss | undefined): readonly NodeState[] {
  return nodes.map(node => {
    const { report } = node;
    if (!report || !hasFoundersData(node, loss)) return node;
    return { ...node, report: { ...report, data: { ...report.data, isSplitOff: true } } };
  });
}

/** The findings that wrongly make a surviving member's old data look useless after the majority has started empty. */
const LOOKS_LOST: ReadonlySet<FindingKind> = new Set<FindingKind>([
  'etcd-hangs',
  'etcd-stalled',
  'etcd-starting',
  'restart-pending',
  'data-not-durable',
  'etcd-crashes',
  'data-gone',
  'data-corrupt',
  'data-differ',
  'cut-from-leader',
  // If the surviving member was added after the original founding, the new cluster does not know it.
  'removed-member-runs',
  // Old and new members can also keep each other from electing a leader.
  'no-leader',
  'cluster-reset',
  'alarm-raised',
]);

/** The findings whose remedies start members, which would bring the old data into contact with the new cluster. */
const STARTS: ReadonlySet<FindingKind> = new Set<FindingKind>(['etcd-stopped', 'overlay-emptied', 'unit-masked']);

/** A survivor must not start, so it does not matter why it has not. */
const FAILED_STARTS: ReadonlySet<FindingKind> = new Set<FindingKind>(['cannot-start', 'voter-never-started']);

/** Replaces the findings whose remedies would discard or overwrite the only copies of the old data. */
export function withSurvivor(findings: readonly Finding[], evidence: ClusterEvidence): readonly Finding[] {
  const refounding = refoundingIn(evidence);
  const survivors = refounding ? intactSurvivors(refounding, evidence) : [];
  if (!refounding || !(refounding.isProven || isInTrouble(refounding, findings, evidence)))
    return isLosingData(findings, evidence) ? untilAllAreRead(findings, evidence) : findings;

  const harmless = findings.filter(({ kind }) => !LOOKS_LOST.has(kind) && !STARTS.has(kind));
  const cause =
    refounding.foundedMs === undefined
      ? describeUndated(refounding)
      : `${refounding.founders.join(', ')} started with empty data directories and formed a new cluster`;
  const founders = evidence.nodes.filter(({ name }) => refounding.founders.includes(name));
  const hidden = founders.filter(({ report }) => report?.data.unmounted !== undefined);
  if (hidden.length > 0) return [behindMounts(cause, { founders, hidden }, evidence), ...harmless.filter(isNotAbsence)];
  const misdirected = inOtherDirectory(cause, founders, evidence);
  if (misdirected) return [misdirected];
  const [newest] = survivors;
  if (newest !== undefined) {
    const text = `${cause}; the old data are only on ${survivors.join(', ')}`;
    const isAboutStart = ({ kind, node = '' }: Finding): boolean => FAILED_STARTS.has(kind) && survivors.includes(node);
    return [{ kind: 'started-empty', node: newest, text }, ...harmless.filter(finding => !isAboutStart(finding))];
  }
  if (awayNodes(evidence).length === 0) return findings.filter(({ kind }) => kind !== 'data-gone');
  const reset = findings.filter(({ kind }) => kind === 'cluster-reset');
  const stopped = founders.filter(({ report }) => !report?.unit.hasProcess).map(node => uselessData(node, evidence));
  return [...stopBeforeReturn(cause, founders, evidence), ...harmless, ...stopped, ...reset];
}

/** True if old and new members visibly disagree, which an unusually slow installation would not explain. */
function isInTrouble(refounding: Refounding, findings: readonly Finding[], evidence: ClusterEvidence): boolean {
  const survivors = intactSurvivors(refounding, evidence);
  const isAboutOld = ({ kind, node }: Finding): boolean => LOOKS_LOST.has(kind) && (!node || survivors.includes(node));
  const disagree = !evidence.cluster.linearizable || findings.some(isAboutOld) || isStillEmpty(refounding, evidence);
  return survivors.length > 0 && disagree;
}

/**
 * True if the cluster serves under its old ID without its old data, while a member that may still hold the old data is
 * unreachable.
 */
function isLosingData(findings: readonly Finding[], evidence: ClusterEvidence): boolean {
  const { cluster, sightings = [] } = evidence;
  const hasOldId = sightings.every(({ clusterId = cluster.id }) => clusterId === cluster.id);
  const hasLostData = findings.some(({ kind }) => kind === 'cluster-reset');
  return (
    cluster.linearizable && hasOldId && hasLostData && awayNodes(evidence).length > 0 && !hasDroppedAbsent(evidence)
  );
}

/** After `--force-new-cluster`, the members that return exit, so nothing can overwrite their data. */
function hasDroppedAbsent(evidence: ClusterEvidence): boolean {
  const hasRemovals = evidence.nodes.some(({ database }) => (database?.removedIds ?? []).length > 0);
  return hasRemovals && awayNodes(evidence).every(node => !memberOn(node, evidence));
}

/**
 * Advises stopping all serving members before the unreachable member returns. If some of them could not be examined,
 * that is reported instead, because quorate must first reach them all.
 */
function untilAllAreRead(findings: readonly Finding[], evidence: ClusterEvidence): readonly Finding[] {
  const serving = evidence.nodes.filter(({ name }) => memberOn(name, evidence)?.health === 'healthy');
  const unread = serving.filter(({ report }) => !report);
  if (unread.length > 0)
    return [...unread.map(node => whyUnexamined(node, evidence)), ...findings.filter(isNotAbsence)];
  return [...stopBeforeReturn('the cluster serves without its earlier data', serving, evidence), ...findings];
}

/** Returns the nodes of members that are down and cannot be examined. */
function awayNodes(evidence: ClusterEvidence): readonly string[] {
  const away = evidence.nodes.filter(({ name, report }) => !report && memberOn(name, evidence)?.health !== 'healthy');
  return away.map(({ name }) => name);
}

function uselessData({ name }: NodeState, evidence: ClusterEvidence): Finding {
  const text = `the data on ${name} are those of the new cluster`;
  return { kind: 'data-gone', node: name, memberId: memberOn(name, evidence)?.id, text, isImplied: true };
}

/**
 * Filters out findings about unreachable nodes, because such a node must not be brought back until the new cluster has
 * stopped.
 */
const isNotAbsence = (finding: Finding): boolean => effectOf(finding) !== 'away';

/** Returns the nodes whose old data the new cluster has not overwritten yet, with the highest revision first. */
function intactSurvivors(refounding: Refounding, evidence: ClusterEvidence): readonly string[] {
  const hashOn = (node: string) =>
    evidence.hashes?.find(({ memberId }) => memberId === memberOn(node, evidence)?.id)?.hash;
  const newHashes = refounding.founders.flatMap(founder => hashOn(founder) ?? []);
  const isOverwritten = (node: string): boolean =>
    !isStillEmpty(refounding, evidence) && newHashes.some(hash => hash === hashOn(node));
  const intact = refounding.survivors.filter(node => !isOverwritten(node));
  return intact.toSorted((a, b) => revisionOn(b, evidence) - revisionOn(a, evidence));
}

/**
 * True if nothing has been written to the new cluster while a survivor has data. Hashes prove nothing then, because all
 * members are equally empty at that revision.
 */
function isStillEmpty({ founders, survivors }: Refounding, evidence: ClusterEvidence): boolean {
  const hasData = (node: string): boolean => revisionOn(node, evidence) > EMPTY_REVISION;
  return survivors.some(hasData) && founders.every(node => revisionOn(node, evidence) === EMPTY_REVISION);
}

const namesOf = (nodes: readonly NodeState[]): string => nodes.map(({ name }) => name).join(', ');

function stopCommand(nodes: readonly NodeState[], { site, overlay }: ClusterEvidence): string | undefined {
  const running = nodes.filter(({ report }) => report?.unit.hasProcess);
  const steps = manualSteps(site, overlay);
  return running.length === 0 ? undefined : running.map(node => steps.stop(node)).join(' && ');
}

/** Reports that the old data are probably intact on file systems that are not mounted, so no restore is needed. */
function behindMounts(
  cause: string,
  { founders, hidden }: Readonly<Record<'founders' | 'hidden', readonly NodeState[]>>,
  evidence: ClusterEvidence,
): Finding {
  const mounts = hidden.map(node => onNode(node, shellCommand(['mount', node.report?.data.unmounted ?? ''])));
  const points = [...new Set(hidden.map(({ report }) => report?.data.unmounted))].join(', ');
  return {
    kind: 'empty-members-run',
    text: `${cause}, because ${points} is not mounted on ${namesOf(hidden)}`,
    command: stopCommand(founders, evidence) ?? mounts.join(' && '),
    note: 'Stop these members, then mount their file systems; quorate status names each step. What clients wrote to the new cluster stays beneath the mounts',
  };
}

/** Returns the data directory that etcd had on a node at the last healthy check. */
const recordedDirectory = ({ name }: NodeState, { lastHealthy }: ClusterEvidence): string | undefined =>
  new Map(lastHealthy?.hosts.find(host => host.name === name)?.traits).get('--data-dir');

/**
 * Reports that the old data are in another directory, so that no restore is needed. Without a record that etcd has used
 * that directory, it may hold an outdated copy, so the user decides.
 */
function inOtherDirectory(
  cause: string,
  founders: readonly NodeState[],
  evidence: ClusterEvidence,
): Finding | undefined {
  const moved = founders.flatMap(node => {
    const recorded = recordedDirectory(node, evidence);
    const former = [...(node.report?.data.elsewhere.keys() ?? [])].find(place => place === (recorded ?? place));
    return former === undefined ? [] : [{ node, former, isRecorded: recorded !== undefined }];
  });
  if (moved.length === 0) return undefined;
  const names = namesOf(moved.map(({ node }) => node));
  const places = [...new Set(moved.map(({ former }) => former))].join(', ');
  const giveBack = `give etcd on ${names} its former settings, with the data directory ${places}. The new data stay where they are`;
  const words = moved.every(({ isRecorded }) => isRecorded)
    ? {
        text: `${cause}, because etcd on ${names} was given another data directory; the old data are still in ${places}`,
        note: `Restore nothing. Once these members are stopped, ${giveBack}`,
      }
    : {
        text: `${cause}; the old data may still be in ${places} on ${names}`,
        note: `Once these members are stopped, look at the dates of those files. If etcd used them until now, ${giveBack}. If they are an older copy, rename that directory, and quorate status plans a restore`,
      };
  return { kind: 'empty-members-run', ...words, command: stopCommand(founders, evidence), isLast: true };
}

function stopBeforeReturn(cause: string, nodes: readonly NodeState[], evidence: ClusterEvidence): readonly Finding[] {
  const command = stopCommand(nodes, evidence);
  if (command === undefined) return [];
  const away = awayNodes(evidence).join(', ');
  const text = `${cause}; the old data may be only on ${away}, and would be overwritten when etcd starts there`;
  return [{ kind: 'empty-members-run', text, command, note: `Stop these members before you bring ${away} back` }];
}
