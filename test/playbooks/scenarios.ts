// The one table of scenarios, for the in-memory cluster and for the practice cluster. It is long because it has every shipped playbook.
import { X509Certificate } from 'node:crypto';
import { expect } from 'vitest';
import { PLATFORM_NAMES } from '../../src/core/cluster.ts';
import {
  announce,
  bootOf,
  emptyDisk,
  etcdctl,
  exceedQuota,
  isActive,
  leaderNode,
  misplace,
  must,
  removeByHand,
  saveSnapshot,
  serves,
  statusAt,
} from '../../src/stage/by-hand.ts';
import { type Inputs, MACHINES, node, nodesUpTo, type Stage, UNITS } from '../../src/stage/stage.ts';
import type { MemberCount, Scenario } from './scenario.ts';

/** A scenario without its playbook and its size. By default, the voters stay as they are. */
type Row = Omit<Scenario, 'playbook' | 'members' | 'voters'> & Partial<Pick<Scenario, 'voters'>>;

const THREE = nodesUpTo(3);
const RESTORING = ['quorum-lost', 'unseen'];
const without = (members: number, gone: string): readonly string[] => nodesUpTo(members).filter(one => one !== gone);

/** For a state that adds no inputs. */
const doing =
  (action: (stage: Stage) => Promise<unknown>) =>
  async (stage: Stage): Promise<undefined> =>
    void (await action(stage));

const refused = (says: RegExp, inputs: Inputs): Row => ({ seconds: 10, inputs, end: { exit: 4, says } });
const ONLY_VOTER = refused(/node001 is the only voter/, { node: node(1) });

const isStopped = (stopped: string) => async (stage: Stage) => expect(await isActive(stage, stopped)).toBe(false);

const snapshot = (members: MemberCount): Row => ({
  seconds: 15,
  platforms: PLATFORM_NAMES,
  inputs: { keep: 1 },
  // Each run takes new ones, and `keep` leaves the newest of each member.
  again: 'changes',
  async after(stage) {
    const listings = await Promise.all(stage.members.map(one => must(stage, one, 'ls', stage.backupDirectory)));
    expect(new Set(listings.join('\n').match(/^etcd-.*\d$/gm)).size).toBe(members);
  },
});

function moveLeader(members: MemberCount): Row {
  if (members === 1) return refused(/no healthy voter except/, { away_from: node(1) });
  return {
    seconds: 20,
    platforms: PLATFORM_NAMES,
    prepare: async stage => ({ away_from: (await leaderNode(stage, node(1))) ?? '' }),
    after: async (stage, inputs) => expect(await leaderNode(stage, node(1))).not.toBe(inputs.away_from),
  };
}

/** Not with a single member: the client cannot begin to write while it is down. */
function startMember(members: MemberCount): Row | undefined {
  if (members === 1) return undefined;
  return { seconds: 15, prepare: doing(stage => stage.stop(node(members))), inputs: { node: [node(members)] } };
}

function renewCertificate(members: MemberCount): Row | undefined {
  if (members === 1) return undefined;
  const spoilt = node(members);
  return {
    seconds: 25,
    platforms: MACHINES,
    prepare: doing(stage => stage.spoilCertificate(spoilt)),
    inputs: { node: [spoilt] },
    gap: members === 5 ? 'elections are forced' : 'calm',
    // The old certificate is kept, unless kubeadm has replaced it.
    async after(stage) {
      if (stage.platform === 'kubeadm') {
        const renewed = new X509Certificate(await must(stage, spoilt, 'cat', '/etc/kubernetes/pki/etcd/server.crt'));
        const nowS = Number(await must(stage, spoilt, 'date', '+%s'));
        return expect(Date.parse(renewed.validTo) / 1000).toBeGreaterThan(nowS + 300 * 86_400);
      }
      const path = /cert[-_]file=([^\s\0]*member[^\s\0]*)/i.exec(await stage.launchOf(spoilt))?.[1];
      await must(stage, spoilt, 'test', '-s', `${path}${stage.platform === 'bcm' ? '.old' : '.~1~'}`);
    },
  };
}

async function expectSmallDatabases(stage: Stage): Promise<void> {
  for (const one of stage.members) expect((await statusAt(stage, one)).dbSize, one).toBeLessThan(5_000_000);
}

const defragment: Row = {
  seconds: 30,
  platforms: PLATFORM_NAMES,
  prepare: doing(async stage => {
    await stage.fillHistory();
    await etcdctl(stage, node(1), 'del', 'filling');
    await etcdctl(stage, node(1), 'compact', `${(await statusAt(stage, node(1))).header.revision}`, '--physical');
  }),
  after: expectSmallDatabases,
};

const compact: Row = {
  seconds: 15,
  platforms: PLATFORM_NAMES,
  async prepare(stage) {
    for (const value of ['1', '2', '3']) await etcdctl(stage, node(1), 'put', 'key', value);
    return { revision: (await statusAt(stage, node(1))).header.revision };
  },
  async after(stage, { revision }) {
    const { stderr } = await stage.etcdctl(node(1), ['get', 'key', `--rev=${Number(revision) - 1}`]);
    expect(stderr).toContain('required revision has been compacted');
  },
};

const raiseQuota: Row = {
  seconds: 100,
  inputs: { gib: 4 },
  gap: 'all voters restart',
  async after(stage) {
    for (const one of stage.members) expect(await stage.launchOf(one)).toContain('=4294967296');
  },
};

const gapOfRestarts = (members: MemberCount): NonNullable<Row['gap']> =>
  members === 1 ? 'all voters restart' : 'calm';

const rollingRestart = (members: MemberCount): Row => ({ seconds: 50, again: 'changes', gap: gapOfRestarts(members) });

const setOptions = (members: MemberCount): Row => ({
  seconds: 100,
  inputs: { options: { 'snapshot-count': 5000, 'max-wals': null } },
  gap: gapOfRestarts(members),
  async after(stage) {
    for (const one of stage.members) expect(await stage.launchOf(one)).toMatch(/snapshot[-_]count=5000/i);
  },
});

const apiServer = (how: 'hangs' | 'stopped'): Row => ({
  seconds: 20,
  platforms: MACHINES,
  apiServer: true,
  prepare: doing(stage => stage.breakApiServer(how)),
});

const removal = (members: MemberCount, gone: string): Row => ({
  seconds: 45,
  inputs: { node: gone },
  voters: without(members, gone),
  takes: [gone],
  aside: [gone],
  after: isStopped(gone),
});

function addMember(members: MemberCount): Row {
  const gap = 'all voters restart';
  if (members === 1) return { seconds: 75, inputs: { node: node(2), even: true }, voters: nodesUpTo(2), gap };
  // The node still has its old data.
  const added = node(members);
  return {
    seconds: 85,
    prepare: doing(stage => removeByHand(stage, added)),
    inputs: { node: added },
    aside: [added],
    gap,
  };
}

/** With three members the learner was started, with the others not. */
function cancelAdd(members: MemberCount): Row {
  const stuck = node(members + 1);
  return {
    seconds: 45,
    prepare: doing(async stage => {
      await announce(stage, stuck, 'learner');
      if (members === 3) await stage.startLearner(stuck);
    }),
    inputs: { node: stuck },
    aside: members === 3 ? [stuck] : [],
    after: isStopped(stuck),
  };
}

function extendToThree(members: MemberCount): Row {
  const voters = nodesUpTo(members === 1 ? 3 : 5);
  const row: Row = { seconds: 135, inputs: { nodes: voters }, voters, gap: 'all voters restart' };
  if (members !== 5) return row;
  return { ...row, seconds: 90, prepare: doing(stage => removeByHand(stage, node(4))), aside: [node(4)] };
}

function replaceFailed(members: MemberCount): Row {
  if (members === 1) return refused(/is healthy, so there is nothing to replace/, { node: node(1) });
  const row: Row = { seconds: 110, gap: 'all voters restart' };
  if (members === 3) return { ...row, prepare: doing(stage => emptyDisk(stage, node(3))), inputs: { node: node(3) } };
  return {
    ...row,
    platforms: MACHINES,
    prepare: doing(stage => stage.takeAway(node(5))),
    inputs: { node: node(5), replacement: node(6) },
    voters: [...nodesUpTo(4), node(6)],
  };
}

/** The only member goes away, or the first that quorate asks. */
function migrate(members: MemberCount): Row {
  const [from, to] = [node(members === 5 ? 4 : 1), node(members + 1)];
  const voters = [...without(members, from), to];
  return { ...removal(members, from), seconds: 105, inputs: { from, to }, voters, gap: 'all voters restart' };
}

const replaceOnline = (renewed: string): Row => ({
  seconds: 120,
  platforms: ['bcm'],
  prepare: async stage => ({ boot: await bootOf(stage, renewed) }),
  inputs: { node: renewed },
  takes: [renewed],
  gap: 'all voters restart',
  after: async (stage, { boot }) => expect(await bootOf(stage, renewed)).not.toBe(boot),
});

function backUp(members: MemberCount): Row {
  if (members === 1) return ONLY_VOTER;
  const stopped = node(members === 3 ? 3 : 1);
  return {
    seconds: 50,
    inputs: { node: stopped },
    running: without(members, stopped),
    takes: [stopped],
    after: isStopped(stopped),
  };
}

function restoreMember(members: MemberCount): Row {
  const back = node(members);
  if (members === 1) return { seconds: 30, inputs: { node: back }, end: 'nothing to do' };
  return {
    seconds: 70,
    prepare: doing(async stage => {
      expect(await stage.run('backup-member', { node: back })).toMatchObject({ exitCode: 0 });
      await must(stage, back, 'rm', '-rf', `${stage.dataDirectory(back)}/member`);
    }),
    inputs: { node: back },
    allow: ['voters-down'],
    gap: 'all voters restart',
  };
}

/** `loses` is what happens after the snapshot. */
const restore = (
  voters: readonly string[],
  lost: readonly string[],
  loses: (stage: Stage) => Promise<unknown>,
): Row => ({
  seconds: 90,
  async prepare(stage) {
    const snapshot = await saveSnapshot(stage);
    await loses(stage);
    return { snapshot };
  },
  inputs: { nodes: voters, lost },
  allow: RESTORING,
  // If anything was written since, even a lock, it refuses.
  again: 'no changes',
  voters,
  withoutClient: true,
  gap: 'all voters restart',
});

async function takeAwayTwo(stage: Stage): Promise<void> {
  for (const one of [node(2), node(3)]) await stage.takeAway(one);
}

/** One node is off for good, and one has lost its data. */
const restoreCluster: Row = {
  ...restore([node(1), node(2), node(4)], [node(3)], async stage => {
    await stage.takeAway(node(3));
    await stage.loseData(node(2));
  }),
  platforms: UNITS,
  allow: [...RESTORING, 'newer-data'],
};

const snapshotWithoutQuorum: Row = {
  seconds: 20,
  prepare: doing(takeAwayTwo),
  inputs: { node: node(1) },
  again: 'changes',
  running: [],
  withoutClient: true,
  async after(stage) {
    expect(await serves(stage, node(1))).toBe(false);
    expect(await must(stage, node(1), 'ls', stage.backupDirectory)).toMatch(/^etcd-.*\d$/m);
  },
};

const startCluster: Row = {
  seconds: 40,
  prepare: doing(async stage => {
    for (const one of THREE) await stage.retire(one);
  }),
  inputs: { nodes: THREE },
  withoutClient: true,
};

const onlyThree = (row: Row) => (members: MemberCount) => (members === 3 ? row : undefined);

/** Each playbook, for each number of members with which it makes sense. There is one node more than that, or two. */
const BY_SIZE: Readonly<Record<string, (members: MemberCount) => Row | undefined>> = {
  preflight: () => ({ seconds: 20, end: 'nothing to do' }),
  verify: () => ({ seconds: 25, platforms: PLATFORM_NAMES, end: 'nothing to do' }),
  snapshot,
  'test-restore': () => ({
    seconds: 15,
    platforms: PLATFORM_NAMES,
    prepare: async stage => ({ snapshot: await saveSnapshot(stage) }),
    end: 'nothing to do',
  }),
  'schedule-snapshots': () => ({ seconds: 15, platforms: MACHINES }),
  'move-leader': moveLeader,
  'start-member': startMember,
  'update-peer-url': members => ({
    seconds: 15,
    prepare: doing(stage => misplace(stage, node(members))),
    inputs: { node: node(members) },
  }),
  'renew-certificate': renewCertificate,
  defragment: () => defragment,
  compact: () => compact,
  'raise-quota': () => raiseQuota,
  'rolling-restart': rollingRestart,
  'set-options': setOptions,
  'rotate-authority': members => ({ seconds: 60, platforms: ['systemd', 'kubeadm'], gap: gapOfRestarts(members) }),
  'restart-api-server': () => apiServer('hangs'),
  'start-api-servers': onlyThree(apiServer('stopped')),
  'update-api-servers': () => ({ seconds: 15, platforms: ['bcm'], end: 'nothing to do' }),
  'update-etcd': onlyThree({
    seconds: 60,
    platforms: UNITS,
    version: '3.4.23',
    prepare: doing(stage => stage.installLaterEtcd()),
    gap: 'all voters restart',
  }),
  'remove-member': members => (members === 1 ? ONLY_VOTER : removal(members, node(members === 3 ? 3 : 2))),
  'add-member': addMember,
  'cancel-add': cancelAdd,
  'extend-to-three': extendToThree,
  'replace-failed-member': replaceFailed,
  'migrate-member': migrate,
  'replace-online-member': members =>
    members === 1 ? { ...ONLY_VOTER, platforms: ['bcm'] } : replaceOnline(node(members === 3 ? 3 : 2)),
  'backup-member': members => ({ ...backUp(members), platforms: UNITS }),
  'restore-member': members => ({ ...restoreMember(members), platforms: UNITS }),
  'snapshot-without-quorum': onlyThree(snapshotWithoutQuorum),
  'restore-cluster': onlyThree(restoreCluster),
  'start-cluster': onlyThree(startCluster),
};

const scenarioFrom = (playbook: string, members: MemberCount, row: Row): Scenario => ({
  playbook,
  members,
  voters: nodesUpTo(members),
  ...row,
});

/** Other states that are worth a trial. */
const VARIANTS: readonly Scenario[] = [
  scenarioFrom('defragment', 3, {
    variant: 'under the alarm NOSPACE',
    seconds: 45,
    prepare: doing(exceedQuota),
    withoutClient: true,
    after: expectSmallDatabases,
  }),
  scenarioFrom('rolling-restart', 3, {
    ...rollingRestart(3),
    variant: 'with reboots',
    seconds: 120,
    platforms: MACHINES,
    inputs: { reboot: true },
  }),
  scenarioFrom('remove-member', 3, { ...removal(3, node(1)), variant: 'of the first node' }),
  scenarioFrom('remove-member', 2, removal(2, node(2))),
  scenarioFrom('replace-failed-member', 3, {
    variant: 'by another node, with etcd 3.5',
    seconds: 110,
    platforms: MACHINES,
    version: '3.5.16',
    prepare: doing(stage => stage.setCut(node(3), true)),
    inputs: { node: node(3), replacement: node(4) },
    voters: [node(1), node(2), node(4)],
    gap: 'all voters restart',
  }),
  scenarioFrom('replace-online-member', 3, {
    ...replaceOnline(node(3)),
    variant: 'by rsync',
    inputs: { node: node(3), way: 'rsync' },
    allow: ['voters-down'],
  }),
  scenarioFrom('restore-cluster', 3, {
    ...restore([node(1)], [node(2), node(3)], async stage => {
      for (const one of [node(2), node(3)]) await stage.setCut(one, true);
    }),
    variant: 'with two nodes cut off',
    platforms: MACHINES,
  }),
  scenarioFrom('restore-cluster', 3, {
    ...restore(THREE, [], async () => {}),
    variant: 'despite a quorum',
    inputs: { nodes: THREE, despite_quorum: true },
    // Without BCM, the members are stopped one by one, and the first may be the leader.
    allow: [...RESTORING, 'newer-data', 'leader'],
    again: 'changes',
    takes: THREE,
  }),
  scenarioFrom('restore-cluster', 3, {
    ...restore([node(1), node(4), node(5)], [node(2), node(3)], takeAwayTwo),
    variant: 'onto new nodes, with etcd 3.6',
    platforms: UNITS,
    version: '3.6.14',
  }),
  scenarioFrom('restore-cluster', 3, {
    ...restore(THREE, [], async stage => {
      for (const one of [node(2), node(3)]) await stage.damage(one, 'database');
    }),
    variant: 'onto its own control planes',
    platforms: ['kubeadm'],
    allow: [...RESTORING, 'newer-data'],
  }),
];

export const PLAYBOOKS: readonly string[] = Object.keys(BY_SIZE);

export function scenarioFor(playbook: string, members: MemberCount): Scenario | undefined {
  const row = BY_SIZE[playbook]?.(members);
  return row && scenarioFrom(playbook, members, row);
}

/** Every scenario there is. */
export const allScenarios: readonly Scenario[] = [
  ...PLAYBOOKS.flatMap(playbook => ([1, 3, 5] as const).flatMap(members => scenarioFor(playbook, members) ?? [])),
  ...VARIANTS,
];

/** Each playbook with the number of members that it is mostly run with, and the variants. */
export const usualScenarios: readonly Scenario[] = [
  ...PLAYBOOKS.flatMap(playbook => scenarioFor(playbook, playbook === 'extend-to-three' ? 1 : 3) ?? []),
  ...VARIANTS,
];
