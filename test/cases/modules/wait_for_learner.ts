import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { curl, etcdStubsOn, NODE1, NODE2, stubSequence } from '../../support/etcd-stubs.ts';

const learner = { ...NODE2, learner: true };
const at = (match: number, state = 'StateReplicate'): FakeCluster => ({
  members: [NODE1, learner],
  progress: { node002: { match, state } },
});
const hosts = (...phases: readonly (readonly [number, FakeCluster])[]) => ({
  headnode: {},
  node001: { answers: stubSequence(...phases.map(([n, c]) => [n, etcdStubsOn('node001', c)] as const)) },
});
const arrived = (megabytes: number) => ({ stdout: `-rw------- 1 0 0 ${megabytes * 1e6} Apr  1 08:30 tmp123\n` });
const groups = { etcd: ['node001'] };
// Each poll calls readStatus twice: once for the membership, and once for the progress.
const twice = (n: number): number => n * 2;

export const cases: readonly ModuleCase[] = [
  {
    name: 'succeeds once the learner is in sync in three consecutive polls',
    params: { name: 'node002' },
    groups,
    hosts: hosts([1, at(1000)]),
    expect: {
      sleptMs: 2000,
      progress: [/^node002 is 0 entries behind \(seen 1 of 3 times\)$/],
      result: { member_id: NODE2.id, name: 'node002', role: 'learner', lag: 0, source: 'debug/vars', waited_ms: 2000 },
    },
  },
  {
    name: 'shows the lag while it catches up',
    params: { name: 'node002' },
    groups,
    hosts: hosts([1, at(188)], [1, at(900)], [1, at(995)]),
    expect: {
      progress: [/^node002 is 812 entries behind$/, /^node002 is 100 entries behind$/, /5 entries behind \(seen 1/],
      result: { lag: 5, waited_ms: 2300 },
    },
  },
  {
    name: 'a learner that the leader is probing is not in sync, however small its lag',
    params: { name: 'node002', stall: 5 },
    groups,
    hosts: hosts([1, at(1000, 'StateProbe')]),
    expect: {
      failure: {
        code: 'stalled',
        message: /has made no progress for 5 s/,
        hint: /etcdctl member remove 10cee25dc156ff4a/,
      },
    },
  },
  {
    name: 'a snapshot that arrives is progress, until it stops growing',
    params: { name: 'node002', stall: 3, timeout: 0, data_dir: '/data' },
    groups,
    hosts: {
      ...hosts([1, at(0, 'StateSnapshot')]),
      node002: {
        answers: { 'ls -A -n -- /data/member/snap': { ...arrived(1), later: [2, 3, 4, 5, 6, 7].map(arrived) } },
      },
    },
    expect: { failure: { code: 'stalled' }, sleptMs: 6500, progress: [/^node002 receives the database: 7 .*MB/] },
  },
  {
    name: 'fails for a dead learner that the leader still reports as in sync',
    params: { name: 'node002', stall: 5 },
    groups,
    hosts: hosts([1, { members: [NODE1, { ...learner, down: true }] }]),
    expect: { failure: { code: 'stalled', message: /node002 does not answer/ } },
  },
  {
    name: 'a poll that is out of sync restarts the count',
    params: { name: 'node002' },
    groups,
    hosts: hosts([2, at(1000)], [1, at(1000, 'StateProbe')], [1, at(1000)]),
    expect: { sleptMs: 4100, result: { lag: 0 } },
  },
  {
    name: 'slow progress does not count as a stall, but still hits the timeout',
    params: { name: 'node002', stall: 3, timeout: 8 },
    groups,
    hosts: hosts(...[10, 20, 30, 40, 50, 60, 70, 80, 90, 100, 110, 120].map(match => [1, at(match)] as const)),
    expect: { failure: { code: 'timed-out', message: /not in sync within 8 s/ } },
  },
  {
    name: "compares the indexes from `endpoint status` if the leader's progress cannot be read",
    params: { peer_url: 'https://10.141.0.2:2380', polls: 1 },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1, { ...learner, applied: 993 }] }),
          [curl('node001')]: { code: 127, stderr: 'curl: not found' },
        },
      },
    },
    expect: { result: { lag: 7, source: 'endpoint status' } },
  },
  {
    name: 'waits for a learner that has not started, until it counts as stalled',
    params: { peer_url: 'https://10.141.0.3:2380', stall: 4 },
    groups,
    hosts: hosts([1, { members: [NODE1, { id: 'abc', name: '', learner: true }] }]),
    expect: {
      progress: [/^https:\/\/10\.141\.0\.3:2380 has not started yet$/],
      failure: { code: 'stalled', hint: /member remove abc/ },
    },
  },
  {
    name: 'succeeds at once for a healthy voter',
    params: { name: 'node002' },
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2] }]),
    expect: { sleptMs: 0, result: { role: 'voter', lag: 0, source: 'none', waited_ms: 0 } },
  },
  {
    name: 'waits out a moment without quorum',
    params: { name: 'node002', polls: 1 },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: stubSequence(
          [
            2,
            {
              ...etcdStubsOn('node001', { members: [NODE1, NODE2, { ...learner, id: 'aa', down: true }] }),
              ...noAnswers('node001'),
            },
          ],
          [twice(2), etcdStubsOn('node001', at(1000))],
        ),
      },
    },
    expect: { progress: [/no member of etcd answers/], result: { lag: 0 } },
  },
  {
    name: 'fails at once for a name that is not a member',
    params: { name: 'node009' },
    groups,
    hosts: hosts([1, at(1000)]),
    expect: { sleptMs: 0, failure: { code: 'task-failed', message: /node009 is not a member/ } },
  },
  {
    name: 'in check mode nothing is waited for',
    params: { name: 'node002' },
    groups,
    hosts: hosts([1, { members: [NODE1] }]),
    assumed: [
      {
        kind: 'membership',
        change: 'add-learner',
        member: { name: 'node002', peerUrl: 'https://10.141.0.2:2380' },
        access: { module: 'etcd/kube-default' },
      },
    ],
    expect: { sleptMs: 0, result: { role: 'learner', member_id: 'assumed', source: 'none' } },
  },
  {
    name: 'in a simulation, assumes that an unstarted learner of a killed run will start',
    params: { name: 'node002' },
    groups,
    hosts: hosts([1, { members: [NODE1] }]),
    assumed: [
      {
        kind: 'membership',
        change: 'add-learner',
        member: { name: 'node002', peerUrl: 'https://10.141.0.2:2380' },
        started: false,
        access: { module: 'etcd/kube-default' },
      },
    ],
    expect: { sleptMs: 0, result: { role: 'learner', name: 'node002', member_id: 'assumed' } },
  },
  {
    name: 'lint requires a name or a peer URL',
    params: {},
    expect: { lint: [{ severity: 'error' }] },
  },
];

/** While the only voter restarts. */
function noAnswers(node: string) {
  const entries = Object.keys(etcdStubsOn(node, at(1000)))
    .filter(words => words.includes('get health') || words.includes('member list'))
    .map(words => [words, { code: 1, stderr: 'Error: connection refused' }] as const);
  return Object.fromEntries(entries);
}
