// Reads the splits in older recordings. Before 0.14.0, `status` did not compare two histories, so those show only the members.
import type { History } from '../../etcd/model/histories/decide.ts';
import { type DataHolder, hasDropped, lackedQuorum, type Side } from '../../etcd/model/histories/sides.ts';
import { splitByMembership } from '../../etcd/model/survey/split.ts';
import type { NodeState } from '../situation.ts';

type RecordedHolder = DataHolder & { readonly listedIds: readonly string[]; readonly node: NodeState };

/** Returns the sides of a forced split as histories between which nothing decides, or undefined if there is no such split. */
export function uncomparedHistories(nodes: readonly NodeState[]): readonly History[] | undefined {
  const holders = nodes.flatMap((node): readonly RecordedHolder[] => {
    const { name, report, database } = node;
    if (!report?.data.owner || !database?.members) return [];
    const { members, memberIds: listedIds } = database;
    return [{ ...report.data.owner, name, node, members, listedIds, isServing: false, database: undefined }];
  });
  const sides = splitByMembership(holders);
  const isForcedOut = (side: Side, by: Side): boolean =>
    side[0].clusterId === by[0].clusterId && hasDropped(by, side) && lackedQuorum(by, side);
  const rivals = sides.filter(side => sides.some(other => isForcedOut(side, other) || isForcedOut(other, side)));
  return rivals.length > 0 ? rivals.map(historyOf) : undefined;
}

/** 0.14.0 kept the history that seemed to have every write, and recorded the others as `covered`. */
export function withoutChoiceByData(histories: readonly History[]): readonly History[] {
  if (!histories.some(({ fate }) => String(fate) === 'covered')) return histories;
  return histories.map(history => (history.fate === 'given-up' ? history : { ...history, fate: 'undecided' }));
}

function historyOf(side: Side<RecordedHolder>): History {
  const [{ name, clusterId, listedIds, node }] = side;
  const running = side.filter(holder => holder.node.report?.unit.state === 'active').map(holder => holder.name);
  return {
    cluster: {
      id: clusterId,
      hosts: side.map(holder => holder.name),
      servingHosts: running.length * 2 > listedIds.length ? running : [],
      memberIds: listedIds,
      revision: node.database?.revision,
      isUnconfigured: false,
    },
    newestHost: name,
    ownWrites: { kind: 'unknown', why: 'the recording has no comparison' },
    fate: 'undecided',
  };
}
