// The runner's own waits for the members: after a change, in a proof, and before the final comparison.

import type { ClusterHosts } from '../../core/cluster.ts';
import type { Probe, Progress } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { type FindCause, type WaitResult, wait } from '../../host/wait.ts';
import type { ClusterContext } from './cluster-context.ts';
import { type ClusterRecord, expectedVoters } from './life-cycle/cluster-record.ts';
import { probeForRun, readAndRecordMembership } from './membership.ts';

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

/** Before the kubelet starts etcd, it may try twice to reach the node's API server, which is waiting for that etcd. */
const KUBELET_DELAY_MS = 120_000;

/** Returns how long a stop or a start may need to take effect. */
export const effectLimitMs = ({ connections }: ClusterContext): number =>
  LIMITS.effect.ms + (connections.platform.etcd.supervisor === undefined ? 0 : KUBELET_DELAY_MS);

/** Reads and records the members until nothing is pending any more, or an effect has had its time. */
export async function readWhile(
  isPending: (record: ClusterRecord) => boolean | Promise<boolean>,
  cluster: ClusterHosts,
  safety: ClusterContext,
): Promise<void> {
  await awaitCluster(cluster, safety, {
    limitMs: effectLimitMs(safety),
    read: () => readAndRecordMembership(safety, cluster).then(() => safety.history.at(cluster.access)),
    isSettled: async record => !record || !(await isPending(record)),
  });
}
