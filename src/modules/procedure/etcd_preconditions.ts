import { writeAdvice } from '../../core/commands/advice.ts';
import { Failure } from '../../core/failure.ts';
import type { Probe } from '../../core/host.ts';
import { observe } from '../../core/module.ts';
import { closedObject, type Static, Type } from '../../core/schema.ts';
import { accessOf, undecidedCluster } from '../../etcd/client/access.ts';
import { otherHost } from '../../etcd/client/client.ts';
import { comparableHashes, readHashes } from '../../etcd/client/hashes.ts';
import { readCluster } from '../../etcd/client/read-cluster.ts';
import { readKnownCluster } from '../../etcd/client/survey/evidence.ts';
import type { MemberHash } from '../../etcd/model/cluster.ts';
import {
  beginsWithoutQuorum,
  comparesData,
  type Procedure,
  procedureNames,
  readsMembers,
  takesAnyData,
} from '../../etcd/model/preconditions/procedures.ts';
import { isHealthyVoter, isVoter, NO_INPUTS, type StartingState } from '../../etcd/model/preconditions/situation.ts';
import { atLeast } from '../../host/cache-rules.ts';
import { describeCluster } from '../../platforms/describe.ts';
import { clusterDescription } from '../../platforms/description.ts';
import { platformOf, whyUnsupported } from '../../platforms/registry.ts';
import { stringList } from '../common/common-params.ts';
import { type ClusterStatus, NO_MEMBERS, readStatus, statusProperties } from '../etcd/etcd_status.ts';
import { recordSchema } from '../etcd/restore/restore-record.ts';
import { requireFilesInPlace } from './deleted-files.ts';
import { findRefusal } from './find-refusal.ts';
import { answeringNodes, findHostsToRead } from './hosts-to-read.ts';
import { requireNoOlderData } from './older-data.ts';
import { withNodesRead } from './read-nodes.ts';
import { requireCopyPlace } from './require-copy-place.ts';
import {
  failureOf,
  findings,
  findingsOf,
  nodeList,
  type SiteParameter,
  siteFromInventory,
  siteSchema,
  situationOf,
} from './situation.ts';
import { workResult, workSchema } from './work-result.ts';

const input = (of: string) => Type.String({ default: '', description: `The input of ${of}.` });
const flag = (description: string) => Type.Boolean({ default: false, description });

const params = closedObject({
  of: Type.Enum(procedureNames, { description: 'The shipped playbook.' }),
  within: Type.Optional(
    Type.Enum(procedureNames, {
      description:
        'The playbook that is running, if it borrows the preconditions of another. The platform must have both.',
    }),
  ),
  node: input('playbooks about one node'),
  nodes: nodeList('The input of playbooks about several nodes, also where it is called `node`.'),
  id: input('`remove-member` and `cancel-add`'),
  even: flag('The input of `add-member`.'),
  replacement: input('`replace-failed-member`'),
  despite_data: flag('The input of `replace-failed-member`.'),
  from: input('`migrate-member`'),
  to: input('`migrate-member` and `move-leader`'),
  away_from: input('`move-leader`'),
  boot: input('`replace-online-member`'),
  way: input('`replace-online-member`'),
  copies_dir: input('`backup-member` and `replace-online-member`, whose storage is then checked'),
  backup_dir: input('the same two playbooks'),
  startable: flag('For `replace-failed-member`: `startable` of `etcd_node_check` on `node`.'),
  former_nodes: nodeList('For `restore-cluster`: more nodes that may hold data of the old cluster.'),
  cluster_ids: nodeList('For `start-cluster`: `cluster_id` of `etcd_unit_check` on each of `nodes`.'),
  restore: Type.Optional(recordSchema),
  repeated: flag('`repeated_run`: a state in between is then the work of an earlier run, and is completed.'),
  on_members: Type.Boolean({
    default: false,
    description:
      "For `schedule-snapshots`: without a head node, the playbook installs the schedule on the members' hosts.",
  }),
  site: Type.Optional(siteSchema),
});

const returns = Type.Object({
  ...statusProperties,
  ...findings,
  ...workSchema.properties,
  leader_last: stringList(
    '`nodes`, or else the nodes of all members except a learner that never started, with the leader last.',
  ),
  db_size: Type.Integer({ description: 'The size of the largest database, in bytes.' }),
  revision: Type.Integer({ description: 'The newest revision.' }),
  boot_id: Type.String({
    description: 'For `replace-online-member`: the current boot of `node`; empty if it does not answer.',
  }),
  answering: stringList('For `restore-cluster`: the nodes of old and new members that answer.'),
  silent: stringList('For `restore-cluster`: those that do not.'),
  shut_down: stringList('The nodes that `shut-down-member` has switched off, and whose members are not back.'),
  booting: stringList("For a repair of one member: the nodes of members that are in their platform's installer."),
  etcd_cluster: Type.String({ description: 'The name of the cluster.' }),
  platform: Type.String({ description: 'What starts and stops the members, such as `bcm`.' }),
  has_head_node: Type.Boolean({ description: 'True if a head node controls the cluster.' }),
  local_api_servers: Type.Boolean({ description: 'True if each API server uses only the member on its own node.' }),
  steps: clusterDescription.properties.steps,
  is_update: Type.Boolean({ description: 'True for `update-etcd`, whose restarts may then change the minor version.' }),
  install_hint: Type.String({ description: 'How to install another version of etcd on the nodes of the members.' }),
  install_command: Type.String({ description: 'The command that completes that; empty if there is none.' }),
  address_hints: Type.Record(Type.String(), Type.String(), {
    description: 'By node: how to correct the address in its certificate.',
  }),
  inputs: Type.String({
    description: 'What a command about the same etcd cluster must repeat, such as ` -e etcd_cluster=…`.',
  }),
});

type Params = Static<typeof params>;

export const etcdPreconditions = observe<typeof params, typeof returns>({
  name: 'etcd_preconditions',
  foresees: true, // Also runs in check mode after skipped changes.
  members: 'judged', // Reads the members anew, and fails unless they are as expected.
  leavingHosts: ({ to_remove }) => to_remove,
  updatesEtcd: ({ is_update }) => is_update,
  summary: 'Checks whether a shipped procedure can begin on the cluster as it is, and finds what is left for it to do.',
  description: [
    'Reads the cluster as `etcd_status` does. If a precondition does not hold, the task fails with the reason and with the complete commands that',
    'may be meant instead. `quorate status` plans its advice by the same rules.',
    '',
    'Members are known by the nodes on which they run, whatever their names are. Procedures that add or remove members need `site`.',
  ].join('\n'),
  params,
  returns,
  answer: () => true, // A task whose name is a question shows "yes" if it succeeds.
  examples: [
    {
      title: 'Before node003 is added',
      yaml: [
        '- etcd_site:',
        '  register: site',
        '- etcd_preconditions:',
        '    of: add-member',
        '    node: node003',
        '    site: "{{ site }}"',
        '  register: plan',
        '- debug:',
        '    var: plan.to_add',
      ].join('\n'),
    },
  ],
  async observe(probe, given) {
    const site =
      given.site ??
      (platformOf(probe.cluster).traits.has_head_node ? siteFromInventory(probe) : await describeCluster(probe));
    const unsupported =
      whyUnsupported(given.within ?? given.of, site.platform) ?? whyUnsupported(given.of, site.platform);
    if (unsupported !== undefined) throw new Failure('condition-not-met', unsupported);
    const { steps, advice, traits } = platformOf(site);
    if (given.of === 'schedule-snapshots' && !traits.has_head_node && !given.on_members)
      throw new Failure(
        'condition-not-met',
        `this playbook needs a head node, which the platform ${site.platform} does not have`,
        {
          choices: [
            { purpose: 'Use the shipped playbook, or copy it again', command: { playbook: 'schedule-snapshots' } },
          ],
        },
      );
    const { askNodes, findBooting, via } = await findHostsToRead(given.of, given, probe, site);
    const status = await readMembers(probe, given.of, via);
    if (!takesAnyData(given.of)) await requireNoOlderData(probe, status);
    const downNodes = status.members.flatMap(({ node, health }) => (health === 'unhealthy' && node) || []);
    const [withNodes, hashes, bootIds = {}, booting = []] = await Promise.all([
      withNodesRead(probe, given, situationOf(status, site), via),
      status.quorum_status.healthy > 1 ? compareVoters(probe, given) : undefined,
      askNodes?.(status.member_nodes, downNodes),
      findBooting?.(downNodes),
    ]);
    const situation: StartingState = {
      ...withNodes,
      bootIds,
      hashes,
      isRepeated: given.repeated,
      startableNodes: given.startable ? [given.node] : [],
      ...storedData(given),
    };
    const refusal = await findRefusal(probe, given, situation, site);
    if (refusal) throw failureOf(refusal, site);
    // A member that serves counts as restored, so its copy is not put back.
    if (given.of === 'restore-member' && probe.assumed.length === 0 && isHealthyVoter(given.node, situation))
      await requireFilesInPlace(otherHost(probe, given.node));
    const db_size = Math.max(0, ...status.members.map(member => member.db_size));
    if (copiesMember(given, situation)) {
      const { node, copies_dir: copiesDir, backup_dir: backupDir } = given;
      const wipedBoot = given.of === 'replace-online-member' ? given.boot : undefined;
      await requireCopyPlace(probe, { node, copiesDir, backupDir, databaseBytes: db_size, wipedBoot }, site);
    }
    const { shutdowns = [] } = await readKnownCluster(probe, probe.cluster.access);
    const install = writeAdvice(advice.install(status.member_nodes.toSorted()));
    return {
      ...status,
      ...findingsOf(probe, status, site),
      ...(await workResult(probe, given.of, { ...NO_INPUTS, ...given }, situation)),
      leader_last: leaderLast(given, status, site),
      db_size,
      revision: Math.max(0, ...status.members.map(({ revision }) => revision)),
      boot_id: bootIds[given.node] ?? '',
      answering: answeringNodes(bootIds),
      silent: Object.keys(bootIds).filter(node => bootIds[node] === ''),
      shut_down: shutdowns.map(({ node }) => node).filter(node => !status.healthy_voter_nodes.includes(node)),
      booting,
      etcd_cluster: probe.cluster.name,
      platform: site.platform,
      steps,
      has_head_node: traits.has_head_node,
      local_api_servers: traits.local_api_servers,
      is_update: given.of === 'update-etcd',
      install_hint: install.note ?? '',
      install_command: install.choices[0]?.command ?? '',
      address_hints: Object.fromEntries(
        [...site.nodes, ...given.nodes].map(node => [
          node,
          advice.correctAddress(node, URL.parse(site.peer_urls[node] ?? '')?.hostname ?? 'ADDRESS'),
        ]),
      ),
      inputs: site.inputs,
    };
  },
});

/** True if the procedure has yet to copy a member's data, and has named the place for them. */
function copiesMember({ of, node, way, boot, copies_dir }: Params, situation: StartingState): boolean {
  if (copies_dir === '') return false;
  if (of !== 'replace-online-member') return of === 'backup-member';
  return way === 'rsync' && situation.bootIds?.[node] === boot && isVoter(node, situation);
}

async function compareVoters(probe: Probe, { of }: Params): Promise<readonly MemberHash[] | undefined> {
  const compares = comparesData(of);
  if (!compares) return undefined;
  const { client, cluster } = await readCluster(probe, accessOf(probe, {}));
  // In check mode, a member that would be a voter by now has no data to compare yet.
  const healthy = cluster.members.filter(({ health, status }) => health === 'healthy' && status?.role === 'voter');
  if (!cluster.linearizable || healthy.length < 2) return undefined;
  // The comparison of the dry run will do, if the run has kept its answers.
  const readPolicy = atLeast(probe.readPolicy ?? 'anew', 'planned-setup');
  const hashes = await readHashes({ ...client, probe: { ...client.probe, readPolicy } }, healthy);
  return hashes || compares === 'if possible' ? hashes : (await comparableHashes(client, healthy)).hashes;
}

async function readMembers(probe: Probe, of: Procedure, via: readonly string[] | undefined): Promise<ClusterStatus> {
  const without_quorum = beginsWithoutQuorum(of) ? 'tell' : 'fail';
  if (readsMembers(of)) return await readStatus(probe, { without_quorum, via });
  if (probe.cluster.name === '') throw undecidedCluster(probe);
  return { ...NO_MEMBERS, unseen: 'the members were not asked' };
}

function storedData({
  nodes: wanted,
  cluster_ids,
  restore,
}: Params): Pick<StartingState, 'dataClusterIds' | 'unfinishedRestore'> {
  const dataClusterIds = Object.fromEntries(cluster_ids.map((id, i) => [wanted[i] ?? '', id]));
  if (!restore || restore.finished) return { dataClusterIds };
  return { dataClusterIds, unfinishedRestore: { ...restore, clusterId: restore.cluster_id } };
}

function leaderLast(
  { of, nodes: wanted }: Params,
  { members, member_nodes }: ClusterStatus,
  site: SiteParameter,
): string[] {
  const unstarted = members.filter(({ role, started }) => role === 'learner' && !started).map(({ node }) => node);
  const all = of === 'renew-certificate' ? site.nodes : member_nodes.filter(node => !unstarted.includes(node)).sort();
  const leader = members.find(member => member.leader)?.node;
  return (wanted.length > 0 ? wanted : all).toSorted((a, b) => Number(a === leader) - Number(b === leader));
}
