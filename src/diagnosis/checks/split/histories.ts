// The findings about two histories of the same data. Only the user chooses between them.
import type { Choice } from '../../../core/commands/choice.ts';
import { STATUS } from '../../../core/commands/next-command.ts';
import {
  type History,
  keptHistory,
  losingHistories,
  losingHosts,
  undecidedHistories,
} from '../../../etcd/model/histories/decide.ts';
import { describeHistory, describeLoss, listHosts, serves } from '../../../etcd/model/histories/describe.ts';
import type { Finding } from '../../finding.ts';
import type { NodeState, Situation } from '../../situation.ts';
import type { ClusterEvidence } from '../check.ts';
import { findLoneFounder } from './lone-founder.ts';

/** Has each history saved, and then asks for the choice. No step before that choice changes a member. */
export function choiceOfHistory(evidence: ClusterEvidence): readonly Finding[] {
  const undecided = undecidedHistories(evidence.histories);
  if (undecided.length === 0) return [];
  const saves = undecided.filter(history => !isSaved(history, evidence)).map(saveHistory);
  const choices = undecided.map(history => keepChoice(history, undecided));
  const note = saves.length > 0 ? 'Save each history, and then choose' : 'Each history is saved';
  return [
    ...saves,
    {
      kind: 'histories-differ',
      text: `the data have ${undecided.length === 2 ? 'two' : undecided.length} histories, as after a recovery by hand, and only you can choose between them`,
      evidence: undecided.map(describeHistory),
      note,
      choices,
      isLast: true,
    },
  ];
}

const isSaved = ({ newestHost }: History, { survivorSnapshots }: Situation): boolean =>
  survivorSnapshots?.has(newestHost) === true;

function saveHistory({ newestHost: node }: History): Finding {
  return {
    kind: 'history-unsaved',
    node,
    text: `no snapshot has the history on ${node}`,
    command: { playbook: 'snapshot-without-quorum', inputs: { node } },
    isImplied: true,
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
    cost: consequences.filter(Boolean).join('; ') || undefined,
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
  const loss = describeLoss([history]);
  return `you have chosen the cluster on ${listHosts([kept])}${loss ? `, which gives up ${loss}` : ''}`;
}

/** Explains the data on a node whose history has lost. Returns undefined for any other node. */
export function describeLosingNode(node: string, { histories }: Situation): string | undefined {
  const kept = keptHistory(histories);
  const history = losingHistories(histories).find(({ cluster }) => cluster.hosts.includes(node));
  return kept && history && `${node} has another history of the data, but ${whyItLoses(history, kept)}`;
}

/** Has a history that was given up stopped. A run does that, because clients may write to it until then. */
export function aboutLosingHistory(history: History, evidence: ClusterEvidence): Finding | undefined {
  const { histories = [] } = evidence;
  const kept = keptHistory(histories);
  if (!kept) return undefined;
  const nodes = history.cluster.hosts;
  const outage = serves(history) && !serves(kept) ? '. Clients cannot write until that has a quorum again' : '';
  return {
    kind: 'cluster-apart',
    concerns: nodes,
    text: `etcd on ${listHosts([history])} runs with another history of the data than the cluster on ${listHosts([kept])}`,
    evidence: histories.map(describeHistory),
    command: { playbook: 'stop-old-members', inputs: { nodes } },
    note: `Stop it, and save its data: ${whyItLoses(history, kept)}${outage}`,
    choices: [keepChoice(history, histories, 'Only to keep')],
    isLast: true,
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
