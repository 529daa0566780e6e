import { resolve } from 'node:path/posix';
import { commandFor } from '../../core/commands/next-command.ts';
import { Cancelled, Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { describeFailure, otherHost } from '../../etcd/client/client.ts';
import { readLineage } from '../../facts/snapshots/lineage.ts';
import { snapshotsOn, whyChecksumFailsOn } from '../../facts/snapshots/on-hosts.ts';
import { exit, type Io, printJson } from '../../io/io.ts';
import { printDiagnostics, printFailure } from '../../io/print-diagnostics.ts';
import { platformOf, supports } from '../../platforms/registry.ts';
import { withLogin } from '../../project/read-conventions.ts';
import { loadSite, type SiteOptions, withProbe } from '../../project/site.ts';
import { runsAboutSnapshots, usualFolders } from '../../snapshots/folders.ts';
import { type ListedSnapshot, listSnapshots, recordedChecks } from '../../snapshots/listing.ts';
import { scheduledCopies } from '../../snapshots/offsite.ts';
import { findSchedule } from '../../snapshots/schedule.ts';
import { withVisibleText } from '../output/text/visible-events.ts';
import { listRemote } from '../snapshots/list-remote.ts';
import { renderCopies, renderSchedule, renderSnapshots, styleFor } from '../snapshots/render-listing.ts';

export interface SnapshotsOptions extends SiteOptions {
  readonly directory?: string;
  readonly snapshotsIn?: readonly string[];
  readonly verify?: true;
  readonly remote?: string;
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
    if (options.remote !== undefined) return await listRemote(io, options.remote, options, stop);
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
  const runs = await runsAboutSnapshots(io);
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

  // The JSON is a list of files on hosts, so the copies have their own, with `--remote`.
  const showsCopies = !options.json && options.directory === undefined;
  const answering = [...hosts].filter(host => !unasked.has(host));
  const schedule = showsCopies ? await findSchedule(probe, answering) : undefined;
  const copies = schedule ? await scheduledCopies(probe, schedule, unasked) : [];

  const style = styleFor(io);
  const take = commandFor(probe, { playbook: 'snapshot', inputs: { backup_dir: options.directory && folders[0] } });
  const none = `there is no snapshot in ${folders.join(', ')}; to take one: ${take}`;
  if (schedule) io.out.write(`${renderSchedule(withVisibleText(schedule), style)}\n`);
  else if (showsCopies && answering.length > 0) io.out.write(`${describeNoSchedule(probe, unasked.size > 0)}\n\n`);
  if (options.json) printJson(io, listed);
  else if (listed.length > 0) io.out.write(renderSnapshots(withVisibleText(listed), style));
  else if (answering.length > 0) io.out.write(`${withVisibleText(none)}\n`);
  if (copies.length > 0) io.out.write(`\n${renderCopies(copies, style)}`);
  for (const [host, why] of unasked)
    io.err.write(`quorate: ${withVisibleText(`${host} could not be asked: ${why}`)}\n`);
  if (listed.some(({ damage, lastCheck }) => damage !== null || lastCheck?.passed === false)) return exit.failed;
  return unasked.size > 0 ? exit.unreachable : exit.done;
}

function describeNoSchedule(probe: Probe, hasSilentHosts: boolean): string {
  if (hasSilentHosts) return 'schedule  none on the hosts that answer';
  if (!supports(probe.cluster, 'schedule-snapshots')) return 'schedule  none';
  return `schedule  none; to set one up: ${commandFor(probe, { playbook: 'schedule-snapshots' })}`;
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
