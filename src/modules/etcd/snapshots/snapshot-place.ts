// A snapshot below an empty mount point is on the node's own disk. The next mount hides it, and BCM's next boot deletes it.

import type { ClusterAccess } from '../../../core/cluster.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { onNode, shellCommand } from '../../../core/manual-steps.ts';
import { filesOn, Mismatch } from '../../../core/modules/mismatch.ts';
import { etcdctlHosts, otherHost } from '../../../etcd/client/client.ts';
import { nodeOf } from '../../../etcd/client/find-member.ts';
import { readCluster } from '../../../etcd/client/read-cluster.ts';
import { votersOf } from '../../../etcd/model/cluster.ts';
import { readCopyPlace } from '../../../facts/copy-place.ts';
import { describeSurplus, findSurplus } from '../../common/retention.ts';

/** Returns the failure of a snapshot on this host if the storage of `directory` is not mounted there. */
export async function failureIfUnmounted(host: Probe, directory: string): Promise<Mismatch | undefined> {
  const { unmounted } = await readCopyPlace(host, { directory, sources: [], snapshot: { directory, bytes: 0 } });
  if (unmounted === undefined) return undefined;
  const message = `${unmounted} is not mounted on ${host.name}, so a snapshot in ${directory} would be on that node's own disk, and be lost`;
  // A disk that both head nodes mount is corrupted.
  const mayMount = !host.group('passive_headnode').includes(host.name);
  const choices = mayMount
    ? [{ purpose: 'To mount it', command: onNode(host, shellCommand(['mount', unmounted])) }]
    : [];
  return new Mismatch(filesOn(host.name, unmounted), 'task-failed', message, {
    note: `${mayMount ? 'mount it, or give' : 'give'} another directory with -e backup_dir=DIRECTORY`,
    choices,
    result: { unmounted },
  });
}

/** Like `failureIfUnmounted`, for a dry run, which leaves a host that it cannot read to the real run. */
export const predictUnmounted = (probe: Probe, node: string, directory: string): Promise<Mismatch | undefined> =>
  orNothing(() => failureIfUnmounted(otherHost(probe, node), directory));

/** Returns the nodes of the healthy voters that would write their own snapshot. */
export async function snapshotNodes(probe: Probe, access: ClusterAccess): Promise<readonly string[]> {
  const members = (await orNothing(() => readCluster(probe, access)))?.cluster.members ?? [];
  const healthy = votersOf(members).filter(({ health }) => health === 'healthy');
  const nodes = healthy.flatMap(member => nodeOf(probe, member) ?? []);
  return nodes.filter(node => etcdctlHosts(probe, access).includes(node));
}

/** Names the older snapshots that `keep` may delete. Any voter may be the one that takes the new snapshot. */
export async function describeOldSnapshots(
  probe: Probe,
  access: ClusterAccess,
  { directory, keep }: { readonly directory: string; readonly keep: number },
): Promise<string | undefined> {
  if (keep === 0) return undefined;
  // The snapshots that the dry run has skipped count too.
  const added = 1 + (probe.evidence ?? []).filter(({ assumedAfter }) => assumedAfter !== undefined).length;
  const voters = votersOf((await readCluster(probe, access)).cluster.members);
  const series = voters.map(member => {
    const host = otherHost(probe, nodeOf(probe, member) ?? probe.name);
    return orNothing(() => findSurplus(host, directory, { keep, added, prefix: `etcd-${member.name}-` }));
  });
  return describeSurplus(
    directory,
    (await Promise.all(series)).map(paths => paths ?? []),
  );
}
