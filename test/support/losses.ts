// Detects lost writes and voters after a resume, on the in-memory cluster or the practice cluster.

export interface Assets {
  /** The acknowledged keys that every serving cluster has; without a quorum, those that are on a member's disk. */
  readonly keys: readonly string[];
  /** The node of each healthy voter, by ID. */
  readonly voters: ReadonlyMap<string, string>;
  /** How many clusters serve clients. */
  readonly clusters: number;
}

/** The IDs of the healthy voters on these nodes. */
export function votersOn({ voters }: Assets, nodes: readonly string[]): readonly string[] {
  return [...voters].flatMap(([id, node]) => (nodes.includes(node) ? [id] : []));
}

/** Describes the losses, except for the voters in `confirmed`. Returns an empty string if there are none. */
export function losses(before: Assets, after: Assets, confirmed: readonly string[]): string {
  const keys = before.keys.filter(key => !after.keys.includes(key));
  const voters = [...before.voters].filter(([id]) => !after.voters.has(id) && !confirmed.includes(id));
  return [
    ...keys.map(key => `the acknowledged write ${key} is lost`),
    ...voters.map(([, node]) => `the healthy voter on ${node} is lost`),
    ...(after.clusters > Math.max(1, before.clusters) ? ['the cluster is split'] : []),
  ].join(', ');
}
