// Stops and starts etcd's static pod by moving its manifest. The API server of the node must be stopped meanwhile.

import { Failure, Unreachable } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { watchForObstacles } from '../../diagnosis/hopeless-wait.ts';
import { signalArgv } from '../../host/scripts/own-pids.ts';
import { ETCD_MANIFEST, SAVE_POD_LOG, SAVED_LOG, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import { wait } from '../../host/wait.ts';
import { type PodState, readPod } from '../../platforms/kubeadm/read-pod.ts';
import { readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { refuseCopies, restartWaitingKubelet, writeMarkedManifest } from '../../platforms/kubernetes/static-pod.ts';
import { runChecked } from '../common/run-checked.ts';
import { checkNoCopies, startApiServer, stopApiServer } from '../kubernetes/switch-api-server.ts';

const POLL_MS = 250;

/**
 * Throws if moving the manifests would not start or stop etcd and the API server, because the kubelet is down or a
 * manifest has copies.
 */
export async function checkKubelet(probe: Probe, { hasKubelet, copies }: PodState): Promise<void> {
  const { name } = probe;
  refuseCopies(name, 'etcd', copies);
  checkNoCopies(probe, await readApiServer(probe));
  if (!hasKubelet)
    throw new Failure('task-failed', `the kubelet does not run on ${name}, so nothing would start or stop etcd there`, {
      choices: [{ purpose: 'Start it', command: `ssh ${name} systemctl start kubelet` }],
    });
}

/**
 * Stops the node's API server for `work` on its member. If that fails with etcd's manifest in place, the kubelet goes on
 * trying to run etcd, so the API server is handed back to it too. Otherwise the failure says that both are left stopped.
 */
export async function withoutApiServer(host: Host, timeoutS: number, work: () => Promise<void>): Promise<void> {
  const wasEnabled = (await readApiServer(host))?.isEnabled;
  try {
    await stopApiServer(host, timeoutS);
    await work();
  } catch (error) {
    if (!wasEnabled || !(error instanceof Failure) || error instanceof Unreachable) throw error;
    if ((await readPod(host)).isEnabled) {
      await startApiServer(host);
      throw error;
    }
    throw new Failure(
      error.code,
      `${error.message}. The manifests of etcd and of the API server there are moved away`,
      {
        note: error.note,
        choices: [
          ...error.choices,
          {
            purpose: 'When the cause is removed, start both again',
            command: { playbook: 'start-member', inputs: { node: host.name } },
          },
        ],
      },
    );
  }
}

export async function stopPod(host: Host, timeoutS: number): Promise<void> {
  // A full disk must not keep a member from being stopped, so a failure to save the log is ignored.
  await host.run(['sh', '-c', SAVE_POD_LOG]);
  if ((await readPod(host)).isEnabled) await runChecked(host, ['mv', '--', ETCD_MANIFEST, STOPPED_ETCD_MANIFEST]);
  const orphan = (await restartWaitingKubelet(host)) ? (await readPod(host)).running : undefined;
  // The signal fails if the process has just exited, which the wait detects.
  if (orphan) await host.run(signalArgv('etcd', orphan.pid, 'TERM'));
  await waitForKubelet(host, 'stop', timeoutS, ({ running }) => running === undefined);
}

/**
 * Starts etcd's static pod. Returns as soon as the kubelet has started the container, even if etcd exits immediately.
 */
export async function startPod(host: Host, manifest: string, timeoutS: number): Promise<void> {
  await writeMarkedManifest(host, STOPPED_ETCD_MANIFEST, manifest);
  await restartWaitingKubelet(host);
  const { logs: earlier } = await readPod(host);
  await runChecked(host, ['mv', '--', STOPPED_ETCD_MANIFEST, ETCD_MANIFEST]);
  const hasStarted = ({ running, logs }: PodState): boolean =>
    running !== undefined || logs.some(log => !earlier.includes(log));
  await waitForKubelet(host, 'start', timeoutS, hasStarted);
  // The log of the last stop says nothing about this start, whose data may be others.
  await runChecked(host, ['rm', '-f', '--', SAVED_LOG]);
}

async function waitForKubelet(
  host: Host,
  verb: 'start' | 'stop',
  timeoutS: number,
  isDone: (pod: PodState) => boolean,
): Promise<void> {
  const progress = { text: `waiting for the kubelet on ${host.name} to ${verb} etcd` };
  const { expired, explain } = await wait(host, {
    everyMs: POLL_MS,
    limit: { ms: timeoutS * 1000, isFixed: true },
    findCause: watchForObstacles(host, 'timed-out'),
    read: () => readPod(host),
    whyWait: pod => (isDone(pod) ? undefined : { progress, suspect: verb === 'start' ? { host } : undefined }),
  });
  if (expired)
    throw new Failure('timed-out', explain(`the kubelet on ${host.name} did not ${verb} etcd within ${timeoutS} s`), {
      choices: [{ purpose: 'To see why', command: `ssh ${host.name} journalctl -u kubelet -n 50` }],
    });
}
