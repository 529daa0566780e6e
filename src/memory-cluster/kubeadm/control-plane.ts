// Simulates the scripts that read the manifests and the certificates of a control plane.
import { posix } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { type Program, section } from '../commands/program.ts';
import type { Machine } from '../machine.ts';
import { kubeletOn } from './kubelet.ts';
import { apiServerManifest, etcdManifest, type FlagValues } from './node-files.ts';
import { KUBERNETES, processName } from './pods.ts';

const manifestSection = (name: string, text: string): string => section(`manifest ${name}`, text.trimEnd().split('\n'));

/** Returns the paths of the files in the kubelet's folder. */
export function manifestFiles({ disk }: Machine): readonly string[] {
  const folder = `${KUBERNETES}/manifests`;
  return disk.find(folder) ? disk.names(folder).map(name => `${folder}/${name}`) : [];
}

export const readManifests: Program = (_, { machine }) =>
  manifestFiles(machine)
    .map(path => manifestSection(posix.basename(path), machine.disk.text(path) ?? ''))
    .join('');

/** Returns the flags that a `ClusterConfiguration` adds to those of etcd and of the API server. */
export function extraFlagsIn(text: string): { readonly etcd: FlagValues; readonly apiServer: FlagValues } {
  const { etcd, apiServer } = parseAllDocuments(text).at(-1)?.toJS() ?? {};
  const flagsOf = (args: readonly { name: string; value: string }[] = []): FlagValues =>
    Object.fromEntries(args.map(({ name, value }) => [name, value]));
  return { etcd: flagsOf(etcd?.local?.extraArgs), apiServer: flagsOf(apiServer?.extraArgs) };
}

export const previewManifests: Program = (_, { machine, input }) => {
  const { etcd, apiServer } = extraFlagsIn(input);
  return (
    manifestSection('etcd.yaml', etcdManifest(machine, etcd)) +
    manifestSection('kube-apiserver.yaml', apiServerManifest(machine, apiServer))
  );
};

/** In the model, a kubeconfig holds its certificate as it is, and the API server is the only component. */
export const readControlPlane: Program = (files, { machine }) => {
  const ageS = (sinceMs: number): number => Math.floor((machine.uptimeMs - sinceMs) / 1000);
  const ofFiles = files.map(path => {
    const file = machine.disk.find(path);
    if (!file) return '';
    if (!machine.mayRead(path)) return section(`unreadable ${path}`);
    return (
      section(`certificate ${path}`, machine.disk.text(path)?.split('\n')) +
      section(`age ${path}`, [String(ageS(file.modifiedAtMs))])
    );
  });
  const pid = machine.pids.get(processName('kube-apiserver'));
  const server =
    pid === undefined
      ? ''
      : section('process kube-apiserver', [`${pid} ${ageS(kubeletOn(machine).apiServerStartedAtMs)}`]);
  return ofFiles.join('') + server + section('end');
};
