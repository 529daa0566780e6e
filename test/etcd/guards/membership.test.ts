import { describe, expect, test } from 'vitest';
import { Unreachable } from '../../../src/core/failure.ts';
import type { KnownMembership, MembershipRisk, Risk, ServiceRisk, SnapshotEvidence } from '../../../src/core/guard.ts';
import type { Host } from '../../../src/core/host.ts';
import { membershipGuard } from '../../../src/etcd/guards/membership.ts';
import type { ScriptedHost } from '../../../src/sdk/testing/module-case.ts';
import { scriptedHost } from '../../../src/sdk/testing/scripted-host.ts';
import type { FakeCluster } from '../../support/etcd-stubs.ts';
import { etcdctl, etcdStubsOn, NODE1, NODE2, NODE3, peerUrlOf, stubSequence } from '../../support/etcd-stubs.ts';
import { SETTINGS_COMMAND, settingsPrinted } from '../../support/settings-printed.ts';

const access = { module: 'etcd/kube-default' };
const add: MembershipRisk = {
  kind: 'membership',
  change: 'add-learner',
  member: { name: 'node003', peerUrl: peerUrlOf('node003') },
  access,
};
const promote: MembershipRisk = { ...add, change: 'promote' };
const service = (effect: ServiceRisk['effect'], ...hosts: readonly string[]): ServiceRisk => ({
  kind: 'service',
  effect,
  hosts,
  together: true,
  access,
});

const one: FakeCluster = { members: [NODE1] };
const three: FakeCluster = { members: [NODE1, NODE2, NODE3] };
const twoAndLearner: FakeCluster = { members: [NODE1, NODE2, { ...NODE3, learner: true }] };
const oneDown: FakeCluster = { members: [NODE1, NODE2, { ...NODE3, down: true }] };
/** Hosts that are not in the inventory, by the names that the head node knows. */
const NAMES = {
  'getent ahosts -- node009': '10.141.0.9 STREAM node009\n',
  'getent ahosts -- etcd-three': '10.141.0.3 STREAM node003\n10.141.0.3 DGRAM\n',
};

/** Its etcd answers nothing. */
const silent: Readonly<Record<string, ScriptedHost>> = {
  node001: {
    answers: {
      ...Object.fromEntries(
        Object.entries(etcdStubsOn('node001', one)).map(([words, answer]) =>
          /^(bash|timeout) /.test(words) ? [words, answer] : [words, { code: 1, stderr: 'Error: deadline exceeded' }],
        ),
      ),
      'hostname -I': '10.141.0.1 ',
    },
  },
};
const withoutEtcd: ScriptedHost = { answers: { [SETTINGS_COMMAND]: settingsPrinted({}) } };
const NOW_MS = Date.UTC(2026, 0, 1);

interface Scene {
  readonly risk: Risk;
  readonly phases: readonly (readonly [number, FakeCluster])[];
  readonly others?: Readonly<Record<string, ScriptedHost>>;
  readonly evidence?: readonly SnapshotEvidence[];
  readonly assumed?: readonly Risk[];
  readonly check?: boolean;
  readonly known?: KnownMembership;
  /** The hosts of the group etcd. */
  readonly etcd?: readonly string[];
  readonly unreachable?: readonly string[];
}

async function judge({ risk, phases, others, evidence = [], assumed = [], check = false, known, ...more }: Scene) {
  const answers = stubSequence(...phases.map(([n, c]) => [n, etcdStubsOn('node001', c)] as const));
  const { host, recording } = scriptedHost({
    name: '',
    params: {},
    hosts: {
      headnode: { answers: NAMES },
      // comes-back.test.ts is about the settings of members.
      node001: { answers: { ...answers, ...withoutEtcd.answers } },
      node002: withoutEtcd,
      node003: withoutEtcd,
      ...others,
    },
    groups: { etcd: more.etcd ?? ['node001'] },
    assumed,
    check,
    nowMs: NOW_MS,
    expect: {},
  });
  const { verdict, seen } = await membershipGuard().judge(risk, {
    probe: cutOff(host, more.unreachable ?? []),
    evidence,
    nowMs: NOW_MS,
    // test/playbooks/proof is about the connections of members.
    hasProvenConnections: () => true,
    ...(known && { known: () => known }),
  });
  return { verdict, seen, sleptMs: recording.sleptMs };
}

function cutOff(host: Host, unreachable: readonly string[]): Host {
  const fail = (name: string) => () => Promise.reject(new Unreachable(name, 'no route to host'));
  return {
    ...host,
    peer: name => {
      const peer = host.peer(name);
      return unreachable.includes(name) ? { ...peer, read: fail(name), run: fail(name), memo: fail(name) } : peer;
    },
  };
}

const snapshot = (membership: string, ageMs = 0): SnapshotEvidence => ({
  kind: 'snapshot',
  takenAtMs: NOW_MS - ageMs,
  path: '/cm/shared/backup/etcd/x',
  membership,
});
const OF_ONE = `${NODE1.id}:voter`;

describe('a command whose target is only partly known', () => {
  test('is matched to a member by address if it uses another name of the host', async () => {
    const { verdict } = await judge({ risk: service('stop', 'etcd-three'), phases: [[1, three]] });
    expect(verdict).toMatchObject({ kind: 'fragile', after: { healthy: 2 } });
  });

  test('is assumed to affect all members if its host is unknown', async () => {
    const risk = { ...service('stop', '$node'), anyHost: true as const };
    const { verdict } = await judge({ risk, phases: [[1, three]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'quorum-lost' });
  });

  test.each(['remove', 'update'] as const)(
    'is assumed to affect a healthy voter if its member is unknown: %s',
    async change => {
      const { verdict } = await judge({
        risk: { kind: 'membership', change, member: {}, access: { module: 'etcd/kube-default' } },
        phases: [[1, three]],
      });
      expect(verdict.after).toMatchObject({ healthy: 2 });
    },
  );
});

describe("the guard's verdict: adding a member", () => {
  test('to one healthy voter is safe, and nothing is waited for', async () => {
    const { verdict, sleptMs } = await judge({ risk: add, phases: [[1, one]] });
    expect(verdict).toMatchObject({ kind: 'safe', before: { voters: 1 }, after: { learners: 1, spareVoters: 0 } });
    expect(sleptMs).toBe(0);
  });

  test('to several voters waits until they have been connected for 6 s', async () => {
    const { verdict, sleptMs } = await judge({ risk: add, phases: [[1, { members: [NODE1, NODE2] }]] });
    expect([verdict.kind, sleptMs]).toEqual(['safe', 6000]);
  });

  test('is refused if a voter goes down during that wait', async () => {
    const down = { members: [NODE1, { ...NODE2, down: true }, { id: 'aa', name: 'node004' }] };
    const up = { members: [NODE1, NODE2, { id: 'aa', name: 'node004' }] };
    const { verdict } = await judge({
      risk: add,
      phases: [
        [3, up],
        [1, down],
      ],
    });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'voters-down' });
    expect(verdict.reason).toBe('every voter must be healthy before this, but node002 is down');
  });

  test('waits for nothing in check mode', async () => {
    const { verdict, sleptMs } = await judge({ risk: add, phases: [[1, { members: [NODE1, NODE2] }]], check: true });
    expect([verdict.kind, sleptMs]).toEqual(['safe', 0]);
  });

  test('is refused with a voter down, and says to remove it first', async () => {
    const risk = { ...add, member: { name: 'node004', peerUrl: 'https://10.141.0.4:2380' } };
    const { verdict } = await judge({ risk, phases: [[1, oneDown]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'voters-down' });
    expect(verdict.next).toBe('bring node003 back, or remove it before you add another: quorate status');
  });

  test('is refused during an alarm', async () => {
    const alarmed = { ...one, alarms: [{ member: 'node001', kind: 1 }] };
    const { verdict } = await judge({ risk: add, phases: [[1, alarmed]] });
    expect(verdict).toMatchObject({
      kind: 'refused',
      allowName: 'alarm',
      reason: 'node001 has raised the alarm NOSPACE',
    });
  });

  test('as a voter to a single member is refused, because it would cost the quorum', async () => {
    const { verdict } = await judge({ risk: { ...add, change: 'add-voter' }, phases: [[1, one]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'quorum-lost' });
    expect(verdict.reason).toBe('1 of 2 voters would be healthy, but the quorum is 2');
  });
});

describe("the guard's verdict: a promotion", () => {
  test('of a learner that is in sync is safe', async () => {
    const { verdict } = await judge({ risk: promote, phases: [[1, twoAndLearner]] });
    expect(verdict).toMatchObject({ kind: 'safe', before: { spareVoters: 0 }, after: { voters: 3, spareVoters: 1 } });
    expect(verdict.reason).toBe('fault tolerance rises from 0 to 1');
  });

  test('of a learner that is behind is refused', async () => {
    const behind = { ...twoAndLearner, progress: { node003: { match: 500 } } };
    const { verdict } = await judge({ risk: promote, phases: [[9, behind]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'not-in-sync' });
    expect(verdict.reason).toMatch(/node003 is 500 entries behind/);
  });

  test('of a learner without a connection to the leader is refused', async () => {
    const cut = { ...twoAndLearner, progress: { node003: { match: 1000, peers: 0 } } };
    const { verdict } = await judge({ risk: promote, phases: [[9, cut]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'not-in-sync' });
    expect(verdict.reason).toMatch(/node003 has no connection to the leader/);
  });

  test('of a dead learner is refused, although etcd would accept it', async () => {
    const dead = { members: [NODE1, NODE2, { ...NODE3, learner: true, down: true }] };
    const { verdict } = await judge({ risk: promote, phases: [[1, dead]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'learner-down' });
  });

  test('of a dead learner is refused in a real run, even after an assumed restart', async () => {
    const dead = { members: [NODE1, NODE2, { ...NODE3, learner: true, down: true }] };
    const { verdict } = await judge({
      risk: promote,
      phases: [[1, dead]],
      assumed: [service('restart', 'node003')],
      check: false,
    });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'learner-down' });
  });

  test('of a learner that is behind is safe in check mode, which assumes a wait', async () => {
    const behind = { ...twoAndLearner, progress: { node003: { match: 500 } } };
    const { verdict } = await judge({ risk: promote, phases: [[9, behind]], check: true });
    expect(verdict.kind).toBe('safe');
  });

  test('of a learner that the same change has yet to add is refused', async () => {
    const { verdict } = await judge({ risk: promote, phases: [[1, { members: [NODE1, NODE2] }]], assumed: [add] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'learner-down' });
  });

  test('of a learner whose addition was only assumed is safe in check mode', async () => {
    const { verdict } = await judge({
      risk: promote,
      phases: [[1, { members: [NODE1, NODE2] }]],
      assumed: [add],
      check: true,
    });
    expect(verdict).toMatchObject({ kind: 'safe', after: { voters: 3, spareVoters: 1 } });
  });
});

describe("the guard's verdict: a stop", () => {
  test('of all voters at once, with a fresh snapshot, is `interrupts`', async () => {
    const { verdict } = await judge({
      risk: service('restart', 'node001'),
      phases: [[1, one]],
      evidence: [snapshot(OF_ONE)],
    });
    expect(verdict).toMatchObject({ kind: 'interrupts', before: { spareVoters: 0 }, after: { spareVoters: -1 } });
    expect(verdict.reason).toBe('node001 restarts: writes pause (depends on database size)');
  });

  test('that would cost the quorum is refused, and it says who is down already', async () => {
    const { verdict } = await judge({ risk: service('stop', 'node001'), phases: [[1, oneDown]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'quorum-lost' });
    expect(verdict.reason).toBe('1 of 3 voters would be healthy, but the quorum is 2, because node003 is down');
    expect(verdict.next).toBe('bring node003 back first: quorate status');
  });

  test.each([
    ['none at all', []],
    ['one that is too old', [snapshot(OF_ONE, 601_000)]],
    ['one of other members', [snapshot(`${OF_ONE} abc:learner`)]],
  ])('without a fresh snapshot is refused: %s', async (_, evidence) => {
    const { verdict } = await judge({ risk: service('restart', 'node001'), phases: [[1, one]], evidence });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'no-snapshot' });
    expect(verdict.next).toMatch(/etcd_snapshot/);
  });

  test.each([
    ['since the assumed change', 1, 'interrupts'],
    ['before the assumed change', 0, 'refused'],
  ])(
    'in check mode counts an assumed snapshot only if it follows the last change: taken %s',
    async (_, assumedAfter, kind) => {
      const { verdict } = await judge({
        risk: service('restart', 'node001'),
        phases: [[1, one]],
        assumed: [add],
        evidence: [{ kind: 'snapshot', takenAtMs: NOW_MS, path: '', membership: '', assumedAfter }],
        check: true,
      });
      expect(verdict.kind).toBe(kind);
    },
  );

  test('of one of three voters is fragile', async () => {
    const { verdict } = await judge({ risk: service('stop', 'node003'), phases: [[1, three]] });
    expect(verdict).toMatchObject({ kind: 'fragile', before: { spareVoters: 1 }, after: { spareVoters: 0 } });
  });

  test('of a learner is safe', async () => {
    const { verdict } = await judge({ risk: service('restart', 'node003'), phases: [[1, twoAndLearner]] });
    expect(verdict).toMatchObject({ kind: 'safe', reason: 'the change affects no voter' });
  });

  test('of a host that is no member is safe', async () => {
    const { verdict } = await judge({
      risk: service('restart', 'node003'),
      phases: [[1, { members: [NODE1, NODE2] }]],
    });
    expect(verdict).toMatchObject({ kind: 'safe', reason: 'the change affects no member' });
  });

  test.each([
    ['of another cluster is unseen', 'other=https://10.141.0.9:2380', { kind: 'refused', allowName: 'unseen' }],
    ['that was removed from this cluster is safe', `node001=${peerUrlOf('node001')}`, { kind: 'safe' }],
  ])('of an etcd %s', async (_, peers, expected) => {
    const { verdict } = await judge({
      risk: service('stop', 'node003'),
      phases: [[1, { members: [NODE1, NODE2] }]],
      others: {
        node003: { answers: { [SETTINGS_COMMAND]: settingsPrinted({ flags: [`--initial-cluster=${peers}`] }) } },
      },
    });
    expect(verdict).toMatchObject(expected);
  });

  test('of a voter that is not named after its host is recognized by its address', async () => {
    const named = { members: [NODE1, { id: 'aa', name: 'etcd-002' }] };
    const { verdict } = await judge({
      risk: service('stop', 'node002'),
      phases: [[1, named]],
      others: { node002: { answers: { 'hostname -I': '10.141.0.2 fe80::1 \n' } } },
    });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'quorum-lost' });
  });

  test.each([
    ['node002', '10.141.0.2'],
    ['node003', '10.141.0.3'],
  ])('of a voter whose name another has too is found by the address of its host: %s', async (node, address) => {
    const sameName = { members: [NODE1, NODE2, { ...NODE3, name: 'node002', on: 'node003' }] };
    const { verdict } = await judge({
      risk: service('stop', node),
      phases: [[1, sameName]],
      others: { [node]: { answers: { ...withoutEtcd.answers, 'hostname -I': `${address} \n` } } },
    });
    expect(verdict).toMatchObject({ kind: 'fragile', after: { healthy: 2 } });
  });
});

describe('the guard on leadership and alarms', () => {
  test('refuses to stop the leader while another voter could lead', async () => {
    const { verdict } = await judge({ risk: service('stop', 'node001'), phases: [[1, three]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'leader' });
    expect(verdict.next).toMatch(/^move leadership first: etcd_move_leader with away_from: node001/);
  });

  test('permits stopping the former leader after leadership was moved, in check mode too', async () => {
    const { verdict } = await judge({
      risk: service('stop', 'node001'),
      phases: [[1, three]],
      assumed: [{ kind: 'leadership', to: NODE2.id }],
      check: true,
    });
    expect(verdict.kind).toBe('fragile');
  });

  test.each([
    [1, { kind: 'fragile' }],
    [2, { kind: 'refused', allowName: 'alarm' }],
  ])("permits a voter's restart under the alarm NOSPACE, but not under CORRUPT (%i)", async (kind, expected) => {
    const alarmed = { ...three, alarms: [{ member: 'node003', kind }] };
    const { verdict } = await judge({ risk: service('restart', 'node002'), phases: [[1, alarmed]] });
    expect(verdict).toMatchObject(expected);
  });

  test('permits restarting the leader together with all other voters, because none is left to lead', async () => {
    const members = [NODE1, NODE2, NODE3].map(({ id }) => `${id}:voter`).sort();
    const { verdict } = await judge({
      risk: service('restart', 'node001', 'node002', 'node003'),
      phases: [[1, three]],
      evidence: [snapshot(members.join(' '))],
    });
    expect(verdict.kind).toBe('interrupts');
  });
});

describe('a membership change by somebody else', () => {
  const known = async (cluster: FakeCluster, ...since: readonly MembershipRisk[]): Promise<KnownMembership> => {
    const { seen } = await judge({ risk: service('restart', 'node009'), phases: [[1, cluster]] });
    if (!seen) throw new Error('nothing was seen');
    return { view: seen, since };
  };

  test('since the last read causes a refusal that describes it', async () => {
    const { verdict } = await judge({
      risk: service('stop', 'node002'),
      phases: [[1, twoAndLearner]],
      known: await known(three),
    });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'cluster-changed' });
    expect(verdict.refusals[0].reason).toBe(
      'somebody else is changing this cluster: node003 became a learner since this run last looked',
    );
  });

  test.each([
    ['was made', twoAndLearner],
    ['was not made', { members: [NODE1, NODE2] }],
    ['was made, and has not started', { members: [NODE1, NODE2, { ...NODE3, name: '', learner: true }] }],
  ])("is not confused with the run's own change of unknown outcome, which %s", async (_, now) => {
    const { verdict } = await judge({
      risk: service('stop', 'node002'),
      phases: [[1, now]],
      known: await known({ members: [NODE1, NODE2] }, add),
    });
    expect(verdict.allowName).not.toBe('cluster-changed');
  });

  test('is detected even if the run has made a change of its own', async () => {
    const { verdict } = await judge({
      risk: service('stop', 'node002'),
      phases: [[1, { members: [NODE1, { ...NODE3, learner: true }] }]],
      known: await known({ members: [NODE1, NODE2] }, add),
    });
    expect(verdict.reason).toMatch(/: node002 was removed since/);
  });

  test('is reported if the cluster ID has changed', async () => {
    const { verdict } = await judge({
      risk: service('stop', 'node002'),
      phases: [[1, { ...three, id: 'abcd' }]],
      known: await known(three),
    });
    expect(verdict.reason).toMatch(/the cluster ID changed from eef6e88516650e5b to abcd/);
  });

  test('is not looked for in check mode', async () => {
    const { verdict, seen } = await judge({
      risk: service('stop', 'node002'),
      phases: [[1, twoAndLearner]],
      known: await known(three),
      check: true,
    });
    expect([verdict.allowName, seen]).toEqual(['quorum-lost', undefined]);
  });
});

describe('a change with several risks', () => {
  const names = ({ verdict }) => verdict.refusals.map(({ name }) => name);
  const NODE4 = { id: 'aa', name: 'node004' };
  const NODE5 = { id: 'bb', name: 'node005' };

  test('a change by somebody else does not hide a lost quorum', async () => {
    const withLearner = { members: [...oneDown.members, { ...NODE4, learner: true }] };
    const { seen } = await judge({ risk: service('restart', 'node003'), phases: [[1, withLearner]] });
    const known = { view: seen, since: [] };
    expect(names(await judge({ risk: service('stop', 'node002'), phases: [[1, oneDown]], known }))).toEqual([
      'cluster-changed',
      'quorum-lost',
    ]);
  });

  test.each([
    [
      'a promotion of a learner that is behind, under an alarm',
      promote,
      { ...twoAndLearner, alarms: [{ member: 'node001', kind: 1 }], progress: { node003: { match: 1 } } },
      ['alarm', 'not-in-sync'],
    ],
    [
      'a restart of two while the third is down',
      service('restart', 'node001', 'node002'),
      oneDown,
      ['voters-down', 'no-snapshot'],
    ],
    [
      'a promotion of a dead learner beside a single voter',
      promote,
      { members: [NODE1, { ...NODE3, learner: true, down: true }] },
      ['learner-down', 'quorum-lost'],
    ],
    [
      'a stop of the leader of five while one is down',
      service('stop', 'node001'),
      { members: [...oneDown.members, NODE4, NODE5] },
      ['voters-down', 'leader'],
    ],
    [
      'a stop of all under an alarm',
      service('stop', 'node001', 'node002', 'node003'),
      { ...three, alarms: [{ member: 'node001', kind: 2 }] },
      ['quorum-lost', 'alarm'],
    ],
    ['a restore of a second voter', service('restore', 'node002'), oneDown, ['has-quorum', 'quorum-lost']],
    [
      'a stop of the last survivor, which implies the others',
      service('stop', 'node001'),
      { members: [NODE1, { ...NODE2, down: true }, { ...NODE3, down: true }] },
      ['quorum-lost'],
    ],
  ])('is refused for each of its risks: %s', async (_, risk, cluster, expected) => {
    expect(names(await judge({ risk, phases: [[9, cluster]] }))).toEqual(expected);
  });
});

test('a host that does not answer is not taken to run no voter while the host of one is unknown', async () => {
  const elsewhere = { ...NODE3, name: 'etcd-c', on: 'node009', peerUrl: 'https://10.99.0.3:2380' };
  const { verdict } = await judge({
    risk: service('stop', 'node003'),
    phases: [[1, { members: [NODE1, NODE2, elsewhere] }]],
    unreachable: ['node003'],
  });
  expect(verdict).toMatchObject({ kind: 'refused', allowName: 'unseen' });
  expect(verdict.reason).toContain('whether node003 runs etcd-c');
});

describe('a restore from a snapshot', () => {
  test('of a member of a cluster with quorum is refused', async () => {
    const { verdict } = await judge({ risk: service('restore', 'node003'), phases: [[1, oneDown]] });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'has-quorum' });
    expect(verdict.reason).toMatch(
      /^the cluster has a quorum, so node003 can get data from the other members that are newer/,
    );
  });

  test('is safe if no member reports a quorum', async () => {
    const { verdict } = await judge({ risk: service('restore', 'node001'), phases: [], others: silent });
    expect(verdict).toMatchObject({ kind: 'safe', reason: expect.stringMatching(/^there is no quorum: no member/) });
  });

  test.each([
    ['refused if the unreachable hosts could form one', [], { kind: 'refused', allowName: 'unseen' }],
    ['safe if the unreachable hosts are declared lost', ['node002', 'node003'], { kind: 'safe' }],
    ['safe if one host is declared lost and the other cannot form a quorum alone', ['node002'], { kind: 'safe' }],
  ])('without a visible quorum is %s', async (_, lost, expected) => {
    const { verdict } = await judge({
      risk: { ...service('restore', 'node001'), lost },
      phases: [],
      others: silent,
      etcd: ['node001', 'node002', 'node003'],
      unreachable: ['node002', 'node003'],
    });
    expect(verdict).toMatchObject(expected);
  });

  test.each([
    [service('restore', 'node001'), 'has-quorum'],
    [{ ...promote, change: 'remove' as const, member: { name: 'node003' } }, 'unseen'],
    [service('stop', 'node002'), 'unseen'],
  ])(
    'is refused, like any other change, if a read proves a quorum among unreachable voters',
    async (risk, allowName) => {
      const blind = { members: [NODE1, { ...NODE2, down: true }, { ...NODE3, down: true }] };
      const read = { [etcdctl(['node001'], 'get health --write-out=json', 3)]: '{}' };
      const { verdict } = await judge({
        risk,
        phases: [],
        others: { node001: { answers: { ...etcdStubsOn('node001', blind), ...read } } },
      });
      expect(verdict).toMatchObject({ kind: 'refused', allowName });
    },
  );

  test('is refused as unseen if no host can be queried', async () => {
    const { verdict } = await judge({
      risk: service('restore', 'node001'),
      phases: [],
      others: { node001: { answers: { [Object.keys(etcdStubsOn('node001', one))[0] ?? '']: { code: 1 } } } },
    });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'unseen' });
  });
});

describe('a cluster that cannot be read', () => {
  test('makes the guard refuse a change as unseen', async () => {
    const { verdict } = await judge({
      risk: add,
      phases: [[1, { members: [NODE1, { ...NODE2, down: true }] }]],
      others: silent,
    });
    expect(verdict).toMatchObject({ kind: 'refused', allowName: 'unseen' });
    expect(verdict.reason).toMatch(
      /^the state of the cluster cannot be read: no member of etcd answers: node001: deadline/,
    );
  });

  test('because of an unexpected exception makes `membership` throw it', async () => {
    const { host } = scriptedHost({ name: '', params: {}, hosts: { headnode: {} }, expect: {} });
    const closed = { ...host, memo: () => Promise.reject(new Error('a defect')) };
    await expect(membershipGuard().membership(closed, access)).rejects.toThrow('a defect');
  });
});

test('`membership` returns the members with their roles and health, and the quorum status', async () => {
  const { host } = scriptedHost({
    name: '',
    params: {},
    hosts: { headnode: {}, node001: { answers: etcdStubsOn('node001', twoAndLearner) } },
    groups: { etcd: ['node001'] },
    expect: {},
  });
  expect(await membershipGuard().membership(host, access)).toMatchObject({
    clusterId: 'eef6e88516650e5b',
    members: [
      { id: NODE1.id, name: 'node001', role: 'voter', health: 'healthy', leader: true, peerUrl: peerUrlOf('node001') },
      { name: 'node002', leader: false },
      { name: 'node003', role: 'learner', health: 'healthy' },
    ],
    quorumStatus: { voters: 2, healthy: 2, learners: 1, quorum: 2, spareVoters: 0 },
  });
});

test('the membership guard judges a command of unknown effect as safe', async () => {
  const opaque = await judge({ risk: { kind: 'opaque', command: 'make' }, phases: [[1, one]] });
  expect(opaque.verdict.kind).toBe('safe');
});
