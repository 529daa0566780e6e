// The playbooks stop etcd under BCM by taking its role away. These rules refuse a node on which that would not work.
import { offer } from '../../../core/commands/choice.ts';
import { shellCommand } from '../../../core/manual-steps.ts';
import { isStarted } from '../cluster.ts';
import { listOf, memberOn, type Refusals, type RoleOrigin, refusal, type StartingState } from './situation.ts';

/** Requires that only the cluster's overlays give the node its role, so that it can get the same role back. */
export function* needsNamedNode(node: string, { site }: StartingState): Refusals {
  const { bound_nodes, other_role_nodes = [], other_roles, overlay, role_hint } = site;
  if (![...bound_nodes, ...other_role_nodes].includes(node)) return;
  const origins = other_roles?.[node]?.map(describeOrigin).join(' and ') || 'its category or as a head node';
  const reason = `${node} gets the etcd role from ${origins}, so it cannot be taken out of ${overlay} alone`;
  yield refusal(role_hint ? `${reason}; ${role_hint}` : reason);
}

/** Requires that the step `stop` can take the role away, which it does in the cluster's overlays and on the device. */
export function* needsRemovableRole(node: string, situation: StartingState): Refusals {
  const origins = situation.site.other_roles?.[node] ?? [];
  if (origins.length > 0 && origins.every(({ from }) => from === 'node')) return;
  const stray = strayCategoryOf(node, situation);
  if (stray) yield refusal(stray.text, offer('To take it off the category', stray.command));
  yield* needsNamedNode(node, situation);
}

const describeOrigin = ({ from, name }: RoleOrigin): string => (from === 'node' ? 'its device' : `the ${from} ${name}`);

/** A category that gives nodes the etcd role, although no member has joined on them. */
export interface StrayCategory {
  readonly nodes: readonly string[];
  readonly text: string;
  readonly command: string;
}

export function strayCategoryOf(node: string, situation: StartingState): StrayCategory | undefined {
  const { other_roles, bound_nodes, overlay } = situation.site;
  const categoryOf = (one: string) => other_roles?.[one]?.find(({ from }) => from === 'category')?.name;
  const category = categoryOf(node);
  if (category === undefined || !bound_nodes.includes(node)) return undefined;
  const inCategory = bound_nodes.filter(one => categoryOf(one) === category).toSorted();
  const started = situation.members.filter(isStarted);
  const joined = inCategory.filter(one => started.some(member => member === memberOn(one, situation)));
  const nodes = inCategory.filter(one => !joined.includes(one));
  if (started.length === 0) return undefined;
  const text = `the category ${category} has the etcd role, so BCM starts etcd on ${listOf(nodes)}, where no member has joined`;
  const unassign = `category; use ${category}; roles; unassign etcd::host; commit`;
  if (joined.length === 0) return { nodes, text, command: shellCommand(['cmsh', '-c', unassign]) };
  // A site may keep exactly its members in a category.
  if (overlay === '' || nodes.every(one => memberOn(one, situation))) return undefined;
  const keep = `configurationoverlay; use ${overlay}; append nodes ${joined.join(',')}; commit`;
  return {
    nodes,
    text: `${text}. ${listOf(joined)} must get the role from ${overlay} instead, so first make sure that it has the same settings there`,
    command: shellCommand(['cmsh', '-c', `${keep}; ${unassign}`]),
  };
}
