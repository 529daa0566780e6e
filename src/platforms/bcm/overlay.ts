import type { Probe } from '../../core/host.ts';
import type { Device } from './devices.ts';

/** The properties that were read from one of an overlay's roles. */
export interface OverlayRole {
  /** The role's name as the playbook spells it. cmsh ignores case. */
  readonly name: string;
  readonly options: readonly string[];
  /** BCM's name for the etcd cluster. Only the role Etcd::Host has it. */
  readonly etcdCluster?: string | undefined;
}

/**
 * An existing configuration overlay. It applies to its nodes, the nodes of its categories and, optionally, all head
 * nodes.
 */
export interface Overlay {
  readonly name: string;
  /** The overlay with the highest priority wins. The default is 500, and a negative value disables the overlay. */
  readonly priority: number;
  readonly allHeadNodes: boolean;
  readonly nodes: readonly string[];
  readonly categories: readonly string[];
  /** The queried roles that the overlay has. */
  readonly roles: readonly OverlayRole[];
}

interface WantedRole {
  readonly name: string;
  readonly options?: readonly string[];
  readonly options_present?: readonly string[];
  readonly options_absent?: readonly string[];
}

/** The desired state of an overlay. Omitted properties stay unchanged. */
export interface WantedOverlay {
  readonly name: string;
  readonly state: 'present' | 'absent';
  readonly clone_from?: string;
  readonly priority?: number;
  readonly all_head_nodes?: boolean;
  readonly categories?: readonly string[];
  readonly nodes?: readonly string[];
  readonly nodes_present?: readonly string[];
  readonly nodes_absent?: readonly string[];
  readonly roles?: readonly WantedRole[];
}

/** Returns the desired list: `exactly` if it is given, or else `now` plus `present` and minus `absent`. */
function wantedList(
  now: readonly string[],
  exactly: readonly string[] | undefined,
  present: readonly string[] = [],
  absent: readonly string[] = [],
): readonly string[] {
  if (exactly !== undefined) return sameMembers(now, exactly) ? now : [...new Set(exactly)];
  const kept = now.filter(item => !absent.includes(item));
  return [...kept, ...present.filter(item => !kept.includes(item))];
}

export function sameMembers(a: readonly string[], b: readonly string[]): boolean {
  return new Set(a).symmetricDifference(new Set(b)).size === 0;
}

export function sameName(a: string, b: string): boolean {
  return a.toLowerCase() === b.toLowerCase();
}

/**
 * Computes the desired overlay. A new one inherits the priority and roles of `clone_from`, but applies only to the
 * requested nodes, categories and head nodes. Returns undefined if the overlay is to be removed, or does not exist and
 * has nothing to be cloned from.
 */
export function wantedOverlay(
  wanted: WantedOverlay,
  now: Overlay | undefined,
  cloned: Overlay | undefined,
): Overlay | undefined {
  if (wanted.state === 'absent') return undefined;
  const base = now ?? (cloned && { ...cloned, name: wanted.name, allHeadNodes: false, nodes: [], categories: [] });
  if (base === undefined) return undefined;
  return {
    name: wanted.name,
    priority: wanted.priority ?? base.priority,
    allHeadNodes: wanted.all_head_nodes ?? base.allHeadNodes,
    nodes: wantedList(base.nodes, wanted.nodes, wanted.nodes_present, wanted.nodes_absent),
    categories: wantedList(base.categories, wanted.categories),
    roles: wantedRoles(wanted.roles ?? [], base.roles),
  };
}

function wantedRoles(wanted: readonly WantedRole[], now: readonly OverlayRole[]): readonly OverlayRole[] {
  const added = wanted
    .filter(role => !now.some(other => sameName(other.name, role.name)))
    .map(role => ({ name: role.name, options: [] }));
  return [...now, ...added].map(role => {
    const asked = wanted.find(other => sameName(other.name, role.name));
    if (asked === undefined) return role;
    return { ...role, options: wantedList(role.options, asked.options, asked.options_present, asked.options_absent) };
  });
}

/** In check mode: the overlays after the changes that were assumed so far. */
export function assumedOverlays(probe: Pick<Probe, 'assumed'>): Map<string, Overlay | undefined> {
  const risks = probe.assumed.filter(risk => risk.kind === 'configuration');
  return new Map(risks.map(({ overlay, becomes }) => [overlay, isOverlay(becomes) ? becomes : undefined]));
}

const isOverlay = (state: object | undefined): state is Overlay => state !== undefined && 'roles' in state;

/** Describes an overlay in one line, whatever the order of its lists. */
export function summarizeOverlay({ priority, allHeadNodes, nodes, categories, roles }: Overlay): string {
  const options = roles.flatMap(role => role.options.map(option => `${role.name} ${option}`));
  return [
    `nodes ${listed(nodes)}`,
    `categories ${listed(categories)}`,
    `head nodes ${yesNo(allHeadNodes)}`,
    `priority ${priority}`,
    `options ${listed(options)}`,
  ].join('; ');
}

/** Formats a list in sorted order, because the order in cmsh does not matter. */
export const listed = (items: readonly string[] = []): string =>
  items.length === 0 ? 'none' : items.toSorted().join(',');

export const yesNo = (value: boolean): string => (value ? 'yes' : 'no');

export function appliesTo(overlay: Overlay, device: Device): boolean {
  if (overlay.nodes.includes(device.name)) return true;
  return device.kind === 'head' ? overlay.allHeadNodes : overlay.categories.includes(device.category);
}
