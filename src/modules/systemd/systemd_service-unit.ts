// Reads the state of a unit for `systemd_service`.
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import { hasNewDropIns } from './new-drop-ins.ts';
import type { Params } from './systemd_service-schema.ts';

export interface Unit {
  readonly host: string;
  readonly active: string;
  readonly sub: string;
  /** systemd's UnitFileState: enabled, disabled, static, masked … */
  readonly file: string;
  readonly pid: number;
  /**
   * An ID that changes with each start. systemd provides one since version 232. Older versions use the process ID and
   * the start time.
   */
  readonly invocation: string;
  readonly outdated: boolean;
  /** True if the unit runs etcd. */
  readonly etcd: boolean;
  /** True if systemd passes a stop or a restart of the unit on to a running etcd. It is read only before one of those. */
  readonly isNeededByEtcd?: true;
  readonly status: Readonly<Record<string, string>>;
}

/** The placeholder state for a task that names no unit. */
export const NO_UNIT: Omit<Unit, 'host'> = {
  active: 'active',
  sub: '',
  file: '',
  pid: 0,
  invocation: '',
  outdated: true,
  etcd: false,
  status: {},
};

export const scopeOption = ({ scope }: Pick<Params, 'scope'>): readonly string[] =>
  scope === 'system' ? [] : [`--${scope}`];

type UnitParams = Pick<Params, 'scope' | 'daemon_reload' | 'state' | 'enabled' | 'masked'>;

export async function readUnit(probe: Probe, name: string, given: UnitParams): Promise<Unit> {
  const argv = ['systemctl', ...scopeOption(given), 'show', '--', name];
  const out = await probe.read(readCommand(argv));
  if (out.code !== 0 || out.stdout === '') {
    throw new Failure(
      'command-failed',
      `systemctl on ${probe.name}: ${out.stderr.trim() || `no answer, status ${out.code}`}`,
    );
  }
  // The omitted properties may hold secrets.
  const status = Object.fromEntries(
    [...out.stdout.matchAll(/^(?!Environment=|SetCredential)(\w+)=(.*)$/gm)].map(([, property = '', value = '']) => [
      property,
      value,
    ]),
  );
  const shown = (property: string): string => status[property] ?? '';
  if (shown('LoadState') === 'not-found' && (given.state ?? given.enabled ?? given.masked) !== undefined) {
    throw new Failure('task-failed', `there is no unit ${name} on ${probe.name}`, {
      choices: [{ purpose: `On ${probe.name}`, command: 'systemctl list-unit-files' }],
      // Playbooks match on Ansible's message.
      result: { msg: `Could not find the requested service ${name}: host` },
    });
  }
  return {
    host: probe.name,
    active: shown('ActiveState'),
    sub: shown('SubState'),
    file: shown('UnitFileState'),
    pid: Number(shown('MainPID')) || 0,
    invocation: shown('InvocationID') || `${shown('ExecMainPID')} ${shown('ActiveEnterTimestamp')}`,
    outdated:
      shown('NeedDaemonReload') === 'yes' || (given.daemon_reload && (await hasNewDropIns(probe, status, given.scope))),
    etcd: /^etcd(\.service)?$/.test(name) || /(path=|argv\[\]=)([^\s=]*\/)?etcd[ ;]/.test(shown('ExecStart')),
    status,
  };
}

/** The properties that name the units to which systemd passes a stop or a restart on. */
const DEPENDENTS = ['RequiredBy', 'RequisiteOf', 'BoundBy', 'ConsistsOf', 'PropagatesStopTo'];

/** Finds out whether a running etcd depends on a unit, directly or through other units that run. */
export async function withDependentEtcd(probe: Probe, unit: Unit, { scope }: Params): Promise<Unit> {
  const dependentsOf = ({ status }: Unit): readonly string[] =>
    DEPENDENTS.flatMap(name => status[name]?.match(/\S+/g) ?? []);
  const seen = new Set<string>();
  let names = dependentsOf(unit);
  while (names.length > 0) {
    for (const name of names) seen.add(name);
    const dependents = await Promise.all(names.map(name => readUnit(probe, name, { scope, daemon_reload: false })));
    const running = dependents.filter(dependent => !isStopped(dependent));
    if (running.some(({ etcd }) => etcd)) return { ...unit, isNeededByEtcd: true };
    names = [...new Set(running.flatMap(dependentsOf)).difference(seen)];
  }
  return unit;
}

export const runs = (unit: Unit): boolean => unit.active === 'active' || unit.active === 'reloading';
export const isStarting = (unit: Unit): boolean => unit.active === 'activating';
export const isStopped = (unit: Unit): boolean => unit.active === 'inactive' || unit.active === 'failed';
export const isMasked = (unit: Unit): boolean => unit.file.startsWith('masked');
export const isEnabled = (unit: Unit): boolean => unit.file === 'enabled' || !canBeEnabled(unit);

/** False for units that cannot be enabled or disabled, because other units or systemd start them. */
const canBeEnabled = (unit: Unit): boolean => !/^(static|alias|indirect|generated|transient)$/.test(unit.file);

/**
 * True if the unit must be enabled or disabled. As in Ansible, it is not an error if the unit does not support that.
 */
export const mustSwitch = (unit: Unit, enabled: boolean | undefined): boolean =>
  enabled !== undefined && canBeEnabled(unit) && enabled !== isEnabled(unit);
