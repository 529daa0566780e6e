import { MEMBERS_GROUP } from '../core/cluster.ts';
import type { Inventory } from '../core/inventory.ts';
import type { Json } from '../core/value.ts';
import type { CheckedPlay } from '../language/analysis/checked-play.ts';
import { hasHole, noStaticNames, staticValue } from '../language/analysis/occurrences/static-values.ts';
import { withMembers } from '../language/plan/members.ts';
import { selectHosts } from '../language/runtime/hosts/host-patterns.ts';

const GROUPS_OF_SEVERAL_HOSTS: readonly string[] = ['all', 'etcd', MEMBERS_GROUP];

/** Explains why a play runs on several hosts at a time; undefined if it does not, or if that is unknown. */
export function whyParallel(
  { hosts, serial, expectHosts, strategy }: CheckedPlay,
  inventory: Inventory | undefined,
): string | undefined {
  if (expectHosts && staticValue(expectHosts, noStaticNames) === 1) return undefined;
  const value = staticValue(hosts, noStaticNames);
  const patterns = (Array.isArray(value) ? value : [value]).map(String);
  if (inventory && !patterns.some(hasHole)) {
    const selected = selectHosts(patterns, withMembers(inventory, undefined));
    if (selected.hosts.length < 2) return undefined;
  }
  if (serial) return whySerialIsParallel(staticValue(serial, noStaticNames));
  if (!inventory && !patterns.some(isPlural) && patterns.length < 2) return undefined;
  return strategy && staticValue(strategy, noStaticNames) === 'free'
    ? 'the play is `strategy: free`'
    : 'the play has no `serial`';
}

/** Returns the `serial` setting, formatted for a message, if it allows several hosts at a time. */
function whySerialIsParallel(serial: Json): string | undefined {
  const sizes = Array.isArray(serial) ? serial : [serial];
  const many = sizes.find(size => Number(size) > 1 || /^\s*\d+\s*%$/.test(String(size)));
  return many === undefined ? undefined : `\`serial: ${String(many)}\``;
}

/** True if a pattern most likely matches several hosts: a standard group, a wildcard, a range, or several parts. */
export function isPlural(pattern: string): boolean {
  const parts = pattern.replace(/\[[^[\]]*\]|\.\./g, '*').split(/[,:]/);
  const wanted = parts.map(part => part.trim()).filter(part => part !== '' && !part.startsWith('!'));
  // An intersection may be a single host.
  if (hasHole(pattern) || wanted.some(part => part.startsWith('&'))) return false;
  return wanted.length > 1 || wanted.some(part => part.includes('*') || GROUPS_OF_SEVERAL_HOSTS.includes(part));
}
