// The nodes that a command selects without naming each one. Only the platform can list them.

/** The properties by which cmsh selects devices. */
export type GroupKind = 'category' | 'chassis' | 'group' | 'image' | 'overlay' | 'rack' | 'role' | 'type';

export type NodeGroup =
  | { readonly kind: GroupKind; readonly name: string }
  /** The nodes that an overlay would still apply to without one of its three ways of naming them. */
  | {
      readonly kind: 'rest-of-overlay';
      readonly name: string;
      readonly without: 'nodes' | 'categories' | 'allheadnodes';
    }
  /** The nodes that have etcd's role. With a `source`, only those that get it from that overlay, category or node. */
  | { readonly kind: 'etcd-role'; readonly source?: { readonly from: string; readonly name: string } };

export type NodeSelection =
  | NodeGroup
  | { readonly kind: 'names'; readonly names: readonly string[] }
  | { readonly kind: 'union' | 'intersection'; readonly parts: readonly NodeSelection[] }
  | { readonly kind: 'difference'; readonly of: NodeSelection; readonly without: NodeSelection };

/** What an edit of the platform's configuration does to etcd's role on the nodes that it selects. */
export type RoleEdit = 'gain' | 'loss' | 'change';

/** Returns the nodes of a group, or undefined if they cannot be determined. */
export type ReadGroup = (group: NodeGroup) => Promise<readonly string[] | undefined>;

/** Returns the selected nodes, or undefined if those of one of the groups cannot be determined. */
export async function resolveSelection(
  selection: NodeSelection,
  readGroup: ReadGroup,
): Promise<ReadonlySet<string> | undefined> {
  const resolveAll = async (parts: readonly NodeSelection[]): Promise<readonly ReadonlySet<string>[] | undefined> => {
    const sets = await Promise.all(parts.map(part => resolveSelection(part, readGroup)));
    return sets.every(set => set !== undefined) ? sets : undefined;
  };
  switch (selection.kind) {
    case 'names':
      return new Set(selection.names);
    case 'union':
      return (await resolveAll(selection.parts))?.reduce((all, part) => all.union(part));
    case 'intersection':
      return (await resolveAll(selection.parts))?.reduce((all, part) => all.intersection(part));
    case 'difference':
      return (await resolveAll([selection.of, selection.without]))?.reduce((of, without) => of.difference(without));
    default: {
      const nodes = await readGroup(selection);
      return nodes && new Set(nodes);
    }
  }
}
