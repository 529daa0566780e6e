// Reads static pods from their manifests. Using quorate's own parser here would hide that parser's bugs.

import { parseDocument } from 'yaml';
import { memoize } from '../../core/cache/memoize.ts';
import type { Disk } from '../disk.ts';
import type { Unit } from '../units.ts';

export const KUBERNETES = '/etc/kubernetes';

export const POD_NAMES = ['etcd', 'kube-apiserver'] as const;
export type PodName = (typeof POD_NAMES)[number];

/**
 * Returns the name under which a machine tracks a pod's process. It is the name of the unit that runs the same program
 * on other platforms.
 */
export const processName = (pod: PodName): string => `${pod}.service`;

export const manifestPath = (pod: PodName): string => `${KUBERNETES}/manifests/${pod}.yaml`;
export const stoppedPath = (pod: PodName): string => `${KUBERNETES}/${pod}.yaml.stopped`;

/** Returns the path of the manifest, also if it was moved out of the kubelet's folder. */
export const findManifest = (disk: Disk, pod: PodName): string | undefined =>
  [manifestPath(pod), stoppedPath(pod)].find(path => disk.find(path));

/** The commands are cached by the text of their manifest, because parsing YAML would take most of a run's time. */
const commandIn = memoize((text): readonly string[] => {
  const document = parseDocument(text);
  const written: unknown = document.errors.length === 0 && document.toJS()?.spec?.containers?.[0]?.command;
  return Array.isArray(written) ? written.map(String) : [];
});

/** Describes a pod as a unit. Returns undefined if `name` is not the process of a pod with a valid manifest. */
export function readPodAsUnit(disk: Disk, name: string): Unit | undefined {
  const pod = POD_NAMES.find(one => processName(one) === name);
  const path = pod && findManifest(disk, pod);
  if (path === undefined) return undefined;
  const command = commandIn(disk.text(path) ?? '');
  if (command.length === 0) return undefined;
  return {
    path,
    dropIns: [],
    directives: [],
    command,
    environment: [],
    environmentFiles: [],
    type: 'simple',
    user: 'root',
    // The kubelet restarts the pod, so systemd must not.
    restart: 'no',
    restartMs: 0,
    startTimeoutMs: Number.POSITIVE_INFINITY,
  };
}
