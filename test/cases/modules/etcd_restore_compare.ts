import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { databaseAt, databaseStubs } from '../../support/database-stubs.ts';
import { SPOOL } from '../../support/member-copy.ts';
import { NO_RECORD } from '../../support/restore-record.ts';

const DATABASE = `${SPOOL}/member/snap/db`;
const hosts = ['node001', 'node002'];
const params = {
  hosts,
  snapshot: { path: '/s.db', sha256: 'e3', has_checksum: true, revision: 40, written_at: '', checked_at: '' },
  earlier: { record: NO_RECORD },
  record: { ...NO_RECORD, finished: false, old_nodes: [...hosts, 'node003'] },
  site: {
    ...{ etcd_cluster: 'kube-default', overlay: '', data_dir: SPOOL, wal_dir: '', inputs: '', all_peer_urls: {} },
    ...{ nodes: hosts, bound_nodes: [], other_role_nodes: [] },
  },
};

/** A host without a revision has no data. */
const holding = (revision?: number) => ({
  answers: {
    'test -f /s.db': '',
    ...databaseStubs('/s.db', databaseAt(40)),
    ...databaseStubs(DATABASE, databaseAt(revision ?? 0)),
    [`stat --format=%Y -- ${DATABASE}`]: revision === undefined ? { code: 1 } : '1775032200\n',
  },
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'finds no newer data if nothing was written since the snapshot',
    params,
    hosts: { node001: holding(40), node002: holding(40) },
    expect: { result: { newer_node: '', conflict: '', old_nodes: hosts } },
  },
  {
    name: 'names the only member that has a newer write',
    params,
    hosts: { node001: holding(40), node002: holding(41) },
    expect: { result: { newer_node: 'node002', newer_data: 'revision 41, written 2026-04-01 08:30:00 UTC' } },
  },
  {
    name: 'a node without data is not started again, and one that is off keeps its role',
    params,
    hosts: { node001: holding(41), node002: holding() },
    expect: { result: { old_nodes: ['node001'], refill: { nodes_present: ['node001', 'node003'] } } },
  },
];
