// Every shipped playbook. Refusals by platform, the help of `quorate run` and the tables of the manual follow from this.

import type { PlatformVariant } from '../core/cluster.ts';

/** The groups of playbooks with their titles, in the order in which they are shown. */
export const playbookGroups = {
  article: "From the vendor's article",
  check: 'Check the cluster',
  members: 'Other changes of members',
  backups: 'Schedule and test backups',
  recovery: 'Get data back',
  maintenance: 'Maintain the cluster',
  kubernetes: 'API servers of Kubernetes',
} as const;

export interface ShippedPlaybook {
  readonly group: keyof typeof playbookGroups;
  /** The platforms that have this playbook. On any other, a run is refused before its first change. */
  readonly platforms: readonly PlatformVariant[];
  /** The playbook's job, as the rest of a sentence that begins with its name. */
  readonly purpose: string;
  /** The state that exit code 0 guarantees. */
  readonly goal: string;
  /** The page of the manual that describes it. */
  readonly page?: string;
}

/** The platforms whose members are systemd units, with a data directory that may be copied. */
const WITH_UNITS = ['bcm', 'systemd', 'local'] as const;
/** The platforms on which quorate can get certificates for a member, and so can add one. */
const WITH_NEW_MEMBERS = [...WITH_UNITS, 'kubeadm'] as const;
/** The platforms on which quorate can start and stop members. */
const CHANGEABLE = [...WITH_NEW_MEMBERS, 'kubeadm-external'] as const;
export const EVERYWHERE = [...CHANGEABLE, 'external'] as const;

const MEMBERS = 'the cluster has exactly the requested members, healthy and with the same data';
const REMOVED =
  'the member is gone, and the other voters still hold the same data if they were healthy and did so before';
const SAME_CLUSTER = 'the members are healthy, in the same cluster as before';
const API_SERVERS_READY = 'each host answers, and its API server is ready';

const table = {
  preflight: {
    group: 'check',
    platforms: CHANGEABLE,
    purpose: 'checks whether the cluster can be changed',
    goal: 'every check has passed',
  },
  verify: {
    group: 'check',
    platforms: EVERYWHERE,
    purpose: 'checks the members',
    goal: 'all members are healthy and hold the same data',
  },
  'extend-to-three': {
    group: 'article',
    platforms: WITH_NEW_MEMBERS,
    purpose: 'goes from one member to three, or to any odd number',
    goal: MEMBERS,
    page: 'members.md#from-one-member-to-three',
  },
  'replace-failed-member': {
    group: 'article',
    platforms: WITH_NEW_MEMBERS,
    purpose: 'replaces a dead member',
    goal: MEMBERS,
    page: 'members.md#replacing-a-failed-member',
  },
  'migrate-member': {
    group: 'article',
    platforms: WITH_NEW_MEMBERS,
    purpose: 'moves a member to another node',
    goal: MEMBERS,
    page: 'members.md#moving-a-member',
  },
  'add-member': {
    group: 'article',
    platforms: WITH_NEW_MEMBERS,
    purpose: 'adds one member',
    goal: MEMBERS,
  },
  'cancel-add': {
    group: 'members',
    platforms: CHANGEABLE,
    purpose: 'removes a learner that is stuck',
    goal: REMOVED,
  },
  'remove-member': {
    group: 'article',
    platforms: CHANGEABLE,
    purpose: 'removes a member',
    goal: REMOVED,
  },
  'replace-online-member': {
    group: 'article',
    platforms: ['bcm'],
    purpose: "reinstalls a member's node",
    goal: MEMBERS,
    page: 'members.md#reinstalling-a-node',
  },
  'backup-member': {
    group: 'article',
    platforms: WITH_UNITS,
    purpose: 'stops a member and copies its data',
    goal: 'the copy is complete',
    page: 'members.md#reinstalling-a-node',
  },
  'restore-member': {
    group: 'article',
    platforms: WITH_UNITS,
    purpose: 'copies those data back and starts the member',
    goal: SAME_CLUSTER,
    page: 'members.md#reinstalling-a-node',
  },
  'start-member': {
    group: 'members',
    platforms: CHANGEABLE,
    purpose: 'starts a stopped or hanging etcd, or a node that was shut down',
    goal: SAME_CLUSTER,
  },
  'move-leader': {
    group: 'members',
    platforms: EVERYWHERE,
    purpose: 'transfers leadership',
    goal: 'etcd reports the requested leader',
  },
  'update-peer-url': {
    group: 'members',
    platforms: EVERYWHERE,
    purpose: 'corrects a peer URL',
    goal: 'etcd reports the requested URL',
  },
  snapshot: {
    group: 'article',
    platforms: EVERYWHERE,
    purpose: 'takes a snapshot of each healthy voter',
    goal: 'each file is verified',
    page: 'backups.md',
  },
  'schedule-snapshots': {
    group: 'backups',
    platforms: ['bcm', 'systemd', 'kubeadm', 'kubeadm-external'],
    purpose: 'has snapshots taken regularly',
    goal: 'the timer runs, and there is a recent snapshot',
    page: 'backups.md',
  },
  'test-restore': {
    group: 'backups',
    platforms: EVERYWHERE,
    purpose: 'proves that a snapshot can be restored',
    goal: 'a scratch etcd serves the snapshot',
    page: 'backups.md',
  },
  'restore-keys': {
    group: 'recovery',
    platforms: EVERYWHERE,
    purpose: 'gets keys back while the cluster runs',
    goal: 'every key of its list is written',
    page: 'getting-data-back.md#getting-keys-back',
  },
  'export-objects': {
    group: 'recovery',
    platforms: EVERYWHERE,
    purpose: 'writes objects of Kubernetes from a snapshot as YAML',
    goal: 'every key of the selection is accounted for',
    page: 'getting-data-back.md#getting-kubernetes-objects-back',
  },
  'snapshot-without-quorum': {
    group: 'recovery',
    platforms: EVERYWHERE,
    purpose: "saves a survivor's data",
    goal: 'each file is verified',
    page: 'lost-quorum.md',
  },
  'restore-cluster': {
    group: 'recovery',
    platforms: CHANGEABLE,
    purpose: 'makes a new cluster from a snapshot',
    goal: MEMBERS,
    page: 'lost-quorum.md',
  },
  'start-cluster': {
    group: 'recovery',
    platforms: CHANGEABLE,
    purpose: 'gives up a restore that has replaced nothing',
    goal: SAME_CLUSTER,
    page: 'lost-quorum.md',
  },
  'stop-old-members': {
    group: 'recovery',
    platforms: CHANGEABLE,
    purpose: 'stops a history that you have given up, and saves it',
    goal: 'etcd is stopped on the nodes, and a host that stays has their data',
    page: 'lost-quorum.md#if-old-members-return-after-a-recovery-by-hand',
  },
  'protect-data': {
    group: 'recovery',
    platforms: ['bcm'],
    purpose: "keeps every boot from deleting an old member's data",
    goal: 'BCM reports the install mode and the mark that were asked for',
    page: 'lost-quorum.md#how-old-data-are-protected-under-bcm',
  },
  'rebuild-control-plane': {
    group: 'recovery',
    platforms: ['kubeadm'],
    purpose: 'comes back from an off-site copy after all nodes are lost',
    goal: 'the node is the only voter, and healthy',
    page: 'getting-data-back.md#coming-back-from-nothing',
  },
  'rolling-restart': {
    group: 'maintenance',
    platforms: CHANGEABLE,
    purpose: 'restarts, patches or reboots the members in turn',
    goal: 'etcd has restarted on each selected node, unless your `tasks` have skipped that node',
    page: 'maintenance.md#restarts-reboots-and-patches',
  },
  'shut-down-member': {
    group: 'maintenance',
    platforms: ['bcm', 'systemd', 'kubeadm', 'kubeadm-external'],
    purpose: "switches a member's node off for a repair",
    goal: 'the node does not answer, and all other voters are healthy',
    page: 'maintenance.md#repairing-a-node',
  },
  'set-options': {
    group: 'maintenance',
    platforms: CHANGEABLE,
    purpose: 'changes flags of etcd',
    goal: 'every member runs with the options',
    page: 'maintenance.md#options',
  },
  'renew-certificate': {
    group: 'maintenance',
    platforms: WITH_NEW_MEMBERS,
    purpose: 'renews certificates that are wrong or due',
    goal: 'the members serve the new certificates',
    page: 'maintenance.md#renewing-certificates',
  },
  'rotate-authority': {
    group: 'maintenance',
    platforms: ['systemd', 'kubeadm', 'local'],
    purpose: 'replaces or extends the certificate authority',
    goal: 'the members trust and serve what the requested stage says',
    page: 'maintenance.md#a-new-certificate-authority',
  },
  compact: {
    group: 'maintenance',
    platforms: EVERYWHERE,
    purpose: 'deletes old values of keys',
    goal: 'no healthy voter has the earlier revisions',
    page: 'maintenance.md#space',
  },
  defragment: {
    group: 'maintenance',
    platforms: EVERYWHERE,
    purpose: 'returns unused space to the file system',
    goal: 'every member reports its size, the files have shrunk or have little unused space, and NOSPACE is cleared',
    page: 'maintenance.md#space',
  },
  'raise-quota': {
    group: 'maintenance',
    platforms: CHANGEABLE,
    purpose: 'raises the quota of the database',
    goal: 'every member runs with the quota, and NOSPACE is cleared',
    page: 'maintenance.md#space',
  },
  'update-etcd': {
    group: 'maintenance',
    platforms: WITH_UNITS,
    purpose: 'restarts the members with a newly installed etcd',
    goal: 'every member reports the installed version',
    page: 'maintenance.md#updating-etcd',
  },
  'restart-api-server': {
    group: 'kubernetes',
    platforms: EVERYWHERE,
    purpose: 'restarts the API servers that are not ready',
    goal: API_SERVERS_READY,
  },
  'start-api-servers': {
    group: 'kubernetes',
    platforms: EVERYWHERE,
    purpose: 'starts the API servers that are stopped',
    goal: API_SERVERS_READY,
  },
  'update-api-servers': {
    group: 'kubernetes',
    platforms: ['bcm'],
    purpose: "updates the API servers' list of members, with BCM 10 and 11",
    goal: 'each host answers, and its API server lists all voters',
  },
} as const;

export type PlaybookName = keyof typeof table;

export const shippedPlaybooks: Readonly<Record<PlaybookName, ShippedPlaybook>> = table;

export const isPlaybookName = (name: string): name is PlaybookName => Object.hasOwn(table, name);

export const playbookNames: readonly PlaybookName[] = Object.keys(table).filter(isPlaybookName);

/** Returns the title of each group with the names of its playbooks. */
export function playbooksByGroup(): readonly (readonly [title: string, names: readonly PlaybookName[]])[] {
  return Object.entries(playbookGroups).map(([group, title]) => [
    title,
    playbookNames.filter(name => shippedPlaybooks[name].group === group),
  ]);
}
