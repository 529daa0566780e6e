import { Failure } from '../../core/failure.ts';
import type { Risk, ServiceRisk } from '../../core/guard.ts';
import type { Host } from '../../core/host.ts';
import { onNode, shellCommand } from '../../core/manual-steps.ts';
import { type Change, converge } from '../../core/module.ts';
import type { Static } from '../../core/schema.ts';
import { withoutUndefined } from '../../core/without-undefined.ts';
import { accessOf, givenAccess } from '../../etcd/client/access.ts';
import { isAssumedStopped } from '../../etcd/client/assumed.ts';
import { whileQuorumHolds } from '../../etcd/client/watch-quorum.ts';
import { serviceRisk } from '../common/service-risk.ts';
import { type Params, params, returns } from './systemd_service-schema.ts';
import {
  isEnabled,
  isMasked,
  isStarting,
  isStopped,
  mustSwitch,
  NO_UNIT,
  readUnit,
  runs,
  scopeOption,
  type Unit,
  withDependentEtcd,
} from './systemd_service-unit.ts';

/** Extra time for units that reach their state shortly after systemctl has finished waiting for its job. */
const SETTLE_MS = 10_000;

export const systemdService = converge<typeof params, typeof returns, Unit>({
  name: 'systemd_service',
  summary: 'Starts, stops, restarts, enables or disables a systemd unit.',
  description: [
    '`service` and `systemd` are other names of this module.',
    '',
    'Makes only the necessary changes, in this order: unmask, reload unit files, enable or disable, start or stop, mask. After a restart it checks',
    'that the unit was started anew. After a reload it can only check that the unit still runs. A oneshot unit that ends with success counts as',
    'started. To reload the unit files is not reported as a change, and with `name` alone the task only returns the status.',
    '',
    'Before a unit that runs etcd is stopped or restarted, the guards check the quorum; before it is started or restarted, that it would not found a new',
    'cluster. This applies to the unit `etcd` and to units whose program',
    'has that name. A stop or restart that systemd passes on to etcd, as with `Requires=`, counts as one of etcd.',
    'If a unit of etcd has failed, its count of failed starts is reset before a start.',
    'On the hosts of members, any other unit is started, stopped or restarted on one at a time, and that member is proven before the next.',
    'The task fails if the unit does not exist. BCM restarts the units that it manages: to remove etcd from a node permanently, use',
    '`cmsh_overlay`. To wait until a unit runs steadily, use `systemd_check`.',
  ].join('\n'),
  params,
  returns,
  examples: [
    {
      title: 'Stopped, and not started at boot',
      yaml: ['- systemd_service:', '    name: etcd', '    state: stopped', '    enabled: false'].join('\n'),
    },
    { title: 'Restarted', yaml: ['- systemd_service:', '    name: kubelet', '    state: restarted'].join('\n') },
  ],
  guarded: true,
  ofHost: true, // The other head node does not share this state.
  lint(given) {
    const hasUnitChange = (given.state ?? given.enabled ?? given.masked) !== undefined;
    if (hasUnitChange && given.name === undefined) {
      return [{ at: [], severity: 'error', message: 'the task does not say which unit', hint: 'set `name`' }];
    }
    if (given.name !== undefined || given.daemon_reload === true || given.daemon_reexec === true) return [];
    const hint = 'write `state: started`, or `enabled: true`';
    return [{ at: [], severity: 'error', message: 'the task does not say what to do with the unit', hint }];
  },
  async observe(probe, given, applied) {
    const found =
      given.name === undefined ? { ...NO_UNIT, host: probe.name } : await readUnit(probe, given.name, given);
    const isStartedAgain = given.state === 'started' && found.etcd && isAssumedStopped(probe, found.host);
    const unit = isStartedAgain ? { ...found, active: 'inactive' } : found;
    const changes = changesFrom(unit, given, applied);
    if (changes.length === 0) return { kind: 'same', state: unit, result: resultOf(unit, given) };
    const mayReachEtcd = !unit.etcd && !isStopped(unit) && (given.state === 'stopped' || given.state === 'restarted');
    return {
      kind: 'differs',
      state: mayReachEtcd ? await withDependentEtcd(probe, unit, given) : unit,
      changes,
      foreseen: { name: given.name ?? '' },
      current: resultOf(unit, given),
    };
  },
  risks(given, unit): readonly Risk[] {
    const effect = effectOf(given, unit);
    if (unit.etcd && isStopped(unit) && verbFor(unit, given) !== undefined)
      return [{ kind: 'start', hosts: [unit.host] }];
    if (effect === undefined || !(unit.etcd || unit.isNeededByEtcd))
      return verbFor(unit, given) === undefined ? [] : [{ kind: 'unit', hosts: [unit.host] }];
    const through = unit.etcd ? undefined : given.name;
    return [{ ...serviceRisk(effect, [unit.host], givenAccess(given)), ...withoutUndefined({ through }) }];
  },
  expectedRisks: ({ name, state, environment_module: module }) => {
    const isEtcd = typeof name === 'string' && /^etcd(\.service)?$/.test(name);
    if (!isEtcd || (state !== 'stopped' && state !== 'restarted')) return [];
    const effect = state === 'stopped' ? 'stop' : 'restart';
    return [serviceRisk(effect, [], typeof module === 'string' ? givenAccess({ environment_module: module }) : {})];
  },
  async apply(host, given, unit) {
    for (const words of commandsFor(unit, given)) {
      const done = systemctl(host, given, words);
      await (unit.etcd && words[0] === 'restart' ? whileQuorumHolds(host, accessOf(host, given), done) : done);
    }
    completed.add(unit);
    // As in Ansible, reloading systemd does not count as a change.
    const isChange = commandsFor(unit, given).some(([verb]) => !verb?.startsWith('daemon-'));
    return withoutUndefined({
      changed: isChange ? undefined : false,
      status: unit.status,
    });
  },
  byHand: (given, { host }, unit) =>
    commandsFor(unit, given).map(words => ({
      host,
      command: shellCommand(['systemctl', ...scopeOption(given), ...words]),
    })),
  // A reload cannot be detected afterwards, but can safely be repeated.
  remembersState: given => given.state === 'restarted',
  settleMs: () => SETTLE_MS,
});

/**
 * The unit states for which this process has run all commands successfully. States loaded from the journal are never
 * included.
 */
const completed = new WeakSet<Unit>();

/** The systemctl command that leads to the requested state. */
function verbFor(unit: Unit, { state, no_block }: Params): 'start' | 'stop' | 'restart' | 'reload' | undefined {
  switch (state) {
    case 'started':
      return runs(unit) || (no_block && isStarting(unit)) ? undefined : 'start';
    case 'stopped':
      return isStopped(unit) ? undefined : 'stop';
    case 'restarted':
      return 'restart';
    case 'reloaded':
      return runs(unit) ? 'reload' : 'start';
    default:
      return undefined;
  }
}

/** The arguments of all systemctl calls, in order. */
function commandsFor(unit: Unit, given: Params): readonly (readonly string[])[] {
  const { name = '', enabled, masked, no_block, force } = given;
  const verb = verbFor(unit, given);
  const remasked = masked !== undefined && masked !== isMasked(unit);
  const withFlag = (command: string, flag: string, isSet = false): readonly string[] =>
    isSet ? [command, flag, '--', name] : [command, '--', name];
  const commands: (readonly string[])[] = [];
  // A mask that lasts until the next boot can be removed only with --runtime.
  if (remasked && !masked) commands.push(withFlag('unmask', '--runtime', unit.file === 'masked-runtime'));
  if (given.daemon_reexec) commands.push(['daemon-reexec']);
  if (mustSwitch(unit, enabled)) commands.push(withFlag(enabled ? 'enable' : 'disable', '--force', force));
  // systemd refuses to start a unit that has failed too often, also once the cause is gone.
  if (unit.etcd && unit.active === 'failed' && verb !== undefined) commands.push(['reset-failed', '--', name]);
  if (verb !== undefined) commands.push(withFlag(verb, '--no-block', no_block));
  if (remasked && masked) commands.push(['mask', '--', name]);
  // systemd does not notice every change of its files.
  const reloads = given.daemon_reload && (unit.outdated || commands.length > 0);
  return reloads ? [['daemon-reload'], ...commands] : commands;
}

/** The effect on a running etcd. A reload counts as a restart, because the unit may implement it as one. */
function effectOf(given: Params, unit: Unit): ServiceRisk['effect'] | undefined {
  if (isStopped(unit)) return undefined;
  const verb = verbFor(unit, given);
  if (verb === 'stop') return 'stop';
  return verb === 'restart' || verb === 'reload' ? 'restart' : undefined;
}

function changesFrom(unit: Unit, given: Params, applied: Unit | undefined): readonly Change[] {
  const { name = 'systemd', enabled, masked, state } = given;
  const changes: Change[] = [];
  // If the task names no unit, there is no way to check that systemd was reloaded or restarted.
  const isFirst = applied === undefined;
  if (given.daemon_reexec && isFirst) changes.push({ what: 'systemd', after: 'restarted' });
  if (given.name === undefined) {
    return given.daemon_reload && isFirst ? [...changes, { what: 'unit files', after: 'reloaded' }] : changes;
  }
  if (masked !== undefined && masked !== isMasked(unit))
    changes.push({
      what: `${name}: mask`,
      before: isMasked(unit) ? 'masked' : 'none',
      after: masked ? 'masked' : 'none',
    });
  if (given.daemon_reload && unit.outdated) changes.push({ what: `${name}: unit files`, after: 'reloaded' });
  if (mustSwitch(unit, enabled)) {
    changes.push({ what: `${name}: start at boot`, before: unit.file, after: enabled ? 'enabled' : 'disabled' });
  }
  const done = applied !== undefined && hasTakenEffect(unit, applied, given);
  if (!done && verbFor(unit, given) !== undefined && state !== undefined) {
    changes.push({ what: name, before: unit.active, after: state });
  }
  return changes;
}

/** True if the command that was run in the state `applied` is done, even if the unit's state alone does not show it. */
function hasTakenEffect(unit: Unit, applied: Unit, { state, no_block }: Params): boolean {
  if (no_block) return true;
  // A oneshot unit becomes inactive again after it has done its work.
  const hasEnded = unit.status.Type === 'oneshot' && unit.active === 'inactive' && unit.status.Result === 'success';
  const isPassedOver = !unit.etcd && unit.active === 'inactive' && unit.status.ConditionResult === 'no';
  if ((hasEnded || isPassedOver) && completed.has(applied)) return true;
  if (state === 'restarted') return runs(unit) && unit.invocation !== applied.invocation;
  return state === 'reloaded' && unit.active === 'active';
}

async function systemctl(host: Host, given: Params, words: readonly string[]): Promise<void> {
  const out = await host.run(['systemctl', ...scopeOption(given), ...words]);
  if (out.code === 0) return;
  const why = out.stderr.trim().split('\n')[0] || `status ${out.code}`;
  throw new Failure('command-failed', `systemctl ${words[0]} on ${host.name}: ${why}`, {
    choices:
      given.name === undefined
        ? []
        : [
            {
              purpose: 'To see why',
              command: onNode(host, shellCommand(['journalctl', '-u', given.name, '-n', '50'])),
            },
          ],
    result: { rc: out.code },
  });
}

function resultOf(unit: Unit, { name = '' }: Params): Static<typeof returns> {
  const { sub: sub_state, pid: main_pid, status } = unit;
  const state = isStopped(unit) ? 'stopped' : 'started';
  return { name, state, sub_state, enabled: isEnabled(unit), main_pid, status };
}
