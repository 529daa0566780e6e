// Simulates systemctl and journalctl. On the platform `local`, they are scripts of its process manager, which behave
// like a unit of type `simple`.
import { votersOf } from '../etcd.ts';
import type { Machine } from '../machine.ts';
import { whyBadSetting } from '../unit-start.ts';
import { type Directive, wordsOf } from '../units.ts';
import { failed, lines, optionsOf, type Program, unknown } from './program.ts';

const REBOOT_MS = 10_000;

type State = readonly [active: string, sub: string];

function stateOf(machine: Machine, unit: string): State {
  const isEtcd = unit === machine.etcdUnit;
  const isStarting = isEtcd && machine.server?.isReady === false && machine.unit(unit)?.type === 'notify';
  if (isStarting) return ['activating', 'start'];
  if (machine.pids.has(unit)) return ['active', 'running'];
  if (isEtcd && machine.isRestarting) return ['activating', 'auto-restart'];
  return isEtcd && machine.etcdFailure !== undefined ? ['failed', 'failed'] : ['inactive', 'dead'];
}

/** Returns the running units that have a unit in their `Requires=`. */
function requiringUnits(machine: Machine, name: string): readonly string[] {
  const requires = ({ name: directive, value }: Directive): boolean =>
    directive === 'Requires' && wordsOf(value).includes(name);
  return [...machine.pids.keys()].filter(other => machine.unit(other)?.directives.some(requires));
}

/** Stops a unit after all that require it, and returns those in the order in which a restart starts them again. */
function stopWithDependents(machine: Machine, name: string): readonly string[] {
  const direct = requiringUnits(machine, name);
  machine.stop(name);
  return direct.flatMap(other => [other, ...stopWithDependents(machine, other)]);
}

/** The properties of a unit that are not empty. */
function propertiesOf(machine: Machine, name: string): Readonly<Record<string, string | number>> {
  const unit = machine.unit(name);
  const [state, subState] = stateOf(machine, name);
  const pid = machine.pids.get(name);
  const readyAtMs = unit?.type === 'notify' ? machine.server?.readyAtMs : undefined;
  const process = {
    Id: name,
    ActiveState: state,
    SubState: subState,
    Result: state === 'failed' || subState === 'auto-restart' ? 'exit-code' : 'success',
    MainPID: pid ?? 0,
    InvocationID: pid ?? '',
    NRestarts: name === machine.etcdUnit ? machine.restarts : 0,
    NeedDaemonReload: machine.needsReload(name) ? 'yes' : 'no',
    ActiveEnterTimestampMonotonic: (readyAtMs ?? machine.etcdStartedAtMs) * 1000,
    InactiveExitTimestampMonotonic: machine.etcdStartedAtMs * 1000,
  };
  if (!unit) return { ...process, LoadState: 'not-found' };
  return {
    ...process,
    LoadState: whyBadSetting(unit) === undefined ? 'loaded' : 'bad-setting',
    Type: unit.type,
    User: unit.user === 'root' ? '' : unit.user,
    FragmentPath: unit.path,
    RequiredBy: requiringUnits(machine, name).join(' '),
    DropInPaths: unit.dropIns.join(' '),
    UnitFileState: machine.enabledUnits.has(name) ? 'enabled' : 'disabled',
    ExecStart: `{ path=${unit.command[0]} ; argv[]=${unit.command.join(' ')} ; ignore_errors=no }`,
    Environment: unit.environment.join(' '),
    EnvironmentFiles: unit.environmentFiles.map(file => `${file} (ignore_errors=yes)`).join('\nEnvironmentFiles='),
  };
}

export function showUnit(machine: Machine, unit: string, names?: string): string {
  const properties = propertiesOf(machine, unit);
  const shown = lines((names?.split(',') ?? Object.keys(properties)).map(name => `${name}=${properties[name] ?? ''}`));
  return shown.replace('EnvironmentFiles=\n', '');
}

export const systemctl: Program = async (words, { cluster, machine, wait, run }) => {
  const { flags, operands } = optionsOf(words, 'property= no-block now');
  const [verb, name = ''] = operands;
  const unit = name.includes('.') ? name : `${name}.service`;
  if (machine.isInstaller) return failed(0, `Running in chroot, ignoring command '${verb}'`);
  if (verb === 'show') return showUnit(machine, unit, flags.get('property'));
  if (machine.login === 'unprivileged') return failed(1, `Failed to ${verb} ${unit}: Access denied`);
  if (verb === 'daemon-reload' || verb === 'daemon-reexec') {
    machine.reloadUnits();
    return '';
  }
  if (verb === 'reboot' || verb === 'poweroff') {
    machine.powerOff();
    if (verb === 'reboot') cluster.clock.after(REBOOT_MS, () => machine.powerOn());
    return '';
  }
  // systemctl reloads the units after it has changed their links.
  if (verb === 'enable' || verb === 'disable') machine.reloadUnits();
  const loaded = machine.unit(unit);
  if (!loaded) return failed(5, `Failed to ${verb} ${unit}: Unit ${unit} not found.`);
  const badSetting = verb === 'start' || verb === 'restart' ? whyBadSetting(loaded) : undefined;
  if (badSetting !== undefined)
    return failed(1, `Failed to ${verb} ${unit}: Unit ${unit} has a bad unit file setting. ${badSetting}`);
  switch (verb) {
    case 'enable':
      machine.enabledUnits.add(unit);
      if (flags.has('now')) break;
      return '';
    case 'disable':
      machine.enabledUnits.delete(unit);
      if (flags.has('now')) machine.stop(unit);
      return '';
    // The model has no limit on the number of starts.
    case 'reset-failed':
      return '';
    case 'stop':
      stopWithDependents(machine, unit);
      return '';
    case 'restart': {
      const dependents = stopWithDependents(machine, unit);
      await wait(1);
      for (const dependent of dependents) machine.start(dependent);
      break;
    }
    case 'start':
      break;
    default:
      return unknown('verb');
  }
  // The service of a schedule runs its script to the end, and does not stay active.
  if (unit.startsWith('etcd-snapshot-') && loaded.type === 'oneshot') return await run(loaded.command);
  machine.start(unit);
  if (flags.has('no-block')) return '';
  const pid = machine.pids.get(unit);
  while (stateOf(machine, unit)[1] === 'start' && machine.pids.get(unit) === pid) await wait(1);
  if (stateOf(machine, unit)[0] === 'active') return '';
  // A user cannot read the journal of a host in memory, so the message includes the cause.
  return failed(1, `Job for ${unit} failed${machine.etcdFailure === undefined ? '.' : `: ${machine.etcdFailure}`}`);
};

/** Returns etcd's log: the reason why it exited or, if it is running, its current voters. */
export function etcdLog({ server, etcdFailure }: Machine): readonly string[] {
  if (!server) return etcdFailure === undefined ? [] : [etcdFailure];
  const voters = votersOf(server.data.log).map(({ id }) => BigInt(`0x${id}`));
  const configuration = `switched to configuration voters=(${voters.join(' ')})`;
  return server.isReady ? [configuration, 'ready to serve client requests'] : [configuration];
}

export const journalctl: Program = (words, { machine }) => {
  const unit = optionsOf(words, 'unit= identifier= output= lines= since= no-pager').flags.get('unit');
  // In the model, systemctl itself prints why the service of a schedule has failed.
  if (unit?.startsWith('etcd-snapshot-')) return '';
  if (unit !== 'etcd') unknown('unit');
  return machine.etcdUnit === 'etcd.service' ? lines(etcdLog(machine)) : '';
};
