// Lists what surrounds etcd on the members' hosts. No check needs these lists, and they cost more than the rest of an
// examination, so a healthy cluster that has not changed is spared them.

import { isDeepStrictEqual } from 'node:util';
import type { Probe } from '../../core/host.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { readSurroundings } from '../../facts/host/surroundings.ts';
import { healthyStateOf, listedAt } from '../checks/clues/changes.ts';
import type { HealthyState, NodeState, Situation } from '../situation.ts';
import { writtenSinceHealth } from './host-clues.ts';

/** A rule of the firewall or a route can change without a trace in any file, so the stored lists are renewed this often. */
const LONGEST_MS = 3_600_000;

/** True if the stored lists are recent, and the hosts have the same properties and files as at the last healthy check. */
export function isUnchanged(situation: Situation, nowMs: number): boolean {
  const { lastHealthy, nodes } = situation;
  if (!lastHealthy || Math.abs(nowMs - listedAt(lastHealthy)) >= LONGEST_MS) return false;
  const propertiesIn = ({ hosts }: HealthyState) => new Map(hosts.map(({ name, traits }) => [name, new Map(traits)]));
  return (
    isDeepStrictEqual(propertiesIn(lastHealthy), propertiesIn(healthyStateOf(situation, nowMs))) &&
    nodes.every(node => writtenSinceHealth(node, situation).length === 0)
  );
}

export function withSurroundings(probe: Probe, nodes: readonly NodeState[]): Promise<readonly NodeState[]> {
  const completed = nodes.map(async (node): Promise<NodeState> => {
    // A host that has not delivered its examination in time would only delay the report again.
    if (!node.report || node.unread?.length) return node;
    const surroundings = await readSurroundings(otherHost(probe, node.name));
    return surroundings ? { ...node, report: { ...node.report, surroundings } } : node;
  });
  return Promise.all(completed);
}
