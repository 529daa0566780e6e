// Kubernetes as BCM 10 and 11 have it: each host of the control plane runs an API server as a static pod. CMDaemon sets
// it up, and on a usual site leaves it alone from then on: after a change of members, cm-kubeadm-manage updates it.
import { etcdClusterOf } from '../../site/traits.ts';
import type { ApiServer } from '../cmdaemon/api-server.ts';
import { desiredUnits } from '../cmdaemon/etcd-unit.ts';
import type { NodeFile } from '../cmdaemon/node-file.ts';
import { controlPlaneOverlayOf, type State } from '../state.ts';
import {
  apiServerManifest,
  clusterConfiguration,
  initConfiguration,
  initFileOf,
  MANIFEST,
  manifestFrom,
  pkiOf,
} from './manifest.ts';

/** API server options of the kind that sites add by hand for OIDC logins. */
const EDITS = { 'oidc-client-id': 'portal', 'oidc-issuer-url': 'https://login.cm.cluster' };
const ETCD_SERVERS = /(?<=--etcd-servers=)\S+/;

interface ControlPlaneHost {
  readonly name: string;
  readonly ip: string;
}

/** The means by which BCM changes the control plane, on the practice cluster or in memory. */
export interface ControlPlaneAccess {
  /** Resolves to undefined if the file is missing or the host does not answer. */
  readFile(host: string, path: string): Promise<string | undefined>;
  /** Resolves to false if the host does not answer. */
  writeFiles(host: string, files: readonly NodeFile[]): Promise<boolean>;
  /** Returns the certificates that each host of the control plane needs. */
  certificates(): Promise<readonly NodeFile[]>;
  reissueEtcdClient(): Promise<readonly NodeFile[]>;
  killApiServer(host: string): Promise<void>;
  /** Writes the ConfigMap `kubeadm-config`. Rejects if no API server accepts it, unless it `waits` for one. */
  storeConfiguration(text: string, options: { readonly waits: boolean }): Promise<void>;
}

/** Returns the hosts that run API servers as static pods. BCM 9 has none. */
export function controlPlaneHosts({ objects, site }: State): readonly ControlPlaneHost[] {
  const overlay = objects.configurationoverlay.find(({ name }) => name === controlPlaneOverlayOf(site));
  const names = overlay?.values.nodes;
  return objects.device.flatMap(({ name, values }) =>
    Array.isArray(names) && names.includes(name) ? [{ name, ip: String(values.ip) }] : [],
  );
}

/** Returns CMDaemon's part in running the API servers. `state` is the one with which it has started. */
export function staticApiServers(state: State, access: ControlPlaneAccess): ApiServer {
  const { site } = state;
  const [hosts, pki] = [controlPlaneHosts(state), pkiOf(site)];
  let isSetUp = state.bootstrapped;

  const install = async (host: ControlPlaneHost, urls: readonly string[]): Promise<boolean> => {
    const edits = site.includes('edited-api-server') && !isSetUp ? EDITS : {};
    return await access.writeFiles(host.name, [
      ...(await access.certificates()),
      { path: initFileOf(site), text: initConfiguration(host, clusterConfiguration(urls, pki)), mode: 0o600 },
      // Write the manifest last, because the kubelet starts the pod immediately.
      { path: MANIFEST, text: apiServerManifest(host.ip, urls, pki, edits), mode: 0o600 },
    ]);
  };
  const rewrite = async ({ name }: ControlPlaneHost, urls: readonly string[]): Promise<boolean> => {
    const before = await access.readFile(name, MANIFEST);
    const text = before?.replace(ETCD_SERVERS, urls.join(','));
    if (text === undefined || text === before) return false;
    return await access.writeFiles(name, [{ path: MANIFEST, text, mode: 0o600 }]);
  };
  const etcdServers = async (): Promise<readonly string[]> => {
    const manifests = await Promise.all(hosts.map(({ name }) => access.readFile(name, MANIFEST)));
    return ETCD_SERVERS.exec(manifests.join('\n'))?.[0].split(',') ?? [];
  };

  return {
    followsMembers: site.includes('rewrites-manifests'),
    etcdServers,
    async setEtcdServers(urls) {
      const write = isSetUp ? rewrite : install;
      return (await Promise.all(hosts.map(host => write(host, urls)))).includes(true);
    },
    // The kubelets restart the pods by themselves, so only the first start has something left to do.
    async restart() {
      if (!isSetUp) await access.storeConfiguration(clusterConfiguration(votersUrls(state), pki), { waits: true });
      isSetUp = true;
    },
    async rejoin(node, now) {
      const host = hosts.find(({ name }) => name === node);
      if (host && (await access.readFile(node, `${pki}/ca.crt`)) === undefined) await install(host, votersUrls(now));
    },
  };
}

/** BCM takes the members from its overlays rather than from etcd, and leaves out the learners. */
function votersUrls(state: State): readonly string[] {
  return [...desiredUnits(state).values()]
    .filter(
      ({ cluster, text }) =>
        cluster === etcdClusterOf(state.site) && !text.includes('--initial-cluster-state=existing'),
    )
    .flatMap(({ clientUrls }) => clientUrls);
}

/** Does `cm-kubeadm-manage update_configmap`. Resolves to the hosts that do not answer. */
export async function updateConfigMap(state: State, access: ControlPlaneAccess): Promise<readonly string[]> {
  const configuration = clusterConfiguration(votersUrls(state), pkiOf(state.site));
  await access.storeConfiguration(configuration, { waits: false });
  const silent: string[] = [];
  for (const host of controlPlaneHosts(state)) {
    const file = { path: initFileOf(state.site), text: initConfiguration(host, configuration), mode: 0o600 };
    if (!(await access.writeFiles(host.name, [file]))) silent.push(host.name);
  }
  return silent;
}

/**
 * Does `cm-kubeadm-manage update_apiserver`: regenerates the manifest from the node's init file, reissues the certificate
 * for etcd, and makes the kubelet restart the pod.
 */
export async function updateApiServer(node: string, { site }: State, access: ControlPlaneAccess): Promise<void> {
  const initFile = initFileOf(site);
  const manifest = manifestFrom((await access.readFile(node, initFile)) ?? '');
  if (manifest === undefined) throw new Error(`${node}: ${initFile} cannot be read`);
  await access.writeFiles(node, [
    ...(await access.reissueEtcdClient()),
    { path: MANIFEST, text: manifest, mode: 0o600 },
  ]);
  await access.killApiServer(node);
}
