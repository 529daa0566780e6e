// A node that BCM has provisioned without the role has the programs of etcd, but may lack the environment module.
import type { ClusterAccess } from '../../../core/cluster.ts';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { readCommand } from '../../../host/read-command.ts';
import { type Client, openClient } from '../client.ts';
import { readSettings } from '../read-settings.ts';

/**
 * Like `openClient`, but on such a node it returns a client without endpoints, which can still work on files. A node on
 * which etcd runs is never taken for one.
 */
export async function openClientOrSpare(probe: Probe, access: ClusterAccess): Promise<Client> {
  try {
    return await openClient(probe, access);
  } catch (error) {
    const etcdctl = probe.platform.provisioner?.etcdctl;
    if (etcdctl === undefined || !(error instanceof Failure) || error.code !== 'task-failed') throw error;
    const isInstalled = (await probe.read(readCommand(['test', '-x', etcdctl]))).code === 0;
    if (!isInstalled || (await readSettings(probe)).running) throw error;
    return { probe, etcdctl, endpoints: [], tls: {}, isSpare: true };
  }
}
