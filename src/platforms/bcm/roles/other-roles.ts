import type { Probe } from '../../../core/host.ts';
import { CmshReading } from '../client/cmsh.ts';
import { effectiveRolesQuery } from '../devices.ts';

/** Reads the names of a node's roles besides that of etcd. Returns undefined if cmsh does not report them. */
export async function readOtherRoles(head: Probe, node: string): Promise<readonly string[] | undefined> {
  const roles = (await new CmshReading(head).tryToAsk(effectiveRolesQuery([node])))?.get(node);
  return roles && [...new Set(roles.map(({ role }) => role))].filter(role => role.toLowerCase() !== 'etcd::host');
}
