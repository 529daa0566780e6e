import { expect, test } from 'vitest';
import { findStartObstacles } from '../../../src/etcd/model/restart/obstacles.ts';
import { resolveSettings } from '../../../src/etcd/model/settings.ts';

const LISTS =
  'missing empty encrypted unexecutable noexec crashing unreadable closed frozen deleted displaced changed absent';

test.each([
  ['/var/lib/etcd/member/snap', '/var/lib/etcd/'],
  ['/var/lib/etcd-wal', '/var/lib/etcd-wal/'],
])('if etcd may not write to %s, the advice changes the owner of %s', (path, directory) => {
  const words = ['/usr/bin/etcd', '--data-dir=/var/lib/etcd', '--wal-dir=/var/lib/etcd-wal'];
  const nextStart = resolveSettings(
    { words: words.map(value => ({ value, file: undefined })), environment: new Map(), workingDirectory: '/' },
    new Map(),
  );
  const conditions = { pid: 0, user: 'etcd', usesFilesAsTheyAre: true, properties: new Map(), settingsFiles: [] };
  const host = { unit: { load: 'loaded' }, nextStart, conditions, files: [], unreadable: [] };
  const facts = { ...Object.fromEntries(LISTS.split(' ').map(name => [name, []])), addresses: [], unwritable: [path] };
  expect(findStartObstacles(host, facts).map(({ command }) => command)).toEqual([
    expect.stringContaining(`chown -R etcd: ${directory} `),
  ]);
});
