// Updates the list of etcd servers of one API server, and preserves the rest of its manifest.

import type { Choice } from '../../core/commands/choice.ts';
import type { NextRun } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { shellCommand } from '../../core/manual-steps.ts';
import { readText } from '../../host/read-file.ts';
import { MANIFEST } from '../../host/scripts/find-api-server.ts';
import { waitUntil } from '../../host/wait.ts';
import { runKubeadmManage } from '../../platforms/bcm/kubeadm-manage.ts';
import { askIfReady, readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { lostSettings, withEtcdServers } from '../../platforms/kubernetes/manifest.ts';
import { stagingPath } from '../common/paths.ts';
import { runChecked } from '../common/run-checked.ts';

// These copies are kept outside the manifests directory, because the kubelet would start every file in it.
/** A copy of the old manifest is kept here until the new one has been compared with it. */
const UNCOMPARED = '/etc/kubernetes/kube-apiserver.yaml.uncompared';
export const PREVIOUS = '/etc/kubernetes/kube-apiserver.yaml.previous';
const NEXT = stagingPath('/etc/kubernetes/kube-apiserver.yaml');

const POLL_MS = 1000;

export interface ManifestUpdate {
  readonly kubeCluster: string;
  readonly etcdServers: readonly string[];
  readonly timeoutS: number;
}

export const UPDATE: NextRun = { playbook: 'update-api-servers' };

/**
 * Makes BCM regenerate the API server manifest of `node`. If that drops a setting, restores the old manifest with the
 * new list of etcd servers, and fails.
 */
export async function regenerateManifest(head: Host, node: string, update: ManifestUpdate): Promise<void> {
  const host = head.peer(node);
  const before = await readManifest(host);
  const oldPid = (await readApiServer(host))?.pid;
  await writeText(host, UNCOMPARED, before);
  await runKubeadmManage(head, update.kubeCluster, ['update_apiserver', node], UPDATE);
  // Wait until the API server is ready or a setting is lost. The script may return before the file is written, and an
  // API server that has lost a setting may never become ready.
  const lostByNow = async () => lostSettings(before, (await readText(host, MANIFEST)) ?? before);
  await waitForApiServer(
    host,
    update,
    async () => (await lostByNow()).length > 0 || (await isReadyAfterRestart(host, oldPid)),
  );
  const lost = await lostByNow();
  if (lost.length > 0) await replaceList(host, before, update);
  await runChecked(host, ['mv', '--', UNCOMPARED, PREVIOUS]);
  if (lost.length === 0) return;
  throw new Failure(
    'task-failed',
    `cm-kubeadm-manage dropped ${lost.join(', ')} from the manifest of the API server on ${node}. The old manifest is back, with the new list of etcd servers`,
    { choices: [{ purpose: 'To change only that list on the other hosts too', command: UPDATE }] },
  );
}

/** Changes only the list of etcd servers in the manifest. */
export async function editManifest(head: Host, node: string, update: ManifestUpdate): Promise<void> {
  const host = head.peer(node);
  const before = await readManifest(host);
  await writeText(host, PREVIOUS, before);
  await replaceList(host, before, update);
}

/** Returns the shell equivalent of `editManifest`. */
export function editCommand(etcdServers: readonly string[]): string {
  const edit = `s|--etcd-servers=[^"' ]*|--etcd-servers=${etcdServers.join(',')}|`;
  const commands = [
    ['cp', MANIFEST, NEXT],
    ['sed', '--in-place', edit, NEXT],
    ['mv', NEXT, MANIFEST],
  ];
  return commands.map(argv => shellCommand(argv)).join(' && ');
}

/**
 * Fails if a manifest update was interrupted after it had dropped settings. The saved copy may be outdated by now, so
 * the user must decide whether to restore it.
 */
export async function refuseUncomparedLoss(probe: Probe): Promise<void> {
  const before = await readText(probe, UNCOMPARED);
  if (before === undefined) return;
  const lost = lostSettings(before, (await readText(probe, MANIFEST)) ?? before);
  if (lost.length === 0) return;
  throw new Failure(
    'task-failed',
    `an interrupted update has dropped ${lost.join(', ')} from the manifest of the API server on ${probe.name}`,
    {
      choices: [
        { purpose: 'Put the old one back', command: `ssh ${probe.name} mv ${UNCOMPARED} ${MANIFEST}` },
        { purpose: 'Then', command: UPDATE },
        { purpose: 'If the manifest is right as it is', command: `ssh ${probe.name} rm ${UNCOMPARED}` },
      ],
    },
  );
}

async function replaceList(host: Host, manifest: string, update: ManifestUpdate): Promise<void> {
  const oldPid = (await readApiServer(host))?.pid;
  await writeText(host, NEXT, withEtcdServers(manifest, update.etcdServers));
  await runChecked(host, ['mv', '--', NEXT, MANIFEST]);
  await waitForApiServer(host, update, () => isReadyAfterRestart(host, oldPid));
}

/** True if the API server is ready and its process is no longer `oldPid`. */
export async function isReadyAfterRestart(probe: Probe, oldPid: number | undefined): Promise<boolean> {
  const server = await readApiServer(probe);
  return server?.pid !== undefined && server.pid !== oldPid && (await askIfReady(probe, server)) === 'ready';
}

function waitForApiServer(host: Host, { timeoutS }: ManifestUpdate, isDone: () => Promise<boolean>): Promise<void> {
  return waitUntilReady(
    host,
    timeoutS,
    `the API server on ${host.name}`,
    [{ purpose: 'To see its containers', command: `ssh ${host.name} crictl ps -a --name kube-apiserver` }],
    isDone,
  );
}

/** Polls until `isReady` returns true. The timeout error names `who`, and offers `choices`. */
export async function waitUntilReady(
  host: Host,
  timeoutS: number,
  who: string,
  choices: readonly Choice[],
  isReady: () => Promise<boolean>,
): Promise<void> {
  const failure = (): Failure => new Failure('timed-out', `${who} is not ready after ${timeoutS} s`, { choices });
  const findObstacle = async () => ((await isReady()) ? undefined : `${who} is not ready yet`);
  await waitUntil(host, { everyMs: POLL_MS, timeoutS, failure }, findObstacle);
}

async function readManifest(probe: Probe): Promise<string> {
  const text = await readText(probe, MANIFEST);
  if (text !== undefined) return text;
  throw new Failure('task-failed', `the API server on ${probe.name} is stopped: there is no ${MANIFEST}`, {
    choices: [{ purpose: 'To start it', command: { playbook: 'start-api-servers' } }],
  });
}

const writeText = (host: Host, path: string, text: string): Promise<void> =>
  host.writeFile(path, new TextEncoder().encode(text), 0o600);
