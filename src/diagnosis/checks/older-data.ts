// Reports a cluster that has started empty while older data lie outside it.

import { joinAdvice } from '../../core/commands/advice.ts';
import { offer } from '../../core/commands/choice.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { revisionOf } from '../../etcd/model/cluster.ts';
import { isOfRefounding } from '../../etcd/model/survey/refounding.ts';
import { describeOlderData, type OlderData } from '../../facts/older-data.ts';
import { platformOf } from '../../platforms/registry.ts';
import { ACCEPT, manualSteps, onNode } from '../commands.ts';
import type { Finding } from '../finding.ts';
import { timeOf } from '../words.ts';
import { type ClusterEvidence, examinedMembers, isExamined } from './check.ts';
import { lossOf } from './identity.ts';
import { refoundingIn } from './started-empty.ts';

/** A cluster that has served for longer than this may well be meant, so only a person decides to stop it. */
const ACCIDENT_MS = 24 * 3_600_000;

export function olderDataOutside(evidence: ClusterEvidence): Finding | undefined {
  const { cluster, olderData, site, nowMs } = evidence;
  const [newest, ...others] = olderData?.found ?? [];
  if (!olderData || !newest || mayBeOutdated(newest, olderData.foundedMs, evidence)) return undefined;
  const { foundedMs } = olderData;
  const revision = revisionOf(cluster);
  const isAccident = newest.revision > revision && nowMs - foundedMs < ACCIDENT_MS;
  const command = [setAside(evidence, foundedMs), ...(newest.isNested ? moveUp(olderData.found, evidence) : [])].join(
    ' && ',
  );
  const isProvisioned = newest.node !== undefined && platformOf(site.cluster).traits.has_head_node;
  const warning = isProvisioned ? `Don't reboot ${newest.node}, because that deletes its data` : undefined;
  const goBack =
    'Unless you want the new cluster, stop it and move its data aside; quorate status then shows the way back to the older data';
  const accept = offer('If the new cluster is the one that you want', ACCEPT);
  return {
    kind: 'empty-members-run',
    text: `the cluster began empty at ${timeOf(foundedMs)} and is at revision ${revision}, but ${describeOlderData(newest)}`,
    evidence: others.map(describeOlderData),
    command: isAccident ? command : undefined,
    ...joinAdvice(warning, goBack, {
      choices: isAccident ? [accept] : [accept, offer('To stop it and move its data aside', command)],
    }),
    isLast: true,
  };
}

/** True if a member may have later data, or if the cluster or a snapshot is known to have had some. */
function mayBeOutdated({ revision }: OlderData, foundedMs: number, evidence: ClusterEvidence): boolean {
  const { survivors = [], unreadable = [] } = refoundingIn(evidence) ?? {};
  const hadMore = evidence.sightings?.some(seen => seen.atMs < foundedMs && seen.revision > revision) ?? false;
  return survivors.length + unreadable.length > 0 || (lossOf(evidence) !== undefined && hadMore);
}

/** Returns the commands that put data which lie one folder too deep where etcd looks for them. */
function moveUp(found: readonly OlderData[], evidence: ClusterEvidence): readonly string[] {
  return examinedMembers(evidence).flatMap(({ node }) => {
    const nested = found.find(one => one.isNested && one.node === node.name);
    return nested
      ? [onNode(node, shellCommand(['mv', `${nested.directory}/member`, `${node.report.data.directory}/member`]))]
      : [];
  });
}

/** If the new data stayed in place, the next check would advise starting their members again. */
function setAside(evidence: ClusterEvidence, foundedMs: number): string {
  const steps = manualSteps(evidence.site, evidence.overlay);
  // A node that has started empty since, and waits for its peers, would otherwise found the next empty cluster.
  const waiting = (evidence.strangers ?? [])
    .flatMap(({ cluster, nodes }) => (cluster.servingHosts.length === 0 ? nodes.filter(isExamined) : []))
    .filter(({ report }) => isOfRefounding(report.data, foundedMs));
  const nodes = [...examinedMembers(evidence).map(({ node }) => node), ...waiting];
  // A head node stops etcd only some time after the role is taken away, so etcd is also stopped directly.
  const stops = nodes.flatMap(node => [steps.stop(node), steps.stop({ ...node, role: null })]);
  const suffix = `.began-empty-${Math.floor(foundedMs / 1000)}`;
  const moves = nodes.flatMap(node => {
    const { data, host } = node.report;
    const walDir = host?.running?.values.get('wal-dir')?.value;
    const move = (from: string, beside: string): string => onNode(node, shellCommand(['mv', from, beside + suffix]));
    return [...(walDir ? [move(walDir, walDir)] : []), move(`${data.directory}/member`, data.directory)];
  });
  return [...new Set([...stops, ...moves])].join(' && ');
}
