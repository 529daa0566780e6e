import type { FindingKind } from '../diagnosis/finding.ts';
import type { PlaybookName } from '../platforms/shipped-playbooks.ts';

/** The findings that a playbook usually repairs. `status` prints its complete command, or another that fits better. */
export const USUAL_PLAYBOOKS = {
  'add-member': ['outside-overlay'],
  'cancel-add': ['learner-unwanted'],
  defragment: ['quota-exceeded', 'quota-near'],
  'export-objects': ['keys-deleted'],
  'extend-to-three': ['voters-few', 'learner-wanted'],
  'raise-quota': ['quota-small'],
  'remove-member': ['voter-never-started', 'removed-member-runs', 'data-deleted', 'data-differ'],
  'renew-certificate': ['certificate-wrong', 'certificate-expires'],
  'replace-failed-member': ['data-corrupt', 'data-gone'],
  'restart-api-server': ['api-server-hangs'],
  'restore-cluster': ['majority-lost', 'started-empty', 'cluster-reset', 'addresses-changed'],
  'restore-member': ['awaits-restore'],
  'rotate-authority': ['authority-expires', 'rotation-unfinished'],
  'schedule-snapshots': ['schedule-outdated'],
  snapshot: ['backup-missing', 'snapshot-unusable'],
  'start-api-servers': ['api-server-stopped'],
  'start-member': ['etcd-stopped', 'overlay-emptied', 'voter-not-joined'],
  'update-etcd': ['version-old', 'versions-differ'],
  'update-peer-url': ['peer-url-wrong'],
} satisfies Partial<Record<PlaybookName, readonly FindingKind[]>>;

/** The method and the limits of some findings, as paragraphs. The rules themselves say when a finding occurs. */
export const FINDING_DETAILS: Readonly<Partial<Record<FindingKind, readonly string[]>>> = {
  'backup-missing': [
    "On a head node, `status` looks in /cm/shared/backup/etcd, in the schedule's folder, and in the `backup_dir` of the last ten runs. Without BCM, it looks on the members' hosts. A snapshot above 32 MiB is verified only once a day. Without a quorum, it is verified after the verdict is printed, and only if the plan needs it.",
  ],
  'cannot-start': [
    "The data must be where the next start would look, on a mounted disk with room. The program, the certificates and the settings must exist, and etcd's user must be able to use them. If the settings or the program have changed, the installed etcd tries them in a temporary directory. Under kubeadm, the kubelet and the container runtime must work, and the pod must fit the flags.",
    'Files and settings are not judged if a unit starts etcd through a script or a container runtime. Nor are files judged if the unit prepares them, as with `ExecStartPre`.',
  ],
  'cluster-reset': [
    '`status` compares the cluster with its last check, the last ten runs and the newest snapshot. The finding stays until the data are restored or you type `quorate status --accept`, even if the revision catches up. The last check is recorded in the folder `clusters` of the state directory, so another machine does not know of it.',
    'The identity is the key `quorate/identity`, which follows the data through snapshots and restores. A missing key alone proves no loss, because a client may have deleted it. A cluster with the same key but other members counts as another cluster, unless quorate has restored it. `QUORATE_IDENTITY=off` keeps runs from writing the key.',
  ],
  'cluster-undecided': [
    'Among unrelated clusters, quorate prefers one that it has restored, and then the one that it saw last. An etcd with default settings or without any write gives way to any other. A cluster with data is never given up for a younger one, or for one with a lower revision. If none of this decides, choose with `quorate status --accept HOST`.',
  ],
  'histories-differ': [
    'Two sides are histories of the same data if one was forced out of the other, or restored from its snapshot. So are two clusters with data that share a peer address. `status` never chooses between them. To describe them, it compares the last twenty writes in their databases, and their users and roles. A compaction after the last common change makes the result unknown. A cluster that began empty, a follower that is behind, a member that was removed with a quorum, and log entries that were never committed are not a second history.',
    'A restore with `restore-cluster` counts as a choice. So does `--accept`, for the members that existed when it was typed. The choice is recorded in the state directory, so another machine asks again.',
    'The database of a member that has lost power can lack its last 100 ms of writes until etcd has started once. Data that nothing has written for 30 days count as left over. Under BCM, a node without the role is examined only if the last check has seen a member there, or if a run has taken its role while it was off and no quorum had removed it.',
    'If you shrink three voters to one, and a member was stopped or off during its removal, its old data look like those that `--force-new-cluster` leaves behind. If that node answers again within a month, `status` asks you to choose. Type `quorate status --accept HOST` with the remaining voter.',
    'If only one old member returns to a forced cluster that has been extended since, and shows no write of its own, it looks like a member that a quorum has removed. Its data are kept all the same.',
  ],
  'data-differ': [
    'Above 256 MiB, the voters are compared only if their sizes differ widely, if there is an alarm, or if a member is down. `quorate run verify` always compares them. No member is added while they differ.',
  ],
  'disk-slow': [
    'The figures cover the time since an earlier `status` that is at least five minutes old, or else since the member started.',
  ],
  'empty-members-run': [
    'Until you have decided, the playbooks that change members refuse to run, but snapshots and restores work. If the new cluster is more than a day old, or has reached the revision of the older data, `status` recommends neither.',
    'The search for older data reads up to 32 nodes and 32 copies, for at most 5 s. It notices only a cluster that started empty within the last 30 days.',
  ],
  'founds-alone': ['This is not reported under kubeadm, because every upgrade writes the manifest that way.'],
  'keys-deleted': ['A deletion goes unnoticed if as many keys were added meanwhile, or if all members have restarted.'],
  'majority-lost': [
    "Before it advises a restore, `status` compares each node's data with the snapshot. If that takes too long, the revisions decide. If two sources each have writes of their own, you must choose.",
  ],
  'path-broken': [
    "The connections are made with curl, from the members' hosts and with their certificates. The machine that runs quorate needs no access to etcd's ports. One working URL is enough for a member. If it advertises only loopback to clients, the check `clients` is incomplete.",
  ],
  'requests-fail': [
    'The members are watched only if their metrics show new failures or delays. A client that fails less often than once a second may be missed.',
  ],
  'started-empty': [
    "A member's write-ahead log shows an empty start for about its first 320 MB, provided that the clocks agree within 5 s. `status` also notices if the serving members lack the last write of a stopped one. If they may have been restored on purpose, it has you save that member's data and lets you choose.",
  ],
  'storage-hangs': [
    'A run stops in this case, and prints a command that uses local disks instead. Copy such a snapshot elsewhere afterwards. quorate never changes its state directory by itself. Your own commands are limited only by their `timeout`.',
  ],
  'stray-etcd': [
    'A run that sees another cluster serve on the same hosts does its work on the right one, and then exits with 4, so that a scheduled job does not hide the problem.',
  ],
  'voter-never-started': [
    "If the second of two voters has a mistyped peer URL, there is no quorum that could correct it. `status` then advises a restore from the first member's own data, which loses nothing.",
  ],
};
