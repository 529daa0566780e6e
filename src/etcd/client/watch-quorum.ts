import type { ClusterAccess } from '../../core/cluster.ts';
import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { wait } from '../../host/wait.ts';
import { seenHosts } from './client.ts';
import { readCluster } from './read-cluster.ts';

/**
 * The interval between quorum checks during a restart. A normal restart finishes before the first check, and an
 * election finishes between two checks.
 */
const POLL_MS = 4000;

/**
 * The smallest cluster whose quorum is watched during a restart. In a smaller one, restarting any member always
 * interrupts the quorum.
 */
const MIN_MEMBERS = 3;

/**
 * Waits for the member on `probe`'s host to restart. etcd reports that it has started only once it has a quorum, so the
 * wait would never end if the other members failed. In that case this throws Failure `no-quorum`, without cancelling
 * the restart.
 */
export async function whileQuorumHolds<T>(probe: Probe, access: ClusterAccess, restart: Promise<T>): Promise<T> {
  const hosts = seenHosts(probe, access);
  if (hosts.length < MIN_MEMBERS || !hosts.includes(probe.name)) return await restart;
  const ended = new AbortController();
  try {
    return await Promise.race([restart, failWithoutQuorum(probe, access, ended.signal)]);
  } finally {
    ended.abort();
  }
}

async function failWithoutQuorum(probe: Probe, access: ClusterAccess, signal: AbortSignal): Promise<never> {
  await probe.clock.sleep(POLL_MS, signal);
  const waiter = { ...probe, signal };
  await wait(waiter, {
    everyMs: POLL_MS,
    read: () => lacksQuorum(probe, access),
    whyWait: async (isLost, { heldMs }) => (isLost && (await heldMs(isLost)) > 0 ? undefined : {}),
  });
  throw new Failure('no-quorum', `the cluster has lost its quorum while etcd on ${probe.name} was restarting`, {
    note: 'restart no other member',
    choices: [seeStatus('To see why the others do not answer')],
  });
}

/** True if the cluster has no quorum. Returns false if that cannot be determined. */
export async function lacksQuorum(probe: Probe, access: ClusterAccess): Promise<boolean> {
  try {
    return !(await readCluster(probe, access)).cluster.linearizable;
  } catch (error) {
    if (!(error instanceof Failure)) throw error;
    return error.code === 'no-quorum';
  }
}
