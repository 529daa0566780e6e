import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { etcdctl, etcdStubsOn, NODE1, NODE2, NODE3, stubSequence } from '../../support/etcd-stubs.ts';

const MIB = 1024 * 1024;
const groups = { etcd: ['node001'] };
const withSpace = (size: number, inUse: number): FakeCluster => ({
  members: [NODE1, { ...NODE2, space: [size, inUse] }],
});
const defrag = etcdctl(['node002'], 'defrag', 900);
const host = (answer: string | { readonly code: number; readonly stderr: string }) => ({
  headnode: {},
  node001: {
    answers: {
      ...stubSequence(
        [2, etcdStubsOn('node001', withSpace(1000, 100))],
        [1, etcdStubsOn('node001', withSpace(101, 100))],
      ),
      // Each check reads the metrics, and the change itself reads the cluster once more.
      ...stubSequence([1, metricsOf(withSpace(1000, 100))], [1, metricsOf(withSpace(101, 100))]),
      [defrag]: answer,
    },
  },
});
const changes = [{ what: 'node002: size of the database', before: '1000 MiB', after: 'about 100 MiB' }];

function metricsOf(cluster: FakeCluster) {
  const answers = Object.entries(etcdStubsOn('node001', cluster));
  return Object.fromEntries(answers.filter(([command]) => command.endsWith('10.141.0.2:2379/metrics')));
}

export const cases: readonly ModuleCase[] = [
  {
    name: 'changes nothing if little space would be freed',
    params: { member: 'node002' },
    groups,
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', withSpace(1000, 950)) } },
    expect: { changes: 'same', result: { member: 'node002', size: 1000 * MIB, size_before: 1000 * MIB } },
  },
  {
    name: 'defragments a member, and declares that to the guards as a restart',
    params: { member: 'node002' },
    groups,
    hosts: host(''),
    expect: {
      changes,
      risks: [
        {
          kind: 'service',
          effect: 'restart',
          keepsProcess: true,
          hosts: ['node002'],
          together: false,
          access: { module: 'etcd/kube-default' },
        },
      ],
      byHand: [
        {
          host: 'node001',
          command:
            'module load etcd/kube-default; ETCDCTL_ENDPOINTS=https://10.141.0.2:2379 etcdctl --command-timeout=900s defrag',
        },
      ],
      runs: [`node001: ${defrag}`],
      result: { size: 101 * MIB, size_before: 1000 * MIB },
    },
  },
  {
    name: 'fails with a hint if the disk is full',
    params: { member: 'node002' },
    groups,
    hosts: host({ code: 1, stderr: 'Failed to defragment etcd member: no space left on device\n' }),
    expect: {
      changes,
      runs: [`node001: ${defrag}`],
      failure: { code: 'command-failed', message: /no space left/, hint: /ssh node002 df -h/ },
    },
  },
  {
    name: 'fails for an ambiguous member name',
    params: { member: 'node002' },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: etcdStubsOn('node001', { members: [NODE1, NODE2, { ...NODE3, name: 'node002', on: 'node003' }] }),
      },
    },
    expect: { failure: { code: 'ambiguous-member', hint: /member: https:\/\/10\.141\.0\.3:2380/ } },
  },
  {
    name: 'fails for a name that is not a member',
    params: { member: 'node009' },
    groups,
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', withSpace(1000, 950)) } },
    expect: { failure: { code: 'task-failed', message: /node009 is not a member/ } },
  },
];
