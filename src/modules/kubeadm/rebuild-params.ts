// The common parts of `kubeadm_rebuild_plan` and `kubeadm_rebuild`.
import { Failure } from '../../core/failure.ts';
import type { Host } from '../../core/host.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { unlessDamaged } from '../../etcd/client/snapshot/pages.ts';
import { readDatabase } from '../../etcd/model/database/database.ts';
import { readerOn } from '../../host/read-bytes.ts';
import { planRebuild, type Rebuild } from '../../platforms/kubeadm/rebuild/plan.ts';
import { whyUnsupported } from '../../platforms/registry.ts';
import { type OpenSnapshot, sourceParams, withCopy } from '../etcd/snapshots/snapshot-source.ts';

export const rebuildParams = closedObject({
  snapshot: Type.String({ minLength: 1, description: 'An off-site copy, or a remote for its newest copy.' }),
  offsite_key: sourceParams.properties.offsite_key,
  scratch_dir: sourceParams.properties.scratch_dir,
  lost: Type.Array(Type.String(), { default: [], description: 'Hosts that do not answer, and are known to be off.' }),
});

/** Runs `work` with the decrypted copy and the checked plan for rebuilding the control plane on `host`. */
export async function withRebuild<T>(
  host: Host,
  given: Static<typeof rebuildParams>,
  work: (rebuild: Rebuild, copy: OpenSnapshot) => Promise<T>,
): Promise<T> {
  const unsupported = whyUnsupported('rebuild-control-plane', host.cluster.platform);
  if (unsupported !== undefined)
    throw new Failure('task-failed', unsupported, {
      note: 'list the fresh nodes in the group kube_control_plane, and none in the group etcd. On other platforms, set etcd up again, and run restore-cluster with the copy',
    });
  return await withCopy(host, given, async copy => {
    const { members } = await unlessDamaged(copy.name, () => readDatabase(readerOn(copy.host, copy.path)));
    return await work(await planRebuild(host, { ...copy, members }, given.lost), copy);
  });
}
