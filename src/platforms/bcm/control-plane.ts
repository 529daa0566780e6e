import { type CmshQuery, type EffectiveRole, winningRole } from './devices.ts';
import { type RoleSource, rolePathAt } from './etcd-role.ts';
import { parseTogether, readTogether } from './reading.ts';
import { readYesNo } from './values.ts';

/**
 * In BCM 9, the Kubernetes API server has its own role. Since BCM 10, a property of the kubelet's role shows whether
 * the node runs one.
 */
const API_SERVER = /^kubernetes::apiserver$/i;
const KUBELET = /^(\w+::)?kubelet$/i;

/** Returns the nodes on which BCM runs an API server. `ask` resolves to undefined if cmsh's output cannot be parsed. */
export async function nodesWithApiServer(
  roles: ReadonlyMap<string, readonly EffectiveRole[]>,
  ask: <T>(question: CmshQuery<T>) => Promise<T | undefined>,
): Promise<readonly string[]> {
  const known = new Map<string, Promise<boolean | undefined>>();
  const isControlPlane = ({ from, source: name, role }: EffectiveRole): Promise<boolean | undefined> => {
    const key = JSON.stringify([from, name, role]);
    return known.getOrInsertComputed(key, () => ask(controlPlaneQuery({ from, name }, role)));
  };
  const found = [...roles].map(async ([node, all]) => {
    const kubelet = winningRole(all, all.find(({ role }) => KUBELET.test(role))?.role ?? '');
    const has = all.some(({ role }) => API_SERVER.test(role)) || (kubelet && (await isControlPlane(kubelet)));
    return has ? [node] : [];
  });
  return (await Promise.all(found)).flat();
}

export function controlPlaneQuery(source: RoleSource, role: string): CmshQuery<boolean> {
  const path = rolePathAt(source, role.toLowerCase());
  return {
    commands: readTogether(path, ['controlplane']),
    parse: stdout => readYesNo(parseTogether(path, ['controlplane'], stdout)?.get('controlplane') ?? []),
  };
}
