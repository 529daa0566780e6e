import type { GroupKind, NodeSelection } from '../../../core/platform/node-selection.ts';
import { parseNodeList } from '../../node-list.ts';
import { readHosts, selectionOf } from '../hosts.ts';
import { type Options, readOptions } from '../options.ts';
import { isDynamic } from '../shell-words.ts';

/** The short options that select devices without naming them, as cmsh's `help power` lists them. The key is the long one. */
export const GROUP_OPTIONS: Readonly<Record<GroupKind, string>> = {
  category: '-c',
  chassis: '-h',
  group: '-g',
  image: '-m',
  overlay: '-e',
  rack: '-r',
  role: '-l',
  type: '-t',
};

const GROUP_KINDS: readonly GroupKind[] = ['category', 'chassis', 'group', 'image', 'overlay', 'rack', 'role', 'type'];

export const DEVICE_OPTIONS = `${GROUP_KINDS.map(kind => `${GROUP_OPTIONS[kind]}: --${kind}:`).join(' ')} -n: --nodes: -s: --status:
  --port: -u --union -i --intersection -b --background -f --force -w --wait -j --join --overview -d: --delay: -p: --parallel:
  --parallel-delay: --at: --after: --retry-count: --retry-delay: --reason:`;

/** Matches racks with BCM's usual names, which `power` accepts in place of devices. */
const RACKS = /^(rack[\d[\].,-]+)+$/;

/** Returns the devices that the arguments of a cmsh command select, or else the current ones. */
export function selectedDevices(
  args: readonly string[],
  current: NodeSelection | undefined,
): NodeSelection | undefined {
  const options = readOptions(args, DEVICE_OPTIONS, 'anywhere');
  // Beside an unknown option, a word may be its value or a device.
  return options.understood || options.operands.length === 0 ? selectionBy(options, current) : undefined;
}

/** Returns undefined if not even cmsh could be asked which devices the options select. */
export function selectionBy(
  { given, operands }: Options,
  current: NodeSelection | undefined,
): NodeSelection | undefined {
  const valuesOf = (...names: string[]): readonly string[] => names.flatMap(name => given.get(name) ?? []);
  const named = [...valuesOf('-n', '--nodes'), ...operands.filter(word => !RACKS.test(word))];
  const racks = operands.filter(word => RACKS.test(word));
  const parts = [
    ...(named.length > 0 ? [namedDevices(named)] : []),
    ...racks.map(list => groupsIn('rack', list)),
    ...GROUP_KINDS.flatMap(kind => valuesOf(GROUP_OPTIONS[kind], `--${kind}`).map(list => groupsIn(kind, list))),
  ];
  if (given.has('--port') || !parts.every(part => part !== undefined)) return undefined;
  // A status narrows a selection. Without one, it may select from all devices.
  if (parts.length === 0) return valuesOf('-s', '--status').length > 0 ? undefined : current;
  const intersects = given.has('-i') || given.has('--intersection');
  return parts.length === 1 ? parts[0] : { kind: intersects ? 'intersection' : 'union', parts };
}

export const namedDevices = (words: readonly string[]): NodeSelection | undefined => selectionOf(readHosts(words));

/** Parses a list of groups, such as `gpu,login` or `rack[01-12]`. The name of a category may have spaces. */
export function groupsIn(kind: GroupKind, list: string): NodeSelection | undefined {
  if (list === '' || isDynamic(list)) return undefined;
  const { nodes, malformed } = parseNodeList(list);
  const names = malformed.length > 0 || list.includes(' ') ? list.split(',') : nodes;
  const parts = names.map(name => ({ kind, name }));
  return parts.length > 1 ? { kind: 'union', parts } : parts[0];
}
