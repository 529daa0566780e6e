import { readdir, readFile, rename, writeFile } from 'node:fs/promises';
import type { ProcessIdentity } from './host-process.ts';
import type { KubeadmInstallation } from './kubeadm/layout.ts';
import { type HostName, isHeadNode } from './names.ts';
import { type LabPaths, labsDirectory } from './paths.ts';
import { LabProblem } from './problem.ts';
import type { SiteTraits } from './site/traits.ts';
import type { EtcdPorts, Profile } from './standin/state.ts';
import type { SystemdInstallation } from './systemd/installation.ts';

export interface HostRecord extends HostName {
  /** The intended power state. The supervisor process shows the actual one. */
  power: 'on' | 'off';
  /** True if the host is cut off from the network. */
  cut: boolean;
  /** The host's supervisor process. Absent until the host is first switched on. */
  supervisor?: ProcessIdentity;
}

/** The choices from which the files of a lab's hosts follow. */
export interface LabSettings {
  /** The nodes that are etcd members at first. */
  readonly members: readonly string[];
  /** Set if etcd runs as plain systemd units, without BCM. */
  readonly systemd?: SystemdInstallation | undefined;
  /** Set if etcd is part of a control plane that kubeadm has built. */
  readonly kubeadm?: KubeadmInstallation | undefined;
  readonly site: SiteTraits;
  /** The factor by which the delays from the vendor's article are multiplied. */
  readonly scale: number;
  readonly etcdVersion: string;
  readonly bcmVersion: string;
  readonly etcdPorts: EtcdPorts;
  /** The hosts whose API servers are static pods; none with BCM 9. */
  readonly controlPlane: readonly string[];
  /** The path of a real kube-apiserver for those hosts. Absent if the stand-in is used. */
  readonly apiServerProgram?: string | undefined;
}

/** The record of a lab in its lab.json, written before anything in it is created. */
export interface LabRecord extends LabSettings {
  readonly format: 1;
  readonly name: string;
  /** `making` until `up` is complete. The remains of an interrupted `up` are useless. */
  phase: 'making' | 'made';
  readonly hosts: HostRecord[];
  readonly profile: Profile;
  readonly imageRoot: string;
  /** The directory from which etcd's programs are mounted. Absent if the image's own are used. */
  readonly etcdPrograms?: string | undefined;
}

export async function writeRecord(paths: LabPaths, record: LabRecord): Promise<void> {
  const fresh = `${paths.record}.new`;
  await writeFile(fresh, `${JSON.stringify(record, null, 2)}\n`);
  await rename(fresh, paths.record);
}

export async function readRecord(paths: LabPaths): Promise<LabRecord | undefined> {
  const text = await readFile(paths.record, 'utf8').catch(() => undefined);
  return text === undefined ? undefined : JSON.parse(text);
}

/** Reads the record of a lab. Throws if the lab does not exist or is unfinished. */
export async function mustReadRecord(paths: LabPaths, name: string): Promise<LabRecord> {
  const record = await readRecord(paths);
  if (record === undefined)
    throw new LabProblem('usage', `there is no practice cluster "${name}"`, `quorate lab up${nameOption(name)}`);
  if (record.phase === 'making') {
    throw new LabProblem(
      'usage',
      `practice cluster "${name}" is not finished: its start is under way, or was interrupted`,
      `quorate lab up${nameOption(name)}`,
    );
  }
  return record;
}

export function hostOf(record: LabRecord, host: string): HostRecord {
  const found = record.hosts.find(one => one.name === host || one.ip === host);
  if (found !== undefined) return found;
  const names = record.hosts.map(one => one.name).join(', ');
  throw new LabProblem('usage', `practice cluster "${record.name}" has no host "${host}": it has ${names}`);
}

/** True for all nodes, and for a head node that was an initial member. */
export const mayRunEtcd = ({ members }: LabRecord, host: HostName): boolean =>
  !isHeadNode(host) || members.includes(host.name);

export const hasBcm = ({ systemd, kubeadm }: Pick<LabRecord, 'systemd' | 'kubeadm'>): boolean => !systemd && !kubeadm;

export function nodeOf(record: LabRecord, host: string): HostRecord {
  const found = hostOf(record, host);
  if (!isHeadNode(found)) return found;
  throw new LabProblem('usage', 'this fault is for nodes, not for head nodes');
}

/** Returns the names of all labs, including unfinished ones. */
export async function labNames(stateDir: string): Promise<string[]> {
  return (await readdir(labsDirectory(stateDir)).catch(() => [])).sort();
}

/** Returns the `--name` option that selects this lab in a command, or '' for the default lab. */
export const nameOption = (name: string): string => (name === 'default' ? '' : ` --name ${name}`);
