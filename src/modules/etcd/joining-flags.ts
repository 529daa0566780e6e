// The flags with which a member that has no data joins its cluster instead of founding another.

import { seeStatus } from '../../core/commands/choice.ts';
import type { Probe } from '../../core/host.ts';
import { MEMBERS, Mismatch } from '../../core/modules/mismatch.ts';
import { Type } from '../../core/schema.ts';
import { accessOf } from '../../etcd/client/access.ts';
import { nodeOf } from '../../etcd/client/find-member.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { type Cluster, votersOf } from '../../etcd/model/cluster.ts';
import type { EtcdSettings } from '../../etcd/model/settings.ts';
import { readLackingLimits } from '../../facts/members-limits.ts';

export const joinParams = {
  joins: Type.Boolean({
    default: false,
    description:
      'Set `--initial-cluster` to the present members and this host, so that etcd joins them, and take over their size limits and timeouts. Settings for discovery are removed.',
  }),
  members: Type.Array(Type.String({ pattern: '^[\\w.:-]+=https?://[\\w.:\\[\\]-]+$' }), {
    default: [],
    description: 'Instead of `joins`, for a restore: the members as `NAME=PEER_URL`.',
  }),
};

/**
 * Returns the flags for joining, or none if neither `joins` nor `members` is set. `own` holds the member's current
 * settings.
 */
export async function joiningFlags(
  probe: Probe,
  given: { readonly joins: boolean; readonly members: readonly string[]; readonly options: object },
  own: EtcdSettings,
): Promise<Record<string, string>> {
  const cluster = given.joins ? (await readCluster(probe, accessOf(probe))).cluster : undefined;
  const members = cluster ? membersWith(probe, cluster, own) : given.members;
  if (members.length === 0) return {};
  const written = own.values.get('initial-cluster')?.value.split(',') ?? [];
  const isSame = written.toSorted().join() === members.toSorted().join();
  const healthy = votersOf(cluster?.members ?? []).filter(({ health }) => health === 'healthy');
  const voters = healthy.flatMap(member => nodeOf(probe, member) ?? []).filter(node => node !== probe.name);
  const lacking = Object.entries(await readLackingLimits(probe, own, voters));
  return {
    ...Object.fromEntries(lacking.filter(([name]) => !Object.hasOwn(given.options, name))),
    'initial-cluster': (isSame ? written : members).join(','),
    'initial-cluster-state': 'existing',
    ...(own.values.has('force-new-cluster') && { 'force-new-cluster': 'false' }),
  };
}

function membersWith(probe: Probe, cluster: Cluster, own: EtcdSettings): readonly string[] {
  const others = cluster.members.filter(({ peerUrls }) => !peerUrls.some(url => own.peerUrls.includes(url)));
  if (others.some(({ name }) => name === own.name))
    throw new Mismatch(
      MEMBERS,
      'task-failed',
      `another member has the name ${own.name}, which etcd on ${probe.name} would get`,
      {
        note: `change --name on ${probe.name}, or its variable etcd_member_name in the inventory`,
      },
    );
  // Validate member names and URLs before writing them to files, because any etcd client can choose them.
  const odd = others.flatMap(({ peerUrls }) => peerUrls).find(url => !/^https?:\/\/[\w.:[\]-]+$/.test(url));
  if (odd !== undefined)
    throw new Mismatch(MEMBERS, 'task-failed', `a member has the peer URL ${odd}, which is not a plain address`, {
      choices: [seeStatus('To see the members')],
    });
  const safeName = ({ name, id }: (typeof others)[number]): string => (/^[\w.-]+$/.test(name) ? name : id);
  return [
    ...others.flatMap(member => member.peerUrls.map(url => `${safeName(member)}=${url}`)),
    ...own.peerUrls.map(url => `${own.name}=${url}`),
  ];
}
