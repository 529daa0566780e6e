import type { Probe, Service } from '../../core/host.ts';
import { systemdUnit } from '../../host/systemd-unit.ts';
import { platformOf } from '../../platforms/registry.ts';

/**
 * Returns the service that a parameter names: `etcd` is the member, however its platform runs it, and any other is a
 * unit of systemd.
 */
export const serviceNamed = (probe: Probe, name: string): Service =>
  name === 'etcd' ? platformOf(probe.cluster).etcd : systemdUnit(name);
