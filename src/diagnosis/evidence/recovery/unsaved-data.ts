// Finds the nodes that may hold unsaved data, and asks the platform whether a boot would delete these.
import type { Probe } from '../../../core/host.ts';
import { orNothing } from '../../../core/limits/or-nothing.ts';
import { isUnstartedVoter } from '../../../etcd/model/cluster.ts';
import { losingHosts } from '../../../etcd/model/histories/decide.ts';
import { mayHoldUnsavedData, type UnsavedEvidence } from '../../../etcd/model/histories/unsaved.ts';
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
  const suspects = nodes.filter(node => {
    const { name, role } = node;
    // A node without the role may have booted before any check could note it, and is then judged as if it were still off.
    const answers = showsItsDisk(node) && !(role === null && isEmptied(node));
    return mayHoldUnsavedData({ name, answers, hasRole: role === undefined ? undefined : role !== null }, evidence);
  });
  const unsaved = suspects.filter(node => !isEmptied(node));
  const withoutRole = unsaved.filter(({ role }) => role === null);
  const toSave = withoutRole.filter(
    node => showsItsDisk(node) && !node.report?.unit.hasProcess && !hasDataOfMember(node, evidence),
  );

  const recorded = namesOf(record.protectedHosts ?? []);
  const keepsData = async ({ name }: NodeState): Promise<boolean> =>
    (await orNothing(() => provisioner.keepsDataAtBoot(probe, name))) ?? recorded.includes(name);
  const answers = await Promise.all(withoutRole.map(keepsData));
  const exposed = withoutRole.filter((_, at) => !answers[at]);
  return {
    unsavedHosts: namesOf(unsaved),
    unsavedNodes: namesOf(toSave),
    emptiedHosts: namesOf(suspects.filter(isEmptied)),
    protection: {
      missing: namesOf(exposed.filter(node => !toSave.includes(node))),
      needed: namesOf(unsaved.filter(node => recorded.includes(node.name) && !exposed.includes(node))),
      needless: namesOf(nodes.filter(node => recorded.includes(node.name) && !unsaved.includes(node))),
      asking: namesOf(withoutRole.filter(({ awaitsConfirmation }) => awaitsConfirmation)),
    },
  };
}

const namesOf = (hosts: readonly { readonly name: string }[]): readonly string[] => hosts.map(({ name }) => name);

function showsItsDisk(node: NodeState): boolean {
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

function isEmptied(node: NodeState): boolean {
  const data = node.report?.data;
  return showsItsDisk(node) && !data?.owner && data?.writtenMs === 0;
}
