// Reads from a member's metrics how it has answered its clients.

import { metricIn } from '../../etcd/model/metric.ts';

/** The number of requests of one gRPC method that have ended with one status code. */
export interface ResponseCount {
  readonly method: string;
  readonly code: string;
  readonly count: number;
}

/** The counters of a member since its start, and its present watchers. */
export interface RequestCounters {
  readonly answers: readonly ResponseCount[];
  /** The requests that etcd itself counts as slow: over 100 ms to execute, or over 500 ms to confirm a read. */
  readonly slow: number;
  readonly receivedBytes: number;
  readonly sentBytes: number;
  readonly watchers: number;
  /** The leases that were granted since the start, less those that have ended. */
  readonly leases: number;
  /** The watchers that have not been sent all their events yet. */
  readonly slowWatchers: number;
  /** How long etcd has waited for its disk, to write its log and its database. */
  readonly diskMs?: number;
}

/** The growth of the counters between two readings. */
export interface Traffic extends RequestCounters {
  readonly durationMs: number;
  /** The answers since the start of the member. */
  readonly allAnswers: readonly ResponseCount[];
  readonly newWatchers: number;
}

/** The services for applications. Requests about the cluster itself come from tools, quorate among them. */
const ANSWERS =
  /^grpc_server_handled_total\{grpc_code="(\w+)",grpc_method="(\w+)",grpc_service="(?:etcdserverpb\.(?:KV|Lease|Watch|Auth)|v3\w+\.\w+)",grpc_type="\w+"\} ([1-9]\S*)$/gm;

export const LOG_WRITES = 'etcd_disk_wal_fsync_duration_seconds';
export const COMMITS = 'etcd_disk_backend_commit_duration_seconds';

export function parseRequests(page: string): RequestCounters {
  const value = (name: string): number => metricIn(page, name) ?? 0;
  return {
    answers: [...page.matchAll(ANSWERS)].map(([, code = '', method = '', count]) => ({
      method,
      code,
      count: Number(count),
    })),
    slow: value('etcd_server_slow_apply_total') + value('etcd_server_slow_read_indexes_total'),
    receivedBytes: value('etcd_network_client_grpc_received_bytes_total'),
    sentBytes: value('etcd_network_client_grpc_sent_bytes_total'),
    watchers: value('etcd_debugging_mvcc_watcher_total'),
    leases: value('etcd_debugging_lease_granted_total') - value('etcd_debugging_lease_revoked_total'),
    slowWatchers: value('etcd_debugging_mvcc_slow_watcher_total'),
    diskMs: 1000 * (value(`${LOG_WRITES}_sum`) + value(`${COMMITS}_sum`)),
  };
}

/** These methods run until the client leaves, which etcd counts under one of the codes below. */
const STREAMS = new Set(['Watch', 'LeaseKeepAlive', 'Observe']);
const LEFT_BY_CLIENT = new Set(['Unavailable', 'Unknown', 'DeadlineExceeded']);

export function isFailure({ method, code }: ResponseCount): boolean {
  if (code === 'OK' || code === 'Canceled') return false;
  // Clients tidy up by revoking leases that may have ended, and the lease is gone either way.
  if (method === 'LeaseRevoke' && code === 'NotFound') return false;
  // Checking a password takes long by design, so quorate's own logins may time out. Only a rejected one is a failure.
  if (method === 'Authenticate') return code === 'InvalidArgument';
  return !(STREAMS.has(method) && LEFT_BY_CLIENT.has(code));
}

/** Kubernetes needs some hundreds of watchers and of leases. Numbers like these suggest that a client leaks them. */
export const LEAK_THRESHOLDS = { watchers: 50_000, leases: 10_000 } as const;

export const totalOf = (answers: readonly ResponseCount[]): number =>
  answers.reduce((sum, { count }) => sum + count, 0);

export const withSameMethodAndCode = (
  answers: readonly ResponseCount[],
  { method, code }: ResponseCount,
): readonly ResponseCount[] => answers.filter(one => one.method === method && one.code === code);

export function trafficBetween(first: RequestCounters, second: RequestCounters, durationMs: number): Traffic {
  const answers = second.answers.map(one => ({
    ...one,
    count: one.count - totalOf(withSameMethodAndCode(first.answers, one)),
  }));
  return {
    durationMs,
    answers: answers.filter(({ count }) => count > 0),
    allAnswers: second.answers,
    slow: second.slow - first.slow,
    diskMs: Math.round((second.diskMs ?? 0) - (first.diskMs ?? 0)),
    receivedBytes: second.receivedBytes - first.receivedBytes,
    sentBytes: second.sentBytes - first.sentBytes,
    watchers: second.watchers,
    newWatchers: second.watchers - first.watchers,
    leases: second.leases,
    // Every watcher lags for a moment when it begins at an earlier revision.
    slowWatchers: Math.min(first.slowWatchers, second.slowWatchers),
  };
}
