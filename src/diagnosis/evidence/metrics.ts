// etcd's counters are cumulative since its start. Subtracting a sample stored by an earlier status check gives the
// recent values without continuous monitoring.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { type Client, curlArgv, openClient, otherHost } from '../../etcd/client/client.ts';
import { metricIn } from '../../etcd/model/metric.ts';
import { readCommand } from '../../host/read-command.ts';
import { LATENCY_LIMITS } from '../checks/service/performance.ts';
import type { Latency, MemberMetrics, NodeState, PlacedCluster } from '../situation.ts';
import {
  COMMITS,
  isFailure,
  LEAK_THRESHOLDS,
  LOG_WRITES,
  parseRequests,
  type RequestCounters,
  totalOf,
} from './requests.ts';

/** The counters of one process of etcd at one time. */
export interface Sample {
  readonly memberId: string;
  readonly startedMs: number;
  readonly atMs: number;
  readonly latencies: MemberMetrics['latencies'];
  /** The `troubles` of this process at the last healthy check. */
  readonly pastTroubles?: number | undefined;
  /** The `keys` of this process at the last healthy check. */
  readonly pastKeys?: KeyCount | undefined;
  /** The latest total of slow writes and round trips, and the time of the first check that saw it. */
  readonly delays?: { readonly count: number; readonly seenMs: number } | undefined;
}

/** The number of keys, and of the deletions since the start. A deletion of a range counts once, and so does an expired key. */
export interface KeyCount {
  readonly present: number;
  readonly deletions: number;
}

export interface MetricsReading extends Sample, Pick<MemberMetrics, 'links' | 'hasCopied' | 'history' | 'usage'> {
  readonly requests: RequestCounters;
  readonly keys: KeyCount | undefined;
  /** The number of requests that have failed, and of requests and other operations that were slow. */
  readonly troubles: number;
}

/** The minimum measuring window. A shorter one would contain too few operations. */
const WINDOW_MS = 5 * 60_000;

async function readMetrics(client: Client, memberId: string, url: string): Promise<MetricsReading | undefined> {
  const out = await client.probe.read(readCommand(curlArgv(client, url, 'metrics'), { timeoutMs: LIMITS.read.ms }));
  return out.code === 0 ? parseMetrics(out.stdout, memberId, client.probe.clock.now()) : undefined;
}

export function parseMetrics(page: string, memberId: string, atMs: number): MetricsReading {
  const lines = page.split('\n');
  const series = (name: string) => lines.filter(line => line.startsWith(name));
  const numberOf = (line: string): number => Number(line.slice(line.lastIndexOf(' ') + 1));
  const total = (found: readonly string[]): number => found.reduce((sum, line) => sum + numberOf(line), 0);
  const latency = (histogram: string, limitS: number): Latency => {
    const buckets = series(`${histogram}_bucket`);
    const upTo = (bound: string | number): number => total(buckets.filter(line => line.includes(`le="${bound}"`)));
    return { count: upTo('+Inf'), slow: upTo('+Inf') - upTo(limitS) };
  };
  const snapshots = (state: string): number =>
    total(series(`grpc_server_${state}_total{`).filter(line => line.includes('grpc_method="Snapshot"')));
  const links = series('etcd_network_active_peers{').map(
    line => [/Remote="(\w+)"/.exec(line)?.[1] ?? '', numberOf(line) > 0] as const,
  );
  const latencies = {
    fsync: latency(LOG_WRITES, LATENCY_LIMITS.fsync),
    commit: latency(COMMITS, LATENCY_LIMITS.commit),
    peer: latency('etcd_network_peer_round_trip_time_seconds', LATENCY_LIMITS.peer),
  };
  const requests = parseRequests(page);
  const present = total(series('etcd_debugging_mvcc_keys_total '));
  const deletions = metricIn(page, 'etcd_mvcc_delete_total');
  const slow = requests.slow + latencies.fsync.slow + latencies.commit.slow + latencies.peer.slow;
  return {
    memberId,
    atMs,
    startedMs: Math.round(total(series('process_start_time_seconds ')) * 1000),
    links: new Map(links),
    hasCopied: total(series('etcd_network_snapshot_receive_success{')) > 0,
    history: {
      keys: present,
      wasCompacted: series('etcd_debugging_mvcc_compact_revision ').every(line => numberOf(line) > 0),
    },
    usage: {
      memoryBytes: total(series('process_resident_memory_bytes ')),
      openFiles: total(series('process_open_fds ')),
      openSnapshots: snapshots('started') - snapshots('handled'),
    },
    latencies,
    requests,
    keys: deletions === undefined ? undefined : { present, deletions },
    troubles: totalOf(requests.answers.filter(isFailure)) + slow,
  };
}

const ofSameProcess = (reading: MetricsReading, earlier: readonly Sample[]): readonly Sample[] =>
  earlier.filter(({ memberId, startedMs }) => memberId === reading.memberId && startedMs === reading.startedMs);

function delaysOf(reading: MetricsReading, earlier: readonly Sample[]): NonNullable<Sample['delays']> {
  const count = Object.values(reading.latencies).reduce((sum, { slow }) => sum + slow, 0);
  const known = ofSameProcess(reading, earlier).at(-1)?.delays;
  return known?.count === count ? known : { count, seenMs: reading.atMs };
}

/**
 * Returns the metrics since the last sample that is old enough, or since the member started if there is none. `earlier`
 * is sorted oldest first.
 */
export function overWindow(reading: MetricsReading, earlier: readonly Sample[]): MemberMetrics {
  const base = ofSameProcess(reading, earlier).findLast(({ atMs }) => reading.atMs - atMs >= WINDOW_MS);
  const since = (kind: keyof Sample['latencies']): Latency => ({
    count: reading.latencies[kind].count - (base?.latencies[kind].count ?? 0),
    slow: reading.latencies[kind].slow - (base?.latencies[kind].slow ?? 0),
  });
  return {
    windowMs: reading.atMs - (base?.atMs ?? reading.startedMs),
    quietMs: reading.atMs - delaysOf(reading, earlier).seenMs,
    links: reading.links,
    hasCopied: reading.hasCopied,
    history: reading.history,
    usage: reading.usage,
    keyLoss: keyLossOf(reading, earlier),
    latencies: { fsync: since('fsync'), commit: since('commit'), peer: since('peer') },
  };
}

function keyLossOf(reading: MetricsReading, earlier: readonly Sample[]): MemberMetrics['keyLoss'] {
  const { keys } = reading;
  const past = ofSameProcess(reading, earlier).at(-1)?.pastKeys;
  return (
    keys &&
    past && { before: past.present, lost: past.present - keys.present, deletions: keys.deletions - past.deletions }
  );
}

/** Counts the failed and slow operations since the last healthy check, and the watchers and leases that are a burden. */
export function troublesSince(reading: MetricsReading, earlier: readonly Sample[]): number {
  const past = ofSameProcess(reading, earlier).at(-1)?.pastTroubles ?? 0;
  const { slowWatchers, watchers, leases } = reading.requests;
  const excess = Math.max(0, watchers - LEAK_THRESHOLDS.watchers, leases - LEAK_THRESHOLDS.leases);
  return reading.troubles - past + slowWatchers + excess;
}

/** Chooses the samples to store. Two samples that are one window apart are enough for any later check. */
export function samplesToKeep(
  reading: MetricsReading,
  earlier: readonly Sample[],
  isHealthy: boolean,
): readonly Sample[] {
  const own = ofSameProcess(reading, earlier);
  const { memberId, startedMs, atMs, latencies, troubles, keys } = reading;
  const isRecent = atMs - (own.at(-1)?.atMs ?? 0) < WINDOW_MS;
  const kept = isRecent ? own : [...own.slice(-1), { memberId, startedMs, atMs, latencies }];
  const { pastTroubles, pastKeys } = isHealthy ? { pastTroubles: troubles, pastKeys: keys } : (own.at(-1) ?? {});
  return kept.map(sample => ({ ...sample, pastTroubles, pastKeys, delays: delaysOf(reading, earlier) }));
}

/**
 * Reads each member's metrics from its own node if possible, because the network path from another node may be broken.
 */
export async function readAllMetrics(
  via: Probe,
  { members }: PlacedCluster,
  nodes: readonly NodeState[],
): Promise<readonly MetricsReading[]> {
  const readings = members.map(async ({ id, node, status, clientUrls }) => {
    if (!status) return undefined;
    const own = nodes.find(({ name, report }) => name === node && report);
    const host = own ? otherHost(via, own.name) : via;
    return await orNothing(async () => {
      const client = await openClient(host, via.cluster.access);
      // Without a quorum, the member's client URLs may be unknown, so fall back to the endpoint configured on its own
      // host.
      const url = clientUrls[0] ?? (own && client.endpoints[0]);
      return url === undefined ? undefined : await readMetrics(client, id, url);
    });
  });
  return (await Promise.all(readings)).filter(reading => reading !== undefined);
}
