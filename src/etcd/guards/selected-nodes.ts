// Replaces a selection of nodes, such as a category, by the nodes that the platform names for it.

import type { Risk } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { resolveSelection } from '../../core/platform/node-selection.ts';
import { nodeOf } from '../client/find-member.ts';
import { readCluster } from '../client/read-cluster.ts';

/**
 * Returns a risk with the hosts that its command selects, or undefined if etcd has nothing to do with any of them. If
 * they cannot be determined, the risk stays as the command's text has it.
 */
export async function withSelectedNodes(risk: Risk, probe: Probe): Promise<Risk | undefined> {
  if ((risk.kind !== 'service' && risk.kind !== 'start') || !risk.selection) return risk;
  const { selection, ...asWritten } = risk;
  const { anyHost: _, ...rest } = asWritten;
  const { groupReader, configuration } = probe.platform.provisioner ?? {};
  const readGroup = groupReader?.(probe);
  const selected = readGroup && (await resolveSelection(selection, readGroup));
  if (!selected) return asWritten;
  const roleEdit = risk.kind === 'service' ? risk.roleEdit : undefined;
  // A category can have thousands of nodes, which the guard must not log in to.
  const ofEtcd = selected.size > 0 && roleEdit !== 'gain' ? await hostsOfEtcd(probe) : selected;
  const hosts = [...selected].filter(host => ofEtcd?.has(host) ?? true);
  if (hosts.length === 0) return undefined;
  if (!roleEdit || !configuration) return { ...rest, hosts };

  const holders = await resolveSelection({ kind: 'etcd-role' }, readGroup);
  if (!holders) return asWritten;
  const outage = await configuration.outageOfEdit(probe, roleEdit, { edited: new Set(hosts), holders });
  return outage && { ...rest, ...outage };
}

/** Returns the hosts that have etcd's role or a member. Undefined if a member's host is unknown. */
async function hostsOfEtcd(probe: Probe): Promise<ReadonlySet<string> | undefined> {
  const withRole = probe.clusters.flatMap(({ group }) => probe.group(group));
  const clusters = probe.clusters.filter(({ group }) => probe.group(group).length > 0);
  const views = await Promise.all(clusters.map(({ access }) => orNothing(() => readCluster(probe, access))));
  const withMember = views.flatMap(view => view?.cluster.members.map(member => nodeOf(probe, member)) ?? [undefined]);
  return withMember.every(host => host !== undefined) ? new Set([...withRole, ...withMember]) : undefined;
}
