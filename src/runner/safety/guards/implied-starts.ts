// A static pod is started by putting its manifest in place, or by starting the kubelet. Only its host shows whether a
// task does that.

import { isShippedStep } from '../../../core/event.ts';
import type { Risk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { isStopped } from '../../../core/platform/service.ts';
import { ETCD_MANIFEST } from '../../../host/scripts/static-pod.ts';
import { systemdUnit } from '../../../host/systemd-unit.ts';
import { probeOf, withoutTaskOptions } from '../../interpreter/hosts/host.ts';
import { clusterOn } from '../membership.ts';
import type { GuardedAttempt } from '../safety-state.ts';

/** Returns the risks of a change, with a start in the place of those that turn out to be one. */
export async function withImpliedStarts(declared: readonly Risk[], attempt: GuardedAttempt): Promise<readonly Risk[]> {
  const { safety, where, connectionOptions } = attempt;
  const { supervisor } = attempt.probe.platform.etcd;
  // Shipped steps declare their starts.
  if (supervisor === undefined || isShippedStep(where) || !clusterOn(where.on, safety)) return declared;
  const probe = probeOf(where.on, withoutTaskOptions(connectionOptions));
  const start: Risk = { kind: 'start', hosts: [where.on] };
  const risks: Risk[] = [];
  for (const risk of declared) {
    const isStart = writesManifest(risk, where.on) && (await lacksManifest(probe, [...probe.assumed, ...risks]));
    risks.push(isStart ? start : risk);
  }
  const wakesPod = startsUnit(supervisor, attempt) && (await orNothing(() => waitsFor(supervisor, probe)));
  return wakesPod ? [start, ...risks] : risks;
}

function writesManifest(risk: Risk, host: string): boolean {
  if (risk.kind === 'file') return risk.paths.includes(ETCD_MANIFEST);
  return risk.kind === 'service' && risk.path === ETCD_MANIFEST && risk.hosts.join() === host;
}

async function lacksManifest(probe: Probe, earlier: readonly Risk[]): Promise<boolean> {
  const last = earlier.findLast(
    risk => (risk.kind === 'service' || risk.kind === 'start') && risk.hosts.includes(probe.name),
  );
  if (last) return last.kind === 'service' && last.effect !== 'restart' && last.path !== ETCD_MANIFEST;
  return (await orNothing(() => probe.platform.etcd.readProcess(probe)))?.isEnabled === false;
}

function startsUnit(unit: string, { task: { module }, params }: GuardedAttempt): boolean {
  const calls = (module.kind === 'act' && module.commands?.(params)) || [[params.name, params.state].map(String)];
  const isUnit = (word: string): boolean => word === unit || word === `${unit}.service`;
  return calls.some(
    words =>
      words.some(isUnit) && words.some(word => /^(re)?start(ed)?$|^--now$/.test(word)) && !words.includes('disable'),
  );
}

/** True if etcd does not run only because its supervisor is stopped. */
async function waitsFor(supervisor: string, probe: Probe): Promise<boolean> {
  if (!isStopped(await systemdUnit(supervisor).readState(probe))) return false;
  const { isEnabled, pid } = await probe.platform.etcd.readProcess(probe);
  return isEnabled && pid === 0;
}
