import type { Advice } from '../../core/commands/advice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe, Service } from '../../core/host.ts';
import { Mismatch } from '../../core/modules/mismatch.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';
import { platformOf } from '../../platforms/registry.ts';

/** systemd assumes the suffix `.service`. */
export const isEtcdUnit = (name: string): boolean => name === 'etcd' || name === 'etcd.service';

/**
 * Returns the service that a parameter names: `etcd` is the member, however its platform runs it, and any other is a
 * unit of systemd.
 */
export const serviceNamed = (probe: Probe, name: string): Service =>
  isEtcdUnit(name) ? platformOf(probe.cluster).etcd : systemdUnit(name);

/** Returns the failure of a task that needs a service to be stopped. A dry run predicts the stops of etcd only. */
export function stillRunning(probe: Probe, name: string, message: string, advice: Advice): Failure {
  if (!isEtcdUnit(name)) return new Failure('task-failed', message, advice);
  return new Mismatch({ kind: 'process', host: probe.name }, 'task-failed', message, advice);
}
