// Runs BCM's control-plane script, its only tool for updating the etcd member list of API servers in static pods.
import type { NextRun } from '../../core/commands/next-command.ts';
import { Failure } from '../../core/failure.ts';
import type { Host, Probe } from '../../core/host.ts';
import { readCommand } from '../../host/read-command.ts';
import type { ApiServerUpdater } from '../platform.ts';

/** The full path of the script, which is not on the PATH. */
export const KUBEADM_MANAGE = '/cm/local/apps/cmd/scripts/cm-kubeadm-manage';

const HOW_TO_INSTALL =
  'BCM has it since 10.25.06 and 11.25.05, and offers it as a download for earlier releases. Put it there with mode 755';

const isInstalled = async (probe: Probe): Promise<boolean> =>
  (await probe.read(readCommand(['test', '-x', KUBEADM_MANAGE]))).code === 0;

/**
 * Throws Failure `task-failed` if the host lacks `cm-kubeadm-manage`. `otherwise` describes an alternative, and is
 * appended to the note.
 */
export async function requireKubeadmManage(probe: Probe, otherwise = ''): Promise<void> {
  if (await isInstalled(probe)) return;
  throw new Failure(
    'task-failed',
    `${probe.name} has no ${KUBEADM_MANAGE}, which updates the API servers' list of members`,
    {
      note: HOW_TO_INSTALL + otherwise,
    },
  );
}

export const kubeadmManage: ApiServerUpdater = {
  path: KUBEADM_MANAGE,
  howToInstall: HOW_TO_INSTALL,
  isInstalled,
  check: requireKubeadmManage,
  rewriteArgv: (etcdCluster, host) => kubeadmManageArgv(etcdCluster.replace(/^kube-/, ''), ['update_apiserver', host]),
};

export const kubeadmManageArgv = (kubeCluster: string, words: readonly string[]): readonly string[] => [
  ...[KUBEADM_MANAGE, '--kube-cluster', kubeCluster],
  ...words,
];

/** Runs `cm-kubeadm-manage`. `next` is the command to suggest for continuing after a failure. */
export async function runKubeadmManage(
  host: Host,
  kubeCluster: string,
  words: readonly string[],
  next: NextRun,
): Promise<void> {
  const argv = kubeadmManageArgv(kubeCluster, words);
  const { code, stdout, stderr } = await host.run(argv);
  if (code === 0) return;
  const said = `${stderr}\n${stdout}`.trim().split('\n').at(-1) || `status ${code}`;
  throw new Failure('command-failed', `cm-kubeadm-manage ${words.join(' ')}: ${said}`, {
    choices: [{ purpose: 'Once that is solved', command: next }],
    result: { cmd: [...argv], rc: code },
  });
}
