import { type CmshReading, Unreadable } from './client/cmsh.ts';
import { type Overlay, type OverlayRole, sameName } from './overlay.ts';
import { overlayPath, parseTogether, parseWithRest, readTogether, rolePath, type Values } from './reading.ts';
import { lacksOverlay, readObject } from './session.ts';
import { readInteger, readNames, readNodes, readYesNo } from './values.ts';

const OVERLAY_PROPERTIES = ['priority', 'allheadnodes', 'nodes', 'categories'];
const ETCD_ROLE_PROPERTIES = ['options', 'etcdcluster'];

/**
 * Reads an overlay with those of `roles` that it has. The role `etcdRole` includes the name of the etcd cluster.
 * Returns undefined if the overlay does not exist.
 */
export async function readOverlay(
  cmsh: CmshReading,
  name: string,
  roles: readonly string[],
  etcdRole: string,
): Promise<Overlay | undefined> {
  if (await lacksOverlay(cmsh, name)) return undefined;
  const reading = readWithEtcdRole(cmsh, name, etcdRole);
  const valuesOfRole = async (role: string): Promise<Values | undefined> => {
    if (sameName(role, etcdRole)) return (await reading).ofRole;
    return await readObject(cmsh, rolePath(name, role.toLowerCase()), ['options']);
  };
  const found = Promise.all(roles.map(async role => parseRole(role, await valuesOfRole(role))));
  const [{ values }] = await Promise.all([reading, found]);
  if (values === undefined) return undefined;
  const priority = readInteger(values.get('priority') ?? []);
  const allHeadNodes = readYesNo(values.get('allheadnodes') ?? []);
  const nodes = readNodes(values.get('nodes') ?? []);
  if (priority === undefined || allHeadNodes === undefined || nodes === undefined) {
    const shown = JSON.stringify(Object.fromEntries(values));
    throw new Unreadable(`cannot parse what cmsh on ${cmsh.probe.name} prints for the overlay ${name}: ${shown}`);
  }
  return {
    name,
    priority,
    allHeadNodes,
    nodes,
    categories: readNames(values.get('categories') ?? []),
    roles: (await found).filter(role => role !== undefined),
  };
}

/** Reads an overlay and its etcd role with one cmsh process, if both exist and the output is unambiguous. */
async function readWithEtcdRole(
  cmsh: CmshReading,
  name: string,
  etcdRole: string,
): Promise<{ readonly values: Values | undefined; readonly ofRole: Values | undefined }> {
  const overlay = overlayPath(name);
  const role = rolePath(name, etcdRole.toLowerCase());
  const roleCommands = readTogether(role, ETCD_ROLE_PROPERTIES).slice(overlay.enter.length);
  const stdout = await cmsh.ask([...readTogether(overlay, OVERLAY_PROPERTIES), ...roleCommands]);
  const together = parseWithRest(overlay, OVERLAY_PROPERTIES, stdout ?? '');
  const ofRole = together && parseTogether(role, ETCD_ROLE_PROPERTIES, together.rest);
  if (together && ofRole) return { values: together.values, ofRole };

  const values = await readObject(cmsh, overlay, OVERLAY_PROPERTIES);
  if (stdout === undefined) return { values, ofRole: undefined };
  return { values, ofRole: await readObject(cmsh, role, ETCD_ROLE_PROPERTIES) };
}

function parseRole(name: string, values: Values | undefined): OverlayRole | undefined {
  if (values === undefined) return undefined;
  const etcdCluster = values.get('etcdcluster')?.[0]?.trim();
  const options = (values.get('options') ?? []).map(line => line.trim());
  return { name, options, etcdCluster };
}
