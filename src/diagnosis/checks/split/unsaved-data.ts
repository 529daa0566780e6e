// Findings about the data of old members that were neither saved nor given up, and that a boot under BCM would delete.
import { formatCommand, type NextRun } from '../../../core/commands/next-command.ts';
import type { Finding } from '../../finding.ts';
import { installerWaits } from '../absent.ts';
import { type ClusterEvidence, nodeNamed } from '../check.ts';

const listed = (nodes: readonly string[]): string => nodes.join(', ');

const ending = (nodes: readonly string[]): NextRun => ({ playbook: 'protect-data', inputs: { nodes, end: true } });

export function endangeredData(evidence: ClusterEvidence): readonly Finding[] {
  const { missing: nodes = [], asking = [] } = evidence.protection ?? {};
  const outside = asking.filter(name => !evidence.cluster.members.some(({ node }) => node === name));
  const questions = outside.map(name => ({
    ...installerWaits(nodeNamed(name, evidence), evidence.site),
    node: name,
    evidence: ['its old data may have writes that exist nowhere else'],
  }));
  if (nodes.length === 0) return questions;
  const unprotected: Finding = {
    kind: 'data-unprotected',
    concerns: nodes,
    text: `the next boot deletes the data on ${listed(nodes)}, which may have writes that exist nowhere else`,
    command: { playbook: 'protect-data', inputs: { nodes } },
    note: 'A boot keeps the data of etcd only on a node with the role. Protect them before you switch anything on',
  };
  return [unprotected, ...questions];
}

export function unsavedOldData({ unsavedNodes: nodes = [], protection }: ClusterEvidence): Finding | undefined {
  if (nodes.length === 0) return undefined;
  const areProtected = nodes.every(node => protection?.needed.includes(node));
  return {
    kind: 'history-unsaved',
    concerns: nodes,
    text: `the old data on ${listed(nodes)} may have writes that exist nowhere else`,
    command: { playbook: 'stop-old-members', inputs: { nodes } },
    note: areProtected
      ? 'Save them, which also ends their protection'
      : 'Save them now, because the next boot deletes the data of a node without the role',
  };
}

export function lostOldData({ emptiedHosts: nodes = [] }: ClusterEvidence): Finding | undefined {
  if (nodes.length === 0) return undefined;
  return {
    kind: 'old-data-gone',
    concerns: nodes,
    text: `the old data on ${listed(nodes)} are gone, and may have had writes that the cluster lacks`,
    note: 'Only a snapshot or a copy can still have such writes. This is reported once',
  };
}

export function needlessProtection({ protection }: ClusterEvidence): Finding | undefined {
  const { needless: nodes = [] } = protection ?? {};
  if (nodes.length === 0) return undefined;
  return {
    kind: 'protection-needless',
    concerns: nodes,
    text: `the install mode of ${listed(nodes)} is still NOSYNC, although no data directory needs that any more`,
    command: ending(nodes),
    note: 'Put the earlier settings back, so that a boot brings image updates again. Old data beside a member are saved first',
  };
}

export function describeProtection({ protection, site }: ClusterEvidence): readonly string[] {
  const { needed: nodes = [] } = protection ?? {};
  if (nodes.length === 0) return [];
  const giveUp = formatCommand({ ...ending(nodes), allow: ['only-copy'] }, site);
  return [
    `the old data on ${listed(nodes)} are protected (installmode NOSYNC, so no image updates) until they are saved. Only to give them up: ${giveUp}`,
  ];
}
