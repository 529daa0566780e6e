// Shows what is at the paths and ports that the errors of a finding name.

import { holderOf } from '../../../facts/host/listeners.ts';
import type { NodeReport } from '../../../facts/host/node-report.ts';
import type { Finding } from '../../finding.ts';
import { type ClusterEvidence, isExamined } from '../check.ts';

export function withMentionedItems(finding: Finding, evidence: ClusterEvidence): Finding {
  const { text, evidence: details = [] } = finding;
  const node = evidence.nodes.find(({ name }) => name === finding.node);
  if (!isExamined(node)) return finding;
  const errors = [text, ...details].join(' ');
  const things = [...describePaths(errors, node.report), ...describePort(errors, node.report)];
  const lines = things.map(line => `on ${node.name}, ${line}`);
  return lines.length > 0 ? { ...finding, evidence: [...lines, ...details] } : finding;
}

const wordsIn = (text: string): ReadonlySet<string> => new Set(text.split(/[^\w./@+-]+/));

function describePaths(errors: string, { namedPaths }: NodeReport): readonly string[] {
  const words = wordsIn(errors);
  const named = [...(namedPaths ?? [])].filter(([path]) => words.has(path));
  return named.slice(0, 2).map(([path, state]) => `${path} ${state}`);
}

function describePort(errors: string, report: NodeReport): readonly string[] {
  const [, port] = /:(\d+): \w+: address already in use/.exec(errors) ?? [];
  const holder = holderOf(port, report);
  if (!holder || errors.includes(`(process ${holder.pid})`)) return [];
  return [`${holder.program} (process ${holder.pid}) holds the port ${port}`];
}
