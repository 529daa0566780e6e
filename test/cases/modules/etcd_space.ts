import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import { etcdctl, etcdStubsOn, NODE1, NODE2, NODE3 } from '../../support/etcd-stubs.ts';

const MIB = 1024 * 1024;
/** The lock is the same at the last two revisions, so a client has made the last change. */
const written = Object.fromEntries(
  [42, 41].map(revision => [etcdctl(['node001'], `get quorate/lock --rev=${revision} --write-out=json`, 5), '{}']),
);
const groups = { etcd: ['node001'] };

export const cases: readonly ModuleCase[] = [
  {
    name: 'lists the leader last, and omits members that are down',
    params: {},
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...written,
          ...etcdStubsOn('node001', {
            members: [
              { ...NODE1, space: [2048, 2040] },
              { ...NODE2, down: true },
              { ...NODE3, space: [1024, 1000] },
            ],
            alarms: [{ member: 'node001', kind: 1 }],
          }),
        },
      },
    },
    expect: {
      result: {
        members: [
          { name: 'node003', size: 1024 * MIB, in_use: 1000 * MIB, quota: 2048 * MIB },
          { name: 'node001', size: 2048 * MIB, in_use: 2040 * MIB, quota: 2048 * MIB },
        ],
        percent: 100,
        fragmented: false,
        nospace: true,
        summary: 'node003 1024 MiB of 2048 MiB, node001 2048 MiB of 2048 MiB',
      },
    },
  },
  {
    name: 'reports a database as fragmented if more than a tenth of it is unused',
    params: {},
    groups,
    hosts: {
      headnode: {},
      node001: { answers: { ...written, ...etcdStubsOn('node001', { members: [{ ...NODE1, space: [100, 80] }] }) } },
    },
    expect: { result: { percent: 5, fragmented: true, history: true, nospace: false } },
  },
];
