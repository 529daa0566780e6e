// Recoveries by hand on the in-memory cluster, after which old members return.
import type { PlatformName } from '../../../src/core/cluster.ts';
import type { StatusReport } from '../../../src/diagnosis/report.ts';
import { leadingServer, peerUrlOf } from '../../../src/memory-cluster/by-hand.ts';
import { type MemoryCluster, memoryCluster } from '../../../src/memory-cluster/cluster.ts';
import { compacted, type Database, foundingLog, withKey, withoutKeys } from '../../../src/memory-cluster/database.ts';
import { bringBack, emptyDisk, takeAway } from '../../../src/memory-cluster/events.ts';
import { writeData } from '../../../src/memory-cluster/settings.ts';
import { addVoter } from '../../support/changes-by-hand.ts';
import { acceptOn } from '../../support/memory-cluster/record.ts';
import { statusOn } from '../../support/memory-cluster/status.ts';
import { put } from '../lost-majority.ts';

export const SURVIVOR = 'node001';
const OTHERS = ['node002', 'node003'];

/** Starts etcd once with `--force-new-cluster`, and then again with its own settings. */
export function forceNewCluster(cluster: MemoryCluster, node: string): void {
  const machine = cluster.machine(node);
  const { host, settings, data } = machine.server;
  cluster.etcd.stop(node);
  cluster.etcd.start(host, { ...settings, forcesNewCluster: true }, data);
  machine.stop();
  machine.start();
}

/** Restores a snapshot on `nodes` as in etcd's guide, as a cluster of `members`. */
export function restoreByHand(
  cluster: MemoryCluster,
  snapshot: Database,
  { nodes, members = nodes, token = 'recovered' }: { nodes: string[]; members?: string[]; token?: string },
): void {
  const initialCluster = new Map(members.map(node => [node, [peerUrlOf(cluster, node)]]));
  for (const node of nodes) {
    const { disk, dataPaths } = cluster.machine(node);
    const founded = foundingLog(node, initialCluster, token);
    const log = { ...founded, members: founded.members.map(member => ({ ...member, name: '' })), isRestored: true };
    emptyDisk(cluster, node);
    const database = { ...snapshot, members: log.members, removedIds: [] };
    writeData(disk, dataPaths, { log, database }, disk.get(dataPaths.directory).owner);
  }
  for (const node of nodes) cluster.machine(node).start();
}

/** Restores a snapshot on each node with `--data-dir` alone, which gives all the same IDs. Each then takes a write. */
export async function restoreAlone(cluster: MemoryCluster, snapshot: Database, nodes: readonly string[]) {
  const founded = foundingLog('default', new Map([['default', ['http://localhost:2380']]]), 'etcd-cluster');
  const log = { ...founded, isRestored: true };
  const database = { ...snapshot, members: log.members, removedIds: [] };
  for (const node of nodes) {
    const { disk, dataPaths } = cluster.machine(node);
    emptyDisk(cluster, node);
    writeData(disk, dataPaths, { log, database }, disk.get(dataPaths.directory).owner);
  }
  for (const node of nodes) cluster.machine(node).start();
  await cluster.pass(60);
  for (const node of nodes) writeTo(cluster, node, 1);
}

/** The hosts that the report offers for `--accept`. */
export const keepersOf = ({ causes }: StatusReport): readonly string[] =>
  [...JSON.stringify(causes).matchAll(/quorate status --accept (node\d+)/g)].map(([, node]) => node);

interface Recovery {
  /** The members that are off during the recovery. */
  readonly away: readonly string[];
  recover(cluster: MemoryCluster, snapshot: Database, token: string): unknown;
}

const RECOVERIES = {
  forced: { away: OTHERS, recover: cluster => forceNewCluster(cluster, SURVIVOR) },
  'forced, with a stale database': {
    away: OTHERS,
    recover(cluster) {
      cluster.etcd.keepsDroppedMember = true;
      forceNewCluster(cluster, SURVIVOR);
    },
  },
  'forced and extended': {
    away: OTHERS,
    async recover(cluster) {
      forceNewCluster(cluster, SURVIVOR);
      await cluster.pass(10);
      await addVoter(cluster, 'node004');
    },
  },
  restored: { away: OTHERS, recover: (cluster, snapshot) => restoreByHand(cluster, snapshot, { nodes: [SURVIVOR] }) },
  'restored on two nodes': {
    away: ['node003'],
    recover: (cluster, snapshot) => restoreByHand(cluster, snapshot, { nodes: [SURVIVOR, 'node002'] }),
  },
  'restored with the old IDs': {
    away: ['node003'],
    recover: (cluster, snapshot, token) =>
      restoreByHand(cluster, snapshot, { nodes: [SURVIVOR, 'node002'], members: [SURVIVOR, ...OTHERS], token }),
  },
} satisfies Record<string, Recovery>;

const VARIANTS = {
  recovery: Object.keys(RECOVERIES),
  /** When the administrator has used `status`: before the outage, and after the recovery. */
  past: ['no status', 'status before', 'status before and after', 'accepted'],
  writers: ['nobody', 'old', 'new', 'both'],
  returning: ['one', 'all'],
  /** The state in which the old members are when `status` is typed. If they are off, they boot after its advice is typed. */
  old: ['running', 'stopped', 'retired', 'off'],
  /** The old side deletes a key before its compaction, and the new side rewrites all keys before its own. */
  compacted: ['neither', 'old', 'new'],
  /** Busy clients write to each cluster that serves, between any two commands. */
  clients: ['idle', 'busy'],
  recovered: ['running', 'stopped'],
  /** The side that the administrator keeps, if `status` asks. */
  keeps: ['old', 'new'],
} as const;

export type Scene = { readonly platform: PlatformName } & {
  readonly [Key in keyof typeof VARIANTS]: (typeof VARIANTS)[Key][number];
};

function isDistinct({ platform, recovery, past, returning, old, recovered, keeps }: Scene): boolean {
  if (keeps === 'old' && past === 'accepted') return false;
  if (old === 'off' && recovered === 'stopped') return false;
  if (returning === 'one' && RECOVERIES[recovery].away.length === 1) return false;
  // With the IDs of the restored cluster, a running member joins it, and etcd itself mixes the two histories. BCM starts
  // a stopped member again with the next change of its overlay.
  const staysStopped = old === 'retired' || (old === 'stopped' && platform !== 'bcm');
  if (recovery === 'restored with the old IDs' && !staysStopped) return false;
  // BCM gives a new member all nodes with the role as its peers, so it cannot join while the old ones have that role.
  if (platform === 'bcm' && recovery === 'forced and extended') return false;
  // BCM deletes the data of a node without the role, and `status` examines such a node only if its last check saw a member there.
  if (platform === 'bcm' && old === 'retired' && past !== 'status before') return false;
  // The hosts of `local` are folders, which never boot.
  return platform !== 'local' || (old !== 'retired' && old !== 'off');
}

export function scenesOn(platform: PlatformName): readonly Scene[] {
  let scenes = [{ platform }];
  for (const [key, values] of Object.entries(VARIANTS))
    scenes = scenes.flatMap(scene => values.map(value => ({ ...scene, [key]: value })));
  return scenes.filter(isDistinct);
}

export function titleOf(scene: Scene): string {
  const { platform, recovery, past, writers, compacted, clients, returning, old, recovered, keeps } = scene;
  const writes = `written by ${writers}, ${compacted} compacted, ${clients}`;
  return `${platform}, ${recovery}, ${past}, ${writes}, ${returning} back and ${old}, recovered side ${recovered}, keeps ${keeps}`;
}

export interface Side {
  readonly nodes: readonly string[];
  /** The acknowledged keys that the other side lacks. */
  readonly ownKeys: string[];
}

export function writeTo(cluster: MemoryCluster, node: string, count: number): string[] {
  for (let i = 0; i < count; i += 1) if (!cluster.write(node)) throw new Error(`${node} takes no write`);
  return cluster.acknowledged.slice(cluster.acknowledged.length - count);
}

/** BCM 9 has etcd 3.4, whose database is never stale, so that recovery takes place under BCM 11. */
function releasesOf({ platform, recovery }: Scene) {
  if (platform !== 'bcm') return { version: '3.5.16' };
  return recovery.includes('stale') ? { version: '3.5.16', bcm: '11' } : { version: '3.4.23' };
}

/** A key that is not among the acknowledged writes, because the old side may delete it. */
export const REVOKED_KEY = '/tokens/revoked';

function changeAndCompact(cluster: MemoryCluster, node: string, change: (database: Database) => Database): void {
  const { server } = cluster.machine(node);
  cluster.etcd.write(server, change);
  cluster.etcd.update(server, database => compacted(database, database.revision));
}

const withAllKeysRewritten = (database: Database): Database =>
  [...database.keys].reduce((now, [key, { value }]) => withKey(now, key, value), database);

interface Staged {
  readonly cluster: MemoryCluster;
  readonly old: Side;
  readonly new: Side;
  readonly returning: readonly string[];
}

export async function stageScene(scene: Scene): Promise<Staged> {
  const { platform, past, writers } = scene;
  const { away, recover }: Recovery = RECOVERIES[scene.recovery];
  const cluster = await memoryCluster({ voters: 3, platform, ...releasesOf(scene) });
  if (scene.compacted === 'old') put(cluster, REVOKED_KEY);
  writeTo(cluster, SURVIVOR, 5);
  if (past !== 'no status') await statusOn(cluster);
  await cluster.pass(60);
  const { data, settings } = leadingServer(cluster);

  // The survivor misses the last writes of the old cluster, and so does the snapshot.
  cluster.machine(SURVIVOR).stop();
  const oldKeys = writeTo(cluster, 'node003', ['old', 'both'].includes(writers) ? 4 : 0);
  if (scene.compacted === 'old')
    changeAndCompact(cluster, 'node003', database => withoutKeys(database, key => key === REVOKED_KEY));
  takeAway(cluster, ...away);
  cluster.machine(SURVIVOR).start();
  await cluster.pass(30);
  await recover(cluster, data.database, settings.token);
  await cluster.pass(60);
  const recovered = cluster.healthyVoters.map(({ host }) => host.name);
  const newKeys = writeTo(cluster, SURVIVOR, ['new', 'both'].includes(writers) ? 3 : 0);
  if (scene.compacted === 'new') changeAndCompact(cluster, SURVIVOR, withAllKeysRewritten);
  if (past === 'status before and after') await statusOn(cluster);
  if (past === 'accepted') await acceptOn(cluster, platform === 'bcm' ? undefined : SURVIVOR);
  await cluster.pass(60);

  const returning = scene.returning === 'one' ? away.slice(0, 1) : away;
  const staged = {
    cluster,
    old: { nodes: away, ownKeys: oldKeys },
    new: { nodes: recovered, ownKeys: newKeys },
    returning,
  };
  if (scene.old === 'off') return staged;
  const stopped = [...(scene.recovered === 'stopped' ? recovered : []), ...(scene.old === 'running' ? [] : returning)];
  await returnWith(cluster, returning, stopped);
  if (scene.old === 'retired')
    for (const node of returning) await cluster.platform.retire(cluster, cluster.machine(node));
  await cluster.pass(60);
  const isOldServing = cluster.healthyVoters.some(({ host }) => host.name === away[0]);
  if (isOldServing && oldKeys.length > 0) oldKeys.push(...writeTo(cluster, away[0], 1));
  return staged;
}

/** Brings nodes back, and keeps etcd from running on the nodes in `stopped`. */
async function returnWith(cluster: MemoryCluster, returning: readonly string[], stopped: readonly string[]) {
  const machines = stopped.map(node => cluster.machine(node));
  for (const machine of machines.filter(({ server }) => server)) await cluster.platform.stop(cluster, machine);
  // A returning member that is to be stopped never gets as far as its peers.
  if (returning.some(node => stopped.includes(node))) cluster.etcd.delayStart = () => {};
  bringBack(cluster, ...returning);
  await cluster.pass(40);
  for (const machine of machines.filter(({ server }) => server)) await cluster.platform.stop(cluster, machine);
  cluster.etcd.delayStart = undefined;
}
