import { describe, expect, test } from 'vitest';
import { Mismatch } from '../../../src/core/modules/mismatch.ts';
import { leadingServer } from '../../../src/memory-cluster/by-hand.ts';
import type { MemoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { updateMember } from '../../../src/memory-cluster/membership.ts';
import { etcdctlMember } from '../../../src/modules/etcdctl_member/etcdctl_member.ts';
import { cases } from '../../cases/modules/etcdctl_member.ts';
import { etcdStubsOn, type FakeMember, NODE1, NODE2, NODE3, peerUrlOf } from '../../support/etcd-stubs.ts';
import {
  EXPLICIT_ACCESS,
  EXPLICIT_ETCDCTL,
  type ModuleRun,
  type Params,
  startLearner,
  testRuns,
  VERSIONED_MODULE,
} from './memory-run.ts';
import { testParameters } from './parameters.ts';
import { argumentsFor, caseNamed, type Scene } from './scripted.ts';

const membersOf = (cluster: MemoryCluster) => cluster.healthyVoters[0]?.data.log.members ?? [];
const ONE_VOTER = { voters: 1 };
const SYSTEMD = { voters: 1, platform: 'systemd' } as const;

function acceptedUrl(name: string, params: Params, cluster: ModuleRun['cluster'] = ONE_VOTER): ModuleRun {
  return {
    name: `would add a learner ${name}`,
    cluster,
    params: { state: 'learner', ...params },
    check: true,
    verify: ({ task }) => expect(task).toMatchObject({ changes: [{ before: 'absent', after: 'learner' }] }),
  };
}

function refusedUrl(name: string, params: Params, cluster: ModuleRun['cluster'] = ONE_VOTER): ModuleRun {
  return {
    name: `does not add a learner ${name}`,
    cluster,
    params: { state: 'learner', ...params },
    verify({ run, cluster }) {
      expect(run.error).toMatchObject({
        code: 'invalid-value',
        message: expect.stringContaining(`node002 would have the peer URL ${peerUrlOf('node002')}`),
        hint: expect.stringContaining('`peer_url`'),
      });
      expect(membersOf(cluster)).toHaveLength(1);
    },
  };
}

const runs: readonly ModuleRun[] = [
  {
    name: 'lists a new learner with all of its peer URLs',
    cluster: ONE_VOTER,
    params: {
      name: 'node002',
      peer_url: peerUrlOf('node002'),
      other_peer_urls: ['https://10.149.0.2:2380'],
      state: 'learner',
      environment_module: VERSIONED_MODULE,
    },
    verify: ({ cluster }) =>
      expect(membersOf(cluster).filter(({ isLearner }) => isLearner)).toMatchObject([
        { peerUrls: [peerUrlOf('node002'), 'https://10.149.0.2:2380'] },
      ]),
  },
  {
    name: 'promotes a learner with the endpoints, the certificates and the etcdctl that the task names',
    cluster: { voters: 2 },
    prepare: cluster => startLearner(cluster, 'node003'),
    params: { name: 'node003', state: 'voter', ...EXPLICIT_ACCESS },
    verify({ cluster, run }) {
      expect(cluster.healthyVoters).toHaveLength(3);
      expect(run.commands.filter(command => command.includes('member promote'))).toEqual([
        expect.stringContaining(`node002: ${EXPLICIT_ETCDCTL}`),
      ]);
    },
  },
  refusedUrl('at its client URL', { name: 'node002', peer_url: 'https://10.141.0.2:2379' }),
  refusedUrl('at its client URL under systemd', { name: 'etcd2', peer_url: 'https://10.141.0.2:2379' }, SYSTEMD),
  refusedUrl('without the TLS that BCM sets up', { name: 'node002', peer_url: 'http://10.141.0.2:2380' }),
  refusedUrl('at the address of another node', { name: 'node002', peer_url: peerUrlOf('node003') }),
  refusedUrl('at the host name of another node', { name: 'node002', peer_url: 'https://node003:2380' }),
  refusedUrl('at an address that no host has', { name: 'node002', peer_url: 'https://10.141.0.22:2380' }),
  acceptedUrl('at the host name of its node', { name: 'node002', peer_url: 'https://node002:2380' }),
  acceptedUrl('at a name that may be an alias of its node', { name: 'node002', peer_url: 'https://2nd-etcd2:2380' }),
  {
    ...acceptedUrl('at any URL if cmsh cannot say which one its node would get', {
      name: 'node002',
      peer_url: 'https://10.141.0.2:2390',
    }),
    prepare: cluster => cluster.bcm.update(({ faults }) => Object.assign(faults, { notConnected: true }).notConnected),
  },
  {
    ...acceptedUrl('at the host name of its node if the members still have the port of an earlier role', {
      name: 'node002',
      peer_url: 'https://node002:2380',
    }),
    prepare(cluster) {
      const leader = leadingServer(cluster);
      updateMember(cluster.etcd, leader, leader.data.log.memberId, ['https://10.141.0.1:7001']);
    },
  },
  acceptedUrl('on a host that the inventory lacks', { name: 'remote', peer_url: 'https://10.9.0.2:2379' }),
  acceptedUrl(
    'at any port under systemd, where a later task writes its settings',
    { name: 'node002', peer_url: 'https://10.141.0.2:2390' },
    SYSTEMD,
  ),
  acceptedUrl("at an unusual URL in another cluster than the run's", {
    name: 'node002',
    peer_url: 'https://10.141.0.2:2390',
    ...EXPLICIT_ACCESS,
  }),
];

testRuns(etcdctlMember, runs);
testParameters(etcdctlMember, { cases, runs, notInManualCommands: [] });

const observe = (scene: Scene) => etcdctlMember.observe(...argumentsFor(etcdctlMember, scene));

function withMembers(...members: readonly FakeMember[]): Omit<Scene, 'params'> {
  return {
    groups: { etcd: ['node001'], all: ['node001', 'node002', 'node003'] },
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', { members }) }, node002: {}, node003: {} },
  };
}

describe('in check mode', () => {
  const unstarted = { ...NODE3, name: '', learner: true };
  /** The members are not named after their nodes, so a learner may get any name. */
  const etcd2 = { ...NODE2, name: 'etcd2', on: 'node002' };

  test('the result of an addition is known, except for the ID', async () => {
    expect(await observe(caseNamed(cases, 'adds a learner'))).toMatchObject({
      foreseen: { name: 'node003', peer_url: peerUrlOf('node003'), role: 'learner', started: false },
    });
  });

  test('a learner that has yet to start is promoted under the name that it will have', async () => {
    const learner = { id: 'aa', name: '', learner: true, peerUrl: peerUrlOf('node003') };
    const voter = { id: 'bb', name: '', peerUrl: peerUrlOf('node005') };
    const members = withMembers(NODE1, etcd2, voter, learner);
    expect(await observe({ ...members, check: true, params: { name: 'etcd3', state: 'voter' } })).toMatchObject({
      changes: [{ what: peerUrlOf('node003'), before: 'learner', after: 'voter' }],
    });
  });

  test('a learner that has yet to start is not removed under a name that it may get', async () => {
    const scene = { ...withMembers(NODE1, etcd2, unstarted), check: true, params: { name: 'etcd3', state: 'absent' } };
    expect(await observe(scene)).toMatchObject({ kind: 'same' });
  });

  test("a learner that has yet to start is not promoted under another node's name", async () => {
    const scene = { ...withMembers(NODE1, unstarted), check: true, params: { name: 'node002', state: 'voter' } };
    await expect(observe(scene)).rejects.toBeInstanceOf(Mismatch);
  });

  test('the risk of a promotion has no peer URL if the learner was assumed without one', async () => {
    const [host, params] = argumentsFor(etcdctlMember, {
      ...withMembers(NODE1, NODE2),
      assumed: [{ kind: 'membership', change: 'add-learner', member: { name: 'etcd3' }, access: {} }],
      params: { name: 'etcd3', state: 'voter' },
    });
    const { state } = await etcdctlMember.observe(host, params);
    expect(etcdctlMember.risks(params, state)[0]?.member).toEqual({ id: 'assumed', name: 'etcd3' });
  });

  test('the diff of a promotion leaves another learner as it is', async () => {
    const members = withMembers(NODE1, { ...NODE2, learner: true }, { ...NODE3, learner: true });
    const { changes } = await observe({ ...members, diff: true, params: { name: 'node003', state: 'voter' } });
    expect(changes[0]?.texts?.after).toMatch(/node002 learner\n.* node003 voter\n$/);
  });

  test('the command that promotes an assumed learner looks up its ID by its peer URLs', async () => {
    const member = { name: 'node003', peerUrl: peerUrlOf('node003') };
    const [host, params] = argumentsFor(etcdctlMember, {
      ...withMembers(NODE1, NODE2),
      assumed: [
        { kind: 'membership', change: 'add-voter', member: { name: 'node004' }, access: {} },
        { kind: 'membership', change: 'add-learner', member, access: {} },
      ],
      params: { name: 'node003', state: 'voter', other_peer_urls: ['https://10.0.0.3:2380'] },
    });
    const { state } = await etcdctlMember.observe(host, params);
    const place = { host: 'headnode', cluster: host.cluster, etcdHosts: ['node001'], unknown: [] };
    // etcdctl lists the peer URLs of a member in sorted order.
    expect(etcdctlMember.byHand(params, place, state)[0]?.command).toContain(
      `member promote "$(etcdctl member list | awk -F', ' '$4 == "https://10.0.0.3:2380,${member.peerUrl}" {print $1}')"`,
    );
  });

  test.each([
    ['is certain if all members have started', [NODE1, etcd2], true],
    ['is not certain if a learner may still get that name', [NODE1, etcd2, unstarted], false],
  ])('the failure to promote an unknown name %s', async (_, members, isCertain) => {
    const failure = await observe({ ...withMembers(...members), params: { name: 'etcd3', state: 'voter' } }).catch(
      (error: unknown) => error,
    );
    expect(failure).toMatchObject({ message: 'etcd3 is not a member, so it cannot be promoted' });
    expect(failure instanceof Mismatch).toBe(isCertain);
  });
});

test.each([
  ['another node than that of the member, which stops answering', ['node003', 'node001'], 'node001'],
  ['the node of the member if there is no other', ['node003'], 'node003'],
])('a removal by hand is typed on %s', async (_, etcdHosts, expected) => {
  const scene = { ...withMembers(NODE1, NODE2, NODE3), params: { name: 'node003', state: 'absent' } };
  const [host, params] = argumentsFor(etcdctlMember, scene);
  const { state } = await etcdctlMember.observe(host, params);
  const place = { host: 'headnode', cluster: host.cluster, etcdHosts, unknown: [] };
  expect(etcdctlMember.byHand(params, place, state)).toMatchObject([{ host: expected }]);
});

test.each([
  [
    'a new learner',
    { name: 'a', peer_url: 'https://a:2380', state: 'learner' },
    'add-learner',
    { name: 'a', peerUrl: 'https://a:2380' },
  ],
  ['a promotion', { name: 'a', state: 'voter' }, 'promote', { name: 'a' }],
  ['a removal', { peer_url: 'https://a:2380', state: 'absent' }, 'remove', { peerUrl: 'https://a:2380' }],
  ['a removal whose member is not a string', { name: 1, peer_url: null, state: 'absent' }, 'remove', {}],
])('lint sees %s as a change of the membership', (_, params, change, member) => {
  expect(etcdctlMember.expectedRisks(params)).toStrictEqual([{ kind: 'membership', change, member, access: {} }]);
});

test('lint assumes no change if an expression decides the state', () => {
  expect(etcdctlMember.expectedRisks({ name: 'a', state: '{{ wanted }}' })).toEqual([]);
});
