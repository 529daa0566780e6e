import { chmod, lchown, mkdir, rm, symlink, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { PACE_FILE } from '../platforms/bcm/commits/pace.ts';
import { RELEASE_FILE } from '../platforms/bcm/version.ts';
import { ADMIN } from './admin.ts';
import { headNodes } from './head-nodes.ts';
import { API_SERVER_PROGRAM } from './host-process.ts';
import { type Identities, machineId } from './identity.ts';
import { bashrc, CURRENT_ETCD, etcdConfigDirectory } from './image/files.ts';
import { kubeadmHeadFiles, kubeadmNodeFiles } from './kubeadm/host-files.ts';
import { CONTROL_PLANE_NAME } from './kubeadm/layout.ts';
import { type HostName, isHeadNode } from './names.ts';
import type { LabSettings } from './record.ts';
import { delayFiles } from './site/delays.ts';
import { loginSettings, proxySettings } from './site/files.ts';
import { enabledUnit, type HostFile } from './site/host-file.ts';
import { systemFiles } from './site/systems.ts';
import { etcdAddressOf, etcdClusterOf, lacksEtcd, type SiteTraits } from './site/traits.ts';
import { environmentModules, MODULE_DIRECTORY } from './standin/cmdaemon/environment-module.ts';
import { DATABASE } from './standin/head-role.ts';
import { systemdHostFiles } from './systemd/host-files.ts';

export interface HostPlan extends LabSettings {
  readonly lab: string;
  readonly host: HostName;
  readonly hosts: readonly HostName[];
  readonly identities: Identities;
}

/** Returns the files that provisioning writes to a host's disk: its identity, and its platform's software. */
export function hostFiles(plan: HostPlan): HostFile[] {
  const { host, identities, lab } = plan;
  const key = identities.hostKeys.get(host.name);
  if (key === undefined) throw new Error(`${host.name} has no key`);
  return [
    { path: '/etc/hostname', text: `${host.name}\n` },
    { path: '/etc/machine-id', text: `${machineId(lab, host.name)}\n`, mode: 0o444 },
    { path: '/etc/hosts', text: hostsFile(plan) },
    ...(lacksEtcd(plan, host) ? [] : [{ path: CURRENT_ETCD, linkTo: plan.etcdVersion }]),
    ...systemFiles(plan.site),
    ...delayFiles(plan.site),
    // Dozens of etcd processes share a few cores. Without this limit, each would keep one thread per core spinning for
    // work.
    { path: '/etc/systemd/system.conf.d/practice.conf', text: '[Manager]\nDefaultEnvironment=GOMAXPROCS=1\n' },
    { path: '/etc/ssh/ssh_host_ed25519_key', text: key.privateKey, mode: 0o600 },
    { path: '/etc/ssh/ssh_host_ed25519_key.pub', text: `${key.publicKey}\n` },
    { path: '/root', directory: 0o700 },
    { path: '/root/.bashrc', text: `${bashrc}${moduleOverSsh}${loginSettings(plan.site)}` },
    ...sshFiles('/root', plan),
    { path: ADMIN.home, directory: 0o755, owner: ADMIN.id },
    ...sshFiles(ADMIN.home, plan).map(file => ({ ...file, owner: ADMIN.id })),
    ...(isHeadNode(host) ? operatorFiles(plan) : []),
    ...platformFiles(plan),
  ];
}

function platformFiles(plan: HostPlan): HostFile[] {
  const { host, hosts } = plan;
  if (plan.systemd) return systemdHostFiles(host, hosts);
  if (!plan.kubeadm) return bcmFiles(plan);
  if (isHeadNode(host)) return kubeadmHeadFiles(hosts);
  return [
    ...kubeadmNodeFiles(plan.kubeadm.stack),
    { path: '/usr/local/bin/quorate', text: wrapper('/opt/quorate/dist/quorate.js'), mode: 0o755 },
  ];
}

function bcmFiles(plan: HostPlan): HostFile[] {
  const { host } = plan;
  return [
    { path: RELEASE_FILE, text: `Cluster Manager ${plan.bcmVersion}\n` },
    ...moduleFiles(plan),
    ...(plan.controlPlane.includes(host.name) ? controlPlaneFiles(plan) : []),
    ...(isHeadNode(host) ? headNodeFiles(plan) : [{ path: '/var/lib/etcd', directory: 0o700 }]),
  ];
}

// With BCM on Red Hat, root's .bashrc defines `module` for every ssh command, and the pdsh commands in the vendor's
// article rely on that. Debian's does not, so this adds a lazy definition. etcdctl stays off the PATH until its module
// is loaded, and other commands are not slowed down.
const moduleOverSsh = `if [ -z "$PS1" ] && [ -n "$SSH_CONNECTION" ]; then
  module() { unset -f module; . /etc/profile.d/modules.sh; module "$@"; }
fi
`;

/** Writes files to the upper overlay directory of a host that is off. */
export async function provision(upper: string, files: readonly HostFile[]): Promise<void> {
  for (const file of files) {
    const path = join(upper, file.path);
    // Directory modes matter here, because the merged tree takes them from the overlay's upper layer.
    await mkdir(dirname(path), { recursive: true });
    if ('directory' in file) {
      await mkdir(path, { recursive: true });
      await chmod(path, file.directory);
    } else if ('linkTo' in file) {
      await rm(path, { force: true });
      await symlink(file.linkTo, path);
    } else {
      const mode = file.mode ?? 0o644;
      await writeFile(path, file.text, { mode });
      await chmod(path, mode);
    }
    if (file.owner !== undefined) await lchown(path, file.owner, file.owner);
  }
}

/**
 * True if the host gets the alias `master`. With two head nodes, BCM gives that name a floating address, which the lab
 * does not model.
 */
const isMaster = (host: HostName, hosts: readonly HostName[]): boolean =>
  isHeadNode(host) && headNodes(hosts).length === 1;

function hostsFile({ hosts, kubeadm }: HostPlan): string {
  const lines = hosts.map(host => {
    const aliases = isMaster(host, hosts) ? ' master.cm.cluster master' : '';
    return `${host.ip} ${host.name}.cm.cluster ${host.name}${aliases}`;
  });
  const endpoints = kubeadm
    ? hosts.filter(host => !isHeadNode(host)).map(({ ip }) => `${ip} ${CONTROL_PLANE_NAME}`)
    : [];
  return ['127.0.0.1 localhost', ...lines, ...endpoints, ''].join('\n');
}

function knownHosts(hosts: readonly HostName[], identities: Identities): string {
  const lines = hosts.map(host => {
    const { name, ip } = host;
    const names = [name, `${name}.cm.cluster`, ip, ...(isMaster(host, hosts) ? ['localhost', 'master'] : [])];
    return `${names.join(',')} ${identities.hostKeys.get(name)?.publicKey ?? ''}`;
  });
  return [...lines, ''].join('\n');
}

function moduleFiles(plan: HostPlan): HostFile[] {
  const { host, site, etcdVersion: version, etcdPorts } = plan;
  // At a site with the trait `cluster-name`, CMDaemon writes the environment module when it gives a host the etcd role.
  if (site.includes('cluster-name') || site.includes('no-module') || lacksEtcd(plan, host)) return [];
  const cluster = etcdClusterOf(site);
  // On the head node there is no local member to point at.
  const endpoints = isHeadNode(host) ? [] : [`https://${etcdAddressOf(site, host.ip)}:${etcdPorts.client}`];
  return [
    {
      path: `${MODULE_DIRECTORY}/.modulerc`,
      text: `#%Module1.0\nmodule-version etcd/${cluster}/${version} default\n`,
    },
    ...environmentModules({ cluster, version, endpoints, site }),
  ];
}

/** Returns the files that let the user with this home directory log in from a head node to all hosts. */
function sshFiles(home: string, { host, hosts, identities }: HostPlan): HostFile[] {
  const ofEveryHost: HostFile[] = [
    { path: `${home}/.ssh`, directory: 0o700 },
    { path: `${home}/.ssh/authorized_keys`, text: `${identities.root.publicKey}\n`, mode: 0o600 },
  ];
  if (!isHeadNode(host)) return ofEveryHost;
  return [
    ...ofEveryHost,
    { path: `${home}/.ssh/id_ed25519`, text: identities.root.privateKey, mode: 0o600 },
    { path: `${home}/.ssh/id_ed25519.pub`, text: `${identities.root.publicKey}\n` },
    { path: `${home}/.ssh/known_hosts`, text: knownHosts(hosts, identities), mode: 0o600 },
  ];
}

/** Returns the files for running quorate and pdsh on a head node. */
function operatorFiles({ site }: HostPlan): HostFile[] {
  return [
    { path: '/etc/pdsh/rcmd_default', text: 'ssh\n' },
    { path: '/usr/local/bin/quorate', text: wrapper('/opt/quorate/dist/quorate.js', proxySettings(site)), mode: 0o755 },
  ];
}

function headNodeFiles({ hosts, controlPlane, site, scale }: HostPlan): HostFile[] {
  return [
    { path: PACE_FILE, text: `${Math.max(scale, FASTEST_PACE)}\n` },
    ...(headNodes(hosts).length === 1
      ? [{ path: '/var/spool/cmd', directory: 0o700 }]
      : [
          { path: '/var/spool/cmd', linkTo: DATABASE },
          { path: etcdConfigDirectory, linkTo: `${DATABASE}/etcd` },
        ]),
    { path: '/cm/local/apps/cmd/bin/cmsh', text: wrapper('--no-warnings /opt/quorate/dist/cmsh.js'), mode: 0o755 },
    { path: '/usr/local/bin/cmsh', linkTo: '/cm/local/apps/cmd/bin/cmsh' },
    { path: CMHA, text: wrapper('--no-warnings /opt/quorate/dist/cmha.js'), mode: 0o755 },
    { path: '/usr/local/bin/cmha', linkTo: CMHA },
    ...service('cmd', 'CMDaemon', '/opt/quorate/dist/cmdaemon.js'),
    ...(controlPlane.length === 0
      ? []
      : kubernetesFiles(
          hosts.filter(({ name }) => controlPlane.includes(name)),
          site,
        )),
  ];
}

/** At any scale, the stand-in needs some time to reach the nodes. */
const FASTEST_PACE = 0.1;

/** The path of cmha, according to one site's public notes. */
const CMHA = '/cm/local/apps/cluster-tools/bin/cmha';

const wrapper = (program: string, settings = ''): string =>
  `#!/bin/sh\n${settings}exec /opt/quorate-node ${program} "$@"\n`;

/** Returns the Kubernetes files of a head node with BCM 10 or 11. */
const kubernetesFiles = (controlPlane: readonly HostName[], site: SiteTraits): HostFile[] => [
  {
    path: site.includes('no-kubeadm-manage') ? '/root/cm-kubeadm-manage' : KUBEADM_MANAGE,
    text: wrapper('--no-warnings /opt/quorate/dist/cm-kubeadm-manage.js'),
    mode: 0o755,
  },
  ...service('nginx', 'NGINX', `/opt/quorate/dist/api-server-proxy.js ${controlPlane.map(({ ip }) => ip).join(' ')}`),
];

const KUBEADM_MANAGE = '/cm/local/apps/cmd/scripts/cm-kubeadm-manage';

const controlPlaneFiles = ({ apiServerProgram }: HostPlan): HostFile[] => [
  ...service('kubelet', 'the kubelet', '/opt/quorate/dist/kubelet.js'),
  apiServerProgram === undefined
    ? { path: '/usr/local/bin/kube-apiserver', text: wrapper('/opt/quorate/dist/kube-apiserver.js'), mode: 0o755 }
    : { path: '/usr/local/bin/kube-apiserver', linkTo: API_SERVER_PROGRAM },
];

/** Returns a systemd unit that starts a stand-in at boot. */
const service = (name: string, what: string, program: string): HostFile[] =>
  enabledUnit(
    `${name}.service`,
    `[Unit]
Description=Stand-in for ${what}
After=ssh.service
StartLimitIntervalSec=0

[Service]
ExecStart=/opt/quorate-node ${program}
Restart=always
RestartSec=1
`,
  );
