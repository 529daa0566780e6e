import type { Probe } from '../../core/host.ts';
import { compareWithOthers } from '../../platforms/kubeadm/join/differences.ts';
import type { Join } from '../../platforms/kubeadm/join/prerequisites.ts';
import { fieldOf } from '../../platforms/kubernetes/manifest.ts';
import { readCommonLimits } from './stored-options.ts';

/**
 * Describes how a new node will differ from the others, or from what the inventory says. Throws Failure `task-failed`
 * for a difference that rules out the join.
 */
export async function findDifferences(
  probe: Probe,
  join: Join,
): Promise<{ differences: string[]; lacking_options: string[] }> {
  const carriedOver = Object.keys(await readCommonLimits(probe));
  const { differences, lacking_options } = await compareWithOthers(probe, join, carriedOver);
  return { differences: [...unusedMemberName(probe, join), ...differences], lacking_options: [...lacking_options] };
}

/** kubeadm names the member after the Node. kubespray's inventories give members other names, which must not rename it. */
function unusedMemberName(probe: Probe, { siteConfiguration }: Join): readonly string[] {
  const wanted = probe.setting('etcd_member_name');
  const node = ['nodeRegistration', 'name'].reduce<unknown>(fieldOf, siteConfiguration) ?? probe.name;
  if (wanted === undefined || wanted === node) return [];
  return [`the member on ${probe.name} will have the name of its Node, not the etcd_member_name ${wanted}`];
}
