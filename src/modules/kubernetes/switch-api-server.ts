// Stops and starts the API server of a host, for the modules `api_server` and `etcd_pod`.
import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { AGAIN, poll } from '../../host/retry.ts';
import { STOPPED_MANIFEST } from '../../host/scripts/find-api-server.ts';
import { commandsToSwitch, readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { writeMarkedManifest } from '../../platforms/kubernetes/static-pod.ts';
import { platformOf } from '../../platforms/registry.ts';
import { runChecked } from '../run-checked.ts';

const POLL_MS = 500;

/**
 * An API server stops taking requests at once, but it waits for its watches, or for an etcd that is down, until the kubelet kills it
 * after 30 s. It stores nothing, so this is enough for the requests that are under way.
 */
const GRACE_MS = 2000;

/** An ordinary pod may run an API server too. Only the node's own uses the network of the host. */
const KILL = '[ "$(readlink "/proc/$1/ns/net")" = "$(readlink /proc/self/ns/net)" ] && kill -KILL "$1"';

/** Waits until the process has ended, because its manifest must not come back before that. */
export async function stopApiServer(host: Host, timeoutS: number): Promise<void> {
  const startMs = host.clock.now();
  const mayKill = platformOf(host.cluster).traits.local_api_servers;
  await poll(host, POLL_MS, async () => {
    const server = await readApiServer(host);
    if (server === undefined) return undefined;
    for (const command of commandsToSwitch(server, 'stopped')) await runChecked(host, command);
    if (server.pid === undefined) return undefined;
    const waitedMs = host.clock.now() - startMs;
    if (waitedMs > timeoutS * 1000)
      throw new Failure('timed-out', `the API server on ${host.name} still runs after ${timeoutS} s`);
    host.progress({ text: `the API server on ${host.name} is stopping` });
    // The command fails if the process has ended since, which the next round finds.
    if (mayKill && waitedMs > GRACE_MS) await host.run(['sh', '-c', KILL, 'kill', String(server.pid)]);
    return AGAIN;
  });
}

/** Does not wait for the process. `etcdServers` replaces the list of a static pod, unless it is meant to use only its own member. */
export async function startApiServer(host: Host, etcdServers: readonly string[] = []): Promise<void> {
  const server = await readApiServer(host);
  if (server === undefined) return;
  const isLocal = platformOf(host.cluster).traits.local_api_servers;
  const manifest = isLocal && !server.isEnabled ? await host.readFile(STOPPED_MANIFEST) : undefined;
  if (manifest) await writeMarkedManifest(host, STOPPED_MANIFEST, new TextDecoder().decode(manifest));
  for (const command of commandsToSwitch(server, 'started', isLocal ? '' : etcdServers.join(',')))
    await runChecked(host, command);
}
