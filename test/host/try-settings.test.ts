import { expect, test } from 'vitest';
import { SCRATCH_IDENTITY, staysPrivate } from '../../src/host/scripts/try-settings.ts';

const config = (more: object): string => JSON.stringify({ ...SCRATCH_IDENTITY, ...more });

test('a read-only trial start of etcd accepts ordinary settings', () => {
  expect(staysPrivate(['/usr/bin/etcd', '--max-wals=9', 'ETCD_LOG_LEVEL=debug'])).toBe(true);
  expect(staysPrivate(['etcd'], config({ 'max-wals': 9 }))).toBe(true);
});

test.each([
  [['/bin/sh'], ''],
  [['etcd', '--wal-dir=/var/lib/etcd'], ''],
  [['etcd', 'ETCD_LISTEN_METRICS_URLS=http://127.0.0.1:2381'], ''],
  [['etcd', 'LD_PRELOAD=/tmp/library'], ''],
  [['etcd'], config({ 'data-dir': '/var/lib/etcd' })],
  [['etcd'], config({ 'log-outputs': ['/etc/motd'] })],
])('a read-only trial start of etcd rejects %j %s', (words, input) => expect(staysPrivate(words, input)).toBe(false));
