// Reads a cluster's hosts, and determines the etcd unit that each has or would get as a new member.
import { Failure, Unreachable } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { deriveUnit } from './derive.ts';
import { type EtcdHost, readHost, readUnitFiles } from './read-host.ts';
import type { Renaming } from './renaming.ts';
import type { UnitFiles } from './unit-files.ts';

export type ReadHost = (probe: Probe) => Promise<EtcdHost>;

/** Reads the hosts into a map by name, with undefined for an unreachable host. */
export async function surveyHosts(
  probe: Probe,
  names: readonly string[],
  readOne: ReadHost = readHost,
): Promise<ReadonlyMap<string, EtcdHost | undefined>> {
  const read = async (name: string): Promise<EtcdHost | undefined> => {
    try {
      return await readOne(otherHost(probe, name));
    } catch (error) {
      if (error instanceof Unreachable) return undefined;
      throw error;
    }
  };
  return new Map(await Promise.all(names.map(async name => [name, await read(name)] as const)));
}

/** True if systemd runs a member on the host, or would after a reboot. */
export const runsMember = ({ member, etcd, isEnabled }: EtcdHost): boolean =>
  member !== undefined && (isEnabled || etcd.running !== undefined || etcd.unit.state === 'activating');

const hasMemberUnit = ({ member, etcd }: EtcdHost): boolean => member !== undefined && etcd.afterReload !== undefined;

/**
 * Picks the host whose files serve as the template for a new member. A running member is preferred, because its
 * settings are known to work.
 */
export function templateAmong(hosts: Iterable<EtcdHost | undefined>): EtcdHost | undefined {
  const members = [...hosts].filter(host => host !== undefined).filter(hasMemberUnit);
  return members.find(({ etcd }) => etcd.unit.state === 'active') ?? members.find(runsMember) ?? members[0];
}

/**
 * Finds another member whose files can serve as a template. It stops at the first running one, to avoid waiting for
 * hosts that are off.
 */
export async function findTemplate(probe: Probe, readOne: ReadHost = readHost): Promise<EtcdHost | undefined> {
  const others = probe.group(probe.cluster.group).filter(name => name !== probe.name);
  const found: (EtcdHost | undefined)[] = [];
  const isSilent = (name: string): number => Number(probe.clusterCache.unresponsive.has(name));
  for (const name of others.toSorted((a, b) => isSilent(a) - isSilent(b))) {
    found.push(...(await surveyHosts(probe, [name], readOne)).values());
    if (templateAmong(found)?.etcd.unit.state === 'active') break;
  }
  return templateAmong(found);
}

export interface PlannedUnit {
  readonly host: EtcdHost;
  readonly unit: UnitFiles;
  /** The member from which the unit was derived. Absent if the host already has a member's settings. */
  readonly origin?: { readonly host: EtcdHost; readonly unit: UnitFiles; readonly renaming: Renaming };
}

/** Returns the host's own etcd unit if it configures a member. Otherwise it derives a unit from another member's. */
export async function planUnit(probe: Probe): Promise<PlannedUnit> {
  const host = await readHost(probe);
  if (hasMemberUnit(host)) return { host, unit: await readUnitFiles(host) };
  const template = await findTemplate(probe);
  if (!template) throw noTemplate(probe.cluster.group);
  const original = await readUnitFiles(template);
  const { unit, renaming } = deriveUnit(original, template.identity, host.identity);
  return { host, unit, origin: { host: template, unit: original, renaming } };
}

export function noTemplate(group: string): Failure {
  return new Failure(
    'task-failed',
    `no host of the group ${group} has a unit etcd that advertises an address to peers`,
    {
      note: 'list the hosts of the members in that group; a single member must advertise another address than localhost before it can get peers',
    },
  );
}
