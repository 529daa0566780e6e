// Simulates `kubeadm join --control-plane`, phase by phase.

import { parse } from 'yaml';
import { type Exit, failed, type Shell } from '../commands/program.ts';
import { isAtLeast } from '../commands/snapshots.ts';
import { EtcdError } from '../database.ts';
import type { Machine } from '../machine.ts';
import { addMember, promoteMember } from '../membership.ts';
import type { MemoryCluster } from '../model.ts';
import { initialClusterFor } from '../platforms/installed.ts';
import { extraFlagsIn } from './control-plane.ts';
import {
  DATA_DIRECTORY,
  type FlagValues,
  KUBEADM,
  KUBELET_CONF,
  peerUrlOn,
  prepareNode,
  writeManifests,
} from './node-files.ts';
import { CONFIGURATION, KubernetesApi, UPLOAD } from './objects.ts';

const KUBEADM_PROCESS = 'kubeadm';

const STEP_MS = 2000;
const MAX_TRIES = 60;

/** Throws `EtcdError` if the node cannot join with this `JoinConfiguration`. */
export function checkPreflight(cluster: MemoryCluster, { disk }: Machine, configuration: string): void {
  if (disk.find(KUBELET_CONF)) throw new EtcdError(`${KUBELET_CONF} already exists`);
  if (disk.find(DATA_DIRECTORY) && disk.names(DATA_DIRECTORY).length > 0)
    throw new EtcdError(`${DATA_DIRECTORY} is not empty`);
  const [id] = String(parse(configuration).discovery.bootstrapToken.token).split('.');
  if (new KubernetesApi(cluster).get(`secret/bootstrap-token-${id}`) === undefined)
    throw new EtcdError(`token id "${id}" is invalid for this cluster or it has expired`);
}

/** Returns the flags with which the member on `machine` joins, after it was added. */
export function joiningFlags(cluster: MemoryCluster, machine: Machine): FlagValues {
  const members = initialClusterFor(cluster, machine.name, peerUrlOn(machine));
  return { 'initial-cluster': members, 'initial-cluster-state': 'existing' };
}

/** Runs the phases of `kubeadm join`. Each `yield` lets some simulated time pass. */
function* phases(cluster: MemoryCluster, machine: Machine, configuration: string): Generator<undefined> {
  checkPreflight(cluster, machine, configuration);
  const api = new KubernetesApi(cluster);
  if (api.get(UPLOAD) === undefined) throw new EtcdError('Secret "kubeadm-certs" was not found');
  if (cluster.etcd.peersOf(api.member).length < api.member.data.log.members.length)
    throw new EtcdError('check-etcd: etcd cluster is not healthy');
  const stored = extraFlagsIn(api.get(CONFIGURATION) ?? '');
  prepareNode(machine, api.node);
  const isLearner = isAtLeast(machine.disk.text(KUBEADM) ?? '', '1.29');
  const id = yield* retried(() =>
    addMember(cluster.etcd, new KubernetesApi(cluster).member, [peerUrlOn(machine)], isLearner),
  );
  writeManifests(machine, { ...stored.etcd, ...joiningFlags(cluster, machine) }, stored.apiServer);
  if (isLearner) yield* retried(() => promoteMember(cluster.etcd, new KubernetesApi(cluster).member, id));
  yield;
}

function* retried<T>(request: () => T): Generator<undefined, T> {
  for (let tries = 1; ; tries += 1) {
    yield;
    try {
      return request();
    } catch (error) {
      if (!(error instanceof EtcdError) || tries === MAX_TRIES) throw error;
    }
  }
}

/**
 * Runs `kubeadm join` as a process on the node. If quorate is killed, the process continues and still calls
 * `onSuccess`.
 */
export async function runJoin({ cluster, machine, input, wait }: Shell, onSuccess: () => void): Promise<Exit> {
  const remaining = phases(cluster, machine, input);
  let exit = failed(255, 'Connection closed by remote host');
  const end = (result: Exit): void => {
    exit = result;
    machine.stop(KUBEADM_PROCESS);
    if (result.code === 0) onSuccess();
  };
  const advance = (): void => {
    if (!machine.pids.has(KUBEADM_PROCESS)) return;
    try {
      if (remaining.next().done) end(failed(0));
      else cluster.clock.after(STEP_MS, advance);
    } catch (error) {
      if (!(error instanceof EtcdError)) throw error;
      end(failed(1, `error execution phase: ${error.message}`));
    }
  };
  machine.start(KUBEADM_PROCESS);
  advance();
  while (machine.pids.has(KUBEADM_PROCESS)) await wait(1);
  return exit;
}
