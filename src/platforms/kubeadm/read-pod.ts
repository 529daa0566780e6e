// Reads the state of etcd's static pod on a host.

import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Out, Probe } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import type { StartConditions } from '../../core/platform/settings.ts';
import type { EtcdSettings, HostSettings, Launch } from '../../etcd/model/settings.ts';
import { cachedOutput } from '../../host/read-cache.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { ETCD_MANIFEST, READ_STATIC_POD } from '../../host/scripts/static-pod.ts';
import { parseSections, processStartMs } from '../../host/sections.ts';
import { assignments } from '../systemd/unit-syntax.ts';
import { type Manifest, type Pod, parsePod, settingsOnHost, whyMalformed } from './manifest.ts';

export interface EtcdProcess {
  readonly pid: number;
  readonly ageMs: number;
  readonly settings: EtcdSettings;
}

export interface PodState {
  /** The manifest in the kubelet's folder, or else the one that quorate has moved away. */
  readonly manifest: Manifest | undefined;
  /** The parsed manifest. Undefined if the manifest is missing or malformed. */
  readonly pod: Pod | undefined;
  /** True if the manifest is in the kubelet's folder. */
  readonly isEnabled: boolean;
  /**
   * Other files in the kubelet's folder that describe etcd's pod. The kubelet may run one of them instead of the
   * manifest.
   */
  readonly copies: readonly string[];
  readonly running: EtcdProcess | undefined;
  readonly others: readonly EtcdProcess[];
  /** The paths of the logs, one for each recent start of the container. */
  readonly logs: readonly string[];
  /** The number of times that the kubelet has restarted the container. */
  readonly restarts: number;
  readonly hasKubelet: boolean;
  /** True if the host has joined a cluster of Kubernetes, in whatever role. */
  readonly isNode: boolean;
  readonly isControlPlane: boolean;
  /** True if the host has etcd's manifest and no other part of Kubernetes, as in kubeadm's external etcd. */
  readonly isStandalone: boolean;
  readonly unreadable: readonly string[];
}

const podCommand = () => readCommand(['sh', '-c', READ_STATIC_POD], { timeoutMs: LIMITS.read.ms });

/**
 * Reads the state of etcd's static pod. Throws Failure `unknown-state` if the output is truncated, and passes on errors
 * from `read`.
 */
export async function readPod(host: Probe): Promise<PodState> {
  return podStateIn(await host.read(podCommand()), host);
}

/** Like `readPod`, but simultaneous callers and the tasks of a dry run share the result. Do not use it in a wait. */
export async function readSharedPod(host: Probe): Promise<PodState> {
  return podStateIn(await cachedOutput(host, 'setup', podCommand()), host);
}

function podStateIn(out: Out, host: Probe): PodState {
  const state = parsePodState(scriptOutput(out, `the settings of etcd on ${host.name}`));
  if (state) return state;
  throw new Failure('unknown-state', `${host.name} does not report how etcd is started`, {
    choices: [{ purpose: `On ${host.name}`, command: `cat ${ETCD_MANIFEST}` }],
  });
}

export function parsePodState(output: string): PodState | undefined {
  const sections = parseSections(output);
  const find = (wanted: string, name?: string) =>
    sections.find(section => section.kind === wanted && (name === undefined || section.name === name));
  const linesOf = (kind: string, name?: string): string[] => find(kind, name)?.text.split('\n').filter(Boolean) ?? [];
  if (!find('end')) return undefined;

  const written = find('manifest');
  const manifest = written && { path: written.name, text: `${written.text}\n` };
  const pod = manifest && parsePod(manifest);
  const uptimeMs = Number.parseFloat(find('uptime')?.text ?? '') * 1000;
  // A process that has ended and is not yet reaped has no arguments.
  const alive = sections.filter(({ kind, text }) => kind === 'arguments' && text !== '');
  const processes = alive.map(({ name: pid }): EtcdProcess => {
    const words = linesOf('arguments', pid).map(value => ({ value, file: manifest?.path }));
    const environment = assignments(linesOf('environment', pid), manifest?.path);
    const launch: Launch = { words, environment, workingDirectory: '/' };
    const ageMs = uptimeMs - processStartMs(find('stat', pid)?.text ?? '');
    return { pid: Number(pid), ageMs: Math.max(ageMs || 0, 0), settings: settingsOnHost(launch, pod?.mounts ?? []) };
  });
  const running = processes.find(({ settings }) => isMember(settings, pod));
  const starts = linesOf('logs').map(path => Number.parseInt(posix.basename(path), 10) || 0);
  return {
    manifest,
    pod,
    isEnabled: (manifest?.path ?? find('unreadable')?.name) === ETCD_MANIFEST,
    copies: linesOf('copies'),
    running,
    others: processes.filter(other => other !== running),
    logs: linesOf('logs'),
    restarts: Math.max(0, ...starts),
    hasKubelet: find('kubelet') !== undefined,
    isNode: find('node') !== undefined,
    isControlPlane: find('node') !== undefined && find('api-server') !== undefined,
    isStandalone: manifest !== undefined && !find('node') && !find('api-server'),
    unreadable: [find('unreadable')?.name ?? []].flat(),
  };
}

/**
 * True if a process is kubeadm's etcd member. One matching setting is enough, because the manifest may have been edited
 * or removed since the process started.
 */
function isMember({ dataDir, peerUrls, peerCertificate }: EtcdSettings, pod: Pod | undefined): boolean {
  if (!pod) return peerCertificate.cert?.endsWith('/etcd/peer.crt') ?? false;
  const written = settingsOnHost(pod.launch, pod.mounts);
  return dataDir === written.dataDir || peerUrls[0] === written.peerUrls[0];
}

/**
 * Maps the pod's state to a systemd state. The kubelet keeps trying to start a pod as long as its manifest is in place,
 * which counts as `activating`.
 */
export function stateOf({ running, isEnabled }: PodState): string {
  if (running) return isEnabled ? 'active' : 'deactivating';
  return isEnabled ? 'activating' : 'inactive';
}

export function hostSettingsOf(state: PodState): HostSettings {
  const { manifest, pod, running, others, unreadable } = state;
  const nextStart = pod && settingsOnHost(pod.launch, pod.mounts);
  return {
    unit: { load: manifest ? 'loaded' : 'missing', state: stateOf(state), file: manifest?.path },
    running: running?.settings,
    others: others.map(({ settings }) => settings),
    nextStart,
    afterReload: nextStart,
    conditions: startConditionsOf(state),
    files: manifest ? [{ kind: 'unit', path: manifest.path }] : [],
    unreadable,
  };
}

function startConditionsOf({ manifest, pod, running, hasKubelet, isNode, unreadable }: PodState): StartConditions {
  return {
    pid: running?.pid ?? 0,
    user: '',
    group: '',
    usesFilesAsTheyAre: true,
    properties: pod?.properties ?? new Map(),
    settingsFiles: manifest ? [manifest.path] : [],
    defect: manifest && !pod ? whyMalformed(manifest) : pod?.defect,
    annotatedUrls: pod?.annotatedUrls,
    isBlank: !manifest && !running && !isNode && unreadable.length === 0,
    stoppedStarter: hasKubelet || !manifest ? undefined : 'kubelet',
  };
}
