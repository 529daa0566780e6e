// Works out which nodes have etcd's role before and after a change of overlays. BCM's rule says what follows from that.

import type { ClusterAccess, Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import {
  outagesOf,
  type Reaction,
  type RoleHolder,
  reactionTo,
  settingsOn,
} from '../../platforms/bcm/configuration/consequences.ts';
import type { Device, EffectiveRole } from '../../platforms/bcm/devices.ts';
import { winningRole } from '../../platforms/bcm/devices.ts';
import { appliesTo, type Overlay, sameName, summarizeOverlay } from '../../platforms/bcm/overlay.ts';

/** Overlays by name; `undefined` for one that does not exist. */
export type KnownOverlays = ReadonlyMap<string, Overlay | undefined>;

/** The nodes and their current roles. */
export interface NodeRoles {
  readonly devices: readonly Device[];
  readonly roles: ReadonlyMap<string, readonly EffectiveRole[]>;
}

/** The source of a node's etcd role, with the settings that decide how etcd is started. */
interface RoleAssignment extends RoleHolder {
  readonly priority: number;
  readonly etcdCluster: string | undefined;
}

/** A node that would not get the role of its new overlay, because a source with a higher priority wins. */
interface ShadowedRole {
  readonly node: string;
  readonly overlay: string;
  readonly by: string;
}

/** Finds the source of the role on `node`. Overlays in `known` replace those that are in effect now. */
function assignmentOn(
  node: Device,
  known: KnownOverlays,
  current: NodeRoles,
  role: string,
): RoleAssignment | undefined {
  const winner = winningRole(current.roles.get(node.name) ?? [], role);
  const candidates: RoleAssignment[] = [];
  if (winner !== undefined && !(winner.from === 'overlay' && known.has(winner.source))) {
    const source = { from: winner.from, name: winner.source };
    candidates.push({ node: node.name, source, priority: winner.priority ?? 0, options: [], etcdCluster: undefined });
  }
  for (const overlay of known.values()) {
    const found = overlay?.roles.find(other => sameName(other.name, role));
    if (overlay === undefined || found === undefined || overlay.priority < 0 || !appliesTo(overlay, node)) continue;
    const { options, etcdCluster } = found;
    const source = { from: 'overlay', name: overlay.name };
    candidates.push({ node: node.name, source, priority: overlay.priority, options, etcdCluster });
  }
  return candidates.toSorted((a, b) => b.priority - a.priority)[0];
}

/** Returns the options of the role on a node, or none if the role does not come from an overlay in `known`. */
export function roleOptionsOn(node: string, known: KnownOverlays, current: NodeRoles, role: string): readonly string[] {
  const device = current.devices.find(({ name }) => name === node);
  return (device && assignmentOn(device, known, current, role))?.options ?? [];
}

export interface Effects extends Reaction {
  readonly shadowed: readonly ShadowedRole[];
}

/** `remainingRoles` are the nodes' roles without those that the same change takes off their devices. */
export function effectsOf(
  before: KnownOverlays,
  after: KnownOverlays,
  current: NodeRoles,
  role: string,
  remainingRoles = current.roles,
): Effects {
  const holdersWith = (overlays: KnownOverlays, roles: NodeRoles['roles']): readonly RoleAssignment[] =>
    current.devices.flatMap(device => assignmentOn(device, overlays, { ...current, roles }, role) ?? []);
  const [was, is] = [holdersWith(before, current.roles), holdersWith(after, remainingRoles)];
  const reaction = reactionTo(was, is);
  const growing = new Set(is.flatMap(({ node, etcdCluster }) => (reaction.start.includes(node) && etcdCluster) || []));
  // BCM does not restart other etcd clusters. If the cluster is unknown, assume that it is the same.
  const isElsewhere = ({ node, etcdCluster }: RoleAssignment): boolean =>
    etcdCluster !== undefined && growing.size > 0 && !growing.has(etcdCluster) && !(node in reaction.roleOptions);
  const spared = is.filter(isElsewhere).map(({ node }) => node);
  const restart = reaction.restart.filter(node => !spared.includes(node));
  return { ...reaction, restart, shadowed: is.flatMap(holder => shadowedOn(holder, after, role)) };
}

function shadowedOn({ node, source, priority }: RoleAssignment, overlays: KnownOverlays, role: string): ShadowedRole[] {
  if (source.from === 'overlay') return [];
  const by = `${[source.from, source.name].filter(Boolean).join(' ')} (${priority})`;
  const isShadowed = (overlay: Overlay): boolean =>
    overlay.roles.some(other => sameName(other.name, role)) &&
    overlay.nodes.includes(node) &&
    overlay.priority >= 0 &&
    overlay.priority < priority;
  return [...overlays.values()].flatMap(overlay =>
    overlay && isShadowed(overlay) ? { node, overlay: overlay.name, by } : [],
  );
}

/**
 * Converts the effects of an overlay change to risks for the guard. Their `becomes` field is the overlay after the
 * change.
 */
export async function effectRisks(
  head: Probe,
  effects: Effects,
  after: KnownOverlays,
  access: ClusterAccess,
): Promise<readonly Risk[]> {
  const { start } = effects;
  const configuration = [...after].map(
    ([overlay, becomes], index): Risk => ({
      kind: 'configuration',
      overlay,
      ...(becomes === undefined ? {} : { becomes, summary: summarizeOverlay(becomes) }),
      // The starts are reported with one overlay only, because all changes are in one commit.
      ...(index === after.size - 1 && start.length > 0 ? { starts: start, ...settingsOn(start, effects) } : {}),
    }),
  );
  return [...(await outagesOf(head, effects, access)), ...configuration];
}
