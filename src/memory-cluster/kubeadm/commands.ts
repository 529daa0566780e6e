// Simulates the commands and scripts that behave differently on kubeadm hosts, or that only kubeadm hosts receive.

import { posix } from 'node:path';
import { nameOfScript, type ScriptName } from '../../host/scripts/named-script.ts';
import { SAVED_LOG } from '../../host/scripts/static-pod.ts';
import { JOIN_RECORD } from '../../modules/kubeadm/join-record.ts';
import { examineNode } from '../commands/examine.ts';
import { failed, lines, type Program, section, succeedsIf } from '../commands/program.ts';
import { etcdLog, systemctl } from '../commands/systemd.ts';
import type { Machine } from '../machine.ts';
import { manifestFiles, previewManifests, readControlPlane, readManifests } from './control-plane.ts';
import { runJoin } from './join.ts';
import { kubeletOn } from './kubelet.ts';
import { CTR, IMAGE_PROGRAMS, KUBELET_CONF } from './node-files.ts';
import { balancedNode, ENDPOINT_HOST } from './objects.ts';
import { findManifest, POD_NAMES, processName } from './pods.ts';
import { kubeadm, kubectl } from './programs.ts';

function manifestSection(machine: Machine): string {
  const path = findManifest(machine.disk, 'etcd');
  if (path === undefined) return '';
  if (!machine.mayRead(path)) return section(`unreadable ${path}`);
  return section(`manifest ${path}`, machine.disk.text(path)?.trimEnd().split('\n'));
}

const readStaticPod: Program = (_, { machine }) => {
  const { isRunning, logPaths } = kubeletOn(machine);
  const sections = [
    manifestSection(machine),
    section('logs', logPaths),
    section('uptime', [`${machine.uptimeMs / 1000} 0`]),
  ];
  if (machine.disk.find(KUBELET_CONF)) sections.push(section('node'));
  if (findManifest(machine.disk, 'kube-apiserver')) sections.push(section('api-server'));
  if (isRunning) sections.push(section('kubelet'));
  const pid = machine.pids.get(processName('etcd'));
  if (pid !== undefined) {
    const stat = `${pid} (etcd) S ${'0 '.repeat(18)}${Math.floor(machine.etcdStartedAtMs / 10)}`;
    sections.push(section(`arguments ${pid}`, machine.etcdLaunch.argv), section(`stat ${pid}`, [stat]));
  }
  return sections.join('') + section('end');
};

export const findApiServer: Program = (_, { machine }) => {
  const name = processName('kube-apiserver');
  const pod = machine.unit(name);
  const process = `pid=${machine.pids.get(name) ?? ''}`;
  const isCopy = (path: string): boolean =>
    path !== pod?.path && !!machine.disk.text(path)?.includes('component: kube-apiserver');
  const copies = manifestFiles(machine)
    .filter(isCopy)
    .map(path => `copy=${path}`);
  return lines(pod ? [process, `file=${pod.path}`, ...copies, ...pod.command] : [process]);
};

const findImageProgram: Program = ([name, , pid], { machine: { disk } }) => {
  const path = `${IMAGE_PROGRAMS}/${name}`;
  return (pid || disk.find(CTR)) && disk.find(path) ? `${path}\n` : '';
};

const findPlatform: Program = (_, { machine: { disk } }) => {
  if (!findManifest(disk, 'etcd')) return '';
  return disk.find(KUBELET_CONF) ? 'manifest\n' : 'standalone\n';
};

const readPodLog: Program = (_, { machine, cluster }) => {
  const time = new Date(cluster.clock.now()).toISOString();
  return lines(etcdLog(machine).map(line => `${time} stderr F ${line}`));
};

const savePodLog: Program = (_, { machine }) => {
  kubeletOn(machine).savedLog = machine.journal;
  machine.disk.writeText(SAVED_LOG, '', 0o600);
  return '';
};

const signalProcess: Program = ([name, pid], { machine }) => {
  const process = `${name}.service`;
  if (String(machine.pids.get(process)) !== pid) return failed(1);
  machine.stop(process);
  return '';
};

const joinAndRecord: Program = (_, shell) => {
  const { disk } = shell.machine;
  return runJoin(shell, () => disk.writeText(JOIN_RECORD, `${disk.text(JOIN_RECORD) ?? ''}joined\n`, 0o600));
};

const scripts: Readonly<Partial<Record<ScriptName, Program>>> = {
  'read-static-pod': readStaticPod,
  'find-api-server': findApiServer,
  'find-platform': findPlatform,
  'find-image-program': findImageProgram,
  'read-manifests': readManifests,
  'preview-manifests': previewManifests,
  'read-control-plane': readControlPlane,
  'failing-kubelet': () => failed(1),
  'examine-pod': examineNode,
  'read-pod-log': readPodLog,
  'save-pod-log': savePodLog,
  'signal-own-process': signalProcess,
  'list-own-pids': ([name = ''], { machine }) => lines([machine.pids.get(name) ?? []].flat().map(String)),
  // The simulated kubelet needs no API server to remove a pod.
  'restart-waiting-kubelet': () => '',
  'join-control-plane': joinAndRecord,
};

function findScript(text: string): Program | undefined {
  const name = nameOfScript(text);
  const script = name && scripts[name];
  return script && ((words, shell) => script(words.slice(3), shell));
}

/** Simulates systemctl on a kubeadm node, where pod processes are not systemd units. */
const systemctlWithoutPods: Program = (words, shell) => {
  const pod = POD_NAMES.find(name => words.includes(name) || words.includes(processName(name)));
  if (!pod) return systemctl(words, shell);
  if (words.includes('show')) return 'LoadState=not-found\nActiveState=inactive\nSubState=dead\nMainPID=0\n';
  return failed(5, `Unit ${processName(pod)} not found.`);
};

export const askApiServer: Program = (words, { cluster, machine }) =>
  cluster.isApiServerReadyOn(machine) ? 'ok' : failed(7, `curl: (7) Failed to connect to ${words.at(-1)}`);

/** Returns the kubeadm-specific simulation of a command, or undefined if the command behaves as on other platforms. */
export function findKubeadmCommand([path = '', ...words]: readonly string[], { disk }: Machine): Program | undefined {
  const name = posix.basename(path);
  switch (name) {
    case 'sh':
      return findScript(words[1] ?? '');
    case 'kubeadm':
      return kubeadm;
    case 'kubectl':
      return words[0] === 'drain' ? undefined : kubectl;
    case 'systemctl':
      return systemctlWithoutPods;
    case 'journalctl':
      return () => '';
    case 'curl':
      return words.at(-1)?.endsWith('/readyz') ? askApiServer : undefined;
    case 'timeout':
      return words.includes(ENDPOINT_HOST) ? (_, { cluster }) => succeedsIf(!!balancedNode(cluster)) : undefined;
    case 'etcd':
    case 'etcdctl':
    case 'etcdutl':
      // Only the image has these programs, unless a test has installed them.
      return ['/usr/bin', '/usr/local/bin'].some(folder => disk.find(posix.resolve(folder, path)))
        ? undefined
        : () => failed(127, `${name}: not found`);
    default:
      return undefined;
  }
}
