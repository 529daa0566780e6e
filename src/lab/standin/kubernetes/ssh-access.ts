import { after } from '../../../core/timer.ts';
import type { NodeFile } from '../cmdaemon/node-file.ts';
import { runScript } from '../cmdaemon/remote-shell.ts';
import { sshNode } from '../cmdaemon/ssh-node.ts';
import type { State } from '../state.ts';
import { type ControlPlaneAccess, controlPlaneHosts } from './control-plane.ts';
import { writeKubeadmConfig } from './kubeadm-config.ts';
import { pkiOf } from './manifest.ts';
import { makeCertificates, readCertificates, reissueEtcdClient } from './pki.ts';

const SSH_MS = 20_000;
const START_MS = 60_000;
const RETRY_MS = 200;

/** Reaches the control plane of the practice cluster from its head node. */
export function sshAccess(state: State): ControlPlaneAccess {
  const { site } = state;
  let certificates: Promise<readonly NodeFile[]> | undefined;
  return {
    async readFile(host, path) {
      const { status, output } = await runScript(host, `cat ${path}`, SSH_MS);
      return status === 0 ? output : undefined;
    },
    writeFiles: (host, files) => sshNode(host).writeFiles(files),
    certificates() {
      certificates ??= state.bootstrapped ? readCertificates(site) : firstCertificates(state);
      return certificates;
    },
    reissueEtcdClient: () => reissueEtcdClient(site),
    async killApiServer(host) {
      await runScript(host, 'pkill -x kube-apiserver', SSH_MS);
    },
    storeConfiguration: (text, { waits }) =>
      keepTrying(() => writeKubeadmConfig(text, pkiOf(site)), waits ? START_MS : 0),
  };
}

/** The head node keeps the certificates even if it runs no API server, because it is their client. */
async function firstCertificates(state: State): Promise<readonly NodeFile[]> {
  const addresses = controlPlaneHosts(state).map(({ ip }) => ip);
  const files = await makeCertificates(addresses, state.site);
  await sshNode(state.headNode).writeFiles(files);
  return files;
}

async function keepTrying(action: () => Promise<void>, limitMs: number): Promise<void> {
  const deadlineMs = Date.now() + limitMs;
  for (;;) {
    try {
      return await action();
    } catch (error) {
      if (Date.now() >= deadlineMs) throw error;
      await new Promise<void>(resolve => after(RETRY_MS, resolve));
    }
  }
}
