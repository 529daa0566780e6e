// The rules about the cluster as a whole: which one it is, its data, its membership, its backups and the runs on it.

import * as access from '../checks/access.ts';
import { corruptionAlarm, growingHistory, largeV2Store, spaceFindings } from '../checks/alarms.ts';
import * as backups from '../checks/backups.ts';
import { runningBreakaway } from '../checks/breakaway.ts';
import { clientCertificateFaults, unfinishedRotation } from '../checks/certificates.ts';
import { wrongClocks } from '../checks/clocks.ts';
import * as compare from '../checks/compare.ts';
import { differingData } from '../checks/data.ts';
import { resetCluster } from '../checks/identity.ts';
import { impersonatedMember } from '../checks/member/impersonated.ts';
import { leftOverNodes, tooFewVoters } from '../checks/membership.ts';
import { olderDataOutside } from '../checks/older-data.ts';
import { isHalfRestored, separateClusters, undecidedCluster } from '../checks/other-clusters.ts';
import { allAddressesChanged } from '../checks/peer-url.ts';
import { deletedKeys } from '../checks/service/deleted-keys.ts';
import { heldPages } from '../checks/service/usage.ts';
import { unfinishedRun } from '../unfinished-run.ts';
import { aboutLearners } from './learners.ts';
import { DAEMON_DOWN } from './platforms/head-node.ts';
import { type ClusterRule, withQuorum } from './rule.ts';

/** These come first in the table, because beside them other findings may be about the wrong cluster or a passing state. */
export const OVERRIDING_RULES: readonly ClusterRule[] = [
  {
    id: 'runs/half-restored',
    check: 'runs',
    kinds: ['run-unfinished'],
    when: 'An interrupted restore has left the old data on some hosts and the new data on others.',
    needs: ['undecided', 'unfinishedRun'],
    explains: { allBut: ['node-off', 'node-unreachable'], anywhere: true },
    applies: isHalfRestored,
    find: unfinishedRun,
  },
  {
    id: 'clusters/undecided',
    check: 'other-clusters',
    kinds: ['cluster-undecided'],
    when: 'Several clusters are on the hosts, and the evidence does not show which one is yours.',
    needs: ['undecided'],
    explains: { allBut: [], anywhere: true },
    find: undecidedCluster,
  },
  {
    id: 'clusters/breakaway',
    check: 'other-clusters',
    kinds: ['cluster-apart'],
    when: 'A member has split off, as after `--force-new-cluster`, and makes the others exit.',
    needs: ['database'],
    explains: { allBut: ['run-active', 'platform-down'], anywhere: true },
    applies: ({ nodes }) => runningBreakaway(nodes) !== undefined,
    find: evidence => separateClusters(evidence).filter(({ kind }) => kind === 'cluster-apart'),
  },
  {
    id: 'identity/older-data',
    check: 'identity',
    kinds: ['empty-members-run'],
    when: "The cluster has started empty, and older data lie on a node without a member, one folder too deep in a member's data directory, or in a copy from section 7.1 of the vendor's article.",
    needs: [],
    explains: { allBut: ['run-active', 'platform-down'], anywhere: true },
    find: olderDataOutside,
  },
  {
    id: 'membership/addresses',
    check: 'membership',
    kinds: ['addresses-changed'],
    when: 'All nodes have new addresses, so the members cannot find each other. Only a restore changes their peer URLs.',
    needs: ['storedCluster'],
    explains: {
      rules: ['member/silent', 'links', 'clients'],
      kinds: ['certificate-wrong', 'peer-url-wrong'],
      anywhere: true,
    },
    find: allAddressesChanged,
  },
  {
    id: 'membership/impersonated',
    check: 'membership',
    kinds: ['member-impersonated'],
    when: "A copy of a member's data was started on another host, and has published that host's name and client URLs for the member.",
    needs: [],
    // The findings about the next start stay, because the remedy is a restart.
    explains: {
      rules: ['member/silent', 'links', 'clients'],
      kinds: ['peer-url-wrong', 'errors-logged'],
      anywhere: true,
    },
    applies: withQuorum,
    find: impersonatedMember,
  },
  {
    id: 'data/hashes',
    check: 'data',
    kinds: ['data-differ'],
    when: 'The voters have different hashes at the same revision. Those of a majority count as right.',
    needs: ['hashes', 'dispute', 'metrics'],
    // A resumed run would fail at its verification, or copy corrupt data to a new member.
    explains: { rules: ['runs/unfinished'], anywhere: true },
    applies: withQuorum,
    find: differingData,
  },
  {
    id: 'runs/unfinished',
    check: 'runs',
    kinds: ['run-unfinished'],
    when: 'A run has made changes and was not completed. While it can be continued, what it has left half done on its nodes is not listed.',
    needs: ['unfinishedRun'],
    explains: {
      kinds: [
        ...(['etcd-stopped', 'overlay-emptied', 'outside-overlay', 'learner-unwanted', 'learner-wanted'] as const),
        ...(['data-gone', 'removed-member-runs', 'cluster-apart'] as const),
      ],
    },
    find: unfinishedRun,
  },
];

const STATE: readonly ClusterRule[] = [
  {
    id: 'clusters/separate',
    check: 'other-clusters',
    kinds: ['cluster-apart', 'stray-etcd'],
    when: "An etcd that is not a member runs on one of the cluster's hosts.",
    needs: ['strangers'],
    // The members log an error for each message that it sends them.
    explains: { kinds: ['errors-logged'], anywhere: true },
    find: separateClusters,
  },
  {
    id: 'identity/reset',
    check: 'identity',
    kinds: ['cluster-reset'],
    when: 'The cluster has another ID or identity than before, or its revision has gone back.',
    needs: ['sightings', 'identity', 'loss', 'settledMs'],
    find: resetCluster,
  },
  {
    id: 'data/deleted',
    check: 'data',
    kinds: ['keys-deleted'],
    when: 'Under Kubernetes, more keys are gone since the last healthy check than single deletions explain, by ten keys and 5 %.',
    needs: ['metrics', 'lastHealthy', 'apiServers'],
    find: evidence => deletedKeys(evidence).findings,
  },
  {
    id: 'alarms/space',
    check: 'alarms',
    kinds: ['quota-exceeded', 'quota-near', 'quota-small'],
    when: 'The alarm NOSPACE is raised, or the database has more than 80 % of its quota.',
    needs: ['cluster', 'isCompacted'],
    applies: withQuorum,
    find: spaceFindings,
  },
  {
    id: 'alarms/corruption',
    check: 'alarms',
    kinds: ['alarm-raised'],
    when: 'etcd has raised the alarm CORRUPT.',
    needs: ['cluster'],
    applies: withQuorum,
    find: corruptionAlarm,
  },
  {
    id: 'alarms/held-pages',
    check: 'alarms',
    kinds: ['pages-held'],
    when: 'A member sends a snapshot to a client, and uses three times as much of its database as the others, and 50 MB more.',
    needs: ['metrics'],
    applies: withQuorum,
    find: heldPages,
  },
  {
    id: 'alarms/history',
    check: 'alarms',
    kinds: ['history-grows'],
    when: 'A database above 100 MB is mostly history, and nothing compacts it.',
    needs: ['metrics', 'apiServers'],
    applies: withQuorum,
    find: growingHistory,
  },
  {
    id: 'alarms/v2-store',
    check: 'alarms',
    kinds: ['v2-store-large'],
    when: 'The keys of the v2 API take more than 100 MB.',
    needs: [],
    applies: withQuorum,
    find: largeV2Store,
  },
  {
    id: 'membership/left-over',
    check: 'membership',
    kinds: ['removed-member-runs'],
    when: 'A node that is not a member runs etcd, or would start it at the next boot.',
    needs: ['role'],
    applies: withQuorum,
    find: leftOverNodes,
  },
  {
    id: 'membership/learners',
    check: 'membership',
    kinds: ['learner-wanted', 'learner-unwanted'],
    when: 'There is a learner. It is promoted if it helps to reach three voters and can serve, and else removed.',
    needs: ['spares', 'unfinishedRun'],
    applies: withQuorum,
    find: aboutLearners,
  },
  {
    id: 'membership/voters',
    check: 'membership',
    kinds: ['voters-few'],
    when: 'There are fewer than three voters, or an even number of them and a spare node.',
    needs: ['spares'],
    applies: withQuorum,
    find: ({ cluster, spares }) => tooFewVoters(cluster.members, spares),
  },
];

const SETTINGS: readonly ClusterRule[] = [
  {
    id: 'settings/versions',
    check: 'settings',
    kinds: ['versions-differ'],
    when: 'The members run different minor versions.',
    needs: ['cluster'],
    find: compare.mixedVersions,
  },
  {
    id: 'settings/names',
    check: 'settings',
    kinds: ['name-shared'],
    when: 'Two members have the same name, or will after their next start.',
    needs: [],
    find: compare.sharedNames,
  },
  {
    id: 'settings/request-size',
    check: 'settings',
    kinds: ['writes-refused', 'requests-fail'],
    when: 'A member has `--max-request-bytes=0`, which etcd takes literally.',
    needs: ['properties'],
    find: compare.refusedWrites,
  },
  {
    id: 'settings/agreement',
    check: 'settings',
    kinds: ['settings-differ'],
    when: 'Members differ in the heartbeat, the election timeout, the quota, the limits on requests or `--enable-v2`.',
    needs: ['properties'],
    find: compare.disagreeingSettings,
  },
  {
    id: 'certificates/rotation',
    check: 'certificates',
    kinds: ['rotation-unfinished'],
    when: '`rotate-authority` has begun to change the authority, and the old one is not dropped yet.',
    needs: ['rotation'],
    find: unfinishedRotation,
  },
  {
    id: 'certificates/clients',
    check: 'certificates',
    kinds: ['client-certificate-wrong', 'client-certificate-expires'],
    when: 'The certificate with which etcdctl or an API server logs in is not valid, or expires within 30 days.',
    needs: ['clientCertificates'],
    find: clientCertificateFaults,
  },
  {
    id: 'clocks/offset',
    check: 'clocks',
    kinds: ['clock-wrong', 'own-clock-wrong'],
    when: 'The clock of a node, or of this machine, is more than five seconds off.',
    needs: ['clockOffsetMs'],
    find: wrongClocks,
  },
];

const UPKEEP: readonly ClusterRule[] = [
  {
    id: 'backups/script',
    check: 'backups',
    kinds: ['schedule-outdated'],
    when: "The schedule's script is that of an earlier release.",
    needs: ['snapshotSchedule'],
    explains: { kinds: ['backup-missing'], anywhere: true },
    find: backups.outdatedScript,
  },
  {
    id: 'backups/schedule',
    check: 'backups',
    kinds: ['snapshot-failed', 'snapshot-missed', 'schedule-outdated'],
    when: 'The last scheduled snapshot has failed or is overdue, or the schedule is stopped or missing on a host.',
    needs: ['snapshotSchedule'],
    explains: { kinds: ['backup-missing'], anywhere: true },
    find: backups.aboutSchedule,
  },
  {
    id: 'backups/hanging-storage',
    check: 'backups',
    kinds: ['storage-hangs'],
    when: "The storage of the snapshots or of the state directory does not answer, on this machine or on a voter's host.",
    needs: [],
    find: backups.storageHangs,
  },
  {
    id: 'backups/storage',
    check: 'backups',
    kinds: ['storage-not-shared'],
    when: 'A node has not mounted the shared storage to which it writes its snapshots.',
    needs: ['backups', 'properties'],
    find: backups.notShared,
  },
  {
    id: 'backups/newest',
    check: 'backups',
    kinds: ['snapshot-unusable', 'backup-missing'],
    when: 'There is no snapshot of this cluster, or the newest one does not match its checksum.',
    needs: ['backups'],
    find: backups.lackOfSnapshot,
  },
  DAEMON_DOWN,
  {
    id: 'runs/access',
    check: 'runs',
    kinds: ['access-denied'],
    when: "Authentication is on, and quorate's user in etcd may not read keys.",
    needs: ['authentication'],
    find: access.deniedAccess,
  },
  {
    id: 'runs/lock',
    check: 'runs',
    kinds: ['run-active', 'lock-broken'],
    when: "A run holds the lock on the membership, or the lock's key was written by something else.",
    needs: ['lock', 'brokenLock'],
    find: access.takenLock,
  },
];

export const CLUSTER_RULES: readonly ClusterRule[] = [...STATE, ...SETTINGS, ...UPKEEP];
