// Starts and stops static pods on a control-plane node whose API server uses only the node's own member of etcd.

import { parseDocument, Scalar } from 'yaml';
import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import type { Change } from '../../core/module.ts';
import { installFilesArgv } from '../../host/install-file.ts';
import { MANIFESTS, RESTART_WAITING_KUBELET } from '../../host/scripts/static-pod.ts';
import { MANIFEST_STYLE } from './manifest.ts';

const START_ANNOTATION = 'quorate/started-at';

/**
 * Describes the start-time annotation for the plan and the report. It is the only edit that starting a pod makes to its
 * manifest.
 */
export const startMarkIn = (path: string): Change => ({
  what: `${path}: annotation ${START_ANNOTATION}`,
  after: 'the time of this start',
});

/** Throws if the kubelet may run a pod from copies of its manifest, because moving the manifest would not stop it. */
export function refuseCopies(host: string, pod: string, copies: readonly string[] = []): void {
  if (copies.length === 0) return;
  throw new Failure(
    'task-failed',
    `the kubelet on ${host} may run ${pod} from ${copies.join(' or ')}, which is a copy of its manifest`,
    {
      choices: [
        {
          purpose: `Move the copy out of ${MANIFESTS}`,
          command: shellCommand(['ssh', host, 'mv', ...copies, '/root/']),
        },
      ],
    },
  );
}

/**
 * Writes a manifest, annotated with the current time, to the path `stopped` outside the kubelet's folder. After a crash
 * loop, the kubelet backs off for up to five minutes as long as the manifest is unchanged. The annotation avoids that
 * wait by making it a new pod.
 */
export async function writeMarkedManifest(host: Host, stopped: string, text: string): Promise<void> {
  const document = parseDocument(text);
  if (document.errors.length > 0)
    throw new Failure('task-failed', `${stopped} on ${host.name} is not valid YAML: ${document.errors[0]?.message}`);
  // An annotation must be a string, and without quotes YAML 1.1 would read a time.
  const time = Object.assign(new Scalar(new Date(host.clock.now()).toISOString()), { type: Scalar.QUOTE_DOUBLE });
  document.setIn(['metadata', 'annotations', START_ANNOTATION], time);
  const input = document.toString(MANIFEST_STYLE);
  const { code, stderr } = await host.run(installFilesArgv([{ path: stopped }], 'no-backup'), { input });
  if (code !== 0) throw new Failure('command-failed', `${host.name}: cannot write ${stopped}: ${stderr.trim()}`);
}

/**
 * Makes the kubelet forget a pod after its manifest was removed. A kubelet that has not got the list of pods from an
 * API server since its start, as after a reboot without a quorum, neither stops such a pod nor starts another of that
 * name (Kubernetes issue 105543). Only such a kubelet is restarted, which leaves all containers running. Returns true
 * if it was, in which case the process of a removed pod is left to the caller.
 */
export async function restartWaitingKubelet(host: Host): Promise<boolean> {
  const { stdout } = await host.run(['sh', '-c', RESTART_WAITING_KUBELET]);
  return stdout.includes('restarted');
}
