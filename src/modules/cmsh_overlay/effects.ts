// Predicts what a change of overlays does to etcd, according to the vendor's transcripts (article, 5.1, 6.3, 6.5). When
// a node gains the role, BCM restarts etcd on all other nodes at once. When a node loses it, BCM stops etcd there. When
// the role of a node comes from another source or has other options, BCM restarts etcd only there.
//
// No source says whether the other nodes keep running when one loses the role, so their restart counts as possible.

import type { ClusterAccess, Risk, ServiceRisk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { changedFlags } from '../../etcd/model/options.ts';
import { readReactionMs } from '../../platforms/bcm/commits/pace.ts';
import type { Device, EffectiveRole } from '../../platforms/bcm/devices.ts';
import { winningRole } from '../../platforms/bcm/devices.ts';
import { appliesTo, type Overlay, sameMembers, sameName, summarizeOverlay } from '../../platforms/bcm/overlay.ts';
import { serviceRisk } from '../common/service-risk.ts';

/** Overlays by name; `undefined` for one that does not exist. */
export type KnownOverlays = ReadonlyMap<string, Overlay | undefined>;

/** The nodes and their current roles. */
export interface NodeRoles {
  readonly devices: readonly Device[];
  readonly roles: ReadonlyMap<string, readonly EffectiveRole[]>;
}

/** The source of a node's etcd role, with the settings that decide how etcd is started. */
interface RoleAssignment {
  readonly source: string;
  readonly priority: number;
  readonly options: string;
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
    const source = [winner.from, winner.source].filter(Boolean).join(' ');
    candidates.push({ source, priority: winner.priority ?? 0, options: '', etcdCluster: undefined });
  }
  for (const overlay of known.values()) {
    const found = overlay?.roles.find(other => sameName(other.name, role));
    if (overlay === undefined || found === undefined || overlay.priority < 0 || !appliesTo(overlay, node)) continue;
    const options = found.options.join('\n');
    const source = `overlay ${overlay.name}`;
    candidates.push({ source, priority: overlay.priority, options, etcdCluster: found.etcdCluster });
  }
  return candidates.toSorted((a, b) => b.priority - a.priority)[0];
}

/** Returns the options of the role on a node, or none if the role does not come from an overlay in `known`. */
export function roleOptionsOn(node: string, known: KnownOverlays, current: NodeRoles, role: string): readonly string[] {
  const device = current.devices.find(({ name }) => name === node);
  return optionsOf(device && assignmentOn(device, known, current, role));
}

const optionsOf = (assignment: RoleAssignment | undefined): readonly string[] => assignment?.options.match(/.+/g) ?? [];

/** The nodes on which a change starts, stops or restarts etcd. */
export interface Effects {
  readonly start: readonly string[];
  readonly stop: readonly string[];
  readonly restart: readonly string[];
  /** The nodes that keep the role while another one loses it, unless their restart is certain. */
  readonly mayRestart: readonly string[];
  readonly shadowed: readonly ShadowedRole[];
  /**
   * The role's options for each node that gains the role or whose options change. BCM rewrites the units of these
   * nodes.
   */
  readonly roleOptions: Readonly<Record<string, readonly string[]>>;
  /** For each of these nodes whose flags change: the new and the removed ones. */
  readonly changedOptions: NonNullable<ServiceRisk['changedOptions']>;
}

/** `remainingRoles` are the nodes' roles without those that the same change takes off their devices. */
export function effectsOf(
  before: KnownOverlays,
  after: KnownOverlays,
  current: NodeRoles,
  role: string,
  remainingRoles = current.roles,
): Effects {
  const start: string[] = [];
  const stop: string[] = [];
  const changed: string[] = [];
  const remaining: string[] = [];
  const shadowed: ShadowedRole[] = [];
  const clusters = new Set<string>();
  const assignments = current.devices.map(device => {
    const was = assignmentOn(device, before, current, role);
    const is = assignmentOn(device, after, { ...current, roles: remainingRoles }, role);
    if (was === undefined && is !== undefined && is.etcdCluster !== undefined) clusters.add(is.etcdCluster);
    return { device, was, is };
  });
  for (const { device, was, is } of assignments) {
    const { name } = device;
    if (was === undefined && is !== undefined) start.push(name);
    if (was !== undefined && is === undefined) stop.push(name);
    if (was !== undefined && is !== undefined) {
      // BCM does not restart other etcd clusters. If the cluster is unknown, assume that it is the same.
      const cluster = is.etcdCluster;
      if (cluster === undefined || clusters.size === 0 || clusters.has(cluster)) remaining.push(name);
      if (was.source !== is.source || !sameMembers(optionsOf(was), optionsOf(is))) changed.push(name);
    }
    for (const overlay of after.values()) {
      const hasRole = overlay?.roles.some(other => sameName(other.name, role)) ?? false;
      if (overlay === undefined || !hasRole || overlay.priority < 0 || is === undefined) continue;
      if (overlay.nodes.includes(name) && !is.source.startsWith('overlay ') && is.priority > overlay.priority) {
        shadowed.push({ node: name, overlay: overlay.name, by: `${is.source} (${is.priority})` });
      }
    }
  }
  const restart = start.length > 0 ? [...new Set([...remaining, ...changed])] : changed;
  const rewritten = assignments.filter(({ device }) => start.includes(device.name) || changed.includes(device.name));
  const roleOptions = Object.fromEntries(rewritten.map(({ device, is }) => [device.name, optionsOf(is)]));
  const changedOptions = Object.fromEntries(
    rewritten
      .filter(({ was, is }) => differInFlags(optionsOf(was), optionsOf(is)))
      .map(({ device, was, is }) => [device.name, changedFlags(optionsOf(was), optionsOf(is))]),
  );
  const mayRestart = stop.length > 0 ? remaining.filter(name => !restart.includes(name)) : [];
  return { start, stop, restart, mayRestart, shadowed, roleOptions, changedOptions };
}

/** An option without its dashes is not a flag, but the guard must still see it. */
const differInFlags = (before: readonly string[], after: readonly string[]): boolean =>
  Object.keys(changedFlags(before, after)).length > 0 ||
  after.some(word => !word.startsWith('-') && !before.includes(word));

/** Describes the restart that may follow a stop. It leaves out the nodes that the inventory has in another etcd cluster. */
export async function possibleRestartOf(
  head: Probe,
  { stop, mayRestart }: Effects,
): Promise<ServiceRisk['mayRestart']> {
  const clusterOf = (node: string) =>
    head.clusters.findLast(({ group }) => head.group(group).includes(node)) ?? head.cluster;
  const hosts = mayRestart.filter(node => stop.some(stopped => clusterOf(stopped).name === clusterOf(node).name));
  return hosts.length > 0 ? { by: 'BCM', hosts, withinMs: await readReactionMs(head) } : undefined;
}

/**
 * Converts the effects of an overlay change to risks for the guard. Their `becomes` field is the overlay after the
 * change.
 */
export function effectRisks(
  effects: Effects,
  after: KnownOverlays,
  access: ClusterAccess,
  mayRestart: ServiceRisk['mayRestart'],
): readonly Risk[] {
  const { start, restart, stop, roleOptions } = effects;
  const changedOn = (hosts: readonly string[]): Pick<ServiceRisk, 'changedOptions'> => {
    const changed = Object.entries(effects.changedOptions).filter(([host]) => hosts.includes(host));
    return changed.length > 0 ? { changedOptions: Object.fromEntries(changed) } : {};
  };
  const service = (effect: 'stop' | 'restart', hosts: readonly string[]): Risk[] => {
    if (hosts.length === 0) return [];
    const risk = serviceRisk(effect, hosts, access);
    if (effect === 'stop' && mayRestart) return [{ ...risk, mayRestart }];
    return [hosts.some(host => host in roleOptions) ? { ...risk, roleOptions, ...changedOn(hosts) } : risk];
  };
  const configuration = [...after].map(
    ([overlay, becomes], index): Risk => ({
      kind: 'configuration',
      overlay,
      ...(becomes === undefined ? {} : { becomes, summary: summarizeOverlay(becomes) }),
      // The starts are reported with one overlay only, because all changes are in one commit.
      ...(index === after.size - 1 && start.length > 0 ? { starts: start, roleOptions, ...changedOn(start) } : {}),
    }),
  );
  return [...service('stop', stop), ...service('restart', restart), ...configuration];
}
