// Finds out why a wait for a member makes no progress, and ends it early if the member cannot become healthy without a repair.

import type { Code } from '../core/codes.ts';
import { seeStatus } from '../core/commands/choice.ts';
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { orNothing } from '../core/limits/or-nothing.ts';
import { onNode } from '../core/manual-steps.ts';
import type { HostSettings } from '../core/platform/settings.ts';
import { readCluster } from '../etcd/client/read-cluster.ts';
import { attempt } from '../etcd/client/reads.ts';
import { readNextStart } from '../etcd/client/restart/next-start.ts';
import type { ObservedMember } from '../etcd/model/cluster.ts';
import { valueIfRead } from '../etcd/model/value-or-reason.ts';
import { examineNode } from '../facts/host/examine.ts';
import { REFUSES_POD } from '../host/scripts/kubelet-refusal.ts';
import { memberHosts } from '../host/start-watch.ts';
import type { Cause, FindCause } from '../host/wait.ts';
import { platformOf } from '../platforms/registry.ts';
import type { ExaminedNode } from './checks/check.ts';
import { hasFoundNoPeer } from './checks/member/joining.ts';
import { isFull, isRepairedSince, portTaken, storageFault } from './checks/obstacles.ts';
import { MANY_FAILURES } from './checks/threats.ts';
import { findFailedPath, type NeededPaths } from './paths/awaited-member.ts';

const EXAMINE_EVERY_MS = 10_000;
/** BCM starts a new member several times before it has written all its files. */
const WRITING_MS = 90_000;
/** The platform may open a port only when it sets the new member up. */
const OPENING_MS = 30_000;
/** The platform usually acts within this time, and it is slow to ask. */
const ACTING_MS = 40_000;

/** etcd panics like this if the leader knows of entries that the member has acknowledged, and no longer has. */
const LOST_LOG = /tocommit\(\d+\) is out of range/;

/** The member that holds a wait up. */
export interface Suspect {
  readonly host: Probe;
  /** True if the wait has its own limit for a failed unit, so that only a measured cause ends it sooner. */
  readonly toleratesFailures?: boolean;
  /** True if nothing has failed, and it is the platform's turn to start, stop or restart the member. */
  readonly awaitsPlatform?: boolean;
  /** The members of the cluster, if they are known. */
  readonly members?: readonly ObservedMember[];
  readonly needs?: NeededPaths;
  /** The result of the task if the wait ends now. */
  readonly result?: Failure['result'];
}

/**
 * Returns a check to call at each poll of a wait. It examines the host every ten seconds, and throws a Failure with this
 * code once a problem has lasted from one examination to the next, or for as long as the platform may need to repair it.
 * Until then, it returns the cause that it has measured.
 */
export function watchForObstacles(probe: Probe, code: Code = 'stalled'): FindCause<Suspect> {
  const { clock } = probe;
  let examinedMs = clock.now();
  /** When each grace period began, by its length. One kind of problem must not use up the time of another. */
  const graceBeganMs = new Map<number, number>();
  let cause: Cause | undefined;
  return async (suspect, starts, hasExpired) => {
    const { host, result } = suspect;
    // A limit can pass before the first examination, which comes late while the platform is to act.
    const isUnexamined = suspect.toleratesFailures || suspect.awaitsPlatform;
    if (hasExpired) return isUnexamined ? causeOn(host, await lastingProblem(suspect), true) : undefined;
    if (suspect.awaitsPlatform && starts.waitedMs < ACTING_MS) return undefined;
    if (clock.now() - examinedMs < EXAMINE_EVERY_MS) return cause;
    examinedMs = clock.now();
    if (suspect.awaitsPlatform) {
      cause = await orNothing(async () => await platformOf(host.cluster).whyOutOfContact?.(host));
      cause ??= causeOn(host, await lastingProblem(suspect));
      return cause;
    }
    // A new member fails for as long as the voters that it asks are starting.
    const awaitsOthers = starts.starting.some(name => name !== host.name);
    const problem = awaitsOthers ? undefined : await lastingProblem(suspect);
    const graceMs = problem ? (problem.graceMs ?? EXAMINE_EVERY_MS) : Infinity;
    const beganMs = graceBeganMs.get(graceMs) ?? examinedMs;
    if (graceMs === Infinity) graceBeganMs.clear();
    else graceBeganMs.set(graceMs, beganMs);
    if (problem && examinedMs - beganMs >= graceMs)
      throw new Failure(code, `${host.name} cannot become healthy: ${problem.why}`, {
        choices: [problem.repair ?? seeStatus('To see the cause and what to do')],
        ...(result && { result }),
      });
    cause = causeOn(host, problem) ?? (starts.starting.length > 0 ? await findFailedPeer(host) : undefined);
    return cause;
  };
}

/** A start does not end without a quorum, so the cause may be on another member's host. */
async function findFailedPeer(host: Probe): Promise<Cause | undefined> {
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

function causeOn({ name }: Probe, problem: Problem | undefined, isFinal = false): Cause | undefined {
  if (!problem || (problem.mayBeUsual && !isFinal)) return undefined;
  const text = problem.namesHost ? problem.why : `etcd on ${name} does not come up: ${problem.why}`;
  return { text, repair: problem.repair };
}

interface Problem extends Pick<Cause, 'repair'> {
  readonly why: string;
  /** How long the problem must last before it ends the wait. With `Infinity`, it is only named. */
  readonly graceMs?: number;
  /** True for a failure that the platform's first attempts have too. */
  readonly mayBeUsual?: boolean;
  /** True if `why` can stand alone. */
  readonly namesHost?: boolean;
}

async function lastingProblem(suspect: Suspect): Promise<Problem | undefined> {
  const { host } = suspect;
  const report = (await examineNode(host, 'log', 'properties'))?.report;
  if (!report?.host) return undefined;
  const node = { name: host.name, address: host.name, clockOffsetMs: 0, report };
  return report.unit.hasProcess
    ? await failedConnection(suspect, node)
    : await whyNotRunning(suspect, node, report.host);
}

/** Names the cause with the obstacles that `status` reports, or else with etcd's last words. */
async function whyNotRunning(
  suspect: Suspect,
  node: ExaminedNode,
  settings: HostSettings,
): Promise<Problem | undefined> {
  const { host, toleratesFailures } = suspect;
  const { report } = node;
  const { unit, lastFailure } = report;
  // The other errors of a supervisor may pass, such as that of an image that is being pulled.
  if (unit.starterSays?.startsWith(REFUSES_POD)) return { why: unit.starterSays };
  // A full disk may keep the platform from even trying, so that etcd logs no failure.
  if (isFull(report.disk)) return { why: 'no space left on device' };
  const cutOff = lastFailure !== undefined && hasFoundNoPeer(node) ? await failedConnection(suspect, node) : undefined;
  if (cutOff && cutOff.graceMs !== Infinity) return cutOff;

  const { writes_settings } = platformOf(host.cluster).traits;
  const { obstacles = [] } = valueIfRead(await attempt(() => readNextStart(host, settings))) ?? {};
  // A file that is missing may be one that the platform has yet to write.
  const obstacle = obstacles.find(({ path }) => !writes_settings || !path || path.startsWith(report.data.directory));
  const why = obstacle?.why ?? (portTaken(node)[0] ?? storageFault(node))?.text;
  const keepsFailing = lastFailure !== undefined && report.recentFailures >= MANY_FAILURES && !isRepairedSince(report);
  const repair = obstacle?.command ? { purpose: obstacle.fix, command: onNode(host, obstacle.command) } : undefined;
  if (!toleratesFailures && !writes_settings && obstacle) return { why: obstacle.why, repair };
  const text = why ?? (keepsFailing || unit.state === 'failed' ? lastFailure : undefined);
  if (text === undefined) return undefined;
  const replacement = {
    purpose: 'It has lost its data. To set it up anew',
    command: { playbook: 'replace-failed-member', inputs: { node: host.name } },
  };
  const problem = {
    why: text,
    repair: LOST_LOG.test(text) ? replacement : repair,
    namesHost: !obstacle && why !== undefined,
    mayBeUsual: why === undefined,
  };
  if (toleratesFailures || !keepsFailing) return { ...problem, graceMs: Infinity };
  return writes_settings ? { ...problem, graceMs: WRITING_MS } : { ...problem, mayBeUsual: false };
}

async function failedConnection({ host, members, needs }: Suspect, node: ExaminedNode): Promise<Problem | undefined> {
  // Unless the member joins others, the whole cluster may be starting, and reading it would only delay the wait.
  const joins = node.report.host?.nextStart?.values.get('initial-cluster-state')?.value === 'existing';
  if (!members && !joins) return undefined;
  const known = members ?? (await orNothing(() => readCluster(host, host.cluster.access)))?.cluster.members;
  const failed = known && (await findFailedPath(host, node, known, needs));
  return failed && { why: failed.why, graceMs: failed.isNeeded ? OPENING_MS : Infinity, namesHost: true };
}
