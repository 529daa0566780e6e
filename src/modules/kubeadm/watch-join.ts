// Watches `kubeadm join`, which waits for minutes without a word, also for a component that can never start.

import type { Host, Out, Probe } from '../../core/host.ts';
import { orNothing } from '../../core/limits/or-nothing.ts';
import { valuesWithin } from '../../core/limits/within.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { hasPeerUrl, isStarted, type Member } from '../../etcd/model/cluster.ts';
import { readCommand } from '../../host/read-command.ts';
import { FAILING_KUBELET } from '../../host/scripts/control-plane.ts';
import { UNDECODABLE } from '../../host/scripts/find-api-server.ts';
import { readPod } from '../../platforms/kubeadm/read-pod.ts';
import { etcdPodService } from '../../platforms/kubeadm/service.ts';
import { readApiServerError } from '../../platforms/kubernetes/api-server.ts';

const WATCH_MS = 3000;
/** An obstacle counts once it has been seen at this many checks in a row. */
const CONFIRMATIONS = 3;
/** A new member may fail once or twice while the others learn of it. */
const MAX_RESTARTS = 2;
const REFUSED_FLAG = /flag provided but not defined|error verifying flags|invalid value .* for flag/;
/** The errors of an API server that waiting for etcd does not cure. */
const LASTING_ERROR = new RegExp(`unknown flag|invalid argument|no such file|error while parsing|${UNDECODABLE}`);

export async function readMember(probe: Probe, peerUrl: string): Promise<Member | undefined> {
  const { cluster } = await readCluster(probe, accessOf(probe));
  return cluster.members.find(member => hasPeerUrl(member, peerUrl));
}

/** Runs the join, and ends it once it cannot succeed. Its reason then takes the place of kubeadm's error. */
export async function watchJoin(
  host: Host,
  peerUrl: string,
  run: (stop: AbortSignal) => Promise<Out>,
): Promise<Pick<Out, 'code' | 'stderr'>> {
  const stop = new AbortController();
  const joining = run(stop.signal);
  let sightings = 0;
  for (;;) {
    const ended = (await valuesWithin(host, WATCH_MS, new Map([['join', joining]]))).get('join');
    if (ended) return ended;
    if (host.signal.aborted) return await joining;
    const member = await orNothing(() => readMember(host, peerUrl));
    // kubeadm prints nothing while it waits for the learner. Before and after that, its own lines show the progress.
    if (member?.role === 'learner') {
      const state = isStarted(member) ? 'is catching up' : 'has not started yet';
      host.progress({ text: `kubeadm join on ${host.name}: its learner ${state}` });
    }
    const obstacle = await orNothing(() => findObstacle(host));
    sightings = obstacle === undefined ? 0 : sightings + 1;
    if (obstacle === undefined || sightings < CONFIRMATIONS) continue;
    stop.abort();
    const [last] = await Promise.allSettled([joining]);
    return last.status === 'fulfilled' && last.value.code === 0 ? last.value : { code: 1, stderr: obstacle };
  }
}

async function findObstacle(host: Probe): Promise<string | undefined> {
  const [pod, kubelet, error] = await Promise.all([
    readPod(host),
    host.read(readCommand(['sh', '-c', FAILING_KUBELET], { timeoutMs: 10_000 })),
    readApiServerError(host),
  ]);
  if (kubelet.code === 0) return `the kubelet keeps exiting: ${kubelet.stdout.trim()}`;
  if (!pod.running && pod.restarts > MAX_RESTARTS) return 'etcd keeps exiting';
  // etcd prints its usage after the error.
  const log = !pod.running && pod.logs.length > 0 ? await etcdPodService.readLog(host, { lines: 400 }) : undefined;
  const refusal = log?.split('\n').find(line => REFUSED_FLAG.test(line));
  if (refusal !== undefined) return `etcd keeps exiting: ${refusal}`;
  return error !== undefined && LASTING_ERROR.test(error) ? `its API server cannot work: ${error}` : undefined;
}
