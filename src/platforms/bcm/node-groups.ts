// Asks cmsh which nodes a category, a group, a rack, a role or an overlay has.

import type { Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import type { NodeGroup, ReadGroup } from '../../core/platform/node-selection.ts';
import { GROUP_OPTIONS } from '../../host/shell-analysis/programs/cmsh-devices.ts';
import { CmshReading, ifReadable } from './client/cmsh.ts';
import { type EffectiveRole, winningRole } from './devices.ts';
import { appliesTo, sameName } from './overlay.ts';
import { headOf } from './provisioning.ts';
import { readOverlay } from './read-overlay.ts';
import { groupQuery } from './roles/site-roles.ts';
import { isName } from './script.ts';
import { readDevices, readEffectiveRoles } from './session.ts';

/** Returns a reader of groups for one selection. If cmsh cannot say which nodes a group has, the inventory may. */
export function groupReader(probe: Probe): ReadGroup {
  const cmsh = new CmshReading(headOf(probe));
  return async group => {
    const nodes = await orNothing(() => ifReadable(readGroup(cmsh, group)));
    return nodes ?? inInventory(probe, group);
  };
}

async function readGroup(cmsh: CmshReading, group: NodeGroup): Promise<readonly string[] | undefined> {
  if (group.kind === 'etcd-role') {
    const { source } = group;
    return await withRole(
      cmsh,
      'Etcd::Host',
      role => !source || (role.from === source.from && sameName(role.source, source.name)),
    );
  }
  if (group.kind === 'rest-of-overlay') return await restOfOverlay(cmsh, group);
  const { kind, name } = group;
  // `foreach -l` may know only the roles that a device has by itself.
  if (kind === 'role') return await withRole(cmsh, name, () => true);
  if (kind === 'category' || (kind === 'type' && sameName(name, 'headnode'))) {
    const devices = await readDevices(cmsh);
    const selected = devices.filter(device =>
      kind === 'type' ? device.kind === 'head' : sameName(device.category, name),
    );
    return selected.map(device => device.name);
  }
  return isName(name) ? await cmsh.tryToAsk(groupQuery(GROUP_OPTIONS[kind], name)) : undefined;
}

async function restOfOverlay(
  cmsh: CmshReading,
  { name, without }: Extract<NodeGroup, { kind: 'rest-of-overlay' }>,
): Promise<readonly string[]> {
  const [overlay, devices] = await Promise.all([readOverlay(cmsh, name, [], 'Etcd::Host'), readDevices(cmsh)]);
  if (!overlay) return [];
  const rest = { ...overlay, ...(without === 'allheadnodes' ? { allHeadNodes: false } : { [without]: [] }) };
  return devices.filter(device => appliesTo(rest, device)).map(device => device.name);
}

/** Returns the devices with a role. On a large site, those that run neither etcd nor an API server are left out. */
async function withRole(
  cmsh: CmshReading,
  name: string,
  isWanted: (role: EffectiveRole) => boolean,
): Promise<readonly string[]> {
  const devices = (await readDevices(cmsh)).map(device => device.name);
  const roles = await readEffectiveRoles(cmsh, devices);
  return devices.filter(device => {
    const role = winningRole(roles.get(device) ?? [], name);
    return role !== undefined && isWanted(role);
  });
}

/** BCM's inventory has a group for each category, and one for etcd's role. */
function inInventory(probe: Probe, group: NodeGroup): readonly string[] | undefined {
  if (group.kind === 'rest-of-overlay' || (group.kind === 'etcd-role' && group.source)) return undefined;
  const isOfEtcd = group.kind === 'etcd-role' || (group.kind === 'role' && sameName(group.name, 'Etcd::Host'));
  const nodes = probe.group(isOfEtcd ? 'etcd' : group.name);
  return nodes.length > 0 ? nodes : undefined;
}
