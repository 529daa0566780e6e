// The risks for which a change is refused, by their names for `--allow`. `quorate doc`, the completion and
// docs/reference/risks.md follow from this table.

export interface RiskEntry {
  /** Why the change is refused, in one sentence. */
  readonly summary: string;
  /** What could happen if the risk were accepted, and what to do instead. */
  readonly explanation: string;
  /** The page of the manual that has the details. */
  readonly page: string;
}

export const risks = {
  unseen: {
    summary: 'The cluster, or enough of it, cannot be read.',
    explanation:
      'The guard cannot tell what the change would cost. Make the members reachable first; `quorate status` shows what stands in the way.',
    page: 'status.md#reading-the-report',
  },
  'quorum-lost': {
    summary: 'The change itself would leave too few healthy voters for a quorum.',
    explanation:
      'Unlike after a restart, nothing would bring the quorum back. Repair the voters that are down first, and accept this risk only to stop or restore the whole cluster. `no-quorum` is about the state before the change.',
    page: 'safety.md#before-a-change-the-guard',
  },
  'last-voter': {
    summary: 'The last voter would be removed.',
    explanation: 'A cluster without voters cannot be started again. Add and promote another member first.',
    page: 'members.md#moving-a-member',
  },
  'last-api-server': {
    summary: 'A node would be reinstalled that has the last ready API server of Kubernetes.',
    explanation:
      'Kubernetes would have no API server, and BCM may not set this one up again. Make one ready on another node first. If you accept the risk, the run still fails unless the API server is back at its end.',
    page: 'bcm.md#the-kubernetes-api-servers',
  },
  'only-copy': {
    summary:
      'A member that may have the only copy of some writes would be wiped, removed, or started into another history, or its node would lose its protection.',
    explanation:
      'These writes would be lost for good. `quorate status` shows how to recover them. Under BCM, old data that are moved aside are also at risk if they cannot be saved in `backup_dir`. The protection of a node ends only if it answers, and all data in `DATA_DIR*` are saved or belong to its serving member. Until then, commands may neither run `imageupdate -w` on its old data nor change its install mode.',
    page: 'status.md#which-cluster-is-yours',
  },
  'backup-not-kept': {
    summary: "Snapshots would be written to a directory that BCM deletes at the node's next boot.",
    explanation:
      'They would be gone when you need them. Give a `backup_dir` on shared storage, or add the directory to the exclude lists, as the refusal says. A rescue without a quorum, and the snapshot before a change, only warn of this.',
    page: 'backups.md#taking-a-snapshot',
  },
  'shared-data': {
    summary: 'The data directory of a new member holds the files of a member on another host, as on shared storage.',
    explanation:
      'Clearing or using that directory would destroy the other member. Give each member a directory on its own disk. Accept it only if the files are a mere copy.',
    page: 'safety.md#before-a-change-the-guard',
  },
  'has-quorum': {
    summary: 'A snapshot would replace a cluster that has a quorum.',
    explanation:
      'Every write since the snapshot would be lost, although the cluster works. Replace single members instead, unless you want to go back in time.',
    page: 'lost-quorum.md',
  },
  'newer-data': {
    summary: 'A node holds data that the snapshot to restore does not have.',
    explanation:
      'The restore would discard these writes. The refusal names the command that restores from that node instead.',
    page: 'lost-quorum.md',
  },
  'restored-cluster': {
    summary: 'The run has restored this cluster, and a change of it is refused for another risk too.',
    explanation:
      'An `--allow` that was given for the old cluster does not cover the new one. Name both risks if you accept the other one for the new cluster as well.',
    page: 'lost-quorum.md',
  },
  'no-snapshot': {
    summary: 'The quorum would be lost for a moment, and there is no fresh snapshot.',
    explanation:
      'If the members did not come back, there would be nothing to restore. Run `etcd_snapshot` earlier in the playbook.',
    page: 'reference/runs.md#what-counts-as-evidence',
  },
  'voters-down': {
    summary:
      'The change adds or promotes a member, or takes a healthy voter out of service, while one or more voters are down.',
    explanation:
      'The quorum would be kept, or lost only during a restart, but one more failure could lose it for good. Repair or remove the voters that are down first. This is the usual refusal in a weakened cluster, even if only one voter is down; `--allow voter-down` does not accept it.',
    page: 'members.md#replacing-a-failed-member',
  },
  'voter-down': {
    summary:
      'The general health check before a change finds an unhealthy voter, and no other refusal covers that voter.',
    explanation:
      'You almost certainly mean `voters-down`, which replaces this risk whenever both apply. Repair or remove the unhealthy voter first.',
    page: 'members.md#replacing-a-failed-member',
  },
  'learner-down': {
    summary: 'The learner to promote is dead.',
    explanation:
      'etcd would promote it all the same. That raises the quorum without adding a healthy voter, and cannot be undone without a quorum. Start the learner first.',
    page: 'reference/runs.md#what-counts-as-evidence',
  },
  'not-in-sync': {
    summary: 'The learner to promote is behind the leader.',
    explanation:
      'As a voter it would count for the quorum before it can acknowledge writes. Wait for it with `wait_for_learner`.',
    page: 'reference/runs.md#what-counts-as-evidence',
  },
  leader: {
    summary: 'The leader would stop while another voter could lead.',
    explanation:
      'An election pauses writes far longer than a handover. Use `etcd_move_leader` first, or `order: leader_last` in the play.',
    page: 'writing-playbooks.md#one-member-after-the-other',
  },
  'cannot-start': {
    summary: 'A healthy voter would be stopped or restarted, and would not come back.',
    explanation:
      'The refusal names the file or setting that would keep it from starting, or the connection that it could not make again. Repair that first; an earlier task of the playbook may do so.',
    page: 'maintenance.md#restarts-reboots-and-patches',
  },
  'member-harmed': {
    summary: 'Since the last change, a member no longer serves, takes writes or accepts new connections.',
    explanation:
      'The same change would harm the next member too. Repair the member that the refusal names. If several tasks work only together, make them host by host with `serial: 1`.',
    page: 'safety.md#after-a-change-the-proof',
  },
  'restart-pending': {
    summary: 'A member is going to restart after a task, but has not yet.',
    explanation:
      'The restart would meet that of the next member, as after `shutdown -r +30`. Cancel it or let it happen, and then resume the run. Accept this risk only if the restart is sure not to come, or if no other member restarts at that time.',
    page: 'safety.md#after-a-change-the-proof',
  },
  'version-change': {
    summary: 'The next start would make a change of version that `update-etcd` refuses.',
    explanation:
      'The installed etcd is not the one that is running, and etcd does not support that step. Install a version that fits, and use `update-etcd`.',
    page: 'maintenance.md#updating-etcd',
  },
  'unplanned-update': {
    summary: 'A run that is not an update would take a member of a healthy cluster to a new minor version of etcd.',
    explanation:
      'A newer etcd is installed than the one that is running, or another member already runs one. Once all members do, the cluster cannot go back. Use `update-etcd`, or install the former version again.',
    page: 'maintenance.md#updating-etcd',
  },
  'new-cluster': {
    summary: 'etcd would start with settings that bootstrap a new cluster.',
    explanation:
      'It would serve clients beside the real cluster, or overwrite its data. Remove `--force-new-cluster`, or let the member join with the state `existing`.',
    page: 'status.md#which-cluster-is-yours',
  },
  'small-quota': {
    summary: 'A new member would start with a quota below the size of the database.',
    explanation:
      "It would raise the alarm NOSPACE, which stops all writes to the cluster. Start it with the quota of the voters. Under BCM, an old learners' overlay may lack that: set its options to `learner_options` of `etcd_site`.",
    page: 'maintenance.md#space',
  },
  'unknown-effect': {
    summary: 'A voter is down, none is spare, and an unknown command would run on the host of a healthy voter.',
    explanation:
      'quorate cannot tell what a command or a module of Ansible does, and if it stopped this voter, the quorum would be lost. Repair the cluster first, or accept it if you know that the command leaves etcd alone.',
    page: 'safety.md#after-a-change-the-proof',
  },
  'reverted-stop': {
    summary: 'The playbook relies on a stop of etcd, although BCM starts it again.',
    explanation:
      'The member would not stay stopped, and work on its node would be done beside a running etcd, so a copy of its data would be worthless. Take the node out of its overlay with `cmsh_overlay`, or do the work first and then use `state: restarted`. Accept it only if BCM does not watch that service.',
    page: 'bcm.md#stopping-a-member',
  },
  'restart-all': {
    summary: 'BCM would restart all members at once to change their options.',
    explanation:
      'BCM keeps the option for the whole cluster, or the overlay of the members has the highest priority, so no second overlay can change them one by one. Clients cannot write until they are back.',
    page: 'maintenance.md#options',
  },
  'other-cluster': {
    summary: 'A node would be cleaned up whose etcd runs as another cluster, which has keys of its own.',
    explanation:
      "The node's name may be mistyped, or clients may have written to that cluster by mistake. Its data are kept, but its keys do not get into your cluster. `quorate status` shows both clusters.",
    page: 'members.md#if-you-started-by-hand',
  },
  'api-server-differs': {
    summary: 'kubeadm would set up an API server without an option that all the others have.',
    explanation:
      'Their manifests were edited by hand, so clients could be let in or audited differently on the new node. Add the option to `apiServer.extraArgs` in `kubeadm-config`. The replacement of a failed member is not refused for this.',
    page: 'platforms.md#kubeadm',
  },
  'unknown-clients': {
    summary:
      'Clients that quorate does not know are connected, and the members would get certificates of a new authority.',
    explanation:
      'A client that trusts only the old authority would be locked out at its next connection. Run `rotate-authority` with `-e trust_only=true`, give those clients the new file of authorities, and then accept it.',
    page: 'maintenance.md#a-new-certificate-authority',
  },
  unfinishable: {
    summary: 'The dry run meets an error after the first change, and the real run would meet it too.',
    explanation:
      'The run would make some changes and then stop half-way. Remove the cause that the refusal names. Accept it only if you know that the step will succeed in the real run.',
    page: 'running.md#previewing-a-run',
  },
  'cluster-changed': {
    summary: 'Somebody else changed the cluster during the run, or before its resume.',
    explanation:
      'The run was planned and confirmed for another state. Find out who made the change; a new run plans for the present state.',
    page: 'running.md#resuming-a-run',
  },
  'no-quorum': {
    summary: 'The cluster already has no quorum, before the change.',
    explanation:
      'etcd cannot commit a change in this state. `quorate status` shows how to get the quorum back. `quorum-lost` is about a loss that the change would cause.',
    page: 'lost-quorum.md',
  },
  'no-leader': {
    summary: 'The members do not agree on a leader.',
    explanation:
      'An election is under way, or the members cannot reach each other. Try again shortly, and run `quorate status` if it lasts.',
    page: 'status.md',
  },
  'wrong-cluster': {
    summary: 'Another cluster answers at the URL of a member.',
    explanation: 'The change could reach the wrong cluster. `quorate status` shows which of them has your data.',
    page: 'status.md#which-cluster-is-yours',
  },
  alarm: {
    summary: 'etcd has an active alarm, such as NOSPACE or CORRUPT.',
    explanation:
      'The cluster accepts no writes until the cause is fixed and the alarm is disarmed. `quorate status` names the playbook that does so.',
    page: 'maintenance.md#space',
  },
} as const satisfies Record<string, RiskEntry>;
