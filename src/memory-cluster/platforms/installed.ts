// Helpers for the platforms without BCM, which have an inventory file and an administrator who edits each member's
// files.

import { parseDocument } from 'yaml';
import { memoize } from '../../core/cache/memoize.ts';
import type { Inventory } from '../../core/inventory.ts';
import { validators } from '../../generated/validators.js';
import { withEtcdVars } from '../../language/inventory/etcd-vars.ts';
import { readInventory } from '../../language/inventory/inventory.ts';
import { withLocalhost } from '../../language/inventory/localhost.ts';
import { clustersWithoutBcm, withStackedEtcd } from '../../platforms/clusters.ts';
import type { Machine } from '../machine.ts';
import type { MemoryCluster, MemoryPlatform } from '../model.ts';
import type { InstallMember } from './platform.ts';

/** Reads an inventory file as `-i` does on a machine that is not a head node. */
export const inventoryFrom = memoize((text): Inventory => {
  const written = readInventory({ name: 'hosts.ini', text }, validators.inventory);
  const stacked = written.value && withStackedEtcd(written.value, false);
  const { value, diagnostics } = written.value ? withEtcdVars(stacked ?? written.value, undefined) : written;
  const clusters = value && clustersWithoutBcm(value, false, stacked !== undefined);
  if (!clusters) throw new Error(`the inventory has no cluster: ${diagnostics.map(({ message }) => message)}`);
  return withLocalhost({ ...value, clusters });
});

/** Sets etcd flags on one host, in whichever form that host stores its settings. They take effect at the next start. */
export function setFlags(machine: Machine, flags: Readonly<Record<string, string>>): void {
  const { disk } = machine;
  const unit = machine.unit(machine.etcdUnit);
  if (!unit) throw new Error(`${machine.name} has no unit for etcd`);
  const edit = (path: string, change: (text: string) => string): void =>
    disk.writeText(path, change(disk.text(path) ?? ''), disk.find(path)?.mode, disk.find(path)?.owner);
  const configFile = machine.etcdFlags.get('config-file');
  const [environmentFile] = unit.environmentFiles;
  for (const [name, value] of Object.entries(flags)) {
    const variable = `ETCD_${name.toUpperCase().replaceAll('-', '_')}`;
    if (configFile) edit(configFile, text => withYamlKey(text, name, value));
    else if (environmentFile)
      edit(environmentFile, text => `${text.replace(new RegExp(`^${variable}=.*\n`, 'm'), '')}${variable}=${value}\n`);
    else edit(unit.path, text => withFlag(text, name, value));
  }
  machine.reloadUnits();
}

function withYamlKey(text: string, name: string, value: string): string {
  const document = parseDocument(text);
  document.set(name, /^\d+$/.test(value) ? Number(value) : value);
  return document.toString({ lineWidth: 0 });
}

function withFlag(text: string, name: string, value: string): string {
  const present = new RegExp(`--${name}=\\S*`);
  if (present.test(text)) return text.replace(present, `--${name}=${value}`);
  return text.replace(/^ExecStart=\S+/m, `$& --${name}=${value}`);
}

export function enableAndStart(machine: Machine): void {
  machine.enabledUnits.add(machine.etcdUnit);
  machine.start();
}

type Administration = Pick<MemoryPlatform, 'startLearner' | 'retire' | 'enlist' | 'stop' | 'configure'>;

export function administration(installMember: InstallMember): Administration {
  return {
    async startLearner(cluster, machine) {
      if (!machine.unit(machine.etcdUnit)) installMember(machine, cluster.nodes);
      const flags = machine.etcdFlags;
      const quota = cluster.nodes.find(({ server }) => server)?.etcdFlags.get('quota-backend-bytes');
      setFlags(machine, {
        ...(quota && { 'quota-backend-bytes': quota }),
        'initial-cluster': initialClusterFor(cluster, flags.get('name'), flags.get('initial-advertise-peer-urls')),
        'initial-cluster-state': 'existing',
      });
      machine.stop();
      enableAndStart(machine);
    },
    async retire(_, machine) {
      if (!machine.isReachable) return;
      machine.enabledUnits.delete(machine.etcdUnit);
      machine.stop();
    },
    enlist: async (_, machine) => enableAndStart(machine),
    stop: async (_, machine) => machine.stop(),
    async configure(cluster, flags) {
      for (const machine of cluster.nodes.filter(({ server }) => server)) {
        setFlags(machine, flags);
        machine.stop();
        machine.start();
      }
    },
  };
}

/** Returns `--initial-cluster` for a member that was added and has not started yet. */
export function initialClusterFor({ healthyVoters, nodes }: MemoryCluster, ownName = '', ownUrl = ''): string {
  // There may be no healthy voter: adding a voter to a single-member cluster loses the quorum.
  const holder = healthyVoters[0] ?? nodes.find(node => node.server)?.server ?? nodes.find(node => node.data);
  const entries = holder?.data?.log.members.map(
    ({ id, name, peerUrls: [url] }) => `${url === ownUrl ? ownName : name || id}=${url}`,
  );
  return entries?.join(',') ?? '';
}
