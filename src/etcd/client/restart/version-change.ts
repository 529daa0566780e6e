// Starting a member with a different etcd version is an update, so it is checked like one, whichever task starts it.

import { Failure } from '../../../core/failure.ts';
import type { DataPaths, Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { HostSettings } from '../../../core/platform/settings.ts';
import { readerOn } from '../../../host/read-bytes.ts';
import { readCommand } from '../../../host/read-command.ts';
import { endedWithoutOutput } from '../../../host/script-output.ts';
import type { ObservedMember } from '../../model/cluster.ts';
import { openBolt } from '../../model/database/bolt.ts';
import { type StartObstacle, writtenSettings } from '../../model/restart/obstacles.ts';
import { isSameSeries, updateProblem } from '../../model/version.ts';
import { attemptToRead, databaseIn } from '../stored-database.ts';
import { dataPathsIn } from '../survey/member-data.ts';
import { dataProblemFor36 } from '../update-checks.ts';

/**
 * Returns the version that the next start would run, or undefined if no program is set up to report it. Throws a
 * Failure if the program gives no answer.
 */
export async function readInstalledVersion(probe: Probe, host: HostSettings): Promise<string | undefined> {
  const program = await orNothing(() => probe.platform.findEtcd(probe, host));
  if (program === undefined) return undefined;
  const out = await probe.read(readCommand([program, '--version'], { timeoutMs: LIMITS.read.ms }));
  if (endedWithoutOutput(out)) throw new Failure('unknown-state', `${program} does not report its version`);
  return /^etcd Version: (\S+)/m.exec(out.stdout)?.[1];
}

interface VersionChange {
  readonly installed: string;
  /** The version that the member is running. Undefined if it is stopped or does not answer. */
  readonly running: string | undefined;
  /** Reads the cluster's members. It is called only if the version would change. */
  readMembers(): Promise<readonly ObservedMember[]>;
}

export interface VersionStep {
  readonly from: string;
  readonly to: string;
  /** Set if the rules of `update-etcd` forbid the step. */
  readonly problem: string | undefined;
}

/**
 * Returns the change of version that the next start would make, if any. For a stopped member, only the minor version
 * recorded in its data is known.
 */
export async function readVersionStep(
  probe: Probe,
  host: HostSettings,
  { installed, running, readMembers }: VersionChange,
): Promise<VersionStep | undefined> {
  const paths = dataPathsIn(writtenSettings(host));
  const last = running ?? (await readStoredVersion(probe, databaseIn(paths.dataDir)));
  if (last === undefined || last === installed || (running === undefined && isSameSeries(last, installed)))
    return undefined;
  const members = await readMembers();
  const others = members.flatMap(({ status }) => status?.version ?? []);
  const from = running ?? others.find(version => isSameSeries(version, last)) ?? last;
  return { from, to: installed, problem: await versionProblem(probe, paths, { from, installed, members }) };
}

export function obstaclesOfVersion(step: VersionStep | undefined): readonly StartObstacle[] {
  if (step?.problem === undefined) return [];
  const { from, to, problem } = step;
  return [
    { kind: 'version', why: `etcd ${to} is installed there: ${problem}`, fix: `install etcd ${from} there again` },
  ];
}

/** Explains why a member may not go from one version to the installed one. */
export async function versionProblem(
  probe: Probe,
  paths: DataPaths,
  {
    from,
    installed,
    members,
  }: { readonly from: string; readonly installed: string; readonly members: readonly ObservedMember[] },
): Promise<string | undefined> {
  const others = members.flatMap(({ status }) => status?.version ?? []);
  const entersV3Only = isSameSeries(from, '3.5') && isSameSeries(installed, '3.6');
  return (
    updateProblem(from, installed, others) ?? (entersV3Only ? await dataProblemFor36(probe, paths, members) : undefined)
  );
}

/** Reads the minor cluster version, such as `3.5`, that is recorded in a member's database. */
async function readStoredVersion(probe: Probe, path: string): Promise<string | undefined> {
  const answer = await attemptToRead(path, async () => {
    const openBucket = await openBolt(readerOn(probe, path));
    return await (await openBucket('cluster')).entries();
  });
  if ('why' in answer && answer.isDamaged) return undefined;
  if ('why' in answer) throw new Failure('unknown-state', answer.why);
  const stored = answer.value.find(({ key }) => key.toString() === 'clusterVersion');
  // A new cluster has the version 3.0 until all of its members have reported theirs.
  return /^3\.[1-9]\d*/.exec(stored?.value.toString() ?? '')?.[0];
}
