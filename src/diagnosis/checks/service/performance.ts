// Checks for signs of an unstable cluster: frequent elections, slow disks and slow peers.

import { joinAdvice } from '../../../core/commands/advice.ts';
import { offer } from '../../../core/commands/choice.ts';
import { NO_RESULT } from '../../../etcd/client/paths/follow.ts';
import { RECENT_MS } from '../../../facts/host/log/node-log.ts';
import { type Finding, nodesOf } from '../../finding.ts';
import type { Latency, MemberMetrics, PlacedMember } from '../../situation.ts';
import { ageOf, timeOf } from '../../words.ts';
import {
  type Check,
  type ClusterEvidence,
  describeUnexamined,
  examinedMembers,
  labelOf,
  memberReference,
  WITHOUT_QUORUM,
} from '../check.ts';
import { lossyNetwork, quotesFrom } from '../member/quotes.ts';
import { FREE_PROCESSOR, isStarved, loadOn, REDUCE_LOAD, starvation } from './load.ts';

/** This many elections in ten minutes count as unstable. A single leader failure causes only one or two. */
const MANY_ELECTIONS = 3;

/** Trouble that has not recurred for this long counts as over, unless it used to come at longer intervals. */
const QUIET_MS = 60_000;

interface Elections {
  readonly count: number;
  readonly sinceLastMs: number;
  /** After this time without another one, they count as over. */
  readonly quietMs: number;
}

function frequentElections(evidence: ClusterEvidence): Elections | undefined {
  const reports = examinedMembers(evidence).map(({ node }) => node.report);
  // The failure and the return of a member cause elections, so only those since all have been running count.
  const togetherMs = Math.min(
    ...reports.map(({ clockMs, unit }) => (unit.hasProcess ? clockMs - unit.sinceMs : RECENT_MS)),
  );
  const ages = reports.flatMap(({ electionAgesMs }) => electionAgesMs).filter(ageMs => ageMs < togetherMs);
  if (ages.length < MANY_ELECTIONS) return undefined;
  const sinceLastMs = Math.min(...ages);
  const quietMs = Math.max(QUIET_MS, (2 * (Math.max(...ages) - sinceLastMs)) / (ages.length - 1));
  return { count: ages.length, sinceLastMs, quietMs };
}

const describeElections = ({ count }: Elections): string => `the leader changed ${count} times in the last ten minutes`;

export const checkLeader: Check = evidence => {
  const proof = `fewer than ${MANY_ELECTIONS} unplanned elections in ten minutes, or they have ended`;
  const gaps = evidence.cluster.linearizable ? describeUnexamined(evidence) : [WITHOUT_QUORUM];
  const elections = frequentElections(evidence);
  if (!elections || elections.sinceLastMs < elections.quietMs) return { gaps, proof };
  const { sinceLastMs } = elections;
  const end = timeOf(evidence.nowMs - sinceLastMs + RECENT_MS);
  const note = `${describeElections(elections)}, but not for ${ageOf(sinceLastMs)}; this note will be gone by ${end}`;
  return { remarks: [note], gaps, proof };
};

export function unstableLeader(evidence: ClusterEvidence): Finding | undefined {
  const elections = frequentElections(evidence);
  if (!elections || elections.sinceLastMs >= elections.quietMs) return undefined;
  const members = examinedMembers(evidence);
  const [starved] = members.flatMap(({ member }) => starvation(member, evidence) ?? []);
  const [lossy] = members.flatMap(({ member, node }) => lossyNetwork(member, node, evidence) ?? []);
  const advice = starved ?? {
    choices: [offer('To find a slow disk or a busy processor, on the members', 'vmstat 1 5')],
  };
  return {
    kind: 'leader-unstable',
    text: `${describeElections(elections)}, and writes pause at each of these elections`,
    evidence: members.flatMap(({ member, node }) => [...quotesFrom(node).slice(0, 1), ...loadOn(member, evidence)]),
    guess: starved ? undefined : lossy,
    ...joinAdvice(
      advice,
      `Without another election, this warning ends in ${ageOf(elections.quietMs - elections.sinceLastMs)}`,
    ),
  };
}

export const NO_LEADER: Finding = {
  kind: 'no-leader',
  text: 'the voters do not agree on a leader',
  note: 'An election takes a few seconds, so check once more. If it lasts longer, the logs of the members have the cause',
};

/** Reports members that have a leader, and yet confirm no read in time. */
export function overloadFindings(evidence: ClusterEvidence): Finding {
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
    guess: 'too many requests, or a stalled disk',
    ...joinAdvice('A restart would not help', REDUCE_LOAD),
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

const measuredIn = ({ cluster, metrics }: ClusterEvidence): readonly Measured[] =>
  cluster.members.flatMap(member => {
    const own = member.status && metrics?.get(member.id);
    return own ? [{ member, metrics: own }] : [];
  });

const isOver = ({ metrics }: Measured): boolean => (metrics.quietMs ?? 0) >= QUIET_MS;

const stillDelayed = (evidence: ClusterEvidence): readonly Measured[] =>
  measuredIn(evidence).filter(one => !isOver(one));

const diskDelays = ({ metrics }: Measured): readonly string[] => [
  ...slowShare(metrics, 'fsync', 'writes of the log'),
  ...slowShare(metrics, 'commit', 'commits'),
];

const peerDelays = ({ metrics }: Measured): readonly string[] => slowShare(metrics, 'peer', 'round trips');

const describeDelays = ({ member, metrics }: Measured, delays: readonly string[]): string =>
  `on ${labelOf(member)}, in the last ${ageOf(metrics.windowMs)}, ${delays.join(', and ')}`;

const namesOf = (some: readonly Measured[]): string =>
  some
    .map(({ member }) => labelOf(member))
    .toSorted()
    .join(', ');

/** A lack of processor time makes the disk and the network look slow too. */
export function shortOfProcessor(evidence: ClusterEvidence): Finding | undefined {
  const isDelayed = (one: Measured): boolean => diskDelays(one).length + peerDelays(one).length > 0;
  const starved = stillDelayed(evidence).filter(one => isDelayed(one) && isStarved(one.member, evidence));
  if (starved.length === 0) return undefined;
  return {
    kind: 'processor-short',
    concerns: nodesOf(starved.map(({ member }) => member)),
    text: `etcd on ${namesOf(starved)} gets too little processor time, which slows all that it does`,
    evidence: starved.flatMap(({ member }) => loadOn(member, evidence)),
    ...joinAdvice(FREE_PROCESSOR, AFTER_WINDOW),
  };
}

export function slowDisks(evidence: ClusterEvidence): Finding | undefined {
  const slow = stillDelayed(evidence).filter(one => diskDelays(one).length > 0);
  if (slow.length === 0) return undefined;
  const subject = slow.length === 1 ? `the disk of ${namesOf(slow)} is` : `the disks of ${namesOf(slow)} are`;
  return {
    kind: 'disk-slow',
    concerns: nodesOf(slow.map(({ member }) => member)),
    text: `${subject} too slow for etcd`,
    evidence: [
      ...slow.map(one => describeDelays(one, diskDelays(one))),
      ...slow.flatMap(({ member }) => loadOn(member, evidence)),
    ],
    note: `Stop other programs that write heavily to that disk, or give etcd a faster disk or one of its own. ${AFTER_WINDOW}`,
  };
}

/** A slow member or link delays the round trips of both its ends, so the member with the most delays is the suspect. */
export function slowPeers(evidence: ClusterEvidence): Finding | undefined {
  const shareOf = ({ metrics: { latencies } }: Measured): number => latencies.peer.slow / latencies.peer.count;
  const slow = stillDelayed(evidence).filter(one => peerDelays(one).length > 0);
  const [worst] = slow.toSorted((a, b) => shareOf(b) - shareOf(a));
  if (!worst) return undefined;
  return {
    kind: 'peers-slow',
    ...memberReference(worst.member),
    text: `the other members answer ${labelOf(worst.member)} slowly`,
    evidence: [
      ...slow.map(one => describeDelays(one, peerDelays(one))),
      ...measuredIn(evidence).flatMap(({ member }) => loadOn(member, evidence)),
    ],
    guess: 'a congested network, which ping between the members would confirm',
    ...joinAdvice(REDUCE_LOAD, AFTER_WINDOW),
  };
}

/** Reports the members that serve, while their nodes give neither the metrics nor the result of a test in time. */
export function tooSlowToMeasure(evidence: ClusterEvidence): readonly Finding[] {
  const { cluster, paths, metrics } = evidence;
  const hasNoResult = ({ node }: PlacedMember): boolean =>
    paths?.some(({ from, end, message }) => from === node && end === 'unknown' && message === NO_RESULT) === true;
  return cluster.members
    .filter(member => member.status && member.health === 'healthy' && hasNoResult(member) && !metrics?.has(member.id))
    .map(member => ({
      kind: 'requests-slow',
      ...memberReference(member),
      text: `etcd on ${labelOf(member)} serves, but the measurements on its node did not end within ten seconds`,
      evidence: loadOn(member, evidence),
      ...(starvation(member, evidence) ?? REDUCE_LOAD),
    }));
}

export const checkLatency: Check = evidence => ({
  remarks: measuredIn(evidence)
    .filter(isOver)
    .map(one => ({ one, delays: [...diskDelays(one), ...peerDelays(one)] }))
    .filter(({ delays }) => delays.length > 0)
    .map(
      ({ one, delays }) =>
        `${describeDelays(one, delays)}; that has ended, and this note will be gone within ten minutes`,
    ),
  gaps: withoutMetrics(evidence),
  proof: "disks and peers are within etcd's limits",
});

export function withoutMetrics({ cluster, metrics }: ClusterEvidence): readonly string[] {
  const running = cluster.members.filter(({ status }) => status);
  const unread = running.filter(({ id }) => !metrics?.has(id));
  if (running.length > 0 && unread.length === 0) return [];
  return [`${unread.map(labelOf).join(', ') || 'the members'} gave no metrics`];
}
