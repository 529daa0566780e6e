// The faults and other states that a test file can ask for by name.
import { PLATFORM_NAMES, type PlatformName } from '../core/cluster.ts';
import {
  addUnstartedMember,
  breakPeerUrl,
  emptyDisk,
  etcdctl,
  exceedQuota,
  idOn,
  must,
  removeByHand,
  saveSnapshot,
  statusAt,
} from './by-hand.ts';
import { MACHINES, MANAGED, node as nodeNumber, type Stage, UNITS } from './stage.ts';

export interface NamedFault {
  readonly about: string;
  /** The kind of host that a test must name for this fault. Absent if the fault affects the whole cluster. */
  readonly target?: 'member' | 'spare host' | 'host' | undefined;
  readonly platforms: readonly PlatformName[];
  readonly needsApiServer?: true;
  strike(stage: Stage, node: string): Promise<unknown>;
}

const FIRST = nodeNumber(1);

async function fragment(stage: Stage): Promise<void> {
  await stage.fillHistory();
  await etcdctl(stage, FIRST, 'del', 'filling');
  await etcdctl(stage, FIRST, 'compact', `${(await statusAt(stage, FIRST)).header.revision}`, '--physical');
}

async function backUp(stage: Stage, node: string): Promise<void> {
  const { exitCode, said } = await stage.run('backup-member', { node });
  if (exitCode !== 0) throw new Error(`backup-member has failed: ${said}`);
}

async function makeLeader(stage: Stage, node: string): Promise<void> {
  const id = await idOn(stage, node);
  // Only the leader accepts the request.
  for (const asked of stage.members) if ((await stage.etcdctl(asked, ['move-leader', id])).exitCode === 0) return;
  throw new Error('no member has handed the leadership over');
}

export const namedFaults: Readonly<Record<string, NamedFault>> = {
  'node-off': {
    about: 'The host is switched off.',
    target: 'host',
    platforms: MACHINES,
    strike: (stage, node) => stage.takeAway(node),
  },
  'cut-off': {
    about: 'The host has no network.',
    target: 'host',
    platforms: MACHINES,
    strike: (stage, node) => stage.setCut(node, true),
  },
  stopped: {
    about: 'Its etcd is stopped, and nothing starts it again.',
    target: 'member',
    platforms: MANAGED,
    strike: (stage, node) => stage.stop(node),
  },
  retired: {
    about: 'The platform no longer runs its etcd, but it is still a member.',
    target: 'member',
    platforms: MANAGED,
    strike: (stage, node) => stage.retire(node),
  },
  removed: {
    about: 'It was removed from the cluster, and still has its old data.',
    target: 'member',
    platforms: MANAGED,
    strike: removeByHand,
  },
  'empty-disk': {
    about: 'Its data are gone, and its etcd fails to start.',
    target: 'member',
    platforms: MANAGED,
    strike: emptyDisk,
  },
  'deleted-data': {
    about: 'Its data are deleted, and its etcd is left as it is.',
    target: 'member',
    platforms: MANAGED,
    strike: (stage, node) => must(stage, node, 'rm', '-rf', `${stage.dataDirectory(node)}/member`),
  },
  'full-disk': {
    about: 'Its disk is full, which ends its etcd.',
    target: 'member',
    platforms: MACHINES,
    strike: (stage, node) => stage.setFull(node, true),
  },
  'damaged-database': {
    about: 'Its database is unreadable.',
    target: 'member',
    platforms: MANAGED,
    strike: (stage, node) => stage.damage(node, 'database'),
  },
  'damaged-log': {
    about: 'Its write-ahead log is unreadable.',
    target: 'member',
    platforms: MANAGED,
    strike: (stage, node) => stage.damage(node, 'log'),
  },
  'corrupt-value': {
    about: 'One value differs from that of the others.',
    target: 'member',
    platforms: MANAGED,
    strike: (stage, node) => stage.spoilValue(node),
  },
  'wrong-peer-url': {
    about: 'etcd lists it at a peer URL that leads nowhere.',
    target: 'member',
    platforms: MANAGED,
    strike: breakPeerUrl,
  },
  'bad-certificate': {
    about: 'Its certificate has to be renewed.',
    target: 'member',
    platforms: MACHINES,
    strike: (stage, node) => stage.spoilCertificate(node),
  },
  leader: { about: 'It is the leader.', target: 'member', platforms: PLATFORM_NAMES, strike: makeLeader },
  'backed-up': {
    about: '`backup-member` has stopped it and copied its data.',
    target: 'member',
    platforms: UNITS,
    strike: backUp,
  },
  learner: {
    about: 'It was added as a learner, and runs.',
    target: 'spare host',
    platforms: MANAGED,
    async strike(stage, node) {
      await addUnstartedMember(stage, node, 'learner');
      await stage.startLearner(node);
    },
  },
  'unstarted-learner': {
    about: 'It was added as a learner, and never started.',
    target: 'spare host',
    platforms: MANAGED,
    strike: (stage, node) => addUnstartedMember(stage, node, 'learner'),
  },
  'nospace-alarm': {
    about: 'The databases exceed the quota, so NOSPACE is raised.',
    platforms: MANAGED,
    strike: exceedQuota,
  },
  fragmented: { about: 'The databases have 20 MB of free pages.', platforms: PLATFORM_NAMES, strike: fragment },
  'old-revisions': {
    about: 'A key has old values, which a compaction deletes.',
    platforms: PLATFORM_NAMES,
    async strike(stage) {
      for (const value of ['1', '2', '3']) await etcdctl(stage, FIRST, 'put', 'key', value);
    },
  },
  snapshot: {
    about: 'A snapshot is saved at this point, as `{{ given.snapshot }}`.',
    platforms: PLATFORM_NAMES,
    strike: saveSnapshot,
  },
  'deleted-key': {
    about: 'The key that `old-revisions` has written is deleted.',
    platforms: PLATFORM_NAMES,
    strike: stage => etcdctl(stage, FIRST, 'del', 'key'),
  },
  'newer-etcd-installed': {
    about: 'The hosts have a later etcd than the 3.4 that runs.',
    platforms: UNITS,
    strike: stage => stage.installLaterEtcd(),
  },
  'api-server-hangs': {
    about: 'The API server of Kubernetes no longer answers.',
    platforms: MACHINES,
    needsApiServer: true,
    strike: stage => stage.breakApiServer('hangs'),
  },
  'api-server-stopped': {
    about: 'The API server of Kubernetes is stopped.',
    platforms: MACHINES,
    needsApiServer: true,
    strike: stage => stage.breakApiServer('stopped'),
  },
};
