import { Failure } from '../core/failure.ts';
import type { MembershipView, Risk } from '../core/guard.ts';
import { probeOf, withoutGateways } from './host.ts';
import type { RunState } from './run-state.ts';

/** The inventory group of the hosts on which BCM runs etcd. */
export const ETCD_GROUP = 'etcd';

/**
 * Reads the current members through the first host of the group `etcd` that can; undefined if none can. With `assumed`
 * risks, returns the members as they would be after these.
 */
export async function readMembership(
  runState: RunState,
  assumed?: readonly Risk[],
): Promise<MembershipView | undefined> {
  const { deps, connections } = runState;
  for (const host of deps.inventory.groups.get(ETCD_GROUP) ?? []) {
    const connectionOptions = {
      connections,
      ...(connections.defaultLogin ? { login: connections.defaultLogin } : {}),
      task: 'membership',
      signal: deps.abort,
      clock: deps.clock,
      check: assumed !== undefined,
      ...(connections.frozen ? { frozen: true as const } : {}),
      assumed: assumed ?? [],
      progress: () => {},
    };
    try {
      const view = await deps.guard.membership(probeOf(host, withoutGateways(connectionOptions)), deps.access);
      if (view) return view;
    } catch (error) {
      // An unreachable host is no error here: the next one is tried.
      if (!(error instanceof Failure)) throw error;
    }
  }
  return undefined;
}
