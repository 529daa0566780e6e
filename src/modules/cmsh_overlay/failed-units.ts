// Without a commit, a unit that has failed waits for BCM's next attempt, and systemd may refuse that one.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { switchedHosts } from '../../etcd/client/assumed.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { parseOptions } from '../../etcd/model/settings.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';

/** systemd refuses to start a unit that has failed too often, even after the cause is fixed. */
export const START_COMMANDS: readonly (readonly string[])[] = [
  ['systemctl', 'reset-failed', '--', 'etcd'],
  ['systemctl', 'start', '--no-block', '--', 'etcd'],
];

/**
 * Returns the nodes whose etcd has failed and needs another start. An unreachable node is ignored, because the task that
 * waits for it reports that.
 */
export async function findFailedUnits(
  probe: Probe,
  nodes: readonly string[],
  roleOptionsOf: (node: string) => readonly string[],
): Promise<readonly string[]> {
  const needsStart = async (node: Probe): Promise<boolean> => {
    const state = await orNothing(() => systemdUnit('etcd').readState(node));
    return state === 'failed' && !(await orNothing(() => hasUnitOfOldMember(node, roleOptionsOf(node.name))));
  };
  // After a change that is only assumed, the unit still shows its state from before.
  const switched = probe.assumed.flatMap(switchedHosts);
  const untouched = nodes.filter(node => !switched.includes(node));
  const needed = await Promise.all(untouched.map(node => needsStart(probe.peer(node))));
  return untouched.filter((_, at) => needed[at]);
}

/**
 * True if the node's role lets it join the cluster, but its unit does not yet. BCM rewrites and starts the unit some time
 * after the commit. Until then, a start would bootstrap a new cluster.
 */
async function hasUnitOfOldMember(node: Probe, roleOptions: readonly string[]): Promise<boolean> {
  if (parseOptions(roleOptions).get('initial-cluster-state') !== 'existing') return false;
  const { nextStart } = await readSettings(node);
  return nextStart?.values.get('initial-cluster-state')?.value !== 'existing';
}
