import { readdir, readFile, rename, writeFile } from 'node:fs/promises';
import type { ProcessIdentity } from './host-process.ts';
import type { KubeadmInstallation } from './kubeadm/layout.ts';
import { type HostName, isHeadNode } from './names.ts';
import { type LabPaths, labsDirectory } from './paths.ts';
import { LabProblem } from './problem.ts';
import { releases } from './releases.ts';
import type { Site } from './site/traits.ts';
import type { EtcdPorts, Profile } from './standin/state.ts';
import type { SystemdInstallation } from './systemd/installation.ts';

export interface HostRecord extends HostName {
  /** Whether it should be on. Its process tells whether it is. */
  power: 'on' | 'off';
  /** Its cable is dead. */
  cut: boolean;
  /** Absent while it was never on. */
  supervisor?: ProcessIdentity;
}

/** The record of a lab in its lab.json, written before anything in it is created. */
export interface LabRecord {
  readonly format: 1;
  readonly name: string;
  /** `making` until `up` is complete. The remains of an interrupted `up` are useless. */
  phase: 'making' | 'made';
  readonly hosts: HostRecord[];
  /** The nodes that are etcd members at first. */
  readonly members: readonly string[];
  /** Set if units of systemd run etcd, without BCM. */
  readonly systemd?: SystemdInstallation;
  /** Set if etcd is part of a control plane that kubeadm has built. */
  readonly kubeadm?: KubeadmInstallation | undefined;
  readonly site: Site;
  readonly profile: Profile;
  /** Factor on the delays that the vendor's article shows. */
  readonly scale: number;
  readonly etcdVersion: string;
  readonly bcmVersion: string;
  readonly etcdPorts: EtcdPorts;
  /** The hosts whose API servers are static pods; none with BCM 9. */
  readonly controlPlane: readonly string[];
  /** A real kube-apiserver to run there; absent where the stand-in does. */
  readonly apiServerProgram?: string;
  readonly imageRoot: string;
  /** Where etcd's programs are bound from; absent where the image's own are used. */
  readonly etcdPrograms?: string;
}

export async function writeRecord(paths: LabPaths, record: LabRecord): Promise<void> {
  const fresh = `${paths.record}.new`;
  await writeFile(fresh, `${JSON.stringify(record, null, 2)}\n`);
  await rename(fresh, paths.record);
}

/** What a lab is that was made before its record told. */
const asBefore = { bcmVersion: releases['9'].version, etcdPorts: releases['9'].ports, controlPlane: [], site: [] };

export async function readRecord(paths: LabPaths): Promise<LabRecord | undefined> {
  const text = await readFile(paths.record, 'utf8').catch(() => undefined);
  return text === undefined ? undefined : { ...asBefore, ...JSON.parse(text) };
}

/** The record of a lab that must be there, and whole. */
export async function mustReadRecord(paths: LabPaths, name: string): Promise<LabRecord> {
  const record = await readRecord(paths);
  if (record === undefined)
    throw new LabProblem('usage', `there is no lab "${name}"`, `quorate lab up${nameOption(name)}`);
  if (record.phase === 'making') {
    throw new LabProblem(
      'usage',
      `lab "${name}" is not finished: an up is under way, or was interrupted`,
      `quorate lab up${nameOption(name)}`,
    );
  }
  return record;
}

export function hostOf(record: LabRecord, host: string): HostRecord {
  const found = record.hosts.find(one => one.name === host || one.ip === host);
  if (found !== undefined) return found;
  const names = record.hosts.map(one => one.name).join(', ');
  throw new LabProblem('usage', `lab "${record.name}" has no host "${host}": it has ${names}`);
}

/** Nodes may, and a head node that was a member at first. */
export const mayRunEtcd = ({ members }: LabRecord, host: HostName): boolean =>
  !isHeadNode(host) || members.includes(host.name);

export const hasBcm = ({ systemd, kubeadm }: Pick<LabRecord, 'systemd' | 'kubeadm'>): boolean => !systemd && !kubeadm;

export function nodeOf(record: LabRecord, host: string): HostRecord {
  const found = hostOf(record, host);
  if (!isHeadNode(found)) return found;
  throw new LabProblem('usage', 'this fault is for nodes, not for head nodes');
}

/** The names of all labs, whole or not. */
export async function labNames(stateDir: string): Promise<string[]> {
  return (await readdir(labsDirectory(stateDir)).catch(() => [])).sort();
}

/** What must be added to a command so that it means this lab. */
export const nameOption = (name: string): string => (name === 'default' ? '' : ` --name ${name}`);
