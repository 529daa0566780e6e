// Stops and starts the API server of a host, for the modules `api_server` and `etcd_pod`.

import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { STOPPED_MANIFEST } from '../../host/scripts/find-api-server.ts';
import { signalArgv } from '../../host/scripts/own-pids.ts';
import { waitUntil } from '../../host/wait.ts';
import { type ApiServer, commandsToSwitch, readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { refuseCopies, restartWaitingKubelet, writeMarkedManifest } from '../../platforms/kubernetes/static-pod.ts';
import { platformOf } from '../../platforms/registry.ts';
import { runChecked } from '../common/run-checked.ts';

const POLL_MS = 100;

/**
 * The time that a stopping API server gets to finish its requests before it is killed, which is safe because it stores
 * nothing. It refuses new requests at once, but would wait for its watches, or for an etcd that is down, until the
 * kubelet kills it after 30 s.
 */
const GRACE_MS = 2000;

export function checkNoCopies({ name }: Probe, server: ApiServer | undefined): void {
  refuseCopies(name, 'the API server', server?.copies);
}

/** Stops the API server and waits for its process to exit, because the manifest must not be put back before that. */
export async function stopApiServer(host: Host, timeoutS: number): Promise<void> {
  const startMs = host.clock.now();
  const mayKill = platformOf(host.cluster).traits.local_api_servers;
  const advice = {
    note: 'it is no longer set to run',
    choices: [{ purpose: 'To start it again', command: { playbook: 'start-api-servers' } }],
  };
  const failure = (): Failure =>
    new Failure('timed-out', `the API server on ${host.name} still runs after ${timeoutS} s`, advice);
  await waitUntil(host, { everyMs: POLL_MS, timeoutS, failure }, async () => {
    const server = await readApiServer(host);
    if (server === undefined) return undefined;
    for (const command of commandsToSwitch(server, 'stopped')) await runChecked(host, command);
    if (server.pid === undefined) return undefined;
    const waitedMs = host.clock.now() - startMs;
    // The kill fails if the process has already exited, which the next poll detects.
    if (mayKill && waitedMs > GRACE_MS) await host.run(signalArgv('kube-apiserver', server.pid, 'KILL'));
    return `the API server on ${host.name} is stopping`;
  });
}

/**
 * Starts the API server without waiting for it. `etcdServers` replaces a static pod's list of etcd servers, unless it
 * should use only the local member.
 */
export async function startApiServer(host: Host, etcdServers: readonly string[] = []): Promise<void> {
  const server = await readApiServer(host);
  if (server === undefined) return;
  const isLocal = platformOf(host.cluster).traits.local_api_servers;
  const manifest = isLocal && !server.isEnabled ? await host.readFile(STOPPED_MANIFEST) : undefined;
  if (manifest) {
    await writeMarkedManifest(host, STOPPED_MANIFEST, new TextDecoder().decode(manifest));
    await restartWaitingKubelet(host);
  }
  for (const command of commandsToSwitch(server, 'started', isLocal ? '' : etcdServers.join(',')))
    await runChecked(host, command);
}
