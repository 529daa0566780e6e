import { globOf } from '../../../core/ansible/wildcards.ts';
import type { Inventory, InventoryHost } from '../../../core/inventory.ts';
import { expandRange } from '../../../core/units/node-ranges.ts';
import { didYouMean } from '../../hints/did-you-mean.ts';
import { OperandError } from '../operand-error.ts';
import { backtrackingRisk, readPattern } from '../pattern.ts';

/** The part of an inventory that patterns refer to. */
interface Selectable extends Pick<Inventory, 'groups' | 'clusters'> {
  readonly hosts: ReadonlyMap<string, Pick<InventoryHost, 'name' | 'isImplicit'>>;
}

/** The hosts that a pattern selects, and its unmatched parts with hints. */
export interface Selected {
  readonly hosts: readonly string[];
  readonly unmatched: readonly Unmatched[];
}

interface Unmatched {
  readonly part: string;
  /** A hint, set if the unmatched part resembles a known name or is not a valid pattern. */
  readonly hint?: string;
}

/**
 * Selects hosts by pattern, as Ansible does. A pattern joins parts with `,` or `:`. A part is a host, a group, `all` or
 * `*`, a glob, a `~` regular expression, a range, `group[0]` or `group[1:3]`. `:&group` intersects with a group, and
 * `:!group` excludes it. Any part that matches nothing is reported, even an exclusion.
 *
 * The hosts have the order of the parts and their groups. Unlike in Ansible, a glob or a regular expression never
 * matches the group `all`, so that `a*` does not select every host.
 */
export function selectHosts(patterns: readonly string[], inventory: Selectable): Selected {
  const parts = patterns.flatMap(text => (inventory.hosts.has(text.trim()) ? [text.trim()] : splitPattern(text)));
  const unmatched: Unmatched[] = [];
  const matching = (part: string): ReadonlySet<string> => {
    try {
      const hosts = matchOne(part, inventory);
      if (
        hosts.length === 0 &&
        !inventory.groups.has(part) &&
        part !== 'ungrouped' &&
        !(part === 'passive_headnode' && lacksHeadNode(inventory))
      ) {
        const hint = didYouMean(part, [...inventory.hosts.keys(), ...inventory.groups.keys()]);
        unmatched.push(hint === undefined ? { part } : { part, hint });
      }
      return new Set(hosts);
    } catch (error) {
      if (!(error instanceof OperandError)) throw error;
      unmatched.push({ part, hint: error.hint === undefined ? error.message : `${error.message}: ${error.hint}` });
      return new Set();
    }
  };
  const plain = parts.filter(p => !/^[!&]/.test(p));
  // As in Ansible, a pattern that has only exclusions or intersections starts from all hosts.
  const sets = (plain.length === 0 && parts.length > 0 ? ['all'] : plain).map(matching);
  const kept = parts.filter(p => p.startsWith('&')).map(p => matching(p.slice(1)));
  const away = parts.filter(p => p.startsWith('!')).map(p => matching(p.slice(1)));
  const isKept = (host: string) =>
    inventory.hosts.has(host) && kept.every(s => s.has(host)) && !away.some(s => s.has(host));
  const found = new Set(sets.flatMap(set => [...set]).filter(isKept));
  return { hosts: [...found], unmatched };
}

/** Splits a host pattern at commas, colons and whitespace, except inside brackets or the parentheses of a `~` regex. */
export function splitPattern(pattern: string): readonly string[] {
  const parts: string[] = [];
  let part = '';
  const open: string[] = [];
  for (let at = 0; at < pattern.length; at += 1) {
    const character = pattern.charAt(at);
    const isRegex = /^[!&]?~/.test(part);
    if (open.length === 0 && /[,:\s]/.test(character)) {
      if (part !== '') parts.push(part);
      part = '';
      continue;
    }
    if (isRegex && character === '\\') {
      part += character + pattern.charAt(at + 1);
      at += 1;
      continue;
    }
    const inClass = open.at(-1) === ']';
    if (character === open.at(-1)) open.pop();
    else if (character === '[' && !inClass) open.push(']');
    else if (isRegex && character === '(' && !inClass) open.push(')');
    else if (isRegex && character === '{' && !inClass) open.push('}');
    part += character;
  }
  return part === '' ? parts : [...parts, part];
}

/** True if a cluster has no head node. Only such a cluster is accessed through the settings of a host group. */
const lacksHeadNode = ({ clusters = [] }: Selectable): boolean =>
  clusters.some(({ access }) => access.group !== undefined);

function matchOne(part: string, inventory: Selectable): readonly string[] {
  const { hosts, groups } = inventory;
  if (part === 'all' || part === '*') return groups.get('all') ?? [...hosts.keys()];
  const group = groups.get(part);
  if (group) return group;
  if (hosts.has(part)) return [part];
  // Procedures run on the head node. Platforms other than BCM have none, and use the local machine instead.
  if (part === 'headnode' && lacksHeadNode(inventory)) return ['localhost'];
  if (part.startsWith('~')) return matchedBy(startingWith(part.slice(1)), inventory);
  const [, base = '', index = ''] = /^(.+)\[(-?\d+|\d+[:-]\d*)\]$/.exec(part) ?? [];
  // Brackets are a subscript only after a group or glob. After a host name, they are a range.
  if (base === 'all' || groups.has(base) || /[*?]/.test(base)) return chosen(matchOne(base, inventory), index);
  const names = expandRange(part);
  if (/[*?]/.test(part) || (part.includes('[') && !names)) return matchedBy(globOf(part), inventory);
  return names?.every(name => hosts.has(name)) ? names : [];
}

/** Returns the hosts whose names match, and the hosts of all groups whose names match. */
function matchedBy(matches: (name: string) => boolean, { hosts, groups }: Selectable): readonly string[] {
  const some = [...groups].filter(([name]) => name !== 'all' && matches(name));
  const named = [...hosts.values()].flatMap(({ name, isImplicit }) => (!isImplicit && matches(name) ? name : []));
  return [...new Set([...some.flatMap(([, inside]) => inside), ...named])];
}

/**
 * Builds a matcher anchored only at the start, like Python's `match`. Throws `OperandError` if the pattern risks unbounded
 * backtracking.
 */
function startingWith(pattern: string): (name: string) => boolean {
  const risk = backtrackingRisk(pattern);
  if (risk) throw risk;
  const regex = readPattern(pattern).regExp;
  return name => regex.exec(name)?.index === 0;
}

/** Selects hosts by a subscript such as `0`, `-1`, `2:` or `1:3`. The end is inclusive. */
function chosen(hosts: readonly string[], index: string): readonly string[] {
  const [, first = '', last] = /^(-?\d+)(?:[:-](\d*))?$/.exec(index) ?? [];
  if (last === undefined) return hosts.at(Number(first)) === undefined ? [] : [hosts.at(Number(first)) ?? ''];
  return hosts.slice(Number(first), last === '' ? undefined : Number(last) + 1);
}
