// The messages of `systemd_check`: its progress, its failure, and the equivalent manual step.

import type { Choice } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe, Progress, Service } from '../../core/host.ts';
import { type ManualStep, type ManualStepContext, onNode } from '../../core/manual-steps.ts';
import { lacksQuorum } from '../../etcd/client/watch-quorum.ts';
import type { StartWatch } from '../../host/start-watch.ts';
import { platformOf } from '../../platforms/registry.ts';
import { isEtcdUnit } from '../common/services.ts';
import type { Params, Result, Unit } from './schema.ts';

export function describeSteady({ unit, state }: Unit, stable_for: number, stableMs: number): Progress {
  const text = `${unit} is ${state}, steady for ${Math.round(stableMs / 1000)} of ${stable_for} s`;
  return { text, fraction: stableMs / (stable_for * 1000) };
}

/** Names the members that are starting, because a new member cannot join until the voters are back. */
export async function describeStarts(probe: Probe, { starting, progress }: StartWatch): Promise<Progress | undefined> {
  const isCutOff = starting.some(host => host !== probe.name) && (await lacksQuorum(probe, probe.cluster.access));
  return progress && isCutOff ? { ...progress, text: `no voter serves: ${progress.text}` } : progress;
}

export function describeUnit(probe: Probe, unit: Unit, given: Params, missing: string): Progress {
  if (given.state === 'active' && unit.state === 'failed') return { text: describeFailed(probe, given) };
  if (given.restart_within !== undefined && unit.main_pid === given.other_than_pid)
    return { text: `waiting for the restart of ${given.unit}`, limitMs: given.restart_within * 1000 };
  if (given.state !== 'active' || unit.state !== 'inactive') return { text: `the unit ${given.unit} ${missing}` };
  // The unit of a new member does not even exist until the platform has written it.
  const { provisioner, starter } = platformOf(probe.cluster);
  const event = provisioner && isEtcdUnit(given.unit) ? `${starter} starts etcd` : `${given.unit} is started`;
  return { text: `waiting until ${event}` };
}

function describeFailed({ cluster }: Probe, { unit, db_size }: Params): string {
  const { provisioner, starter } = platformOf(cluster);
  if (!provisioner || !isEtcdUnit(unit)) return `${unit} has failed; waiting in case it is started again`;
  // BCM starts a new member before it has issued its certificates (section 6.3 of the vendor's article).
  if (db_size !== undefined) return `${unit} is not up yet; ${starter} needs several attempts to start a new member`;
  return `${unit} has failed; waiting until ${starter} starts it again`;
}

interface Expiry {
  readonly code: 'task-failed' | 'timed-out';
  readonly missing: string | undefined;
  readonly repair: Choice | undefined;
  readonly result: Result;
}

export function stateNotReachedFailure(
  host: Probe,
  { commands }: Service,
  given: Params,
  { code, missing, repair, result }: Expiry,
): Failure {
  const waited = Math.round(result.waited);
  const why = missing ?? `was not ${given.state} for ${given.stable_for} s without interruption`;
  const wanted = given.enabled === undefined ? given.state : `${given.state} and ${given.enabled ? '' : 'not '}enabled`;
  const text = `${given.unit} on ${host.name} is not ${wanted}${waited > 0 ? ` after ${waited} s` : ''}: the unit ${why}`;
  const choices = [repair ?? { purpose: 'To see why', command: onNode(host, commands.log) }];
  return new Failure(code, text, { choices, result });
}

type Goal = Pick<Params, 'state' | 'stable_for' | 'other_than_pid' | 'restart_within'>;

export function waitByHand(
  { commands }: Service,
  { state, stable_for, other_than_pid, restart_within }: Goal,
  { host, unknown }: ManualStepContext,
): readonly ManualStep[] {
  const command = commands.status;
  if (state === 'inactive') return [{ host, command: `${command}; ! ${commands.isActive}`, until: 'it is stopped' }];
  const restarted = other_than_pid !== undefined || unknown.includes('other_than_pid');
  const orOld = restart_within === undefined ? '' : ` or still the same after ${restart_within} s`;
  const pid = restarted ? `, with another Main PID than before${orOld}` : '';
  const steady = stable_for > 0 ? `, and stays so for ${stable_for} s` : '';
  return [{ host, command, until: `it is active (running)${pid}${steady}; BCM may need minutes` }];
}
