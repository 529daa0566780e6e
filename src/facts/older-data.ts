// A cluster that has started empty looks like a new installation. If nothing has recorded its predecessor, the only sign
// of the loss is older data outside the cluster: on a node without a member, in a copy of a member's directory, or one
// folder too deep in a member's own.

import type { DataPaths, Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { valuesWithin, within } from '../core/limits/within.ts';
import { reachableHosts } from '../etcd/client/ask-hosts.ts';
import { otherHost } from '../etcd/client/client.ts';
import { readSettings } from '../etcd/client/read-settings.ts';
import { attempt } from '../etcd/client/reads.ts';
import { databaseIn, readDatabaseOn } from '../etcd/client/stored-database.ts';
import { dataPathsIn, readInstallationWith, startSettings } from '../etcd/client/survey/member-data.ts';
import { EMPTY_REVISION } from '../etcd/model/survey/clusters.ts';
import { type Installation, isDefaultPeerUrl } from '../etcd/model/survey/host.ts';
import type { ValueOrReason } from '../etcd/model/value-or-reason.ts';
import { readCommand } from '../host/read-command.ts';
import { platformOf } from '../platforms/registry.ts';

/** Where section 7.1 of the vendor's article copies a member's directories, and `backup-member` by default. */
export const COPIES_DIRECTORY = '/cm/shared/etcd-backups';

/** At most this many nodes, and as many copies, are read. */
const MAX_PLACES = 32;
const SEARCH_MS = 5000;

export interface OlderData {
  /** The node on which the data lie. It is absent for a copy on shared storage. */
  readonly node?: string | undefined;
  readonly directory: string;
  readonly revision: number;
  /** True if the directory lies inside the data directory of the member on that node. */
  readonly isNested?: true;
}

export interface OlderDataSearch {
  readonly foundedMs: number;
  /** The data with the highest revision come first. */
  readonly found: readonly OlderData[];
  /** The number of nodes and copies that were beyond the limit, or could not be read. */
  readonly unsearched: number;
  /** The subset that is known to have data one folder too deep. It is absent from older recordings. */
  readonly suspectHosts?: readonly string[];
}

interface ServingCluster {
  readonly memberNodes: readonly string[];
  /** The installations on the nodes of the healthy members. */
  readonly installations: ReadonlyMap<string, Installation>;
  /** When the cluster was last accepted, restored or verified. */
  readonly settledMs: number;
  readonly isOff?: (node: string) => boolean;
}

/** The member with which the serving cluster began. */
interface Founder {
  readonly host: Probe;
  readonly installation: Installation;
  readonly foundedMs: number;
}

type Reading = ValueOrReason<OlderData | undefined>;

/** Returns undefined, and reads nothing, unless the cluster has started empty since it was last settled. */
export async function searchOlderData(probe: Probe, serving: ServingCluster): Promise<OlderDataSearch | undefined> {
  const founder = founderOf(probe, serving);
  if (!founder) return undefined;
  const nodes = nodesAround(probe, serving.memberNodes);
  const asked = reachableHosts(probe, nodes).filter(node => !serving.isOff?.(node));
  const nested = [...serving.installations].flatMap(([node, { nested }]) =>
    nested === undefined ? [] : [[node, readNested(otherHost(probe, node), nested, founder)] as const],
  );
  const around = asked.slice(0, MAX_PLACES).map(node => [node, readNode(otherHost(probe, node), founder)] as const);
  const reads = new Map([...nested, ...around]);
  const [onNodes, inCopies] = await Promise.all([
    valuesWithin(probe, SEARCH_MS, reads),
    within(probe, SEARCH_MS, readCopies(founder)),
  ]);
  const read = [...onNodes.values(), ...(inCopies ?? [])].filter(reading => 'value' in reading);
  const isUnread = (node: string): boolean => {
    const reading = onNodes.get(node);
    return !reading || ('why' in reading && !reading.isDamaged);
  };
  return {
    suspectHosts: nested.map(([node]) => node).filter(isUnread),
    foundedMs: founder.foundedMs,
    found: read.flatMap(({ value }) => value ?? []).toSorted((a, b) => b.revision - a.revision),
    unsearched: nested.length + nodes.length + (inCopies?.length ?? 1) - read.length,
  };
}

export function describeOlderData({ node, directory, revision }: OlderData): string {
  const place = node === undefined ? `the copy ${directory}` : `${directory} on ${node}`;
  return `${place} has older data, at revision ${revision}`;
}

function founderOf(probe: Probe, { installations, settledMs }: ServingCluster): Founder | undefined {
  const dated = [...installations].map(([node, installation]) => ({
    host: otherHost(probe, node),
    installation,
    foundedMs: installation.data?.createdMs ?? 0,
  }));
  // A member that has joined later can have the founder's time, because it has received the founder's log.
  const oldestMs = Math.min(...dated.map(({ foundedMs }) => foundedMs));
  if (oldestMs <= settledMs) return undefined;
  return dated.find(({ installation, foundedMs }) => installation.data?.isFounder && foundedMs === oldestMs);
}

/** Returns the nodes that could have had a member. Those next to a member in the inventory come first. */
function nodesAround(probe: Probe, memberNodes: readonly string[]): readonly string[] {
  const { cluster } = probe;
  const all = probe.group(platformOf(cluster).traits.has_head_node ? 'all' : cluster.group);
  const ofOthers = hostsOfOtherClusters(probe);
  const positions = memberNodes.map(node => all.indexOf(node));
  return all
    .map((node, at) => ({ node, distance: Math.min(...positions.map(position => Math.abs(position - at))) }))
    .filter(({ node, distance }) => distance > 0 && !ofOthers.includes(node))
    .toSorted((a, b) => a.distance - b.distance)
    .map(({ node }) => node);
}

/** A running etcd is left to the survey, which weighs the two clusters. */
function readNode(host: Probe, founder: Founder): Promise<Reading> {
  return attempt(async () => {
    const settings = await readSettings(host);
    if (settings.running) return { value: undefined };
    // If the platform writes the settings, those on a node without a member are not the platform's.
    const own = platformOf(host.cluster).traits.writes_settings ? undefined : startSettings(settings);
    const paths = dataPathsIn(own ?? startSettings(founder.installation.settings));
    const reading = await readIfOlder(host, paths, founder);
    return 'value' in reading ? { value: reading.value && { ...reading.value, node: host.name } } : reading;
  });
}

async function readNested(host: Probe, directory: string, founder: Founder): Promise<Reading> {
  const reading = await readIfOlder(host, pathsIn(directory), founder);
  return 'value' in reading
    ? { value: reading.value && { ...reading.value, node: host.name, isNested: true } }
    : reading;
}

const pathsIn = (dataDir: string): DataPaths => ({ dataDir, walDir: `${dataDir}/member/wal` });

/** Reads the copies on shared storage, the newest first. Returns undefined if they cannot be listed. */
async function readCopies(founder: Founder): Promise<readonly Reading[] | undefined> {
  const { host } = founder;
  if (!platformOf(host.cluster).traits.has_head_node) return [];
  const listed = await orNothing(() => host.read(readCommand(['ls', '-t', '-1', '--', COPIES_DIRECTORY])));
  if (!listed) return undefined;
  const names = listed.stdout.split('\n').filter(name => name !== '' && !hostsOfOtherClusters(host).includes(name));
  return await Promise.all(
    names.map(async (name, at) => {
      if (at >= MAX_PLACES) return { why: 'there are too many copies' };
      return await readIfOlder(host, pathsIn(`${COPIES_DIRECTORY}/${name}/etcd`), founder);
    }),
  );
}

const hostsOfOtherClusters = (probe: Probe): readonly string[] =>
  probe.clusters.filter(({ name }) => name !== probe.cluster.name).flatMap(({ group }) => probe.group(group));

async function readIfOlder(host: Probe, paths: DataPaths, founder: Founder): Promise<Reading> {
  const { installation, foundedMs } = founder;
  const answer = await readInstallationWith(host, installation.settings, paths);
  if ('why' in answer) return answer;
  const { data, dataDir, nested } = answer.value;
  if (!data) return nested === undefined ? { value: undefined } : await readIfOlder(host, pathsIn(nested), founder);
  const { clusterId, writtenMs, createdMs = Number.POSITIVE_INFINITY } = data;
  if (writtenMs === undefined) return { why: 'the age of the data is unknown' };
  // A former member of the serving cluster may have been the first to start, but it has written since.
  const existedMs = clusterId === installation.data?.clusterId ? writtenMs : Math.min(createdMs, writtenMs);
  if (existedMs >= foundedMs) return { value: undefined };
  const database = await readDatabaseOn(host, databaseIn(dataDir));
  if ('why' in database) return database;
  const { revision, members } = database.value;
  const isUnconfigured = members.flatMap(({ peerUrls }) => peerUrls).every(isDefaultPeerUrl);
  return { value: revision > EMPTY_REVISION && !isUnconfigured ? { directory: dataDir, revision } : undefined };
}
