import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import {
  curl,
  etcdctl,
  etcdStubsOn,
  type FakeCluster,
  type FakeMember,
  NODE1,
  NODE2,
  NODE3,
  peerUrlOf,
  stubSequence,
} from '../../support/etcd-stubs.ts';

const WRONG = 'https://wrong:2380';
const three = (third: Partial<FakeMember>): FakeCluster => ({ members: [NODE1, NODE2, { ...NODE3, ...third }] });
const params = { name: 'node003', peer_url: peerUrlOf('node003') };
const update = etcdctl(['node001'], `member update ${NODE3.id} --peer-urls=${params.peer_url}`, 10);
const ask = `${curl('node003', 'version').replace(':2379', ':2380')} --http1.1`;

const hosts = (answers: Readonly<Record<string, string | Answer>>, ...phases: readonly [number, FakeCluster][]) => ({
  headnode: {},
  node001: {
    answers: { ...stubSequence(...phases.map(([n, c]) => [n, etcdStubsOn('node001', c)] as const)), ...answers },
  },
});
const base = { params, groups: { etcd: ['node001'] } };

const refused = (
  name: string,
  seen: FakeCluster,
  message: RegExp,
  answers: Readonly<Record<string, Answer>> = {},
): ModuleCase => ({
  ...{ ...base, name, hosts: hosts(answers, [1, seen]) },
  expect: { failure: { code: 'task-failed', message } },
});

export const cases: readonly ModuleCase[] = [
  {
    ...{ ...base, name: 'changes nothing if the member has that peer URL already', hosts: hosts({}, [1, three({})]) },
    expect: { changes: 'same', result: { member_id: NODE3.id, peer_url: params.peer_url } },
  },
  {
    ...{ ...base, name: 'updates the peer URL if the member answers at the new one' },
    hosts: hosts({ [ask]: '{}', [update]: 'Member updated' }, [2, three({ peerUrl: WRONG })], [1, three({})]),
    expect: {
      changes: [{ what: 'peer URL of node003', before: WRONG, after: params.peer_url }],
      risks: [
        {
          kind: 'membership',
          change: 'update',
          member: { id: NODE3.id, name: 'node003', peerUrl: params.peer_url },
          answers: true,
          access: { module: 'etcd/kube-default' },
        },
      ],
      runs: [`node001: ${update}`],
      result: { member_id: NODE3.id, peer_url: params.peer_url },
    },
  },
  refused(
    'fails if no member answers at the new URL',
    three({ peerUrl: WRONG }),
    /^no member answers at .*: .*Connection refused$/,
    {
      [ask]: { code: 7, stderr: 'curl: (7) Connection refused\n' },
    },
  ),
  refused(
    "quotes curl's error about a certificate, and not the advice that follows it",
    three({ peerUrl: WRONG }),
    /: curl: \(60\) SSL: no alternative certificate subject name matches$/,
    {
      [ask]: {
        code: 60,
        stderr:
          'curl: (60) SSL: no alternative certificate subject name matches\nMore details here:\n\nhow to fix it.\n',
      },
    },
  ),
  refused(
    'fails if the URL belongs to another member',
    { members: [NODE1, { ...NODE2, peerUrl: params.peer_url }, { ...NODE3, peerUrl: WRONG }] },
    /is the peer URL of node002$/,
  ),
  refused('fails for a learner', three({ peerUrl: WRONG, learner: true }), /^node003 is a learner/),
  refused('fails for a name that is not a member', { members: [NODE1, NODE2] }, /^node003 is not a member$/),
];
