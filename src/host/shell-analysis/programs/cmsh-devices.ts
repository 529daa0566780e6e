import { readOptions } from '../options.ts';

/** The options that select devices without naming them, as cmsh's `help power` lists them. */
const GROUP_OPTIONS = `-c: --category: -e: --overlay: -g: --group: -h: --chassis: -l: --role: -m: --image: -r: --rack: -t: --type:
  -u --union --port:`;

const OPTIONS = `${GROUP_OPTIONS} -n: --nodes: -s: --status: -i --intersection -b --background -f --force -w --wait --overview
  -d: --delay: -p: --parallel: --parallel-delay: --at: --after: --retry-count: --retry-delay: --reason:`;

const GROUPS = new Set(GROUP_OPTIONS.match(/[\w-]+/g));

/** Matches racks with BCM's usual names, which `power` accepts in place of devices. */
const RACKS = /^(rack[\d[\].,-]+)+$/;

/**
 * Returns the devices that the arguments of a cmsh command select, or else the current ones. Returns none if the text
 * does not say which they are, so that all may be meant.
 */
export function selectedDevices(args: readonly string[], current: readonly string[]): readonly string[] {
  const { given, operands, understood } = readOptions(args, OPTIONS, 'anywhere');
  if (!GROUPS.isDisjointFrom(given) || operands.some(word => RACKS.test(word))) return [];
  // Beside an unknown option, a word may be its value or a device.
  if (!understood && operands.length > 0) return [];
  const named = [...(given.get('-n') ?? []), ...(given.get('--nodes') ?? []), ...operands];
  // A status narrows a list of names. Without one, it may select from all devices.
  return named.length > 0 || given.has('-s') || given.has('--status') ? named : current;
}
