// Shows what is at the paths and ports that the errors of a finding name, and what else refers to them.

import { holderOf } from '../../../facts/host/listeners.ts';
import type { NodeReport } from '../../../facts/host/node-report.ts';
import type { Finding } from '../../finding.ts';
import { type ClusterEvidence, type ExaminedNode, isExamined } from '../check.ts';
import { changedFiles } from './changes.ts';
import { describeFile } from './files.ts';

export function withNamedThings(finding: Finding, evidence: ClusterEvidence): Finding {
  const { text, hint, evidence: details = [] } = finding;
  const node = evidence.nodes.find(({ name }) => name === finding.node);
  if (!isExamined(node)) return finding;
  const errors = [text, ...details].join(' ');
  const things = [...describePaths(errors, node.report), ...describePort(errors, node.report)];
  const lines = things.map(line => `on ${node.name}, ${line}`);
  const rule = finding.kind === 'cannot-start' ? ruleAbout(text, node, evidence) : undefined;
  return {
    ...finding,
    ...(lines.length > 0 && { evidence: [...details, ...lines] }),
    ...(rule && { hint: [hint ?? [], rule].flat().join('. ') }),
  };
}

const wordsIn = (text: string): ReadonlySet<string> => new Set(text.split(/[^\w./@+-]+/));

/** Finds a changed file that names the same path as an obstacle, such as a rule of tmpfiles or a cron job. */
function ruleAbout(obstacle: string, node: ExaminedNode, evidence: ClusterEvidence): string | undefined {
  const paths = [...wordsIn(obstacle)].filter(word => word.startsWith('/'));
  const file = changedFiles(node, evidence).find(({ differingLines = [] }) =>
    paths.some(path => wordsIn(differingLines.join(' ')).has(path)),
  );
  return (
    file &&
    `A guess is that a change of this file has caused that, and will again unless you undo it: ${describeFile(file)}`
  );
}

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
