// The time that the starts of voters take: before a change that needs them, and during one that restarts them.
import {
  type GuardContext,
  type MembershipRisk,
  refusalsOf,
  type ServiceRisk,
  type Verdict,
} from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { readStartOn } from '../../host/start-watch.ts';
import { wait } from '../../host/wait.ts';
import { etcdctlHosts } from '../client/client.ts';
import { nodeOf } from '../client/find-member.ts';
import { lastReadingOf } from '../client/read-cluster.ts';
import { votersOf } from '../model/cluster.ts';
import { quorumOf } from '../model/quorum-status.ts';

const POLL_MS = 1000;

/** The refusals that can end by themselves when voters come back. */
const FOR_MISSING_VOTERS: readonly string[] = ['voters-down', 'voter-down', 'quorum-lost', 'unseen'];

/**
 * If a change is refused because of voters that are all starting, waits for the end of their starts and returns true.
 * A member that the change itself is about is not waited for, because it may need that change.
 */
export async function awaitStartingVoters(
  risk: MembershipRisk | ServiceRisk,
  verdict: Verdict,
  { probe, allows }: GuardContext,
): Promise<boolean> {
  const isHeldUp = refusalsOf(verdict).some(({ name }) => FOR_MISSING_VOTERS.includes(name) && !allows?.(name));
  const hosts = etcdctlHosts(probe, risk.access);
  const missing = verdict.before ? verdict.before.voters - verdict.before.healthy : quorumOf(hosts.length);
  if (!isHeldUp || missing === 0 || probe.frozen) return false;
  // Without a quorum, it is not known which voters are missing.
  const voters = votersOf(lastReadingOf(probe, risk.access)?.cluster.members ?? []);
  const down = voters.filter(({ health }) => health !== 'healthy').flatMap(voter => nodeOf(probe, voter) ?? []);
  let hasWaited = false;
  await wait(probe, {
    everyMs: POLL_MS,
    hosts: (down.length === missing ? down : hosts).filter(
      host => risk.kind !== 'service' || !risk.hosts.includes(host),
    ),
    read: starts => starts.refresh(),
    whyWait(_, { starts }) {
      if (starts.starting.length < (hasWaited ? 1 : missing)) return undefined;
      hasWaited = true;
      return { progress: starts.progress };
    },
  });
  return hasWaited;
}

/** Returns how long the slowest of these members took for its last start, or undefined if none has a record of that. */
export async function readLongestStartMs(probe: Probe, hosts: readonly string[]): Promise<number | undefined> {
  const starts = await Promise.all(hosts.map(host => readStartOn(probe, host)));
  const times = starts.flatMap(start => start?.tookMs ?? []);
  return times.length > 0 ? Math.max(...times) : undefined;
}
