import { SNAPSHOT_SUMS } from '../../../src/host/read-command.ts';
import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { fileStateStub } from '../../support/database-stubs.ts';
import { environmentStubs } from '../../support/etcd-stubs.ts';

const directory = '/cm/shared/backup/etcd';
const path = `${directory}/etcd-node001-20260401083000`;
const SHA = 'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855';
const OTHER_SHA = 'a'.repeat(64);
const there = `test -f ${path}`;
const sums = `sh -c ${SNAPSHOT_SUMS} sh ${path}`;
const status = `snapshot status ${path} --write-out=json`;
const newest = `ls -t -1 -- ${directory}`;
const listed = ['etcd-node003-20260401083002', '.etcd-x.partial', 'kube-default.restored.json', 'etcd-node001-7'];

const on = (answers: Record<string, string | Answer>): Partial<ModuleCase> => ({
  nowMs: Date.UTC(2026, 3, 1, 9),
  hosts: { node001: { answers: { ...environmentStubs('node001'), ...fileStateStub(path), ...answers } } },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'fails if a host in `also_on` sees a different file',
    params: { path, also_on: ['node001', 'node002'] },
    hosts: {
      node001: { answers: { ...fileStateStub(path), [there]: '', [sums]: `20512 ${SHA} ${SHA}\n` } },
      node002: { answers: { ...fileStateStub(path), [there]: '', [sums]: `20512 ${OTHER_SHA} ${OTHER_SHA}\n` } },
    },
    expect: { failure: { code: 'task-failed', message: /is a different file on node002/ } },
  },
  {
    name: 'returns the size, checksum, revision and keys of a complete snapshot',
    params: { path },
    ...on({
      [there]: '',
      [sums]: `20512 ${SHA} ${SHA}\n`,
      [`stat --format=%Y -- ${path}`]: '1775032200\n',
      [`/cm/etcdctl ${status}`]: '{"hash":1,"revision":42,"totalKey":3,"totalSize":20480}',
    }),
    expect: {
      result: {
        path,
        size: 20512,
        sha256: SHA,
        revision: 42,
        keys: 3,
        is_empty: false,
        checked_at: '20260401T090000Z',
      },
    },
  },
  {
    name: 'reports an empty snapshot as empty, although etcdctl counts internal entries',
    params: { path },
    ...on({
      [there]: '',
      [sums]: `20512 ${SHA} ${SHA}\n`,
      [`stat --format=%Y -- ${path}`]: '1775032200\n',
      [`/cm/etcdctl ${status}`]: '{"hash":1,"revision":0,"totalKey":7,"totalSize":20480}',
    }),
    expect: { result: { keys: 0, is_empty: true } },
  },
  {
    name: 'falls back on etcdutl under etcd 3.6',
    params: { path },
    ...on({
      [there]: '',
      [sums]: `20512 ${SHA} ${SHA}\n`,
      [`stat --format=%Y -- ${path}`]: '1775032200\n',
      [`/cm/etcdctl ${status}`]: 'NAME:\n  snapshot - Manages etcd node snapshots\n',
      [`/cm/etcdutl ${status}`]: '{"hash":1,"revision":42,"totalKey":3,"totalSize":20480}',
    }),
    expect: { result: { revision: 42, keys: 3 } },
  },
  ...[
    { needs: 20480, expect: { result: { sha256: SHA, has_checksum: false, revision: 42 } } },
    {
      needs: 40960,
      expect: { failure: { code: 'task-failed', message: /is truncated, damaged, or not an etcd database/ } },
    },
  ].map(({ needs, expect }) => ({
    name: `checks the size of a 20480-byte copy of a database that needs ${needs}`,
    params: { path, without_checksum: true },
    ...on({
      [there]: '',
      [sums]: '20480 11 22\n',
      [`sha256sum -- ${path}`]: `${SHA}  ${path}\n`,
      [`stat --format=%Y -- ${path}`]: '1775032200\n',
      [`/cm/etcdctl ${status}`]: `{"hash":1,"revision":42,"totalKey":3,"totalSize":${needs}}`,
    }),
    expect,
  })),
  {
    name: 'fails for a truncated snapshot',
    params: { path },
    ...on({ [there]: '', [sums]: `20001 ${SHA} ${SHA}\n` }),
    expect: { failure: { code: 'task-failed', message: /is not a complete snapshot: its size, 20001 bytes/ } },
  },
  {
    name: 'fails for a snapshot that does not match its checksum',
    params: { path },
    ...on({ [there]: '', [sums]: `20512 ${SHA} ${SHA.replace('e3', 'e4')}\n` }),
    expect: { failure: { code: 'task-failed', message: /the checksum at its end, e4b0.*is not that of its content/ } },
  },
  {
    name: 'fails for a snapshot that cannot be read',
    params: { path },
    ...on({ [there]: '', [sums]: { code: 1, stderr: 'head: error reading: Input/output error\n' } }),
    expect: { failure: { code: 'task-failed', message: /cannot be read on node001: head: error reading/ } },
  },
  {
    name: 'fails for a missing snapshot, and lists the newest ones',
    params: { path },
    ...on({ [there]: { code: 1 }, [newest]: `${listed.join('\n')}\n` }),
    expect: {
      failure: {
        code: 'invalid-value',
        message: /^there is no snapshot .* on node001$/,
        hint: /^the newest snapshots, latest first: \S+etcd-node003-20260401083002, \S+etcd-node001-7$/,
      },
    },
  },
  {
    name: 'fails if no snapshot is given, and says that the directory has none',
    params: { path: '', directory },
    ...on({ [newest]: { code: 2, stderr: 'ls: cannot access' } }),
    expect: { failure: { code: 'invalid-value', message: /^no snapshot is given$/, hint: /has no snapshots/ } },
  },
];
