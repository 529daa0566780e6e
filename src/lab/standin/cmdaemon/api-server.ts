// Manages kube-apiserver on the head node as CMDaemon does, with a systemd unit that lists the etcd servers.

import { readFile } from 'node:fs/promises';
import { replaceFile } from '../../site/replace-file.ts';
import { etcdClusterOf, kubeClusterOf, type SiteTraits } from '../../site/traits.ts';
import type { State } from '../state.ts';
import { clientCertificate } from './environment-module.ts';
import { CERTIFICATE_DIR } from './etcd-unit.ts';
import type { CertificateAuthority } from './managed-node.ts';
import { runScript } from './remote-shell.ts';

const SYSTEMCTL_MS = 30_000;
const UNIT = '/etc/systemd/system/kube-apiserver.service';
const DIRECTORY = '/cm/local/apps/kubernetes/var/etc';
const etcdAuthority = (site: SiteTraits): string => `${CERTIFICATE_DIR}/etcdca-${etcdClusterOf(site)}.pem`;
const ownAuthority = (site: SiteTraits): string => `${DIRECTORY}/kubeca-${kubeClusterOf(site)}.pem`;
const PROGRAM = '/opt/quorate-node /opt/quorate/dist/kube-apiserver.js';

export interface ApiServer {
  /** False if CMDaemon does not update the list of etcd servers after the first start. */
  readonly followsMembers: boolean;
  /** Writes the list of etcd servers, which takes effect at the next restart. Resolves to true if it changed. */
  setEtcdServers(urls: readonly string[]): Promise<boolean>;
  /** Returns the configured etcd servers, or an empty list if none were written yet. */
  etcdServers(): Promise<readonly string[]>;
  /** Starts or restarts the API server, and enables it at boot. */
  restart(): Promise<void>;
  /** Sets the API server of a node up again, if it should have one and an installation has wiped it. */
  rejoin?(node: string, state: State): Promise<void>;
}

/** Returns the API server on this host, which is the head node. `ip` is the host's address. */
export function localApiServer(
  authority: CertificateAuthority,
  host: { name: string; ip: string },
  site: SiteTraits,
): ApiServer {
  const unit = (): Promise<string> => readFile(UNIT, 'utf8').catch(() => '');
  return {
    followsMembers: true,
    etcdServers: async () => (/--etcd-servers=(\S+)/.exec(await unit())?.[1] ?? '').split(',').filter(Boolean),
    setEtcdServers: async urls => {
      const wanted = unitText(urls, site);
      if ((await unit()) === wanted) return false;
      await writeCertificates(authority, host, site);
      await replaceFile(UNIT, wanted, 0o644);
      await systemctl('systemctl daemon-reload');
      return true;
    },
    // Enable the unit each time, because the head node may have gone down between writing the unit and the first
    // restart.
    restart: () => systemctl('systemctl --quiet enable kube-apiserver && systemctl restart kube-apiserver'),
  };
}

/**
 * Writes the API server's certificates. etcd's CA signs them, and is stored under BCM's file name for the Kubernetes
 * CA.
 */
async function writeCertificates(
  authority: CertificateAuthority,
  host: { name: string; ip: string },
  site: SiteTraits,
): Promise<void> {
  const there = await readFile(`${DIRECTORY}/apiserver.key`).catch(() => undefined);
  if (there !== undefined) return;
  const serving = { certificate: `${DIRECTORY}/apiserver.pem`, key: `${DIRECTORY}/apiserver.key` };
  const files = await authority.issue({ node: host.name, ip: host.ip, cluster: etcdClusterOf(site), ...serving });
  for (const { path, text, mode } of files) {
    const target = path === etcdAuthority(site) ? ownAuthority(site) : path;
    if (target.startsWith(DIRECTORY)) await replaceFile(target, text, mode);
  }
}

function unitText(etcdServers: readonly string[], site: SiteTraits): string {
  const client = clientCertificate(etcdClusterOf(site));
  const flags = [
    `--etcd-servers=${etcdServers.join(',')}`,
    `--etcd-cafile=${etcdAuthority(site)}`,
    `--etcd-certfile=${client}.pem`,
    `--etcd-keyfile=${client}.key`,
    `--client-ca-file=${ownAuthority(site)}`,
    `--tls-cert-file=${DIRECTORY}/apiserver.pem`,
    `--tls-private-key-file=${DIRECTORY}/apiserver.key`,
    '--secure-port=6443',
  ];
  return `[Unit]
Description=Stand-in for the Kubernetes API server
After=network.target
StartLimitIntervalSec=0

[Service]
ExecStart=${PROGRAM} \\
${flags.map(flag => `  ${flag}`).join(' \\\n')}
Restart=always
RestartSec=1

[Install]
WantedBy=multi-user.target
`;
}

/** Runs systemctl commands and ignores failures, which show in the unit's status and journal. */
async function systemctl(script: string): Promise<void> {
  await runScript(undefined, script, SYSTEMCTL_MS);
}
