// Reports members that their clients burden with too many requests, watchers or leases.

import { type Advice, joinAdvice } from '../../../core/commands/advice.ts';
import { LEAK_THRESHOLDS, type Traffic, totalOf } from '../../evidence/requests.ts';
import type { Finding } from '../../finding.ts';
import type { PlacedMember } from '../../situation.ts';
import { ageOf } from '../../words.ts';
import { type ClusterEvidence, labelOf, memberReference } from '../check.ts';
import { FIND_CLIENT, loadOn, REDUCE_LOAD, starvation } from './load.ts';

export interface MemberTraffic extends Traffic {
  readonly member: PlacedMember;
}

/**
 * A few slow requests occur on any busy host. They count only beside heavy traffic, or if there are many, and either way
 * only if they are a considerable share of all.
 */
function isSlow({ slow, answers, sentBytes, receivedBytes }: Traffic): boolean {
  const asked = totalOf(answers);
  const isHeavy = asked >= 500 || sentBytes + receivedBytes >= 30_000_000;
  return isHeavy ? slow >= 3 && slow > asked / 20 : slow >= 10 && slow > asked / 4;
}

/** Returns the traffic of the members, if they were watched and all of them serve. */
export function memberTrafficIn({ cluster, workloads }: ClusterEvidence): readonly MemberTraffic[] {
  if (cluster.members.some(({ health }) => health !== 'healthy')) return [];
  return cluster.members.flatMap(member => {
    const traffic = workloads?.get(member.id)?.traffic;
    return traffic ? [{ ...traffic, member }] : [];
  });
}

type Burden = Advice & Pick<Finding, 'text' | 'guess' | 'shared'>;

/** Makes the finder of a rule from a function that describes how clients burden one member. */
const burdened =
  (describe: (watched: MemberTraffic, name: string) => Burden | undefined) =>
  (evidence: ClusterEvidence): readonly Finding[] =>
    memberTrafficIn(evidence).flatMap(watched => {
      const { member } = watched;
      const burden = describe(watched, labelOf(member));
      if (!burden) return [];
      const advice = starvation(member, evidence);
      return {
        kind: 'requests-slow',
        ...memberReference(member),
        ...burden,
        ...advice,
        evidence: loadOn(member, evidence),
      };
    });

export const leaks = burdened(({ watchers, newWatchers, leases, answers, durationMs }, name) => {
  if (watchers > LEAK_THRESHOLDS.watchers && newWatchers > 0)
    return {
      text: `etcd on ${name} has ${watchers} watchers, which take its memory, and got ${newWatchers} more in ${ageOf(durationMs)}`,
      guess: 'a client never closes its watches',
      ...joinAdvice('Restart that client, and have it close them', FIND_CLIENT),
    };
  const grants = totalOf(answers.filter(({ method }) => method === 'LeaseGrant'));
  if (leases <= LEAK_THRESHOLDS.leases || grants < 100) return undefined;
  return {
    text: `etcd has at least ${leases} leases, and ${name} granted ${grants} more in ${ageOf(durationMs)}`,
    guess: 'a client takes a lease for each key',
    ...joinAdvice('Have that client share its leases, or stop it', FIND_CLIENT),
  };
});

export const slowAnswers = burdened((watched, name) => {
  if (!isSlow(watched)) return undefined;
  return {
    text: `etcd on ${name} is slow to answer: in ${ageOf(watched.durationMs)}, ${watched.slow} requests took too long`,
    ...REDUCE_LOAD,
    shared: nodes => ({ text: `etcd on ${nodes.join(', ')} is slow to answer` }),
  };
});

export const laggingWatchers = burdened(({ slowWatchers }, name) => {
  if (slowWatchers === 0) return undefined;
  return {
    text: `${slowWatchers} watchers on ${name} do not keep up with the changes, so etcd holds their events back`,
    ...joinAdvice(
      'A client has stopped reading its watches, or watches too much. Restart it, or have it watch fewer keys',
      FIND_CLIENT,
    ),
  };
});
