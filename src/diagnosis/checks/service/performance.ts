// Checks for signs of an unstable cluster: frequent elections, slow disks and slow peers.

import { NO_RESULT } from '../../../etcd/client/paths/follow.ts';
import { RECENT_MS } from '../../../facts/host/log/node-log.ts';
import type { Finding } from '../../finding.ts';
import type { Latency, MemberMetrics, PlacedMember } from '../../situation.ts';
import { ageOf, timeOf } from '../../words.ts';
import {
  about,
  type Check,
  type ClusterEvidence,
  examinedMembers,
  labelOf,
  unexamined,
  WITHOUT_QUORUM,
} from '../check.ts';
import { lossyNetwork, quotesFrom } from '../member/quotes.ts';
import { loadOn, REDUCE_LOAD, starvation } from './load.ts';

/** This many elections in ten minutes count as unstable. A single leader failure causes only one or two. */
const MANY_ELECTIONS = 3;

/** Trouble that has not recurred for this long counts as over, unless it used to come at longer intervals. */
const QUIET_MS = 60_000;

export const checkLeader: Check = evidence => {
  const { cluster, nowMs } = evidence;
  const proof = `fewer than ${MANY_ELECTIONS} unplanned elections in ten minutes, or they have ended`;
  const gaps = cluster.linearizable ? unexamined(evidence) : [WITHOUT_QUORUM];
  const reports = examinedMembers(evidence).map(({ node }) => node.report);
  // The failure and the return of a member cause elections, so only those since all have been running count.
  const togetherMs = Math.min(
    ...reports.map(({ clockMs, unit }) => (unit.hasProcess ? clockMs - unit.sinceMs : RECENT_MS)),
  );
  const ages = reports.flatMap(({ electionAgesMs }) => electionAgesMs).filter(ageMs => ageMs < togetherMs);
  const lacksLeader = cluster.linearizable && cluster.leaderId === undefined ? [NO_LEADER] : [];
  if (ages.length < MANY_ELECTIONS) return { findings: lacksLeader, gaps, proof };
  const changes = `the leader changed ${ages.length} times in the last ten minutes`;
  const sinceLastMs = Math.min(...ages);
  const quietMs = Math.max(QUIET_MS, (2 * (Math.max(...ages) - sinceLastMs)) / (ages.length - 1));
  if (sinceLastMs >= quietMs) {
    const note = `${changes}, but not for ${ageOf(sinceLastMs)}; this note will be gone by ${timeOf(nowMs - sinceLastMs + RECENT_MS)}`;
    return { findings: lacksLeader, remarks: [note], gaps, proof };
  }
  const unstable: Finding = {
    kind: 'leader-unstable',
    text: `${changes}, and writes pause at each of these elections`,
    evidence: examinedMembers(evidence).flatMap(({ member, node }) => [
      ...quotesFrom(node).slice(0, 1),
      ...loadOn(member, evidence),
    ]),
    hint: `${whyElections(evidence)}. Without another election, this warning ends in ${ageOf(quietMs - sinceLastMs)}`,
  };
  return { findings: [unstable], gaps, proof };
};

function whyElections(evidence: ClusterEvidence): string {
  const [cause] = examinedMembers(evidence).flatMap(
    ({ member, node }) => starvation(member, evidence) ?? lossyNetwork(member, node, evidence) ?? [],
  );
  return (
    cause ??
    'The cause is not known. A slow disk, a busy processor or an unsuitable --election-timeout are guesses; `vmstat 1 5` on the members shows the first two'
  );
}

export const NO_LEADER: Finding = {
  kind: 'no-leader',
  text: 'the voters do not agree on a leader',
  hint: 'An election takes a few seconds, so check once more. If it lasts longer, the logs of the members have the cause',
};

/** Reports members that have a leader, and yet confirm no read in time. */
export function overloaded(evidence: ClusterEvidence): Finding {
  const lines = examinedMembers(evidence).flatMap(({ member, node }) => {
    const { raftIndex = 0, raftAppliedIndex = 0 } = member.status ?? {};
    const backlog =
      raftIndex > raftAppliedIndex ? [`${node.name} has yet to apply ${raftIndex - raftAppliedIndex} entries`] : [];
    return [...backlog, ...loadOn(member, evidence), ...quotesFrom(node).slice(0, 1)];
  });
  return {
    kind: 'leader-overloaded',
    text: 'the members agree on a leader, but they answer no read in time',
    evidence: lines,
    hint: `Too many requests or a stalled disk are guesses; a restart would not help. ${REDUCE_LOAD}`,
  };
}

/** The 99th percentiles at which etcd's own alerts fire (contrib/mixin), as bounds of its histograms, in seconds. */
export const LATENCY_LIMITS = { fsync: 0.512, commit: 0.256, peer: 0.2048 } as const;

/** The minimum number of slow operations for a warning. Fewer, as during startup, are not statistically meaningful. */
const FEW = 5;

const AFTER_WINDOW = 'This warning ends when two checks, a minute apart, find no new delay';

const isSlow = ({ count, slow }: Latency): boolean => slow >= FEW && slow > count / 100;

function slowShare(metrics: MemberMetrics, kind: keyof typeof LATENCY_LIMITS, what: string): readonly string[] {
  const latency = metrics.latencies[kind];
  const limit = `${Math.round(LATENCY_LIMITS[kind] * 1000)} ms`;
  return isSlow(latency) ? [`${latency.slow} of ${latency.count} ${what} took more than ${limit}`] : [];
}

interface Measured {
  readonly member: PlacedMember;
  readonly metrics: MemberMetrics;
}

function slowDisk({ member, metrics }: Measured, evidence: ClusterEvidence): readonly Finding[] {
  const shares = [...slowShare(metrics, 'fsync', 'writes of the log'), ...slowShare(metrics, 'commit', 'commits')];
  if (shares.length === 0) return [];
  return [
    {
      kind: 'disk-slow',
      ...about(member),
      evidence: loadOn(member, evidence),
      text: `the disk of ${labelOf(member)} is too slow for etcd: in the last ${ageOf(metrics.windowMs)}, ${shares.join(', and ')}`,
      hint: `${starvation(member, evidence) ?? 'Stop whatever else writes much to it, or give etcd a faster disk or one of its own'}. ${AFTER_WINDOW}`,
    },
  ];
}

/** A slow member or link delays the round trips of both its ends, so the member with the most delays is the suspect. */
function slowPeers(all: readonly Measured[], evidence: ClusterEvidence): readonly Finding[] {
  const shareOf = ({ metrics: { latencies } }: Measured): number => latencies.peer.slow / latencies.peer.count;
  const [worst, ...others] = all
    .filter(({ metrics }) => isSlow(metrics.latencies.peer))
    .toSorted((a, b) => shareOf(b) - shareOf(a));
  if (!worst) return [];
  const { member, metrics } = worst;
  const names = others.map(other => labelOf(other.member)).toSorted();
  const more = names.length > 0 ? `; there are such delays on ${names.join(', ')} too` : '';
  return [
    {
      kind: 'peers-slow',
      ...about(member),
      evidence: all.flatMap(one => loadOn(one.member, evidence)),
      text: `the other members answer ${labelOf(member)} slowly: in the last ${ageOf(metrics.windowMs)}, ${slowShare(metrics, 'peer', 'round trips').join()}${more}`,
      hint: `An overloaded member is one guess. ${REDUCE_LOAD}. A congested network is the other, which \`ping\` between the members would confirm. ${AFTER_WINDOW}`,
    },
  ];
}

/** Reports a member that serves, while its node gives neither the metrics nor the result of a test in time. */
function tooSlowToMeasure(member: PlacedMember, evidence: ClusterEvidence): readonly Finding[] {
  const hasNoResult = evidence.paths?.some(({ from, message }) => from === member.node && message === NO_RESULT);
  if (member.health !== 'healthy' || !hasNoResult || evidence.metrics?.has(member.id)) return [];
  return [
    {
      kind: 'requests-slow',
      ...about(member),
      text: `etcd on ${labelOf(member)} serves, but the measurements on its node did not end within ten seconds`,
      evidence: loadOn(member, evidence),
      hint: starvation(member, evidence) ?? `A guess is that this node or its network is overloaded. ${REDUCE_LOAD}`,
    },
  ];
}

export const checkLatency: Check = evidence => {
  const running = evidence.cluster.members.filter(({ status }) => status);
  const measured = running.flatMap(member => {
    const metrics = evidence.metrics?.get(member.id);
    return metrics ? [{ member, metrics }] : [];
  });
  const findings = [
    ...measured.flatMap(one => slowDisk(one, evidence)),
    ...slowPeers(measured, evidence),
    ...running.flatMap(member => tooSlowToMeasure(member, evidence)),
  ];
  const isOver = ({ memberId = '' }: Finding): boolean => (evidence.metrics?.get(memberId)?.quietMs ?? 0) >= QUIET_MS;
  return {
    findings: findings.filter(finding => !isOver(finding)),
    remarks: findings
      .filter(isOver)
      .map(({ text }) => `${text}; that has ended, and this note will be gone within ten minutes`),
    gaps: withoutMetrics(evidence),
    proof: "disks and peers are within etcd's limits",
  };
};

export function withoutMetrics({ cluster, metrics }: ClusterEvidence): readonly string[] {
  const running = cluster.members.filter(({ status }) => status);
  const unread = running.filter(({ id }) => !metrics?.has(id));
  if (running.length > 0 && unread.length === 0) return [];
  return [`${unread.map(labelOf).join(', ') || 'the members'} gave no metrics`];
}
