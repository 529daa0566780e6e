// Finds the nodes that may hold unsaved data, and asks the platform whether a boot would delete these.
import type { ExposureRisk } from '../../../core/guard.ts';
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { listDatabases } from '../../../etcd/client/survey/databases.ts';
import { findUnsavedData } from '../../../etcd/client/survey/unsaved-data.ts';
import { isUnstartedVoter } from '../../../etcd/model/cluster.ts';
import { losingHosts } from '../../../etcd/model/histories/decide.ts';
import { mayHoldUnsavedData, servesOn, type UnsavedEvidence } from '../../../etcd/model/histories/unsaved.ts';
import { isEmpty } from '../../../etcd/model/survey/clusters.ts';
import { isInInstaller } from '../../checks/absent.ts';
import { isSplitOpen } from '../../checks/split/histories.ts';
import type { NodeState, PlacedCluster, Situation } from '../../situation.ts';
import type { Memory } from '../memory.ts';
import type { SurveyedNodes } from '../survey-nodes.ts';

type UnsavedData = Pick<Situation, 'unsavedHosts' | 'unsavedNodes' | 'emptiedHosts' | 'protection'>;

export async function readUnsavedData(
  probe: Probe,
  { nodes, histories, strangers, storedCluster }: SurveyedNodes,
  cluster: PlacedCluster | undefined,
  record: Memory,
): Promise<UnsavedData> {
  const { provisioner } = probe.platform;
  if (!provisioner) return {};
  const evidence: UnsavedEvidence = {
    record,
    cluster: isSplitOpen({ histories, cluster }) ? undefined : (cluster ?? storedCluster),
    isRestored: nodes.some(({ report }) => report?.data.isRestored && report.data.owner?.clusterId === cluster?.id),
    losingHosts: [
      ...losingHosts(histories),
      ...strangers.flatMap(one => (isEmpty(one.cluster) ? [] : one.cluster.hosts)),
    ],
  };
  const recorded = namesOf(record.protectedHosts ?? []);
  const suspects = nodes.filter(node => {
    const { name, role } = node;
    // A node without the role may have booted before any check could note it, and is then judged as if it were still off.
    const answers = showsItsDisk(node) && !(role === null && hasEmptyDirectory(node));
    return mayHoldUnsavedData({ name, answers, hasRole: role === undefined ? undefined : role !== null }, evidence);
  });
  const watched = nodes.filter(
    node => suspects.includes(node) || (recorded.includes(node.name) && !servesOn(node.name, evidence.cluster)),
  );
  const emptied = await filterAsync(watched, node => isEmptied(node, probe));
  const withData = watched.filter(node => !emptied.includes(node));
  const unsaved = await filterAsync(withData, async node => !(await hasOnlySavedDataAside(node, probe)));
  const withoutRole = unsaved.filter(({ role }) => role === null);
  // The history that the user has chosen may not serve yet.
  const isChosen = (node: NodeState): boolean =>
    !suspects.includes(node) && record.keptHosts?.includes(node.name) === true;
  const toSave = withoutRole.filter(
    node => showsItsDisk(node) && !node.report?.unit.hasProcess && !hasDataOfMember(node, evidence) && !isChosen(node),
  );

  // The role keeps the data directory, but not the data that were moved out of it.
  const atStake = unsaved.filter(node => node.role === null || (node.role !== undefined && hasEmptyDirectory(node)));
  const exposed = await filterAsync(atStake, async ({ name }) => {
    const keepsData = await orNothing(() => provisioner.keepsDataAtBoot(probe, name));
    return !(keepsData ?? recorded.includes(name));
  });
  // If BCM does not answer, the hosts that are no longer members are not even in the inventory.
  const unexamined = [...(record.unsavedHosts ?? []), ...namesOf(record.hosts)]
    .filter(name => !namesOf(nodes).includes(name))
    .filter(name => mayHoldUnsavedData({ name, answers: false, hasRole: undefined }, evidence));
  return {
    unsavedHosts: [...new Set([...namesOf(suspects.filter(node => unsaved.includes(node))), ...unexamined])],
    unsavedNodes: namesOf(toSave),
    emptiedHosts: namesOf(suspects.filter(node => emptied.includes(node))),
    protection: {
      missing: namesOf(exposed.filter(node => !toSave.includes(node))),
      needed: namesOf(unsaved.filter(node => recorded.includes(node.name) && !exposed.includes(node))),
      needless: namesOf(nodes.filter(node => recorded.includes(node.name) && !unsaved.includes(node))),
      asking: namesOf(withoutRole.filter(({ awaitsConfirmation }) => awaitsConfirmation)),
    },
  };
}

async function filterAsync<T>(items: readonly T[], test: (item: T) => Promise<boolean>): Promise<readonly T[]> {
  const results = await Promise.all(items.map(test));
  return items.filter((_, at) => results[at]);
}

const namesOf = (hosts: readonly { readonly name: string }[]): readonly string[] => hosts.map(({ name }) => name);

export function showsItsDisk(node: NodeState): boolean {
  const { report, unread = [] } = node;
  if (!report || unread.includes('data') || isInInstaller(node)) return false;
  return !report.data.isDenied && report.data.unmounted === undefined;
}

/** True if the node has the data of a member, for example after a mount, so that it is to be started with them. */
function hasDataOfMember({ name, report }: NodeState, { cluster, losingHosts = [] }: UnsavedEvidence): boolean {
  const owner = report?.data.owner;
  if (!cluster || owner?.clusterId !== cluster.id || losingHosts.includes(name)) return false;
  const member = cluster.members.find(({ id }) => id === owner.memberId);
  // A restore with the old settings lists the old members as unstarted, although it has none of their data.
  return member !== undefined && !(cluster.linearizable && isUnstartedVoter(member));
}

/** True if the node is known to have no data of etcd at all, not even moved aside. */
async function isEmptied(node: NodeState, probe: Probe): Promise<boolean> {
  if (!hasEmptyDirectory(node)) return false;
  return (await orNothing(() => listDatabases(otherHost(probe, node.name))))?.length === 0;
}

/** Such a node has no member whose data could be compared with the cluster's, so it gets the look that the guard takes. */
async function hasOnlySavedDataAside(node: NodeState, probe: Probe): Promise<boolean> {
  if (!hasEmptyDirectory(node)) return false;
  const risk = { kind: 'exposure', hosts: [node.name], deletedBy: 'a boot' } satisfies ExposureRisk;
  return (await orNothing(() => findUnsavedData(risk, probe)))?.length === 0;
}

function hasEmptyDirectory(node: NodeState): boolean {
  const data = node.report?.data;
  return showsItsDisk(node) && !data?.owner && data?.writtenMs === 0;
}
