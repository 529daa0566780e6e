import type { Answer, ModuleCase } from '../../../src/sdk/testing/module-case.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import {
  CLUSTER_ID,
  clientUrlOf,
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

const module = { module: 'etcd/kube-default' };
const two: FakeCluster = { members: [NODE1, NODE2] };
const unstarted = { ...NODE3, name: '', learner: true };
const withUnstarted: FakeCluster = { members: [...two.members, unstarted] };
const withLearner: FakeCluster = { members: [...two.members, { ...NODE3, learner: true }] };
const three: FakeCluster = { members: [NODE1, NODE2, NODE3] };

/** Two members have one name, which etcd allows. */
const sameName: FakeCluster = { members: [NODE1, NODE2, { ...NODE3, name: 'node002', on: 'node003' }] };

const hosts = (...phases: readonly (readonly [number, FakeCluster])[]) => ({
  headnode: {},
  node001: { answers: stubSequence(...phases.map(([n, c]) => [n, etcdStubsOn('node001', c)] as const)) },
});
const changing = (
  words: string,
  answer: Answer | readonly Answer[],
  ...phases: readonly (readonly [number, FakeCluster])[]
) => {
  const { headnode, node001 } = hosts(...phases);
  return {
    headnode,
    node001: {
      answers: {
        ...node001.answers,
        ...stubSequence(...[answer].flat().map(a => [1, { [words]: a }] as const)),
        [del]: '0',
      },
    },
  };
};
const groups = { etcd: ['node001'] };

const node003 = { name: 'node003', peer_url: peerUrlOf('node003') };
const named = { name: 'node003', peerUrl: peerUrlOf('node003') };
const add = etcdctl(['node001'], `member add node003 --learner --peer-urls=${peerUrlOf('node003')}`, 10);
const promote = etcdctl(['node001'], `member promote ${NODE3.id}`, 10);
/** After a promotion: a write through the new voter. */
const del = etcdctl(['node003'], 'del quorate/written-through', 10);
const PROMOTED = [promote, del].map(words => `node001: ${words}`);
const addRisk = [
  {
    kind: 'membership',
    change: 'add-learner',
    member: { name: 'node003', peerUrl: peerUrlOf('node003') },
    access: module,
  },
] as const;
const toLearner = [{ what: `node003 at ${peerUrlOf('node003')}`, before: 'absent', after: 'learner' }];

const SECOND_URL = 'https://10.149.0.3:2380';
const addWithTwoUrls = add.replace(peerUrlOf('node003'), `${peerUrlOf('node003')},${SECOND_URL}`);
const remove = etcdctl(['node001', 'node002'], `member remove ${NODE3.id}`, 10);
const toVoter = [{ what: 'node003', before: 'learner', after: 'voter' }];
const toAbsent = [{ what: 'node003', before: 'voter', after: 'absent' }];
const withUnstartedVoter: FakeCluster = { members: [...two.members, { ...NODE3, name: '' }] };
const withoutQuorum: FakeCluster = { members: [NODE1, { ...NODE2, down: true }] };
const withVersion = (version: string, { members }: FakeCluster): FakeCluster => ({
  members: members.map(member => (member.id === NODE2.id ? { ...member, version } : member)),
});

const typed = (words: string): string => `module load etcd/kube-default; etcdctl ${words}`;
const UNTIL_ADDED = 'it is added; etcd reports “unhealthy cluster” until every voter has been connected for 5 s';
const UNTIL_PROMOTED = 'it is promoted; etcd refuses a learner that is not in sync, but not one that is dead';
/** The lines of `--diff` for the voters node001 and node002. */
const TWO_LINES = `${peerUrlOf('node001')} node001 voter\n${peerUrlOf('node002')} node002 voter\n`;

/** A site whose inventory has the nodes, so that a task can name a member by its node. */
function withInventory(scripted: ModuleCase['hosts']): Pick<ModuleCase, 'groups' | 'hosts'> {
  return {
    groups: { ...groups, all: ['node001', 'node002', 'node003', 'node005'] },
    hosts: { ...scripted, node002: {}, node003: {}, node005: {} },
  };
}

/** node001, and members with these names on node002 and node003. */
const namedMembers = (second: string, third: string, learner = false): FakeCluster => ({
  members: [NODE1, { ...NODE2, name: second, on: 'node002' }, { ...NODE3, name: third, on: 'node003', learner }],
});

export const cases: readonly ModuleCase[] = [
  {
    name: 'adds a learner',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(add, { stdout: 'Member added' }, [2, two], [1, withUnstarted]),
    expect: {
      changes: toLearner,
      risks: addRisk,
      byHand: [
        {
          host: 'node001',
          command: typed(`member add node003 --learner --peer-urls=${peerUrlOf('node003')}`),
          until: UNTIL_ADDED,
        },
      ],
      runs: [`node001: ${add}`],
      result: { member_id: NODE3.id, name: 'node003', role: 'learner', started: false, cluster_id: CLUSTER_ID },
    },
  },
  {
    name: 'with --diff, shows the members before and after',
    params: { ...node003, state: 'learner' },
    groups,
    diff: true,
    hosts: changing(add, { stdout: 'Member added' }, [2, two], [1, withUnstarted]),
    expect: {
      changes: [
        {
          ...toLearner[0],
          what: `node003 at ${peerUrlOf('node003')}`,
          texts: {
            before: `${peerUrlOf('node001')} node001 voter\n${peerUrlOf('node002')} node002 voter\n`,
            after: `${peerUrlOf('node001')} node001 voter\n${peerUrlOf('node002')} node002 voter\n${peerUrlOf('node003')} (not started) learner\n`,
          },
        },
      ],
      runs: [`node001: ${add}`],
    },
  },
  {
    name: 'leaves a learner of that name and URL as it is',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: hosts([1, withLearner]),
    expect: { changes: 'same', result: { member_id: NODE3.id, role: 'learner', started: true } },
  },
  {
    name: 'leaves its own learner that never started as it is',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: hosts([1, withUnstarted]),
    expect: { changes: 'same', result: { member_id: NODE3.id, name: 'node003', role: 'learner', started: false } },
  },
  {
    name: 'leaves a voter unchanged if a learner is requested',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: hosts([1, three]),
    expect: { changes: 'same', result: { role: 'voter', started: true } },
  },
  {
    name: 'an add that timed out and was made is not made again',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(add, { code: 1, stderr: 'Error: etcdserver: request timed out' }, [2, two], [1, withUnstarted]),
    expect: { changes: toLearner, runs: [`node001: ${add}`], result: { role: 'learner' }, sleptMs: 0 },
  },
  {
    name: 'succeeds if another run has just added the same learner',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(
      add,
      { code: 1, stderr: 'Error: etcdserver: Peer URLs already exists' },
      [2, two],
      [1, withUnstarted],
    ),
    expect: { changes: toLearner, runs: [`node001: ${add}`], result: { role: 'learner' }, sleptMs: 0 },
  },
  {
    name: 'an add that timed out and was not made is made again',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(
      add,
      [{ code: 1, stderr: 'Error: etcdserver: request timed out' }, { code: 0 }],
      [5, two],
      [1, withUnstarted],
    ),
    expect: { changes: toLearner, runs: [`node001: ${add}`, `node001: ${add}`], sleptMs: 2000 },
  },
  {
    name: 'waits while the server calls the cluster unhealthy',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(
      add,
      [{ code: 1, stderr: 'Error: etcdserver: unhealthy cluster' }, { code: 0 }],
      [5, two],
      [1, withUnstarted],
    ),
    expect: { changes: toLearner, runs: [`node001: ${add}`, `node001: ${add}`], sleptMs: 2000 },
  },
  {
    name: 'says why the server refused an add',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(add, { code: 1, stderr: 'Error: etcdserver: too many learner members in cluster' }, [9, two]),
    expect: {
      changes: toLearner,
      runs: [`node001: ${add}`],
      failure: {
        code: 'task-failed',
        message: /too many learner members/,
        hint: /promote or remove the existing learner/,
      },
    },
  },
  {
    name: 'refuses to add a second learner',
    params: { name: 'node004', peer_url: 'https://10.141.0.4:2380', state: 'learner' },
    groups,
    hosts: hosts([1, withLearner]),
    expect: {
      failure: {
        code: 'task-failed',
        message: /node003 is already a learner/,
        hint: /cancel-add -e id=bd786940e5446229/,
      },
    },
  },
  {
    name: 'fails if the peer URL belongs to a member with another name',
    params: { name: 'node009', peer_url: peerUrlOf('node003'), state: 'learner' },
    groups,
    hosts: hosts([1, three]),
    expect: { failure: { code: 'wrong-cluster', message: /belongs to the member node003/, hint: /quorate status/ } },
  },
  {
    name: "fails if the node's learner has the name of another host",
    params: { name: 'node003', peer_url: peerUrlOf('node003'), state: 'voter' },
    groups: { ...groups, all: ['node001', 'node003', 'node005'] },
    hosts: {
      ...hosts([1, { members: [...two.members, { ...NODE3, name: 'node005', on: 'node003', learner: true }] }]),
      node003: {},
      node005: {},
    },
    expect: { failure: { code: 'wrong-cluster', message: /belongs to the member node005/ } },
  },
  ...(['voter', 'absent'] as const).map(state => ({
    name: `fails for an ambiguous name with the state ${state}`,
    params: { name: 'node002', state },
    groups,
    hosts: hosts([1, sameName]),
    expect: {
      failure: {
        code: 'ambiguous-member' as const,
        message: /10\.141\.0\.2:2380 \(ID 10cee25dc156ff4a\); https:\/\/10\.141\.0\.3:2380 \(ID bd/,
        hint: /peer_url: https:\/\/10\.141\.0\.2:2380 {2}or {2}peer_url: https:\/\/10\.141\.0\.3:2380/,
      },
    },
  })),
  {
    name: 'resolves an ambiguous name by the peer URL',
    params: { name: 'node002', peer_url: peerUrlOf('node003'), state: 'voter' },
    groups,
    hosts: hosts([1, sameName]),
    expect: { changes: 'same', result: { member_id: NODE3.id } },
  },
  {
    name: 'fails if the named member has another peer URL',
    params: { name: 'node003', peer_url: 'https://10.141.0.33:2380', state: 'learner' },
    groups,
    hosts: hosts([1, three]),
    expect: { failure: { code: 'wrong-cluster', message: /node003 \(bd786940e5446229\) is at/ } },
  },
  {
    name: 'refuses to add a member to an etcd that is too old',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: hosts([1, { members: [{ ...NODE1, version: '3.4.3' }] }]),
    expect: { failure: { code: 'version-refused', message: /etcd 3\.4\.3 is running/, hint: /3\.4\.4 or later/ } },
  },
  {
    name: 'needs both a name and a peer URL to add a member',
    params: { name: 'node003', state: 'learner' },
    groups,
    hosts: hosts([1, two]),
    expect: {
      failure: { code: 'task-failed', message: /^node003 is not a member, and adding it needs both/, hint: /peer_url/ },
    },
  },
  {
    name: 'promotes a learner that is in sync, through the leader',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: changing(promote, { stdout: 'Member promoted' }, [2, withLearner], [2, three]),
    expect: {
      changes: [{ what: 'node003', before: 'learner', after: 'voter' }],
      risks: [
        {
          kind: 'membership',
          change: 'promote',
          member: { id: NODE3.id, name: 'node003', peerUrl: peerUrlOf('node003') },
          access: module,
        },
      ],
      byHand: [{ host: 'node001', command: typed(`member promote ${NODE3.id}`), until: UNTIL_PROMOTED }],
      runs: PROMOTED,
      result: { role: 'voter', member_id: NODE3.id },
    },
  },
  {
    name: 'waits until every voter lists it as a voter',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: (() => {
      const { headnode, node001 } = changing(promote, { stdout: 'Member promoted' }, [2, withLearner], [2, three]);
      const list = etcdctl(['node002'], 'member list --write-out=json', 5);
      const only = (c: FakeCluster) => ({ [list]: etcdStubsOn('node001', c)[list] ?? '' });
      return {
        headnode,
        node001: { answers: { ...node001.answers, ...stubSequence([2, only(withLearner)], [1, only(three)]) } },
      };
    })(),
    expect: {
      changes: [{ what: 'node003', before: 'learner', after: 'voter' }],
      runs: PROMOTED,
      sleptMs: 1000,
    },
  },
  {
    name: 'succeeds if etcdctl crashes after the promotion was made',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: changing(promote, { code: 2, stderr: 'panic: SIGSEGV' }, [2, withLearner], [3, three]),
    expect: {
      changes: [{ what: 'node003', before: 'learner', after: 'voter' }],
      runs: PROMOTED,
      result: { role: 'voter' },
    },
  },
  {
    name: 'does not promote a learner that is behind',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: hosts([9, { ...withLearner, progress: { node003: { match: 850 } } }]),
    expect: {
      changes: [{ what: 'node003', before: 'learner', after: 'voter' }],
      failure: { code: 'task-failed', message: /150 entries behind/, hint: /wait_for_learner/ },
    },
  },
  {
    name: 'does not promote a learner that is dead, though the leader takes it to be in sync',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: hosts([9, { members: [...two.members, { ...NODE3, learner: true, down: true }] }]),
    expect: {
      changes: [{ what: 'node003', before: 'learner', after: 'voter' }],
      failure: { code: 'task-failed', message: /does not answer/ },
    },
  },
  {
    name: 'fails to promote a node that is not a member',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: hosts([1, two]),
    expect: { failure: { code: 'task-failed', message: /node003 is not a member/, hint: /add it as a learner first/ } },
  },
  {
    name: 'refers to an unstarted learner by its future name, and does not promote it',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: hosts([9, withUnstarted]),
    expect: {
      changes: [{ what: peerUrlOf('node003'), before: 'learner', after: 'voter' }],
      risks: [{ kind: 'membership', change: 'promote', member: { id: NODE3.id, ...named }, access: module }],
      failure: { code: 'task-failed', message: /is not in sync, so it is not promoted/ },
    },
  },
  {
    name: 'in check mode, promotes a learner that was only assumed',
    params: { ...node003, state: 'voter' },
    groups,
    assumed: [...addRisk, { ...addRisk[0], change: 'promote' }],
    hosts: hosts([1, two]),
    expect: { changes: 'same', result: { role: 'voter', member_id: 'assumed', name: 'node003' } },
  },
  {
    name: 'removes the leader: moves leadership first, then goes through another member',
    params: { name: 'node001', state: 'absent', environment_module: 'etcd/other' },
    groups: { etcd: ['node002'] },
    hosts: (() => {
      const moveLeader = etcdctl(['node001'], `move-leader ${NODE2.id}`, 10);
      const remove = etcdctl(['node002', 'node003'], `member remove ${NODE1.id}`, 10);
      const answers = stubSequence(
        [2, etcdStubsOn('node002', three)],
        [1, etcdStubsOn('node002', { members: [NODE2, NODE3] })],
      );
      return {
        headnode: {},
        node002: {
          answers: {
            ...answers,
            ...environmentStubs('node002', 'etcd/other'),
            [moveLeader]: 'moved',
            [remove]: 'Member removed',
          },
        },
      };
    })(),
    expect: {
      changes: [{ what: 'node001', before: 'voter', after: 'absent' }],
      byHand: [{ host: 'node002', command: `module load etcd/other; etcdctl member remove ${NODE1.id}` }],
      runs: [
        `node002: ${etcdctl(['node001'], `move-leader ${NODE2.id}`, 10)}`,
        `node002: ${etcdctl(['node002', 'node003'], `member remove ${NODE1.id}`, 10)}`,
      ],
      result: { role: 'absent', member_id: '' },
      sleptMs: 0,
    },
  },
  {
    name: 'removes an unstarted member by its peer URL',
    params: { peer_url: peerUrlOf('node003'), state: 'absent' },
    groups,
    hosts: changing(
      etcdctl(['node001', 'node002'], `member remove ${NODE3.id}`, 10),
      { stdout: 'Member removed' },
      [2, withUnstarted],
      [1, two],
    ),
    expect: {
      changes: [{ what: peerUrlOf('node003'), before: 'learner', after: 'absent' }],
      risks: [
        {
          kind: 'membership',
          change: 'remove',
          member: { id: NODE3.id, peerUrl: peerUrlOf('node003') },
          access: module,
        },
      ],
      runs: [`node001: ${etcdctl(['node001', 'node002'], `member remove ${NODE3.id}`, 10)}`],
      result: { role: 'absent', started: false, name: '', peer_url: peerUrlOf('node003') },
    },
  },
  {
    name: 'changes nothing if the member is absent already',
    params: { name: 'node003', state: 'absent' },
    groups,
    hosts: hosts([1, two]),
    expect: { changes: 'same', result: { role: 'absent', member_id: '', name: 'node003', peer_url: '' } },
  },
  {
    name: 'fails with no-quorum if the member list times out',
    params: { name: 'node003', state: 'absent' },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: {
          ...etcdStubsOn('node001', { members: [NODE1, { ...NODE2, down: true }] }),
          [etcdctl(['node001'], 'member list --write-out=json', 5)]: {
            code: 1,
            stderr: 'Error: context deadline exceeded',
          },
        },
      },
    },
    expect: { failure: { code: 'no-quorum', message: /node001: context deadline exceeded/ } },
  },
  {
    name: 'attempts no change without a quorum, even if the members can be listed',
    params: { name: 'node002', state: 'absent' },
    groups,
    hosts: hosts([1, { members: [NODE1, { ...NODE2, down: true }] }]),
    expect: {
      failure: {
        code: 'no-quorum',
        message: /1 of 2 voters answers, but the quorum is 2; no answer from \S+; without a quorum/,
        hint: /quorate status/,
      },
    },
  },
  {
    name: 'uses explicit endpoints on the host of the task',
    params: { name: 'node001', state: 'voter', endpoints: [clientUrlOf('node001')], etcdctl: '/opt/etcdctl' },
    hosts: {
      headnode: {
        answers: Object.fromEntries(
          Object.entries(etcdStubsOn('node001', { members: [NODE1] })).map(([words, answer]) => [
            words.replace('/cm/etcdctl', '/opt/etcdctl').replace(/--cacert\S+ --cert\S+ --key\S+ /, ''),
            answer,
          ]),
        ),
      },
    },
    expect: { changes: 'same', result: { role: 'voter', name: 'node001' } },
  },
  {
    name: 'fails with a hint if the environment module does not exist',
    params: { name: 'node001', state: 'voter', environment_module: 'etcd/nonesuch' },
    groups,
    hosts: {
      headnode: {},
      node001: {
        answers: Object.fromEntries(
          Object.keys(etcdStubsOn('node001', two))
            .filter(words => words.startsWith('bash'))
            .map(words => [
              words.replace(/etcd\/kube-default$/, 'etcd/nonesuch'),
              { code: 1, stderr: "ERROR: Unable to locate a modulefile for 'etcd/nonesuch'\n" },
            ]),
        ),
      },
    },
    expect: {
      failure: {
        code: 'task-failed',
        message: /etcd\/nonesuch cannot be used: ERROR: Unable/,
        hint: /ssh \S+ "bash -lc 'module avail etcd'"/,
      },
    },
  },
  {
    name: 'lint requires `name` or `peer_url`',
    params: { state: 'absent' },
    groups,
    hosts: hosts([1, two]),
    expect: {
      lint: [{ at: [], severity: 'error', message: 'etcdctl_member needs `name` or `peer_url`' }],
      failure: { code: 'task-failed', message: /needs name or peer_url/, hint: /add one/ },
    },
  },
  ...[{ name: 'node003' }, { peer_url: peerUrlOf('node003') }].flatMap((identity): ModuleCase[] => [
    {
      name: `lint warns that a learner cannot be added with only its ${Object.keys(identity)}`,
      params: { ...identity, state: 'learner' },
      expect: { lint: [{ at: [], severity: 'warning' }] },
    },
    {
      name: `lint accepts a removal with only the ${Object.keys(identity)}`,
      params: { ...identity, state: 'absent' },
      expect: { lint: [] },
    },
  ]),
  {
    name: 'lint accepts a learner with a name and a peer URL',
    params: { ...node003, state: 'learner' },
    expect: { lint: [] },
  },
  {
    name: 'does not add a member of which only the peer URL is known',
    params: { peer_url: peerUrlOf('node003'), state: 'learner' },
    groups,
    hosts: hosts([1, two]),
    expect: { failure: { code: 'task-failed', message: /^https:\S+ is not a member, and adding it needs both/ } },
  },
  {
    name: 'adds a learner with all of its peer URLs, and shows them with --diff',
    params: { ...node003, state: 'learner', other_peer_urls: [SECOND_URL] },
    groups,
    diff: true,
    hosts: changing(addWithTwoUrls, { stdout: 'Member added' }, [2, two], [1, withUnstarted]),
    expect: {
      changes: toLearner.map(change => ({
        ...change,
        texts: {
          before: TWO_LINES,
          after: `${TWO_LINES}${peerUrlOf('node003')},${SECOND_URL} (not started) learner\n`,
        },
      })),
      byHand: [
        {
          host: 'node001',
          command: typed(`member add node003 --learner --peer-urls=${peerUrlOf('node003')},${SECOND_URL}`),
          until: UNTIL_ADDED,
        },
      ],
      runs: [`node001: ${addWithTwoUrls}`],
    },
  },
  {
    name: 'finds a member by its second peer URL, and returns its first one',
    params: { peer_url: SECOND_URL, state: 'voter' },
    groups,
    hosts: hosts([1, { members: [NODE1, { ...NODE3, otherPeerUrls: [SECOND_URL] }] }]),
    expect: {
      changes: 'same',
      result: {
        ...node003,
        members: [{ name: 'node001' }, { id: NODE3.id, peer_urls: [peerUrlOf('node003'), SECOND_URL] }],
      },
    },
  },
  {
    name: 'with --diff, shows a promotion among the members in the order of their peer URLs',
    params: { ...node003, state: 'voter' },
    groups,
    diff: true,
    hosts: changing(promote, {}, [2, { members: withLearner.members.toReversed(), leader: 'node001' }], [2, three]),
    expect: {
      changes: toVoter.map(change => ({
        ...change,
        texts: {
          before: `${TWO_LINES}${peerUrlOf('node003')} node003 learner\n`,
          after: `${TWO_LINES}${peerUrlOf('node003')} node003 voter\n`,
        },
      })),
      runs: PROMOTED,
    },
  },
  {
    name: 'with --diff, shows the members that a removal leaves',
    params: { name: 'node003', state: 'absent' },
    groups,
    diff: true,
    hosts: changing(remove, {}, [2, three], [1, two]),
    expect: {
      changes: toAbsent.map(change => ({
        ...change,
        texts: { before: `${TWO_LINES}${peerUrlOf('node003')} node003 voter\n`, after: TWO_LINES },
      })),
      risks: [{ kind: 'membership', change: 'remove', member: { id: NODE3.id, ...named }, access: module }],
      runs: [`node001: ${remove}`],
      result: { role: 'absent', members: [{ name: 'node001' }, { name: 'node002' }] },
    },
  },
  {
    name: 'uses the endpoints, the certificates and the etcdctl that the task names, also in the command by hand',
    params: { ...node003, state: 'learner', ...STUBBED_ACCESS },
    groups: { etcd: ['node002'] },
    hosts: changing(add, {}, [2, two], [1, withUnstarted]),
    expect: {
      changes: toLearner,
      risks: [{ ...addRisk[0], access: STUBBED_ACCESS }],
      byHand: [{ host: 'node001', command: add.replace(' --command-timeout=10s', ''), until: UNTIL_ADDED }],
      runs: [`node001: ${add}`],
    },
  },
  ...(['learner', 'voter'] as const).map(
    (state): ModuleCase => ({
      name: `fails for a voter that has never started, if the state ${state} is requested`,
      params: { ...node003, state },
      groups,
      hosts: hosts([1, withUnstartedVoter]),
      expect: {
        failure: {
          code: 'task-failed',
          message: /was added as a voter and has never started/,
          hint: /remove-member -e id=bd786940e5446229/,
        },
      },
    }),
  ),
  {
    name: 'removes a voter that has never started',
    params: { ...node003, state: 'absent' },
    groups,
    hosts: changing(remove, {}, [2, withUnstartedVoter], [1, two]),
    expect: {
      changes: [{ what: peerUrlOf('node003'), before: 'voter', after: 'absent' }],
      runs: [`node001: ${remove}`],
    },
  },
  {
    name: "adds a learner to etcd 3.4.4, which is the article's minimum",
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(add, {}, [2, withVersion('3.4.4', two)], [1, withUnstarted]),
    expect: { changes: toLearner, runs: [`node001: ${add}`] },
  },
  {
    name: 'does not promote a learner while one of the members is too old',
    params: { ...node003, state: 'voter' },
    groups,
    hosts: hosts([1, withVersion('3.4.3', withLearner)]),
    expect: { failure: { code: 'version-refused' } },
  },
  {
    name: 'removes a member from an etcd that is too old for an addition',
    params: { name: 'node003', state: 'absent' },
    groups,
    hosts: changing(remove, {}, [2, withVersion('3.4.3', three)], [1, two]),
    expect: { changes: toAbsent, runs: [`node001: ${remove}`] },
  },
  ...[
    { name: 'node001', state: 'voter' },
    { name: 'node003', state: 'absent' },
  ].map(
    (params): ModuleCase => ({
      name: `needs no quorum for a member that has the state ${params.state} already`,
      params,
      groups,
      hosts: hosts([1, withoutQuorum]),
      expect: { changes: 'same', result: { role: params.state } },
    }),
  ),
  {
    name: 'removes a dead voter while the others have a quorum',
    params: { name: 'node003', state: 'absent' },
    groups,
    hosts: changing(remove, {}, [2, { members: [...two.members, { ...NODE3, down: true }] }], [1, two]),
    expect: { changes: toAbsent, runs: [`node001: ${remove}`] },
  },
  {
    name: 'fails if the learner is still not listed ten seconds after etcd has accepted it',
    params: { ...node003, state: 'learner' },
    groups,
    hosts: changing(add, { stdout: 'Member added' }, [1, two]),
    expect: { changes: toLearner, runs: [`node001: ${add}`], failure: { code: 'not-settled' }, sleptMs: 10_000 },
  },
  {
    name: 'finds a member by the name of its node',
    params: { name: 'node003', state: 'voter' },
    ...withInventory(hosts([1, namedMembers('etcd2', 'etcd3')])),
    expect: { changes: 'same', result: { member_id: NODE3.id, name: 'etcd3' } },
  },
  {
    name: 'finds a learner by the name of its node',
    params: { name: 'node003', state: 'learner' },
    ...withInventory(hosts([1, namedMembers('node002', 'etcd3', true)])),
    expect: { changes: 'same', result: { member_id: NODE3.id, name: 'etcd3' } },
  },
  {
    name: "prefers a member's own name to that of a node",
    params: { name: 'node003', state: 'voter' },
    ...withInventory(hosts([1, namedMembers('node003', 'node002')])),
    expect: { changes: 'same', result: { member_id: NODE2.id } },
  },
  {
    name: 'takes the name for that of the node if the peer URL is on that node',
    params: { ...node003, state: 'voter' },
    ...withInventory(hosts([1, namedMembers('node003', 'node002')])),
    expect: { changes: 'same', result: { member_id: NODE3.id, name: 'node002' } },
  },
  {
    name: "accepts a learner with another host's name on a site that does not name members after their hosts",
    params: { ...node003, state: 'learner' },
    ...withInventory(hosts([1, namedMembers('etcd2', 'node002', true)])),
    expect: { changes: 'same', result: { member_id: NODE3.id, name: 'node002' } },
  },
  {
    name: 'does not accept a learner that was started with the name of the member on another host',
    params: { ...node003, state: 'learner' },
    ...withInventory(hosts([1, namedMembers('node002', 'node002', true)])),
    expect: { failure: { code: 'wrong-cluster', message: /belongs to the member node002/ } },
  },
  {
    name: "accepts a voter with another host's name, even while another member is a learner",
    params: { ...node003, state: 'voter' },
    ...withInventory(
      hosts([1, { members: [NODE1, { ...NODE2, learner: true }, { ...NODE3, name: 'node005', on: 'node003' }] }]),
    ),
    expect: { changes: 'same', result: { member_id: NODE3.id, name: 'node005' } },
  },
  {
    name: "removes a learner that was started with another host's name",
    params: { ...node003, state: 'absent' },
    ...withInventory(changing(remove, {}, [2, namedMembers('node002', 'node005', true)], [1, two])),
    expect: { changes: [{ what: 'node005', before: 'learner', after: 'absent' }], runs: [`node001: ${remove}`] },
  },
  {
    name: "adds a learner on a node although a member elsewhere has that node's name",
    params: { ...node003, state: 'learner' },
    ...withInventory(
      changing(add, {}, [2, { members: [NODE1, { ...NODE2, name: 'node003', on: 'node002' }] }], [1, withUnstarted]),
    ),
    expect: { changes: toLearner, runs: [`node001: ${add}`] },
  },
];
