// Simulates a node's kubelet, which runs a static pod for as long as its manifest is in the manifests folder.

import { SAVED_LOG } from '../../host/scripts/static-pod.ts';
import type { JournalEntry, Machine } from '../machine.ts';
import { manifestPath, POD_NAMES, type PodName, processName } from './pods.ts';

export const KUBELET_UNIT = 'kubelet.service';

const FIRST_BACK_OFF_MS = 10_000;
const LONGEST_BACK_OFF_MS = 300_000;
/**
 * The time that the kubelet waits for a running local API server before it starts etcd. That API server is itself
 * waiting for etcd.
 */
const API_SERVER_TIMEOUT_MS = 60_000;

interface Pod {
  readonly uid: number;
  starts: number;
  /** The time of the next start. It is undefined while the container runs. */
  dueAtMs: number | undefined;
}

export class Kubelet {
  /** The copy of etcd's log that is left when the kubelet has deleted the pod's own. */
  savedLog: readonly JournalEntry[] = [];
  apiServerStartedAtMs = 0;
  readonly #machine: Machine;
  readonly #podNames: readonly PodName[];
  /** The pods, keyed by their manifest's text, so that a pod's back-off survives moving the file away and back. */
  readonly #podsByText = new Map<string, Pod>();
  readonly #current = new Map<PodName, Pod | undefined>();

  constructor(machine: Machine, podNames: readonly PodName[] = POD_NAMES) {
    this.#podNames = podNames;
    this.#machine = machine;
  }

  get isRunning(): boolean {
    return this.#machine.pids.has(KUBELET_UNIT);
  }

  /** The log of the last start of etcd's container, if the pod has one. */
  get logPaths(): readonly string[] {
    const pod = this.#current.get('etcd');
    if (!pod?.starts) return [];
    return [`/var/log/pods/kube-system_etcd-${this.#machine.name}_${pod.uid}/etcd/${pod.starts - 1}.log`];
  }

  /** Starts and stops processes so that they match the manifests. */
  sync(): void {
    if (this.isRunning) for (const name of this.#podNames) this.#syncPod(name);
    // The back-off is kept in memory only.
    else for (const pod of this.#podsByText.values()) pod.dueAtMs = 0;
  }

  #syncPod(name: PodName): void {
    const machine = this.#machine;
    const process = processName(name);
    const text = machine.disk.text(manifestPath(name));
    const pod = text !== undefined && machine.unit(process) ? this.#podWith(text) : undefined;
    const isNew = pod !== this.#current.get(name);
    if (isNew) this.#replacePod(name, pod);
    if (!pod) machine.stop(process);
    if (!pod || machine.pids.has(process)) return;
    pod.dueAtMs ??= machine.uptimeMs + Math.max(isNew ? 0 : backOffMs(pod), this.#apiServerDelayMs(name));
    if (machine.uptimeMs >= pod.dueAtMs) {
      pod.dueAtMs = undefined;
      pod.starts += 1;
      machine.start(process);
      if (name === 'kube-apiserver') this.apiServerStartedAtMs = machine.uptimeMs;
    }
    if (name === 'etcd') machine.isRestarting = !machine.pids.has(process);
  }

  #podWith(text: string): Pod {
    return this.#podsByText.getOrInsertComputed(text, () => ({
      uid: this.#podsByText.size,
      starts: 0,
      dueAtMs: undefined,
    }));
  }

  #replacePod(name: PodName, pod: Pod | undefined): void {
    const machine = this.#machine;
    this.#current.set(name, pod);
    machine.stop(processName(name));
    if (pod) machine.enabledUnits.add(processName(name));
    else machine.enabledUnits.delete(processName(name));
    if (name !== 'etcd') return;
    machine.etcdFailure = undefined;
    machine.journal = pod || !machine.disk.find(SAVED_LOG) ? [] : this.savedLog;
  }

  #apiServerDelayMs(name: PodName): number {
    return name === 'etcd' && this.#machine.pids.has(processName('kube-apiserver')) ? API_SERVER_TIMEOUT_MS : 0;
  }
}

const backOffMs = ({ starts }: Pod): number => Math.min(FIRST_BACK_OFF_MS * 2 ** (starts - 1), LONGEST_BACK_OFF_MS);

const kubelets = new WeakMap<Machine, Kubelet>();

export function kubeletOn(machine: Machine): Kubelet {
  return kubelets.getOrInsertComputed(machine, () => new Kubelet(machine));
}
