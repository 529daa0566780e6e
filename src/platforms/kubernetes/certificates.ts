// The certificates that kubeadm has issued on a control-plane node, apart from those that etcd and its API server use
// between themselves. kubeadm issues all of them on the same day, so they also expire together.

import { posix } from 'node:path';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { readCommand } from '../../host/read-command.ts';
import { scriptOutput } from '../../host/script-output.ts';
import { READ_CONTROL_PLANE } from '../../host/scripts/control-plane.ts';
import { parseSections } from '../../host/sections.ts';
import { certificatesIn } from '../pki/authority.ts';
import { readApiServer } from './api-server.ts';

/** The components of a control plane, by the names of their processes. */
export type Component = 'kube-apiserver' | 'kube-controller' | 'kube-scheduler';

interface Managed {
  /** The name that `kubeadm certs` uses. */
  readonly name: string;
  /** The file, relative to kubeadm's folder for certificates. */
  readonly file: string;
  /** The path of the CA key that signs this certificate. A CA has none, because kubeadm cannot renew a CA. */
  readonly signingKey?: string;
  /** The component that reads it when it starts. */
  readonly user?: Component;
}

const kubeconfig = (name: string): Managed => ({ name, file: `/etc/kubernetes/${name}`, signingKey: 'ca.key' });

const MANAGED: readonly Managed[] = [
  { name: 'apiserver', file: 'apiserver.crt', signingKey: 'ca.key', user: 'kube-apiserver' },
  {
    name: 'apiserver-kubelet-client',
    file: 'apiserver-kubelet-client.crt',
    signingKey: 'ca.key',
    user: 'kube-apiserver',
  },
  {
    name: 'front-proxy-client',
    file: 'front-proxy-client.crt',
    signingKey: 'front-proxy-ca.key',
    user: 'kube-apiserver',
  },
  { name: 'etcd-healthcheck-client', file: 'etcd/healthcheck-client.crt', signingKey: 'etcd/ca.key' },
  kubeconfig('admin.conf'),
  kubeconfig('super-admin.conf'),
  { ...kubeconfig('controller-manager.conf'), user: 'kube-controller' },
  { ...kubeconfig('scheduler.conf'), user: 'kube-scheduler' },
  { name: 'ca', file: 'ca.crt' },
  { name: 'front-proxy-ca', file: 'front-proxy-ca.crt' },
];

export interface ManagedCertificate extends Managed {
  readonly validFromMs: number;
  readonly validToMs: number;
  /** How long ago the file was written. */
  readonly ageS: number;
}

export interface ControlPlaneCertificates {
  /** kubeadm's folder for certificates. */
  readonly directory: string;
  /** The certificates that the node has, with absolute paths. */
  readonly certificates: readonly ManagedCertificate[];
  readonly processes: ReadonlyMap<string, { readonly pid: number; readonly ageS: number }>;
}

/** Throws Failure `unknown-state` if a certificate cannot be read. */
export async function readControlPlaneCertificates(host: Probe): Promise<ControlPlaneCertificates> {
  const authority = (await readApiServer(host))?.options.get('client-ca-file') ?? '/etc/kubernetes/pki/ca.crt';
  const directory = posix.dirname(authority);
  const managed = MANAGED.map(one => ({
    ...one,
    file: posix.resolve(directory, one.file),
    ...(one.signingKey && { signingKey: posix.resolve(directory, one.signingKey) }),
  }));
  const argv = ['sh', '-c', READ_CONTROL_PLANE, 'read', ...managed.map(({ file }) => file)];
  const out = await host.read(readCommand(argv, { timeoutMs: LIMITS.read.ms }));
  const sections = parseSections(scriptOutput(out, `${directory} on ${host.name}`));
  const ofKind = (wanted: string) => sections.filter(({ kind }) => kind === wanted);
  const textOf = (kind: string, file: string): string => ofKind(kind).find(({ name }) => name === file)?.text ?? '';
  const [unreadable] = ofKind('unreadable');
  if (unreadable || ofKind('end').length === 0)
    throw new Failure('unknown-state', `${unreadable?.name ?? directory} on ${host.name} cannot be read`);
  const certificates = managed.flatMap((one): ManagedCertificate[] => {
    const [certificate] = certificatesIn(textOf('certificate', one.file));
    if (!certificate) return [];
    const [validFromMs, validToMs] = [Date.parse(certificate.validFrom), Date.parse(certificate.validTo)];
    return [{ ...one, validFromMs, validToMs, ageS: Number(textOf('age', one.file)) }];
  });
  const processes = ofKind('process').map(({ name, text }) => {
    const [pid = 0, ageS = 0] = text.split(' ').map(Number);
    return [name, { pid, ageS }] as const;
  });
  return { directory, certificates, processes: new Map(processes) };
}
