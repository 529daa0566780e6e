import { resolve } from 'node:path/posix';
import { commandFor } from '../../core/commands/next-command.ts';
import { Cancelled, Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { describeFailure, otherHost } from '../../etcd/client/client.ts';
import { readLineage } from '../../facts/snapshots/lineage.ts';
import { snapshotsOn, whyChecksumFailsOn } from '../../facts/snapshots/on-hosts.ts';
import { readSchedule } from '../../facts/snapshots/schedule.ts';
import { platformOf } from '../../platforms/registry.ts';
import type { EarlierRun } from '../../runner/history/earlier-run.ts';
import { stateDirectory } from '../history/state.ts';
import { exit, type Io, wantsColour } from '../io.ts';
import { withLogin } from '../load/read-conventions.ts';
import { painter } from '../output/text/paint.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { printDiagnostics, printFailure } from '../print-diagnostics.ts';
import { type ListedSnapshot, listSnapshots, recordedChecks } from '../snapshots/listing.ts';
import { renderSnapshots } from '../snapshots/render.ts';
import { recentRuns, snapshotFolders } from '../status/records.ts';
import { loadSite, type Wanted, withProbe } from '../status/site.ts';

export interface SnapshotsOptions extends Wanted {
  readonly directory?: string;
  readonly snapshotsIn?: readonly string[];
  readonly verify?: true;
  readonly json?: true;
}

/**
 * Implements `quorate snapshots`. Returns 4 if a snapshot is damaged or failed its last check, and 5 if a host could
 * not be queried.
 */
export async function snapshotsCommand(given: Io, options: SnapshotsOptions): Promise<number> {
  const io = await withLogin(given, options);
  if (!io) return exit.invalid;
  const { stop } = io.catchInterrupts();
  try {
    const { site, diagnostics } = await loadSite(io, options, stop);
    await printDiagnostics(io, diagnostics);
    return site ? await withProbe(io, site, stop, probe => list(io, probe, options)) : exit.invalid;
  } catch (error) {
    if (error instanceof Cancelled) return exit.interrupted;
    if (!(error instanceof Failure) || error.code !== 'no-hosts') throw error;
    printFailure(io, error);
    return exit.invalid;
  }
}

async function list(io: Io, probe: Probe, options: SnapshotsOptions): Promise<number> {
  const runs = await recentRuns(stateDirectory(io), RUNS_READ);
  const searched = options.directory === undefined ? await usualFolders(probe, runs) : [options.directory];
  const folders = [...new Set([...searched, ...(options.snapshotsIn ?? [])].map(folder => resolve(io.cwd, folder)))];
  const hosts = new Set([
    ...platformOf(probe.cluster).controlHosts(probe),
    ...probe.clusters.flatMap(({ group }) => probe.group(group)),
  ]);
  const [found, lineages] = await Promise.all([
    snapshotsOn(probe, [...hosts], folders),
    Promise.all(probe.clusters.map(cluster => readLineage(probe, cluster))),
  ]);
  const all = listSnapshots(found.snapshots, lineages, recordedChecks(runs.flatMap(({ events }) => events)));
  const wanted = all.filter(({ cluster }) => options.etcdCluster === undefined || cluster === options.etcdCluster);
  const unasked = new Map(found.unasked);
  const listed: ListedSnapshot[] = [];
  for (const snapshot of wanted) listed.push(options.verify ? await verified(probe, snapshot, unasked) : snapshot);

  const style = {
    paint: painter(wantsColour(io.out, io.env)),
    columns: io.out.isTTY ? io.out.columns || 80 : Number.POSITIVE_INFINITY,
    nowMs: io.clock.now(),
  };
  const take = commandFor(probe, { playbook: 'snapshot', inputs: { backup_dir: options.directory && folders[0] } });
  const none = `there is no snapshot in ${folders.join(', ')}; to take one: ${take}`;
  if (options.json) io.out.write(`${JSON.stringify(listed, undefined, 2)}\n`);
  else if (listed.length > 0) io.out.write(renderSnapshots(withVisibleText(listed), style));
  else if (unasked.size < hosts.size) io.out.write(`${withVisibleText(none)}\n`);
  for (const [host, why] of unasked)
    io.err.write(`quorate: ${withVisibleText(`${host} could not be asked: ${why}`)}\n`);
  if (listed.some(({ damage, lastCheck }) => damage !== null || lastCheck?.passed === false)) return exit.failed;
  return unasked.size > 0 ? exit.unreachable : exit.done;
}

/** The number of earlier runs to read, enough for a month of nightly tests. */
const RUNS_READ = 40;

/** Returns the folders to search for snapshots: the default one, the schedule's, and those given to earlier runs. */
async function usualFolders(probe: Probe, runs: readonly EarlierRun[]): Promise<readonly string[]> {
  const heads = probe.group('headnode').map(head => otherHost(probe, head));
  const schedules = await Promise.all(
    heads.flatMap(head => probe.clusters.map(({ name }) => readSchedule(head, name))),
  );
  const scheduled = schedules.flatMap(schedule => (typeof schedule === 'object' ? [schedule.directory] : []));
  return [...new Set([...snapshotFolders(probe.cluster, runs), ...scheduled])];
}

/** Verifies the checksum of a snapshot. A host that cannot read the file is added to `unasked`. */
async function verified(probe: Probe, snapshot: ListedSnapshot, unasked: Map<string, string>): Promise<ListedSnapshot> {
  const [host = probe.name] = snapshot.hosts;
  if (snapshot.damage !== null) return snapshot;
  try {
    const damage = (await whyChecksumFailsOn(otherHost(probe, host), snapshot.path)) ?? null;
    // Keep an earlier failed check: etcd may fail to start from a file whose checksum is correct.
    if (damage === null && snapshot.lastCheck?.passed === false) return snapshot;
    return { ...snapshot, damage, lastCheck: { kind: 'checksum', atMs: probe.clock.now(), passed: damage === null } };
  } catch (error) {
    unasked.set(host, describeFailure(error));
    return snapshot;
  }
}
