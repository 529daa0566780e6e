import { expect, test } from 'vitest';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import {
  overWindow,
  parseMetrics,
  type Sample,
  samplesToKeep,
  troublesSince,
} from '../../src/diagnosis/evidence/metrics.ts';

const MINUTE_MS = 60_000;
const STARTED_MS = 1_798_240_273_740;

/** Returns the metrics that etcd 3.5 prints this many minutes after its start. */
const readingAt = (minutes: number, fast: number, slow: number, started = '1.79824027374e+09') =>
  parseMetrics(
    [
      '# TYPE etcd_network_active_peers gauge',
      'etcd_network_active_peers{Local="a1",Remote="b2"} 1',
      'etcd_network_active_peers{Local="a1",Remote="c3"} 0',
      `etcd_disk_wal_fsync_duration_seconds_bucket{le="0.512"} ${fast}`,
      `etcd_disk_wal_fsync_duration_seconds_bucket{le="+Inf"} ${fast + slow}`,
      ...['b2', 'c3'].flatMap(to => [
        `etcd_network_peer_round_trip_time_seconds_bucket{To="${to}",le="0.2048"} 7`,
        `etcd_network_peer_round_trip_time_seconds_bucket{To="${to}",le="+Inf"} 10`,
      ]),
      'etcd_network_snapshot_receive_success{From="b2"} 1',
      'process_resident_memory_bytes 3.8e+07',
      'process_open_fds 30',
      'grpc_server_started_total{grpc_method="Snapshot",grpc_service="etcdserverpb.Maintenance"} 3',
      'grpc_server_handled_total{grpc_code="OK",grpc_method="Snapshot",grpc_service="etcdserverpb.Maintenance"} 2',
      'etcd_debugging_mvcc_keys_total 7',
      'etcd_debugging_mvcc_compact_revision -1',
      `process_start_time_seconds ${started}`,
    ].join('\n'),
    'a1',
    STARTED_MS + minutes * MINUTE_MS,
  );

test('without an earlier check, the window for metrics begins at the start of the member', () => {
  expect(overWindow(readingAt(60, 900, 100), [])).toEqual({
    windowMs: 60 * MINUTE_MS,
    quietMs: 0,
    hasCopied: true,
    usage: { memoryBytes: 38e6, openFiles: 30, openSnapshots: 1 },
    history: { keys: 7, wasCompacted: false },
    links: new Map([
      ['b2', true],
      ['c3', false],
    ]),
    latencies: { fsync: { count: 1000, slow: 100 }, commit: { count: 0, slow: 0 }, peer: { count: 20, slow: 6 } },
  });
});

test('checks every minute keep a window of five to ten minutes, so that older problems no longer count', () => {
  let samples: readonly Sample[] = [];
  for (let minute = 60; minute < 90; minute += 1) {
    const reading = readingAt(minute, minute * 100, 100);
    const { windowMs, latencies } = overWindow(reading, samples);
    if (minute >= 65)
      expect([windowMs >= 5 * MINUTE_MS, windowMs <= 10 * MINUTE_MS, latencies.fsync.slow]).toEqual([true, true, 0]);
    samples = parseMemory(memoryText({ ...parseMemory(''), samples: samplesToKeep(reading, samples, true) })).samples;
  }
  expect(samples).toHaveLength(2);
});

test('status ignores the metric samples of an earlier etcd process', () => {
  const earlier = samplesToKeep(readingAt(1, 5000, 0, '1.7e+09'), [], true);
  expect(overWindow(readingAt(60, 900, 100), earlier).latencies.fsync).toEqual({ count: 1000, slow: 100 });
});

test.each(['{', '[]', 'null', '{"format":14,"acceptedMs":5}'])(
  'an unusable stored record of the cluster is read as empty: %s',
  text => {
    expect(parseMemory(text)).toEqual(parseMemory(''));
  },
);

test.each([1, 8, 10])('a stored record of the cluster in format %i is still read', format => {
  expect(parseMemory(`{"format":${format},"acceptedMs":5,"memberIds":["a1"]}`)).toMatchObject({
    acceptedMs: 5,
    memberIds: ['a1'],
  });
});

test.each([
  [true, 0],
  [false, 106],
])('after a check with healthy=%s, the stored metrics yield %i new problems', (isHealthy, troubles) => {
  const stored = memoryText({ ...parseMemory(''), samples: samplesToKeep(readingAt(60, 900, 100), [], isHealthy) });
  expect(troublesSince(readingAt(61, 950, 100), parseMemory(stored).samples)).toBe(troubles);
});

test('metric samples that were stored in format 4 are read completely', () => {
  const latency = { count: 9, slow: 1 };
  const sample = {
    memberId: 'a1',
    startedMs: 1,
    atMs: 2,
    latencies: { fsync: latency, commit: latency, peer: latency },
  };
  expect(parseMemory(JSON.stringify({ format: 4, samples: [sample] })).samples).toEqual([sample]);
});
