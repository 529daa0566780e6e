// The members of a control plane that kubeadm has built. Everything is read from the nodes, because the API servers may
// be down.

import type { EtcdCluster } from '../../core/cluster.ts';
import { joinAdvice } from '../../core/commands/advice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { ETCD_MANIFEST, STOPPED_ETCD_MANIFEST } from '../../host/scripts/static-pod.ts';
import type { Layout, Overrides } from '../description.ts';
import { WAY_BACK } from '../kubernetes/way-back.ts';
import { describeHosts } from '../systemd/describe.ts';
import { type EtcdHost, readHost } from '../systemd/read-host.ts';
import { type HostIdentity, rename, renamingOf } from '../systemd/renaming.ts';
import { findTemplate } from '../systemd/survey.ts';
import { type Manifest, parsePod, settingsOnHost } from './manifest.ts';
import { readPod } from './read-pod.ts';

export async function readNode(probe: Probe): Promise<EtcdHost> {
  const host = await readHost(probe, async (_host, settings) => (await settings).unit.file === ETCD_MANIFEST);
  const { wanted, addresses } = host.identity;
  // kubespray's `ip` is the address at which the services of a node listen. Other inventories may mean something else by it.
  const address = wanted.address ?? addresses.find(own => own === probe.setting('ip'));
  return { ...host, identity: { ...host.identity, wanted: { ...wanted, address } } };
}

export async function describeControlPlane(probe: Probe, cluster: EtcdCluster, overrides: Overrides): Promise<Layout> {
  const layout = await describeHosts(probe, cluster, overrides, {
    readHost: readNode,
    deriver,
    noEtcd: (_cluster, hosts) => noManifest(probe, [...hosts.keys()]),
  });
  // An API server uses only the etcd member on its own node, so it cannot serve clients on a node without a member.
  const isDiscovered = layout.platform === 'kubeadm' && !overrides.api_hosts?.length;
  if (!isDiscovered) return layout;
  // While no member is set up to run, as in the middle of a restore, a stopped API server may be on any host.
  return { ...layout, api_hosts: layout.nodes.length > 0 ? layout.nodes : [...probe.group(cluster.group)] };
}

async function deriver(template: EtcdHost) {
  const { manifest } = await readPod(template.probe);
  return (identity: HostIdentity) => {
    const pod = manifest && parsePod(manifestLike(manifest, template, identity));
    return pod && settingsOnHost(pod.launch, pod.mounts);
  };
}

/**
 * Adapts another member's manifest to the host `identity` by replacing the name and addresses, including those in
 * kubeadm's annotation.
 */
function manifestLike({ text }: Manifest, template: EtcdHost, identity: HostIdentity): Manifest {
  const renaming = template.member ? renamingOf(template.member, template.identity, identity) : new Map();
  return { path: STOPPED_ETCD_MANIFEST, text: rename(text, renaming) };
}

export interface DerivedManifest extends Manifest {
  readonly from: { readonly host: string; readonly text: string };
}

/** Derives a manifest for a host that has none. Throws Failure `task-failed` if no other host has one either. */
export async function deriveManifest(probe: Probe): Promise<DerivedManifest> {
  const [own, template] = await Promise.all([readNode(probe), findTemplate(probe, readNode)]);
  const original = template && (await readPod(template.probe)).manifest;
  if (!original) throw noManifest(probe, probe.group(probe.cluster.group));
  return {
    ...manifestLike(original, template, own.identity),
    from: { host: template.probe.name, text: original.text },
  };
}

function noManifest(probe: Probe, hosts: readonly string[]): Failure {
  const note = `if it was moved away, move it to ${STOPPED_ETCD_MANIFEST}, where etcd stays stopped. If Kubernetes uses an external etcd, list its hosts in the group etcd`;
  const afterReinstallation =
    probe.cluster.platform === 'kubeadm' ? ['The nodes may have been reinstalled', WAY_BACK] : [];
  return new Failure('task-failed', `none of ${hosts.join(', ')} has the manifest of etcd, ${ETCD_MANIFEST}`, {
    ...joinAdvice(note, ...afterReinstallation),
  });
}
