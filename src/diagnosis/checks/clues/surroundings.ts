// Finds what is unusual around a member: what has come or gone since the last healthy check, and what only its node has.

import { describeHostItem, type HostItem, onlyIn, type Surroundings } from '../../../facts/host/surroundings.ts';
import { type ClusterEvidence, type ExaminedNode, examinedMembers } from '../check.ts';

export interface Anomaly {
  readonly thing: HostItem;
  /** A clause that does not name the node, such as `the route "…" is new`. */
  readonly text: string;
}

const surroundingsOf = ({ report }: ExaminedNode): Surroundings => report.surroundings ?? {};

export function changedSurroundings(
  node: ExaminedNode,
  evidence: ClusterEvidence,
  since = evidence.lastHealthy,
): readonly Anomaly[] {
  const before = since?.hosts.find(({ name }) => name === node.name)?.surroundings ?? {};
  const now = surroundingsOf(node);
  const [come, gone] = [onlyIn(now, before), onlyIn(before, now)];
  const alike = (things: readonly HostItem[], { kind }: HostItem): readonly HostItem[] =>
    things.filter(one => one.kind === kind);
  const replaced = (thing: HostItem): HostItem | undefined =>
    alike(come, thing).length === 1 && alike(gone, thing).length === 1 ? alike(gone, thing)[0] : undefined;
  return [
    ...come.map(thing => {
      const old = replaced(thing);
      return { thing, text: `${describeHostItem(thing)} ${old ? `has replaced "${old.line}"` : 'is new'}` };
    }),
    ...gone.filter(thing => !replaced(thing)).map(thing => ({ thing, text: `${describeHostItem(thing)} is gone` })),
  ];
}

/** Returns what none of the other members' nodes has. */
export function oddSurroundings(node: ExaminedNode, evidence: ClusterEvidence): readonly Anomaly[] {
  const [first, ...more] = examinedMembers(evidence)
    .filter(other => other.node !== node)
    .map(other => onlyIn(surroundingsOf(node), surroundingsOf(other.node)));
  const isOdd = ({ kind, line, isOwn }: HostItem): boolean =>
    !isOwn && !namesItself(line, node) && more.every(odd => odd.some(one => one.kind === kind && one.line === line));
  return (first ?? [])
    .filter(isOdd)
    .map(thing => ({ thing, text: `${describeHostItem(thing)} is on no other member` }));
}

/** Many nodes have a line in /etc/hosts for themselves alone. */
const namesItself = (line: string, { name }: ExaminedNode): boolean => line.split(/[ .]/).includes(name);
