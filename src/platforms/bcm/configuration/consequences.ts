// The one rule for what CMDaemon does after a commit, according to the vendor's transcripts (article, 5.1, 6.3, 6.5).
// It stops etcd on a node that loses the role, and restarts it where the role has another source or other settings. When a
// node gains the role, it starts etcd there, and restarts it on all other nodes at once.
//
// No source says whether the other nodes keep running when one loses the role, so their restart counts as possible.

import type { ClusterAccess, Risk, ServiceRisk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import type { Configuration, Consequences, NodeWithRole } from '../../../core/platform/configuration.ts';
import type { RoleEdit } from '../../../core/platform/node-selection.ts';
import { withoutUndefined } from '../../../core/without-undefined.ts';
import { readHostsToProtect } from '../../../etcd/client/survey/evidence.ts';
import { changedFlags } from '../../../etcd/model/options.ts';
import { bcmCluster } from '../cluster.ts';
import { readReactionMs } from '../commits/pace.ts';
import { exposureAtBoot, keepsData } from '../data-protection.ts';
import { sameMembers } from '../overlay.ts';
import { CLEARED_DEVICES, headOf } from '../provisioning.ts';
import { readYesNo } from '../values.ts';
import { isSameObject } from './objects.ts';

/** A node with etcd's role. A caller that knows only the overlays leaves out the role's other properties. */
export type RoleHolder = Pick<NodeWithRole, 'node' | 'source' | 'options'> &
  Partial<Pick<NodeWithRole, 'identity' | 'settings'>>;

/** The nodes on which a commit starts, stops or restarts etcd. */
export interface Reaction {
  readonly start: readonly string[];
  readonly stop: readonly string[];
  readonly restart: readonly string[];
  /** The nodes that keep the role while another one loses it, unless their restart is expected anyway. */
  readonly mayRestart: readonly string[];
  /** The role's options for each node whose unit BCM writes anew. */
  readonly roleOptions: NonNullable<ServiceRisk['roleOptions']>;
  /** For each of these nodes whose settings change: the new and the removed flags, as far as they are known. */
  readonly changedOptions: NonNullable<ServiceRisk['changedOptions']>;
}

const namesOf = (nodes: readonly RoleHolder[]): readonly string[] => nodes.map(({ node }) => node);

/** Applies the rule to the nodes that have the role of one etcd cluster before and after a commit. */
export function reactionTo(before: readonly RoleHolder[], after: readonly RoleHolder[]): Reaction {
  const earlier = new Map(before.map(holder => [holder.node, holder]));
  const gained = after.filter(({ node }) => !earlier.has(node));
  // With another data directory or peer URL, the member does not come back.
  const remaining = after.filter(is => earlier.has(is.node) && earlier.get(is.node)?.identity === is.identity);
  const changed = remaining.filter(is => isChanged(earlier.get(is.node) ?? is, is));
  const stop = namesOf(before).filter(node => !namesOf(remaining).includes(node));
  const restart = namesOf(gained.length > 0 ? remaining : changed);
  const rewritten = after.filter(is => gained.includes(is) || changed.includes(is));
  const changedOptions = rewritten.flatMap(is => {
    const was = earlier.get(is.node) ?? { ...is, options: [] };
    return hasOtherSettings(was, is) ? [[is.node, changedFlags(was.options, is.options)] as const] : [];
  });
  return {
    start: namesOf(gained),
    stop,
    restart,
    mayRestart: stop.length > 0 ? namesOf(remaining).filter(node => !restart.includes(node)) : [],
    roleOptions: Object.fromEntries(rewritten.map(({ node, options }) => [node, options])),
    changedOptions: Object.fromEntries(changedOptions),
  };
}

function isChanged(was: RoleHolder, is: RoleHolder): boolean {
  const hasMoved = was.source.from !== is.source.from || was.source.name !== is.source.name;
  return hasMoved || !sameMembers(was.options, is.options) || hasOtherSettings(was, is);
}

function hasOtherSettings(was: RoleHolder, is: RoleHolder): boolean {
  // An option without its dashes is not a flag, but the guard must still see it.
  const hasNewWord = is.options.some(word => !word.startsWith('-') && !was.options.includes(word));
  const now = JSON.parse(is.settings ?? '{}');
  // The reading in a journal of format 15 has fewer properties.
  const hasOtherProperty = Object.entries(JSON.parse(was.settings ?? '{}')).some(
    ([property, values]) => JSON.stringify(now[property]) !== JSON.stringify(values),
  );
  return hasNewWord || hasOtherProperty || Object.keys(changedFlags(was.options, is.options)).length > 0;
}

/** Returns the fields by which a risk tells the guard of the new settings on its hosts. */
export function settingsOn(
  hosts: readonly string[],
  { roleOptions, changedOptions }: Reaction,
): Pick<ServiceRisk, 'roleOptions' | 'changedOptions'> {
  if (!hosts.some(host => host in roleOptions)) return {};
  const changed = Object.entries(changedOptions).filter(([host]) => hosts.includes(host));
  return changed.length > 0 ? { roleOptions, changedOptions: Object.fromEntries(changed) } : { roleOptions };
}

/** Returns the stops and restarts of a reaction as risks for the guard. */
export async function outagesOf(
  head: Probe,
  reaction: Reaction,
  access: ClusterAccess,
): Promise<readonly ServiceRisk[]> {
  const { stop, restart } = reaction;
  const outage = (effect: 'stop' | 'restart', hosts: readonly string[]): ServiceRisk => ({
    kind: 'service',
    effect,
    hosts,
    together: hosts.length > 1,
    access,
  });
  const risks: readonly ServiceRisk[] = [
    { ...outage('stop', stop), ...withoutUndefined({ mayRestart: await possibleRestartOf(head, reaction) }) },
    { ...outage('restart', restart), isDeferred: true, ...settingsOn(restart, reaction) },
  ];
  return risks.filter(({ hosts }) => hosts.length > 0);
}

/** Describes the restart that may follow a stop. It leaves out the nodes that the inventory has in another etcd cluster. */
async function possibleRestartOf(head: Probe, { stop, mayRestart }: Reaction): Promise<ServiceRisk['mayRestart']> {
  const clusterOf = (node: string) =>
    head.clusters.findLast(({ group }) => head.group(group).includes(node)) ?? head.cluster;
  const hosts = mayRestart.filter(node => stop.some(stopped => clusterOf(stopped).name === clusterOf(node).name));
  return hosts.length > 0 ? { by: 'BCM', hosts, withinMs: await readReactionMs(head) } : undefined;
}

/** Applies the rule to an edit that a command of cmsh names. The words show neither its options nor whether it is made. */
export async function outageOfEdit(
  probe: Probe,
  edit: RoleEdit,
  { edited, holders }: Readonly<Record<'edited' | 'holders', ReadonlySet<string>>>,
): Promise<Pick<ServiceRisk, 'hosts' | 'mayRestart'> | undefined> {
  const having = (nodes: ReadonlySet<string>, name = 'as it is'): readonly RoleHolder[] =>
    [...nodes].map(node => ({ node, source: { from: 'overlay', name }, options: [] }));
  const before = having(edit === 'gain' ? holders : edited.union(holders));
  const after = {
    gain: having(holders.union(edited)),
    loss: having(holders.difference(edited)),
    change: [...having(holders.difference(edited)), ...having(edited, 'edited')],
  }[edit];
  const [outage] = await outagesOf(headOf(probe), reactionTo(before, after), {});
  return outage && withoutUndefined({ hosts: outage.hosts, mayRestart: outage.mayRestart });
}

/** Applies the rule to two readings of BCM. Returns the consequences for each cluster that has any. */
export async function consequencesOf(
  probe: Probe,
  before: Configuration,
  after: Configuration,
): Promise<readonly Consequences[]> {
  const clusters = [...new Set([...before.nodes, ...after.nodes].map(({ cluster }) => cluster))];
  const all = clusters.map(cluster => {
    const nodesIn = ({ nodes }: Configuration) => nodes.filter(node => node.cluster === cluster);
    return consequencesIn(headOf(probe), cluster, nodesIn(before), nodesIn(after));
  });
  return (await Promise.all([...all, endedProtections(probe, before, after)])).filter(
    ({ changes }) => changes.length > 0,
  );
}

async function endedProtections(probe: Probe, before: Configuration, after: Configuration): Promise<Consequences> {
  const keepsDataIn = ({ objects }: Configuration, node: string): boolean => {
    const { values = {} } = objects.find(object => isSameObject(object, { from: 'node', name: node })) ?? {};
    const [installMode = '', nextInstallMode = ''] = [values.installmode?.[0], values.nextinstallmode?.[0]];
    if (values[CLEARED_DEVICES]?.length) return false;
    return keepsData({ installMode, nextInstallMode, dataNode: readYesNo(values.datanode ?? []) === true });
  };
  const hosts = (await readHostsToProtect(probe)).filter(
    node => keepsDataIn(before, node) && !keepsDataIn(after, node),
  );
  const changes = hosts.length > 0 ? [`ended the protection of ${hosts.join(', ')}`] : [];
  return {
    cluster: probe.cluster.name,
    changes,
    effects: [],
    wipes: [{ ...exposureAtBoot(hosts), ifProtected: true }],
  };
}

async function consequencesIn(
  head: Probe,
  cluster: string,
  before: readonly NodeWithRole[],
  after: readonly NodeWithRole[],
): Promise<Consequences> {
  const { access } = bcmCluster(cluster);
  const reaction = reactionTo(before, after);
  const { start: starts, stop, restart, roleOptions } = reaction;
  const overlay = after.find(({ node }) => starts.includes(node))?.source.name;
  const ofStarts: readonly Risk[] =
    overlay === undefined ? [] : [{ kind: 'configuration', overlay, starts, ...settingsOn(starts, reaction) }];
  const harmed = after.filter(({ harmOfBoot }) => harmOfBoot !== undefined);
  const endangered = harmed.filter(is => before.some(was => was.node === is.node && was.harmOfBoot !== is.harmOfBoot));
  const hosts = namesOf(harmed);
  const clause = (nodes: readonly string[], text: string): string[] =>
    nodes.length === 0 ? [] : [text.replace('NODES', () => nodes.join(', '))];
  const keepsRole = (node: string): boolean => namesOf(after).includes(node);
  const changes = [
    ...clause(
      stop.filter(node => !keepsRole(node)),
      "taken etcd's role from NODES",
    ),
    ...clause(starts, "given etcd's role to NODES"),
    ...clause(stop.filter(keepsRole), 'given etcd on NODES another data directory or peer URL'),
    ...clause(
      restart.filter(node => node in roleOptions),
      "changed etcd's settings on NODES",
    ),
    ...clause(namesOf(endangered), `given NODES ${endangered[0]?.harmOfBoot}`),
  ];
  return {
    cluster,
    changes,
    effects: [...(await outagesOf(head, reaction, access)), ...ofStarts],
    wipes:
      endangered.length > 0 ? [{ kind: 'service', effect: 'wipe', hosts, together: hosts.length > 1, access }] : [],
  };
}
