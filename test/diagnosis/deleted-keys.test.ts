// The deletion of a range of keys, as two checks see it in the metrics of a member.
import { expect, test } from 'vitest';
import { memoryText, parseMemory } from '../../src/diagnosis/evidence/memory.ts';
import { overWindow, parseMetrics, samplesToKeep } from '../../src/diagnosis/evidence/metrics.ts';
import { statusReport } from '../../src/diagnosis/report.ts';
import { revisionOf } from '../../src/etcd/model/cluster.ts';
import { after, idOf, NOW_MS } from './edits.ts';

const healthy = { ...after(), lastHealthy: { atMs: NOW_MS - 60_000, hosts: [] } };
const KUBERNETES = [{ host: 'node001', isRunning: true, prefix: '/registry' }];

const reading = (keys, deletions) =>
  parseMetrics(`etcd_debugging_mvcc_keys_total ${keys}\netcd_mvcc_delete_total ${deletions}`, idOf('node003'), NOW_MS);
const stored = samples => parseMemory(memoryText({ ...parseMemory(''), samples })).samples;
const BEFORE = stored(samplesToKeep(reading(400, 70), [], true));

function statusWith(now, { samples = BEFORE, apiServers = KUBERNETES, backups = healthy.backups } = {}) {
  const metrics = new Map([...healthy.metrics, [idOf('node003'), overWindow(now, samples)]]);
  return statusReport({ ...healthy, metrics, apiServers, backups }, {}, NOW_MS);
}

test('a mass deletion of keys under Kubernetes is a warning, and the user chooses whether to restore', () => {
  const { causes, advice } = statusWith(reading(350, 71));
  expect(causes).toMatchObject([{ kind: 'keys-deleted', text: expect.stringContaining('50 of 400 keys') }]);
  expect(advice).toMatchObject({
    command: null,
    reason: expect.stringMatching(/status --accept.*inspect.*export-objects.*restore-keys.*restore-cluster/),
  });
});

function adviceWith(...snapshots) {
  const all = snapshots.map(([path, ageMs, revision = 1]) => {
    const takenMs = NOW_MS - ageMs;
    return { path, takenMs, writtenMs: takenMs, revision, sizeBytes: 1e7, memberIds: [] };
  });
  return statusWith(reading(350, 71), { backups: { ...healthy.backups, all, newest: all[0] } }).advice.reason;
}

test('a snapshot since the last healthy check is offered as uncertain, and the older one is named', () => {
  const reason = adviceWith(['/backup/nightly', 30_000], ['/backup/old', 120_000]);
  expect(reason).toMatch(/is not known .*older ones.*\/backup\/old\): quorate inspect \/backup\/nightly live/);
  expect(reason).not.toContain('snapshot=/backup/old');
});

test('status offers the newest snapshot from before a mass deletion, not one of the current revision', () => {
  const reason = adviceWith(['/backup/after', 0, revisionOf(healthy.cluster)], ['/backup/before', 120_000]);
  expect(reason).toContain('before the deletion: quorate inspect /backup/before live');
});

test('the warning about deleted keys persists in later checks', () => {
  const samples = stored(samplesToKeep(reading(350, 71), BEFORE, false));
  expect(statusWith(reading(350, 71), { samples }).causes).toHaveLength(1);
});

test('a mass deletion of keys is only a note without Kubernetes', () => {
  const report = statusWith(reading(0, 71), { apiServers: [] });
  expect(report).toMatchObject({ causes: [], remarks: [expect.stringMatching(/400 of 400 keys.*run restore-keys/)] });
});

test.each([
  ['keys that expired or were deleted one by one', 100, 370],
  ['a small range', 390, 71],
])('status does not warn of deleted keys for: %s', (_, keys, deletions) => {
  expect(statusWith(reading(keys, deletions))).toMatchObject({ causes: [], remarks: [] });
});

test('a member that has caught up from a snapshot causes no warning about deleted keys', () => {
  expect(statusWith({ ...reading(100, 70), hasCopied: true }).causes).toEqual([]);
});

test('a record of format 6 is read, and has no number of keys to compare with', () => {
  const { samples } = parseMemory(JSON.stringify({ format: 6, samples: [{ ...BEFORE[0], pastKeys: undefined }] }));
  expect(samples).toHaveLength(1);
  expect(statusWith(reading(0, 71), { samples }).causes).toEqual([]);
});
