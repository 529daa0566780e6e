// Finds the firewall rule that is most likely to block a failed connection.

import type { Path } from '../../etcd/client/paths/follow.ts';
import { describeHostItem, type HostItem, onlyIn } from '../../facts/host/surroundings.ts';
import type { HealthyState, NodeState } from '../situation.ts';

export interface BlockingRule {
  readonly host: string;
  /** A clause that names the rule and its host. */
  readonly text: string;
}

/** Matches a chain's policy, and a rule without conditions. */
const BLOCKS_ALL = /^(\S+ ){3}(policy |counter )?(drop|reject)\b|-[AP] \S+ (-j )?(DROP|REJECT)/;

export function findBlockingRule(
  path: Path,
  source: NodeState | undefined,
  target: NodeState,
  lastHealthy?: HealthyState,
): BlockingRule | undefined {
  const { port } = new URL(path.url);
  const rules = [...rulesOf(target, /output|forward/i), ...rulesOf(source, /input|forward/i)];
  // A rule is not the cause if both hosts have been healthy members with it.
  const before = lastHealthy?.hosts.filter(({ name }) => name === target.name || name === path.from) ?? [];
  const isOld = (host: string, { kind, line }: HostItem): boolean =>
    before.length === 2 && before.find(({ name }) => name === host)?.surroundings?.[kind]?.includes(line) === true;
  const blocking = rules.filter(one => /\b(drop|reject)\b/i.test(one.line) && !isOld(one.host, one));
  const namesPort = ({ line }: HostItem): boolean => line.split(/\D+/).includes(port);
  const admitsPort = (host: string): boolean => rules.some(one => one.host === host && namesPort(one));
  const rule =
    blocking.find(namesPort) ?? blocking.find(({ host, line }) => BLOCKS_ALL.test(line) && !admitsPort(host));
  return rule && { host: rule.host, text: `${rule.host} has ${describeHostItem(rule)}` };
}

function rulesOf(node: NodeState | undefined, otherChains: RegExp): readonly (HostItem & { readonly host: string })[] {
  if (!node?.report?.surroundings) return [];
  const rules = onlyIn(node.report.surroundings, { iptables: [], nftables: [] });
  return rules.filter(({ line }) => !otherChains.test(line)).map(rule => ({ ...rule, host: node.name }));
}
