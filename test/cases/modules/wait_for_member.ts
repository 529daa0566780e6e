import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { etcdStubsOn, NODE1, NODE2, NODE3, stubSequence } from '../../support/etcd-stubs.ts';
import { examinationStubs } from '../../support/examination-stubs.ts';

const SHOW = 'systemctl show --property=ActiveState -- etcd';
const all: FakeCluster = { members: [NODE1, NODE2, NODE3] };
const without2: FakeCluster = { members: [NODE1, { ...NODE2, down: true }, NODE3] };
const allDown: FakeCluster = { members: all.members.map(m => ({ ...m, down: true })) };
const params = { name: 'node002', stable_for: 2 };
const unit = (state: string): Readonly<Record<string, string | Answer>> => ({ [SHOW]: `ActiveState=${state}\n` });

const arrived = (megabytes: number): Answer => ({ stdout: `-rw------- 1 0 0 ${megabytes * 1e6} Jan 1 00:00 tmp123\n` });

export const cases: readonly ModuleCase[] = [
  {
    name: 'waits beyond the timeout while the member receives the database',
    params: { ...params, stable_for: 0, timeout: 1, data_dir: '/data' },
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: { answers: stubSequence([4, etcdStubsOn('node001', without2)], [1, etcdStubsOn('node001', all)]) },
      node002: {
        answers: {
          ...unit('activating'),
          'ls -A -n -- /data/member/snap': { ...arrived(1), later: [2, 3, 4].map(arrived) },
        },
      },
    },
    expect: { result: { healthy: true }, sleptMs: 4000, progress: [/^node002 receives the database: 3 MB/] },
  },
  {
    name: 'succeeds once the member has stayed healthy',
    params,
    groups: { etcd: ['node001'] },
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', all) }, node002: {} },
    expect: { result: { healthy: true, role: 'voter', stopped: [] }, sleptMs: 2000 },
  },
  {
    name: 'waits while etcd is starting',
    params: { ...params, stable_for: 0 },
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: { answers: stubSequence([1, etcdStubsOn('node001', without2)], [1, etcdStubsOn('node001', all)]) },
      node002: { answers: unit('activating') },
    },
    expect: { result: { healthy: true, role: 'voter' }, sleptMs: 1000, progress: [/runs, but is not healthy yet/] },
  },
  {
    name: 'fails with the last error of etcd if it exits',
    params: { ...params, tolerate_for: 1 },
    groups: { etcd: ['node001'] },
    hosts: {
      headnode: {},
      node001: { answers: etcdStubsOn('node001', without2) },
      node002: {
        answers: {
          ...unit('failed'),
          ...examinationStubs({ errors: 'open /etc/member.pem: no such file or directory' }),
        },
      },
    },
    expect: {
      failure: {
        code: 'task-failed',
        message: /^etcd does not run on node002: open \/etc\/member.pem: no such file or directory$/,
        hint: /quorate status/,
      },
      sleptMs: 1000,
    },
  },
  {
    name: 'without quorum it waits for nothing, and names who is missing',
    params,
    groups: { etcd: ['node001', 'node002', 'node003'] },
    hosts: {
      headnode: {},
      node001: { answers: { ...etcdStubsOn('node001', allDown), ...unit('inactive') } },
      node002: { answers: { ...etcdStubsOn('node002', allDown), ...unit('activating') } },
      node003: { answers: { ...etcdStubsOn('node003', allDown), ...unit('failed') } },
    },
    expect: { result: { healthy: false, role: 'unknown', stopped: ['node001', 'node003'] } },
  },
  {
    name: 'fails for a name that is not a member, and suggests add-member',
    params: { name: 'node009' },
    groups: { etcd: ['node001'] },
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', all) } },
    expect: {
      failure: { code: 'task-failed', message: /node009 is not a member/, hint: /add-member -e node=node009/ },
    },
  },
];
