// Ends a wait for a member early if the member cannot become healthy without a repair.

import type { Code } from '../core/codes.ts';
import { Failure } from '../core/failure.ts';
import type { Probe } from '../core/host.ts';
import { followRoutes } from '../etcd/client/paths/follow.ts';
import { attempt } from '../etcd/client/reads.ts';
import { readNextStart } from '../etcd/client/restart/next-start.ts';
import { valueIfRead } from '../etcd/model/answer.ts';
import type { ObservedMember } from '../etcd/model/cluster.ts';
import { examineNode } from '../facts/host/examine.ts';
import { REFUSES_POD } from '../host/scripts/kubelet-refusal.ts';
import type { StartWatch } from '../host/start-watch.ts';
import { platformOf } from '../platforms/registry.ts';
import { isRepairedSince } from './checks/obstacles.ts';
import { MANY_FAILURES } from './checks/threats.ts';

const EXAMINE_EVERY_MS = 10_000;
/** BCM starts a new member several times before it has written all its files. */
const WRITING_MS = 90_000;

interface Circumstances {
  /** The members of the cluster, if they are known. */
  readonly members?: readonly ObservedMember[];
  /** The result of the task if the wait ends now. */
  readonly result?: Failure['result'];
}

/**
 * Returns a check to call at each poll of a wait. It examines the host every ten seconds, and throws a Failure with this
 * code once a problem has lasted from one examination to the next, or for as long as the platform may need to repair it.
 */
export function watchProspects(
  probe: Probe,
  code: Code,
  starts?: StartWatch,
): (host: Probe, now?: Circumstances) => Promise<void> {
  const { clock } = probe;
  let examinedMs = clock.now();
  let hopelessMs: number | undefined;
  return async (host, { members = [], result } = {}) => {
    if (clock.now() - examinedMs < EXAMINE_EVERY_MS) return;
    examinedMs = clock.now();
    // A new member fails for as long as the voters that it asks are starting.
    const awaitsOthers = starts?.starting.some(name => name !== host.name);
    const problem = awaitsOthers ? undefined : await lastingProblem(host, members);
    hopelessMs = problem && (hopelessMs ?? examinedMs);
    if (problem && examinedMs - (hopelessMs ?? examinedMs) >= (problem.graceMs ?? EXAMINE_EVERY_MS))
      throw new Failure(code, `${host.name} cannot become healthy: ${problem.why}`, {
        hint: 'to see the cause and what to do: quorate status',
        ...(result && { result }),
      });
  };
}

interface Problem {
  readonly why: string;
  readonly graceMs?: number;
}

async function lastingProblem(host: Probe, members: readonly ObservedMember[]): Promise<Problem | undefined> {
  const report = (await examineNode(host, 'log', 'properties'))?.report;
  if (!report?.host) return undefined;
  const { host: settings, unit, lastFailure } = report;
  if (!unit.hasProcess) {
    // The other errors of a supervisor may pass, such as that of an image that is being pulled.
    if (unit.starterSays?.startsWith(REFUSES_POD)) return { why: unit.starterSays };
    const keepsFailing = report.recentFailures >= MANY_FAILURES && !isRepairedSince(report);
    const failure = keepsFailing && lastFailure !== undefined ? { why: lastFailure } : undefined;
    if (platformOf(host.cluster).traits.writes_settings) return failure && { ...failure, graceMs: WRITING_MS };
    return valueIfRead(await attempt(() => readNextStart(host, settings)))?.obstacles[0] ?? failure;
  }
  const urls = members.filter(({ health }) => health === 'healthy').flatMap(({ peerUrls }) => peerUrls);
  const paths = await followRoutes(
    host,
    urls.map(url => ({ user: 'peer', url, files: report.peerFiles })),
  );
  const [first] = paths;
  if (!first || !paths.every(({ end }) => ['name', 'connection', 'server-rejected'].includes(end))) return undefined;
  return { why: `it reaches none of the other members (${first.url}: ${first.message})` };
}
