// Finds the hosts of members whose addresses the inventory does not have. `hostOfMember` returns the results.

import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import { valuesWithin } from '../../../core/limits/within.ts';
import { addressesIn, hostsAt } from '../../../core/survey/placement.ts';
import { longCachedRead } from '../../../host/read-cache.ts';
import { readCommand } from '../../../host/read-command.ts';
import { hasPeerUrl, type Member } from '../../model/cluster.ts';
import { effectiveSettings } from '../../model/settings.ts';
import { type Installation, isUnconfigured, ownerOn, type SurveyedHost } from '../../model/survey/host.ts';
import { valueIfRead } from '../../model/value-or-reason.ts';
import { etcdctlHosts, otherHost } from '../client.ts';
import { nodeOf } from '../find-member.ts';
import { attempt } from '../reads.ts';
import { readInstallation } from './member-data.ts';

/** How long to wait for hosts to report their addresses and data. */
const PLACEMENT_MS = 3000;

/** Remembers the addresses of a surveyed host, and the member that was found on it. */
export function noteHost(probe: Probe, host: SurveyedHost): void {
  const installation = valueIfRead(host.installation);
  if (installation) noteAddresses(probe, host.name, installation);
  const owner = ownerOn(host);
  // Every unconfigured etcd has the same ID, so that ID identifies no host.
  if (!owner || isUnconfigured(host)) return;
  const { memberHosts } = probe.clusterCache;
  if (!memberHosts.has(owner.memberId) || !mayHaveCopy(host, owner.memberId))
    memberHosts.set(owner.memberId, host.name);
}

/** True if the host has the data of a member whose peer URL it does not advertise. */
function mayHaveCopy({ installation, members, database }: SurveyedHost, memberId: string): boolean {
  const member = (valueIfRead(members) ?? valueIfRead(database)?.members)?.find(({ id }) => id === memberId);
  const settings = valueIfRead(installation)?.settings;
  const advertised = settings && effectiveSettings(settings)?.peerUrls;
  return member !== undefined && advertised !== undefined && !advertised.some(url => hasPeerUrl(member, url));
}

function noteAddresses({ clusterCache }: Probe, host: string, { settings, addresses }: Installation): void {
  const advertised = addressesIn(effectiveSettings(settings)?.peerUrls ?? []);
  for (const address of addresses) clusterCache.addresses.set(address, host);
  // Settings may have been copied from another host, so advertised addresses never override a host's actual addresses.
  for (const address of advertised) if (!clusterCache.addresses.has(address)) clusterCache.addresses.set(address, host);
}

/**
 * Finds the hosts of members whose addresses are not in the inventory, or belong to several hosts. It tries the
 * cheapest source first, and each source only once per run. `via` is a reachable host. Returns the hosts that could not
 * be queried.
 */
export async function placeMembers(
  via: Probe,
  access: ClusterAccess,
  members: readonly Member[],
  hosts: readonly string[] = etcdctlHosts(via, access),
): Promise<readonly string[]> {
  const unplaced = (): readonly Member[] => members.filter(member => !isPlaced(via, member));
  if (unplaced().length === 0) return [];
  const likely = [...hosts, ...members.map(({ name }) => name)];
  await longCachedRead(
    via,
    'layout',
    'likely addresses known to the platform',
    async () => await via.learnAddresses?.(likely),
  );
  if (unplaced().length === 0) return [];
  await longCachedRead(via, 'layout', 'addresses known to the platform', async () => await via.learnAddresses?.());
  if (unplaced().length === 0) return [];
  await Promise.all(
    hosts.map(host => longCachedRead(via, 'layout', `addresses of ${host}`, () => resolveName(via, host))),
  );
  if (unplaced().length === 0) return [];

  const reading = (host: string) =>
    longCachedRead(via, 'layout', `installation on ${host}`, () =>
      attempt(() => readInstallation(otherHost(via, host))),
    );
  const results = await valuesWithin(via, PLACEMENT_MS, new Map(hosts.map(host => [host, reading(host)])));
  const silent = hosts.filter(host => !('value' in (results.get(host) ?? {})));
  for (const [host, result] of results) if ('value' in result) noteAddresses(via, host, result.value);
  for (const member of unplaced()) {
    const host = hostWithData(via, member, results) ?? unreachableHostOfSameName(via, member, members, silent);
    if (host !== undefined) via.clusterCache.memberHosts.set(member.id, host);
  }
  return silent;
}

/** If the URLs lead to several hosts, data on any but that of the peer URL may be a mere copy, so the hosts are compared. */
function isPlaced(via: Probe, { id, peerUrls, clientUrls }: Member): boolean {
  const hosts = hostsAt(via, [...peerUrls, ...clientUrls]);
  const withData = via.clusterCache.memberHosts.get(id);
  return hosts.length > 1 ? withData === hosts[0] : hosts.length === 1 || withData !== undefined;
}

/** Resolves a host's name and records its addresses, which works even if the host is off. */
async function resolveName(via: Probe, host: string): Promise<void> {
  const resolved = await orNothing(() => {
    const name = otherHost(via, host).setting('ansible_host') ?? host;
    return via.read(readCommand(['getent', 'ahosts', '--', name], { timeoutMs: LIMITS.read.ms }));
  });
  const lines = resolved?.stdout.split('\n') ?? [];
  // The third field of getent's first line is the fully qualified name, which member URLs often use.
  const names = lines.flatMap(line => line.split(/\s+/).filter((_, field) => field !== 1)).filter(Boolean);
  for (const address of names.filter(one => !one.startsWith('127.')))
    if (!via.clusterCache.addresses.has(address)) via.clusterCache.addresses.set(address, host);
}

type Installations = ReadonlyMap<string, SurveyedHost['installation']>;

function hostWithData(via: Probe, { id, peerUrls }: Member, installations: Installations): string | undefined {
  const hosts = [...hostsAt(via, peerUrls), ...installations.keys()];
  return hosts.find(host => {
    const result = installations.get(host);
    return result !== undefined && valueIfRead(result)?.data?.memberId === id;
  });
}

/**
 * As a last resort, matches a member to the unreachable host of the same name, for sites with a separate etcd network.
 * No other member may have that name or run on that host.
 */
function unreachableHostOfSameName(
  via: Probe,
  member: Member,
  members: readonly Member[],
  silent: readonly string[],
): string | undefined {
  const isTaken = members.some(
    other => other !== member && (other.name === member.name || nodeOf(via, other) === member.name),
  );
  return silent.includes(member.name) && !isTaken ? member.name : undefined;
}
