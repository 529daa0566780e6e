// BCM gives up on a unit that keeps failing, and tries again only after another commit.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { switchedHosts } from '../../etcd/client/assumed.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';

/** systemd refuses to start a unit that has failed too often, even after the cause is fixed. */
export const START_COMMANDS: readonly (readonly string[])[] = [
  ['systemctl', 'reset-failed', '--', 'etcd'],
  ['systemctl', 'start', '--no-block', '--', 'etcd'],
];

/**
 * Returns the nodes whose etcd has failed. An unreachable node is ignored, because the task that waits for it reports
 * that.
 */
export async function findFailedUnits(probe: Probe, nodes: readonly string[]): Promise<readonly string[]> {
  const { readState } = systemdUnit('etcd');
  // After a change that is only assumed, the unit still shows its state from before.
  const switched = probe.assumed.flatMap(switchedHosts);
  const untouched = nodes.filter(node => !switched.includes(node));
  const states = await Promise.all(untouched.map(node => orNothing(() => readState(probe.peer(node)))));
  return untouched.filter((_, at) => states[at] === 'failed');
}
