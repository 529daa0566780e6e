// Detects in a dry run that a task would wait for a unit state that none of the planned changes brings about.

import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { Mismatch, SETUP } from '../../core/modules/mismatch.ts';
import { switchedHosts } from '../../etcd/client/assumed.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';
import { isEtcdUnit } from '../common/services.ts';

/** Units of these types come and go by themselves. */
const TRANSIENT = /\.(device|mount|scope|slice|swap)$/;

const NOTE = 'check `unit`, `state` and `delegate_to`, and the tasks that are meant to start or stop the unit';

/** Throws `Mismatch` if the unit would not get into the state, and another Failure if that is only likely. */
export async function precheckUnit(probe: Probe, unit: string, wanted: 'active' | 'inactive'): Promise<void> {
  const { name: host } = probe;
  const { exists, state } = await systemdUnit(unit).readProcess(probe);
  if (!isEtcdUnit(unit)) {
    if (exists || wanted === 'inactive' || TRANSIENT.test(unit) || (await mayComeWithOverlay(probe, unit))) return;
    throw new Mismatch({ kind: 'units' }, 'task-failed', `${host} has no unit ${unit}`, { note: NOTE });
  }
  // The role of a node may have changed just before the run, so the state of its unit is not enough.
  const isEtcdHost = probe.clusters.some(({ group }) => probe.group(group).includes(host));
  if (wanted === 'inactive') {
    if (state !== 'active' || !isEtcdHost) return;
    const message = `etcd runs on ${host}, and no earlier task stops it`;
    throw new Mismatch({ kind: 'process', host }, 'task-failed', message, { note: NOTE });
  }
  const last = probe.assumed.findLast(risk => switchedHosts(risk).includes(host));
  if (!last && !exists && !isEtcdHost)
    throw new Mismatch(SETUP, 'task-failed', `${host} has no unit ${unit}, and no earlier task starts etcd there`, {
      note: NOTE,
    });
  // This failure is not certain, because the task may check the unit before BCM has stopped it.
  if (last?.kind === 'service' && last.mayRestart)
    throw new Failure('task-failed', `an earlier task takes the etcd role from ${host}`, { note: NOTE });
}

/** The overlay of etcd may have other roles too. The nodes that are in it already then have their units. */
async function mayComeWithOverlay(probe: Probe, unit: string): Promise<boolean> {
  if (!probe.assumed.some(({ kind }) => kind === 'configuration')) return false;
  const members = probe.group(probe.cluster.group);
  const units = members.map(host => orNothing(() => systemdUnit(unit).readProcess(otherHost(probe, host))));
  return (await Promise.all(units)).some(found => found?.exists);
}
