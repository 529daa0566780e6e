import type { Module } from '../core/module.ts';
import { apiServerMembers } from './bcm/api_server_members.ts';
import { cmshDevice } from './bcm/cmsh_device.ts';
import { cmshEtcdCluster } from './bcm/cmsh_etcd_cluster.ts';
import { etcdDataProtection } from './bcm/etcd_data_protection.ts';
import { etcdAuthority } from './certificates/etcd_authority.ts';
import { etcdAuthorityCheck } from './certificates/etcd_authority_check.ts';
import { etcdAuthorityPlan } from './certificates/etcd_authority_plan.ts';
import { etcdClientCertificates } from './certificates/etcd_client_certificates.ts';
import { etcdRevertCertificates } from './certificates/etcd_revert_certificates.ts';
import { etcdServedCertificates } from './certificates/etcd_served_certificates.ts';
import { cmshOverlay } from './cmsh_overlay/cmsh_overlay.ts';
import { command } from './commands/command.ts';
import { raw } from './commands/raw.ts';
import { script } from './commands/script.ts';
import { shell } from './commands/shell.ts';
import { addHost } from './control/add_host.ts';
import { assert } from './control/assert.ts';
import { asyncStatus } from './control/async_status.ts';
import { debug } from './control/debug.ts';
import { fail } from './control/fail.ts';
import { groupBy } from './control/group_by.ts';
import { includeVars } from './control/include_vars.ts';
import { pause } from './control/pause.ts';
import { setFact } from './control/set_fact.ts';
import { setStats } from './control/set_stats.ts';
import { validateArgumentSpec } from './control/validate_argument_spec.ts';
import { etcdCertificate } from './etcd/etcd_certificate.ts';
import { etcdCompact } from './etcd/etcd_compact.ts';
import { etcdDataCheck } from './etcd/etcd_data_check.ts';
import { etcdDefragment } from './etcd/etcd_defragment.ts';
import { etcdDisarm } from './etcd/etcd_disarm.ts';
import { etcdDiscardCertificate } from './etcd/etcd_discard_certificate.ts';
import { etcdHealth } from './etcd/etcd_health.ts';
import { etcdMoveLeader } from './etcd/etcd_move_leader.ts';
import { etcdNodeCheck } from './etcd/etcd_node_check.ts';
import { etcdPeerUrl } from './etcd/etcd_peer_url.ts';
import { etcdSettings } from './etcd/etcd_settings.ts';
import { etcdSite } from './etcd/etcd_site.ts';
import { etcdSnapshot } from './etcd/etcd_snapshot.ts';
import { etcdSnapshotCheck } from './etcd/etcd_snapshot_check.ts';
import { etcdSpace } from './etcd/etcd_space.ts';
import { etcdStatus } from './etcd/etcd_status.ts';
import { etcdUnitCheck } from './etcd/etcd_unit_check.ts';
import { etcdVersion } from './etcd/etcd_version.ts';
import { etcdRestoreKeys } from './etcd/keys/etcd_restore_keys.ts';
import { etcdRestoreKeysPlan } from './etcd/keys/etcd_restore_keys_plan.ts';
import { etcdDiscardRestore } from './etcd/restore/etcd_discard_restore.ts';
import { etcdPrepareRestore } from './etcd/restore/etcd_prepare_restore.ts';
import { etcdRestore } from './etcd/restore/etcd_restore.ts';
import { etcdRestoreCompare } from './etcd/restore/etcd_restore_compare.ts';
import { etcdRestorePlan } from './etcd/restore/etcd_restore_plan.ts';
import { etcdRestoreRecord } from './etcd/restore/etcd_restore_record.ts';
import { etcdSaveData } from './etcd/restore/etcd_save_data.ts';
import { etcdTestRestore } from './etcd/restore/etcd_test_restore.ts';
import { etcdOffsiteFetch } from './etcd/snapshots/etcd_offsite_fetch.ts';
import { etcdSchedule } from './etcd/snapshots/etcd_schedule.ts';
import { etcdScheduleInstall } from './etcd/snapshots/etcd_schedule_install.ts';
import { etcdSchedulePlan } from './etcd/snapshots/etcd_schedule_plan.ts';
import { etcdctlEnvironment } from './etcd/snapshots/etcdctl_environment.ts';
import { rcloneRemote } from './etcd/snapshots/rclone_remote.ts';
import { waitForEtcd } from './etcd/wait_for_etcd.ts';
import { waitForMember } from './etcd/wait_for_member.ts';
import { etcdctlMember } from './etcdctl_member/etcdctl_member.ts';
import { copy } from './files/copy.ts';
import { directory } from './files/directory.ts';
import { fetch } from './files/fetch.ts';
import { file } from './files/file.ts';
import { readFile } from './files/read_file.ts';
import { slurp } from './files/slurp.ts';
import { stat } from './files/stat.ts';
import { tempfile } from './files/tempfile.ts';
import { template } from './files/template.ts';
import { gatherFacts } from './hosts/gather_facts.ts';
import { ping } from './hosts/ping.ts';
import { reboot } from './hosts/reboot.ts';
import { setup } from './hosts/setup.ts';
import { waitFor } from './hosts/wait_for.ts';
import { waitForConnection } from './hosts/wait_for_connection.ts';
import { controlPlaneCertificates } from './kubeadm/control_plane_certificates.ts';
import { etcdPod } from './kubeadm/etcd_pod.ts';
import { etcdStopPods } from './kubeadm/etcd_stop_pods.ts';
import { kubeadmCertificates } from './kubeadm/kubeadm_certificates.ts';
import { kubeadmEtcdOptions } from './kubeadm/kubeadm_etcd_options.ts';
import { kubeadmJoin } from './kubeadm/kubeadm_join.ts';
import { kubeadmPreflight } from './kubeadm/kubeadm_preflight.ts';
import { kubeadmRebuild } from './kubeadm/kubeadm_rebuild.ts';
import { kubeadmRebuildPlan } from './kubeadm/kubeadm_rebuild_plan.ts';
import { apiServer } from './kubernetes/api_server.ts';
import { apiServerStatus } from './kubernetes/api_server_status.ts';
import { kubernetesExport } from './kubernetes/kubernetes_export.ts';
import { etcdOptionsCheck } from './maintenance/etcd_options_check.ts';
import { etcdRestartCheck } from './maintenance/etcd_restart_check.ts';
import { etcdBackupPlace } from './procedure/etcd_backup_place.ts';
import { etcdNodePower } from './procedure/etcd_node_power.ts';
import { etcdOldMembers } from './procedure/etcd_old_members.ts';
import { etcdPostconditions } from './procedure/etcd_postconditions.ts';
import { etcdPreconditions } from './procedure/etcd_preconditions.ts';
import { etcdSnapshots } from './procedure/etcd_snapshots.ts';
import { etcdUnsavedData } from './procedure/etcd_unsaved_data.ts';
import { waitForNode } from './procedure/wait_for_node.ts';
import { rsyncDir } from './rsync_dir/rsync_dir.ts';
import { etcdIssueCertificates } from './systemd/etcd_issue_certificates.ts';
import { etcdStopUnits } from './systemd/etcd_stop_units.ts';
import { etcdUnit } from './systemd/etcd_unit.ts';
import { service } from './systemd/service.ts';
import { systemd } from './systemd/systemd.ts';
import { systemdService } from './systemd/systemd_service.ts';
import { systemdCheck } from './systemd_check/systemd_check.ts';
import { waitForLearner } from './wait_for_learner/wait_for_learner.ts';

/** The modules that the manual, completion and hints offer to authors. */
const forAuthors: readonly Module[] = [
  addHost,
  apiServerMembers,
  apiServerStatus,
  assert,
  asyncStatus,
  cmshDevice,
  cmshOverlay,
  command,
  copy,
  debug,
  directory,
  etcdCompact,
  etcdctlMember,
  etcdDefragment,
  etcdDisarm,
  etcdHealth,
  etcdMoveLeader,
  etcdNodeCheck,
  etcdPeerUrl,
  etcdPostconditions,
  etcdPreconditions,
  etcdRestore,
  etcdSite,
  etcdSnapshot,
  etcdSnapshotCheck,
  etcdSnapshots,
  etcdStatus,
  fail,
  fetch,
  file,
  gatherFacts,
  groupBy,
  includeVars,
  pause,
  ping,
  raw,
  readFile,
  reboot,
  rsyncDir,
  script,
  service,
  setFact,
  setStats,
  setup,
  shell,
  slurp,
  stat,
  systemd,
  systemdCheck,
  systemdService,
  tempfile,
  template,
  validateArgumentSpec,
  waitFor,
  waitForConnection,
  waitForEtcd,
  waitForLearner,
  waitForMember,
];

/** The modules that are only steps of shipped playbooks. Before you add one, see whether an existing one can do it. */
const internal: readonly Module[] = [
  apiServer,
  cmshEtcdCluster,
  controlPlaneCertificates,
  etcdAuthority,
  etcdAuthorityCheck,
  etcdAuthorityPlan,
  etcdCertificate,
  etcdClientCertificates,
  etcdctlEnvironment,
  etcdDataCheck,
  etcdDiscardCertificate,
  etcdDiscardRestore,
  etcdIssueCertificates,
  etcdOffsiteFetch,
  etcdOptionsCheck,
  etcdPod,
  etcdPrepareRestore,
  etcdRestartCheck,
  etcdRestoreCompare,
  etcdRestoreKeys,
  etcdRestoreKeysPlan,
  etcdRestorePlan,
  etcdRestoreRecord,
  etcdRevertCertificates,
  etcdSaveData,
  etcdOldMembers,
  etcdUnsavedData,
  etcdBackupPlace,
  etcdNodePower,
  waitForNode,
  etcdDataProtection,
  etcdSchedule,
  etcdScheduleInstall,
  etcdSchedulePlan,
  rcloneRemote,
  etcdServedCertificates,
  etcdSettings,
  etcdSpace,
  etcdStopPods,
  etcdStopUnits,
  etcdTestRestore,
  etcdUnit,
  etcdUnitCheck,
  etcdVersion,
  kubeadmCertificates,
  kubeadmEtcdOptions,
  kubeadmJoin,
  kubeadmPreflight,
  kubeadmRebuild,
  kubeadmRebuildPlan,
  kubernetesExport,
];

/** All built-in modules, by name. A module must be in one of the two lists to be available. */
export const modules: readonly Module[] = [
  ...forAuthors,
  ...internal.map((module): Module => ({ ...module, isInternal: true })),
].toSorted((a, b) => (a.name < b.name ? -1 : 1));
