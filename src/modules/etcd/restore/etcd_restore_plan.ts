import type { Advice } from '../../../core/commands/advice.ts';
import { type Choice, ONLY_STATUS } from '../../../core/commands/choice.ts';
import type { NextRun } from '../../../core/commands/next-command.ts';
import { Failure } from '../../../core/failure.ts';
import type { Probe } from '../../../core/host.ts';
import { observe } from '../../../core/module.ts';
import { accessOf } from '../../../etcd/client/access.ts';
import { otherHost } from '../../../etcd/client/client.ts';
import { readSettings } from '../../../etcd/client/read-settings.ts';
import { checkSameSnapshot } from '../../../etcd/client/snapshot/check.ts';
import { BUMP_VERSIONS, findLastingRestoreTool, type RestoreTool } from '../../../etcd/client/snapshot/restore-tool.ts';
import { hidesSettings } from '../../../etcd/client/survey/member-data.ts';
import { initialIds, initialMember } from '../../../etcd/model/initial-ids.ts';
import { separateWalDir } from '../../../etcd/model/settings.ts';
import { EMPTY_REVISION } from '../../../etcd/model/survey/clusters.ts';
import { platformOf } from '../../../platforms/registry.ts';
import { plainPath } from '../../common/paths.ts';
import { findDataAtStake, NOTHING_AT_STAKE } from './data-at-stake.ts';
import { orderOfWork, STOP_FIRST } from './order-of-work.ts';
import { dataDirOf, type Params, params, returns } from './restore-plan-schema.ts';
import { RECORD_FORMAT, type RestoreRecord, refillOverlay } from './restore-record.ts';
import { readTarget } from './restore-target.ts';

/** The revision bump that etcd's recovery guide recommends. It covers about a week at 1,500 writes a second. */
const REVISION_MARGIN = 1_000_000_000;

/** A restore that has been unfinished for longer than this is assumed to have been completed by hand. */
const UNFINISHED_MS = 24 * 60 * 60 * 1000;

export const etcdRestorePlan = observe<typeof params, typeof returns>({
  name: 'etcd_restore_plan',
  foresees: true, // Also runs in check mode after skipped changes.
  summary:
    'Decides whether and how `restore-cluster` restores a snapshot, and checks the nodes before anything is stopped.',
  description: [
    'Fails if the cluster has a quorum, unless `despite_quorum` is set or an earlier restore from the same snapshot is to be completed. Fails if',
    'a node sees another snapshot, has no program to restore it, has another data directory, or keeps the role Etcd::Host when',
    'the overlays are emptied, and under BCM if static pods would need `cm-kubeadm-manage` and it is missing.',
    '',
    'The snapshot is compared with the data on each host in `data`, by their contents. `conflict` says what the restore would discard.',
    '',
    `The new cluster begins ${REVISION_MARGIN / 1e9} billion revisions above the highest one known, if all nodes have ${BUMP_VERSIONS}.`,
  ].join('\n'),
  params,
  returns,
  restoredCluster: ({ record }) => record.cluster_id,
  examples: [
    {
      title: 'With the results of earlier tasks',
      yaml: [
        '- etcd_site:',
        '  register: site',
        '- etcd_status:',
        '    without_quorum: tell',
        '  register: before',
        '- etcd_snapshot_check:',
        '    path: /cm/shared/etcd.db',
        '  delegate_to: node001',
        '  register: file',
        '- etcd_restore_record:',
        '    path: /cm/shared/restored.json',
        '  register: earlier',
        '- etcd_restore_plan:',
        '    nodes: [node001]',
        '    old_nodes: "{{ site.nodes }}"',
        '    snapshot: "{{ file }}"',
        '    earlier: "{{ earlier }}"',
        '    cluster: "{{ before }}"',
        '    site: "{{ site }}"',
        '    overlay: { categories: [], all_head_nodes: false }',
        '    data: []',
        '    api_servers: []',
      ].join('\n'),
    },
  ],
  async observe(probe, given) {
    const { nodes, site, snapshot, earlier, cluster } = given;
    const members = nodes.flatMap(node =>
      (site.all_peer_urls[node] ?? []).map(url => `${site.member_names?.[node] ?? node}=${url}`),
    );
    const token = `${site.etcd_cluster}-${snapshot.checked_at}`;
    const resultWith = (record: RestoreRecord) => ({
      members,
      token,
      record,
      refill: refillOverlay(record, nodes),
      watchers: record.bumped ? '' : watcherRestarts(given),
    });
    if (isOnlyToBeCompleted(given, probe.clock.now())) {
      const record = { ...earlier.record, fenced: stillFenced(given) };
      const voters = record.finished ? presentVoters(given) : nodes;
      const noRestore = { restores: false, starts: isPartlyStarted(given), bump_revision: 0, revision_note: '' };
      return { ...resultWith(record), ...NOTHING_AT_STAKE, ...STOP_FIRST, ...noRestore, voters };
    }
    if (cluster.quorum_status.spare_voters >= 0 && !given.despite_quorum) throw hasQuorum(given);
    refuseOtherRoles(given);
    await checkApiServers(probe, given);

    const tools = await Promise.all(nodes.map(node => checkNode(otherHost(probe, node), given)));
    // Either all members bump the revision or none does, because members with different revisions would answer
    // differently.
    const tooOld = tools.find(({ canBump }) => !canBump);
    const revision = tooOld ? snapshot.revision : bumpedRevision(given);
    const record: RestoreRecord = {
      format: RECORD_FORMAT,
      cluster_id: initialIds(members.map(initialMember), token).clusterId,
      snapshot: snapshot.path,
      sha256: snapshot.sha256,
      nodes,
      fenced: given.old_nodes.filter(node => !nodes.includes(node)),
      started_at: new Date(probe.clock.now()).toISOString(),
      finished: false,
      revision,
      bumped: !tooOld,
      ...overlayBefore(given),
    };
    const revision_note = tooOld
      ? `etcd ${tooOld.version} cannot bump the revision, so watchers must be restarted`
      : `the revision is bumped to ${revision}`;
    const bump_revision = revision - snapshot.revision;
    const [atStake, order] = await Promise.all([
      findDataAtStake(probe, given, oldData(given)),
      orderOfWork(probe, given),
    ]);
    return {
      ...resultWith(record),
      ...atStake,
      ...order,
      restores: true,
      starts: true,
      bump_revision,
      revision_note,
      voters: nodes,
    };
  },
});

function isRestoredCluster({ cluster, snapshot, earlier: { record } }: Params): boolean {
  const hasQuorum = cluster.quorum_status.spare_voters >= 0;
  return hasQuorum && record.cluster_id === cluster.cluster_id && record.sha256 === snapshot.sha256;
}

/**
 * Returns the fenced nodes, except those that have since joined the restored cluster and so no longer have the old
 * data.
 */
function stillFenced({ earlier, cluster }: Params): string[] {
  return earlier.record.fenced.filter(node => !cluster.members.some(member => member.node === node));
}

const areSameNodes = (a: readonly string[], b: readonly string[]): boolean =>
  a.toSorted().join() === b.toSorted().join();

function isPartlyStarted({ nodes, earlier: { record }, cluster: { quorum_status } }: Params): boolean {
  const isOfNodes = areSameNodes(record.nodes, nodes);
  return !record.finished && isOfNodes && quorum_status.healthy < quorum_status.voters;
}

const presentVoters = ({ cluster }: Params): string[] =>
  cluster.members.filter(({ role }) => role !== 'learner').flatMap(({ node }) => node || []);

/**
 * True if a restore only needs completing: it was interrupted, nothing has been written since, or a fenced node is back
 * with its old data.
 */
function isOnlyToBeCompleted(given: Params, nowMs: number): boolean {
  const { nodes, snapshot, data, despite_quorum } = given;
  const { record } = given.earlier;
  if (!isRestoredCluster(given)) return false;
  const isOfOtherNodes = !areSameNodes(nodes, record.nodes) && !areSameNodes(nodes, presentVoters(given));
  if (!record.finished && isOfOtherNodes) return false;
  if (!record.finished && (!despite_quorum || nowMs - Date.parse(record.started_at) < UNFINISHED_MS)) return true;
  if (despite_quorum) return false;
  const restoredRevision = Math.max(record.revision, snapshot.revision, EMPTY_REVISION);
  const isUnwritten = data.every(({ host, revision }) => !nodes.includes(host) || revision <= restoredRevision);
  return isUnwritten || data.some(({ host, written_at }) => stillFenced(given).includes(host) && written_at !== '');
}

function hasQuorum(given: Params): Failure {
  const { healthy, voters } = given.cluster.quorum_status;
  const state = `${healthy} of ${voters} voters are healthy, so the cluster has a quorum, and its data are newer than the snapshot`;
  const advice = (how: string): Advice => ({
    note: `to restore the snapshot ${how}, type the same command with -e despite_quorum=true`,
    choices: [...leftoversToUndo(given), ONLY_STATUS],
  });
  if (isRestoredCluster(given))
    return new Failure(
      'task-failed',
      `nothing was restored: ${state}, from which it was restored before`,
      advice('again'),
    );
  return new Failure('task-failed', state, advice('anyway'));
}

/** Offers to undo the leftovers of an interrupted restore in a cluster that has recovered by itself. */
function leftoversToUndo({ cluster, site, api_servers }: Params): readonly Choice[] {
  const undo = (state: string, run: NextRun): readonly Choice[] => [
    {
      purpose: `${state}, as after an interrupted restore. To undo that`,
      command: { ...run, site: site.given_inputs },
    },
  ];
  const nodes = cluster.members.flatMap(({ node }) => node || []).sort();
  const outside = nodes.filter(node => !site.nodes.includes(node));
  if (outside.length > 0)
    return undo(`etcd is not set up to run on ${outside.join(', ')}`, {
      playbook: 'start-cluster',
      inputs: { nodes },
      allow: ['voters-down'],
    });
  const stopped = api_servers.filter(({ running }) => !running).map(({ host }) => host);
  if (stopped.length === 0) return [];
  return undo(`The API server on ${stopped.join(', ')} is stopped`, { playbook: 'start-api-servers' });
}

function refuseOtherRoles({ site: { other_role_nodes: nodes, overlay, role_hint } }: Params): void {
  const [first] = nodes;
  if (first === undefined) return;
  throw new Failure(
    'bcm-refused',
    `BCM would not stop etcd on ${nodes.join(', ')}: the role Etcd::Host also comes from elsewhere than ${overlay}`,
    role_hint
      ? { note: role_hint }
      : {
          choices: [
            {
              purpose: 'Unassign it there. To see where it comes from',
              command: `cmsh -c "device; use ${first}; roles; list -p"`,
            },
          ],
        },
  );
}

/** If the member nodes change, checks that the platform can update the API servers that run as static pods. */
async function checkApiServers(probe: Probe, given: Params): Promise<void> {
  const { nodes, api_servers } = given;
  const isSameNodes = areSameNodes(overlayBefore(given).old_nodes, nodes);
  if (isSameNodes || !api_servers.some(({ runs_as }) => runs_as === 'static pod')) return;
  await platformOf(given.site).apiServerUpdater?.check(probe, '; or restore the cluster on the same nodes');
}

/**
 * Checks for anything that would make the restore, or the following start of etcd, fail on this node. Returns the
 * node's restore tool.
 */
async function checkNode(node: Probe, { snapshot, site, environment_module }: Params): Promise<RestoreTool> {
  const dataDir = plainPath(dataDirOf(site, node.name));
  const settings = await readSettings(node);
  const { unit } = settings;
  const nextStart = hidesSettings(settings) ? settings.running : settings.nextStart;
  // BCM rewrites the unit of a node that gains the role, even a masked unit, but leaves its drop-ins alone.
  const file = nextStart?.values.get('data-dir')?.file ?? '';
  const counts = file.includes('.service.d/') || (unit.load === 'loaded' && site.nodes.includes(node.name));
  if (nextStart && counts && nextStart.dataDir !== dataDir)
    throw new Failure(
      'task-failed',
      `etcd on ${node.name} would start with ${nextStart.dataDir}, not with ${dataDir}`,
      {
        note: `correct ${file || 'its unit'}; if all nodes use that directory: -e spool=${nextStart.dataDir}`,
      },
    );
  await checkSameSnapshot(node, snapshot.path, { sha256: snapshot.sha256, withoutChecksum: !snapshot.has_checksum });
  await readTarget(
    node,
    dataDir,
    plainPath(site.wal_dirs?.[node.name] ?? site.wal_dir) || separateWalDir(nextStart, dataDir),
  );
  return await findLastingRestoreTool(node, accessOf(node, { environment_module }));
}

/** True if an earlier run began to restore the same snapshot. */
const isSecondAttempt = ({ earlier: { record }, snapshot }: Params): boolean =>
  !record.finished && record.sha256 === snapshot.sha256;

/** Returns the data on the nodes, except data restored by an interrupted run, which only appears to be newer. */
function oldData(given: Params): Params['data'] {
  return given.data.filter(({ revision }) => !isSecondAttempt(given) || revision !== given.earlier.record.revision);
}

/**
 * Returns a revision above any that a client may have seen, even if the cluster was restored before and has lost its
 * data.
 */
function bumpedRevision(given: Params): number {
  const recorded = given.earlier.record.revision;
  const seen = Math.max(given.snapshot.revision, ...oldData(given).map(({ revision }) => revision));
  return isSecondAttempt(given)
    ? Math.max(recorded, seen + REVISION_MARGIN)
    : Math.max(recorded, seen) + REVISION_MARGIN;
}

/**
 * Returns the overlay as it was before the restore. If an interrupted run has emptied it, this comes from that run's
 * record.
 */
function overlayBefore({ overlay, site, earlier: { record } }: Params) {
  const isEmptied = site.nodes.length === 0 && !record.finished;
  const { categories, all_head_nodes } = isEmptied ? record : overlay;
  if (isEmptied) return { categories, all_head_nodes, old_nodes: record.old_nodes, bound_nodes: record.bound_nodes };
  return { categories, all_head_nodes, old_nodes: site.nodes, bound_nodes: site.bound_nodes };
}

/**
 * Explains how to restart the clients that watch etcd. A watch from a revision that the new cluster has not reached
 * stays open and misses all writes before that revision.
 */
function watcherRestarts({ api_servers, site }: Params): string {
  const { onAllNodes } = platformOf(site).advice;
  const why = `the revision went back, because only ${BUMP_VERSIONS} can bump it. Clients that watch etcd miss writes until they are restarted`;
  if (api_servers.length === 0) return why;
  const controllers = api_servers.map(({ host, runs_as }) =>
    runs_as === 'static pod'
      ? `ssh ${host} "crictl ps -q --name 'kube-(controller-manager|scheduler)' | xargs -r crictl stop"`
      : `ssh ${host} systemctl try-restart kube-controller-manager kube-scheduler`,
  );
  const proxies = api_servers.some(({ runs_as }) => runs_as === 'static pod')
    ? 'kubectl -n kube-system rollout restart daemonset kube-proxy'
    : onAllNodes('systemctl try-restart kube-proxy');
  return [
    `${why}. Run these, and restart operators of your own:`,
    ...controllers,
    onAllNodes('systemctl try-restart kubelet'),
    proxies,
  ].join('\n');
}
