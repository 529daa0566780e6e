// The exclude lists of a node, which keep paths from being deleted when it is synchronized with its software image.
import { posix } from 'node:path';
import type { CmObject, State } from '../state.ts';
import { categoryOf, effectiveRoles } from './effective-roles.ts';
import { desiredUnits } from './etcd-unit.ts';

/** `sync` is a boot in mode AUTO, and `update` is `imageupdate`. */
export type SyncMode = 'sync' | 'update';

const PROPERTIES = { sync: 'excludelistsyncinstall', update: 'excludelistupdate' } as const;

/** The vendor's manual shows `/data` and `/home`. The others are assumed, and none of them is about etcd. */
export const DEFAULT_EXCLUDE_LIST: readonly string[] = [
  '# Files that exist on a node and match one of these patterns are neither modified nor deleted.',
  ...'/cm/shared /data /dev /home /proc /root /run /sys /tmp'.split(' ').map(path => `- ${path}/*`),
  ...'cache lib/dbus lib/systemd log spool tmp'.split(' ').map(path => `- /var/${path}/*`),
];

/** The lists that roles bring are not documented, so each role protects only what its service needs. */
const KUBELET_EXCLUDES = ['- /etc/kubernetes/manifests/', '- /etc/kubernetes/pki/'];

/** Returns the operational list: that of the node or else of its category, and the entries of its roles. */
export function excludeListOf(state: State, device: CmObject, mode: SyncMode): readonly string[] {
  const lists = [device, categoryOf(state, device)].map(object => object?.values[PROPERTIES[mode]]);
  const own = lists.find(list => typeof list === 'object' && list.length > 0);
  const hasKubelet = effectiveRoles(state, device).some(({ role }) => role.name === 'Kubelet');
  return [
    ...(typeof own === 'object' ? own : DEFAULT_EXCLUDE_LIST),
    ...etcdExcludes(state, device),
    ...(hasKubelet ? KUBELET_EXCLUDES : []),
  ];
}

function etcdExcludes(state: State, device: CmObject): readonly string[] {
  const unit = desiredUnits(state).get(device.name);
  if (!unit) return [];
  const walDir = /--wal-dir=([^\s"]+)/.exec(unit.text)?.[1];
  const authority = /--trusted-ca-file=([^\s"]+)/.exec(unit.text)?.[1];
  const certificates = [unit.certificate, unit.key, authority].flatMap(path => (path ? [posix.dirname(path)] : []));
  const directories = new Set([unit.spool, ...(walDir ? [walDir] : []), ...certificates]);
  // rsync sees the folder of the installed version, and not the link `current` to it.
  const files = [...unit.files, ...unit.environmentModules].map(({ path }) => path.replace('/current/', '/*/'));
  return [...[...directories].map(path => `- ${path}/`), ...files.map(path => `- ${path}`)];
}
