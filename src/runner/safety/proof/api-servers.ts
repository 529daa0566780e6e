// A run that changes the members must leave every API server of Kubernetes ready that was ready before.

import { seeStatus } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Risk } from '../../../core/guard.ts';
import { LIMITS } from '../../../core/limits/site-limits.ts';
import type { ApiServerReading } from '../../../core/survey/checks.ts';
import { wait } from '../../../host/wait.ts';
import { isOutOfService } from '../life-cycle/member.ts';
import { probeForRun, targetCluster } from '../membership.ts';
import type { SafetyState } from '../safety-state.ts';

/** A shorter wait is usual after a restart, and not worth a warning. */
const QUIET_MS = 20_000;
const POLL_MS = 2000;

const STATES: Readonly<Record<ApiServerReading['state'], string>> = {
  ready: 'is ready',
  'not-ready': 'is not ready',
  missing: 'is gone',
  unreachable: 'is on a host that does not answer',
  unknown: 'cannot be asked whether it is ready',
};

export const changesMembers = (risk: Risk): boolean =>
  risk.kind === 'membership' || (risk.kind === 'service' && risk.reinstalls === true);

/** Writes to the journal which API servers are ready, unless the run has done so. `from` is the host of the change. */
export async function recordApiServers(from: string, safety: SafetyState): Promise<void> {
  const { apiServers } = safety.deps.guard;
  if (!apiServers || safety.history.apiServers) return;
  const probe = probeForRun(from, safety);
  const readings = await apiServers.read(probe, await apiServers.findHosts(probe));
  const unasked = readings.filter(({ state }) => state === 'unknown');
  for (const reading of unasked)
    safety.emit({
      type: 'warning',
      message: `${describe(reading)}, so the run only checks at its end that it still runs`,
    });
  safety.emit({
    type: 'api-servers',
    ready: readings.filter(({ state }) => state === 'ready').map(({ host }) => host),
    ...(unasked.length > 0 && { unasked: unasked.map(({ host }) => host) }),
  });
}

/** Throws Failure `api-server-lost` unless the recorded API servers are ready again in time. */
export async function compareApiServers(safety: SafetyState): Promise<void> {
  const { history, deps } = safety;
  const { apiServers } = deps.guard;
  if (!apiServers) return;
  const members = history.at(targetCluster(safety).access)?.members ?? [];
  const { ready = [], unasked = [] } = history.apiServers ?? {};
  const recorded = [...ready, ...unasked];
  const formerHead = recorded.find(host => hasFailedOver(host, safety));
  if (formerHead !== undefined) {
    const message = `${formerHead} is no longer the active head node, so its API server was not checked again`;
    safety.emit({ type: 'warning', message });
  }
  const due = recorded.filter(host => {
    if (host === formerHead) return false;
    const hasLostMember = members.filter(row => row.host === host).every(isOutOfService);
    return !apiServers.isStoppedOnPurpose(probeForRun(host, safety), history.changes, hasLostMember);
  });
  const [first] = due;
  if (first === undefined) return;
  const probe = probeForRun(first, safety);
  const isLost = ({ host, state }: ApiServerReading): boolean =>
    state !== 'ready' && !(state === 'unknown' && unasked.includes(host));
  let isAnnounced = false;
  const { reading: lost } = await wait(probe, {
    everyMs: POLL_MS,
    limit: LIMITS.apiServer,
    hosts: [],
    read: async () => (await apiServers.read(probe, due)).filter(isLost),
    whyWait(found, { waitedMs }) {
      if (found.length === 0) return undefined;
      if (waitedMs >= QUIET_MS && !isAnnounced) {
        const message = `${describeAll(found)}; the run waits up to ${LIMITS.apiServer.ms / 1000} s for that to change`;
        safety.emit({ type: 'warning', message });
        isAnnounced = true;
      }
      return {};
    },
  });
  if (lost.length === 0) return;
  const gone = lost.find(({ state }) => state === 'missing');
  throw new Failure(
    'api-server-lost',
    `all tasks are done, but ${describeAll(lost)}, unlike before the run`,
    gone
      ? apiServers.howToRebuild(probe.cluster, gone.host)
      : { choices: [seeStatus('To see the cause and the next command')] },
  );
}

/** True for the head node on which the run began, if it was resumed on the other one. The run has not caused that loss. */
function hasFailedOver(host: string, { history, deps }: SafetyState): boolean {
  return deps.recordedRun?.otherHeads?.includes(host) === true && history.changes.some(({ on }) => on === host);
}

const describe = ({ host, state }: ApiServerReading): string =>
  `the API server of Kubernetes on ${host} ${STATES[state]}`;

const describeAll = (readings: readonly ApiServerReading[]): string => readings.map(describe).join(', and ');
