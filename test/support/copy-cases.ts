// How a later copy relates to an earlier one. quorate's rule and the script of the schedule are both tested with this table.
import type { Relation } from '../../src/etcd/model/copies/relation.ts';

/** The identity key, the ID of the cluster, and the revision. */
export type Facts = readonly [identity: string, clusterId: string, revision: number];

export interface CopyCase {
  readonly name: string;
  readonly earlier: Facts;
  readonly later: Facts;
  readonly relation: Relation;
  /** The copy that quorate chooses between the two, or `none` if it asks for a name. */
  readonly chosen: 'earlier' | 'later' | 'none';
}

const BUMP = 1_000_000_000;

const ROWS: readonly (readonly [string, Facts, Facts, Relation, CopyCase['chosen']])[] = [
  ['the cluster has gone on', ['a', '1', 400], ['a', '1', 500], 'continues', 'later'],
  ['nothing was written', ['a', '1', 400], ['a', '1', 400], 'continues', 'later'],
  ['the cluster has no identity key', ['', '1', 400], ['', '1', 500], 'continues', 'later'],
  ['the cluster has got its identity key', ['', '1', 400], ['a', '1', 500], 'continues', 'later'],
  ['a member was a little behind', ['', '1', 400], ['', '1', 399], 'lags', 'earlier'],
  ['the cluster has started empty', ['a', '1', 5_000_000], ['', '1', 240], 'emptied', 'earlier'],
  ['a cluster without an identity key has started empty', ['', '1', 394], ['', '1', 5], 'emptied', 'earlier'],
  ['a young cluster has started empty', ['a', '1', 400], ['', '1', 300], 'emptied', 'earlier'],
  ['a restored cluster has started empty', ['a', '2', BUMP + 400], ['', '2', 5], 'emptied', 'earlier'],
  ['the identity key is gone, and the revision is higher', ['a', '1', 400], ['', '1', 500], 'unknown', 'none'],
  ['quorate has restored the cluster', ['a', '1', 400], ['a', '2', BUMP + 390], 'restored', 'later'],
  ['etcd could not raise the revision in a restore', ['a', '1', 400], ['a', '2', 100], 'restored', 'later'],
  ['a cluster without an identity key was rebuilt', ['', '1', 400], ['', '2', BUMP + 390], 'restored', 'later'],
  ['an old snapshot was restored by hand', ['a', '1', 400], ['a', '1', 100], 'restored', 'later'],
  ['the copy of an empty cluster was restored', ['', '1', 400], ['', '2', BUMP + 5], 'unknown', 'none'],
  ['the identity is another', ['a', '1', 400], ['b', '1', 500], 'unknown', 'none'],
  ['only the ID is known, and is another', ['', '1', 400], ['', '2', 500], 'unknown', 'none'],
];

export const COPY_CASES: readonly CopyCase[] = ROWS.map(([name, earlier, later, relation, chosen]) => ({
  name,
  earlier,
  later,
  relation,
  chosen,
}));
