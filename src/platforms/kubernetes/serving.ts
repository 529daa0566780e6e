// Measures which of a cluster's API servers serve, for the checks that every run makes by itself.

import type { EtcdCluster } from '../../core/cluster.ts';
import type { Advice } from '../../core/commands/advice.ts';
import type { OwnChange } from '../../core/guard.ts';
import type { Probe } from '../../core/host.ts';
import { rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { ApiServerReading } from '../../core/survey/checks.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { MANIFEST, UNIT } from '../../host/scripts/find-api-server.ts';
import { usesOtherCluster } from '../pki/holders.ts';
import { platformOf } from '../registry.ts';
import { askIfReady, readApiServer } from './api-server.ts';

export function readApiServers(probe: Probe, hosts: readonly string[]): Promise<readonly ApiServerReading[]> {
  return Promise.all(hosts.map(async host => ({ host, state: await readState(probe, host) })));
}

async function readState(probe: Probe, name: string): Promise<ApiServerReading['state']> {
  try {
    const host = otherHost(probe, name);
    const server = await readApiServer(host);
    if (!server || usesOtherCluster(server, host)) return 'missing';
    if (server.pid === undefined) return 'not-ready';
    const readiness = await askIfReady(host, server);
    return readiness === 'silent' ? 'not-ready' : readiness;
  } catch (error) {
    rethrowUnlessFailure(error);
    return error.code === 'unreachable' ? 'unreachable' : 'unknown';
  }
}

/** True if the run has stopped the API server on a host, or has taken away the only member that it can use. */
export function isStoppedOnPurpose(host: Probe, changes: readonly OwnChange[], hasLostMember: boolean): boolean {
  if (hasLostMember && platformOf(host.cluster).traits.local_api_servers) return true;
  const switches = changes
    .filter(({ on }) => on === host.name)
    .flatMap(({ module, changes: parts }) =>
      parts.filter(({ what }) => module === 'api_server' || what === UNIT || `${what}.service` === UNIT),
    );
  return switches.at(-1)?.after === 'stopped';
}

/** Says how to get an API server back of which nothing is left on its host. */
export function howToRebuild(cluster: Pick<EtcdCluster, 'name' | 'platform'> | undefined, host: string): Advice {
  const { apiServerUpdater, starter } = platformOf(cluster);
  if (!apiServerUpdater) return { note: `If it ran as a static pod, put its manifest back as ${MANIFEST}` };
  const rewrite = shellCommand(apiServerUpdater.rewriteArgv(cluster?.name ?? 'default', host));
  return {
    note: `If ${host} was reinstalled and ${starter} does not set its control plane up again, have it join Kubernetes anew by the vendor's procedure, and reinstall no other node until then`,
    choices: [
      { purpose: `If only the manifest is gone, put it back as ${MANIFEST}, or write it anew`, command: rewrite },
    ],
  };
}
