// Reads what a control plane needs on a day that is still to come: its certificates, and the programs for a restore.
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { orNothing, rethrowUnlessFailure } from '../../core/limits/or-nothing.ts';
import { attempt } from '../../etcd/client/reads.ts';
import { findRestoreTool, needsEtcdutl } from '../../etcd/client/snapshot/restore-tool.ts';
import type { ValueOrReason } from '../../etcd/model/value-or-reason.ts';
import { readApiServer } from '../../platforms/kubernetes/api-server.ts';
import { readControlPlaneCertificates } from '../../platforms/kubernetes/certificates.ts';
import { platformOf } from '../../platforms/registry.ts';

export interface KubernetesCertificate {
  /** The name that `kubeadm certs` uses. */
  readonly name: string;
  readonly isAuthority: boolean;
  readonly validFromMs: number;
  readonly validToMs: number;
}

export interface ControlPlaneFacts {
  readonly node: string;
  /** Absent if the platform does not run a control plane beside each member. */
  readonly certificates?: ValueOrReason<readonly KubernetesCertificate[]> | undefined;
  /** The copies of the API server's manifest in the kubelet's folder. */
  readonly manifestCopies?: readonly string[] | undefined;
  /** Set if a restore on this node would lack its program. */
  readonly missingRestoreTool?: { readonly why: string; readonly hint: string } | undefined;
}

/** `version` is that of the host's etcd, if it answers. */
export async function readControlPlaneFacts(host: Probe, version: string | undefined): Promise<ControlPlaneFacts> {
  const { local_api_servers: isControlPlane, starts_members: canRestore } = platformOf(host.cluster).traits;
  const [certificates, server, missingRestoreTool] = await Promise.all([
    isControlPlane ? attempt(() => readCertificates(host)) : undefined,
    isControlPlane ? orNothing(() => readApiServer(host)) : undefined,
    canRestore && version !== undefined ? findMissingTool(host, version) : undefined,
  ]);
  return { node: host.name, certificates, manifestCopies: server?.copies, missingRestoreTool };
}

async function readCertificates(host: Probe): Promise<ValueOrReason<readonly KubernetesCertificate[]>> {
  const { certificates } = await readControlPlaneCertificates(host);
  return {
    value: certificates.map(({ name, signingKey, validFromMs, validToMs }) => ({
      name,
      isAuthority: signingKey === undefined,
      validFromMs,
      validToMs,
    })),
  };
}

async function findMissingTool(host: Probe, version: string): Promise<ControlPlaneFacts['missingRestoreTool']> {
  const { imagePrograms } = host.platform;
  const name = needsEtcdutl(version) ? 'etcdutl' : 'etcdctl';
  if (imagePrograms && host.setting('etcdctl_path') === undefined) {
    const why = await orNothing(() => imagePrograms.whyUnavailable(host, name));
    return why === undefined ? undefined : { why, hint: imagePrograms.howToProvide(name) };
  }
  // The member has answered etcdctl, so that program is there.
  if (name === 'etcdctl') return undefined;
  try {
    await findRestoreTool(host, host.cluster.access);
    return undefined;
  } catch (error) {
    rethrowUnlessFailure(error);
    const isMissing = error instanceof Failure && error.code === 'task-failed';
    return isMissing
      ? { why: `etcd ${version} needs etcdutl for that, which is not installed`, hint: error.hint ?? '' }
      : undefined;
  }
}
