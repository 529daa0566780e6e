// The runner's own waits for the members: after a change, in a proof, and before the final comparison.

import type { ClusterHosts } from '../../core/cluster.ts';
import type { Probe, Progress } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { type FindCause, type WaitResult, wait } from '../../host/wait.ts';
import type { ClusterContext } from './cluster-context.ts';
import { expectedVoters } from './life-cycle/cluster-record.ts';
import { probeForRun } from './membership.ts';

const POLL_MS = 1000;

interface ClusterWait<T> {
  readonly limitMs: number;
  read(): Promise<T>;
  isSettled(reading: T): boolean | Promise<boolean>;
  /** The host to examine. The default is that of a voter that should serve, and does not. */
  readonly suspect?: string | undefined;
  /** Shows the wait, if it is part of a task. */
  progress?(progress: Progress): void;
}

/** Repeats a reading until it is settled, its time is up, or a member needs a repair first. The caller judges the last one. */
export async function awaitCluster<T>(
  { access, hosts }: ClusterHosts,
  safety: ClusterContext,
  { limitMs, read, isSettled, suspect, progress }: ClusterWait<T>,
): Promise<WaitResult<T>> {
  const [from = ''] = hosts.length > 0 ? hosts : safety.inventory.hosts.keys();
  // Inside a task the change is already made, so a stop request takes effect only at the next poll.
  const probe = { ...probeForRun(from, safety), ...(progress && { progress, signal: new AbortController().signal }) };
  const examine = safety.deps.watchProspects?.(probe);
  let isHopeless = false;
  const findCause: FindCause<Probe> = async (host, starts) => {
    try {
      return await examine?.({ host, toleratesFailures: true }, starts);
    } catch (error) {
      rethrowUnlessFailure(error);
      isHopeless = error.code === 'stalled';
      if (isHopeless) safety.emit({ type: 'warning', message: error.message });
      return undefined;
    }
  };
  return await wait(probe, {
    everyMs: POLL_MS,
    limit: { ms: limitMs },
    findCause,
    read,
    async whyWait(reading, { starts }) {
      if ((await isSettled(reading)) || isHopeless) return undefined;
      const record = safety.history.at(access);
      const host = suspect ?? (record && expectedVoters(record).find(({ serves }) => !serves)?.host) ?? '';
      return {
        progress: starts.progress ?? { text: 'waiting until the members are healthy again' },
        suspect: safety.inventory.hosts.has(host) ? probeForRun(host, safety) : undefined,
      };
    },
  });
}
