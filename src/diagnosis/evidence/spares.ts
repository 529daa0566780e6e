// Examines the nodes outside the cluster that the plan may name: the spares, and those that an unfinished run needs.

import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import type { Inventory } from '../../core/inventory.ts';
import { LIMITS } from '../../core/limits/site-limits.ts';
import { within } from '../../core/limits/within.ts';
import type { UnfinishedRun } from '../../core/survey/unfinished-run.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { checkNode } from '../../facts/new-member.ts';
import type { ClusterDescription } from '../../platforms/description.ts';
import type { PlatformNodes } from '../../platforms/platform.ts';
import { isInInstaller } from '../checks/absent.ts';
import type { Situation } from '../situation.ts';
import { futureMembers } from '../unfinished-run.ts';
import type { Nodes } from './nodes.ts';

/** A plan adds at most two nodes, so this leaves two to fall back on. */
const MAX_CHECKED = 4;

/**
 * Makes the playbooks' own check on the spares, and moves the unfit ones to the end. A healthy cluster of three has no
 * description, so nothing is checked for it.
 */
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
  const versions = Object.fromEntries(
    cluster.members.flatMap(({ node, status }) => (node && status ? [[node, status.version]] : [])),
  );
  const candidates = spares.slice(0, MAX_CHECKED);
  // On a large site, the platform may look up the addresses of only those nodes that it is asked for.
  const lacksUrls = candidates.some(node => description.peer_urls[node] === undefined);
  const { data_dirs, peer_urls } = (lacksUrls && (await describeWith(candidates))) || description;
  const unfitSpares = new Map<string, string>();
  const check = async (node: string): Promise<void> => {
    const [data_dir, peer_url] = [data_dirs[node], peer_urls[node]];
    try {
      if (data_dir && peer_url) await checkNode(otherHost(probe, node), { data_dir, peer_url, db_size, versions });
    } catch (error) {
      if (!(error instanceof Failure)) throw error;
      unfitSpares.set(node, error.message);
    }
  };
  await within(probe, limitMs, Promise.all(candidates.map(check)));
  const rank = (node: string): number => Number(unfitSpares.has(node));
  return { spares: spares.toSorted((a, b) => rank(a) - rank(b)), unfitSpares: new Map(unfitSpares) };
}

interface Sources {
  readonly nodes: Nodes;
  readonly site: PlatformNodes;
  readonly inventory: Inventory;
  readonly memberNodes: readonly string[];
}

/** Adds to an unfinished run those of its future members that are outside the cluster now, and are not up. */
export async function withAbsentNodes(
  run: UnfinishedRun | undefined,
  { nodes, site, inventory, memberNodes }: Sources,
): Promise<Situation['unfinishedRun']> {
  if (!run) return undefined;
  const outside = futureMembers(run).filter(name => inventory.hosts.has(name) && !memberNodes.includes(name));
  if (outside.length === 0) return run;
  nodes.add(outside);
  await nodes.wait(site, LIMITS.examination.ms, outside);
  const absent = nodes
    .states(site)
    .filter(node => outside.includes(node.name) && (!node.report || isInInstaller(node)));
  return { ...run, absentNodes: absent.map(node => ({ ...node, report: undefined, unread: undefined })) };
}
