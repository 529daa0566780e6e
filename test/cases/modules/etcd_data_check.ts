import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { databaseAt, databaseStubs, unreadableDatabase } from '../../support/database-stubs.ts';
import { environmentStubs, etcdStubsOn, type FakeCluster, NODE1, NODE2 } from '../../support/etcd-stubs.ts';

const DB = '/var/lib/etcd/member/snap/db';
const written = { [`stat --format=%Y -- ${DB}`]: '1775032200\n' };
const at = '2026-04-01 08:30:00 UTC';
const PORT = 'port 10.141.0.1 2379';
const silent = Object.fromEntries(
  Object.keys(etcdStubsOn('node001', { members: [NODE1] }))
    .filter(words => words.endsWith(PORT))
    .map(words => [words, { code: 124 }]),
);
const stopped = (answers: Readonly<Record<string, string | Answer>>) => ({
  node001: { answers: { ...written, ...environmentStubs('node001'), ...silent, ...answers } },
});

const HOLDER = { run: 'r1', who: 'root', process: '7', cluster: '22', sinceMs: Date.UTC(2026, 3, 1) };
const LOCK =
  '/cm/etcdctl --endpoints=https://10.141.0.1:2379 --cacert=/etc/ca.pem --cert=/etc/client.pem --key=/etc/client.key --command-timeout=5s get quorate/lock --write-out=json';
const lockWrittenAt = (revision: number): string =>
  JSON.stringify({ kvs: [{ lease: 7, mod_revision: revision, value: btoa(JSON.stringify(HOLDER)) }] });
const running = (members: FakeCluster['members'], lock: string | Answer) => ({
  node001: { answers: { ...written, ...etcdStubsOn('node001', { members }), [LOCK]: lock } },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'reads the revision of a running member without a quorum',
    params: {},
    hosts: running([NODE1, { ...NODE2, down: true }], { code: 1 }),
    expect: { result: { host: 'node001', revision: 42, written_at: at } },
  },
  {
    name: "does not count the write of quorate's lock in the revision",
    params: {},
    hosts: running([NODE1], lockWrittenAt(42)),
    expect: { result: { revision: 41 } },
  },
  {
    name: 'counts a write that follows the lock',
    params: {},
    hosts: running([NODE1], lockWrittenAt(41)),
    expect: { result: { revision: 42 } },
  },
  {
    name: 'reads the revision of a stopped member from its database',
    params: {},
    hosts: stopped(databaseStubs(DB, databaseAt(17))),
    expect: { result: { revision: 17, written_at: at } },
  },
  {
    name: 'reports revision 0 for a member that started on an empty disk',
    params: {},
    hosts: stopped(databaseStubs(DB, databaseAt(1))),
    expect: { result: { revision: 0, written_at: at } },
  },
  {
    name: 'reports revision -1 for a damaged database',
    params: {},
    hosts: stopped(unreadableDatabase(DB)),
    expect: { result: { revision: -1, written_at: at } },
  },
  {
    name: 'reports revision 0 if there is no database',
    params: {},
    hosts: { node001: { answers: { [`stat --format=%Y -- ${DB}`]: { code: 1 } } } },
    expect: { result: { revision: 0, written_at: '' } },
  },
];
