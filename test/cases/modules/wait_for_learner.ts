import type { ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import {
  curl,
  environmentStubs,
  etcdctl,
  etcdStubsOn,
  NODE1,
  NODE2,
  NODE3,
  peerUrlOf,
  STUBBED_ACCESS,
  stubSequence,
} from '../../support/etcd-stubs.ts';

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

const unstarted = { ...NODE3, name: '', learner: true };
const withDeadVoter: FakeCluster = { members: [NODE1, { ...NODE2, down: true }, NODE3] };
const STATUS_TABLE = 'endpoint status --cluster -w table';
/** A skipped change that has nothing to do with the members. */
const SKIPPED = [{ kind: 'file', host: 'node001', paths: ['/etc/motd'] }] as const;

export const cases: readonly ModuleCase[] = [
  {
    name: 'succeeds once the learner is in sync in three consecutive polls',
    params: { name: 'node002' },
    groups,
    hosts: hosts([1, at(1000)]),
    expect: {
      byHand: [
        {
          host: 'node001',
          command: `module load etcd/kube-default; etcdctl ${STATUS_TABLE}`,
          until: "node002 is in the table, its RAFT INDEX at most 10 behind the leader's",
        },
      ],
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
    params: { name: 'node002', stall: 5, timeout: 30 },
    groups,
    hosts: hosts([1, at(1000, 'StateProbe')]),
    expect: {
      failure: {
        code: 'stalled',
        message: /has made no progress for 5 s/,
        hint: /ssh node002 journalctl .*quorate run cancel-add -e id=10cee25dc156ff4a/,
      },
    },
  },
  {
    name: 'a snapshot that arrives is progress, until it stops growing',
    params: { name: 'node002', stall: 3, timeout: 30, data_dir: '/data' },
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
    params: { name: 'node002', stall: 5, timeout: 30 },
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
    expect: { failure: { code: 'timed-out', message: /^node002 was not in sync within 8 s/, hint: /again/ } },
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
    params: { peer_url: 'https://10.141.0.3:2380', stall: 4, timeout: 30 },
    groups,
    hosts: hosts([1, { members: [NODE1, { id: 'abc', name: '', learner: true }] }]),
    expect: {
      progress: [/^https:\/\/10\.141\.0\.3:2380 has not started yet$/],
      failure: { code: 'stalled', hint: /on its host: journalctl .*cancel-add -e id=abc/ },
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
    groups,
    hosts: hosts([1, at(1000)]),
    expect: {
      lint: [{ at: [], severity: 'error' }],
      failure: { code: 'task-failed', message: /needs `name` or `peer_url`/ },
    },
  },
  ...[{ name: 'node002' }, { peer_url: peerUrlOf('node002') }].map(
    (params): ModuleCase => ({ name: `lint accepts only a ${Object.keys(params)}`, params, expect: { lint: [] } }),
  ),
  {
    name: 'fails for a voter that is down, and does not advise its removal',
    params: { name: 'node002', stall: 5, timeout: 30 },
    groups,
    hosts: hosts([1, withDeadVoter]),
    expect: {
      failure: { code: 'stalled', message: /node002 is a voter and is not healthy/, hint: /journalctl -u etcd -n 50$/ },
      sleptMs: 5000,
    },
  },
  {
    name: 'waits until a voter that is down is healthy again',
    params: { name: 'node002' },
    groups,
    hosts: hosts([2, withDeadVoter], [1, { members: [NODE1, NODE2, NODE3] }]),
    expect: { progress: [/^node002 is a voter and is not healthy$/], result: { role: 'voter', source: 'none' } },
  },
  {
    name: 'fails for a voter that has never started',
    params: { peer_url: peerUrlOf('node003'), stall: 2, timeout: 30 },
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2, { ...NODE3, name: '' }] }]),
    expect: { failure: { code: 'stalled', message: /has not started yet$/ } },
  },
  {
    name: 'accepts a learner that is exactly `max_lag` entries behind',
    params: { name: 'node002', max_lag: 1, polls: 2, environment_module: 'etcd/other' },
    groups: { etcd: ['node002', 'node001'] },
    hosts: {
      headnode: {},
      node001: { answers: { ...etcdStubsOn('node001', at(999)), ...environmentStubs('node001', 'etcd/other') } },
      node002: {},
    },
    expect: {
      byHand: [
        {
          host: 'node001',
          command: `module load etcd/other; etcdctl ${STATUS_TABLE}`,
          until: "node002 is in the table, its RAFT INDEX at most 1 behind the leader's",
        },
      ],
      progress: [/^node002 is 1 entry behind \(seen 1 of 2 times\)$/],
      result: { lag: 1, waited_ms: 1000 },
    },
  },
  {
    name: 'fails for a learner that stays one entry more than `max_lag` behind',
    params: { name: 'node002', max_lag: 1, stall: 3, timeout: 30 },
    groups,
    hosts: hosts([1, at(998)]),
    expect: { failure: { code: 'stalled', message: /for 3 s: node002 is 2 entries behind$/ }, sleptMs: 3000 },
  },
  {
    name: 'fails for a learner that answers, but to which the leader has no connection',
    params: { name: 'node002', stall: 2, timeout: 30 },
    groups,
    hosts: hosts([1, { members: [NODE1, learner], progress: { node002: { match: 1000, peers: 0 } } }]),
    expect: { failure: { code: 'stalled', message: /node002 has no connection to the leader/ } },
  },
  {
    name: 'fails for a learner at whose address another member answers',
    params: { name: 'node002', stall: 2, timeout: 30 },
    groups,
    hosts: hosts([1, { members: [NODE1, { ...learner, answersAs: 'ff' }] }]),
    expect: { failure: { code: 'stalled', message: /node002 does not answer/ } },
  },
  {
    name: 'accepts a learner of a leader that has committed nothing',
    params: { name: 'node002', polls: 2 },
    groups,
    hosts: hosts([1, { ...at(0), commit: 0 }]),
    expect: { result: { lag: 0 } },
  },
  {
    name: 'uses the endpoints, the certificates and the etcdctl that the task names, also in the command by hand',
    params: { peer_url: peerUrlOf('node002'), polls: 1, ...STUBBED_ACCESS },
    groups: { etcd: ['node003'] },
    hosts: hosts([1, at(1000)]),
    expect: {
      byHand: [
        {
          host: 'node001',
          command: etcdctl(['node001'], STATUS_TABLE),
          until: `the learner of the peer URL ${peerUrlOf('node002')} is in the table, its RAFT INDEX at most 10 behind the leader's`,
        },
      ],
      result: { name: 'node002' },
    },
  },
  {
    name: 'finds a learner by the name of its node',
    params: { name: 'node002', polls: 1 },
    groups,
    hosts: { ...hosts([1, { members: [NODE1, { ...learner, name: 'etcd2', on: 'node002' }] }]), node002: {} },
    expect: { result: { member_id: NODE2.id, name: 'etcd2' } },
  },
  {
    name: 'waits until a learner has started and has the name',
    params: { name: 'node003', polls: 1 },
    groups,
    hosts: hosts([2, { members: [NODE1, unstarted] }], [1, { members: [NODE1, { ...NODE3, learner: true }] }]),
    expect: { progress: [/^node003 has not started yet$/], result: { member_id: NODE3.id, name: 'node003' } },
  },
  {
    name: 'fails if no learner starts with the name',
    params: { name: 'node003', stall: 2, timeout: 30 },
    groups,
    hosts: hosts([1, { members: [NODE1, unstarted] }]),
    expect: { failure: { code: 'stalled', message: /^node003 has made no progress for 2 s/ }, sleptMs: 2000 },
  },
  {
    name: 'fails at once for an unknown peer URL, although another learner has yet to start',
    params: { peer_url: peerUrlOf('node002') },
    groups,
    hosts: hosts([1, { members: [NODE1, unstarted] }]),
    expect: { sleptMs: 0, failure: { code: 'task-failed', message: /^https:\/\/10\.141\.0\.2:2380 is not a member$/ } },
  },
  {
    name: 'fails at once for an unknown name, although a voter has yet to start',
    params: { name: 'node009' },
    groups,
    hosts: hosts([1, { members: [NODE1, NODE2, { ...NODE3, name: '' }] }]),
    expect: { sleptMs: 0, failure: { code: 'task-failed', message: /^node009 is not a member$/ } },
  },
  {
    name: 'does not trust the members of a cluster without a quorum',
    params: { name: 'node003', stall: 2, timeout: 30 },
    groups,
    hosts: hosts([1, { members: [NODE1, { ...NODE2, down: true }, { ...NODE3, learner: true }] }]),
    expect: { failure: { code: 'stalled', message: /^node003 has made no progress for 2 s: no voter serves$/ } },
  },
  {
    name: 'in check mode, does not wait for a quorum that a skipped change may bring back',
    params: { name: 'node003' },
    groups,
    assumed: SKIPPED,
    hosts: hosts([1, { members: [NODE1, { ...NODE2, down: true }, { ...NODE3, learner: true }] }]),
    expect: { sleptMs: 0, result: { member_id: NODE3.id, source: 'none' } },
  },
  {
    name: "keeps waiting while the learner's progress cannot be read for want of a leader",
    params: { name: 'node002', polls: 1 },
    groups,
    hosts: hosts([1, { ...at(1000), leader: 'nobody' }], [1, at(1000)]),
    expect: { progress: [/^node002: there is no leader$/], result: { lag: 0 } },
  },
  {
    name: 'notices that the learner was removed while it did not answer',
    params: { name: 'node002' },
    groups,
    hosts: hosts([2, { members: [NODE1, { ...learner, down: true }] }], [1, { members: [NODE1] }]),
    expect: { failure: { code: 'task-failed', message: /node002 is not a member/ } },
  },
  {
    name: 'fails at once if etcd cannot be asked for another reason than its quorum',
    params: { name: 'node002', environment_module: 'etcd/nonesuch' },
    groups,
    hosts: hosts([1, at(1000)]),
    expect: { sleptMs: 0, failure: { code: 'task-failed', message: /etcd\/nonesuch/ } },
  },
  {
    name: 'does not look for a snapshot while the leader replicates to the learner',
    params: { name: 'node002', stall: 2, timeout: 30 },
    groups,
    hosts: {
      ...hosts([1, at(500)]),
      node002: {
        answers: { 'ls -A -n -- /var/lib/etcd/member/snap': { ...arrived(1), later: [2, 3, 4].map(arrived) } },
      },
    },
    expect: { failure: { code: 'stalled' }, sleptMs: 2000 },
  },
  {
    name: 'each further poll in sync is progress, so `polls` may take longer than `stall`, and `timeout: 0` is no limit',
    params: { name: 'node002', polls: 6, stall: 2, timeout: 0 },
    groups,
    hosts: hosts([1, at(1000)]),
    expect: { result: { waited_ms: 5000 } },
  },
  {
    name: 'notices that the learner was promoted while only the indexes were compared',
    params: { name: 'node002', stall: 5, timeout: 30 },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...hosts([2, { members: [NODE1, { ...learner, applied: 5 }] }], [1, { members: [NODE1, NODE2] }]).node001
            .answers,
          [curl('node001')]: { code: 127, stderr: 'curl: not found' },
        },
      },
    },
    expect: { result: { role: 'voter' } },
  },
  {
    name: 'fails for a learner that answers while no member leads',
    params: { name: 'node002', stall: 3, timeout: 30 },
    groups,
    hosts: {
      ...hosts([1, { ...at(500), leader: 'nobody' }]),
      node002: { answers: { 'ls -A -n -- /var/lib/etcd/member/snap': '' } },
    },
    expect: { failure: { code: 'stalled', message: /there is no leader$/ }, sleptMs: 3000 },
  },
];

/** While the only voter restarts. */
function noAnswers(node: string) {
  const entries = Object.keys(etcdStubsOn(node, at(1000)))
    .filter(words => words.includes('get health') || words.includes('member list'))
    .map(words => [words, { code: 1, stderr: 'Error: connection refused' }] as const);
  return Object.fromEntries(entries);
}
