// Finds the snapshots that have the data of a given node. Two histories may have the same IDs, so only the contents show that.
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { attemptToRead, databaseIn, readDatabaseOn } from '../../etcd/client/stored-database.ts';
import type { Database } from '../../etcd/model/database/database.ts';
import type { History } from '../../etcd/model/histories/decide.ts';
import { serves } from '../../etcd/model/histories/describe.ts';
import { valueIfRead } from '../../etcd/model/value-or-reason.ts';
import { ownerInName, type Snapshot } from '../../facts/snapshots/choose.ts';
import { digestOfChange } from '../../facts/snapshots/describe.ts';
import { refoundingIn } from '../checks/started-empty.ts';
import { evidenceOf } from '../diagnose.ts';
import type { Situation } from '../situation.ts';

/**
 * Finds the newest snapshot of each member that still has its old data after the cluster was founded again, and of the newest
 * host of each history.
 */
export async function readSurvivorSnapshots(
  probe: Probe,
  situation: Situation,
): Promise<ReadonlyMap<string, Snapshot>> {
  const found = new Map<string, Snapshot>();
  const refounding = refoundingIn(evidenceOf(situation, { cluster: probe.cluster }, probe.clock.now()));
  for (const node of refounding?.survivors ?? []) {
    const data = await openDatabase(node, probe, situation);
    // If that member is still running, it may have applied writes of the new cluster, which the snapshot need not have.
    const isRecent = ({ takenMs }: Snapshot): boolean => takenMs > (refounding?.foundedMs ?? Number.POSITIVE_INFINITY);
    const [snapshot] = data ? await copiesOf(data, situation.backups?.all ?? [], isRecent) : [];
    if (snapshot) found.set(node, snapshot);
  }
  for (const history of situation.histories ?? []) {
    const snapshot = await findCopyOfHistory(history, probe, situation);
    if (snapshot) found.set(history.newestHost, snapshot);
  }
  return found;
}

/** A history that serves is never saved whole, so a recent snapshot will do, unless it is from before the split. */
async function findCopyOfHistory(history: History, probe: Probe, situation: Situation): Promise<Snapshot | undefined> {
  const { newestHost } = history;
  const isRecent = ({ takenMs }: Snapshot): boolean => probe.clock.now() - takenMs < LIMITS.snapshotAge.ms;
  const { all = [], allReplaced = [] } = situation.backups ?? {};
  const snapshots = [...all, ...allReplaced];
  const data = await openDatabase(newestHost, probe, situation);
  if (!data) return snapshots.find(one => isRecent(one) && ownerInName(one.path) === newestHost);
  const rival = situation.histories?.find(other => other !== history);
  const ofRival = rival && (await openDatabase(rival.newestHost, probe, situation));
  for (const snapshot of await copiesOf(data, snapshots, one => serves(history) && isRecent(one))) {
    const isWhole = snapshot.revision === data.revision;
    if (isWhole || !ofRival || !(await hasLastChangeOf(snapshot, ofRival))) return snapshot;
  }
  return undefined;
}

async function openDatabase(
  node: string,
  probe: Probe,
  { nodes, strangers = [] }: Situation,
): Promise<Database | undefined> {
  const { report } =
    [...nodes, ...strangers.flatMap(stranger => stranger.nodes)].find(({ name }) => name === node) ?? {};
  if (!report) return undefined;
  return await orNothing(async () =>
    valueIfRead(await readDatabaseOn(otherHost(probe, node), databaseIn(report.data.directory))),
  );
}

/** Returns the snapshots that were taken from these data, the newest first. Each has all of them, or `mayLackWrites`. */
async function copiesOf(
  data: Database,
  snapshots: readonly Snapshot[],
  mayLackWrites: (snapshot: Snapshot) => boolean,
): Promise<readonly Snapshot[]> {
  const copies: Snapshot[] = [];
  for (const snapshot of snapshots) {
    const isCandidate = snapshot.revision === data.revision || mayLackWrites(snapshot);
    if (isCandidate && (await hasLastChangeOf(snapshot, data))) copies.push(snapshot);
  }
  return copies;
}

async function hasLastChangeOf({ revision, lastChange }: Snapshot, data: Database): Promise<boolean> {
  if (lastChange === undefined) return false;
  return valueIfRead(await attemptToRead('a database', () => digestOfChange(data, revision))) === lastChange;
}
