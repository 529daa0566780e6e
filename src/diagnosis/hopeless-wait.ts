// Finds out why a wait for a member makes no progress, and ends it early if the member cannot become healthy without a repair.

import type { Code } from '../core/codes.ts';
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import type { HostSettings } from '../core/platform/settings.ts';
import { closedPeerUrls, followRoutes } from '../etcd/client/paths/follow.ts';
import { readCluster } from '../etcd/client/read-cluster.ts';
import { attempt } from '../etcd/client/reads.ts';
import { readNextStart } from '../etcd/client/restart/next-start.ts';
import { valueIfRead } from '../etcd/model/answer.ts';
import type { ObservedMember } from '../etcd/model/cluster.ts';
import { examineNode } from '../facts/host/examine.ts';
import type { NodeReport } from '../facts/host/node-report.ts';
import { REFUSES_POD } from '../host/scripts/kubelet-refusal.ts';
import { memberHosts } from '../host/start-watch.ts';
import type { FindCause } from '../host/wait.ts';
import { platformOf } from '../platforms/registry.ts';
import { isFull, isRepairedSince, portTaken, storageFault } from './checks/obstacles.ts';
import { MANY_FAILURES } from './checks/threats.ts';

const EXAMINE_EVERY_MS = 10_000;
/** BCM starts a new member several times before it has written all its files. */
const WRITING_MS = 90_000;
/** The platform may open a port only when it sets the new member up. */
const OPENING_MS = 30_000;
/** The platform usually acts within this time, and it is slow to ask. */
const ACTING_MS = 40_000;

/** The member that holds a wait up. */
export interface Suspect {
  readonly host: Probe;
  /** True if the wait has its own limit for a failed unit, so that only a measured cause ends it sooner. */
  readonly toleratesFailures?: boolean;
  /** True if nothing has failed, and it is the platform's turn to start, stop or restart the member. */
  readonly awaitsPlatform?: boolean;
  /** The members of the cluster, if they are known. */
  readonly members?: readonly ObservedMember[];
  /** The result of the task if the wait ends now. */
  readonly result?: Failure['result'];
}

/**
 * Returns a check to call at each poll of a wait. It examines the host every ten seconds, and throws a Failure with this
 * code once a problem has lasted from one examination to the next, or for as long as the platform may need to repair it.
 * Until then, it returns the cause that it has measured.
 */
export function watchProspects(probe: Probe, code: Code = 'stalled'): FindCause<Suspect> {
  const { clock } = probe;
  let examinedMs = clock.now();
  let hopelessMs: number | undefined;
  let cause: string | undefined;
  return async (suspect, starts) => {
    const { host, result } = suspect;
    if (suspect.awaitsPlatform && starts.waitedMs < ACTING_MS) return undefined;
    if (clock.now() - examinedMs < EXAMINE_EVERY_MS) return cause;
    examinedMs = clock.now();
    if (suspect.awaitsPlatform) {
      cause = await orNothing(async () => await platformOf(host.cluster).whyOutOfContact?.(host));
      return cause;
    }
    // A new member fails for as long as the voters that it asks are starting.
    const awaitsOthers = starts.starting.some(name => name !== host.name);
    const problem = awaitsOthers ? undefined : await lastingProblem(suspect);
    hopelessMs = problem && problem.graceMs !== Infinity ? (hopelessMs ?? examinedMs) : undefined;
    if (problem && examinedMs - (hopelessMs ?? examinedMs) >= (problem.graceMs ?? EXAMINE_EVERY_MS))
      throw new Failure(code, `${host.name} cannot become healthy: ${problem.why}`, {
        hint: 'to see the cause and what to do: quorate status',
        ...(result && { result }),
      });
    cause = causeOn(host, problem) ?? (starts.starting.length > 0 ? await findFailedPeer(host) : undefined);
    return cause;
  };
}

/** A start does not end without a quorum, so the cause may be on another member's host. */
async function findFailedPeer(host: Probe): Promise<string | undefined> {
  for (const name of memberHosts(host)) {
    const cause = await orNothing(async () => {
      const peer = host.peer(name);
      if (name === host.name || (await host.platform.etcd.readState(peer)) !== 'failed') return undefined;
      return causeOn(peer, await lastingProblem({ host: peer, toleratesFailures: true }));
    });
    if (cause !== undefined) return cause;
  }
  return undefined;
}

const causeOn = ({ name }: Probe, problem: Problem | undefined): string | undefined =>
  problem && !problem.mayBeUsual ? `etcd on ${name} does not come up: ${problem.why}` : undefined;

interface Problem {
  readonly why: string;
  /** How long the problem must last before it ends the wait. With `Infinity`, it is only named. */
  readonly graceMs?: number;
  /** True for a failure that the platform's first attempts have too. */
  readonly mayBeUsual?: boolean;
}

async function lastingProblem(suspect: Suspect): Promise<Problem | undefined> {
  const { host, members = [] } = suspect;
  const report = (await examineNode(host, 'log', 'properties'))?.report;
  if (!report?.host) return undefined;
  if (!report.unit.hasProcess) return await whyNotRunning(suspect, report, report.host);
  const urls = members.filter(({ health }) => health === 'healthy').flatMap(({ peerUrls }) => peerUrls);
  const paths = await followRoutes(
    host,
    urls.map(url => ({ user: 'peer', url, files: report.peerFiles })),
  );
  const [first] = paths;
  if (!first || !paths.every(({ end }) => ['name', 'connection', 'server-rejected'].includes(end))) return undefined;
  return { why: `it reaches none of the other members (${first.url}: ${first.message})` };
}

/** Names the cause with the obstacles that `status` reports, or else with etcd's last words. */
async function whyNotRunning(
  { host, toleratesFailures }: Suspect,
  report: NodeReport,
  settings: HostSettings,
): Promise<Problem | undefined> {
  const { unit, lastFailure } = report;
  // The other errors of a supervisor may pass, such as that of an image that is being pulled.
  if (unit.starterSays?.startsWith(REFUSES_POD)) return { why: unit.starterSays };
  const measured = lastFailure === undefined ? undefined : await measuredObstacle(host, report);
  if (measured) return measured;

  const { writes_settings } = platformOf(host.cluster).traits;
  const { obstacles = [] } = valueIfRead(await attempt(() => readNextStart(host, settings))) ?? {};
  // A file that is missing may be one that the platform has yet to write.
  const obstacle = obstacles.find(({ path }) => !writes_settings || !path || path.startsWith(report.data.directory));
  const node = { name: host.name, address: host.name, clockOffsetMs: 0, report };
  const why = obstacle?.why ?? (portTaken(node)[0] ?? storageFault(node))?.text;
  const keepsFailing = lastFailure !== undefined && report.recentFailures >= MANY_FAILURES && !isRepairedSince(report);
  if (!toleratesFailures && !writes_settings && obstacle) return obstacle;
  if (toleratesFailures || !keepsFailing) return why === undefined ? undefined : { why, graceMs: Infinity };
  const failure = { why: why ?? lastFailure };
  return writes_settings ? { ...failure, graceMs: WRITING_MS, mayBeUsual: why === undefined } : failure;
}

/** Finds what makes every start fail, however often the platform tries. */
async function measuredObstacle(host: Probe, { disk, data, host: settings }: NodeReport): Promise<Problem | undefined> {
  if (isFull(disk)) return { why: 'no space left on device' };
  if (data.owner) return undefined;
  // A member without data exits if none of these peers answers.
  const urls = settings?.nextStart?.values.get('initial-cluster')?.value.match(/(?<==)[^,]+/g) ?? [];
  const closed = await closedPeerUrls(host, urls);
  if (closed.length === 0 || closed.length < urls.length) return undefined;
  // The port of a voter that is being restarted is closed too.
  const seen = await orNothing(() => readCluster(host, host.cluster.access));
  const serving = seen?.cluster.members.filter(({ health }) => health === 'healthy') ?? [];
  const blocked = await closedPeerUrls(
    host,
    serving.flatMap(({ peerUrls }) => peerUrls),
  );
  if (blocked.length === 0) return undefined;
  return { why: `it cannot connect to the peer port at ${blocked.join(', ')}`, graceMs: OPENING_MS };
}
