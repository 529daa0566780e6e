// Simulates the Kubernetes API server as a systemd unit.
import type { Machine } from './machine.ts';

export const API_SERVER_UNIT = 'kube-apiserver.service';

/** Returns the etcd servers listed in the unit of this machine's API server. */
export function etcdServersOn(machine: Machine): readonly string[] {
  const option = machine.unit(API_SERVER_UNIT)?.command.findLast(word => word.startsWith('--etcd-servers='));
  return option?.replace('--etcd-servers=', '').split(',') ?? [];
}

/** Writes and enables the unit. A process that runs is not restarted. */
export function installApiServer(machine: Machine, etcdServers: readonly string[]): void {
  const text = `[Service]\nExecStart=/usr/bin/kube-apiserver --etcd-servers=${etcdServers.join(',')}\n`;
  machine.disk.writeText(`/etc/systemd/system/${API_SERVER_UNIT}`, text);
  machine.reloadUnits();
  machine.enabledUnits.add(API_SERVER_UNIT);
}
