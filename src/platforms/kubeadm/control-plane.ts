// Reads the configuration that kubeadm keeps in Kubernetes, through a control-plane node whose API server works.

import { parse } from 'yaml';
import { seeStatus } from '../../core/commands/choice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { reachableHosts } from '../../etcd/client/ask-hosts.ts';
import { describeFailure, lastLine, otherHost } from '../../etcd/client/client.ts';
import { readCommand } from '../../host/read-command.ts';
import { type ApiServer, readApiServer, urlOf } from '../kubernetes/api-server.ts';

export const ADMIN_CONF = '/etc/kubernetes/admin.conf';

export const GET_CONFIGURATION = [
  'get',
  'configmap',
  'kubeadm-config',
  '--namespace=kube-system',
  '--output=jsonpath={.data.ClusterConfiguration}',
];

export const kubectlFor = (server: ApiServer): readonly string[] => [
  'kubectl',
  `--kubeconfig=${ADMIN_CONF}`,
  `--server=${urlOf(server)}`,
  '--request-timeout=10s',
];

export interface ControlPlane {
  /** The node on which kubectl and kubeadm can be run. */
  readonly host: string;
  /** kubectl with the options for that node's own API server, because the load balancer may lead to a dead one. */
  readonly kubectl: readonly string[];
  /** kubeadm's `ClusterConfiguration`, as the stored string and as a parsed value. */
  readonly text: string;
  readonly configuration: unknown;
}

/**
 * Finds a control-plane node whose API server answers, skipping the host `except`. Throws Failure `task-failed` if
 * there is none.
 */
export async function findControlPlane(probe: Probe, except?: string): Promise<ControlPlane> {
  const hosts = probe.group(probe.cluster.group).filter(name => name !== except);
  const reasons: string[] = [];
  for (const host of new Set([...reachableHosts(probe, hosts), ...hosts])) {
    try {
      const found = await readThrough(otherHost(probe, host));
      if (found) return found;
    } catch (error) {
      reasons.push(`${host}: ${describeFailure(error)}`);
    }
  }
  const why = reasons.join('; ') || 'none is running';
  throw new Failure('task-failed', `no API server returns the configuration of kubeadm: ${why}`, {
    note: `a control-plane node needs kubectl, a valid ${ADMIN_CONF}, and an API server that is ready`,
    choices: [seeStatus('To check the cluster')],
  });
}

async function readThrough(host: Probe): Promise<ControlPlane | undefined> {
  const server = await readApiServer(host);
  if (server?.pid === undefined) return undefined;
  const kubectl = kubectlFor(server);
  const { code, stdout, stderr } = await host.read(
    readCommand([...kubectl, ...GET_CONFIGURATION], { timeoutMs: 15_000 }),
  );
  if (code !== 0) throw new Failure('command-failed', lastLine(stderr));
  return { host: host.name, kubectl, text: stdout, configuration: parse(stdout) };
}
