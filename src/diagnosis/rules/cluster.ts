// The rules about the cluster as a whole: which one it is, its data, its membership, its backups and the runs on it.

import { absentNodes } from '../checks/absent.ts';
import * as access from '../checks/access.ts';
import { corruptionAlarm, growingHistory, largeV2Store, spaceFindings } from '../checks/alarms.ts';
import * as backups from '../checks/backups.ts';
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
import { choiceOfHistory, isSplitOpen } from '../checks/split/histories.ts';
import { runningLoneFounder } from '../checks/split/lone-founder.ts';
import { endangeredData, lostOldData, needlessProtection, unsavedOldData } from '../checks/split/unsaved-data.ts';
import { unfinishedRun } from '../unfinished-run.ts';
import { learnerFindings } from './learners.ts';
import { DAEMON_DOWN } from './platforms/head-node.ts';
import { type ClusterRule, withQuorum } from './rule.ts';

/** These come first in the table, because beside them other findings may be about the wrong cluster or a passing state. */
export const OVERRIDING_RULES: readonly ClusterRule[] = [
  {
    id: 'clusters/endangered',
    check: 'other-clusters',
    finds: {
      'data-unprotected':
        'Under BCM, a node has lost its role, and its next boot would delete data that no quorum has removed.',
      'installer-waits': 'The installer of a former member with such data asks whether it may wipe the disk.',
    },
    find: endangeredData,
  },
  {
    id: 'clusters/emptied',
    check: 'other-clusters',
    finds: { 'old-data-gone': 'Under BCM, a node is back without the data that no quorum had removed.' },
    find: lostOldData,
  },
  {
    id: 'runs/half-restored',
    finds: {
      'run-unfinished': 'An interrupted restore has left the old data on some hosts and the new data on others.',
    },
    needs: ['undecided', 'unfinishedRun'],
    explains: { allBut: ['node-off', 'node-unreachable'], anywhere: true },
    applies: isHalfRestored,
    find: unfinishedRun,
  },
  {
    id: 'clusters/undecided',
    check: 'other-clusters',
    finds: {
      'cluster-undecided': 'Several clusters are on the hosts, and the evidence does not show which one is yours.',
    },
    needs: ['undecided'],
    explains: { allBut: [], anywhere: true },
    find: undecidedCluster,
  },
  {
    id: 'clusters/histories',
    check: 'other-clusters',
    finds: {
      'histories-differ':
        'The data have two histories, as after `--force-new-cluster` or a restore by hand. Only you can choose between them.',
      'history-unsaved': 'The data have two histories, and no snapshot has one of them yet.',
    },
    needs: ['database'],
    explains: { allBut: ['run-active', 'platform-down'], anywhere: true },
    find: choiceOfHistory,
  },
  {
    id: 'clusters/given-up',
    check: 'other-clusters',
    finds: {
      'history-unsaved':
        'Under BCM, a node that has lost its role is back with data that no quorum has removed, and that no run has saved.',
    },
    find: unsavedOldData,
  },
  {
    id: 'clusters/in-its-place',
    check: 'other-clusters',
    finds: {
      'cluster-apart':
        'A member runs in place of the cluster: it has begun empty and alone, or has a history of the data that you have given up.',
    },
    needs: ['database'],
    explains: { allBut: ['run-active', 'platform-down'], anywhere: true },
    applies: evidence => isSplitOpen(evidence) || runningLoneFounder(evidence.nodes) !== undefined,
    find: evidence => separateClusters(evidence).filter(({ kind }) => kind === 'cluster-apart'),
  },
  {
    id: 'identity/older-data',
    finds: {
      'empty-members-run':
        "The cluster has started empty, and older data lie on a node without a member, one folder too deep in a member's data directory, or in a copy from section 7.1 of the vendor's article.",
    },
    explains: { allBut: ['run-active', 'platform-down'], anywhere: true },
    find: olderDataOutside,
  },
  {
    id: 'membership/addresses',
    finds: {
      'addresses-changed':
        'All nodes have new addresses, so the members cannot find each other. Only a restore changes their peer URLs.',
    },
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
    finds: {
      'member-impersonated':
        "A copy of a member's data was started on another host, and has published that host's name and client URLs for the member.",
    },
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
    finds: {
      'data-differ': 'The voters have different hashes at the same revision. Those of a majority count as right.',
    },
    needs: ['hashes', 'dispute', 'metrics'],
    // A resumed run would fail at its verification, or copy corrupt data to a new member.
    explains: { rules: ['runs/unfinished'], anywhere: true },
    applies: withQuorum,
    find: differingData,
  },
  {
    id: 'runs/unfinished',
    finds: {
      'run-unfinished':
        'A run has made changes and was not completed. That is an error if a voter is down. While it can be continued, what it has left half done on its nodes is not listed.',
    },
    needs: ['unfinishedRun'],
    explains: {
      kinds: [
        ...(['etcd-stopped', 'overlay-emptied', 'outside-overlay', 'learner-unwanted', 'learner-wanted'] as const),
        ...(['data-gone', 'removed-member-runs', 'cluster-apart'] as const),
      ],
    },
    find: unfinishedRun,
  },
  {
    id: 'runs/absent-nodes',
    finds: {
      'installation-failed':
        'BCM lists a node that an unfinished run is to make a member as INSTALLER_FAILED or INSTALLER_UNREACHABLE, or in maintenance mode.',
      'installer-waits':
        'A node that an unfinished run is to make a member waits for the confirmation of a FULL install.',
      'node-starting': 'A node that an unfinished run is to make a member is booting or being installed.',
      'node-slow': 'A node that an unfinished run is to make a member is up, but too slow to be examined.',
      'login-fails': 'The login fails on a node that an unfinished run is to make a member.',
      'node-unreachable': 'A node that an unfinished run is to make a member does not answer over ssh.',
      'node-off': 'BCM lists a node that an unfinished run is to make a member as DOWN.',
    },
    needs: ['unfinishedRun'],
    find: absentNodes,
  },
];

const STATE: readonly ClusterRule[] = [
  {
    id: 'clusters/separate',
    check: 'other-clusters',
    finds: {
      'cluster-apart':
        "An etcd on one of the cluster's hosts has formed a separate cluster, which clients could take for yours.",
      'stray-etcd': "An etcd with default settings, as a package starts it, runs on one of the cluster's hosts.",
    },
    needs: ['strangers'],
    // The members log an error for each message that it sends them.
    explains: { kinds: ['errors-logged'], anywhere: true },
    find: separateClusters,
  },
  {
    id: 'identity/reset',
    finds: { 'cluster-reset': 'The cluster has another ID or identity than before, or its revision has gone back.' },
    needs: ['sightings', 'identity', 'loss', 'settledMs'],
    find: resetCluster,
  },
  {
    id: 'data/deleted',
    finds: {
      'keys-deleted':
        'Under Kubernetes, more keys are gone since the last healthy check than single deletions explain, by ten keys and 5 %.',
    },
    needs: ['metrics', 'lastHealthy', 'apiServers'],
    find: evidence => deletedKeys(evidence).findings,
  },
  {
    id: 'alarms/space',
    finds: {
      'quota-exceeded': 'The database has reached its quota, so etcd accepts no writes (alarm NOSPACE).',
      'quota-near': 'The database has more than 80 % of its quota.',
      'quota-small': 'The data that are in use nearly fill the quota, so a defragmentation would not make enough room.',
    },
    needs: ['cluster', 'isCompacted'],
    applies: withQuorum,
    find: spaceFindings,
  },
  {
    id: 'alarms/corruption',
    finds: { 'alarm-raised': 'etcd has raised the alarm CORRUPT.' },
    needs: ['cluster'],
    applies: withQuorum,
    find: corruptionAlarm,
  },
  {
    id: 'alarms/held-pages',
    finds: {
      'pages-held':
        'A member sends a snapshot to a client, and uses three times as much of its database as the others, and 50 MB more.',
    },
    needs: ['metrics'],
    applies: withQuorum,
    find: heldPages,
  },
  {
    id: 'alarms/history',
    finds: { 'history-grows': 'A database above 100 MB is mostly history, and nothing compacts it.' },
    needs: ['metrics', 'apiServers'],
    applies: withQuorum,
    find: growingHistory,
  },
  {
    id: 'alarms/v2-store',
    finds: { 'v2-store-large': 'The keys of the v2 API take more than 100 MB.' },
    applies: withQuorum,
    find: largeV2Store,
  },
  {
    id: 'membership/left-over',
    finds: {
      'removed-member-runs': 'A node that is not a member runs etcd, or would start it at the next boot.',
      'former-member-away':
        'Under BCM, such a node does not answer, and the cluster may have been recovered without it. It may have writes that the cluster lacks.',
    },
    needs: ['role'],
    applies: withQuorum,
    find: leftOverNodes,
  },
  {
    id: 'membership/protection',
    finds: {
      'protection-needless': 'A run has protected the data of a node, which is a member again or no longer has them.',
    },
    find: needlessProtection,
  },
  {
    id: 'membership/learners',
    finds: {
      'learner-wanted': 'There is a learner that can serve, and that helps to reach three voters.',
      'learner-unwanted':
        'There is a learner that cannot serve or is not needed. It keeps other members from being added.',
    },
    needs: ['spares', 'unfinishedRun'],
    applies: withQuorum,
    find: learnerFindings,
  },
  {
    id: 'membership/voters',
    finds: { 'voters-few': 'There are fewer than three voters, or an even number of them and a spare node.' },
    needs: ['spares'],
    applies: withQuorum,
    find: ({ cluster, spares }) => tooFewVoters(cluster.members, spares),
  },
];

const SETTINGS: readonly ClusterRule[] = [
  {
    id: 'settings/versions',
    finds: { 'versions-differ': 'The members run different minor versions.' },
    needs: ['cluster'],
    find: compare.mixedVersions,
  },
  {
    id: 'settings/old-version',
    finds: { 'version-old': 'A member runs an etcd before 3.4.4, with which no member can be added safely.' },
    needs: ['cluster'],
    find: compare.oldVersion,
  },
  {
    id: 'settings/names',
    finds: { 'name-shared': 'Two members have the same name, or will after their next start.' },
    find: compare.sharedNames,
  },
  {
    id: 'settings/request-size',
    finds: {
      'writes-refused': 'A member runs with `--max-request-bytes=0`, which etcd takes literally.',
      'requests-fail': 'A member has `--max-request-bytes=0` in its settings, and would refuse writes after a restart.',
    },
    needs: ['properties'],
    find: compare.refusedWrites,
  },
  {
    id: 'settings/agreement',
    finds: {
      'settings-differ':
        'Members differ in the heartbeat, the election timeout, the quota, the limits on requests or `--enable-v2`.',
    },
    needs: ['properties'],
    find: compare.disagreeingSettings,
  },
  {
    id: 'certificates/rotation',
    finds: {
      'rotation-unfinished':
        '`rotate-authority` has begun to change the authority, and the old one is not dropped yet.',
    },
    needs: ['rotation'],
    find: unfinishedRotation,
  },
  {
    id: 'certificates/clients',
    finds: {
      'client-certificate-wrong': 'The certificate with which etcdctl or an API server logs in is not valid.',
      'client-certificate-expires':
        'The certificate with which etcdctl or an API server logs in expires within 30 days.',
    },
    needs: ['clientCertificates'],
    find: clientCertificateFaults,
  },
  {
    id: 'clocks/offset',
    finds: {
      'clock-wrong': 'The clock of a node is more than five seconds off.',
      'own-clock-wrong': "The nodes agree on the time, but this machine's clock is more than five seconds off.",
    },
    needs: ['clockOffsetMs'],
    find: wrongClocks,
  },
];

const UPKEEP: readonly ClusterRule[] = [
  {
    id: 'backups/script',
    finds: {
      'schedule-outdated':
        "The schedule's script is that of an earlier release. The oldest ones can also delete snapshots that are still needed, or run another container's etcdctl as root.",
    },
    needs: ['snapshotSchedule'],
    explains: { kinds: ['backup-missing'], anywhere: true },
    find: backups.outdatedScript,
  },
  {
    id: 'backups/schedule',
    finds: {
      'snapshot-failed': 'The last scheduled snapshot has failed, or so has its command or its copy off the site.',
      'snapshot-missed': 'A scheduled snapshot is overdue, or the schedule is stopped or missing on a host.',
      'schedule-outdated': 'The schedule on the head node does not know a voter, as after a change of members by hand.',
    },
    needs: ['snapshotSchedule'],
    explains: { kinds: ['backup-missing'], anywhere: true },
    find: backups.scheduleFindings,
  },
  {
    id: 'runs/own-disk',
    finds: { 'own-disk-full': 'The state directory, `/var`, `/run` or the shared storage is full on this machine.' },
    find: backups.ownDiskFull,
  },
  {
    id: 'backups/hanging-storage',
    finds: {
      'storage-hangs':
        "The storage of the snapshots or of the state directory does not answer, on this machine or on a voter's host.",
    },
    find: backups.storageHangs,
  },
  {
    id: 'backups/storage',
    finds: { 'storage-not-shared': 'A node has not mounted the shared storage to which it writes its snapshots.' },
    needs: ['backups', 'properties'],
    find: backups.notShared,
  },
  {
    id: 'backups/newest',
    finds: {
      'snapshot-unusable': 'The newest snapshot is damaged, or does not match its checksum.',
      'backup-missing': 'There is no snapshot of this cluster, or the newest one is more than 30 days old.',
    },
    needs: ['backups'],
    find: backups.lackOfSnapshot,
  },
  DAEMON_DOWN,
  {
    id: 'runs/access',
    finds: { 'access-denied': "Authentication is on, and quorate's user in etcd may not read keys." },
    needs: ['authentication'],
    find: access.deniedAccess,
  },
  {
    id: 'runs/lock',
    finds: {
      'run-active': 'A run holds the lock on the membership.',
      'lock-broken': "Something other than quorate has written the lock's key, so no run can take the lock.",
    },
    needs: ['lock', 'brokenLock'],
    find: access.lockFindings,
  },
];

export const CLUSTER_RULES: readonly ClusterRule[] = [...STATE, ...SETTINGS, ...UPKEEP];
