// The remedy of last resort: restoring a new cluster from the newest remaining data.

import { type Advice, joinAdvice } from '../../core/commands/advice.ts';
import { type Choice, offer } from '../../core/commands/choice.ts';
import type { NextRun } from '../../core/commands/next-command.ts';
import { onNode, shellCommand } from '../../core/manual-steps.ts';
import { revisionOf } from '../../etcd/model/cluster.ts';
import { type History, keptHistory, losingHistories } from '../../etcd/model/histories/decide.ts';
import { describeLoss, listHosts } from '../../etcd/model/histories/describe.ts';
import { problemsOf } from '../../etcd/model/problems.ts';
import { EMPTY_REVISION } from '../../etcd/model/survey/clusters.ts';
import type { Snapshot } from '../../facts/snapshots/choose.ts';
import { WAY_BACK } from '../../platforms/kubernetes/way-back.ts';
import { platformOf, supports } from '../../platforms/registry.ts';
import { certificatesForOthers } from '../checks/certificates.ts';
import { type ClusterEvidence, type ExaminedNode, isExamined } from '../checks/check.ts';
import { lossOf } from '../checks/identity.ts';
import { refoundingIn, revisionOn } from '../checks/started-empty.ts';
import { ACCEPT } from '../commands.ts';
import type { Finding } from '../finding.ts';
import { KINDS } from '../finding.ts';
import type { NodeState } from '../situation.ts';
import { timeOf } from '../words.ts';
import { type Proposal, prepare, type Remedy } from './remedy.ts';
import { blockersOf, type PlanState, withMembers, withoutAlarms, withVoters } from './state.ts';

const isInDoubt = ({ surplus }: NodeState): boolean => surplus?.kind === 'other-history' || surplus?.kind === 'unknown';

/**
 * True if a node's data may be newer than the snapshot. Revisions and times decide only if the contents could not be
 * compared, or are of another history. A revision of -1 means that the database could not be read.
 */
function isNewer(node: ExaminedNode, snapshot: Snapshot | undefined): boolean {
  const { report, surplus, revision = node.database?.revision } = node;
  if (surplus && !isInDoubt(node)) return surplus.kind !== 'none';
  // A running etcd keeps writing its database, so the times are compared only if no revision was read.
  if (revision === undefined) return report.data.writtenMs > (snapshot?.writtenMs ?? 0);
  return revision < 0 || revision > Math.max(snapshot?.revision ?? 0, EMPTY_REVISION);
}

/** Describes the data of another history than the snapshot's. Returns undefined if these are empty. */
const otherHistory = (revision: number): string | undefined =>
  revision > EMPTY_REVISION ? `what was written to the present cluster, up to its revision ${revision}` : undefined;

/** Chooses an odd number of nodes for the restored cluster, and lists the old cluster's unreachable nodes as lost. */
function nodesFor(
  state: PlanState,
  { nodes, silentHosts = [], site }: ClusterEvidence,
): { nodes: readonly string[]; lost: readonly string[] } {
  const isBack = ({ name, report }: NodeState): boolean => {
    const member = state.cluster.members.find(({ node }) => node === name);
    if (!member || member.role === 'learner') return report !== undefined;
    return !blockersOf(state, member.id).some(({ kind }) => KINDS[kind].rulesOutNode);
  };
  const away = nodes.filter(node => !isExamined(node) && !isBack(node));
  // If each API server has its own local member, only hosts that are already set up can take part in the restore. Other
  // hosts join afterwards.
  const takesNewHosts = !platformOf(site.cluster).traits.local_api_servers;
  const usable = nodes
    .filter(node => isBack(node) && (takesNewHosts || node.report?.unit.exists !== false))
    .map(({ name }) => name);
  const filled = usable.length % 2 === 0 && takesNewHosts ? [...usable, ...state.spares.slice(0, 1)] : usable;
  return {
    nodes: filled.length % 2 === 1 ? filled : filled.slice(0, -1),
    lost: [...new Set([...away.map(({ name }) => name), ...silentHosts])],
  };
}

/** A database without a log is only what a failed start leaves behind. */
const hasUnreadData = ({ revision, report }: NodeState): boolean => revision === -1 && report?.data.owner !== undefined;

export function proposeSnapshot(node: string, state: PlanState, evidence: ClusterEvidence): Proposal {
  const unread = evidence.nodes.filter(one => one.name !== node && hasUnreadData(one)).map(({ name }) => name);
  const [which, lead] =
    unread.length > 0
      ? [
          'can still be read',
          `The data on ${unread.join(', ')} cannot be read, and may have later writes. Those on ${node} can`,
        ]
      : ['are the newest', `The newest data are on ${node}`];
  return {
    action: `save the data of ${node}, which ${which}`,
    note: `${lead}. Save them, then restore the cluster from them`,
    run: { playbook: 'snapshot-without-quorum', inputs: { node, nodes: nodesFor(state, evidence).nodes } },
    cures: [],
    effect: now => ({ ...now, savedFrom: node }),
  };
}

function restoreCommand(snapshot: string, state: PlanState, evidence: ClusterEvidence, givenUp?: string): NextRun {
  const { cluster } = evidence;
  // The restore stops the rest of the old cluster, and each resulting risk needs its own --allow.
  const problems = problemsOf(cluster).flatMap(({ kind }) =>
    kind === 'alarm' || kind === 'wrong-cluster' ? kind : [],
  );
  const inputs = { ...nodesFor(state, evidence), snapshot, despite_quorum: cluster.linearizable };
  const allow = ['quorum-lost', 'unseen', ...new Set(problems), ...(givenUp === undefined ? [] : ['newer-data'])];
  return { playbook: 'restore-cluster', inputs, allow };
}

const areOff = (nodes: readonly string[]): string =>
  `make sure that ${nodes.join(', ')} ${nodes.length > 1 ? 'are off, and stay' : 'is off, and stays'} off`;

/** Offers a restore that only the user can decide on. It says first which nodes must be off, and what it gives up. */
export function offerRestore(
  purpose: string,
  snapshot: string,
  state: PlanState,
  evidence: ClusterEvidence,
  givenUp?: string,
): Choice {
  const { lost } = nodesFor(state, evidence);
  return {
    purpose: lost.length > 0 ? `${purpose}, but first ${areOff(lost)}` : purpose,
    command: restoreCommand(snapshot, state, evidence, givenUp),
    cost: givenUp && `gives up ${givenUp}`,
  };
}

/**
 * Proposes a restore. `snapshot` is undefined if an earlier step of the plan has yet to take it. `givenUp`
 * describes the data that the snapshot lacks, if the restore needs `--allow newer-data` for them.
 */
export function restore(
  snapshot: Snapshot | undefined,
  state: PlanState,
  evidence: ClusterEvidence,
  givenUp?: string,
): Proposal {
  if (!canRestore(evidence)) return restoreByHand(evidence, snapshot?.path ?? 'that snapshot');
  const { nodes, lost } = nodesFor(state, evidence);
  const runToCheck = restoreCommand(snapshot?.path ?? '', state, evidence, givenUp);
  const doubt = snapshot && whyNotRestore(snapshot, evidence);
  if (snapshot && doubt !== undefined) {
    const choices = [
      offerRestore(
        `Only if there is nothing better, restore ${snapshot.path}`,
        snapshot.path,
        state,
        evidence,
        givenUp,
      ),
    ];
    return { action: 'decide what to restore', ...joinAdvice(doubt, { choices }), runToCheck, cures: [], isLast: true };
  }
  const note = `If ${lost.join(' or ')} is only cut off, it may still serve clients. Then type the command of the next step`;
  const switchOff = prepare('lost nodes off', state, { action: areOff(lost), note, runToCheck });
  if (lost.length > 0 && switchOff) return switchOff;
  const source = snapshot ? `the snapshot of ${timeOf(snapshot.takenMs)}` : 'that snapshot';
  return {
    action: `restore the cluster on ${nodes.join(', ')} from ${source}${givenUp === undefined ? '' : `, which gives up ${givenUp}`}`,
    note:
      snapshot &&
      `The newest usable data are in ${snapshot.path} (revision ${snapshot.revision}). The restore gives up ${givenUp ?? 'what was written since'}; a copy of the data that it replaces is kept`,
    command: snapshot && runToCheck,
    runToCheck,
    cures: state.open.filter(
      ({ kind, node }) => !KINDS[kind].outlastsRestore || (node !== undefined && !nodes.includes(node)),
    ),
    effect: now => withoutAlarms(withVoters(withMembers(now, []), nodes), () => true),
  };
}

/** Explains why restoring the newest known snapshot may give up data that still exist. */
function whyNotRestore(
  snapshot: Snapshot,
  { nodes, backups, sightings = [] }: ClusterEvidence,
): Advice | string | undefined {
  const { replaced, doubt, newest, former } = backups ?? {};
  if (replaced)
    return `A restore has saved newer data (revision ${replaced.revision}) in ${replaced.path} before it replaced them. Unless they were given up on purpose, restore that file with the command below`;
  if (doubt !== undefined && snapshot === (newest ?? former)) return `Check which snapshot has your data: ${doubt}`;
  const newer = nodes.flatMap(({ name, report, clockOffsetMs }) =>
    [...(report?.nearbyDatabases ?? [])]
      .filter(([, writtenMs]) => writtenMs - clockOffsetMs > snapshot.writtenMs)
      .map(([path]) => `${path} on ${name}`),
  );
  if (newer.length > 0)
    return `These databases are newer than the snapshot: ${newer.join(', ')}. If they are the members' own, stop etcd and move their directories back into place; nothing is lost then`;
  const seen = sightings.find(({ revision }) => revision > EMPTY_REVISION);
  if (snapshot.revision > EMPTY_REVISION || !seen) return undefined;
  return {
    note: `The newest snapshot has no keys, but ${seen.source} had revision ${seen.revision} at ${timeOf(seen.atMs)}. Look for a later snapshot, or a copy of member/snap/db`,
    choices: [offer('To list the candidates on a host', SEARCH)],
  };
}

const SEARCH = `find / -xdev -type f -mtime -30 '(' -name db -o -name '*.db' -o -name '*snapshot*' ')' -ls`;

const canRestore = ({ site }: ClusterEvidence): boolean => supports(site.cluster, 'restore-cluster');

const restoreByHand = ({ site }: ClusterEvidence, source: string): Proposal => ({
  action: 'restore the cluster by hand',
  note: `On the platform ${site.cluster?.platform}, quorate cannot stop or start members. With whatever runs them, restore the cluster from ${source}`,
  cures: [],
  isLast: true,
});

const deadEnd = (finding: Finding, advice: Advice | string): Proposal => ({
  action: 'decide what to restore',
  ...joinAdvice(advice, finding),
  cures: [finding],
  isLast: true,
});

/** Where etcd is part of the control plane, a fresh node also needs the old authorities and manifests. */
const fromNothing = ({ site }: ClusterEvidence): Advice | string =>
  platformOf(site.cluster).traits.local_api_servers ? WAY_BACK : 'Find a snapshot, and nodes to restore the cluster on';

function noSnapshot(finding: Finding, state: PlanState, evidence: ClusterEvidence): Proposal {
  if (!canRestore(evidence)) return restoreByHand(evidence, 'a snapshot');
  const { nodes } = nodesFor(state, evidence);
  if (nodes.length === 0) return deadEnd(finding, fromNothing(evidence));
  const choices = [offerRestore('To restore it', 'FILE', state, evidence)];
  return deadEnd(finding, {
    note: 'Find a snapshot, or else a copy of member/snap/db, to restore the cluster from',
    choices,
  });
}

const afterLossOfMajority: Remedy = {
  cures: ['majority-lost'],
  propose(finding, state, evidence) {
    if (state.savedFrom !== undefined) return restore(undefined, state, evidence);
    const kept = keptHistory(evidence.histories);
    if (kept) return restoreHistory(kept, state, evidence);
    const snapshot = evidence.backups?.newest ?? evidence.backups?.former;
    const newer = evidence.nodes.filter(isExamined).filter(node => isNewer(node, snapshot));
    // A database whose revision can be read is intact, even if its write-ahead log is damaged. One without a
    // revision and without a log is what a failed start leaves behind.
    const isCorrupt = (name: string): boolean =>
      state.open.some(({ kind, node }) => node === name && kind === 'data-corrupt');
    const isUseless = ({ name, report, revision }: ExaminedNode): boolean =>
      ((revision ?? -1) < 0 && isCorrupt(name)) || (revision === -1 && !report.data.owner);
    const [newest] = newer.filter(node => !isUseless(node)).toSorted(newestFirst);
    if (nodesFor(state, evidence).nodes.length === 0) return noSnapshot(finding, state, evidence);
    if (newest) return proposeSnapshot(newest.name, state, evidence);
    if (!snapshot) return noSnapshot(finding, state, evidence);
    const damaged = `the newer data on ${newer.map(({ name }) => name).join(', ')}, which are too damaged to be saved`;
    if (newer.length > 0) return restore(snapshot, state, evidence, damaged);
    const isOfOtherMembers = snapshot !== evidence.backups?.newest;
    const ofOtherHistory = evidence.nodes.filter(node => (node.surplus ? isInDoubt(node) : isOfOtherMembers));
    return restore(
      snapshot,
      state,
      evidence,
      otherHistory(Math.max(0, ...ofOtherHistory.map(node => node.revision ?? 0))),
    );
  },
};

/** The newest snapshot, and the highest revision, may be those of the history that has lost. */
function restoreHistory({ newestHost }: History, state: PlanState, evidence: ClusterEvidence): Proposal {
  const snapshot = evidence.survivorSnapshots?.get(newestHost);
  if (!snapshot) return proposeSnapshot(newestHost, state, evidence);
  const losers = losingHistories(evidence.histories);
  const givenUp = describeLoss(losers) ?? `the data on ${listHosts(losers)}, all of whose writes the snapshot has`;
  // The contents have identified this snapshot, so the doubts about the others do not matter.
  return restore(snapshot, state, { ...evidence, backups: undefined }, givenUp);
}

/** A restore gives the members their new peer URLs, and issues the certificates that are missing. */
const afterChangeOfAddresses: Remedy = {
  cures: ['addresses-changed'],
  propose(finding, state, evidence) {
    const restoring = afterLossOfMajority.propose(finding, state, evidence);
    const moves = evidence.nodes.filter(isExamined).flatMap(node => {
      const commands = certificatesForOthers(node).map(file =>
        shellCommand(['mv', '--backup=numbered', file, `${file}.old`]),
      );
      return commands.length > 0 ? onNode(node, commands.join(' && ')) : [];
    });
    if (!restoring?.runToCheck || moves.length === 0) return restoring;
    const action = 'move the certificates for the old addresses aside, so that the restore issues new ones';
    return prepare('certificates aside', state, { action, command: moves.join(' && ') }) ?? restoring;
  },
};

function newestFirst(a: ExaminedNode, b: ExaminedNode): number {
  const [first = -1, second = -1] = [a, b].map(({ revision, database }) => revision ?? database?.revision);
  return (first >= 0 && second >= 0 && second - first) || b.report.data.writtenMs - a.report.data.writtenMs;
}

/**
 * Proposes a restore over a newly founded cluster. If that cluster's revision exceeds the snapshot's, both hold
 * valuable data and the user must decide.
 */
function overNewCluster(
  snapshot: Snapshot,
  revision: number,
  ...context: [Finding, PlanState, ClusterEvidence]
): Proposal {
  const [finding, state, evidence] = context;
  if (revision <= Math.max(snapshot.revision, EMPTY_REVISION) || !canRestore(evidence))
    return restore(snapshot, state, evidence, otherHistory(revision));
  const choices = [offerRestore('You can restore it', snapshot.path, state, evidence, otherHistory(revision))];
  return deadEnd(finding, { note: `More was written to the new cluster than ${snapshot.path} holds`, choices });
}

const afterEmptyStart: Remedy = {
  cures: ['started-empty'],
  propose(finding, state, evidence) {
    const refounding = refoundingIn(evidence);
    const { node } = finding;
    if (!refounding || node === undefined) return undefined;
    const snapshot = evidence.survivorSnapshots?.get(node);
    const isSaved = snapshot !== undefined || state.savedFrom !== undefined;
    if (isSaved && refounding.foundedMs === undefined) {
      // The serving members may have been restored on purpose, which only the user knows.
      const replace = { playbook: 'replace-failed-member', inputs: { node, despite_data: true }, allow: ['only-copy'] };
      const givenUp = otherHistory(revisionOf(evidence.cluster));
      const choices = [
        offer('If the cluster serves the data that you want', replace),
        offerRestore(`Otherwise restore the snapshot of ${node}`, snapshot?.path ?? 'FILE', state, evidence, givenUp),
      ];
      return deadEnd(finding, { choices });
    }
    if (state.savedFrom !== undefined) return restore(undefined, state, evidence);
    if (refounding.foundedMs === undefined)
      return {
        ...proposeSnapshot(node, state, evidence),
        note: `Save the data of ${node}, then decide which data to keep`,
      };
    if (!snapshot) return proposeSnapshot(node, state, evidence);
    const newRevision = Math.max(...refounding.founders.map(founder => revisionOn(founder, evidence)));
    return overNewCluster(snapshot, newRevision, finding, state, evidence);
  },
};

const afterReset: Remedy = {
  cures: ['cluster-reset'],
  propose(finding, state, evidence) {
    const foundedMs = lossOf(evidence)?.foundedMs ?? Number.POSITIVE_INFINITY;
    const { newest, former, all = [] } = evidence.backups ?? {};
    // Use only snapshots from before the cluster restarted empty. Later ones have the same member IDs but none of the
    // lost data.
    const snapshot = [newest, former, ...all].find(one => one !== undefined && one.takenMs < foundedMs);
    if (!snapshot) return noSnapshot(finding, state, evidence);
    const revision = revisionOf(evidence.cluster);
    // A cluster that has not begun empty may have been recovered on purpose, and clients may have written to it since.
    if (foundedMs === Number.POSITIVE_INFINITY && revision > EMPTY_REVISION && canRestore(evidence)) {
      const choices = [offerRestore('You can restore it', snapshot.path, state, evidence, otherHistory(revision))];
      return deadEnd(finding, {
        note: `The newest snapshot is ${snapshot.path} (revision ${snapshot.revision})`,
        choices,
      });
    }
    const proposal = overNewCluster(snapshot, revision, finding, state, evidence);
    return proposal.isLast ? proposal : { ...proposal, ...joinAdvice(proposal, finding) };
  },
};

/** How many older snapshots are named beside the newest. */
const MAX_OLDER = 3;

/**
 * Returns the newest snapshot that may still have the deleted keys, and says what is known of it. The deletion lies
 * between the last healthy check and the first one that has shown it.
 */
function snapshotBeforeDeletion({ sinceMs }: Finding, evidence: ClusterEvidence): { path: string; compare: string } {
  const { backups, lastHealthy, cluster, nowMs } = evidence;
  const [newest, ...older] = (backups?.all ?? [])
    .filter(({ path }) => path !== backups?.unusable?.path)
    .filter(({ takenMs, revision }) => takenMs <= (sinceMs ?? nowMs) && revision < revisionOf(cluster))
    .toSorted((a, b) => b.takenMs - a.takenMs);
  const path = newest?.path ?? 'FILE';
  if (!newest) return { path, compare: 'compare with a snapshot from before the deletion' };
  const source = `the snapshot of ${timeOf(newest.takenMs)}`;
  if (newest.takenMs <= (lastHealthy?.atMs ?? 0))
    return { path, compare: `compare with ${source}, the newest from before the deletion` };
  const named = older.slice(0, MAX_OLDER).map(one => one.path);
  const more = older.length > MAX_OLDER ? ` and ${older.length - MAX_OLDER} more` : '';
  const instead =
    older.length > 0 ? ` (if it lacks them, try the older ones in its place, namely ${named.join(', ')}${more})` : '';
  return { path, compare: `see whether ${source} still has the keys, which is not known${instead}` };
}

/** Only the user knows whether the deletion was meant, and a restore gives up all later writes. */
const afterDeletion: Remedy = {
  cures: ['keys-deleted'],
  propose(finding, state, evidence) {
    const { path: snapshot, compare } = snapshotBeforeDeletion(finding, evidence);
    const lastResort = 'Only if too much is gone, restore that snapshot';
    const choices = [
      offer('If that was meant', ACCEPT),
      offer(`Otherwise ${compare}`, { report: 'inspect', options: [snapshot, 'live'] }),
      offer('To get a namespace back while the cluster runs', {
        playbook: 'export-objects',
        inputs: { namespace: 'NAMESPACE', snapshot },
      }),
      offer('For keys outside Kubernetes', { playbook: 'restore-keys', inputs: { prefix: 'PREFIX', snapshot } }),
    ];
    if (canRestore(evidence)) choices.push(offerRestore(lastResort, snapshot, state, evidence, 'all later writes'));
    return deadEnd(finding, { choices });
  },
};

export const RESTORES: readonly Remedy[] = [
  afterLossOfMajority,
  afterChangeOfAddresses,
  afterEmptyStart,
  afterReset,
  afterDeletion,
];
