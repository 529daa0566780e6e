// Checks, without changing anything, whether `kubeadm join` can make a host a control-plane node.

import { posix } from 'node:path';
import { parseDocument } from 'yaml';
import { type Choice, offer } from '../../../core/commands/choice.ts';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { onNode } from '../../../core/manual-steps.ts';
import { hostOfUrl } from '../../../core/survey/placement.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { compareVersions } from '../../../etcd/model/version.ts';
import { portTest } from '../../../host/port-test.ts';
import { readCommand } from '../../../host/read-command.ts';
import { readText } from '../../../host/read-file.ts';
import { KUBELET_CONF } from '../../../host/scripts/static-pod.ts';
import { fieldOf } from '../../kubernetes/manifest.ts';
import { type ControlPlane, findControlPlane } from '../control-plane.ts';
import { readPod } from '../read-pod.ts';

export interface WantedJoin {
  readonly peer_url: string;
  /** The text of the site's own `JoinConfiguration`; empty if it has none. */
  readonly config: string;
}

export interface Join {
  readonly controlPlane: ControlPlane;
  /** The address and port of the load balancer. */
  readonly endpoint: string;
  /** The Kubernetes CA certificate, in PEM format. */
  readonly authority: string;
  readonly address: string;
  readonly dataDir: string;
  /** False if kubeadm adds the member as a voter at once. */
  readonly addsLearner: boolean;
  readonly siteConfiguration: object;
}

export const refusal = (message: string, note?: string, ...choices: Choice[]): Failure =>
  new Failure('task-failed', message, { note, choices });

/**
 * Throws Failure `task-failed` for the first prerequisite that the cluster, kubeadm or the configuration does not meet.
 */
export async function planJoin(probe: Probe, wanted: WantedJoin): Promise<Join> {
  const address = hostOfUrl(wanted.peer_url);
  const siteConfiguration = parseSiteConfiguration(wanted.config, probe.name, address);
  const controlPlane = await findControlPlane(probe, probe.name);
  const setting = (...path: string[]): unknown => path.reduce(fieldOf, controlPlane.configuration);
  const endpoint = String(setting('controlPlaneEndpoint') ?? '');
  if (endpoint === '')
    throw refusal(
      'kubeadm cannot add a control-plane node, because the cluster has no controlPlaneEndpoint',
      'set up a load balancer, name it in kubeadm-config and cluster-info, and issue certificates for the API servers that include it',
    );
  const version = await checkVersion(probe, String(setting('kubernetesVersion')));
  const url = new URL(`https://${endpoint}`);
  const port = url.port || '6443';
  if ((await probe.read(portTest({ host: hostOfUrl(url.href), port }, 20))).code !== 0)
    throw refusal(
      `${probe.name} cannot connect to the controlPlaneEndpoint ${endpoint}`,
      'make the load balancer or the name lead to a control-plane node that works',
    );
  const gate = setting('featureGates', 'EtcdLearnerMode');
  return {
    controlPlane,
    endpoint: `${url.hostname}:${port}`,
    authority: await readAuthority(otherHost(probe, controlPlane.host), String(setting('certificatesDir'))),
    address,
    dataDir: String(setting('etcd', 'local', 'dataDir') ?? '/var/lib/etcd'),
    addsLearner: typeof gate === 'boolean' ? gate : compareVersions(version, '1.29.0') >= 0,
    siteConfiguration,
  };
}

/** Checks that the host has no state to lose before it joins, because a failed join is undone with `kubeadm reset`. */
export async function checkNodeIsEmpty(probe: Probe, { dataDir }: Pick<Join, 'dataDir'>): Promise<void> {
  const { name } = probe;
  const { isNode, manifest } = await readPod(probe);
  if (isNode || manifest)
    throw refusal(
      `${name} already belongs to a cluster of Kubernetes: it has ${manifest?.path ?? KUBELET_CONF}`,
      'quorate never resets such a node',
      offer('If it is free, drain it, delete its Node object, and then reset it', onNode(probe, 'kubeadm reset')),
    );
  const { stdout } = await probe.read(readCommand(['ls', '-A', '--', dataDir]));
  if (stdout.trim() !== '')
    throw refusal(
      `${dataDir} on ${name} is not empty`,
      `kubeadm needs an empty directory: move its contents elsewhere`,
    );
}

export async function checkVersion(probe: Probe, ofCluster: string): Promise<string> {
  const { code, stdout } = await probe.read(readCommand(['kubeadm', 'version', '--output=short']));
  const minorOf = (version: string): string => version.replace(/^v/, '').split('.', 2).join('.');
  if (code === 0 && minorOf(stdout) === minorOf(ofCluster)) return stdout.trim().replace(/^v/, '');
  const found = code === 0 ? `has kubeadm ${stdout.trim()}` : 'has no kubeadm';
  throw refusal(
    `${probe.name} ${found}, and the cluster runs Kubernetes ${ofCluster}`,
    `install kubeadm and the kubelet ${minorOf(ofCluster)} and a container runtime there`,
  );
}

async function readAuthority(host: Probe, directory: string): Promise<string> {
  const key = posix.join(directory, 'etcd/ca.key');
  const [certificate, hasKey] = await Promise.all([
    readText(host, posix.join(directory, 'ca.crt')),
    host.read(readCommand(['test', '-s', key])),
  ]);
  if (certificate !== undefined && hasKey.code === 0) return certificate;
  throw refusal(
    `${host.name} has no ${key}, so kubeadm cannot issue the certificates of a new node`,
    'with an external authority, issue them yourself and run kubeadm join by hand',
  );
}

function parseSiteConfiguration(text: string, node: string, address: string): object {
  if (text.trim() === '') return {};
  const document = parseDocument(text, { version: '1.1' });
  const value: unknown = document.errors.length === 0 ? document.toJS() : undefined;
  if (typeof value !== 'object' || value === null || fieldOf(value, 'kind') !== 'JoinConfiguration') {
    const why = document.errors[0]?.message.split('\n')[0] ?? 'its `kind` is not JoinConfiguration';
    throw refusal(`the join configuration cannot be used: ${why}`, 'it must be one YAML document of that kind');
  }
  const own = ['controlPlane', 'localAPIEndpoint', 'advertiseAddress'].reduce<unknown>(fieldOf, value);
  if (own === undefined || own === address) return value;
  throw refusal(
    `the join configuration gives ${node} the address ${own}, but its member would be at ${address}`,
    `remove advertiseAddress from it. To choose the address, set etcd_address for ${node} in the inventory`,
  );
}
