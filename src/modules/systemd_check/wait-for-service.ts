// Waits until a service has a state and keeps it, for `systemd_check` and `wait_for_etcd`.

import { Failure } from '../../core/failure.ts';
import type { Probe, Progress, Service } from '../../core/host.ts';
import type { ManualStep, ManualStepContext } from '../../core/manual-steps.ts';
import { isStopped } from '../../core/platform/service.ts';
import { type Static, Type } from '../../core/schema.ts';
import { awaitMember } from '../../diagnosis/hopeless-wait.ts';
import { readSettings } from '../../etcd/client/read-settings.ts';
import { Arrival } from '../../etcd/client/snapshot/arrival.ts';
import { lacksQuorum } from '../../etcd/client/watch-quorum.ts';
import type { StartWatch } from '../../host/start-watch.ts';
import { platformOf } from '../../platforms/registry.ts';
import { isEtcdUnit } from '../common/services.ts';

const seconds = (fallback: number, description: string) => Type.Number({ minimum: 0, default: fallback, description });

export const serviceParams = Type.Object(
  {
    unit: Type.String({
      pattern: '^[A-Za-z0-9@:._\\\\-]+$',
      description: 'The unit; without a suffix, `.service` is assumed.',
    }),
    state: Type.Enum(['active', 'inactive'], {
      default: 'active',
      description: '`inactive` means that the unit does not run: it is stopped, has failed, or does not exist.',
    }),
    enabled: Type.Optional(Type.Boolean({ description: 'Whether the unit must start at boot.' })),
    stable_for: seconds(0, 'Seconds that the unit must keep the state, with the same main process.'),
    count_proven: Type.Boolean({
      default: false,
      description: 'Whether `stable_for` includes the time for which the unit has already been active.',
    }),
    timeout: seconds(300, 'Seconds to wait for the state, not including `stable_for`; 0 checks once.'),
    tolerate_for: seconds(
      90,
      'Seconds to keep waiting for a failed unit, because BCM starts it again. For etcd, the default does not run out while a member is starting.',
    ),
    accept_failed: Type.Optional(
      Type.Boolean({
        description:
          'Whether a unit that is still failed after `tolerate_for` is returned, so that a later task can start it.',
      }),
    ),
    data_dir: Type.Optional(
      Type.String({
        pattern: '^/',
        description:
          "For etcd: its data directory. While the leader's database arrives there, that is shown, and `timeout` begins anew.",
      }),
    ),
    db_size: Type.Optional(
      Type.Integer({ minimum: 0, description: 'The bytes expected in `data_dir`, for the time left.' }),
    ),
    other_than_pid: Type.Optional(
      Type.Integer({
        minimum: 0,
        description: 'The ID of the old main process; waits until the unit has another one, so until it was restarted.',
      }),
    ),
    restart_within: Type.Optional(
      Type.Number({
        minimum: 0,
        description:
          'For etcd, with `other_than_pid`: the seconds after which the old process is accepted, if a restart would give it no other settings.',
      }),
    ),
  },
  { additionalProperties: false },
);

export const serviceResult = Type.Object({
  unit: Type.String(),
  exists: Type.Boolean(),
  state: Type.String({ description: "systemd's ActiveState: active, inactive, failed, activating …" }),
  sub_state: Type.String({ description: "systemd's SubState: running, dead, auto-restart …" }),
  enabled: Type.Boolean(),
  main_pid: Type.Integer({ description: '0 if the unit has no main process.' }),
  restarts: Type.Integer({ description: 'How often systemd has restarted the unit automatically.' }),
  waited: Type.Number({ description: 'The duration in seconds.' }),
});

type Params = Static<typeof serviceParams>;
type Unit = Omit<Static<typeof serviceResult>, 'waited'>;

const POLL_MS = 250;

export async function waitForService(
  probe: Probe,
  service: Service,
  given: Params,
): Promise<Static<typeof serviceResult>> {
  const startedMs = probe.clock.now();
  let since = startedMs;
  let before: Unit | undefined;
  let oldPid = given.other_than_pid;
  const arrival = new Arrival();
  const awaitsEtcd = isEtcdUnit(given.unit) && given.state === 'active';
  const hosts = awaitsEtcd ? undefined : [];
  const options = { everyMs: POLL_MS, limitMs: given.timeout * 1000, code: 'timed-out', hosts } as const;
  return await awaitMember(probe, options, async starts => {
    const unit = await look(probe, service, given.unit);
    const nowMs = probe.clock.now();
    const counts = before === undefined && given.count_proven && given.stable_for > 0;
    if (before === undefined || !sameRun(before, unit)) since = nowMs - (counts ? await service.readAgeMs(probe) : 0);
    before = unit;
    const waitedMs = nowMs - startedMs;
    const result = { ...unit, waited: waitedMs / 1000 };
    const isRestartOverdue = unit.main_pid === oldPid && waitedMs >= (given.restart_within ?? Infinity) * 1000;
    if (isRestartOverdue && (await runsAsConfigured(probe, given.unit))) oldPid = undefined;
    const missing = whyNotReady(unit, given, oldPid);
    const stableMs = missing === undefined ? nowMs - since : 0;
    if (missing === undefined && stableMs >= given.stable_for * 1000) return { result };
    const { data_dir, db_size = 0 } = given;
    const arriving = data_dir && unit.state === 'activating' && (await arrival.follow(probe, data_dir, db_size));
    const lost =
      mayRecover(unit, given) && (await starts.hasPassed(given.tolerate_for * 1000, { parameter: 'tolerate_for' }));
    if (lost && given.accept_failed) return { result };
    // If the state was reached in time, allow `stable_for` on top.
    const limitMs = (given.timeout + (missing === undefined ? given.stable_for : 0)) * 1000;
    const sinceMs = Math.max(startedMs, arrival.movedMs);
    if (lost || (await starts.hasPassed(limitMs, { sinceMs, parameter: 'timeout' })))
      throw failure(probe.name, service, unit, given, missing && starts.explain(missing), waitedMs, lost);
    const isStuck = awaitsEtcd && ['activating', 'failed'].includes(unit.state) && !arriving;
    const heldUp = missing !== undefined && (arriving || (await describeStarts(probe, starts)));
    return {
      progress: heldUp || progressOf(probe, unit, given, missing, stableMs),
      suspect: isStuck ? { host: probe, result, toleratesFailures: unit.state === 'failed' } : undefined,
      againInMs: missing === undefined ? Math.min(POLL_MS, given.stable_for * 1000 - stableMs) : undefined,
    };
  });
}

/** Names the members that are starting, because a new member cannot join until the voters are back. */
async function describeStarts(probe: Probe, { starting, progress }: StartWatch): Promise<Progress | undefined> {
  const isCutOff = starting.some(host => host !== probe.name) && (await lacksQuorum(probe, probe.cluster.access));
  return progress && isCutOff ? { ...progress, text: `no voter serves: ${progress.text}` } : progress;
}

export function waitByHand(
  { commands }: Service,
  {
    state,
    stable_for,
    other_than_pid,
    restart_within,
  }: Pick<Params, 'state' | 'stable_for' | 'other_than_pid' | 'restart_within'>,
  { host, unknown }: ManualStepContext,
): readonly ManualStep[] {
  const command = commands.status;
  if (state === 'inactive') {
    const stopped = `! ${commands.isActive}`;
    return [{ host, command: `${command}; ${stopped}`, until: 'it is stopped' }];
  }
  const restarted = other_than_pid !== undefined || unknown.includes('other_than_pid');
  const orOld = restart_within === undefined ? '' : ` or still the same after ${restart_within} s`;
  const pid = restarted ? `, with another Main PID than before${orOld}` : '';
  const steady = stable_for > 0 ? `, and stays so for ${stable_for} s` : '';
  return [{ host, command, until: `it is active (running)${pid}${steady}; BCM may need minutes` }];
}

async function look(probe: Probe, service: Service, unit: string): Promise<Unit> {
  const { exists, state, detail, isEnabled, pid, restarts } = await service.readProcess(probe);
  return { unit, exists, state, sub_state: detail, enabled: isEnabled, main_pid: pid, restarts };
}

/** Whether a failed unit may still come up. BCM keeps restarting a failed etcd until its certificates exist. */
function mayRecover(unit: Unit, given: Params): boolean {
  return given.state === 'active' && unit.state === 'failed';
}

/** True if etcd has the settings of its next start. The options `--initial-cluster*` count only for a member without data. */
async function runsAsConfigured(probe: Probe, unit: string): Promise<boolean> {
  const { running, afterReload } = await readSettings(probe, unit);
  if (!running || !afterReload) return false;
  return [...running.values.keys(), ...afterReload.values.keys()].every(
    name =>
      name.startsWith('initial-cluster') || running.values.get(name)?.value === afterReload.values.get(name)?.value,
  );
}

function sameRun(a: Unit, b: Unit): boolean {
  return a.state === b.state && a.main_pid === b.main_pid && a.restarts === b.restarts;
}

/** Says what keeps the unit from the requested state, if anything, in words that follow "the unit". */
function whyNotReady(unit: Unit, given: Params, oldPid: number | undefined): string | undefined {
  const stopped = isStopped(unit.state);
  const shown = `is ${unit.state}${unit.sub_state === '' ? '' : ` (${unit.sub_state})`}`;
  if (given.state === 'inactive' ? !stopped : unit.state !== 'active') return unit.exists ? shown : 'does not exist';
  if (oldPid === unit.main_pid) {
    return `has not been restarted yet (process ${unit.main_pid})`;
  }
  if (given.enabled !== undefined && given.enabled !== unit.enabled) {
    return unit.enabled ? 'is enabled' : 'is not enabled';
  }
  return undefined;
}

function failure(
  host: string,
  { commands }: Service,
  unit: Unit,
  given: Params,
  missing: string | undefined,
  waitedMs: number,
  lost: boolean,
): Failure {
  const waited = Math.round(waitedMs / 1000);
  const why = missing ?? `was not ${given.state} for ${given.stable_for} s without interruption`;
  const wanted = given.enabled === undefined ? given.state : `${given.state} and ${given.enabled ? '' : 'not '}enabled`;
  const text = `${given.unit} on ${host} is not ${wanted}${waited > 0 ? ` after ${waited} s` : ''}: the unit ${why}`;
  return new Failure(given.timeout === 0 || lost ? 'task-failed' : 'timed-out', text, {
    hint: `on ${host}: ${commands.status}; ${commands.log}`,
    result: { ...unit, waited: waitedMs / 1000 },
  });
}

function progressOf(probe: Probe, unit: Unit, given: Params, missing: string | undefined, stableMs: number): Progress {
  if (missing === undefined) {
    const text = `${given.unit} is ${unit.state}, steady for ${Math.round(stableMs / 1000)} of ${given.stable_for} s`;
    return { text, fraction: Math.min(stableMs / (given.stable_for * 1000), 1) };
  }
  if (mayRecover(unit, given))
    return { text: describeFailed(probe, given), limitMs: Math.min(given.timeout, given.tolerate_for) * 1000 };
  if (given.restart_within !== undefined && unit.main_pid === given.other_than_pid)
    return { text: `waiting up to ${given.restart_within} s for the restart of ${given.unit}` };
  const limitMs = given.timeout * 1000;
  if (given.state !== 'active' || unit.state !== 'inactive')
    return { text: `the unit ${given.unit} ${missing}`, limitMs };
  // The unit of a new member does not even exist until the platform has written it.
  const { provisioner, starter } = platformOf(probe.cluster);
  const event = provisioner && isEtcdUnit(given.unit) ? `${starter} starts etcd` : `${given.unit} is started`;
  return { text: `waiting until ${event}`, limitMs };
}

function describeFailed({ cluster }: Probe, { unit, db_size }: Params): string {
  const { provisioner, starter } = platformOf(cluster);
  if (!provisioner || !isEtcdUnit(unit)) return `${unit} has failed; waiting in case it is started again`;
  // BCM starts a new member before it has issued its certificates (section 6.3 of the vendor's article).
  if (db_size !== undefined) return `${unit} is not up yet; ${starter} needs several attempts to start a new member`;
  return `${unit} has failed; waiting until ${starter} starts it again`;
}
