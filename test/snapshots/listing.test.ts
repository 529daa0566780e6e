import { expect, test } from 'vitest';
import { painter } from '../../src/cli/output/text/paint.ts';
import { renderSnapshots } from '../../src/cli/snapshots/render-listing.ts';
import type { PlacedSnapshot } from '../../src/facts/snapshots/on-hosts.ts';
import { listSnapshots, type SnapshotVerification } from '../../src/snapshots/listing.ts';

const HOUR_MS = 3_600_000;
const NOW_MS = Date.UTC(2026, 0, 2);
const lineages = [
  { cluster: 'blue', memberIds: ['a1'], addresses: ['10.0.0.1'], names: ['blue', 'node001'] },
  { cluster: 'green', memberIds: ['b2'], addresses: ['10.0.0.2'], names: ['green', 'node002'] },
];

function snapshot(owner: string, hoursAgo: number, more: Partial<PlacedSnapshot>): PlacedSnapshot {
  const takenMs = NOW_MS - hoursAgo * HOUR_MS;
  const path = `/backups/etcd-${owner}-${new Date(takenMs).toISOString().replace(/\D/g, '').slice(0, 14)}`;
  const usual = { sizeBytes: 20_512, revision: 1, memberIds: ['a1'], peerUrls: [], hosts: ['headnode', 'node001'] };
  return { path, takenMs, writtenMs: takenMs + 1000, ...usual, ...more };
}

test('snapshots are listed by cluster and revision, with those of former members apart', () => {
  const tested = snapshot('node001', 9, { revision: 700, hosts: ['node001'] });
  const snapshots = [
    snapshot('green', 3, { revision: 9000, memberIds: ['b2'] }),
    snapshot('blue', 4, { revision: 600 }),
    snapshot('blue', 30, { revision: 8000, memberIds: ['gone'], peerUrls: ['https://10.0.0.1:2380'] }),
    snapshot('node001', 5, { revision: 0, memberIds: [], sizeBytes: 0, damage: 'it is empty' }),
    snapshot('other', 6, { memberIds: ['c3'] }),
    tested,
  ];
  const checks = new Map<string, SnapshotVerification>([
    [tested.path, { kind: 'restore', atMs: NOW_MS - 60_000, passed: true }],
  ]);
  const style = { paint: painter(false), columns: 80, nowMs: NOW_MS };
  const text = renderSnapshots(listSnapshots(snapshots, lineages, checks), style);
  expect(text.replaceAll('\u00a0', ' ')).toBe(`blue: /backups
NAME                         REVISION  AGE   SIZE  ON       LAST CHECK
etcd-node001-20260101150000       700   9h  21 kB  node001  restore, 1m
etcd-blue-20260101200000          600   4h  21 kB  2 hosts  checksum, 3h 59m
etcd-node001-20260101190000         -   5h    0 B  2 hosts  damaged
etcd-node001-20260101190000: it is empty

blue, with former members: /backups
NAME                      REVISION    AGE   SIZE  ON       LAST CHECK
etcd-blue-20251231180000      8000  1d 6h  21 kB  2 hosts  checksum, 1d 5h

green: /backups
NAME                       REVISION  AGE   SIZE  ON       LAST CHECK
etcd-green-20260101210000      9000   3h  21 kB  2 hosts  checksum, 2h 59m

unknown cluster: /backups
NAME                       REVISION  AGE   SIZE  ON       LAST CHECK
etcd-other-20260101180000         1   6h  21 kB  2 hosts  none
`);
});

test('a long name gets a line of its own, so that no snapshot loses its age', () => {
  const usual = snapshot('blue', 4, { revision: 600 });
  const rescued = snapshot('node001', 9, { revision: 700 });
  const snapshots = [usual, { ...rescued, path: `${rescued.path}-without-quorum` }];
  const style = { paint: painter(false), columns: 80, nowMs: NOW_MS };
  const text = renderSnapshots(listSnapshots(snapshots, lineages, new Map()), style);
  expect(text.replaceAll('\u00a0', ' ')).toBe(`blue: /backups
NAME                      REVISION  AGE   SIZE  ON       LAST CHECK
etcd-node001-20260101150000-without-quorum
                               700   9h  21 kB  2 hosts  none
etcd-blue-20260101200000       600   4h  21 kB  2 hosts  checksum, 3h 59m
`);
});

test.each([
  ['a file that no run and no schedule has made', snapshot('node001', 3, {}), undefined],
  ['a scheduled one that was copied back', snapshot('blue', 3, { writtenMs: NOW_MS }), undefined],
  ['one that was written after its test', snapshot('node001', 3, { writtenMs: NOW_MS }), NOW_MS - HOUR_MS],
])('the snapshot list shows no last check for %s', (_, file, atMs) => {
  const checks = new Map<string, SnapshotVerification>(
    atMs === undefined ? [] : [[file.path, { kind: 'restore', atMs, passed: true }]],
  );
  expect(listSnapshots([file], lineages, checks)).toMatchObject([{ lastCheck: null }]);
});
