// The findings about two histories of the same data. The survey has decided between them, or has left that to the user.
import { posix } from 'node:path';
import type { Choice } from '../../../core/commands/choice.ts';
import { STATUS } from '../../../core/commands/next-command.ts';
import {
  type History,
  keptHistory,
  losingHistories,
  losingHosts,
  runningLosers,
  undecidedHistories,
} from '../../../etcd/model/histories/decide.ts';
import { describeHistory, describeLoss, listHosts, serves } from '../../../etcd/model/histories/describe.ts';
import { REPLACED } from '../../../facts/snapshots/choose.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { choiceParts, hintFrom } from '../../commands.ts';
import type { Finding } from '../../finding.ts';
import type { NodeState, Situation } from '../../situation.ts';
import { sentence } from '../../words.ts';
import type { ClusterEvidence } from '../check.ts';
import { findLoneFounder } from './lone-founder.ts';

/** Has each history saved, and then asks for the choice. No step before that choice changes a member. */
export function choiceOfHistory(evidence: ClusterEvidence): readonly Finding[] {
  const undecided = undecidedHistories(evidence.histories);
  if (undecided.length === 0) return [];
  const saves = undecided
    .filter(history => !isSaved(history, evidence))
    .map((history): Finding => ({ ...saveHistory(history), isImplied: true }));
  const choices = undecided.map(history => keepChoice(history, undecided));
  const first = {
    text: saves.length > 0 ? 'Save each history, and then choose' : 'Each history is saved',
    commands: [],
  };
  return [
    ...saves,
    {
      kind: 'histories-differ',
      text: `the data have ${undecided.length === 2 ? 'two' : undecided.length} histories, as after a recovery by hand, and only you can choose between them`,
      evidence: undecided.map(describeHistory),
      ...hintFrom([first, ...choiceParts(choices, evidence.site)]),
      isLast: true,
    },
  ];
}

const isSaved = ({ newestHost }: History, { survivorSnapshots }: Situation): boolean =>
  survivorSnapshots?.has(newestHost) === true;

/**
 * A cluster may have been accepted before the old members returned, so that nobody has seen or saved their writes. To stop
 * them, BCM takes their role away, and their next boot then deletes their data. Their snapshot goes into the folder for replaced
 * data, where no restore takes it for the cluster's.
 */
export function unsavedLosers(evidence: ClusterEvidence): readonly Finding[] {
  const { histories, site, backups } = evidence;
  const [folder] = backups?.folders ?? [];
  if (folder === undefined || !platformOf(site.cluster).traits.has_head_node) return [];
  return runningLosers(histories)
    .filter(history => history.ownWrites.kind !== 'none' && !isSaved(history, evidence))
    .map(history => ({
      ...saveHistory(history, posix.join(folder, REPLACED)),
      hint: 'Save it before it is stopped, because BCM deletes the data of a node without the role',
    }));
}

function saveHistory({ newestHost: node }: History, directory?: string): Finding {
  return {
    kind: 'history-unsaved',
    node,
    text: `no snapshot has the history on ${node}`,
    command: { playbook: 'snapshot-without-quorum', inputs: { node, backup_dir: directory } },
  };
}

function keepChoice(history: History, all: readonly History[], purpose = 'To keep'): Choice {
  const others = all.filter(other => other !== history);
  const loss = describeLoss(others);
  const stops = others.filter(serves);
  const consequences = [
    loss && `gives up ${loss}`,
    stops.length > 0 && !serves(history) && 'clients cannot write until it has a quorum again',
  ];
  return {
    purpose: `${purpose} the history on ${listHosts([history])}`,
    command: { ...STATUS, options: ['--accept', history.newestHost] },
    consequence: consequences.filter(Boolean).join('; ') || undefined,
  };
}

/** True while the members that were read may not be those of the history that is kept. Nothing else can be judged then. */
export function isSplitOpen({ histories, cluster }: Pick<Situation, 'histories' | 'cluster'>): boolean {
  const kept = keptHistory(histories);
  if (!kept) return undecidedHistories(histories).length > 0;
  const isKeptRead = cluster?.members.some(
    ({ node = '', health }) => health === 'healthy' && kept.cluster.servingHosts.includes(node),
  );
  return !isKeptRead && losingHistories(histories).some(loser => loser.cluster.isRunning);
}

function whyItLoses(history: History, kept: History): string {
  if (history.fate === 'covered') return `the cluster on ${listHosts([kept])} has all its writes`;
  const loss = describeLoss([history]);
  return `you have chosen the cluster on ${listHosts([kept])}${loss ? `, which gives up ${loss}` : ''}`;
}

/** Explains the data on a node whose history has lost. Returns undefined for any other node. */
export function describeLosingNode(node: string, { histories }: Situation): string | undefined {
  const kept = keptHistory(histories);
  const history = losingHistories(histories).find(({ cluster }) => cluster.hosts.includes(node));
  return kept && history && `${node} has another history of the data, but ${whyItLoses(history, kept)}`;
}

/** Explains why the etcd on a node of a history that has lost is to stop, and what that costs. */
export function aboutLosingHistory(stop: Finding, history: History, evidence: ClusterEvidence): Finding {
  const { histories = [], site } = evidence;
  const kept = keptHistory(histories);
  if (!kept) return stop;
  const outage = serves(history) && !serves(kept) ? '. Clients cannot write until that has a quorum again' : '';
  const instead = keepChoice(history, histories, 'Only to keep');
  return {
    ...stop,
    text: `etcd on ${stop.node} runs with another history of the data than the cluster on ${listHosts([kept])}`,
    evidence: histories.map(describeHistory),
    ...hintFrom([
      { text: `Stop it. ${sentence(whyItLoses(history, kept))}${outage}`, commands: [] },
      ...choiceParts([instead], site),
    ]),
    ...(isSplitOpen(evidence) && { isLast: true }),
  };
}

/**
 * Marks the data of the members that have split off as unusable. Such a member tells the others that they were removed,
 * so that claim in their logs is dropped.
 */
export function withSplitOffData({ nodes, histories }: Situation): readonly NodeState[] {
  const splitOff = [losingHosts(histories), findLoneFounder(nodes)?.name ?? []].flat();
  if (splitOff.length === 0) return nodes;
  return nodes.map(node => {
    const { report } = node;
    if (!report) return node;
    if (splitOff.includes(node.name))
      return { ...node, report: { ...report, removed: new Set(), data: { ...report.data, isSplitOff: true } } };
    const signs = new Set([...report.signs].filter(sign => sign !== 'removed'));
    const data = { ...report.data, wasTurnedAway: report.signs.has('removed') };
    return { ...node, report: { ...report, signs, data } };
  });
}

/**
 * Leaves out the records that make a change of history look like a loss, although the data show that nothing is lost. Any
 * loss that remains is found again from the other observations.
 */
export function withoutCoveredPast({ histories, sightings, loss }: Situation): Pick<Situation, 'sightings' | 'loss'> {
  const covered = losingHistories(histories).filter(({ fate }) => fate === 'covered');
  if (covered.length === 0) return { sightings, loss };
  const isCovered = ({ clusterId, revision }: NonNullable<Situation['sightings']>[number]): boolean =>
    covered.some(({ cluster }) => cluster.id === (clusterId ?? cluster.id) && revision <= (cluster.revision ?? 0));
  return { sightings: sightings?.filter(sighting => !isCovered(sighting)), loss: undefined };
}
