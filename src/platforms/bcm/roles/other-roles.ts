import type { Probe } from '../../../core/host.ts';
import { effectiveRolesQuestion } from '../devices.ts';
import { ask, Unreadable } from '../session.ts';

/** Reads the names of a node's roles besides that of etcd. Returns undefined if cmsh does not report them. */
export async function readOtherRoles(head: Probe, node: string): Promise<readonly string[] | undefined> {
  const { commands, parse } = effectiveRolesQuestion([node]);
  try {
    const roles = parse((await ask(head, 'cmsh', commands)) ?? '')?.get(node);
    return roles && [...new Set(roles.map(({ role }) => role))].filter(role => role.toLowerCase() !== 'etcd::host');
  } catch (error) {
    if (error instanceof Unreadable) return undefined;
    throw error;
  }
}
