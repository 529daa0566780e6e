// Tests whether the members of a cluster accept new connections. Open connections and a linearizable read prove nothing
// about that: a member can serve for months with a key that it can no longer read, or behind a new firewall rule.
import type { ClusterAccess } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import type { Measurement } from '../../../core/survey/checks.ts';
import { type Store, storeIn } from '../../../core/survey/cluster-cache.ts';
import { cachedRead } from '../../../host/read-cache.ts';
import type { ObservedMember } from '../../model/cluster.ts';
import { certificateForPeers, type HostSettings } from '../../model/settings.ts';
import { openClient, otherHost } from '../client.ts';
import { nodeOf } from '../find-member.ts';
import type { ClusterView } from '../read-cluster.ts';
import { readSettings } from '../read-settings.ts';
import { followRoutes, type Path, type Route } from './follow.ts';

/** A tested connection, with the hosts at its ends. */
export interface Connection extends Measurement {
  readonly end: Path['end'];
}

interface MemberOnHost {
  readonly member: ObservedMember;
  readonly host: string;
}

/** The settings of each host when its connections to peers were last tested; undefined if they could not be read. */
export const testedSettings: Store<Map<string, HostSettings | undefined>> = () => new Map();

/** Reads the settings that name a member's certificates. */
export async function readLaunch(from: Probe): Promise<HostSettings | undefined> {
  const query = { key: `launch on ${from.name}`, topic: 'launch', host: from.name } as const;
  const settings = await orNothing(() => cachedRead(from, query, () => readSettings(from)));
  storeIn(from.clusterCache, testedSettings).set(from.name, settings);
  return settings;
}

/** The two steps in which the connections of one host are tested. */
export interface Tester {
  readonly settingsOf: typeof readLaunch;
  readonly follow: typeof followRoutes;
}

/**
 * Opens a new connection from each healthy member's host to each healthy peer, with that member's own certificate, and
 * one as a client to each healthy voter from another member's host. With `linksOf`, the connections of peers are
 * limited to those that begin or end at one of these hosts.
 */
export async function tryConnections(
  probe: Probe,
  { cluster, client }: ClusterView,
  access: ClusterAccess,
  linksOf?: readonly string[],
  tester: Tester = { settingsOf: readLaunch, follow: followRoutes },
): Promise<readonly Connection[]> {
  const healthy = cluster.members.flatMap((member): MemberOnHost[] => {
    const host = nodeOf(probe, member);
    return member.health === 'healthy' && host !== undefined ? [{ member, host }] : [];
  });
  // The files of explicit access settings exist only on the host that has read the cluster.
  const clientHostOf = (i: number): string =>
    (access.endpoints ? undefined : healthy.at(i - 1)?.host) ?? client.probe.name;
  const fromEachHost = [
    ...new Set([...healthy.map(({ host }) => host), ...healthy.map((_, i) => clientHostOf(i))]),
  ].map(async name => {
    const from = otherHost(probe, name);
    const peers = healthy.some(({ host }) => host === name) ? healthy.filter(({ host }) => host !== name) : [];
    const served = healthy.filter(({ member }, i) => member.role === 'voter' && clientHostOf(i) === name);
    const isWanted = ({ host }: MemberOnHost): boolean => !linksOf || linksOf.includes(name) || linksOf.includes(host);
    const routes = await Promise.all([
      peerRoutes(from, peers.filter(isWanted), tester),
      clientRoutes(from, served, access),
    ]);
    return await tester.follow(from, routes.flat());
  });
  const paths = (await Promise.all(fromEachHost)).flat();
  return healthy.flatMap(({ member, host }) => {
    const toMember = paths.filter(({ memberId }) => memberId === member.id);
    const byCaller = Map.groupBy(toMember, ({ from, user }) => `${from} ${user}`);
    return [...byCaller.values()].flatMap(group => connectionTo(host, group));
  });
}

async function peerRoutes(
  from: Probe,
  peers: readonly MemberOnHost[],
  { settingsOf }: Tester,
): Promise<readonly Route[]> {
  if (peers.length === 0) return [];
  const files = certificateForPeers((await settingsOf(from))?.running);
  return peers.flatMap(({ member }) =>
    member.peerUrls.map((url): Route => ({ user: 'peer', url, memberId: member.id, files })),
  );
}

async function clientRoutes(
  from: Probe,
  voters: readonly MemberOnHost[],
  access: ClusterAccess,
): Promise<readonly Route[]> {
  if (voters.length === 0) return [];
  const tls = (await orNothing(() => openClient(from, access)))?.tls;
  const files = tls && { authority: tls.cacert, cert: tls.cert, key: tls.key };
  return voters.flatMap(({ member }) =>
    member.clientUrls.map((url): Route => ({ user: 'client', url, memberId: member.id, files })),
  );
}

/** Judges the paths from one host to all URLs of one port of a member, of which one must work. */
function connectionTo(target: string, paths: readonly Path[]): readonly Connection[] {
  const path = paths.find(({ end }) => end === 'open') ?? paths[0];
  if (!path) return [];
  const { user, from, url, end, message } = path;
  const connection = { kind: user === 'peer' ? 'peer' : 'client', subjects: [from, target], end } as const;
  if (end === 'open') return [{ ...connection, result: 'passed', why: '' }];
  if (path.isLate)
    return [
      {
        ...connection,
        result: 'untested',
        isLate: true,
        why: `the test of new connections from ${from} does not end in time`,
      },
    ];
  // Without the caller's certificate, a rejection proves nothing. Both ends have just served a read, so a connection
  // that opens and gets no answer in time is only slow.
  const lacksCertificate = end === 'client-rejected' && path.files === undefined;
  if (end === 'unknown' || end === 'answer' || lacksCertificate)
    return [{ ...connection, result: 'untested', why: `new connections from ${from} cannot be tested (${message})` }];
  const why = `${from} cannot connect anew to ${target} as a ${connection.kind} (${url}: ${message})`;
  return [{ ...connection, result: 'failed', why }];
}
