// Reads a host's identity and its unit `etcd`.

import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { notPermitted } from '../../etcd/client/host-access.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { type EtcdSettings, effectiveSettings, type HostSettings } from '../../etcd/model/settings.ts';
import { readStartsAtBoot } from '../../host/boot.ts';
import { longCachedRead } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { readAccess, readText } from '../../host/read-file.ts';
import { type HostIdentity, hasPeerAddress } from './renaming.ts';
import type { UnitFile, UnitFiles } from './unit-files.ts';

export interface EtcdHost {
  readonly probe: Probe;
  readonly identity: HostIdentity;
  readonly etcd: HostSettings;
  /** The host's etcd settings, if they configure a cluster member. */
  readonly member: EtcdSettings | undefined;
  readonly isEnabled: boolean;
}

/** Returns a host's identity from the inventory alone, without contacting it. */
export function inventoryIdentity(probe: Probe): HostIdentity {
  const plain = (variable: string): string | undefined => {
    const text = probe.setting(variable);
    return text !== undefined && /^[\w.:-]+$/.test(text) ? text : undefined;
  };
  return {
    node: probe.name,
    hostname: probe.name,
    reachedAt: plain('ansible_host') ?? probe.name,
    addresses: [],
    wanted: { name: plain('etcd_member_name'), address: plain('etcd_address') },
  };
}

type StartsAtBoot = (probe: Probe, settings: Promise<HostSettings>) => Promise<boolean>;

async function isUnitEnabled(probe: Probe): Promise<boolean> {
  return (await readStartsAtBoot(probe, 'etcd')) === true;
}

/**
 * Reads a host's identity and etcd settings. Throws Failure `task-failed` if the user may not read the settings, and
 * passes on errors from `read`.
 */
export async function readHost(probe: Probe, startsAtBoot: StartsAtBoot = isUnitEnabled): Promise<EtcdHost> {
  const read = async (...argv: string[]): Promise<string> => (await probe.read(readCommand(argv))).stdout.trim();
  const reading = readSettings(probe);
  const [etcd, hostname, addresses, isEnabled] = await Promise.all([
    reading,
    longCachedRead(probe, 'installation', 'host name', () => read('uname', '-n')),
    longCachedRead(probe, 'installation', 'addresses', () => read('hostname', '-I')),
    startsAtBoot(probe, reading),
  ]);
  if (etcd.unreadable.length > 0 && probe.setting('etcdctl_endpoints') === undefined)
    throw notPermitted(probe.name, etcd.unreadable);
  const settings = effectiveSettings(etcd);
  return {
    probe,
    identity: { ...inventoryIdentity(probe), hostname, machineId: etcd.machineId, addresses: addresses.split(/\s+/) },
    etcd,
    member: settings && hasPeerAddress(settings) ? settings : undefined,
    isEnabled,
  };
}

/** Reads the unit file, its drop-ins, and the settings files that they refer to. */
export async function readUnitFiles({ probe, etcd, identity }: EtcdHost): Promise<UnitFiles> {
  const files = await Promise.all(etcd.files.map(({ kind, path }) => readUnitFile(probe, kind, path)));
  return { hostname: identity.hostname, machineId: identity.machineId, files };
}

async function readUnitFile(probe: Probe, kind: UnitFile['kind'], path: string): Promise<UnitFile> {
  const [text, access] = await Promise.all([readText(probe, path), readAccess(probe, path)]);
  if (text !== undefined && access) return { kind, path, text, ...access };
  throw new Failure('unknown-state', `${path} on ${probe.name} disappeared while it was read`);
}

/** True for a file that belongs to a package of the distribution, which an update would overwrite. */
export const isPackaged = (path: string): boolean => /^(\/usr)?\/lib\/systemd\/system$/.test(posix.dirname(path));
