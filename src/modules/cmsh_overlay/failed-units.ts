// BCM gives up on a unit that keeps failing, and tries again only after another commit.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';

/** systemd refuses to start a unit that has failed too often, also once the cause is gone. */
export const START_COMMANDS: readonly (readonly string[])[] = [
  ['systemctl', 'reset-failed', '--', 'etcd'],
  ['systemctl', 'start', '--no-block', '--', 'etcd'],
];

/** Returns the nodes whose etcd has failed. One that does not answer is left to the task that waits for it. */
export async function findFailedUnits(probe: Probe, nodes: readonly string[]): Promise<readonly string[]> {
  const { readState } = systemdUnit('etcd');
  const states = await Promise.all(nodes.map(node => orNothing(() => readState(probe.peer(node)))));
  return nodes.filter((_, at) => states[at] === 'failed');
}
