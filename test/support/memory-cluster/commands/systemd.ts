import { votersOf } from '../etcd.ts';
import { ETCD_UNIT, type Machine } from '../machine.ts';
import { failed, lines, optionsOf, type Program, unknown } from './program.ts';

const SUB_STATES = { active: 'running', activating: 'start', inactive: 'dead', failed: 'failed' } as const;

function stateOf(machine: Machine, unit: string): keyof typeof SUB_STATES {
  if (unit !== ETCD_UNIT) return machine.pids.has(unit) ? 'active' : 'inactive';
  if (machine.server) return machine.server.isReady ? 'active' : 'activating';
  return machine.etcdFailure === undefined ? 'inactive' : 'failed';
}

/** The properties of a unit that are not empty. */
function propertiesOf(machine: Machine, unit: string): Readonly<Record<string, string | number>> {
  const argv = machine.commandOf(unit);
  const state = stateOf(machine, unit);
  const pid = machine.pids.get(unit);
  const process = {
    ...{
      Id: unit,
      ActiveState: state,
      SubState: SUB_STATES[state],
      Result: state === 'failed' ? 'exit-code' : 'success',
    },
    ...{ MainPID: pid ?? 0, InvocationID: pid ?? '', NRestarts: 0, NeedDaemonReload: 'no' },
    ActiveEnterTimestampMonotonic: machine.etcdStartedAtMs * 1000,
  };
  if (!argv) return { ...process, LoadState: 'not-found' };
  return {
    ...process,
    LoadState: 'loaded',
    FragmentPath: `/etc/systemd/system/${unit}`,
    UnitFileState: machine.enabledUnits.has(unit) ? 'enabled' : 'disabled',
    ExecStart: `{ path=${argv[0]} ; argv[]=${argv.join(' ')} ; ignore_errors=no }`,
  };
}

export function showUnit(machine: Machine, unit: string, names: string): string {
  const properties = propertiesOf(machine, unit);
  return lines(names.split(',').map(name => `${name}=${properties[name] ?? ''}`));
}

export const systemctl: Program = async (words, { machine, wait }) => {
  const { flags, operands } = optionsOf(words, 'property= no-block');
  const [verb, name = ''] = operands;
  const unit = name.includes('.') ? name : `${name}.service`;
  if (verb === 'show') return showUnit(machine, unit, flags.get('property') ?? '');
  if (verb === 'daemon-reload') return '';
  if (!machine.commandOf(unit)) return failed(5, `Failed to ${verb} ${unit}: Unit ${unit} not found.`);
  switch (verb) {
    case 'enable':
      machine.enabledUnits.add(unit);
      return '';
    case 'disable':
      machine.enabledUnits.delete(unit);
      return '';
    case 'stop':
      machine.stop(unit);
      return '';
    case 'restart':
      machine.stop(unit);
      await wait(1);
      break;
    case 'start':
      break;
    default:
      return unknown('verb');
  }
  machine.start(unit);
  if (flags.has('no-block')) return '';
  while (stateOf(machine, unit) === 'activating') await wait(1);
  return stateOf(machine, unit) === 'active' ? '' : failed(1, `Job for ${unit} failed.`);
};

/** The log of etcd: why it has ended, or else the voters that it knows. */
export const journalctl: Program = (words, { machine: { server, etcdFailure } }) => {
  if (optionsOf(words, 'unit= output= lines= since= no-pager').flags.get('unit') !== 'etcd') unknown('unit');
  if (!server) return lines(etcdFailure === undefined ? [] : [etcdFailure]);
  const voters = votersOf(server.data.log).map(({ id }) => BigInt(`0x${id}`));
  return `switched to configuration voters=(${voters.join(' ')})\n`;
};
