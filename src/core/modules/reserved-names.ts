/**
 * The names that a custom module cannot have. It may have that of any other built-in module, and then takes its place in
 * the user's playbooks, so that a new built-in module breaks no project.
 */
export const reservedModules: ReadonlySet<string> = new Set(
  `assert cmsh_device cmsh_overlay command copy debug directory etcd_health etcd_move_leader etcd_restore etcd_snapshot
  etcd_snapshot_check etcd_status etcdctl_member fail file include_vars pause read_file rsync_dir script set_fact shell stat
  systemd_check systemd_service template validate_argument_spec wait_for wait_for_learner`.split(/\s+/),
);
