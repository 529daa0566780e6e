// Makes the playbooks' own check on the spare nodes that the plan may name.
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { within } from '../../core/limits/within.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { checkNode } from '../../facts/new-member.ts';
import type { ClusterDescription } from '../../platforms/description.ts';
import type { Situation } from '../situation.ts';

/** A plan adds at most two nodes, so this leaves two to fall back on. */
const MAX_CHECKED = 4;

/** Moves the unfit spares to the end. A healthy cluster of three has no description, so nothing is checked for it. */
export async function checkSpares(
  probe: Probe,
  situation: Situation,
  limitMs: number,
  describeWith: (nodes: readonly string[]) => Promise<ClusterDescription | undefined> | undefined,
): Promise<Pick<Situation, 'spares' | 'unfitSpares'>> {
  const { cluster, description, spares, nodes } = situation;
  if (!cluster?.linearizable || !description?.traits.starts_members) return { spares };
  const voters = cluster.members.filter(({ role }) => role === 'voter').length;
  const mayNeedSpare = voters === 1 || voters % 2 === 0 || nodes.some(({ report }) => !report);
  if (!mayNeedSpare) return { spares };
  const db_size = Math.max(0, ...cluster.members.map(({ status }) => status?.dbSizeBytes ?? 0));
  const candidates = spares.slice(0, MAX_CHECKED);
  // On a large site, the platform may look up the addresses of only those nodes that it is asked for.
  const lacksUrls = candidates.some(node => description.peer_urls[node] === undefined);
  const { data_dirs, peer_urls } = (lacksUrls && (await describeWith(candidates))) || description;
  const unfitSpares = new Map<string, string>();
  const check = async (node: string): Promise<void> => {
    const [data_dir, peer_url] = [data_dirs[node], peer_urls[node]];
    try {
      if (data_dir && peer_url) await checkNode(otherHost(probe, node), { data_dir, peer_url, db_size });
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      unfitSpares.set(node, error.message);
    }
  };
  await within(probe, limitMs, Promise.all(candidates.map(check)));
  const rank = (node: string): number => Number(unfitSpares.has(node));
  return { spares: spares.toSorted((a, b) => rank(a) - rank(b)), unfitSpares: new Map(unfitSpares) };
}
